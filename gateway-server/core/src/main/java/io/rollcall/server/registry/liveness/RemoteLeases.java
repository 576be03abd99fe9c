package io.rollcall.server.registry.liveness;

import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.base.identity.NodeId;
import io.rollcall.server.registry.NamespaceRegistry;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Renews the leases of namespaces that another gateway owns. Implementations must be thread-safe. */
@FunctionalInterface
public interface RemoteLeases {
    /** The implementation for a gateway without peers, which refuses every heartbeat. */
    RemoteLeases NONE = (_, _, _) -> CompletableFuture.failedFuture(NamespaceRegistry.notOwner());

    /**
     * Forwards a heartbeat to the namespace's owner.
     *
     * @return a future with the renewed session, or with an empty value if the session has ended. The future completes
     *     once this gateway has caught up to the owner's revision. The future fails with a
     *     {@link io.rollcall.server.base.error.RefusedException} if the outcome of the heartbeat is unknown
     */
    CompletableFuture<Optional<RenewableSession>> renew(NamespaceName namespace, NodeId node, long incarnationNumber);
}
