package io.rollcall.server.store.audit;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.devcerts.testing.TestClock;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.store.audit.AuditEvent.Kind;
import io.rollcall.server.testing.TestTicker;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Tests that events are logged individually up to the rate limit and summarized above it. */
class AuditRateLimiterTest {
    private static final NamespaceName ALPHA = new NamespaceName("alpha");
    private static final AuditRateLimiter.Budget TEN = new AuditRateLimiter.Budget(10, 10);
    private static final NamespaceName BETA = new NamespaceName("beta");

    private final TestTicker ticker =
            new TestTicker(Long.MAX_VALUE - 5); // start near the maximum to test clock overflow
    private final AuditRateLimiter limiter = new AuditRateLimiter(new TestClock(TestLog.NOON), ticker);

    private int lines(int times, @Nullable NamespaceName namespace, String reason) {
        int lines = 0;
        for (int i = 0; i < times; i++) {
            lines += limiter.tryAcquire(Kind.REFUSAL, namespace, reason, TEN) ? 1 : 0;
        }
        return lines;
    }

    private void advance(long millis) {
        ticker.advance(Duration.ofMillis(millis));
    }

    @Test
    void aFlood_getsTenLinesPerSecond_andOneSummary() {
        assertThat(lines(4_721, ALPHA, "TOKEN_INVALID")).isEqualTo(10);
        assertThat(limiter.drainDue()).isEmpty();
        advance(1_000);
        List<AuditEvent> summaries = limiter.drainDue();
        assertThat(summaries).hasSize(1);
        assertThat(summaries.getFirst().fields())
                .containsEntry("event", "summary")
                .containsEntry("namespace", "alpha")
                .containsEntry("summarized_event", "refusal")
                .containsEntry("reason", "TOKEN_INVALID")
                .containsEntry("count", 4_711L);
        assertThat(limiter.drainDue()).isEmpty();
        assertThat(lines(10, ALPHA, "TOKEN_INVALID")).isEqualTo(10);
    }

    @Test
    void eachNamespaceAndReason_hasItsOwnLimit() {
        assertThat(lines(50, ALPHA, "TOKEN_INVALID")).isEqualTo(10);
        assertThat(lines(50, BETA, "TOKEN_INVALID")).isEqualTo(10);
        assertThat(lines(50, ALPHA, "NOT_PERMITTED")).isEqualTo(10);
        assertThat(lines(50, null, "TOKEN_INVALID")).isEqualTo(10);
        advance(1_000);
        assertThat(limiter.drainDue()).hasSize(4);
    }

    @Test
    void shutdown_drainsAllPendingSummaries() {
        lines(15, ALPHA, "NOT_PERMITTED");
        assertThat(limiter.drainDue()).isEmpty();
        assertThat(limiter.drainAll())
                .singleElement()
                .satisfies(summary -> assertThat(summary.fields()).containsEntry("count", 5L));
        assertThat(limiter.drainAll()).isEmpty();
    }

    @Test
    void aPendingSummary_survivesARefill() {
        lines(11, ALPHA, "NOT_PERMITTED");
        advance(5_000);
        // One event was suppressed above, and its summary is still pending. Even so, new events are logged individually
        // again.
        assertThat(lines(3, ALPHA, "NOT_PERMITTED")).isEqualTo(3);
        assertThat(limiter.drainDue().getFirst().fields()).containsEntry("count", 1L);
    }

    /**
     * Verifies a limit with a large burst and a low sustained rate. The burst lets all nodes of a large namespace
     * reconnect together, and the low rate limits a client that presents a new JWT on every call.
     */
    @Test
    void aLargeBurst_isAllowed_withALowSustainedRate() {
        AuditRateLimiter.Budget budget = new AuditRateLimiter.Budget(1_000, 2);
        int lines = 0;
        for (int second = 0; second < 100; second++) {
            for (int i = 0; i < 500; i++) {
                lines += limiter.tryAcquire(Kind.TOKEN, ALPHA, "ACCEPTED", budget) ? 1 : 0;
            }
            advance(1_000);
        }
        assertThat(lines).isBetween(1_190, 1_210);
    }

    @Test
    void aRateBelowTheLimit_isNeverSummarized() {
        for (int second = 0; second < 100; second++) {
            assertThat(lines(9, ALPHA, "NOT_PERMITTED")).isEqualTo(9);
            advance(1_000);
        }
        assertThat(limiter.drainDue()).isEmpty();
    }
}
