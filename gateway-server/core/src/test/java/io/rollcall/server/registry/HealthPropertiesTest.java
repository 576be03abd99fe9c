package io.rollcall.server.registry;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.server.base.error.RefusedException;
import io.rollcall.server.base.identity.NodeId;
import io.rollcall.server.registry.health.ClusterHealth;
import io.rollcall.server.registry.health.Health;
import io.rollcall.server.registry.health.NodeHealth;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks the rules of the health after each step of random histories. A failure prints the history. */
@Tag("e2e")
class HealthPropertiesTest {
    private static final int STEPS = 30;
    private static final int NODES = 4;

    @Test
    void h1_h5_theRulesHold_inRandomHistories() {
        check(300);
    }

    @Test
    @Tag("long")
    void h1_h5_theRulesHold_in100000RandomHistories() {
        check(100_000);
    }

    private static void check(int histories) {
        for (int seed = 0; seed < histories; seed++) {
            new AnyHistory(seed).check();
            new OrderlyHistory(seed).check();
            new FlappingHistory(seed).check();
            new RollingRestart(seed).check();
            new EphemeralServices(seed).check();
            new ClearedFaults(seed).check();
        }
    }

    private abstract static class RandomHistory extends HealthHistory {
        final Random random;
        final List<String> steps = new ArrayList<>();

        RandomHistory(int seed) {
            random = new Random(seed);
            alpha.policy = BootstrapPolicy.WHEN_EMPTY;
        }

        ClusterHealth perform(String step) {
            steps.add(step);
            return play(step);
        }

        int anyNode() {
            return 1 + random.nextInt(NODES);
        }

        Optional<Node> live(int node) {
            return alpha.state().live(NodeId.of(node));
        }
    }

    /** Any commands in any order. The test keeps its own account of the nodes that must count as a fault. */
    private static final class AnyHistory extends RandomHistory {
        private static final List<String> VERBS = List.of(
                "join", "join", "join", "ready", "ready", "ready", "request", "request", "unready", "elect", "lead",
                "stop", "crash", "suspect", "expire", "forget", "evict", "remove", "run", "wait", "reset", "service");

        private final Set<Integer> failed = new HashSet<>();
        private final Set<Integer> withDisk = new HashSet<>();

        AnyHistory(int seed) {
            super(seed);
        }

        void check() {
            alpha.hasDisk = random.nextInt(4) == 0;
            // Random commands rarely form a cluster that has a leader, so half of the histories begin with one.
            if (random.nextBoolean()) {
                for (int node = 1; node < NODES; node++) {
                    step("join", node);
                    step("ready", node);
                }
                step("lead", 1);
            }
            for (int i = 0; i < STEPS; i++) {
                step(VERBS.get(random.nextInt(VERBS.size())), anyNode());
            }
        }

        private void step(String verb, int node) {
            Optional<Node> before = live(node);
            if (tryStep(verb, node)) {
                account(verb, node, before);
                verify(health());
            }
        }

        private boolean tryStep(String verb, int node) {
            boolean isVerdict = List.of("suspect", "expire", "forget").contains(verb);
            if ((isVerdict && alpha.state().node(NodeId.of(node)).isEmpty()) || (verb.equals("run") && alpha.hasDisk)) {
                return false;
            }
            String step = verb + " " + (verb.equals("wait") ? random.nextInt(900) : node);
            try {
                play(step);
                steps.add(step);
                return true;
            } catch (RefusedException _) {
                return false; // A refused command changes nothing.
            }
        }

        private void account(String verb, int node, Optional<Node> before) {
            boolean hasEnded = before.isPresent() && live(node).isEmpty();
            boolean isSilentInRun = verb.equals("expire")
                    && before.map(it -> it.details().run()).isPresent();
            if (hasEnded && !alpha.hasDisk && (verb.equals("crash") || isSilentInRun)) {
                failed.add(node);
            } else if (List.of("join", "service", "evict", "remove").contains(verb)
                    || (verb.equals("forget") && before.isEmpty())) {
                failed.remove(node);
            }
            if (verb.equals("reset")) {
                withDisk.clear();
            } else if (verb.equals("remove")) {
                withDisk.remove(node);
            } else if (verb.equals("ready")
                    && alpha.hasDisk
                    && live(node)
                            .filter(it -> it.role().isMember() && alpha.state().isReady(it))
                            .isPresent()) {
                withDisk.add(node);
            }
        }

        private void verify(ClusterHealth cluster) {
            Set<Integer> absent = new HashSet<>(failed);
            withDisk.stream().filter(node -> live(node).isEmpty()).forEach(absent::add);
            long epoch = alpha.state().bootstrap().epoch();

            assertThat(cluster.awaited().map(NodeHealth::id).toList().containsAll(absent))
                    .as("%s are expected after %s", absent, steps)
                    .isTrue();
            assertThat(absent.isEmpty() || cluster.health() == Health.DEGRADED || cluster.health() == Health.DOWN)
                    .as("%s are a fault after %s", absent, steps)
                    .isTrue();
            assertThat(cluster.awaitedMembers()
                            .filter(member -> failed.contains(member.id()))
                            .flatMap(member -> alpha.state().node(NodeId.of(member.id())).stream())
                            .allMatch(member -> member.epoch() == epoch))
                    .as("no failure of an earlier epoch counts against the quorum after %s", steps)
                    .isTrue();
            boolean isPresentClusterWell = !alpha.state().bootstrap().isOpen()
                    && alpha.state().leader().conflict() == null
                    && !cluster.isLeaderMissing()
                    && cluster.flapping().isEmpty()
                    && cluster.awaited()
                            .filter(node -> node.reason().isFault())
                            .allMatch(node -> failed.contains(node.id())
                                    && alpha.state()
                                                    .node(NodeId.of(node.id()))
                                                    .orElseThrow()
                                                    .epoch()
                                            != epoch);
            assertThat(!isPresentClusterWell || cluster.health() != Health.DOWN)
                    .as("failures of earlier epochs alone do not make a cluster down after %s", steps)
                    .isTrue();
            boolean isSplit = alpha.state().leader().conflict() != null
                    && (!absent.isEmpty()
                            || alpha.state().activeMembers().findAny().isPresent());
            assertThat(!isSplit || (cluster.hasTwoLeaders() && cluster.since().isPresent()))
                    .as("two leaders are a fault that no mute hides after %s", steps)
                    .isTrue();
        }
    }

