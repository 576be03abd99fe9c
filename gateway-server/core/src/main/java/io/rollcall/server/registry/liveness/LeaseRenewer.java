package io.rollcall.server.registry.liveness;

import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.base.identity.NodeId;
import io.rollcall.server.base.identity.Session;
import io.rollcall.server.registry.NamespaceRegistry;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Renews leases. Every heartbeat passes through this class, whether it arrives as a unary call, on a KeepAlive stream,
 * from another gateway, or as a repeated registration. The outcome depends on which gateway owns the namespace, and on
 * the state of the {@link Lease}:
 *
 * <ul>
 *   <li>If this gateway is the owner and the lease is running, the lease is renewed.
 *   <li>If the lease is sealed (its expiry is being committed), the heartbeat waits until that commit has succeeded or
 *       failed (T2).
 *   <li>If the lease is expired or unknown, the result is "not renewed". Before it returns that result, this gateway
 *       confirms with the store that it is still the owner.
 *   <li>If this gateway cannot be sure that it is still the owner, the heartbeat is refused with NOT_OWNER (T1).
 *   <li>If another gateway is the owner, the heartbeat is forwarded to it through {@link RemoteLeases}.
 * </ul>
 *
 * <p>In all methods, {@code incarnationNumber} is the value from the request, or 0 if the request had none. This class
 * is thread-safe and never blocks.
 *
 * @param deferredExecutor completes the futures of {@link #renew} whose outcome was not known immediately
 * @param onLegacyHeartbeat is called at the owner before it acknowledges a heartbeat without an incarnation, and must
 *     not block
 */
public record LeaseRenewer(
        Leases leases,
        RemoteLeases remoteLeases,
        Executor deferredExecutor,
        BiConsumer<NamespaceName, Session> onLegacyHeartbeat) {

    /** A successful renewal of a session's lease, and the time of the heartbeat on this gateway's monotonic clock. */
    public record Renewal(RenewableSession session, long at) {}

    /** Returns the current time in nanoseconds, on the monotonic clock that the leases use. */
    public long now() {
        return leases.now();
    }

    /**
     * Renews a running lease of a namespace that this gateway owns. This is the fast path, which allocates nothing and
     * acquires no lock.
     *
     * @return the session if the heartbeat can be acknowledged immediately, or null if the caller must obtain the
     *     outcome from {@link #renew}
     */
    public @Nullable RenewableSession tryRenew(NamespaceName namespace, NodeId node, long incarnationNumber, long now) {
        NamespaceLeases owned = leases.find(namespace);
        if (owned == null) {
            return null;
        }
        Lease lease = owned.find(node, incarnationNumber);
        boolean isRenewed = lease != null && lease.renew(now) == Lease.RenewResult.RENEWED;
        if (!isRenewed || !owned.ownership().covers(now)) {
            return null;
        }
        noteHeartbeat(namespace, owned, node, incarnationNumber);
        return lease;
    }

    private void noteHeartbeat(NamespaceName namespace, NamespaceLeases owned, NodeId node, long incarnationNumber) {
        Lease lease = incarnationNumber == 0 ? owned.find(node, 0) : null;
        if (lease != null) {
            onLegacyHeartbeat.accept(namespace, lease.session());
        }
    }

    /**
     * Renews a lease at this gateway if it owns the namespace, and otherwise forwards the heartbeat to the owner.
     *
     * @return a future with the renewal, or with an empty value if the session has ended, which is permanent (T2). Even
     *     if the heartbeat has to wait for a commit, the future's callbacks never run on the registry's writer thread.
     *     The future fails with a {@link io.rollcall.server.base.error.RefusedException} if the outcome is unknown
     */
    public CompletableFuture<Optional<Renewal>> renew(NamespaceName namespace, NodeId node, long incarnationNumber) {
        NamespaceLeases owned = leases.find(namespace);
        if (owned == null) {
            long now = now();
            return remoteLeases
                    .renew(namespace, node, incarnationNumber)
                    .thenApply(session -> session.map(it -> new Renewal(it, now)));
        }
        noteHeartbeat(namespace, owned, node, incarnationNumber);
        CompletableFuture<Optional<Renewal>> outcome = renew(owned, node, incarnationNumber);
        return outcome.isDone() ? outcome : outcome.thenApplyAsync(renewal -> renewal, deferredExecutor);
    }

    /** Like {@link #renewAsOwner}, for a heartbeat that another gateway has forwarded. */
    public CompletableFuture<Optional<Renewal>> renewForwarded(
            NamespaceName namespace, NodeId node, long incarnationNumber) {
        NamespaceLeases owned = leases.find(namespace);
        if (owned != null) {
            noteHeartbeat(namespace, owned, node, incarnationNumber);
        }
        return renewAsOwner(namespace, node, incarnationNumber);
    }

    /**
     * Like {@link #renew}, for a request that has already been routed to the owner, such as a repeated registration. The
     * future fails if this gateway is not the owner. If the renewal has to wait for a commit, the future's callbacks may
     * run on the registry's writer thread.
     */
    public CompletableFuture<Optional<Renewal>> renewAsOwner(
            NamespaceName namespace, NodeId node, long incarnationNumber) {
        NamespaceLeases owned = leases.find(namespace);
        return owned == null
                ? CompletableFuture.failedFuture(NamespaceRegistry.notOwner())
                : renew(owned, node, incarnationNumber);
    }

    private CompletableFuture<Optional<Renewal>> renew(NamespaceLeases owned, NodeId node, long incarnationNumber) {
        Lease lease = owned.find(node, incarnationNumber);
        if (lease == null) {
            return confirmEnded(owned);
        }
        long now = now();
        return lease.renewAsync(now)
                .thenCompose(isRenewed ->
                        isRenewed ? acknowledgeIfOwner(owned, new Renewal(lease, now)) : confirmEnded(owned));
    }

    private CompletableFuture<Optional<Renewal>> acknowledgeIfOwner(NamespaceLeases owned, Renewal renewal) {
        return owned.ownership().covers(now())
                ? CompletableFuture.completedFuture(Optional.of(renewal))
                : CompletableFuture.failedFuture(NamespaceRegistry.notOwner());
    }

    /**
     * Reports a session as ended, after confirming with the store that this gateway still owns the namespace. If
     * another gateway had taken over, the session could still be alive at that gateway.
     */
    private static CompletableFuture<Optional<Renewal>> confirmEnded(NamespaceLeases owned) {
        return owned.ownership().confirm().thenApply(_ -> Optional.empty());
    }

    /**
     * Returns whether a heartbeat of the node has arrived within the given time. The new lease that each node gets
     * after a restart or takeover (T4) does not count as a heartbeat.
     */
    public boolean wasRenewedWithin(NamespaceName namespace, NodeId node, Duration time) {
        NamespaceLeases owned = leases.find(namespace);
        Lease lease = owned == null ? null : owned.byNode().get(node);
        if (lease == null || lease.awaitsFirstHeartbeat()) {
            return false;
        }
        Duration age = Duration.ofNanos(now() - lease.lastRenewal());
        return !age.isNegative() && age.compareTo(time) < 0;
    }

    /**
     * Records that a session's heartbeat stream to another gateway has closed. Does nothing if this gateway does not
     * hold the session's lease.
     *
     * @param lastHeartbeat the {@link Renewal#at} time of the last heartbeat that was forwarded from that stream
     * @param followsPause whether the other gateway has just had a long pause
     */
    public void recordBrokenStream(
            NamespaceName namespace, NodeId node, long incarnationNumber, long lastHeartbeat, boolean followsPause) {
        NamespaceLeases owned = leases.find(namespace);
        Lease lease = owned == null ? null : owned.find(node, incarnationNumber);
        if (lease != null) {
            lease.recordBrokenStream(
                    lastHeartbeat, now(), followsPause || leases.excusesBrokenStream(lease.announcedTiming()));
        }
    }

    /**
     * Records that a session's heartbeat stream to this gateway has closed, whichever gateway holds its lease.
     *
     * @param lastHeartbeat the time of the last heartbeat on that stream
     */
    public void recordBrokenStream(RenewableSession session, long lastHeartbeat) {
        session.recordBrokenStream(lastHeartbeat, now(), leases.excusesBrokenStream(session.announcedTiming()));
    }
}
