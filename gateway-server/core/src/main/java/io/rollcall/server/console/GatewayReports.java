package io.rollcall.server.console;

import io.rollcall.adminui.ConsoleReports;
import io.rollcall.adminui.EventQuery;
import io.rollcall.server.audit.Audit;
import io.rollcall.server.config.Setting;
import io.rollcall.server.config.Settings;
import io.rollcall.server.identity.Caller.NodeCaller;
import io.rollcall.server.identity.CertificateFacts;
import io.rollcall.server.identity.Connections;
import io.rollcall.server.identity.TrustPolicies;
import io.rollcall.server.mesh.MeshFace;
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

/** Reports on single nodes, quotas, credentials and events, from what is in memory. Thread-safe. */
public final class GatewayReports implements ConsoleReports {
    /** The lease begins when the registration is committed, shortly after its time was taken. */
    private static final int REGISTRATION_MILLIS = 250;

    private final Registry registry;
    private final NodeViews views;
    private final Settings settings;
    private final HeartbeatRecorder heartbeats;
    private final QuotaUsage quotas;
    private final Credentials credentials;
    private final MeshFace mesh;
    private final Audit audit;
    private final Supplier<SharedStore> sharedStore;

    /**
     * The sources of what is known of credentials.
     *
     * @param own the certificates of the nodes' port
     */
    public record Credentials(Connections connections, TrustPolicies policies, Supplier<List<CertificateFacts>> own) {}

    /** @param sharedStore that gateways share */
    public GatewayReports(
            Registry registry,
            NodeViews views,
            Settings settings,
            HeartbeatRecorder heartbeats,
            QuotaUsage quotas,
            Credentials credentials,
            MeshFace mesh,
            Audit audit,
            Supplier<SharedStore> sharedStore) {
        this.registry = registry;
        this.views = views;
        this.settings = settings;
        this.heartbeats = heartbeats;
        this.quotas = quotas;
        this.credentials = credentials;
        this.mesh = mesh;
        this.audit = audit;
        this.sharedStore = sharedStore;
    }

    @Override
    public List<QuotaUse> quotas(String namespace) {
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
                settings.get(Setting.HEARTBEAT_INTERVAL),
                settings.get(Setting.NODE_TIMEOUT),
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
    public JoinReport joining(String namespace, int id) {
        Optional<NamespaceRegistry> found = find(namespace);
        Optional<NodeId> nodeId = nodeId(id);
        if (found.isEmpty() || nodeId.isEmpty()) {
            return new JoinReport(Optional.empty(), Optional.empty(), Optional.empty());
        }
        NamespaceName name = found.get().name();
        NamespaceState state = found.get().state();
        Optional<Node> live = state.live(nodeId.get());
        List<ConnectionView> connections = connections(name, nodeId.get());
        return new JoinReport(
                connections.isEmpty() ? Optional.empty() : Optional.of(connections.get(connections.size() - 1)),
                live.map(Node::joinedAt),
                live.map(node -> views.of(name, state, node).lastSeen())
                        .filter(heard -> heard.isAfter(live.get().joinedAt().plusMillis(REGISTRATION_MILLIS))));
    }

    @Override
    public EventPage events(EventQuery query) {
        return audit.recent(query);
    }

    @Override
    public Optional<CheckedLines> checkedLines() {
        return audit.checkedLines();
    }

    @Override
    public List<CredentialLife> credentials() {
        Stream<CredentialLife> own =
                credentials.own().get().stream().map(certificate -> CredentialViews.life("", certificate));
        Stream<CredentialLife> authorities = credentials.policies().served().stream()
                .flatMap(namespace -> credentials.policies().authorities(namespace).stream()
                        .map(certificate -> CredentialViews.life(namespace.value(), certificate)));
        return Stream.concat(own, authorities)
                .sorted(Comparator.comparing(CredentialLife::until))
                .toList();
    }

    @Override
    public SharedStore sharedStore() {
        return sharedStore.get();
    }

    @Override
    public MeshReport mesh(String namespace) {
        return find(namespace)
                .map(found -> MeshViews.of(mesh.status(found.name())))
                .orElse(MeshReport.NOTHING);
    }

    @Override
    public List<RefusalCount> refusals() {
        return audit.refusalCounts();
    }
}
