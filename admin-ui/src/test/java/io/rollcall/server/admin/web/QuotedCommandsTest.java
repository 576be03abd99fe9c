package io.rollcall.server.admin.web;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.server.admin.web.QuotedCommands.Span;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class QuotedCommandsTest {
    @Test
    void aQuotedCommand_isSeparatedFromTheText() {
        assertThat(QuotedCommands.spans("check the node's clock, and run 'rollcall status alpha' again"))
                .containsExactly(
                        new Span("check the node's clock, and run ", false),
                        new Span("rollcall status alpha", true),
                        new Span(" again", false));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "set it to 'on'", "'rm -r data'", "'rollcall status; sh'", "'rollcall status $(id)'"})
    void otherText_isNotShownAsACommand(String text) {
        assertThat(QuotedCommands.spans(text)).containsExactly(new Span(text, false));
    }
}
