package io.rollcall.server.api;

import io.rollcall.server.access.AccessPart;
import io.rollcall.server.access.expiry.FileExpiry;
import io.rollcall.server.access.limits.NamespaceQuotas;
import io.rollcall.server.access.transport.EventLoops;
import io.rollcall.server.api.enroll.EnrollPort;
import io.rollcall.server.api.health.Readiness;
import io.rollcall.server.api.health.ServingState;
import io.rollcall.server.api.metrics.GatewayMetrics;
import io.rollcall.server.api.registry.RestoreChecks;
import io.rollcall.server.api.xds.XdsApi;
import io.rollcall.server.api.xds.XdsContext;
import io.rollcall.server.base.BasePart;
import io.rollcall.server.base.threads.Lifecycle;
import io.rollcall.server.cluster.Cluster;
import io.rollcall.server.cluster.ClusterPart;
import io.rollcall.server.cluster.forward.ActionHandler;
import io.rollcall.server.cluster.forward.Forwarding;
import io.rollcall.server.registry.LostBranchDetector;
import io.rollcall.server.registry.Registry;
import io.rollcall.server.registry.RegistryPart;
import io.rollcall.server.store.audit.Audit;
import io.rollcall.server.tenant.TenantPart;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * The part of the gateway that serves requests: the node port, the enrollment port, the services that other gateways
 * call on the peer port, the readiness checks and the metrics.
 */
public final class ApiPart {
    private static final Duration STATUS_INTERVAL = Duration.ofMillis(200);

    public final Readiness readiness;
    public final GatewayService service;
    public final XdsApi xds;
    public final GatewayMetrics metrics;
    public final NodePort nodePort;
    public final EnrollPort enrollPort;
    public final FileExpiry fileExpiry;

    private final BasePart base;
    private final RegistryPart nodes;
    private final Cluster cluster;
    private final Forwarding forwarding;
    private final ServingState serving;
    private final RestoreChecks restoreChecks;

    /**
     * Creates the ports, which do not listen yet.
     *
     * @throws IOException if the server certificate cannot be used
     */
    public ApiPart(
            BasePart base,
            RegistryPart nodes,
            AccessPart access,
            ClusterPart gateways,
            TenantPart tenants,
            ServingState serving)
            throws IOException {
        this.base = base;
        this.nodes = nodes;
        this.cluster = gateways.cluster();
        this.forwarding = gateways.forwarding();
        this.serving = serving;
        Registry registry = nodes.registry();
        NamespaceQuotas quotas = tenants.quotas();
        Audit audit = cluster.audit();

        readiness = new Readiness(serving, cluster, forwarding, registry, nodes.sweeper());
        LostBranchDetector lostBranches = new LostBranchDetector(base.alarms(), base.ticker());
        service = new GatewayService(base, nodes, tenants, forwarding, readiness, lostBranches);
        restoreChecks =
                new RestoreChecks(nodes, audit.lastRefusals(), tenants, forwarding, lostBranches, base.ticker());
        xds = XdsApi.find(new XdsContext(
                nodes.feed(),
                registry::runtime,
                namespace -> registry.of(namespace).barrier().readNow(),
                audit.xds(),
                namespace -> quotas.of(namespace).bufferedBytes(),
                base.threads().timers,
                base.clock(),
                base.ticker()));
        metrics = new GatewayMetrics(base, registry, access, xds, audit);
        base.lifecycle().register(metrics);
        nodePort = new NodePort(base, service, xds, access, quotas, registry, forwarding, serving, metrics, audit);
        base.lifecycle().register(nodePort);
        nodes.feed()
                .paceBy(
                        nodePort.eventLoops()::whenCaughtUp,
                        ManagementFactory.getThreadMXBean()::getCurrentThreadCpuTime);
        enrollPort = new EnrollPort(base.config(), tenants.enrollment());
        fileExpiry = new FileExpiry(
                base.config(),
                access.policies(),
                nodePort.endpoint()::certificates,
                forwarding::expiringFiles,
                base.alarms(),
                base.clock());

        metrics.addBudgetMetrics(quotas.budget().memory());
        metrics.addClusterMetrics(cluster, forwarding);
        metrics.addEnrollmentMetrics(tenants.enrollment());
        metrics.addMuteMetrics(tenants.mutes());
        metrics.addExpiryMetrics(fileExpiry, access.nodeCredentials(), base.clock());
    }

    /**
     * Opens the ports, and starts to expire leases. The node port opens last, so that no node registers with a gateway
     * that then fails to open another port.
     *
     * @param actions executes the administrators' actions that other gateways forward
     * @throws IOException if a port cannot be opened
     */
    public void start(ActionHandler actions) throws IOException {
        Lifecycle lifecycle = base.lifecycle();
        lifecycle.register(enrollPort).start();
        serving.markStarted();
        readiness.updateGrpcHealth();
        Interceptors interceptors = nodePort.interceptors();
        forwarding.start(
                interceptors.ofPeerPort(),
                service.forwardedWrites(interceptors),
                service.renewer(),
                nodePort.eventLoops()::hasHandshakeBacklog,
                actions,
                interceptors::applyToActions);
        lifecycle.register(nodePort.endpoint()).start();
        enrollPort.serve();
        lifecycle.register(() -> forwarding.drain(nodePort::disconnectNodes));
        // Components close in the reverse order of their registration. The watch feed thus closes before the node port,
        // and can notify the watchers while their connections are still open.
        lifecycle.register(nodes.feed());
        // Start the lease sweeper after the node port has opened, so that startup time does not count against the
        // nodes' leases. At shutdown, the sweeper then stops before the port closes, so it does not mark the
        // disconnected nodes as suspected.
        List<EventLoops> eventLoops = new ArrayList<>(forwarding.eventLoops());
        eventLoops.add(nodePort.eventLoops());
        lifecycle
                .register(nodes.sweeper())
                .start(
                        () -> EventLoops.whenAllCaughtUp(eventLoops),
                        () -> nodePort.eventLoops().hasHandshakeBacklog() || forwarding.hasPeerWithHandshakeBacklog(),
                        cluster::servingGateways);
        eventLoops.forEach(loops -> loops.registerWith(base.watchdog()));
        base.threads().repeat(restoreChecks::run, RestoreChecks.INTERVAL);

        nodes.registry().freshness().poll(base.threads(), readiness::updateGrpcHealth, STATUS_INTERVAL);
        nodes.registry().freshness().poll(base.threads(), this::disconnectNodesIfOutdated, STATUS_INTERVAL);
    }

    /**
     * Disconnects the nodes if the other gateways have switched to a storage format that this version cannot read.
     * Nodes that stayed connected here would never receive another change.
     */
    private void disconnectNodesIfOutdated() {
        if (cluster.isOutdated()) {
            nodePort.disconnectNodes();
        }
    }
}
