package io.rollcall.server.admin.auth;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import com.github.benmanes.caffeine.cache.Ticker;
import com.google.common.collect.Comparators;
import java.time.Duration;
import java.util.Optional;

/**
 * Counts failed authentication attempts per key, such as a network or a session. Each key gets a fixed number of
 * attempts without delay. After that, it must wait 2 s, 4 s, 8 s and so on between attempts, up to 15 minutes.
 *
 * <p>The counts of up to 10,000 keys are kept in memory, each for an hour after the key's last failure. Thread-safe.
 */
public final class FailureCounter {
    private static final Duration MAX_DELAY = Duration.ofMinutes(15);
    private static final Duration RETENTION = Duration.ofHours(1);
    private static final int MAX_KEYS = 10_000;

    private final Ticker ticker;
    private final int freeAttempts;
    private final Cache<String, Failures> failures;

    private record Failures(int count, long blockedUntil) {}

    FailureCounter(Ticker ticker, int freeAttempts) {
        this.ticker = ticker;
        this.freeAttempts = freeAttempts;
        this.failures = Caffeine.newBuilder()
                .ticker(ticker)
                .maximumSize(MAX_KEYS)
                .expireAfterWrite(RETENTION)
                .build();
    }

    /**
     * Returns a counter for the attempts of a signed-in user to enter the current password, which is required to change
     * it. The delays begin after as many failures as for one account on the sign-in page.
     */
    public static FailureCounter forPasswords(Ticker ticker) {
        return new FailureCounter(ticker, SignInLimiter.FREE_ATTEMPTS_PER_ACCOUNT);
    }

    /**
     * Returns how long the key must wait, or empty if the attempt is allowed. An allowed attempt counts as a failure
     * from the moment it starts, so concurrent attempts do not bypass the limit.
     */
    synchronized Optional<Duration> attempt(String key) {
        Optional<Duration> wait = delay(key);
        if (wait.isEmpty()) {
            int count = count(key) + 1;
            failures.put(
                    key, new Failures(count, ticker.read() + delayAfter(count).toNanos()));
        }
        return wait;
    }

    /** Like {@link #attempt}, but counts nothing. */
    Optional<Duration> delay(String key) {
        Failures previous = failures.getIfPresent(key);
        long wait = previous == null ? 0 : previous.blockedUntil() - ticker.read();
        return wait > 0 ? Optional.of(Duration.ofNanos(wait)) : Optional.empty();
    }

    int count(String key) {
        Failures previous = failures.getIfPresent(key);
        return previous == null ? 0 : previous.count();
    }

    /**
     * Subtracts attempts from the key's failures, and cancels the key's current delay. {@link #attempt} counts every
     * attempt as a failure in advance, so the caller refunds those that turn out not to be failures.
     */
    synchronized void refund(String key, int attempts) {
        int remaining = count(key) - attempts;
        if (remaining > 0) {
            failures.put(key, new Failures(remaining, ticker.read()));
        } else {
            failures.invalidate(key);
        }
    }

    private Duration delayAfter(int count) {
        if (count < freeAttempts) {
            return Duration.ZERO;
        }
        return Comparators.min(Duration.ofSeconds(1L << Math.min(count - freeAttempts + 1, 20)), MAX_DELAY);
    }

    /** Rounds a delay up to whole seconds, for a {@code Retry-After} header. */
    static long seconds(Duration wait) {
        return Math.max(1, wait.plusMillis(999).toSeconds());
    }
}
