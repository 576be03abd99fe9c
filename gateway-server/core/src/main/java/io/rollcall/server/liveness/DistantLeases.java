package io.rollcall.server.liveness;

import io.rollcall.server.namespace.NamespaceName;
import io.rollcall.server.namespace.NodeId;
import io.rollcall.server.registry.NamespaceRegistry;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** The leases of namespaces for which another gateway decides. Thread-safe. */
@FunctionalInterface
public interface DistantLeases {
    /** Those of a gateway that cannot ask another one. */
    DistantLeases NONE = (namespace, node, incarnationNumber) ->
            CompletableFuture.failedFuture(NamespaceRegistry.decidedElsewhere());

    /**
     * Passes on a heartbeat.
     *
     * @return completes once this gateway shows at least what the other one knew: with the session that was heard; empty: it
     *     has ended. Fails with a {@link io.rollcall.server.failure.RefusedException} if that is not known
     */
    CompletableFuture<Optional<HeardSession>> beat(NamespaceName namespace, NodeId node, long incarnationNumber);
}
