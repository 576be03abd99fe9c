package io.rollcall.server.base.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class SizesTest {

    @ParameterizedTest
    @CsvSource({"512B, 512", "64KiB, 65536", "16MiB, 16777216", "2GiB, 2147483648", "0B, 0"})
    @CsvSource({"64Ki, 65536", "64Mi, 67108864", "2Gi, 2147483648"})
    void numberWithUnit_isParsed(String text, long bytes) {
        assertThat(Sizes.parse(text)).isEqualTo(bytes);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "5",
                "KiB",
                "-1B",
                "1 KiB",
                "1kib",
                "1KB",
                "64M",
                "64m",
                "1i",
                "1iB",
                "1mi",
                "1Ti",
                "1.5MiB",
                "9999999999B"
            })
    void invalidText_isRejected(String text) {
        assertThatThrownBy(() -> Sizes.parse(text))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("expected a size");
    }
}
