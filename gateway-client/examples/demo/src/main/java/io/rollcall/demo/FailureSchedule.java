package io.rollcall.demo;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Function;
import java.util.random.RandomGenerator;

/**
 * Randomly chooses which node to kill and when. Successive kills alternate between the namespaces. Half of the kills
 * target a leader.
 */
final class FailureSchedule {

    private final RandomGenerator random;
    private String lastNamespace = "";

    FailureSchedule(RandomGenerator random) {
        this.random = random;
    }

    /** Returns the delay until the next kill, between 20 and 40 s. */
    Duration nextKillDelay() {
        return Duration.ofMillis(random.nextLong(20_000, 40_000));
    }

    /** Returns how long a killed node stays down before it is restarted, between 5 and 15 s. */
    Duration downtime() {
        return Duration.ofMillis(random.nextLong(5_000, 15_000));
    }

    /**
     * Chooses the node to kill, from a different namespace than the previous choice. Returns empty if no such node is
     * running.
     *
     * @param leaderOf returns the leader of a namespace, or empty if there is none
     */
    Optional<NodeProcess> victim(List<NodeProcess> running, Function<String, OptionalInt> leaderOf) {
        List<NodeProcess> candidates = running.stream()
                .filter(node -> !node.namespace().equals(lastNamespace))
                .toList();
        if (candidates.isEmpty()) {
            return Optional.empty();
        }
        NodeProcess randomNode = candidates.get(random.nextInt(candidates.size()));
        lastNamespace = randomNode.namespace();
        if (random.nextBoolean()) {
            OptionalInt leader = leaderOf.apply(randomNode.namespace());
            for (NodeProcess node : running) {
                if (node.namespace().equals(lastNamespace) && leader.equals(OptionalInt.of(node.id()))) {
                    return Optional.of(node);
                }
            }
        }
        return Optional.of(randomNode);
    }
}
