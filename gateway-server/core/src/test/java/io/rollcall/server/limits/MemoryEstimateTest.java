package io.rollcall.server.limits;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.server.config.Setting;
import io.rollcall.server.config.Settings;
import io.rollcall.server.config.TestSettings;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Tests how the gateway estimates the memory needed for the configured quotas, and compares that estimate with the
 * JVM's limits.
 */
class MemoryEstimateTest {
    private static final long MIB = 1 << 20;

    /** The quotas of a namespace with few nodes and connections. */
    private static final Settings SMALL = TestSettings.DEFAULTS
            .with(Setting.QUOTA_NODES, 100)
            .with(Setting.QUOTA_NODE_IDS, 1_000)
            .with(Setting.QUOTA_CONNECTIONS, 100)
            .with(Setting.QUOTA_CALLS, 1_000)
            .with(Setting.QUOTA_CALL_MEMORY, 8 * MIB)
            .with(Setting.QUOTA_BUFFERED_BYTES, 8 * MIB)
            .with(Setting.QUOTA_METADATA, MIB);

    private static final Settings DEFAULT_QUOTAS = TestSettings.DEFAULTS;

    @Test
    void oneSmallNamespace_fitsInASmallHeap_butTwentyDoNot() {
        assertThat(MemoryEstimate.of(List.of(SMALL)).shortage(256 * MIB, 256 * MIB))
                .isEmpty();
        assertThat(MemoryEstimate.of(Collections.nCopies(20, SMALL)).shortage(256 * MIB, 256 * MIB))
                .hasValueSatisfying(warning -> assertThat(warning)
                        .contains("-Xmx")
                        .contains("quota-connections")
                        .contains("the JVM has 256 MiB of heap and 256 MiB of direct memory"));
    }

    @Test
    void initialQuotas_needMoreThanASmallHeap() {
        MemoryEstimate estimate = MemoryEstimate.of(List.of(DEFAULT_QUOTAS, DEFAULT_QUOTAS));
        assertThat(estimate.shortage(256 * MIB, 256 * MIB)).isPresent();
        assertThat(estimate.shortage(2048 * MIB, 2048 * MIB)).isEmpty();
    }

    @Test
    void heapAndDirectMemory_areComparedSeparately() {
        MemoryEstimate estimate = MemoryEstimate.of(List.of(DEFAULT_QUOTAS, DEFAULT_QUOTAS));
        assertThat(estimate.shortage(2048 * MIB, estimate.directBytes())).isEmpty();
        assertThat(estimate.shortage(2048 * MIB, estimate.directBytes() - 1)).isPresent();
        assertThat(estimate.shortage(estimate.heapBytes(), 2048 * MIB)).isEmpty();
        assertThat(estimate.shortage(estimate.heapBytes() - 1, 2048 * MIB)).isPresent();
    }

    @Test
    void eachQuotaThatHoldsMemory_counts() {
        long heap = MemoryEstimate.of(Quotas.from(SMALL)).heapBytes();
        assertThat(List.of(
                        SMALL.with(Setting.QUOTA_NODES, 101),
                        SMALL.with(Setting.QUOTA_NODE_IDS, 1_001),
                        SMALL.with(Setting.QUOTA_CONNECTIONS, 101),
                        SMALL.with(Setting.QUOTA_CALL_MEMORY, 9 * MIB),
                        SMALL.with(Setting.QUOTA_BUFFERED_BYTES, 9 * MIB),
                        SMALL.with(Setting.QUOTA_METADATA, 2 * MIB)))
                .allSatisfy(increased -> assertThat(
                                MemoryEstimate.of(Quotas.from(increased)).heapBytes())
                        .isGreaterThan(heap));
    }
}
