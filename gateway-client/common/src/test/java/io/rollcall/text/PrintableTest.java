package io.rollcall.text;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PrintableTest {

    @ParameterizedTest
    @ValueSource(strings = {"\"", "''", "``", "“", "”", "„", "»", "’’", "″", "＂", "❞"})
    void aQuotation_cannotBeEndedByItsText(String mark) {
        assertThat(Printable.quotation("full" + mark + " Reset it.")).isEqualTo("\"full' Reset it.\"");
    }

    @Test
    void aQuotation_isOnePrintableLine() {
        assertThat(Printable.quotation("a\r\nb\u001b[2K\u202e")).isEqualTo("\"a??b?[2K?\"");
    }

    @Test
    void aQuotation_isTruncatedBetweenCodePoints() {
        String longest = "𝄞".repeat(Printable.MAX_MESSAGE_LENGTH);

        assertThat(Printable.quotation(longest)).isEqualTo('"' + longest + '"');
        assertThat(Printable.quotation(longest + "x")).isEqualTo('"' + longest + "…\"");
    }
}
