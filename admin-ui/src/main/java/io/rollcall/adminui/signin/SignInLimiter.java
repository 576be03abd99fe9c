package io.rollcall.adminui.signin;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import com.github.benmanes.caffeine.cache.Ticker;
import java.time.Duration;
import java.util.Optional;

/**
 * Slows down password guessing without locking out users who know the password.
 *
 * <pre>
 *  Each network (IPv4 address or IPv6 /64) gets 5 attempts, and then waits 2 s, 4 s, 8 s … up to 15 min.
 *
 *  A known network is one from which a user has signed in. Only the limit above applies to a known network.
 *  An unknown network also needs a permit from a token bucket that all unknown networks share:
 *    for its first attempt      a bucket of 500 permits, refilled at one per second
 *    after a failed attempt     a bucket of 50 permits, refilled at one every two seconds
 *  If the bucket is empty, the network must wait 30 s, and is then guaranteed an attempt.
 * </pre>
 *
 * <p>Because first attempts have their own bucket, repeated guesses from many addresses do not block an administrator
 * who signs in from a new address. Even an attacker who empties both buckets can delay that administrator by only 30
 * seconds. An attempt counts as a failure from the moment it starts, so sending attempts concurrently does not bypass
 * the limits.
 *
 * <p>The limiter remembers the failures of up to 10,000 networks for an hour, and up to 1,000 known networks for 30
 * days. This state is kept only in memory, so after a restart all networks are unknown and the buckets are full.
 * Thread-safe.
 */
final class SignInLimiter {
    private static final int FREE_ATTEMPTS = 5;
    private static final Duration MAX_DELAY = Duration.ofMinutes(15);
    private static final Duration RESERVATION_DELAY = Duration.ofSeconds(30);
    private static final Duration FAILURE_RETENTION = Duration.ofHours(1);
    private static final int MAX_TRACKED_NETWORKS = 10_000;
    private static final Duration KNOWN_NETWORK_RETENTION = Duration.ofDays(30);
    private static final int MAX_KNOWN_NETWORKS = 1_000;

    private final Ticker ticker;
    private final Cache<String, Failures> failures;
    private final Cache<String, Long> reservations;
    private final Cache<String, Boolean> knownNetworks;
    private final TokenBucket firstAttempts;
    private final TokenBucket retryAttempts;

    SignInLimiter(Ticker ticker) {
        this.ticker = ticker;
        this.failures = newCache(ticker, MAX_TRACKED_NETWORKS, FAILURE_RETENTION);
        this.reservations = newCache(ticker, MAX_TRACKED_NETWORKS, FAILURE_RETENTION);
        this.knownNetworks = newCache(ticker, MAX_KNOWN_NETWORKS, KNOWN_NETWORK_RETENTION);
        this.firstAttempts = new TokenBucket(500, Duration.ofSeconds(1), ticker.read());
        this.retryAttempts = new TokenBucket(50, Duration.ofSeconds(2), ticker.read());
    }

    /**
     * Checks whether a sign-in attempt is allowed. If so, records the attempt and returns empty. If not, returns how
     * long the client must wait.
     *
     * @param network a key from {@code ClientNetwork}, or any other key by which attempts are counted
     */
    synchronized Optional<Duration> attempt(String network) {
        long now = ticker.read();
        Failures previous = failures.getIfPresent(network);
        long wait = previous == null ? 0 : previous.blockedUntil() - now;
        if (wait <= 0 && knownNetworks.getIfPresent(network) == null) {
            wait = delayForUnknownNetwork(network, previous == null ? firstAttempts : retryAttempts, now);
        }
        if (wait > 0) {
            return Optional.of(Duration.ofNanos(wait));
        }
        int count = previous == null ? 1 : previous.count() + 1;
        failures.put(network, new Failures(count, now + delayAfter(count)));
        return Optional.empty();
    }

    /**
     * Returns how many nanoseconds an unknown network (one from which no user has signed in) must wait. A result of
     * zero or less means no wait. If the shared bucket is empty, the network gets a reservation for one attempt 30
     * seconds from now. That attempt needs no permit from the bucket, so other networks cannot delay the attempt
     * further.
     */
    private long delayForUnknownNetwork(String network, TokenBucket bucket, long now) {
        Long reservedTime = reservations.getIfPresent(network);
        if (reservedTime == null && bucket.tryAcquire(now)) {
            return 0;
        }
        if (reservedTime == null) {
            reservations.put(network, now + RESERVATION_DELAY.toNanos());
            return RESERVATION_DELAY.toNanos();
        }
        if (reservedTime <= now) {
            reservations.invalidate(network);
        }
        return reservedTime - now;
    }

    /** Returns whether a user has signed in from this client network within the last 30 days. */
    boolean isKnown(String network) {
        return knownNetworks.getIfPresent(network) != null;
    }

    /** Records a successful sign-in, which clears the network's failures and marks the network as known. */
    synchronized void succeeded(String network) {
        failures.invalidate(network);
        reservations.invalidate(network);
        knownNetworks.put(network, true);
    }

    /**
     * Subtracts one from the network's failure count. Every attempt is counted as a failure in advance, so call this
     * method if the server was too busy to check the password.
     */
    synchronized void refund(String network) {
        failures.asMap()
                .computeIfPresent(
                        network,
                        (key, previous) ->
                                previous.count() == 1 ? null : new Failures(previous.count() - 1, ticker.read()));
    }

    /**
     * Returns the delay in nanoseconds after {@code count} failures. It is 0 below {@link #FREE_ATTEMPTS} failures, and
     * then 2 s, 4 s, 8 s and so on, up to {@link #MAX_DELAY}.
     */
    private static long delayAfter(int count) {
        if (count < FREE_ATTEMPTS) {
            return 0;
        }
        long doubled = Duration.ofSeconds(1L << Math.min(count - FREE_ATTEMPTS + 1, 20))
                .toNanos();
        return Math.min(doubled, MAX_DELAY.toNanos());
    }

    private static <T> Cache<String, T> newCache(Ticker ticker, int maxSize, Duration retention) {
        return Caffeine.newBuilder()
                .ticker(ticker)
                .maximumSize(maxSize)
                .expireAfterWrite(retention)
                .build();
    }

    private record Failures(int count, long blockedUntil) {}
}
