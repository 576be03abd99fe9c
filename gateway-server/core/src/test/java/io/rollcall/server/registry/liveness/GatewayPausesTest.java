package io.rollcall.server.registry.liveness;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.server.testing.TestTicker;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/**
 * Tests that gateway pauses are subtracted from the time since a node's last heartbeat (T4). Each pause must be
 * subtracted exactly once.
 */
class GatewayPausesTest {
    private static final Duration PERIOD = Duration.ofSeconds(1);
    private static final long SECOND = TimeUnit.SECONDS.toNanos(1);

    private final TestTicker ticker = new TestTicker();
    private final GatewayPauses pauses = new GatewayPauses(ticker, PERIOD, Duration.ofSeconds(60));

    @Test
    void withoutAPause_theAgeIsTheElapsedTime() {
        long heartbeat = pauses.now();
        ticks(10);
        assertThat(pauses.since(heartbeat)).isEqualTo(10 * SECOND);
        assertThat(pauses.pauseCount()).isZero();
    }

    @Test
    void t4_aPause_isExcluded_fromWhenTheTickWasDue() {
        long heartbeat = pauses.now();
        ticks(3);
        tickAfter(100);
        assertThat(pauses.since(heartbeat)).isEqualTo(4 * SECOND);
        ticks(2);
        assertThat(pauses.since(heartbeat)).isEqualTo(6 * SECOND);
    }

    @Test
    void t4_theAge_isTheSameBeforeAndAfterTheLateTick() {
        long heartbeat = pauses.now();
        ticks(3);
        ticker.advance(Duration.ofSeconds(100));
        assertThat(pauses.since(heartbeat)).isEqualTo(4 * SECOND);
        pauses.tick();
        assertThat(pauses.since(heartbeat)).isEqualTo(4 * SECOND);
    }

    /**
     * After a pause, the gateway can receive a heartbeat before it has recorded that pause. Because the pause ended
     * before the heartbeat arrived, the pause must not be subtracted from the heartbeat's age.
     */
    @Test
    void t4_aHeartbeatJustAfterAPause_getsNoCreditForThatPause() {
        ticks(3);
        ticker.advance(Duration.ofSeconds(100));
        long heartbeat = pauses.now();
        ticker.advance(Duration.ofMillis(5));
        pauses.tick();
        ticks(59);
        assertThat(pauses.since(heartbeat)).isEqualTo(59 * SECOND);
    }

    /** A heartbeat can fall inside a recorded pause. Only the part of the pause after the heartbeat is subtracted. */
    @Test
    void t4_aHeartbeatDuringAPause_isCreditedForTheRestOfThePause() {
        ticker.advance(PERIOD.multipliedBy(3).dividedBy(2));
        long heartbeat = pauses.now();
        ticker.advance(Duration.ofSeconds(10));
        pauses.tick();
        ticks(1);
        assertThat(pauses.since(heartbeat)).isEqualTo(SECOND);
    }

    @Test
    void t4_severalPauses_areEachExcludedOnce() {
        long first = pauses.now();
        ticks(3);
        tickAfter(100);
        ticks(2);
        long second = pauses.now();
        tickAfter(50);
        tickAfter(7);
        ticks(4);
        assertThat(pauses.since(first)).isEqualTo((3 + 1 + 2 + 1 + 1 + 4) * SECOND);
        assertThat(pauses.since(second)).isEqualTo((1 + 1 + 4) * SECOND);
    }

    @Test
    void aTickUpToOnePeriodLate_isNotAPause() {
        long heartbeat = pauses.now();
        tickAfter(2);
        assertThat(pauses.since(heartbeat)).isEqualTo(2 * SECOND);
        assertThat(pauses.pauseCount()).isZero();
    }

    @Test
    void aPause_isDiscarded_afterTheRetentionPeriod() {
        long heartbeat = pauses.now();
        tickAfter(100);
        ticks(59);
        tickAfter(100);
        assertThat(pauses.since(heartbeat)).isEqualTo((1 + 59 + 1) * SECOND);
        assertThat(pauses.pauseCount()).isEqualTo(2);
        ticks(1);
        assertThat(pauses.pauseCount()).isEqualTo(1);
        assertThat(pauses.since(heartbeat))
                .as("age still exceeds the retention period")
                .isGreaterThan(60 * SECOND);
    }

    @Test
    void theAgeOfAFutureTime_isZero() {
        assertThat(pauses.since(pauses.now() + SECOND)).isZero();
    }

    private void ticks(int count) {
        for (int i = 0; i < count; i++) {
            ticker.advance(PERIOD);
            pauses.tick();
        }
    }

    private void tickAfter(int seconds) {
        ticker.advance(Duration.ofSeconds(seconds));
        pauses.tick();
    }
}
