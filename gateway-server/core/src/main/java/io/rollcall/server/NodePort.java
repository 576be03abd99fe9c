package io.rollcall.server;

import io.grpc.Attributes;
import io.grpc.BindableService;
import io.grpc.ServerInterceptor;
import io.grpc.ServerInterceptors;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServerStreamTracer;
import io.grpc.protobuf.services.ProtoReflectionServiceV1;
import io.rollcall.server.api.GatewayService;
import io.rollcall.server.api.HealthService;
import io.rollcall.server.api.LegacyServiceName;
import io.rollcall.server.api.heartbeat.HeartbeatService;
import io.rollcall.server.api.registry.LeaderService;
import io.rollcall.server.api.registry.RegistryService;
import io.rollcall.server.api.watch.WatchService;
import io.rollcall.server.api.xds.XdsApi;
import io.rollcall.server.auth.access.AccessInterceptor;
import io.rollcall.server.auth.access.MethodPermissions;
import io.rollcall.server.auth.access.SubjectInterceptor;
import io.rollcall.server.auth.grpc.ConnectionIdentifier;
import io.rollcall.server.auth.grpc.IdentityInterceptor;
import io.rollcall.server.cluster.forward.AwaitOwnerInterceptor;
import io.rollcall.server.cluster.forward.ForwardingInterceptor;
import io.rollcall.server.cluster.forward.PeerLeases;
import io.rollcall.server.config.GatewayConfig;
import io.rollcall.server.config.Setting;
import io.rollcall.server.error.NoOwnerRetry;
import io.rollcall.server.error.RefusalInterceptor;
import io.rollcall.server.error.RefusalThrottle;
import io.rollcall.server.limits.admission.AdmissionInterceptor;
import io.rollcall.server.limits.admission.InboundBuffering;
import io.rollcall.server.limits.admission.MethodTraffic;
import io.rollcall.server.limits.admission.StandardServicesInterceptor;
import io.rollcall.server.liveness.LeaseRenewer;
import io.rollcall.server.liveness.RemoteLeases;
import io.rollcall.server.namespace.NamespaceName;
import io.rollcall.server.ops.health.DirectMemoryAlarm;
import io.rollcall.server.ops.metrics.GatewayMetrics;
import io.rollcall.server.registry.NamespaceRegistry;
import io.rollcall.server.transport.GrpcEndpoint;
import io.rollcall.server.transport.SocketTracker;
import io.rollcall.server.transport.TransportSettings;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Assembles the gRPC endpoint for nodes from its services, interceptors and tracers. The constructor does not open the
 * port.
 */
final class NodePort {
    private static final Duration DRAIN_TIMEOUT = Duration.ofSeconds(5);

    final LeaseRenewer renewer;
    final HeartbeatService heartbeats;
    final GatewayMetrics metrics;
    final DirectMemoryAlarm memory;
    final SocketTracker sockets;
    final GrpcEndpoint endpoint;
    final AdmissionInterceptor admission;
    final MethodPermissions permissions = new MethodPermissions();
    final MethodTraffic traffic = new MethodTraffic();
    final RefusalThrottle refusals;
    /** The implementation of the gRPC service {@code GatewayService}, without any interceptors. */
    final BindableService gateway;

