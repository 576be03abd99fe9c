package io.rollcall.server.liveness;

import io.rollcall.server.namespace.NodeId;
import io.rollcall.server.registry.NamespaceRegistry;
import io.rollcall.server.registry.Tenure;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The leases of one namespace, while this gateway decides for it. Thread-safe.
 *
 * @param byNode of all listed nodes
 * @param since when they began, on the clock of the beats
 */
record NamespaceLeases(Map<NodeId, Lease> byNode, Tenure tenure, Ticker ticker, long since) {

    /** Returns the lease of a heartbeat's session, running or not; null: no such session. */
    @Nullable
    Lease find(NodeId node, long incarnationNumber) {
        Lease lease = byNode.get(node);
        return lease != null && lease.session().incarnation().isNamedBy(incarnationNumber) ? lease : null;
    }

    /**
     * Records a heartbeat, and returns whether it may be acknowledged at once. If not, {@link #outcome} tells what becomes
     * of it.
     *
     * @param lease null: no such session
     */
    boolean counts(@Nullable Lease lease, long now) {
        return lease != null && lease.beat(now) == Lease.Beat.COUNTS && tenure.covers(now);
    }

    /**
     * Records a heartbeat and completes with whether it counts: at once, or when the outcome of an expiry is known. A
     * session is reported as ended only if the store confirms that no other gateway decides, where it may go on.
     *
     * @param lease null: no such session
     * @return fails with a {@link io.rollcall.server.failure.RefusedException} if another gateway may decide
     */
    CompletableFuture<Boolean> outcome(@Nullable Lease lease, long now) {
        CompletableFuture<Boolean> counts = lease == null ? CompletableFuture.completedFuture(false) : lease.await(now);
        return counts.thenCompose(it -> it ? acknowledged() : tenure.confirm().thenApply(confirmed -> false));
    }

    private CompletableFuture<Boolean> acknowledged() {
        return tenure.covers(ticker.nanos())
                ? CompletableFuture.completedFuture(true)
                : CompletableFuture.failedFuture(NamespaceRegistry.decidedElsewhere());
    }
}
