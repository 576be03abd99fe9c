package io.rollcall.server.api.registry;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rollcall.server.base.error.RefusedException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests that page tokens survive a round trip, and that tokens with impossible values are refused. */
class PageTokenTest {
    @ParameterizedTest
    @CsvSource({"0, 7", "1, 0", "1, 1", "2147483647, 9223372036854775807"})
    void aToken_survivesARoundTrip(int lastId, long firstRevision) {
        PageToken token = new PageToken(lastId, firstRevision);
        assertThat(PageToken.decode(token.encode())).isEqualTo(token);
    }

    @ParameterizedTest
    @CsvSource({"-1, 7", "1, -1"})
    void aTokenWithImpossibleValues_isRefused(int lastId, long firstRevision) {
        String text = new PageToken(lastId, firstRevision).encode();
        assertThatThrownBy(() -> PageToken.decode(text))
                .isInstanceOf(RefusedException.class)
                .hasMessageStartingWith("page_token: ");
    }
}