    /** @param peers the connections to other gateways, or empty if this gateway does not forward requests */
    NodePort(
            GatewayConfig config,
            CoreComponents core,
            IdentityComponents identity,
            RegistryComponents parts,
            XdsApi xds,
            Optional<Peers> peers,
            Closer closer) {
        sockets = closer.register(SocketTracker.forNodes(
                config.get(Setting.MAX_CONNECTIONS), config.balancersOf("node"), core.audit.access(), core.ticker));
        renewer = new LeaseRenewer(
                parts.leases,
                peers.<RemoteLeases>map(it ->
                                new PeerLeases(it.links, parts.registry, core.serving::isServing, core.threads.lists))
                        .orElse(RemoteLeases.NONE),
                core.threads.lists);
        heartbeats = new HeartbeatService(
                parts.registry,
                renewer,
                peers.map(it -> it.noOwnerRetry).orElse(NoOwnerRetry.NONE),
                parts.duplicates,
                core.threads.lists);
        ConnectionIdentifier connections = new ConnectionIdentifier(identity.authenticator, sockets::gracefulClose);
        gateway =
                gateway(config, core, identity, parts, heartbeats, namespace -> acceptsWrites(namespace, core, peers));
        List<ServerServiceDefinition> services = new ArrayList<>(xds.services());
        services.addAll(services(core, parts, connections, peers));
        permissions.requireAll(services);
        metrics = closer.register(new GatewayMetrics(
                parts.registry,
                identity.connections,
                identity.policies,
                identity.tokens,
                xds,
                core.audit,
                core.alarms));
        memory = new DirectMemoryAlarm(core.alarms, core.ticker);
        admission = new AdmissionInterceptor(
                traffic, identity.quotas, core.ticker, core.random, config.get(Setting.MAX_HEADER_SIZE));
        refusals = new RefusalThrottle(NodePort::tenant, core.ticker, core.threads.timers);
        List<ServerInterceptor> outermostFirst = List.of(
                new RefusalInterceptor(
                        core.random, refusals, core.audit.refusals().and(memory), sockets.replyBudget()),
                new IdentityInterceptor(identity.authenticator, permissions::credentials),
                new AccessInterceptor(permissions),
                admission);
        List<ServerStreamTracer.Factory> tracers =
                List.of(metrics.newCallMetrics(services, core.ticker), new InboundBuffering(), memory);
        endpoint = new GrpcEndpoint(
                TransportSettings.from(config.settings()),
                DRAIN_TIMEOUT,
                identity.trust,
                sockets,
                connections,
                outermostFirst,
                services,
                tracers,
                core.clock);
    }

    /** Returns whether this gateway owns the namespace or can forward writes to its owner. */
    private static boolean acceptsWrites(NamespaceRegistry namespace, CoreComponents core, Optional<Peers> peers) {
        boolean canForward = peers.isPresent()
                && core.cluster.orElseThrow().ownerOf(namespace.name()).isPresent();
        return !core.isIsolated() && (namespace.isOwner() || canForward);
    }

    private BindableService gateway(
            GatewayConfig config,
            CoreComponents core,
            IdentityComponents identity,
            RegistryComponents parts,
            HeartbeatService heartbeats,
            Predicate<NamespaceRegistry> acceptsWrites) {
        return new GatewayService(
                new RegistryService(
                        parts.registry,
                        parts.leases,
                        renewer,
                        config.settings().leases(),
                        identity.quotas,
                        parts.lostBranches,
                        core.threads.lists,
                        core.clock,
                        core.ticker),
                new LeaderService(parts.registry, parts.leases, parts.claims, core.clock),
                heartbeats,
                new WatchService(parts.registry, parts.feed, parts.lostBranches, parts.leases, core.clock, core.ticker),
                new HealthService(parts.registry, core.serving::isServing, acceptsWrites, core.clock));
    }

    private List<ServerServiceDefinition> services(
            CoreComponents core, RegistryComponents parts, ConnectionIdentifier connections, Optional<Peers> peers) {
        List<ServerInterceptor> inOrder = new ArrayList<>(List.of(new SubjectInterceptor(permissions)));
        peers.ifPresent(it -> {
            inOrder.add(new AwaitOwnerInterceptor(it.noOwnerRetry, connections::requireStillValid));
            inOrder.add(new ForwardingInterceptor(parts.registry, traffic::isWrite, it.links, core.threads.lists));
        });
        ServerServiceDefinition definition = ServerInterceptors.interceptForward(gateway, inOrder);
        return List.of(
                definition,
                LegacyServiceName.of(definition),
                ServerInterceptors.intercept(core.health.getHealthService(), new StandardServicesInterceptor()),
                ServerInterceptors.intercept(
                        ProtoReflectionServiceV1.newInstance(), new StandardServicesInterceptor()));
    }

    /**
     * Returns the key that is used to rate-limit a connection's refused calls. The key is the connection's namespace.
     * All connections without a namespace share one key.
     */
    private static Object tenant(Attributes connection) {
        NamespaceName namespace = ConnectionIdentifier.identityOf(connection).namespace();
        return namespace == null ? "" : namespace;
    }
}
