package io.rollcall.server.admin.viewer;

import io.rollcall.server.access.cert.CertificateInfo;
import io.rollcall.server.admin.backend.Backend;
import io.rollcall.server.admin.view.CertificateValidity;
import io.rollcall.server.admin.view.Diagnosis;
import io.rollcall.server.admin.view.Diagnosis.Problem;
import io.rollcall.server.admin.view.EventKind;
import io.rollcall.server.admin.view.EventPage;
import io.rollcall.server.admin.view.EventQuery;
import io.rollcall.server.admin.view.FoldedEvents;
import io.rollcall.server.admin.view.GatewayClusterView;
import io.rollcall.server.admin.view.GatewayEvent;
import io.rollcall.server.admin.view.GatewayMemberView;
import io.rollcall.server.admin.view.GatewayState;
import io.rollcall.server.admin.view.NodeReport;
import io.rollcall.server.admin.view.QuotaReport;
import io.rollcall.server.admin.view.RefusalCount;
import io.rollcall.server.admin.view.XdsReport;
import io.rollcall.server.api.xds.XdsStatus;
import io.rollcall.server.base.identity.NodeId;
import io.rollcall.server.cluster.ClusterStatus;
import io.rollcall.server.cluster.membership.Member;
import io.rollcall.server.registry.NamespaceRegistry;
import io.rollcall.server.registry.NamespaceState;
import io.rollcall.server.tenant.state.JoinTokenRecord;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The part of {@link AdminFacade} that reports on individual nodes, quotas, credentials and past events. Only
 * {@link #events} and {@link #refusals} may read from disk.
 */
public final class ReportsFacade {
    private final Backend backend;
    private final RoleBindings access;

    ReportsFacade(Backend backend, RoleBindings access) {
        this.backend = backend;
        this.access = access;
    }

    /** Returns a namespace's quotas and their usage, or an empty list if the namespace does not exist. */
    public List<QuotaReport> quotas(String namespace) {
        return find(namespace)
                .map(found -> backend.quotaUsage().of(found.name(), found.state()))
                .orElse(List.of());
    }

    /** Returns a node's details, or empty if the node is not in the registry. */
    public Optional<NodeReport> node(String namespace, int id) {
        return find(namespace).flatMap(found -> {
            NamespaceState state = found.state();
            return nodeId(id).flatMap(state::node).map(node -> backend.views().report(found.name(), state, node));
        });
    }

    /**
     * Returns how far a node has progressed in connecting and joining its cluster, and what prevents the next stage.
     * The node does not have to be registered.
     */
    public Diagnosis diagnosis(String namespace, int id) {
        return find(namespace)
                .flatMap(found -> nodeId(id).map(node -> backend.diagnoser().of(found.name(), found.state(), node)))
                .orElse(Diagnosis.UNSEEN);
    }

    private Optional<NamespaceRegistry> find(String name) {
        return access.visible(name).flatMap(backend.registry()::find);
    }

    private static Optional<NodeId> nodeId(int id) {
        return id < 0 ? Optional.empty() : Optional.of(NodeId.of(id));
    }

    /**
     * Returns why this gateway recently refused an enrollment with the join token. Returns empty if there was no
     * refusal, or if the token's node has received credentials since then.
     */
    public Optional<Problem> lastRefusal(JoinTokenRecord token) {
        return access.canView(token.namespace().name()) ? backend.diagnoser().of(token) : Optional.empty();
    }

    /**
     * Returns the latest matching events, newest first. Events without a namespace may mention any tenant or contain an
     * unverified caller identity, so only users with access to all namespaces can see them.
     */
    public EventPage events(EventQuery query) {
        if (access.canViewAll()) {
            return backend.events().find(query);
        }
        EventPage page = backend.events().find(query.within(access.namespaces().keySet()));
        return new EventPage(
                page.events().stream().map(GatewayEvent::redacted).toList(), page.hasOlder(), page.since());
    }

    /**
     * Like {@link #events}, but groups repeated events into one row. The query's limit is the maximum number of rows.
     */
    public FoldedEvents foldedEvents(EventQuery query) {
        return FoldedEvents.of(query, this::events);
    }

    /**
     * Returns the sequence number and hash of the audit log's latest checkpoint record, in the form that
     * {@code audit verify --head} accepts. Returns empty unless the user may view all namespaces. Checkpoints cover the
     * records of all tenants, so the sequence number would reveal when other tenants are active.
     */
    public Optional<String> auditHead() {
        return access.canViewAll() ? Optional.of(backend.audit().head()) : Optional.empty();
    }

    /**
     * Returns the validity periods of the gateway's own certificates and of every namespace's CA certificates, ordered
     * by expiry time.
     */
    public List<CertificateValidity> credentials() {
        Stream<CertificateValidity> own =
                backend.nodePort().certificates().stream().map(certificate -> validity("", certificate));
        Stream<CertificateValidity> authorities = backend.policies().served().stream()
                .flatMap(namespace -> backend.policies().authorities(namespace).stream()
                        .map(certificate -> validity(namespace.value(), certificate)));
        return Stream.concat(own, authorities)
                .filter(credential -> access.canViewAll() || access.canView(credential.namespace()))
                .sorted(Comparator.comparing(CertificateValidity::expiresAt))
                .toList();
    }

    /**
     * @param owner the namespace that the certificate belongs to, or an empty string for the gateway's own certificate
     */
    private static CertificateValidity validity(String owner, CertificateInfo certificate) {
        return new CertificateValidity(
                owner, certificate.subject(), certificate.serial(), certificate.notBefore(), certificate.notAfter());
    }

    /**
     * Returns the state of the gateway cluster, or {@link GatewayClusterView#NONE} for a standalone gateway. The result
     * lists only the user's namespaces.
     *
     * <p>Three details concern other tenants too, so they are omitted unless the user has access to all namespaces:
     * each gateway's replication lag, the reason why a gateway cannot own namespaces, and the warning about the shared
     * store.
     */
    public GatewayClusterView gatewayCluster() {
        return backend.cluster().status().map(this::view).orElse(GatewayClusterView.NONE);
    }

    private GatewayClusterView view(ClusterStatus status) {
        List<GatewayMemberView> gateways = Stream.concat(
                        status.members().stream().map(member -> view(status, member, GatewayState.RUNNING)),
                        status.absent().stream()
                                .map(last -> view(
                                        status, last, last.isLeaving() ? GatewayState.STOPPED : GatewayState.LOST)))
                .toList();
        return new GatewayClusterView(
                gateways, visible(status.unownedNamespaces()), access.canViewAll() ? status.warning() : "");
    }

    private GatewayMemberView view(ClusterStatus status, Member member, GatewayState state) {
        // When a gateway stops, its membership record disappears slightly before it gives up its slots (the groups of
        // namespaces that it owns). Do not show a stopped gateway as the owner of namespaces during that moment.
        boolean isRunning = state == GatewayState.RUNNING;
        return new GatewayMemberView(
                member.id(),
                state,
                member.nodes(),
                member.console(),
                member.version(),
                member.since(),
                isRunning ? visible(status.namespacesOf(member.id())) : List.of(),
                access.canViewAll() && member.cannotWrite() ? "Cannot write its audit log." : "",
                member.id().equals(status.self()),
                isRunning && access.canViewAll() ? OptionalLong.of(member.behind()) : OptionalLong.empty(),
                member.at());
    }

    private List<String> visible(List<String> namespaces) {
        return namespaces.stream().filter(access::canView).toList();
    }

    /**
     * Returns the status of a namespace's xDS clients. The report is empty if no xDS client has connected to the
     * namespace.
     */
    public XdsReport xds(String namespace) {
        return XdsReport.of(
                find(namespace).map(found -> backend.xds().status(found.name())).orElse(XdsStatus.EMPTY));
    }

    /**
     * Returns the number of refusals per reason, most frequent first. For a user with access to all namespaces, the
     * numbers come from the gateway's counters, which cover all namespaces since the gateway started. For any other
     * user, this method counts the refusals among the recent events of that user's namespaces.
     */
    public List<RefusalCount> refusals() {
        if (access.canViewAll()) {
            return backend.events().refusalCounts();
        }
        return events(EventQuery.newest(Integer.MAX_VALUE).ofKind(EventKind.REFUSAL)).events().stream()
                .filter(event -> !event.reason().isEmpty())
                .collect(Collectors.groupingBy(GatewayEvent::reason, TreeMap::new, Collectors.toList()))
                .values()
                .stream()
                .map(same -> new RefusalCount(
                        same.get(0).reason(), same.size(), same.get(0).remedy()))
                .sorted(Comparator.comparing(RefusalCount::count).reversed())
                .toList();
    }
}
