package io.rollcall.server.cluster.forward;

import io.grpc.MethodDescriptor;
import io.grpc.ServerInterceptor;
import io.grpc.ServerServiceDefinition;
import io.rollcall.peer.ActionOutcome;
import io.rollcall.peer.AdministratorAction;
import io.rollcall.peer.RefusedNodes;
import io.rollcall.server.access.expiry.ExpiringFile;
import io.rollcall.server.access.transport.EventLoops;
import io.rollcall.server.base.BasePart;
import io.rollcall.server.base.config.Setting;
import io.rollcall.server.base.error.NoOwnerRetry;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.base.reload.Reloadable;
import io.rollcall.server.base.threads.SharedExecutors;
import io.rollcall.server.cluster.peer.PeerDirectory;
import io.rollcall.server.cluster.peer.PeerLink;
import io.rollcall.server.cluster.peer.PeerNetwork;
import io.rollcall.server.cluster.peer.ReplicaComparison;
import io.rollcall.server.registry.Registry;
import io.rollcall.server.registry.Restored.RefusedNode;
import io.rollcall.server.registry.liveness.LeaseRenewer;
import io.rollcall.server.registry.liveness.Leases;
import io.rollcall.server.registry.liveness.RemoteLeases;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/**
 * Forwards calls over the peer port. The forwarding gateway authenticates the original caller, and sends the caller's
 * identity with each write. The owner then checks the caller's permissions and rate limits again.
 */
public final class PeerForwarding implements Forwarding {
    private static final Duration PEER_CHECK_INTERVAL = Duration.ofMillis(500);
    private static final Duration HEARTBEAT_AGE_POLL_INTERVAL = Duration.ofSeconds(5);

    /**
     * Extra time for a failover to complete after the previous owner's etcd lease has expired. If a namespace has no
     * owner, requests for that namespace are retried for one lease TTL plus this margin.
     */
    private static final Duration FAILOVER_MARGIN = Duration.ofSeconds(2);

    private final PeerNetwork network;
    private final PeerDirectory directory;
    private final ReplicaComparison replicas;
    private final Registry registry;
    private final Leases leases;
    private final SharedExecutors threads;
    private final NoOwnerRetry noOwnerRetry;
    private final PeerStatistics statistics;

    public PeerForwarding(
            BasePart base,
            PeerNetwork network,
            PeerDirectory directory,
            ReplicaComparison replicas,
            Registry registry,
            Leases leases) {
        this.network = network;
        this.directory = directory;
        this.replicas = replicas;
        this.registry = registry;
        this.leases = leases;
        this.threads = base.threads();
        this.statistics = new PeerStatistics(network.links());
        Duration maxWait = base.config().get(Setting.CLUSTER_LEASE_TTL).plus(FAILOVER_MARGIN);
        this.noOwnerRetry = NoOwnerRetry.of(maxWait, base.ticker(), threads.timers, threads.lists);
    }

    @Override
    public boolean canForward(NamespaceName namespace) {
        return directory.ownerOf(namespace).isPresent();
    }

    @Override
    public boolean canForwardAny() {
        return directory.hasOwningPeer();
    }

    @Override
    public boolean hasJoinedPeers() {
        return network.hasJoinedPeers();
    }

    @Override
    public NoOwnerRetry noOwnerRetry() {
        return noOwnerRetry;
    }

    @Override
    public CompletableFuture<ActionOutcome> act(AdministratorAction action) {
        statistics.recordForwarded(PeerStatistics.CallType.CONSOLE_ACTION);
        return new ActionForwarder(registry, network.links()).act(action);
    }

    @Override
    public void reportRefused(NamespaceName namespace, List<RefusedNode> nodes) {
        RefusedNodes.Builder report = RefusedNodes.newBuilder().setNamespace(namespace.value());
        nodes.forEach(
                node -> report.addNodesBuilder().setNodeId(node.id().value()).setKey(node.key()));
        network.links().findOwner(namespace).ifPresent(owner -> owner.reportRefusedNodes(report.build()));
    }

    @Override
    public RemoteLeases leases(BooleanSupplier isServing) {
        return new PeerLeases(network.links(), statistics, registry, isServing, threads.lists);
    }

    @Override
    public Optional<ServerInterceptor> awaitOwner(AwaitOwnerInterceptor.Credentials credentials) {
        return Optional.of(new AwaitOwnerInterceptor(noOwnerRetry, credentials));
    }

    @Override
    public Optional<ServerInterceptor> forwardWrites(Predicate<MethodDescriptor<?, ?>> isWrite) {
        return Optional.of(new ForwardingInterceptor(registry, isWrite, network.links(), statistics, threads.lists));
    }

    @Override
    public Optional<ServerInterceptor> authenticatePeers() {
        return Optional.of(network.authentication());
    }

    @Override
    public void start(
            List<ServerInterceptor> interceptors,
            ServerServiceDefinition writes,
            LeaseRenewer renewer,
            BooleanSupplier hasHandshakeBacklog,
            ActionHandler actions,
            UnaryOperator<ServerServiceDefinition> interceptActions) {
        network.listen(
                interceptors,
                List.of(
                        writes,
                        new ForwardedHeartbeatService(registry, leases, renewer, hasHandshakeBacklog, threads.lists)
                                .bindService(),
                        interceptActions.apply(new ForwardedActionService(actions).bindService()),
                        replicas.bindService()));
        threads.repeat(this::checkPeers, PEER_CHECK_INTERVAL);
        threads.repeat(this::pollHeartbeatAges, HEARTBEAT_AGE_POLL_INTERVAL);
    }

    private void checkPeers() {
        // If this gateway has lost contact with etcd, compareIfOverdue() asks the other gateways for their latest
        // revisions, to learn whether this gateway has missed a change. During such an outage, this gateway's
        // membership record expires. The other gateways then refuse its heartbeat streams, so its links to them count
        // as closed. Call network.checkPeers() first, because it replaces the closed links with new ones.
        network.checkPeers();
        replicas.compareIfOverdue(network.links());
    }

    private void pollHeartbeatAges() {
        for (PeerLink link : network.links().all()) {
            link.heartbeatAges(reply -> ForwardedHeartbeatService.storeHeartbeatAges(reply, leases));
        }
    }

    @Override
    public boolean hasPeerWithHandshakeBacklog() {
        return network.links().all().stream().anyMatch(link -> link.heartbeats().hasHandshakeBacklog());
    }

    @Override
    public void drain(Runnable disconnectNodes) {
        disconnectNodes.run();
    }

    @Override
    public Optional<PeerStatistics> statistics() {
        return Optional.of(statistics);
    }

    @Override
    public List<EventLoops> eventLoops() {
        return List.of(network.eventLoops());
    }

    @Override
    public List<Reloadable> reloadables() {
        return List.of(network);
    }

    @Override
    public List<ExpiringFile> expiringFiles() {
        return network.expiringFiles();
    }

    @Override
    public void close() {
        network.close();
    }
}
