package io.rollcall.server.admin.view;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ActionRefusedExceptionTest {
    @Test
    void aMessage_endsWithOnePeriod() {
        assertThat(ActionRefusedException.unchanged("it is in use")).hasMessage("Nothing was changed: it is in use.");
        assertThat(ActionRefusedException.unchanged("it is in use.")).hasMessage("Nothing was changed: it is in use.");
    }
}
