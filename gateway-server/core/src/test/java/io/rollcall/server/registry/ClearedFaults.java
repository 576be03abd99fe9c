package io.rollcall.server.registry;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Comparators;
import io.rollcall.server.base.error.RefusedException;
import io.rollcall.server.base.identity.NodeId;
import io.rollcall.server.registry.health.NodeHealth;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A random history of tasks that start slowly, crash and finish. It keeps its own account of when each task started and
 * failed, and checks that nothing clears a fault but the causes that H4 lists.
 */
final class ClearedFaults extends HealthHistory {
    private static final List<String> VERBS = List.of(
            "start",
            "start",
            "start",
            "ready",
            "ready",
            "ready",
            "ready",
            "request",
            "request",
            "throw",
            "throw",
            "disconnect",
            "suspect",
            "expire",
            "recover",
            "exit",
            "exit",
            "wait",
            "run",
            "evict",
            "forget");

    private final Random random;
    private final List<String> steps = new ArrayList<>();
    private final Map<Integer, Instant> startedAt = new HashMap<>();
    private final Set<Integer> everReady = new HashSet<>();
    private final Map<Integer, Failure> failures = new HashMap<>();
    private final Set<Long> failedEpochs = new HashSet<>();
    private final Set<Failure> excused = new HashSet<>();
    private final Map<Long, Instant> launches = new HashMap<>();
    private Instant lastExit = Instant.MIN;
    private Set<Integer> faulty = Set.of();

    /** @param at the time of the first sign of the failure */
    private record Failure(Instant at, long epoch, @Nullable String run, boolean isReported) {}

    ClearedFaults(int seed) {
        random = new Random(new Random(seed).nextLong());
        alpha.policy = BootstrapPolicy.WHEN_EMPTY;
        machine = new Machine(true, random.nextInt(4) > 0, Optional.empty());
    }

    void check() {
        for (int step = 0; step < 60; step++) {
            String verb = VERBS.get(random.nextInt(VERBS.size()));
            int node = Math.max(1, startedAt.size() - random.nextInt(4));
            if (verb.equals("start")) {
                node = startedAt.size() + 1;
                perform("join", node);
                startedAt.put(node, alpha.now);
            } else if (verb.equals("wait") || (verb.equals("run") && random.nextInt(3) == 0)) {
                perform(verb, random.nextInt(100));
            } else if (!verb.equals("run")
                    && alpha.state().node(NodeId.of(node)).isPresent()) {
                act(verb, node);
            }
            followEpoch();
            verify(verb, node);
        }
    }

    private boolean perform(String verb, int number) {
        try {
            play(verb + " " + number);
            steps.add(verb + " " + number);
            return true;
        } catch (RefusedException _) {
            return false; // A refused command changes nothing.
        }
    }

    private void act(String verb, int id) {
        Node node = alpha.state().node(NodeId.of(id)).orElseThrow();
        boolean isByTheProcess =
                List.of("ready", "request", "throw", "exit", "disconnect").contains(verb);
        if ((isByTheProcess && failures.containsKey(id))
                || (!node.isLive() && !List.of("evict", "forget").contains(verb))) {
            return;
        }
        if (!perform(verb, id)) {
            return;
        }
        switch (verb) {
            case "ready" -> {
                everReady.add(id);
                launches.merge(node.epoch(), startedAt.get(id), Comparators::min);
            }
            case "throw", "disconnect", "suspect", "expire" -> {
                failures.putIfAbsent(
                        id, new Failure(alpha.now, node.epoch(), node.details().run(), verb.equals("throw")));
                failedEpochs.add(node.epoch());
            }
            case "recover" -> {
                if (node.status() == NodeStatus.SUSPECTED) {
                    failures.remove(id);
                    disconnected.remove(node.session());
                }
            }
            case "exit", "evict" -> finishIfLast(node);
            default -> {}
        }
    }

    /** Follows {@code RunRecorder}. */
    private void finishIfLast(Node node) {
        if (node.isLive() && node.role().isMember()) {
            lastExit = alpha.now;
            if (alpha.state().isClusterGone() && !failedEpochs.contains(node.epoch())) {
                String name = node.details().run();
                failures.values().stream()
                        .filter(it -> !Objects.equals(it.run, name) || it.at.isBefore(launches.get(node.epoch())))
                        .forEach(excused::add);
                perform("finish", (int) node.epoch());
                assertThat(health().awaited()
                                .filter(it -> it.reason().isAbsence())
                                .map(it -> failures.get(it.id())))
                        .as("no earlier run is a fault after %s", steps)
                        .allMatch(it -> Objects.equals(it.run, name) && !(it.isReported && excused.contains(it)));
            }
        }
    }

    /** The waiting nodes register again in a new epoch, as their clients do. */
    private void followEpoch() {
        String latestRun = run;
        for (Node node : alpha.state().liveNodes().toList()) {
            if (node.epoch() < alpha.state().bootstrap().epoch()
                    && !failures.containsKey(node.id().value())) {
                run = node.details().run();
                perform("join", node.id().value());
            }
        }
        run = latestRun;
    }

    private void verify(String verb, int subject) {
        Set<Integer> now = health().awaited()
                .filter(node -> node.reason().isAbsence())
                .map(NodeHealth::id)
                .collect(Collectors.toSet());
        for (int node : faulty) {
            boolean isDecided =
                    node == subject && List.of("recover", "evict", "forget").contains(verb);
            assertThat(now.contains(node) || isDecided || mayBeCleared(failures.get(node)))
                    .as("node %d is still a fault after %s", node, steps)
                    .isTrue();
        }
        faulty = now;
    }

    private boolean mayBeCleared(Failure failure) {
        boolean hasNewcomer = startedAt.entrySet().stream()
                .anyMatch(node -> node.getValue().isAfter(failure.at) && everReady.contains(node.getKey()));
        if ((machine.isEphemeral() && (hasNewcomer || isRelaunched(failure))) || excused.contains(failure)) {
            return true;
        }
        // Silence is not known to be a crash, so it also ends with its cluster.
        return !failure.isReported
                && (isRelaunched(failure)
                        || lastExit.isAfter(failure.at)
                        || (machine.isEphemeral() && !alpha.now.isBefore(failure.at.plusSeconds(120))));
    }

    /** Returns whether a later epoch has begun, and none of the failed node's peers is still running. */
    private boolean isRelaunched(Failure failure) {
        return alpha.state().bootstrap().epoch() > failure.epoch
                && alpha.state()
                        .liveNodes()
                        .filter(node -> node.details().run() == null && node.status() == NodeStatus.ACTIVE)
                        .allMatch(node -> startedAt.get(node.id().value()).isAfter(failure.at));
    }
}
