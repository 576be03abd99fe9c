package io.rollcall.server.liveness;

import com.github.benmanes.caffeine.cache.Ticker;
import io.rollcall.server.namespace.NodeId;
import io.rollcall.server.registry.NamespaceRegistry;
import io.rollcall.server.registry.Ownership;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The leases of one namespace that this gateway owns. Thread-safe.
 *
 * @param byNode the lease of each node in the node list, including failed nodes
 * @param promotedAt the {@link Ticker} time at which this gateway became the owner
 */
public record NamespaceLeases(Map<NodeId, Lease> byNode, Ownership ownership, Ticker ticker, long promotedAt) {

    /**
     * Returns the lease of the given session, even if the lease is expiring or has ended, or null if the session is
     * unknown.
     */
    public @Nullable Lease find(NodeId node, long incarnationNumber) {
        Lease lease = byNode.get(node);
        return lease != null && lease.session().incarnation().matches(incarnationNumber) ? lease : null;
    }

    /**
     * Tries to renew a lease without waiting. Returns true if the heartbeat can be acknowledged immediately. If this
     * method returns false, call {@link #renewAsync} to obtain the outcome.
     *
     * @param lease the lease, or null if the session is unknown
     */
    public boolean tryRenew(@Nullable Lease lease, long now) {
        return lease != null && lease.renew(now) == Lease.RenewResult.RENEWED && ownership.covers(now);
    }

    /**
     * Renews a lease, waiting for the outcome of a pending expiry if necessary. Before reporting that a session has
     * ended, this method confirms with the store that this gateway still owns the namespace. If another gateway had
     * taken over, the session could still be alive at that gateway.
     *
     * @param lease the lease, or null if the session is unknown
     * @return a future that completes with whether the lease was renewed, or fails with a
     *     {@link io.rollcall.server.error.RefusedException} if another gateway may be the owner
     */
    public CompletableFuture<Boolean> renewAsync(@Nullable Lease lease, long now) {
        CompletableFuture<Boolean> renewal =
                lease == null ? CompletableFuture.completedFuture(false) : lease.renewAsync(now);
        return renewal.thenCompose(
                renewed -> renewed ? acknowledgeIfOwner() : ownership.confirm().thenApply(confirmed -> false));
    }

    private CompletableFuture<Boolean> acknowledgeIfOwner() {
        return ownership.covers(ticker.read())
                ? CompletableFuture.completedFuture(true)
                : CompletableFuture.failedFuture(NamespaceRegistry.notOwner());
    }
}
