package io.rollcall.server.access.token;

import io.github.bucket4j.Bucket;
import io.rollcall.server.base.error.Refusal;
import io.rollcall.server.base.error.RefusedException;
import io.rollcall.server.base.error.TokenBuckets;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/**
 * Limits how many token signatures the clients of one namespace can make the gateway verify (I4). Verification runs on
 * the event loops before any quota applies, and a client can send a different or invalid token with every call.
 *
 * <p>Each connection may have one token verified every 30 seconds without counting against any limit. A node can
 * therefore always authenticate, even if all nodes reconnect at once or another client misbehaves. Further tokens count
 * against a rate limit that the whole namespace shares. Thread-safe.
 */
final class SignatureBudget {
    static final int BURST = 250;

    private static final Duration REFILL_INTERVAL = Duration.ofMillis(20);
    private static final long FREE_INTERVAL_MILLIS = Duration.ofSeconds(30).toMillis();
    private static final Duration RETRY_DELAY = Duration.ofSeconds(1);

    /**
     * The time that the rate limiter ({@code bucket}) uses to refill itself. This value advances when the wall clock
     * does, but never goes back. If the limiter used the wall clock directly, it would stop refilling after that clock
     * was set back.
     */
    private long elapsedNanos;

    private long updatedAtMillis = Long.MAX_VALUE;
    private final Bucket bucket = TokenBuckets.of(BURST, 1, REFILL_INTERVAL, () -> elapsedNanos);

    /**
     * Counts one signature verification against the namespace's rate limit, unless the connection is due for a free
     * one.
     *
     * @throws RefusedException RATE_EXCEEDED if the limit is exhausted. The caller must then not verify the token.
     */
    synchronized void charge(TokenPresenter presenter, long nowMillis) {
        // Each connection may have one token verified per interval without counting against the rate limit. If the wall
        // clock was set back, the elapsed time is negative. Use its absolute value, so that the connection does not
        // have to wait for the clock to catch up.
        if (Math.abs(nowMillis - presenter.lastFreeVerificationMillis) >= FREE_INTERVAL_MILLIS) {
            presenter.lastFreeVerificationMillis = nowMillis;
            return;
        }
        elapsedNanos += TimeUnit.MILLISECONDS.toNanos(Math.max(0, nowMillis - updatedAtMillis));
        updatedAtMillis = nowMillis;
        if (!bucket.tryConsume(1)) {
            throw Refusal.RATE_EXCEEDED
                    .because(
                            "this namespace's clients send too many new or invalid tokens; reuse a token until it is about to expire")
                    .retryAfter(RETRY_DELAY);
        }
    }
}
