package io.rollcall.client;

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

/** When a credential should have been renewed. */
class ValidityTest {
    private static final Path FILE = Path.of("token.jwt");
    private static final Instant NOW = Instant.parse("2026-11-01T00:00:00Z");

    private static boolean isNearEnd(Duration life, Duration left) {
        return new Validity(FILE, NOW.plus(left).minus(life), NOW.plus(left)).isNearEnd(NOW);
    }

    @Test
    void theNotice_isATenthOfTheTime_andADayAtMost() {
        assertThat(isNearEnd(Duration.ofMinutes(5), Duration.ofSeconds(31))).isFalse();
        assertThat(isNearEnd(Duration.ofMinutes(5), Duration.ofSeconds(29))).isTrue();
        assertThat(isNearEnd(Duration.ofDays(365), Duration.ofHours(25))).isFalse();
        assertThat(isNearEnd(Duration.ofDays(365), Duration.ofHours(23))).isTrue();
        assertThat(isNearEnd(Duration.ofHours(1), Duration.ofHours(-1))).isTrue();
    }

    private static Optional<Validity> read(String claims) {
        String payload =
                Base64.getUrlEncoder().withoutPadding().encodeToString(claims.getBytes(StandardCharsets.UTF_8));
        return JwtClaims.of("e30." + payload + ".x").validity(FILE, NOW);
    }

    @Test
    void aTokensDates_areSeconds_alsoWithAFraction() {
        assertThat(read("{\"exp\":1793500000.5,\"iat\":1793490000}"))
                .contains(new Validity(FILE, Instant.ofEpochSecond(1793490000), Instant.ofEpochSecond(1793500000)));
        assertThat(read("{\"exp\":1793500000}"))
                .as("since it was read")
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
    void whatHasNoDate_isLeftToTheGateway(String claims) {
        assertThat(read(claims)).isEmpty();
        assertThat(JwtClaims.of(claims).validity(FILE, NOW)).isEmpty();
    }
}
