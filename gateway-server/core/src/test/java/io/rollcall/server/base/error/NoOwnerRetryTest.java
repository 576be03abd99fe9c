package io.rollcall.server.base.error;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class NoOwnerRetryTest {
    private static final RefusedException NOT_OWNER = Refusal.NOT_OWNER.because("another gateway is the owner");

    private final List<Runnable> attempts = new ArrayList<>();
    private final List<Duration> delays = new ArrayList<>();
    private long now;
    private final NoOwnerRetry retry = new NoOwnerRetry(Duration.ofSeconds(7), () -> now, (attempt, delay) -> {
        attempts.add(attempt);
        delays.add(delay);
    });

    @Test
    void onlyNotOwner_isRetried_andOnlyUntilTheDeadline() {
        long deadline = retry.deadline();
        assertThat(retry.scheduleRetry(Refusal.SESSION_ENDED.because("over"), deadline, () -> {}))
                .isFalse();
        assertThat(retry.scheduleRetry(NOT_OWNER, deadline, () -> {})).isTrue();
        now = Duration.ofSeconds(7).toNanos();
        assertThat(retry.scheduleRetry(NOT_OWNER, deadline, () -> {})).isFalse();
        assertThat(NoOwnerRetry.NONE.scheduleRetry(NOT_OWNER, NoOwnerRetry.NONE.deadline(), () -> {}))
                .isFalse();
    }

    /**
     * Verifies that the retry rate is bounded. If the delay were fixed at 50 ms, 25,000 waiting calls of one namespace
     * would cause 500,000 retries per second.
     */
    @Test
    void i4_theDelay_growsWithTheNumberOfWaitingCalls() {
        long deadline = retry.deadline();
        for (int i = 0; i < 10_001; i++) {
            assertThat(retry.scheduleRetry(NOT_OWNER, deadline, () -> {})).isTrue();
        }
        assertThat(delays.getFirst()).isEqualTo(Duration.ofMillis(50));
        assertThat(delays.get(10_000)).isEqualTo(Duration.ofMillis(1_050));
        attempts.forEach(Runnable::run);
        assertThat(retry.scheduleRetry(NOT_OWNER, deadline, () -> {})).isTrue();
        assertThat(delays.get(10_001))
                .as("delay after all pending retries have run")
                .isEqualTo(Duration.ofMillis(50));
    }
}
