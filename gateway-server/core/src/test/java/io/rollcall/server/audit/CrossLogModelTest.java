package io.rollcall.server.audit;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/**
 * Tests {@link CrossLogVerifier} against random histories of a gateway cluster. Recording a change, committing it and
 * receiving the outcome are separate steps, and a gateway can crash, stop or lose its claim between any two steps.
 */
class CrossLogModelTest {
    private static final int HISTORIES = Boolean.getBoolean("rollcall.all") ? 2_000 : 100;
    private static final int STEPS = 120;
    private static final List<String> GATEWAYS = List.of("a", "b", "c", "d");

    /** The memory of a running gateway, which a crash erases. */
    private static final class Process {
        /** The claim that the gateway last received, or 0. Another gateway may have taken over since. */
        long claim;

        long revision;
        boolean isSummarizing;
        final List<Long> unsummarized = new ArrayList<>();

        @Nullable
        Commit commit;
    }

    /** @param seq the change's record, or 0 if the change is summarized */
    private record Commit(long claim, long revision, long seq, boolean isApplied) {}

    private static final class Cluster {
        final ClusterLogs logs = new ClusterLogs();
        final SortedMap<String, Process> running = new TreeMap<>();
        final Set<String> started = new TreeSet<>();
        /** For each gateway, the last committed record before its first summarized registration. */
        final Map<String, Long> committed = new HashMap<>();

        private final Set<String> summarizers = new TreeSet<>();
        private final Random random;
        private final boolean hasRetention;
        private long claim;
        private long revision;

        Cluster(Random random, boolean hasRetention) {
            this.random = random;
            this.hasRetention = hasRetention;
        }

        void step() {
            String gateway = GATEWAYS.get(random.nextInt(GATEWAYS.size()));
            Process process = running.get(gateway);
            if (process == null) {
                start(gateway);
                return;
            }
            switch (random.nextInt(24)) {
                case 0 -> running.remove(gateway);
                case 1 -> stop(gateway, process);
                case 2, 3 -> claim(gateway, process);
                case 4 -> close(gateway, process);
                case 5 -> summarize(gateway, process);
                case 6 -> applyRetention(gateway);
                case 7 -> restoreRarely();
                default -> advanceCommit(gateway, process);
            }
        }

        private void start(String gateway) {
            logs.start(gateway);
            running.keySet().forEach(logs::updateRoster);
            running.put(gateway, new Process());
            started.add(gateway);
        }

        private void stop(String gateway, Process process) {
            if (process.commit != null && process.commit.seq == 0) {
                process.unsummarized.add(process.commit.revision);
            }
            summarize(gateway, process);
            logs.stop(gateway);
            running.remove(gateway);
        }

        private void claim(String gateway, Process process) {
            close(gateway, process);
            process.claim = ++claim;
            process.revision = revision;
            process.isSummarizing = false;
            logs.opened(gateway, claim, revision);
        }

        private void close(String gateway, Process process) {
            if (process.claim != 0) {
                logs.closed(gateway);
                process.claim = 0;
            }
        }

        private void summarize(String gateway, Process process) {
            process.unsummarized.forEach(summarized -> logs.summary(gateway, summarized, summarized));
            process.unsummarized.clear();
        }

        private void applyRetention(String gateway) {
            if (hasRetention && random.nextBoolean()) {
                logs.deleteUpTo(gateway, logs.head(gateway) - 1 - random.nextInt(5));
            } else if (hasRetention) {
                running.keySet().forEach(logs::updateRoster);
                logs.elapse(Duration.ofDays(random.nextInt(25)));
                running.keySet().forEach(logs::updateRoster);
                running.keySet().forEach(logs::expire);
            }
        }

        private void restoreRarely() {
            if (hasRetention && random.nextInt(4) == 0) {
                running.clear();
                logs.restore();
                revision = random.nextLong(revision + 1);
                claim = random.nextLong(claim + 1);
            }
        }

        private void advanceCommit(String gateway, Process process) {
            Commit commit = process.commit;
            if (commit == null) {
                record(gateway, process);
            } else if (commit.isApplied) {
                process.commit = null;
                process.revision = Math.max(process.revision, commit.revision);
                if (commit.seq == 0) {
                    process.unsummarized.add(commit.revision);
                }
            } else if (commit.claim == claim && random.nextInt(8) > 0) {
                revision = commit.revision;
                process.commit = new Commit(commit.claim, commit.revision, commit.seq, true);
                if (!summarizers.contains(gateway)) {
                    committed.put(gateway, commit.seq);
                }
            } else {
                process.commit = null;
                if (commit.seq != 0) {
                    logs.notCommitted(gateway, commit.seq);
                }
            }
        }

        private void record(String gateway, Process process) {
            if (process.claim == 0) {
                return;
            }
            long next = process.revision + 1;
            boolean isSummarized = random.nextInt(5) == 0;
            if (isSummarized && !process.isSummarizing) {
                process.isSummarizing = true;
                summarizers.add(gateway);
                logs.summarizing(gateway);
            }
            process.commit = new Commit(process.claim, next, isSummarized ? 0 : logs.changed(gateway, next), false);
        }
    }

    private static void forRandomHistories(boolean hasRetention, Consumer<Cluster> check) {
        long first = Long.getLong("rollcall.seed", System.nanoTime());
        for (long seed = first; seed < first + HISTORIES; seed++) {
            Random random = new Random(seed);
            Cluster cluster = new Cluster(random, hasRetention);
            for (int steps = random.nextInt(STEPS); steps > 0; steps--) {
                cluster.step();
            }
            try {
                check.accept(cluster);
            } catch (AssertionError e) {
                throw new AssertionError("seed " + seed + ": " + e.getMessage(), e);
            }
        }
    }

    @Test
    void untouchedLogs_alwaysVerify() {
        forRandomHistories(true, cluster -> {
            CrossLogVerifier verifier = cluster.logs.read(cluster.started);
            assertThat(verifier.faults()).isEmpty();
            assertThat(verifier.missingLogs()).isEmpty();
        });
    }

    @Test
    void aDroppedLog_isNamed_ifAnotherGatewayIsStillRunning() {
        forRandomHistories(false, cluster -> {
            for (String dropped : cluster.started) {
                Set<String> others = new TreeSet<>(cluster.started);
                others.remove(dropped);
                CrossLogVerifier verifier = cluster.logs.read(others);
                assertThat(verifier.faults()).isEmpty();
                if (others.stream().anyMatch(cluster.running::containsKey)) {
                    assertThat(verifier.missingLogs()).containsOnlyKeys(dropped);
                }
            }
        });
    }

    @Test
    void aLogThatLacksACommittedRevision_isDetected_ifAnotherLogContinuesAfterThatRevision() {
        forRandomHistories(false, cluster -> cluster.committed.keySet().stream()
                .min(String::compareTo)
                .ifPresent(truncated -> {
                    cluster.logs.truncateFrom(truncated, cluster.committed.get(truncated));
                    cluster.logs.start("successor");
                    cluster.logs.opened("successor", cluster.claim + 1, cluster.revision);
                    cluster.started.add("successor");
                    assertThat(cluster.logs.read(cluster.started).faults()).isNotEmpty();
                }));
    }
}
