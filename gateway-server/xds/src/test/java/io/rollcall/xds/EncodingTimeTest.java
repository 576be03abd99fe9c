package io.rollcall.xds;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class EncodingTimeTest {
    // Start near Long.MAX_VALUE to verify that the total stays correct when the monotonic clock overflows.
    private final AtomicLong clock = new AtomicLong(Long.MAX_VALUE - 10);
    private final EncodingTime time = new EncodingTime(clock::get);

    private long work(long nanos) {
        clock.addAndGet(nanos);
        return time.nanos();
    }

    @Test
    void totalTime_includesEncodingsInProgress() {
        assertThat(work(5)).isZero();
        assertThat(time.measure(() -> work(7))).isEqualTo(7);
        assertThat(work(100)).isEqualTo(7);
        assertThat(time.measure(() -> work(1) + time.measure(() -> work(1)))).isEqualTo(8 + 10);
        assertThat(time.nanos()).isEqualTo(10);
    }

    @Test
    void aFailedEncoding_stopsAccumulatingTime() {
        assertThatThrownBy(() -> time.measure(() -> {
                    throw new IllegalStateException("after " + work(3));
                }))
                .hasMessage("after 3");
        assertThat(work(100)).isEqualTo(3);
    }
}
