package io.rollcall.server.health;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import org.assertj.core.data.Percentage;
import org.junit.jupiter.api.Test;

class HandlingTimesTest {
    private final HandlingTimes times = new HandlingTimes();

    @Test
    void ninetyNineOfAHundredCalls_countForTheirInterval() {
        assertThat(times.micros99()).isEqualTo(-1);
        for (int i = 1; i <= 100; i++) {
            times.record(TimeUnit.MICROSECONDS.toNanos(i < 99 ? 200 : i == 99 ? 1_800 : 900_000));
        }
        assertThat(times.micros99()).isCloseTo(1_800, Percentage.withPercentage(1));
        assertThat(times.micros99()).as("the next interval").isEqualTo(-1);
    }

    @Test
    void longerThanAMinute_countsAsAMinute() {
        times.record(TimeUnit.HOURS.toNanos(3));
        assertThat(times.micros99()).isCloseTo(60_000_000, Percentage.withPercentage(1));
    }
}
