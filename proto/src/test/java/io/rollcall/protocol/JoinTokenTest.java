package io.rollcall.protocol;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rollcall.net.HostPort;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class JoinTokenTest {
    private static final String PIN = "p".repeat(43);
    private static final String SECRET = "s".repeat(43);
    private static final String TEXT = "rollcall1.YTo4MDkxLFs6OjFdOjk.alpha." + PIN + ".0123456789ab." + SECRET;

    @Test
    void theDocumentedForm_isReadAndWritten() {
        JoinToken token = JoinToken.parse(" " + TEXT + "\n");

        assertThat(token)
                .isEqualTo(new JoinToken(
                        List.of(new HostPort("a", 8091), new HostPort("::1", 9)),
                        "alpha",
                        PIN,
                        Optional.of(new JoinToken.Secret("0123456789ab", SECRET))));
        assertThat(token.format()).isEqualTo(TEXT);
        assertThat(token.toString()).doesNotContain(SECRET);
    }

    @Test
    void e3_aTruncatedToken_isRefused_unlessItEndsAfterThePin() {
        int endOfPin = TEXT.indexOf(PIN) + PIN.length();
        assertThat(JoinToken.parse(TEXT.substring(0, endOfPin)).secret()).isEmpty();
        IntStream.range(0, TEXT.length())
                .filter(length -> length != endOfPin)
                .forEach(length -> assertThatThrownBy(() -> JoinToken.parse(TEXT.substring(0, length)))
                        .isInstanceOf(IllegalArgumentException.class)
                        .hasMessageNotContaining("sss"));
    }
}