    /** One member keeps failing and recovering, at irregular times and in varying ways. */
    private static final class FlappingHistory extends RandomHistory {
        private static final List<String> FAILURES = List.of("unready N", "suspect N", "crash N, join N");
        private static final List<String> RECOVERIES = List.of("ready N", "recover N", "ready N");

        FlappingHistory(int seed) {
            super(seed);
        }

        void check() {
            perform((random.nextBoolean() ? "etcd " : "memory ") + NODES);
            int node = anyNode();
            int up = 1 + random.nextInt(390);
            int down = 1 + random.nextInt(200);
            Instant first = alpha.now.plusSeconds(1);
            for (int lapse = 1; lapse <= 8; lapse++) {
                int way = random.nextInt(FAILURES.size());
                ClusterHealth failing = perform(FAILURES.get(way).replace("N", "" + node) + ", wait " + down);
                int pause = up - random.nextInt(1 + up / 3);
                ClusterHealth serving = perform(RECOVERIES.get(way).replace("N", "" + node) + ", wait " + pause);
                assertThat(lapse < 5
                                || Stream.of(failing, serving)
                                        .allMatch(it -> it.since().equals(Optional.of(first))))
                        .as("the fault has lasted since the first lapse after %s", steps)
                        .isTrue();
            }
            assertThat(perform("elect " + node + ", wait 600").health())
                    .as("%s", steps)
                    .isEqualTo(Health.HEALTHY);
        }
    }

    /** Ephemeral services of two roles fail, leave and start. Each start makes up for one failure in its role (H4). */
    private static final class EphemeralServices extends RandomHistory {
        private static final List<String> FAILURES = List.of("crash", "throw", "suspect", "expire");

        EphemeralServices(int seed) {
            super(seed);
            machine = new Machine(true, true, Optional.empty());
        }

        void check() {
            List<Deque<Integer>> running = List.of(new ArrayDeque<>(), new ArrayDeque<>());
            int[] missing = new int[running.size()];
            for (int node = 1; node <= STEPS; node++) {
                int role = random.nextInt(running.size());
                if (running.get(role).isEmpty() || random.nextBoolean()) {
                    perform("role " + role + ", service " + node);
                    running.get(role).add(node);
                    missing[role] = Math.max(0, missing[role] - 1);
                } else if (random.nextInt(3) == 0) {
                    perform("exit " + running.get(role).remove());
                } else {
                    perform(FAILURES.get(random.nextInt(FAILURES.size())) + " "
                            + running.get(role).remove());
                    missing[role]++;
                }
                assertThat(health().awaited().count()).as("%s", steps).isEqualTo(missing[0] + missing[1]);
            }
        }
    }

    /** The members restart in turn, for several rounds. With disks, each stop and return may interrupt a donor. */
    private static final class RollingRestart extends RandomHistory {
        RollingRestart(int seed) {
            super(seed);
        }

        void check() {
            int size = 2 + random.nextInt(6);
            int donor = 1 + random.nextInt(size);
            perform((random.nextBoolean() ? "etcd " : "memory ") + size);
            for (int restart = 0; restart < STEPS / 3; restart++) {
                int node = 1 + restart % size;
                for (String verb : List.of("stop ", "join ")) {
                    perform(verb + node + ", wait " + random.nextInt(200));
                    if (alpha.hasDisk && donor != node && random.nextInt(4) > 0) {
                        perform("unready " + donor + ", ready " + donor);
                    }
                }
                perform("ready " + node + (alpha.hasDisk ? ", elect " + node : ""));
                assertThat(health().health()).as("%s", steps).isEqualTo(Health.HEALTHY);
            }
        }
    }

    /** Members without disks start and stop as the clients do, and elect a leader in time. */
    private static final class OrderlyHistory extends RandomHistory {
        OrderlyHistory(int seed) {
            super(seed);
        }

        void check() {
            boolean hasElections = random.nextBoolean();
            for (int i = 0; i < STEPS / 3; i++) {
                int node = anyNode();
                if (live(node).isPresent()) {
                    stop(node);
                } else {
                    start(node);
                }
                Optional<Node> candidate = alpha.state().activeMembers().findFirst();
                if (hasElections && candidate.isPresent()) {
                    step("wait " + random.nextInt(50));
                    step("elect " + candidate.get().id());
                }
                step("wait " + random.nextInt(900));
            }
        }

        private void start(int node) {
            step("join " + node);
            if (alpha.state().isClusterGone()) {
                step("request " + node);
                step("join " + node);
            }
            step("wait " + random.nextInt(60));
            step("ready " + node);
        }

        private void stop(int node) {
            if (random.nextBoolean()) {
                step("unready " + node);
                step("wait " + random.nextInt(8));
            }
            step("stop " + node);
        }

        private void step(String step) {
            ClusterHealth cluster = perform(step);
            assertThat(cluster.since().isEmpty() || cluster.isInTransition(alpha.now))
                    .as("there is no incident after %s", steps)
                    .isTrue();
        }
    }
}
