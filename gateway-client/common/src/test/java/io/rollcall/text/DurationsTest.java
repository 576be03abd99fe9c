package io.rollcall.text;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class DurationsTest {

    @ParameterizedTest
    @CsvSource({"250ms, 250", "4s, 4000", "1.5s, 1500", "5m, 300000", "1h, 3600000", "30d, 2592000000", "0s, 0"})
    @CsvSource({"1h30m, 5400000", "2H, 7200000", "1H30M, 5400000", "1d 2h, 93600000", "1 s, 1000", "1S, 1000"})
    @CsvSource({"90 min, 5400000", "2 Days, 172800000", "1m30s500ms, 90500"})
    void numberWithUnit_isParsed(String text, long millis) {
        assertThat(Durations.parse(text)).isEqualTo(Duration.ofMillis(millis));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "5",
                "s",
                "-1s",
                "6M",
                "6M 2s",
                "30m1h",
                "1h1h",
                "1h30",
                "1,5h",
                "1 month",
                "1h-5m",
                "9999999999s",
                "PT5S"
            })
    void invalidText_isRejected(String text) {
        assertThatThrownBy(() -> Durations.parse(text))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("expected a duration");
    }

    @ParameterizedTest
    @ValueSource(strings = {"999ms", "7d1s", "soon", "5", "2M"})
    void eachRefusal_namesTheRange(String text) {
        assertThatThrownBy(() -> Durations.parse(text, "1s", "7d")).hasMessageContaining("from 1s to 7d");
    }

    @Test
    void format_usesTheLargestWholeUnit() {
        assertThat(Durations.format(Duration.ofSeconds(300))).isEqualTo("5m");
        assertThat(Durations.format(Duration.ofMillis(1500))).isEqualTo("1500ms");
        assertThat(Durations.format(Duration.ofDays(30))).isEqualTo("30d");
    }
}
