package io.rollcall.client.internal.concurrent;

import io.rollcall.client.GatewayException;
import java.time.Duration;
import java.util.random.RandomGenerator;

/**
 * Exponential backoff that starts at 250 ms and doubles after each failure. Jitter shortens each delay by up to half.
 * Not thread-safe.
 */
public final class Backoff {

    private static final Duration INITIAL_DELAY = Duration.ofMillis(250);

    private final RandomGenerator random;
    private int failures;

    public Backoff(RandomGenerator random) {
        this.random = random;
    }

    /**
     * Returns the delay before the next attempt. This is the longer of the current backoff and the retry delay that the
     * gateway requested in {@code failure}.
     *
     * @param maxDelay the upper bound on the backoff. It does not limit a delay that the gateway requested.
     */
    public Duration next(GatewayException failure, Duration maxDelay) {
        Duration delay = next(maxDelay);
        return failure.retryAfter()
                .filter(requested -> requested.compareTo(delay) > 0)
                .orElse(delay);
    }

    /** Returns the delay before the next attempt, which is at most {@code maxDelay}. */
    public Duration next(Duration maxDelay) {
        long millis = Math.min(maxDelay.toMillis(), INITIAL_DELAY.toMillis() << Math.min(failures++, 20));
        return Duration.ofMillis(Math.round(millis * (0.5 + random.nextDouble() / 2)));
    }

    public void reset() {
        failures = 0;
    }
}
