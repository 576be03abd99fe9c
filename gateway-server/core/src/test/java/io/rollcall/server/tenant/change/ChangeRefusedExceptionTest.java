package io.rollcall.server.tenant.change;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ChangeRefusedExceptionTest {
    @Test
    void aMessage_endsWithOnePeriod() {
        assertThat(new ChangeRefusedException("it is in use")).hasMessage("Nothing was changed: it is in use.");
        assertThat(new ChangeRefusedException("it is in use.")).hasMessage("Nothing was changed: it is in use.");
    }
}
