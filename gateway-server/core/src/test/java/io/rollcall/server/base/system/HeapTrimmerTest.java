package io.rollcall.server.base.system;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class HeapTrimmerTest {
    private static final Duration IDLE = Duration.ofMillis(100);
    private static final Duration BUSY = Duration.ofSeconds(2);

    private final FakeJvm jvm = new FakeJvm();
    private final HeapTrimmer trimmer = new HeapTrimmer(jvm);

    @Test
    void aBusyGateway_isNeverPaused_andIsTrimmedOnceWhenItBecomesIdle() {
        pass(1_000, BUSY);
        assertThat(jvm.trims).isZero();

        pass(100, IDLE);
        assertThat(jvm.trims).isOne();
    }

    @Test
    void onlyAHeapThatHasGrownConsiderably_isTrimmedAgainAtOnce() {
        pass(1, IDLE);

        jvm.committedMib += 30;
        pass(1, IDLE);
        assertThat(jvm.trims).isOne();

        jvm.committedMib += 30;
        pass(1, IDLE);
        assertThat(jvm.trims).isEqualTo(2);
    }

    @Test
    void theMemoryOfNodesThatHaveLeft_isReturnedWithinAnHour() {
        pass(1, IDLE);
        jvm.liveMib = 40;

        pass(Duration.ofHours(1).dividedBy(HeapTrimmer.INTERVAL), IDLE);

        assertThat(jvm.committedMib).isEqualTo(40);
        assertThat(jvm.trims).isEqualTo(2);
    }

    private void pass(long intervals, Duration cpuTimeEach) {
        for (long i = 0; i < intervals; i++) {
            jvm.cpuTime = jvm.cpuTime.plus(cpuTimeEach);
            trimmer.check();
        }
    }

    private static final class FakeJvm implements HeapTrimmer.Jvm {
        Duration cpuTime = Duration.ZERO;
        long committedMib = 400;
        long liveMib = 100;
        int trims;

        @Override
        public Duration cpuTime() {
            return cpuTime;
        }

        @Override
        public long committedHeapBytes() {
            return committedMib << 20;
        }

        @Override
        public void trimHeap() {
            trims++;
            committedMib = liveMib;
        }
    }
}
