package io.rollcall.server.admin.auth;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import com.github.benmanes.caffeine.cache.Ticker;
import io.github.bucket4j.Bucket;
import io.rollcall.server.base.error.TokenBuckets;
import java.time.Duration;
import java.util.Optional;

/**
 * Slows down password guessing without locking out users who know the password.
 *
 * <p>A <em>client</em> is a browser that has the account's {@link DeviceCookie}. For a request without that cookie, the
 * client is the request's network (an IPv4 address or an IPv6 /64). A client is <em>known</em> if it has signed in to
 * the account before. Only the first of these three limits applies to known clients:
 *
 * <ol>
 * <li>Each client gets 5 attempts per account. After that, it must wait 2 s, 4 s, 8 s and so on, up to 15 minutes.
 * <li>Each network gets 20 attempts for all accounts combined, followed by the same delays.
 * <li>Each attempt needs a permit from one of two token buckets that all networks share. A network without failed
 *     attempts uses a bucket of 500 permits, refilled at one per second. Other networks use a bucket of 50 permits,
 *     refilled at one every two seconds. If its bucket is empty, the network must wait 30 s, and is then guaranteed an
 *     attempt.
 * </ol>
 *
 * <p>{@link SignInPage} does not apply these limits to a correct one-time password.
 *
 * <p>A successful sign-in clears only that client's failures at that account, so owning one account does not help to
 * guess the password of another. There is no limit per account across all clients, because anyone could use such a
 * limit to lock the user out. Because first attempts have their own bucket, repeated guesses from many addresses do not
 * block an administrator who signs in from a new address. Even an attacker who empties both buckets can delay that
 * administrator by only 30 seconds.
 *
 * <p>The limiter remembers up to 1,000 known pairs of network and account for 30 days. This state is kept only in
 * memory, so after a restart all networks are unknown and the buckets are full. Thread-safe.
 */
public final class SignInLimiter {
    static final int FREE_ATTEMPTS_PER_ACCOUNT = 5;
    static final int FREE_ATTEMPTS_PER_NETWORK = 20;
    private static final Duration RESERVATION_DELAY = Duration.ofSeconds(30);
    private static final Duration RESERVATION_RETENTION = Duration.ofHours(1);
    private static final int MAX_RESERVATIONS = 10_000;
    private static final Duration KNOWN_CLIENT_RETENTION = Duration.ofDays(30);
    private static final int MAX_KNOWN_CLIENTS = 1_000;

    private final Ticker ticker;
    private final FailureCounter accountFailures;
    private final FailureCounter networkFailures;
    private final Cache<String, Long> reservations;
    private final Cache<String, Boolean> knownClients;
    private final Bucket firstAttempts;
    private final Bucket retryAttempts;

    /**
     * The source and target of a sign-in attempt.
     *
     * @param network a key from {@code ClientNetwork}
     * @param user the name that was entered, whether or not such an account exists
     * @param device the ID in the browser's device cookie, or empty if there is no valid cookie for this account
     */
    record Client(String network, String user, Optional<String> device) {
        private String key() {
            return device.orElse(network) + " " + user;
        }
    }

    public SignInLimiter(Ticker ticker) {
        this.ticker = ticker;
        this.accountFailures = new FailureCounter(ticker, FREE_ATTEMPTS_PER_ACCOUNT);
        this.networkFailures = new FailureCounter(ticker, FREE_ATTEMPTS_PER_NETWORK);
        this.reservations = newCache(ticker, MAX_RESERVATIONS, RESERVATION_RETENTION);
        this.knownClients = newCache(ticker, MAX_KNOWN_CLIENTS, KNOWN_CLIENT_RETENTION);
        this.firstAttempts = TokenBuckets.of(500, 1, Duration.ofSeconds(1), ticker);
        this.retryAttempts = TokenBuckets.of(50, 1, Duration.ofSeconds(2), ticker);
    }

    /**
     * Checks whether a sign-in attempt is allowed. If so, counts the attempt as a failure in advance and returns empty.
     * If not, returns how long the client must wait.
     */
    synchronized Optional<Duration> attempt(Client client) {
        return accountFailures
                .delay(client.key())
                .or(() -> isKnown(client) ? Optional.empty() : attemptFromUnknown(client.network()))
                .or(() -> accountFailures.attempt(client.key()));
    }

    private Optional<Duration> attemptFromUnknown(String network) {
        return networkFailures.delay(network).or(() -> {
            Bucket bucket = networkFailures.count(network) == 0 ? firstAttempts : retryAttempts;
            long wait = delayForSharedBucket(network, bucket, ticker.read());
            return wait > 0 ? Optional.of(Duration.ofNanos(wait)) : networkFailures.attempt(network);
        });
    }

    /**
     * Takes a permit for a sign-in attempt from a token bucket that all networks share. Returns how many nanoseconds
     * the network must wait, which is zero or less if the attempt may proceed.
     *
     * <p>If the bucket is empty, the network gets a reservation for one attempt 30 seconds from now. That attempt needs
     * no permit, so other networks cannot delay it further.
     */
    private long delayForSharedBucket(String network, Bucket bucket, long now) {
        Long reservedTime = reservations.getIfPresent(network);
        if (reservedTime == null && bucket.tryConsume(1)) {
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

    /** Returns whether the client has signed in to this account before. */
    boolean isKnown(Client client) {
        return client.device().isPresent() || knownClients.getIfPresent(client.key()) != null;
    }

    /** Records a successful sign-in, which clears the client's failures at this account and makes the client known. */
    synchronized void succeeded(Client client) {
        refund(client, accountFailures.count(client.key()));
        if (client.device().isEmpty()) {
            knownClients.put(client.key(), true);
        }
    }

    /**
     * Takes back the failure that {@link #attempt} has counted in advance. Call this method if the server was too busy
     * to check the password.
     */
    synchronized void refund(Client client) {
        refund(client, 1);
    }

    private void refund(Client client, int attempts) {
        accountFailures.refund(client.key(), attempts);
        if (!isKnown(client)) {
            networkFailures.refund(client.network(), attempts);
        }
    }

    private static <T> Cache<String, T> newCache(Ticker ticker, int maxSize, Duration retention) {
        return Caffeine.newBuilder()
                .ticker(ticker)
                .maximumSize(maxSize)
                .expireAfterWrite(retention)
                .build();
    }
}
