package io.rollcall.server;

import io.grpc.Attributes;
import io.grpc.BindableService;
import io.grpc.ServerInterceptor;
import io.grpc.ServerInterceptors;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServerStreamTracer;
import io.grpc.protobuf.services.ProtoReflectionServiceV1;
import io.rollcall.server.access.AccessInterceptor;
import io.rollcall.server.access.MethodPermissions;
import io.rollcall.server.access.SubjectInterceptor;
import io.rollcall.server.admission.AdmissionInterceptor;
import io.rollcall.server.admission.InboundBuffering;
import io.rollcall.server.admission.MethodTraffic;
import io.rollcall.server.admission.StandardServicesInterceptor;
import io.rollcall.server.cluster.HoldingInterceptor;
import io.rollcall.server.cluster.PassingInterceptor;
import io.rollcall.server.cluster.PeerLeases;
import io.rollcall.server.config.GatewayConfig;
import io.rollcall.server.config.Setting;
import io.rollcall.server.failure.Patience;
import io.rollcall.server.failure.RefusalInterceptor;
import io.rollcall.server.failure.RefusalThrottle;
import io.rollcall.server.health.DirectMemoryAlarm;
import io.rollcall.server.health.GatewayMetrics;
import io.rollcall.server.health.HealthService;
import io.rollcall.server.identity.grpc.ConnectionIdentifier;
import io.rollcall.server.identity.grpc.IdentityInterceptor;
import io.rollcall.server.liveness.DistantLeases;
import io.rollcall.server.liveness.HeartbeatService;
import io.rollcall.server.mesh.MeshFace;
import io.rollcall.server.namespace.NamespaceName;
import io.rollcall.server.registry.NamespaceRegistry;
import io.rollcall.server.registry.grpc.LeaderService;
import io.rollcall.server.registry.grpc.RegistryService;
import io.rollcall.server.transport.GrpcEndpoint;
import io.rollcall.server.transport.LegacyServiceName;
import io.rollcall.server.transport.OpenSockets;
import io.rollcall.server.watch.WatchService;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Assembles what nodes call: the services, and the interceptors and tracers of each call. Does not open the port yet.
 */
final class NodesPort {
    private static final Duration DRAIN = Duration.ofSeconds(5);

    final HeartbeatService heartbeats;
    final GatewayMetrics metrics;
    final DirectMemoryAlarm memory;
    final OpenSockets sockets;
    final GrpcEndpoint endpoint;
    final AdmissionInterceptor admission;
    final MethodPermissions permissions = new MethodPermissions();
    final MethodTraffic traffic = new MethodTraffic();
    final RefusalThrottle refusals;
    /** What nodes call, without interceptors. */
    final BindableService gateway;

    /** @param peers the other gateways; empty: this one answers for itself alone */
    NodesPort(
            GatewayConfig config,
            Foundation base,
            Identification callers,
            RegistryParts parts,
            MeshFace mesh,
            Optional<Peers> peers,
            Closer closer) {
        sockets = closer.register(new OpenSockets(
                config.get(Setting.MAX_CONNECTIONS),
                config.get(Setting.PROXY_PROTOCOL_FROM),
                base.audit.access(),
                base.ticker::nanos));
        heartbeats = new HeartbeatService(
                parts.registry,
                parts.leases,
                peers.<DistantLeases>map(it ->
                                new PeerLeases(it.links, parts.registry, base.serving::isServing, base.threads.lists))
                        .orElse(DistantLeases.NONE),
                peers.map(it -> it.patience).orElse(Patience.NONE),
                parts.duplicates,
                base.threads.lists);
        ConnectionIdentifier connections = new ConnectionIdentifier(callers.authenticator, sockets::hangUp);
        gateway = gateway(config, base, callers, parts, heartbeats, namespace -> takesChanges(namespace, base, peers));
        List<ServerServiceDefinition> services = new ArrayList<>(mesh.services());
        services.addAll(services(base, parts, connections, peers));
        permissions.requireAll(services);
        metrics = closer.register(new GatewayMetrics(
                parts.registry, callers.connections, callers.policies, callers.tokens, mesh, base.audit, base.alarms));
        memory = new DirectMemoryAlarm(base.alarms, base.ticker::nanos);
        admission = new AdmissionInterceptor(
                traffic, callers.quotas, base.ticker::nanos, base.random, config.get(Setting.MAX_HEADER_SIZE));
        refusals = new RefusalThrottle(NodesPort::tenant, base.ticker::nanos, base.threads.timers);
        List<ServerInterceptor> outermostFirst = List.of(
                new RefusalInterceptor(
                        base.random, refusals, base.audit.refusals().and(memory), sockets.room()),
                new IdentityInterceptor(callers.authenticator, permissions::credentials),
                new AccessInterceptor(permissions),
                admission);
        List<ServerStreamTracer.Factory> tracers =
                List.of(metrics.callsOf(services, base.ticker::nanos), new InboundBuffering(), memory);
        endpoint = new GrpcEndpoint(
                config.settings(),
                DRAIN,
                callers.trust,
                sockets,
                connections,
                outermostFirst,
                services,
                tracers,
                base.clock);
    }

    /** Returns whether this gateway decides for the namespace, or can pass its changes on. */
    private static boolean takesChanges(NamespaceRegistry namespace, Foundation base, Optional<Peers> peers) {
        boolean canPassOn = peers.isPresent()
                && base.cluster.orElseThrow().of(namespace.name()).isPresent();
        return !base.isCutOff() && (namespace.isDecidedHere() || canPassOn);
    }

    private static BindableService gateway(
            GatewayConfig config,
            Foundation base,
            Identification callers,
            RegistryParts parts,
            HeartbeatService heartbeats,
            Predicate<NamespaceRegistry> takesChanges) {
        return new GatewayService(
                new RegistryService(
                        parts.registry,
                        parts.leases,
                        config.settings(),
                        callers.quotas,
                        parts.lost,
                        base.threads.lists,
                        base.clock,
                        base.ticker::nanos),
                new LeaderService(parts.registry, parts.leases, parts.claims, base.clock),
                heartbeats,
                new WatchService(parts.registry, parts.feed, parts.lost, parts.leases, base.clock, base.ticker::nanos),
                new HealthService(parts.registry, base.serving::isServing, takesChanges, base.clock));
    }

    private List<ServerServiceDefinition> services(
            Foundation base, RegistryParts parts, ConnectionIdentifier connections, Optional<Peers> peers) {
        List<ServerInterceptor> inOrder = new ArrayList<>(List.of(new SubjectInterceptor(permissions)));
        peers.ifPresent(it -> {
            inOrder.add(new HoldingInterceptor(it.patience, connections::requireStill));
            inOrder.add(new PassingInterceptor(parts.registry, traffic::isChange, it.links));
        });
        ServerServiceDefinition definition = ServerInterceptors.interceptForward(gateway, inOrder);
        return List.of(
                definition,
                LegacyServiceName.of(definition),
                ServerInterceptors.intercept(base.health.getHealthService(), new StandardServicesInterceptor()),
                ServerInterceptors.intercept(
                        ProtoReflectionServiceV1.newInstance(), new StandardServicesInterceptor()));
    }

    /** The tenant that a refusal counts for: the namespace, or one for all connections without a namespace. */
    private static Object tenant(Attributes connection) {
        NamespaceName namespace = ConnectionIdentifier.identityOf(connection).namespace();
        return namespace == null ? "" : namespace;
    }
}
