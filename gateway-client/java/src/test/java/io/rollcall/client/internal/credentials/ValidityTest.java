package io.rollcall.client.internal.credentials;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests when a credential counts as expiring soon, and how a token's validity period is parsed. */
class ValidityTest {
    private static final Path FILE = Path.of("token.jwt");
    private static final Instant NOW = Instant.parse("2026-11-01T00:00:00Z");

    private static boolean expiresSoon(Duration lifetime, Duration remaining) {
        return new Validity(FILE, NOW.plus(remaining).minus(lifetime), NOW.plus(remaining)).expiresSoon(NOW);
    }

    @Test
    void warningPeriod_isATenthOfTheLifetime_cappedAtOneDay() {
        assertThat(expiresSoon(Duration.ofMinutes(5), Duration.ofSeconds(31))).isFalse();
        assertThat(expiresSoon(Duration.ofMinutes(5), Duration.ofSeconds(29))).isTrue();
        assertThat(expiresSoon(Duration.ofDays(365), Duration.ofHours(25))).isFalse();
        assertThat(expiresSoon(Duration.ofDays(365), Duration.ofHours(23))).isTrue();
        assertThat(expiresSoon(Duration.ofHours(1), Duration.ofHours(-1))).isTrue();
    }

    private static Optional<Validity> read(String claims) {
        String payload =
                Base64.getUrlEncoder().withoutPadding().encodeToString(claims.getBytes(StandardCharsets.UTF_8));
        return JwtClaims.of("e30." + payload + ".x").validity(FILE, NOW);
    }

    @Test
    void tokenDates_areParsedAsSeconds_evenWithAFraction() {
        assertThat(read("{\"exp\":1793500000.5,\"iat\":1793490000}"))
                .contains(new Validity(FILE, Instant.ofEpochSecond(1793490000), Instant.ofEpochSecond(1793500000)));
        assertThat(read("{\"exp\":1793500000}"))
                .as("without iat, the period starts when the token is read")
                .contains(new Validity(FILE, NOW, Instant.ofEpochSecond(1793500000)));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "{}",
                "[]",
                "7",
                "{\"exp\":\"soon\"}",
                "{\"exp\":{}}",
                "{\"exp\":null}",
                "{\"exp\":1e300}",
                "{"
            })
    void token_withoutAReadableExpiry_hasNoValidityPeriod(String claims) {
        assertThat(read(claims)).isEmpty();
        assertThat(JwtClaims.of(claims).validity(FILE, NOW)).isEmpty();
    }
}
