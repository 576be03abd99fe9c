package io.rollcall.server.api;

import com.github.benmanes.caffeine.cache.Ticker;
import io.grpc.Attributes;
import io.grpc.BindableService;
import io.grpc.ServerServiceDefinition;
import io.grpc.protobuf.services.ProtoReflectionServiceV1;
import io.rollcall.server.access.AccessPart;
import io.rollcall.server.access.admission.AdmissionInterceptor;
import io.rollcall.server.access.admission.InboundBuffering;
import io.rollcall.server.access.admission.MethodTraffic;
import io.rollcall.server.access.auth.Connections;
import io.rollcall.server.access.grpc.ConnectionIdentifier;
import io.rollcall.server.access.limits.NamespaceQuotas;
import io.rollcall.server.access.permissions.MethodPermissions;
import io.rollcall.server.access.transport.EventLoops;
import io.rollcall.server.access.transport.GrpcEndpoint;
import io.rollcall.server.access.transport.SocketTracker;
import io.rollcall.server.api.Interceptors.Scope;
import io.rollcall.server.api.health.DirectMemoryAlarm;
import io.rollcall.server.api.health.ServingState;
import io.rollcall.server.api.metrics.GatewayMetrics;
import io.rollcall.server.api.xds.XdsApi;
import io.rollcall.server.base.BasePart;
import io.rollcall.server.base.config.GatewayConfig;
import io.rollcall.server.base.config.Setting;
import io.rollcall.server.base.error.Refusal;
import io.rollcall.server.base.error.RefusalInterceptor;
import io.rollcall.server.base.error.RefusalThrottle;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.cluster.forward.Forwarding;
import io.rollcall.server.registry.Registry;
import io.rollcall.server.store.audit.Audit;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** The gRPC endpoint for nodes, assembled from its services, {@link Interceptors} and tracers. */
public final class NodePort implements AutoCloseable {
    private static final Duration DRAIN_TIMEOUT = Duration.ofSeconds(5);

    private final Connections connections;
    private final AdmissionInterceptor admission;
    private final SocketTracker sockets;
    private final Interceptors interceptors;
    private final GrpcEndpoint endpoint;

    /**
     * Creates the endpoint, which does not listen yet.
     *
     * @throws IllegalArgumentException if the server certificate or key cannot be used; the message names the file
     */
    public NodePort(
            BasePart base,
            GatewayService gateway,
            XdsApi xds,
            AccessPart access,
            NamespaceQuotas quotas,
            Registry registry,
            Forwarding forwarding,
            ServingState serving,
            GatewayMetrics metrics,
            Audit audit) {
        GatewayConfig config = base.config();
        Ticker ticker = base.ticker();
        SecureRandom random = new SecureRandom();
        MethodPermissions permissions = new MethodPermissions();
        DirectMemoryAlarm memory = new DirectMemoryAlarm(base.alarms(), ticker);
        base.threads().repeat(memory::check, Duration.ofSeconds(5));
        connections = access.connections();
        admission = new AdmissionInterceptor(
                new MethodTraffic(),
                quotas::of,
                quotas.budget(),
                registry::runtime,
                ticker,
                random,
                config.get(Setting.MAX_HEADER_SIZE));
        RefusalThrottle refusals = new RefusalThrottle(NodePort::tenant, ticker, base.threads().timers);
        sockets = SocketTracker.forNodes(
                EventLoops.DEFAULT_COUNT,
                config.get(Setting.MAX_CONNECTIONS),
                config.balancersOf("node"),
                audit.access(),
                ticker);
        metrics.addHandshakeMetrics(sockets);
        try {
            ConnectionIdentifier identifier = new ConnectionIdentifier(access.authenticator(), sockets::gracefulClose);
            interceptors = new Interceptors(
                    new RefusalInterceptor(random, refusals, audit.refusals().and(memory), sockets.replyBudget()),
                    access,
                    identifier,
                    permissions,
                    admission,
                    forwarding,
                    registry);
            List<ServerServiceDefinition> services = services(gateway, xds, serving.healthService());
            permissions.requireAll(services);
            endpoint = new GrpcEndpoint(
                    config.settings(),
                    DRAIN_TIMEOUT,
                    access.trustManager(),
                    sockets,
                    identifier,
                    interceptors.of(Scope.NODE_PORT),
                    services,
                    List.of(metrics.newCallMetrics(services, ticker), new InboundBuffering(), memory),
                    base.clock());
        } catch (RuntimeException e) {
            sockets.close();
            throw e;
        }
    }

    private List<ServerServiceDefinition> services(GatewayService gateway, XdsApi xds, BindableService health) {
        ServerServiceDefinition current = interceptors.apply(Scope.GATEWAY_SERVICE, gateway.bindService());
        List<ServerServiceDefinition> services = new ArrayList<>(xds.services());
        services.add(current);
        services.add(LegacyServiceName.of(current));
        for (BindableService standard : List.of(health, ProtoReflectionServiceV1.newInstance())) {
            services.add(interceptors.apply(Scope.STANDARD_SERVICES, standard.bindService()));
        }
        return services;
    }

    /**
     * Returns the group in which a connection's refused calls are counted for throttling. The group is the connection's
     * namespace. All unauthenticated connections form one further group.
     */
    private static Object tenant(Attributes connection) {
        NamespaceName namespace = ConnectionIdentifier.identityOf(connection).namespace();
        return namespace == null ? "" : namespace;
    }

    public GrpcEndpoint endpoint() {
        return endpoint;
    }

    public Interceptors interceptors() {
        return interceptors;
    }

    /** Returns the interceptor that enforces the rate and memory limits of calls on this port. */
    public AdmissionInterceptor admission() {
        return admission;
    }

    public EventLoops eventLoops() {
        return sockets.eventLoops();
    }

    /**
     * Closes the nodes' heartbeat streams, which never complete on their own. Sends an HTTP/2 GOAWAY first, so that
     * clients do not reopen the streams on this gateway.
     */
    public void disconnectNodes() {
        endpoint.stopAccepting();
        connections.closeStreams(
                Refusal.SHUTTING_DOWN.because("the gateway is shutting down; connect to another gateway"));
    }

    /**
     * Stops the event loops. Closing the {@code GrpcEndpoint} stops them too, but startup may have failed before the
     * endpoint was started.
     */
    @Override
    public void close() {
        sockets.close();
    }
}
