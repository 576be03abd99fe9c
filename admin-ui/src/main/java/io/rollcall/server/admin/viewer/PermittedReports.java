package io.rollcall.server.admin.viewer;

import io.rollcall.server.admin.ConsoleReports;
import io.rollcall.server.admin.view.Diagnosis;
import io.rollcall.server.admin.view.Diagnosis.Problem;
import io.rollcall.server.admin.view.EventQuery;
import io.rollcall.server.tenant.state.JoinTokenRecord;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Wraps {@link ConsoleReports} so that it returns reports only for the namespaces that the user may see. */
final class PermittedReports implements ConsoleReports {
    private final ConsoleReports gateway;
    private final RoleBindings access;

    PermittedReports(ConsoleReports gateway, RoleBindings access) {
        this.gateway = gateway;
        this.access = access;
    }

    @Override
    public List<QuotaReport> quotas(String namespace) {
        return access.canView(namespace) ? gateway.quotas(namespace) : List.of();
    }

    @Override
    public Optional<NodeReport> node(String namespace, int id) {
        return access.canView(namespace) ? gateway.node(namespace, id) : Optional.empty();
    }

    @Override
    public Diagnosis diagnosis(String namespace, int id) {
        return access.canView(namespace) ? gateway.diagnosis(namespace, id) : Diagnosis.UNSEEN;
    }

    @Override
    public Optional<Problem> lastRefusal(JoinTokenRecord token) {
        return access.canView(token.namespace().name()) ? gateway.lastRefusal(token) : Optional.empty();
    }

    /**
     * Returns the events of the user's namespaces. Events without a namespace may mention any tenant or contain an
     * unverified caller identity, so only users with access to all namespaces can see them.
     */
    @Override
    public EventPage events(EventQuery query) {
        if (access.canViewAll()) {
            return gateway.events(query);
        }
        EventPage page = gateway.events(query.within(access.namespaces().keySet()));
        return new EventPage(
                page.events().stream().map(GatewayEvent::redacted).toList(), page.hasOlder(), page.since());
    }

    /**
     * Returns empty unless the user has access to all namespaces. All tenants share the checkpoints, so their
     * number would reveal when other tenants are active.
     */
    @Override
    public Optional<String> auditHead() {
        return access.canViewAll() ? gateway.auditHead() : Optional.empty();
    }

    @Override
    public List<CertificateValidity> credentials() {
        return gateway.credentials().stream()
                .filter(credential -> access.canViewAll() || access.canView(credential.namespace()))
                .toList();
    }

    /**
     * Lists only the user's namespaces. The lag, the note and a gateway's problem concern other tenants too, so they
     * require access to all namespaces.
     */
    @Override
    public GatewayClusterView gatewayCluster() {
        GatewayClusterView cluster = gateway.gatewayCluster();
        return access.canViewAll()
                ? cluster
                : new GatewayClusterView(
                        cluster.gateways().stream().map(this::redacted).toList(),
                        visible(cluster.unownedNamespaces()),
                        "");
    }

    private GatewayMemberView redacted(GatewayMemberView member) {
        return new GatewayMemberView(
                member.id(),
                member.state(),
                member.nodeAddress(),
                member.consoleUrl(),
                member.version(),
                member.startedAt(),
                visible(member.ownedNamespaces()),
                "",
                member.isSelf(),
                OptionalLong.empty(),
                member.reportedAt());
    }

    private List<String> visible(List<String> namespaces) {
        return namespaces.stream().filter(access::canView).toList();
    }

    @Override
    public XdsReport xds(String namespace) {
        return access.canView(namespace) ? gateway.xds(namespace) : XdsReport.EMPTY;
    }

    /**
     * The gateway's counters cover all namespaces. For a user without access to all of them, this method counts
     * the recent events of the user's namespaces instead.
     */
    @Override
    public List<RefusalCount> refusals() {
        if (access.canViewAll()) {
            return gateway.refusals();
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
