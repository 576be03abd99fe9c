package io.rollcall.server.access.limits;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.InstanceOfAssertFactories.STRING;

import io.rollcall.server.base.config.Setting;
import io.rollcall.server.base.config.Settings;
import io.rollcall.server.base.config.TestSettings;
import io.rollcall.server.base.system.JvmMemory;
import java.util.Collections;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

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

    private static MemoryEstimate estimate(int namespaces, Settings quotas) {
        return MemoryEstimate.of(
                Collections.nCopies(namespaces, quotas), TestSettings.DEFAULTS.get(Setting.MAX_CONNECTIONS));
    }

    private static JvmMemory largeMachine(long heap) {
        return new JvmMemory(64 * 1024 * MIB, heap, heap);
    }

    /** Returns the warnings with the serial collector, which leaves less of the heap usable than G1 does. */
    private static List<String> warnings(MemoryEstimate estimate, long totalMib, long heapMib) {
        JvmMemory jvm = new JvmMemory(totalMib * MIB, heapMib * MIB, heapMib * MIB * 29 / 30);
        return estimate.shortages(jvm, Math.min(estimate.directBudget(jvm), jvm.usableHeap() * 3 / 4));
    }

    @Test
    void oneSmallNamespace_fitsInASmallHeap_butTwentyDoNot() {
        assertThat(estimate(1, SMALL).shortages(largeMachine(256 * MIB), 256 * MIB))
                .isEmpty();
        assertThat(estimate(20, SMALL).shortages(largeMachine(256 * MIB), 256 * MIB))
                .singleElement(STRING)
                .contains("-Xmx", "quota-connections", "of heap, but only 256 MiB are available");
    }

    @ParameterizedTest
    @CsvSource({"1, 2048", "2, 3072", "3, 3072", "4, 3584", "6, 4608", "80, 42496"})
    void documentedMemoryLimits_fitTheDefaultQuotas(int namespaces, long limitMib) {
        assertThat(warnings(estimate(namespaces, DEFAULT_QUOTAS), limitMib, limitMib * 2 / 3))
                .isEmpty();
    }

    @Test
    void aFourthNamespace_orMoreConnections_exceedTheDocumentedSize() {
        assertThat(warnings(estimate(4, DEFAULT_QUOTAS), 3072, 2048)).hasSize(1);
        assertThat(warnings(MemoryEstimate.of(Collections.nCopies(3, DEFAULT_QUOTAS), 30_000), 3072, 2048))
                .hasSize(1);
    }

    @Test
    void aHeapThatFillsTheContainer_causesAWarning() {
        assertThat(warnings(estimate(3, DEFAULT_QUOTAS), 2560, 2048))
                .singleElement(STRING)
                .contains("only 2560 MiB are available", "the kernel may", "a memory limit of 3072 MiB", "-Xmx2048m");
    }

    @Test
    void followingTheAdvice_removesTheWarning() {
        for (Settings quotas : List.of(SMALL, DEFAULT_QUOTAS, SMALL.with(Setting.QUOTA_CONNECTIONS, 20_000))) {
            for (int namespaces = 1; namespaces <= 30; namespaces++) {
                MemoryEstimate estimate = estimate(namespaces, quotas);
                Matcher advice = Pattern.compile("limit of (\\d+) MiB, or pass -Xmx(\\d+)m")
                        .matcher(warnings(estimate, 128, 64).get(0));
                assertThat(advice.find()).isTrue();
                long limit = Long.parseLong(advice.group(1));
                assertThat(warnings(estimate, limit, limit * 2 / 3)).isEmpty();
                assertThat(warnings(estimate, limit, Long.parseLong(advice.group(2))))
                        .isEmpty();
            }
        }
    }

    @Test
    void directBudget_isTheMemoryThatRemains_butNeverLessThanTheQuotasNeed() {
        MemoryEstimate estimate = estimate(3, DEFAULT_QUOTAS);
        assertThat(estimate.directBudget(new JvmMemory(3072 * MIB, 2048 * MIB, 2048 * MIB)))
                .isBetween(estimate.directBytes() + 1, 1024 * MIB - estimate.nativeBytes());
        assertThat(estimate.directBudget(new JvmMemory(2048 * MIB, 2048 * MIB, 2048 * MIB)))
                .isEqualTo(estimate.directBytes());
    }

    @Test
    void heapAndDirectMemory_areComparedSeparately() {
        MemoryEstimate estimate = estimate(2, DEFAULT_QUOTAS);
        JvmMemory enough = largeMachine(estimate.heapBytes());
        assertThat(estimate.shortages(enough, estimate.directBytes())).isEmpty();
        assertThat(estimate.shortages(enough, estimate.directBytes() - 1))
                .singleElement(STRING)
                .contains("-XX:MaxDirectMemorySize=235m");
        assertThat(estimate.shortages(largeMachine(estimate.heapBytes() - 1), 2048 * MIB))
                .hasSize(1);
    }

    @Test
    void eachQuotaThatHoldsMemory_counts() {
        long heap = estimate(1, SMALL).heapBytes();
        assertThat(List.of(
                        SMALL.with(Setting.QUOTA_NODES, 101),
                        SMALL.with(Setting.QUOTA_NODE_IDS, 1_001),
                        SMALL.with(Setting.QUOTA_CONNECTIONS, 101),
                        SMALL.with(Setting.QUOTA_CALL_MEMORY, 9 * MIB),
                        SMALL.with(Setting.QUOTA_BUFFERED_BYTES, 9 * MIB),
                        SMALL.with(Setting.QUOTA_METADATA, 2 * MIB)))
                .allSatisfy(increased ->
                        assertThat(estimate(1, increased).heapBytes()).isGreaterThan(heap));
    }
}
