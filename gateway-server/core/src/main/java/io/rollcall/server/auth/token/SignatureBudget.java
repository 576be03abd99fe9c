package io.rollcall.server.auth.token;

import io.rollcall.server.error.Refusal;
import io.rollcall.server.error.RefusedException;
import java.time.Duration;

/**
 * Limits how many token signatures the clients of one namespace can make the gateway verify (I4). Verification runs on
 * the event loops before any quota applies, and a client can send a different or invalid token with every call.
 *
 * <p>Each connection may present one new token every 30 seconds, so neither mass reconnects nor another client's
 * behavior can prevent a node from authenticating. Further tokens are charged to the namespace. Thread-safe.
 */
final class SignatureBudget {
    static final int BURST = 250;

    private static final long MILLIS_PER_TOKEN = 20;
    private static final long FREE_INTERVAL_MILLIS = Duration.ofSeconds(30).toMillis();
    private static final Duration RETRY_DELAY = Duration.ofSeconds(1);

    private long creditMillis = BURST * MILLIS_PER_TOKEN;
    private long updatedAtMillis;

    /** @throws RefusedException RATE_EXCEEDED if the token must not be verified now */
    synchronized void charge(TokenPresenter presenter, long nowMillis) {
        // The absolute value prevents a backward step of the wall clock from suspending the allowance.
        if (Math.abs(nowMillis - presenter.lastFreeVerificationMillis) >= FREE_INTERVAL_MILLIS) {
            presenter.lastFreeVerificationMillis = nowMillis;
            return;
        }
        creditMillis = Math.min(BURST * MILLIS_PER_TOKEN, creditMillis + Math.max(0, nowMillis - updatedAtMillis));
        updatedAtMillis = nowMillis;
        if (creditMillis < MILLIS_PER_TOKEN) {
            throw Refusal.RATE_EXCEEDED
                    .because(
                            "this namespace's clients send too many new or invalid tokens; reuse a token until it is about to expire")
                    .retryAfter(RETRY_DELAY);
        }
        creditMillis -= MILLIS_PER_TOKEN;
    }
}
