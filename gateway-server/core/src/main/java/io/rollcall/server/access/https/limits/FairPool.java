package io.rollcall.server.access.https.limits;

import io.javalin.http.HttpStatus;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Divides one resource among callers. A caller may acquire more of the resource while all of these conditions hold:
 *
 * <ol>
 *   <li>The user holds less than the limit per user.
 *   <li>The namespace holds less than the limit per namespace, so more accounts do not give a tenant more capacity.
 *   <li>The namespace holds less than the amount that is still free. As the pool fills, the largest consumers are
 *       therefore refused first, and the rest of the pool remains available to namespaces that hold little.
 * </ol>
 *
 * <p>A user with several namespaces is charged to the namespace that holds the least, so one busy namespace does not
 * lock that user out of the others. {@linkplain Requester#isReserved Reserved} callers do not count toward the total.
 *
 * <p>The conditions ignore the requested amount, so the last acquisition can exceed a limit. Otherwise, a response that
 * is larger than the limit could never be sent. Thread-safe.
 */
public final class FairPool {
    private final String resource;
    private final long maxPerUser;
    private final long maxPerNamespace;
    private final long maxTotal;
    private final Map<String, Long> byUser = new HashMap<>();
    private final Map<String, Long> byNamespace = new HashMap<>();
    private long total;

    /** An acquired amount of the resource. */
    public interface Permit extends AutoCloseable {
        /** A permit that holds nothing. */
        Permit NONE = () -> {};

        /** Returns the amount to the pool. Idempotent. */
        @Override
        void close();
    }

    /** @param resource a plural noun that names the resource in error messages, such as "open requests" */
    public FairPool(String resource, long maxPerUser, long maxPerNamespace, long maxTotal) {
        this.resource = resource;
        this.maxPerUser = maxPerUser;
        this.maxPerNamespace = maxPerNamespace;
        this.maxTotal = maxTotal;
    }

    /** @throws LimitExceededException if the caller may not acquire more */
    public synchronized Permit acquire(Requester caller, long amount) {
        requireCapacity(caller);
        return charge(caller, amount);
    }

    /** Acquires one unit, or returns empty if the caller may not acquire more. */
    public synchronized Optional<Permit> tryAcquire(Requester caller) {
        return reachedLimit(caller).isPresent() ? Optional.empty() : Optional.of(charge(caller, 1));
    }

    /** @throws LimitExceededException if the caller may not acquire more */
    public synchronized void requireCapacity(Requester caller) {
        Optional<Limit> reached = reachedLimit(caller);
        if (reached.isPresent()) {
            throw new LimitExceededException(
                    reached.get().status, "Too many " + resource + " " + reached.get().scope + ". Try again later.");
        }
    }

    /** Acquires an amount regardless of the limits. Used for memory that is already allocated. */
    public synchronized Permit charge(Requester caller, long amount) {
        String namespace = leastUsedNamespace(caller);
        add(caller, namespace, amount);
        AtomicBoolean isHeld = new AtomicBoolean(true);
        return () -> {
            if (isHeld.getAndSet(false)) {
                add(caller, namespace, -amount);
            }
        };
    }

    private Optional<Limit> reachedLimit(Requester caller) {
        if (byUser.getOrDefault(caller.user(), 0L) >= maxPerUser) {
            return Optional.of(Limit.USER);
        }
        long held = heldBy(leastUsedNamespace(caller));
        if (held >= maxPerNamespace) {
            return Optional.of(Limit.NAMESPACE);
        }
        long free = caller.isReserved() ? maxTotal : maxTotal - total;
        return held >= free ? Optional.of(Limit.TOTAL) : Optional.empty();
    }

    private String leastUsedNamespace(Requester caller) {
        return Collections.min(caller.namespaces(), Comparator.comparingLong(this::heldBy));
    }

    private long heldBy(String namespace) {
        return byNamespace.getOrDefault(namespace, 0L);
    }

    private synchronized void add(Requester caller, String namespace, long amount) {
        add(byUser, caller.user(), amount);
        add(byNamespace, namespace, amount);
        if (!caller.isReserved()) {
            total += amount;
        }
    }

    private static void add(Map<String, Long> amounts, String key, long amount) {
        amounts.merge(key, amount, Long::sum);
        amounts.remove(key, 0L);
    }

    private enum Limit {
        USER(HttpStatus.TOO_MANY_REQUESTS, "for this user"),
        NAMESPACE(HttpStatus.TOO_MANY_REQUESTS, "for this namespace"),
        TOTAL(HttpStatus.SERVICE_UNAVAILABLE, "on this gateway");

        private final HttpStatus status;
        private final String scope;

        Limit(HttpStatus status, String scope) {
            this.status = status;
            this.scope = scope;
        }
    }
}
