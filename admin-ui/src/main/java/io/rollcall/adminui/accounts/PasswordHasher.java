package io.rollcall.adminui.accounts;

import com.password4j.Argon2Function;
import com.password4j.Password;
import com.password4j.types.Argon2;
import io.javalin.http.HttpStatus;
import io.rollcall.https.limits.Caller;
import io.rollcall.https.limits.LimitExceededException;
import io.rollcall.https.limits.SharedPool;
import io.rollcall.https.limits.SharedPool.Permit;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Base64;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Hashes passwords with Argon2id, using OWASP's first recommended parameters: 19 MiB, two passes, one lane.
 *
 * <p>Hashing is expensive, so concurrency is limited. Clients that have never signed in may together run two hash
 * computations at a time, with up to 32 more waiting. Clients that have signed in before have a separate limit of one
 * computation, with up to eleven waiting, and that queue is divided among the accounts' namespaces. A flood of sign-ins
 * therefore uses at most 57 MiB and 46 threads, and does not lock out an administrator who has signed in before.
 */
public final class PasswordHasher {

    private static final int MEMORY_KIB = 19 * 1024;
    private static final int PASSES = 2;
    private static final int LANES = 1;
    private static final int HASH_BYTES = 32;
    private static final int SALT_BYTES = 16;
    private static final Duration QUEUE_TIMEOUT = Duration.ofSeconds(5);

    private final Argon2Function argon2 = Argon2Function.getInstance(
            MEMORY_KIB, PASSES, LANES, HASH_BYTES, Argon2.ID, Argon2Function.ARGON2_VERSION_13);
    private final ConcurrencyLimiter unknownClients = new ConcurrencyLimiter(2, 32);
    private final ConcurrencyLimiter knownClients = new ConcurrencyLimiter(1, 12);
    private final SharedPool knownClientQueue = new SharedPool("password checks", 3, 4, 8);
    private final String decoy;

    PasswordHasher(SecureRandom random) {
        this.decoy = "$argon2id$v=19$m=" + MEMORY_KIB + ",t=" + PASSES + ",p=" + LANES + "$"
                + randomBase64(random, SALT_BYTES) + "$" + randomBase64(random, HASH_BYTES);
    }

    private static String randomBase64(SecureRandom random, int count) {
        byte[] bytes = new byte[count];
        random.nextBytes(bytes);
        return Base64.getEncoder().withoutPadding().encodeToString(bytes);
    }

    /** Returns the hash with its salt and parameters, in the format {@code $argon2id$…}. */
    String hash(Caller owner, String password) {
        return runForKnownClient(owner, () -> Password.hash(password)
                .addRandomSalt(SALT_BYTES)
                .with(argon2)
                .getResult());
    }

    /**
     * Checks a password against an Argon2id hash. If {@code hash} is empty or of another type, the password is checked
     * against a random decoy hash that never matches. The check therefore always takes equally long, and its duration
     * reveals nothing about the account.
     *
     * @param owner the owner of the account, whose share of the queue a known client uses
     * @param isKnownClient whether the client has signed in before
     * @throws BusyException if too many password checks are in progress
     */
    boolean matches(Caller owner, String password, String hash, boolean isKnownClient) {
        String effectiveHash = hash.startsWith("$argon2id$") ? hash : decoy;
        Supplier<Boolean> check =
                () -> Argon2Function.getInstanceFromHash(effectiveHash).check(password, effectiveHash);
        return isKnownClient ? runForKnownClient(owner, check) : unknownClients.run(check);
    }

    <T> T runForKnownClient(Caller owner, Supplier<T> work) {
        Permit place = knownClientQueue.tryAcquire(owner).orElseThrow(BusyException::new);
        try (place) {
            return knownClients.run(work);
        }
    }

    /** Limits the number of concurrent hash computations and the number of waiting callers. */
    private static final class ConcurrencyLimiter {
        private final Semaphore slots;
        private final int maxWaiting;

        ConcurrencyLimiter(int maxConcurrent, int maxWaiting) {
            this.slots = new Semaphore(maxConcurrent, true);
            this.maxWaiting = maxWaiting;
        }

        <T> T run(Supplier<T> work) {
            try {
                if (slots.getQueueLength() >= maxWaiting
                        || !slots.tryAcquire(QUEUE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)) {
                    throw new BusyException();
                }
            } catch (InterruptedException e) {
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
