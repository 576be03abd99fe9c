package io.rollcall.server.api.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import org.assertj.core.data.Percentage;
import org.junit.jupiter.api.Test;

class HandlingTimesTest {
    private final HandlingTimes times = new HandlingTimes();

    @Test
    void p99_coversOnlyTheCurrentInterval() {
        assertThat(times.p99Micros()).isEqualTo(-1);
        for (int i = 1; i <= 100; i++) {
            times.record(TimeUnit.MICROSECONDS.toNanos(i < 99 ? 200 : i == 99 ? 1_800 : 900_000));
        }
        assertThat(times.p99Micros()).isCloseTo(1_800, Percentage.withPercentage(1));
        assertThat(times.p99Micros()).as("the next interval").isEqualTo(-1);
    }

    @Test
    void durations_areCappedAtOneMinute() {
        times.record(TimeUnit.HOURS.toNanos(3));
        assertThat(times.p99Micros()).isCloseTo(60_000_000, Percentage.withPercentage(1));
    }
}
