package io.rollcall.server.admin.account;

import io.javalin.http.HttpStatus;
import io.rollcall.server.access.https.limits.FairPool;
import io.rollcall.server.access.https.limits.FairPool.Permit;
import io.rollcall.server.access.https.limits.LimitExceededException;
import io.rollcall.server.access.https.limits.Requester;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Hashes and checks passwords with {@link Argon2Hash}.
 *
 * <p>Hashing is expensive, so concurrency is limited, separately for two groups of clients. Clients that have never
 * signed in may together run two hash computations at a time, with up to 32 more waiting. Clients that have signed in
 * before may together run one computation, with up to eleven waiting. Of those twelve places, four are reserved for the
 * gateway's administrators, and eight are divided among tenants. A request counts toward one of the tenants in which
 * its account has roles.
 *
 * <p>A flood of sign-ins therefore uses at most 57 MiB and 46 threads, and does not lock out an administrator who has
 * signed in before.
 */
public final class PasswordHasher {

    private static final Duration QUEUE_TIMEOUT = Duration.ofSeconds(5);

    private final ConcurrencyLimiter unknownClients;
    private final ConcurrencyLimiter knownClients;
    private final FairPool knownClientQueue = new FairPool("password checks", 3, 4, 8);
    private final SecureRandom random;

    PasswordHasher(SecureRandom random) {
        this(random, QUEUE_TIMEOUT);
    }

    /** @param queueTimeout how long a caller waits for its turn before it is refused */
    PasswordHasher(SecureRandom random, Duration queueTimeout) {
        this.random = random;
        this.unknownClients = new ConcurrencyLimiter(2, 32, queueTimeout);
        this.knownClients = new ConcurrencyLimiter(1, 12, queueTimeout);
    }

    /** Returns the hash with its salt and parameters, in the format {@code $argon2id$…}. */
    String hash(Requester owner, String password) {
        return runForKnownClient(owner, () -> Argon2Hash.of(password, random).format());
    }

    /**
     * Checks a password against an Argon2id hash. If {@code hash} is empty or of another type, the password is checked
     * against a random decoy hash that never matches. The check therefore always takes equally long, and its duration
     * reveals nothing about the account.
     *
     * @param owner the account's user. If the client has signed in before, the check counts toward this user's share of
     *     the queue for password checks.
     * @param isKnownClient whether the client has signed in before
     * @throws BusyException if too many password checks are in progress
     */
    boolean matches(Requester owner, String password, String hash, boolean isKnownClient) {
        Argon2Hash expected = Argon2Hash.parse(hash).orElseGet(() -> Argon2Hash.decoy(random));
        Supplier<Boolean> check = () -> expected.matches(password);
        return isKnownClient ? runForKnownClient(owner, check) : unknownClients.run(check);
    }

    <T> T runForKnownClient(Requester owner, Supplier<T> work) {
        Permit place = knownClientQueue.tryAcquire(owner).orElseThrow(BusyException::new);
        try (place) {
            return knownClients.run(work);
        }
    }

    /** Limits the number of concurrent hash computations and the number of waiting callers. */
    private static final class ConcurrencyLimiter {
        private final Semaphore slots;
        private final int maxWaiting;
        private final Duration timeout;

        ConcurrencyLimiter(int maxConcurrent, int maxWaiting, Duration timeout) {
            this.slots = new Semaphore(maxConcurrent, true);
            this.maxWaiting = maxWaiting;
            this.timeout = timeout;
        }

        <T> T run(Supplier<T> work) {
            try {
                if (slots.getQueueLength() >= maxWaiting
                        || !slots.tryAcquire(timeout.toMillis(), TimeUnit.MILLISECONDS)) {
                    throw new BusyException();
                }
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
                throw new BusyException();
            }
            try {
                return work.get();
            } finally {
                slots.release();
            }
        }
    }

    /** Thrown when too many password checks are in progress. Results in a 503 response. */
    public static final class BusyException extends LimitExceededException {
        BusyException() {
            super(HttpStatus.SERVICE_UNAVAILABLE, "Too many passwords are being checked. Try again in a few seconds.");
        }
    }
}
