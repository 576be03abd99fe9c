package io.rollcall.server.access.admission;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.server.base.error.Refusal;
import io.rollcall.server.base.error.RefusedException;
import io.rollcall.server.base.identity.Caller;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.base.identity.NodeId;
import io.rollcall.server.testing.TestTicker;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Tests the per-node write rate limit. */
class NodeRateLimiterTest {
    private static final NamespaceName ALPHA = new NamespaceName("alpha");
    private static final int PER_SECOND = 2;

    private final TestTicker ticker = new TestTicker();
    private final NodeRateLimiter rates = new NodeRateLimiter(PER_SECOND, ticker);

    private static Caller node(int id) {
        return new Caller.NodeCaller(ALPHA, NodeId.of(id));
    }

    private int countAdmitted(int attempts, Caller caller) {
        int admitted = 0;
        for (int i = 0; i < attempts; i++) {
            admitted += rates.tryAcquire(caller).isEmpty() ? 1 : 0;
        }
        return admitted;
    }

    @Test
    void aSixtySecondBurst_isAdmitted_thenTheRateApplies() {
        assertThat(countAdmitted(1_000, node(1))).isEqualTo(PER_SECOND * NodeRateLimiter.BURST_SECONDS);
        ticker.advance(Duration.ofSeconds(3));
        assertThat(countAdmitted(1_000, node(1))).isEqualTo(3 * PER_SECOND);
        ticker.advance(Duration.ofHours(5));
        assertThat(countAdmitted(1_000, node(1))).isEqualTo(PER_SECOND * NodeRateLimiter.BURST_SECONDS);
    }

    @Test
    void eachNode_hasItsOwnBucket_andOperatorsAreExempt() {
        countAdmitted(1_000, node(1));
        assertThat(countAdmitted(5, node(2))).isEqualTo(5);
        assertThat(countAdmitted(10_000, new Caller.OperatorCaller(ALPHA, "admin")))
                .isEqualTo(10_000);
    }

    @Test
    void aRefusal_includesTheLimitAndARetryDelay() {
        countAdmitted(1_000, node(1));
        Optional<RefusedException> refused = rates.tryAcquire(node(1));
        assertThat(refused).hasValueSatisfying(refusal -> {
            assertThat(refusal.refusal()).isEqualTo(Refusal.RATE_EXCEEDED);
            assertThat(refusal.getMessage())
                    .isEqualTo(
                            "this node exceeded its write rate limit of 2 per second (with bursts of up to 120 writes); try again later");
            assertThat(refusal.retryDelay()).contains(Duration.ofMillis(500));
        });
    }

    @Test
    void aPartialRefill_shortensTheRetryDelay() {
        countAdmitted(1_000, node(1));
        ticker.advance(Duration.ofMillis(125));
        assertThat(rates.tryAcquire(node(1)))
                .hasValueSatisfying(refusal -> assertThat(refusal.retryDelay()).contains(Duration.ofMillis(375)));
    }

    @Test
    void aFullBucket_isEvicted() {
        for (int id = 1; id <= 10_000; id++) {
            rates.tryAcquire(node(id));
        }
        countAdmitted(1_000, node(5));
        assertThat(rates.size()).isEqualTo(10_000);
        ticker.advance(Duration.ofSeconds(1));
        rates.tryAcquire(node(20_000));
        assertThat(rates.size()).isEqualTo(2); // only node 5 and node 20000 remain; full token buckets were evicted
        assertThat(countAdmitted(1_000, node(5))).isEqualTo(PER_SECOND);
    }

    /**
     * Evicting full token buckets requires a scan of all nodes' buckets, so doing it on every write would be too slow
     * for a large namespace.
     */
    @Test
    void eviction_runsAtMostOncePerSecond() {
        rates.tryAcquire(node(1));
        ticker.advance(Duration.ofMillis(999));
        rates.tryAcquire(node(2));
        assertThat(rates.size()).isEqualTo(2);
        ticker.advance(Duration.ofMillis(1));
        rates.tryAcquire(node(2));
        assertThat(rates.size()).isEqualTo(1);
    }
}
