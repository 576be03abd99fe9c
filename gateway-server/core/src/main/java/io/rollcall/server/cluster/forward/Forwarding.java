package io.rollcall.server.cluster.forward;

import io.grpc.MethodDescriptor;
import io.grpc.ServerInterceptor;
import io.grpc.ServerServiceDefinition;
import io.rollcall.peer.ActionOutcome;
import io.rollcall.peer.AdministratorAction;
import io.rollcall.server.access.expiry.ExpiringFile;
import io.rollcall.server.access.transport.EventLoops;
import io.rollcall.server.base.error.NoOwnerRetry;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.base.reload.Reloadable;
import io.rollcall.server.registry.NamespaceRegistry;
import io.rollcall.server.registry.Restored.RefusedNode;
import io.rollcall.server.registry.liveness.LeaseRenewer;
import io.rollcall.server.registry.liveness.RemoteLeases;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/**
 * Sends writes, heartbeats and administrators' actions to the gateway that owns their namespace, and receives those
 * that other gateways send here. Thread-safe.
 *
 * <p>The default methods implement {@link #NONE}, the behavior of a standalone gateway, which forwards nothing.
 */
public interface Forwarding extends ActionHandler, AutoCloseable {
    /** The implementation for a standalone gateway, which owns every namespace and therefore forwards nothing. */
    Forwarding NONE = new Forwarding() {};

    /** Returns whether another gateway owns the namespace and accepts forwarded calls. */
    default boolean canForward(NamespaceName namespace) {
        return false;
    }

    /** Returns whether another gateway owns any namespace and accepts forwarded calls. */
    default boolean canForwardAny() {
        return false;
    }

    /**
     * Returns whether, at some time since this gateway started, another gateway has reached it or no other gateway was
     * serving. Until then, the gateway is not ready, so a rolling upgrade stops at a gateway that its peers cannot reach.
     */
    default boolean hasJoinedPeers() {
        return true;
    }

    /** Returns the policy for calls that arrive while their namespace has no owner. */
    default NoOwnerRetry noOwnerRetry() {
        return NoOwnerRetry.NONE;
    }

    @Override
    default CompletableFuture<ActionOutcome> act(AdministratorAction action) {
        return CompletableFuture.failedFuture(NamespaceRegistry.notOwner());
    }

    /**
     * Tells the owner of a restored namespace which nodes this gateway refuses (B11). Never blocks. The report may be
     * lost, so repeat it until the namespace's state shows it.
     */
    default void reportRefused(NamespaceName namespace, List<RefusedNode> nodes) {}

    /**
     * Returns the object through which this gateway renews the leases of nodes whose namespace another gateway owns.
     *
     * @param isServing returns false once this gateway is shutting down
     */
    default RemoteLeases leases(BooleanSupplier isServing) {
        return RemoteLeases.NONE;
    }

    /** Returns the interceptor that holds a unary call while its namespace has no owner. */
    default Optional<ServerInterceptor> awaitOwner(AwaitOwnerInterceptor.Credentials credentials) {
        return Optional.empty();
    }

    /** Returns the interceptor that forwards a write to the owner of its namespace. */
    default Optional<ServerInterceptor> forwardWrites(Predicate<MethodDescriptor<?, ?>> isWrite) {
        return Optional.empty();
    }

    /** Returns the interceptor that admits only the running gateways of this gateway cluster. */
    default Optional<ServerInterceptor> authenticatePeers() {
        return Optional.empty();
    }

    /**
     * Opens the peer port, and starts to monitor the other gateways.
     *
     * @param interceptors the interceptors for every call on the port, outermost first
     * @param writes the gRPC service that handles the writes that other gateways forward
     * @param renewer renews the leases for the heartbeats that other gateways forward
     * @param hasHandshakeBacklog whether connections are waiting for their TLS handshakes at this gateway
     * @param actions carries out the administrators' actions that other gateways forward from their consoles
     * @param interceptActions wraps the gRPC service that receives the forwarded actions in its own interceptors
     * @throws IllegalArgumentException if the peer port's address cannot be bound or advertised
     */
    default void start(
            List<ServerInterceptor> interceptors,
            ServerServiceDefinition writes,
            LeaseRenewer renewer,
            BooleanSupplier hasHandshakeBacklog,
            ActionHandler actions,
            UnaryOperator<ServerServiceDefinition> interceptActions) {}

    /**
     * Returns whether another gateway reports a backlog of TLS handshakes. Nodes that wait in that backlog cannot send
     * heartbeats, so their silence must not count against their leases (T4).
     */
    default boolean hasPeerWithHandshakeBacklog() {
        return false;
    }

    /**
     * Called at shutdown to move the connected nodes to other gateways. In a gateway cluster, runs
     * {@code disconnectNodes}. On a standalone gateway, does nothing, because the nodes have no other gateway to use.
     */
    default void drain(Runnable disconnectNodes) {}

    /** Returns the counts of forwarded calls and reachable peers for the metrics, or empty for a standalone gateway. */
    default Optional<PeerStatistics> statistics() {
        return Optional.empty();
    }

    /** Returns the event loops on which forwarded heartbeats arrive. */
    default List<EventLoops> eventLoops() {
        return List.of();
    }

    /** Returns the components that reload the peer credentials. */
    default List<Reloadable> reloadables() {
        return List.of();
    }

    /** Returns the certificate, CAs and CRLs of the peer port. */
    default List<ExpiringFile> expiringFiles() {
        return List.of();
    }

    @Override
    default void close() {}
}
