package io.rollcall.cli.supervisor;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class HealthCheckTest {
    private static final Duration TIME = Duration.ofMinutes(1);

    private final HealthCheck check =
            new HealthCheck(new Recipe(List.of("true"), "$CHECK", Optional.empty(), TIME, TIME, TIME), _ -> {});

    @Test
    void aCheckThatCannotStart_keepsAServerReady_butNotForever() throws InterruptedException {
        assertThat(isReadyAfter(1, "/missing")).isFalse();
        assertThat(isReadyAfter(1, "true")).isTrue();
        assertThat(isReadyAfter(3, "/dev/null")).isTrue();
        assertThat(isReadyAfter(3, "too long for exec".repeat(100_000))).isTrue();
        assertThat(isReadyAfter(3, "false")).isFalse();

        assertThat(isReadyAfter(1, "true")).isTrue();
        assertThat(isReadyAfter(62, "/missing")).isTrue();
        assertThat(isReadyAfter(1, "/missing")).isFalse();
    }

    @Test
    void h2_theFailure_changesWithItsWords_butNotWithItsNumbers() throws InterruptedException {
        isReadyAfter(1, "true");
        isReadyAfter(3, "eval echo first line; echo 9:59 disk full; false");
        isReadyAfter(10, "eval echo 10:00 disk full; false");
        assertThat(check.health().failure()).isEqualTo("the check failed: exit status 1: 9:59 disk full");

        isReadyAfter(10, "eval echo access denied; false");
        assertThat(check.health().failure()).endsWith("access denied");

        isReadyAfter(1, "true");
        assertThat(check.health().failure()).isEmpty();
    }

    @Test
    void aFailure_isConfirmedQuickly_andThenCheckedAtTheUsualInterval() throws InterruptedException {
        isReadyAfter(1, "true");
        assertThat(isReadyAfter(2, "false")).isTrue();
        assertThat(check.delay()).isLessThanOrEqualTo(Duration.ofSeconds(2));

        assertThat(isReadyAfter(1, "false")).isFalse();
        assertThat(check.delay()).isEqualTo(TIME);
    }

    @Test
    void onlyConsecutiveFailures_makeAServerUnready() throws InterruptedException {
        for (int round = 0; round < 3; round++) {
            assertThat(isReadyAfter(1, "true")).isTrue();
            assertThat(isReadyAfter(2, "false")).isTrue();
        }
        assertThat(isReadyAfter(1, "false")).isFalse();
    }

    @Test
    void aLostQuorum_unlistsAtOnce_butAllowsARecoveryOnlyAfterThreeReports() throws InterruptedException {
        isReadyAfter(1, "true");
        for (int reports = 1; reports <= 3; reports++) {
            assertThat(isReadyAfter(1, "eval echo quorum lost; false")).isFalse();
            assertThat(check.health().failure()).endsWith("quorum lost");
            assertThat(check.health().hasLostQuorum()).isEqualTo(reports == 3);
        }
    }

    private boolean isReadyAfter(int attempts, String command) throws InterruptedException {
        for (int i = 0; i < attempts; i++) {
            check.run(Map.of("CHECK", command));
        }
        return check.isReady();
    }
}
