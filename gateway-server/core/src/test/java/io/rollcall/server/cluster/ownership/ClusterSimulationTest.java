package io.rollcall.server.cluster.ownership;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/**
 * Runs {@link ClusterSimulation} with many seeds: 50 by default, and 5,000 under {@code scripts/test --all}. Set
 * {@code -Drollcall.seeds=…} to use another number.
 */
@Tag("e2e")
class ClusterSimulationTest {
    private static final int SEEDS =
            Integer.getInteger("rollcall.seeds", Boolean.getBoolean("rollcall.all") ? 5_000 : 50);
    private static final int STEPS = 150;

    @Test
    void allGuarantees_holdUnderEtcdAndNetworkFaults() {
        Logger logger = (Logger) LoggerFactory.getLogger("io.rollcall");
        Level before = logger.getLevel();
        logger.setLevel(Level.OFF); // the injected faults would flood the log
        try {
            long takeovers = LongStream.rangeClosed(1, SEEDS)
                    .parallel()
                    .map(seed -> run(seed))
                    .sum();
            assertThat(takeovers).as("number of promotions to owner").isGreaterThan(2L * SEEDS);
        } finally {
            logger.setLevel(before);
        }
    }

    private static int run(long seed) {
        try {
            return new ClusterSimulation(seed).run(STEPS);
        } catch (ClusterSimulation.GuaranteeViolation e) {
            throw new AssertionError("seed " + seed + ": " + e.getMessage(), e);
        }
    }
}
