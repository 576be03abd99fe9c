package io.rollcall.server.store.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/**
 * {@link ClusterSimulation} with many seeds: 500 by default, and 5,000 under {@code scripts/test --all}.
 * {@code -Drollcall.seeds=…} sets another number.
 *
 * <p>Planted bugs, each found within 2,000 seeds: leases begin without credit; heartbeats are acknowledged without tenure; a
 * gateway decides before its claim has come back through the watch; a commit does not compare the claim, or not the last
 * commit; a commit in doubt is retracted; an older state is handed out; a session is reported as ended without asking etcd, or
 * by a gateway that does not decide; one that hands over goes on acknowledging; a held call is released without its
 * credentials being checked; a digest of silent nodes counts as a heartbeat of the others.
 */
class ClusterSimulationTest {
    private static final int SEEDS =
            Integer.getInteger("rollcall.seeds", Boolean.getBoolean("rollcall.all") ? 5_000 : 500);
    private static final int STEPS = 150;

    @Test
    void allPromisesHold_whateverEtcdAndTheNetworkDo() {
        Logger noisy = (Logger) LoggerFactory.getLogger("io.rollcall");
        Level before = noisy.getLevel();
        noisy.setLevel(Level.OFF); // most of what happens here is worth a line elsewhere
        try {
            long takeovers = LongStream.rangeClosed(1, SEEDS)
                    .parallel()
                    .map(seed -> run(seed))
                    .sum();
            assertThat(takeovers)
                    .as("how often another gateway began to decide")
                    .isGreaterThan(2L * SEEDS);
        } finally {
            noisy.setLevel(before);
        }
    }

    private static int run(long seed) {
        try {
            return new ClusterSimulation(seed).run(STEPS);
        } catch (ClusterSimulation.Broken e) {
            throw new AssertionError("seed " + seed + ": " + e.getMessage(), e);
        }
    }
}
