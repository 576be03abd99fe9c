package io.rollcall.server.access.https.limits;

import io.javalin.http.HttpStatus;
import io.rollcall.server.access.https.limits.Requester.Payer;
import io.rollcall.server.base.identity.Tenant;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Divides one resource among callers. A caller is a user who acts for a tenant. It may acquire more of the resource
 * while all of these conditions hold:
 *
 * <ol>
 *   <li>The user holds less than the limit per user.
 *   <li>The tenant holds less than the limit per tenant. A tenant thus cannot gain capacity by creating more accounts
 *       or namespaces.
 *   <li>The tenant holds less than the amount that is still free. As the pool fills, the largest consumers are
 *       therefore refused first, and the rest of the pool remains available to tenants that hold little.
 *   <li>If the tenant is a team, the caller's namespace (its {@link Payer}) holds less than three times the amount that
 *       the team can still acquire. One namespace therefore cannot use up the team's whole limit: it leaves a quarter
 *       of the available amount to the team's other namespaces.
 * </ol>
 *
 * <p>A user may have roles in several tenants. Among those that are below their limits, the one that holds the least is
 * then charged. One busy tenant therefore does not prevent the user from working in the others.
 *
 * <p>A permit stays charged to the tenant that acquired it. When a team adopts a namespace, the requests that are
 * already open therefore do not count toward the team's limit.
 *
 * <p>Some callers, such as the gateway's administrators, use {@linkplain Requester#isReserved reserved} capacity. What
 * they hold does not count toward the pool's total, and they can acquire the resource even when tenants have filled the
 * pool.
 *
 * <p>The conditions look only at what is already held, and not at the requested amount, so one acquisition can exceed a
 * limit. If the requested amount were included, a response that is larger than the limit could never be sent.
 * Thread-safe.
 */
public final class FairPool {
    private final String resource;
    private final long maxPerUser;
    private final long maxPerTenant;
    private final long maxTotal;
    private final Map<String, Long> byUser = new HashMap<>();
    private final Map<Payer, Long> byPayer = new HashMap<>();
    private final Map<Tenant, Long> byTenant = new HashMap<>();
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
    public FairPool(String resource, long maxPerUser, long maxPerTenant, long maxTotal) {
        this.resource = resource;
        this.maxPerUser = maxPerUser;
        this.maxPerTenant = maxPerTenant;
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
        Payer payer = payerOf(caller);
        add(caller, payer, amount);
        AtomicBoolean isHeld = new AtomicBoolean(true);
        return () -> {
            if (isHeld.getAndSet(false)) {
                add(caller, payer, -amount);
            }
        };
    }

    private Optional<Limit> reachedLimit(Requester caller) {
        if (byUser.getOrDefault(caller.user(), 0L) >= maxPerUser) {
            return Optional.of(Limit.USER);
        }
        return reachedLimit(caller, payerOf(caller));
    }

    private Optional<Limit> reachedLimit(Requester caller, Payer payer) {
        boolean isTeam = payer.tenant().isTeam();
        long held = heldByTenant(payer);
        if (held >= maxPerTenant) {
            return Optional.of(isTeam ? Limit.TEAM : Limit.NAMESPACE);
        }
        long free = caller.isReserved() ? maxTotal : maxTotal - total;
        if (held >= free) {
            return Optional.of(Limit.TOTAL);
        }
        // Compute how much more the tenant can acquire. It must stay below maxPerTenant, and must also hold less than
        // what is free. Each unit that it acquires raises "held" by one and lowers "free" by one, so the second rule
        // allows only half of the difference between the two.
        long room = Math.min(maxPerTenant - held, (free - held + 1) / 2);
        return isTeam && byPayer.getOrDefault(payer, 0L) >= 3 * room ? Optional.of(Limit.TEAM) : Optional.empty();
    }

    /**
     * Returns the {@link Payer} to charge when the caller next acquires some of this pool's resource. If the caller has
     * roles in several tenants, this method prefers those that are below their limits. Among them, it chooses the
     * tenant that holds the least of the resource.
     */
    synchronized Payer payerOf(Requester caller) {
        return Collections.min(
                caller.payers(),
                Comparator.comparing(
                                (Payer payer) -> reachedLimit(caller, payer).isPresent())
                        .thenComparingLong(this::heldByTenant));
    }

    private long heldByTenant(Payer payer) {
        return byTenant.getOrDefault(payer.tenant(), 0L);
    }

    private synchronized void add(Requester caller, Payer payer, long amount) {
        add(byUser, caller.user(), amount);
        add(byPayer, payer, amount);
        add(byTenant, payer.tenant(), amount);
        if (!caller.isReserved()) {
            total += amount;
        }
    }

    private static <K> void add(Map<K, Long> amounts, K key, long amount) {
        amounts.merge(key, amount, Long::sum);
        amounts.remove(key, 0L);
    }

    private enum Limit {
        USER(HttpStatus.TOO_MANY_REQUESTS, "for this user"),
        NAMESPACE(HttpStatus.TOO_MANY_REQUESTS, "for this namespace"),
        TEAM(HttpStatus.TOO_MANY_REQUESTS, "for this team"),
        TOTAL(HttpStatus.SERVICE_UNAVAILABLE, "on this gateway");

        private final HttpStatus status;
        private final String scope;

        Limit(HttpStatus status, String scope) {
            this.status = status;
            this.scope = scope;
        }
    }
}
