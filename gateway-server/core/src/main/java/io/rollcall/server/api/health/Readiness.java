package io.rollcall.server.api.health;

import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.cluster.Cluster;
import io.rollcall.server.cluster.forward.Forwarding;
import io.rollcall.server.registry.NamespaceRegistry;
import io.rollcall.server.registry.Registry;
import io.rollcall.server.registry.liveness.LeaseSweeper;

/**
 * Decides whether clients should use this gateway. The readiness probe, the standard gRPC health service, the
 * {@code HealthCheck} method and Prometheus service discovery all get their result here. Thread-safe; never blocks.
 */
public record Readiness(
        ServingState serving, Cluster cluster, Forwarding forwarding, Registry registry, LeaseSweeper sweeper) {

    /** Returns false once the watchdog has detected a hung or dead thread. This is the result of {@code /livez}. */
    public boolean isLive() {
        return serving.isLive();
    }

    /** Returns true from the end of startup until a shutdown begins. */
    public boolean isServing() {
        return serving.isServing();
    }

    /**
     * Returns whether the gateway is ready, which is the result of {@code /readyz}. The gateway must be serving, be in
     * contact with its gateway cluster, and be able to write to its store and its audit log. A gateway is not ready if
     * it knows that another gateway has newer state, or before it {@linkplain Forwarding#hasJoinedPeers has joined its
     * peers}.
     */
    public boolean isReady() {
        return isServing()
                && forwarding.hasJoinedPeers()
                && !cluster.isIsolated()
                && !isBehind()
                && !cluster.isStoreFull()
                && registry.storeHealth().isWritable()
                && cluster.audit().isWritable();
    }

    /**
     * Returns whether the gateway cannot reach etcd, but still serves reads from its local state. It does so as long as
     * it knows of no other gateway with newer state (R2). When etcd is down completely, no gateway is ready, but
     * clients can still read from any gateway for which this method returns true. The same holds while etcd is full,
     * when the nodes also need the gateways for their heartbeats.
     */
    public boolean servesStaleReads() {
        boolean isEtcdUnusable = isStale() || (cluster.isStoreFull() && forwarding.hasJoinedPeers());
        return isServing() && isEtcdUnusable && !isBehind() && !cluster.isOutdated();
    }

    /** Returns whether this gateway can apply the namespace's writes, or can forward them to the owner. */
    public boolean acceptsWrites(NamespaceRegistry namespace) {
        return !cluster.isIsolated() && (namespace.isOwner() || forwarding.canForward(namespace.name()));
    }

    /**
     * Returns whether the namespace's node list may be served to Prometheus. Prometheus stops scraping any target that
     * the list omits, so an incomplete list is worse than none.
     */
    public boolean hasCompleteNodeList(NamespaceName namespace) {
        // The list may be incomplete in two cases:
        // - The store is unwritable, so the list cannot be updated. As an exception, a gateway that cannot reach etcd
        //   still serves its last list, and reports the list's age (R2).
        // - The registry is kept only in memory, and the gateway has just restarted. The list is then incomplete until
        //   the running nodes have had time to register again.
        return isServing()
                && (isStale() || registry.storeHealth().isWritable())
                && (cluster.storage().isDurable() || sweeper.hasCompleteNodeList(namespace));
    }

    /**
     * Updates the gRPC health status of the server and of {@code GatewayService}. Call this method several times per
     * second.
     *
     * <p>A gateway that cannot store changes is not ready, so that load balancers send new connections elsewhere. Its
     * gRPC health status stays SERVING, because nodes would otherwise close connections on which heartbeats and reads
     * still work.
     */
    public void updateGrpcHealth() {
        boolean servesReads = !isBehind();
        serving.setServerStatus(servesReads);
        serving.setNodeServiceStatus(
                servesReads && !cluster.isIsolated() && (registry.ownsAnySlot() || forwarding.canForwardAny()));
    }

    private boolean isStale() {
        return !registry.freshness().age().isZero();
    }

    private boolean isBehind() {
        return registry.freshness().isBehind();
    }
}
