package io.rollcall.server.admin.backend;

import io.rollcall.server.access.cert.CertificateInfo;
import io.rollcall.server.access.trust.TrustPolicies;
import io.rollcall.server.admin.ConsoleReports;
import io.rollcall.server.admin.ConsoleReports.CertificateValidity;
import io.rollcall.server.admin.ConsoleReports.EventPage;
import io.rollcall.server.admin.ConsoleReports.GatewayClusterView;
import io.rollcall.server.admin.ConsoleReports.QuotaReport;
import io.rollcall.server.admin.ConsoleReports.RefusalCount;
import io.rollcall.server.admin.ConsoleReports.XdsReport;
import io.rollcall.server.admin.backend.events.AuditEvents;
import io.rollcall.server.admin.view.Diagnosis;
import io.rollcall.server.admin.view.Diagnosis.Problem;
import io.rollcall.server.admin.view.EventQuery;
import io.rollcall.server.api.xds.XdsApi;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.base.identity.NodeId;
import io.rollcall.server.cluster.Cluster;
import io.rollcall.server.cluster.ClusterStatus;
import io.rollcall.server.cluster.membership.Member;
import io.rollcall.server.registry.NamespaceRegistry;
import io.rollcall.server.registry.NamespaceState;
import io.rollcall.server.registry.Registry;
import io.rollcall.server.store.audit.Audit;
import io.rollcall.server.tenant.state.JoinTokenRecord;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Builds the console's reports on nodes, quotas, credentials and events. Thread-safe. */
public final class GatewayReports implements ConsoleReports {
    private final Registry registry;
    private final NodeViews views;
    private final Diagnoses diagnoses;
    private final QuotaUsage quotas;
    private final TrustPolicies policies;
    private final Supplier<List<CertificateInfo>> ownCertificates;
    private final XdsApi xds;
    private final Audit audit;
    private final AuditEvents events;
    private final Cluster cluster;

    /** @param ownCertificates supplies the certificates that the gateway presents on the node port */
    public GatewayReports(
            Registry registry,
            NodeViews views,
            Diagnoses diagnoses,
            QuotaUsage quotas,
            TrustPolicies policies,
            Supplier<List<CertificateInfo>> ownCertificates,
            XdsApi xds,
            Audit audit,
            AuditEvents events,
            Cluster cluster) {
        this.registry = registry;
        this.views = views;
        this.diagnoses = diagnoses;
        this.quotas = quotas;
        this.policies = policies;
        this.ownCertificates = ownCertificates;
        this.xds = xds;
        this.audit = audit;
        this.events = events;
        this.cluster = cluster;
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
            return nodeId(id).flatMap(state::node).map(node -> views.report(found.name(), state, node));
        });
    }

    private Optional<NamespaceRegistry> find(String namespace) {
        return NamespaceName.parse(namespace).flatMap(registry::find);
    }

    private static Optional<NodeId> nodeId(int id) {
        return id < 0 ? Optional.empty() : Optional.of(NodeId.of(id));
    }

    @Override
    public Diagnosis diagnosis(String namespace, int id) {
        return find(namespace)
                .flatMap(found -> nodeId(id).map(node -> diagnoses.of(found.name(), found.state(), node)))
                .orElse(Diagnosis.UNSEEN);
    }

    @Override
    public Optional<Problem> lastRefusal(JoinTokenRecord token) {
        return diagnoses.of(token);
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
        Stream<CertificateValidity> own = ownCertificates.get().stream().map(certificate -> validity("", certificate));
        Stream<CertificateValidity> authorities = policies.served().stream()
                .flatMap(namespace -> policies.authorities(namespace).stream()
                        .map(certificate -> validity(namespace.value(), certificate)));
        return Stream.concat(own, authorities)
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

    @Override
    public GatewayClusterView gatewayCluster() {
        return cluster.status().map(GatewayReports::view).orElse(GatewayClusterView.NONE);
    }

    private static GatewayClusterView view(ClusterStatus status) {
        List<GatewayMemberView> gateways = Stream.concat(
                        status.members().stream().map(member -> view(status, member, GatewayState.RUNNING)),
                        status.absent().stream()
                                .map(last -> view(
                                        status, last, last.isLeaving() ? GatewayState.STOPPED : GatewayState.LOST)))
                .toList();
        return new GatewayClusterView(gateways, status.unownedNamespaces(), status.warning());
    }

    private static GatewayMemberView view(ClusterStatus status, Member member, GatewayState state) {
        // A gateway's membership record disappears slightly before its slot claims.
        boolean isRunning = state == GatewayState.RUNNING;
        return new GatewayMemberView(
                member.id(),
                state,
                member.nodes(),
                member.console(),
                member.version(),
                member.since(),
                isRunning ? status.namespacesOf(member.id()) : List.of(),
                status.problemOf(member),
                member.id().equals(status.self()),
                isRunning ? OptionalLong.of(member.behind()) : OptionalLong.empty(),
                member.at());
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
