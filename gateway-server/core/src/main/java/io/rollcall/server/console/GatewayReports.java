package io.rollcall.server.console;

import io.rollcall.adminui.ConsoleReports;
import io.rollcall.adminui.ConsoleReports.CertificateValidity;
import io.rollcall.adminui.ConsoleReports.ConnectionView;
import io.rollcall.adminui.ConsoleReports.EventPage;
import io.rollcall.adminui.ConsoleReports.GatewayClusterView;
import io.rollcall.adminui.ConsoleReports.QuotaReport;
import io.rollcall.adminui.ConsoleReports.RefusalCount;
import io.rollcall.adminui.ConsoleReports.XdsReport;
import io.rollcall.adminui.EventQuery;
import io.rollcall.server.api.xds.XdsApi;
import io.rollcall.server.audit.Audit;
import io.rollcall.server.auth.Connections;
import io.rollcall.server.auth.cert.CertificateInfo;
import io.rollcall.server.auth.identity.Caller.NodeCaller;
import io.rollcall.server.auth.trust.TrustPolicies;
import io.rollcall.server.console.events.AuditEvents;
import io.rollcall.server.liveness.LeaseSettings;
import io.rollcall.server.namespace.Incarnation;
import io.rollcall.server.namespace.NamespaceName;
import io.rollcall.server.namespace.NodeId;
import io.rollcall.server.registry.NamespaceRegistry;
import io.rollcall.server.registry.NamespaceState;
import io.rollcall.server.registry.Node;
import io.rollcall.server.registry.Registry;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Builds the console's reports on nodes, quotas, credentials and events. Thread-safe. */
public final class GatewayReports implements ConsoleReports {
    /**
     * A lease renewal within this time after a node's registration is not counted as a heartbeat. Registering a node
     * starts its lease slightly after the recorded registration time. Without this margin, the start of the lease would
     * be mistaken for the node's first heartbeat.
     */
    private static final int REGISTRATION_MARGIN_MILLIS = 250;

    private final Registry registry;
    private final NodeViews views;
    private final LeaseSettings settings;
    private final HeartbeatRecorder heartbeats;
    private final QuotaUsage quotas;
    private final Credentials credentials;
    private final XdsApi xds;
    private final Audit audit;
    private final AuditEvents events;
    private final Supplier<Optional<GatewayClusterView>> gatewayCluster;

    /**
     * The components that supply certificate and token information for the reports.
     *
     * @param own supplies the certificates that the gateway presents on the node port
     */
    public record Credentials(Connections connections, TrustPolicies policies, Supplier<List<CertificateInfo>> own) {}

    /** @param gatewayCluster supplies the status of the store that is shared by all gateways in the gateway cluster */
    public GatewayReports(
            Registry registry,
            NodeViews views,
            LeaseSettings settings,
            HeartbeatRecorder heartbeats,
            QuotaUsage quotas,
            Credentials credentials,
            XdsApi xds,
            Audit audit,
            Supplier<Optional<GatewayClusterView>> gatewayCluster) {
        this.registry = registry;
        this.views = views;
        this.settings = settings;
        this.heartbeats = heartbeats;
        this.quotas = quotas;
        this.credentials = credentials;
        this.xds = xds;
        this.audit = audit;
        this.events = new AuditEvents(audit);
        this.gatewayCluster = gatewayCluster;
    }

    @Override
    public List<QuotaReport> quotas(String namespace) {
        return find(namespace)
                .map(found -> quotas.of(found.name(), found.state()))
                .orElse(List.of());
    }

    @Override
    public Optional<NodeReport> node(String namespace, int id) {
        return find(namespace).flatMap(found -> {
            NamespaceState state = found.state();
            return nodeId(id).flatMap(state::node).map(node -> report(found.name(), state, node));
        });
    }

    private Optional<NamespaceRegistry> find(String namespace) {
        return NamespaceName.parse(namespace).flatMap(registry::find);
    }

    private NodeReport report(NamespaceName namespace, NamespaceState state, Node node) {
        Incarnation incarnation = node.session().incarnation();
        return new NodeReport(
                views.of(namespace, state, node),
                state.revision(),
                node.statusSince(),
                node.epoch(),
                incarnation.implicit() ? 0 : incarnation.number(),
                settings.heartbeatInterval(),
                settings.nodeTimeout(),
                connections(namespace, node.id()),
                heartbeats.of(namespace, node.id()));
    }

    private List<ConnectionView> connections(NamespaceName namespace, NodeId node) {
        return credentials.connections().of(new NodeCaller(namespace, node)).stream()
                .map(CredentialViews::of)
                .toList();
    }

    private static Optional<NodeId> nodeId(int id) {
        return id < 1 ? Optional.empty() : Optional.of(NodeId.of(id));
    }

    @Override
    public JoinReport joinReport(String namespace, int id) {
        Optional<NamespaceRegistry> found = find(namespace);
        Optional<NodeId> nodeId = nodeId(id);
        if (found.isEmpty() || nodeId.isEmpty()) {
            return JoinReport.EMPTY;
        }
        NamespaceName name = found.get().name();
        NamespaceState state = found.get().state();
        Optional<Node> live = state.live(nodeId.get());
        List<ConnectionView> connections = connections(name, nodeId.get());
        return new JoinReport(
                connections.isEmpty() ? Optional.empty() : Optional.of(connections.get(connections.size() - 1)),
                live.map(Node::joinedAt),
                live.map(node -> views.of(name, state, node).lastSeen())
                        .filter(lastSeen ->
                                lastSeen.isAfter(live.get().joinedAt().plusMillis(REGISTRATION_MARGIN_MILLIS))),
                state.node(nodeId.get()).map(node -> views.of(name, state, node)));
    }

    @Override
    public EventPage events(EventQuery query) {
        return events.find(query);
    }

    @Override
    public Optional<String> auditHead() {
        return Optional.of(audit.head());
    }

    @Override
    public List<CertificateValidity> credentials() {
        Stream<CertificateValidity> own =
                credentials.own().get().stream().map(certificate -> CredentialViews.validity("", certificate));
        Stream<CertificateValidity> authorities = credentials.policies().served().stream()
                .flatMap(namespace -> credentials.policies().authorities(namespace).stream()
                        .map(certificate -> CredentialViews.validity(namespace.value(), certificate)));
        return Stream.concat(own, authorities)
                .sorted(Comparator.comparing(CertificateValidity::expiresAt))
                .toList();
    }

    @Override
    public GatewayClusterView gatewayCluster() {
        return gatewayCluster.get().orElse(GatewayClusterView.NONE);
    }

    @Override
    public XdsReport xds(String namespace) {
        return find(namespace)
                .map(found -> XdsViews.of(xds.status(found.name())))
                .orElse(XdsReport.EMPTY);
    }

    @Override
    public List<RefusalCount> refusals() {
        return events.refusalCounts();
    }
}
