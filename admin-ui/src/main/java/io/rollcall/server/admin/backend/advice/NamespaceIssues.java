package io.rollcall.server.admin.backend.advice;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.rollcall.server.access.auth.LastRefusal;
import io.rollcall.server.admin.backend.NodeViews;
import io.rollcall.server.base.alarm.Alarm;
import io.rollcall.server.base.alarm.Alarm.AlarmType;
import io.rollcall.server.base.alarm.Alarms;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.base.identity.NodeId;
import io.rollcall.server.cluster.membership.LocalNetwork;
import io.rollcall.server.registry.BootstrapPolicy;
import io.rollcall.server.registry.Restored;
import io.rollcall.server.registry.StoreHealth;
import io.rollcall.server.registry.advice.ClusterIssues;
import io.rollcall.server.registry.advice.DuplicateAddresses;
import io.rollcall.server.registry.advice.Issue;
import io.rollcall.server.registry.advice.Severity;
import io.rollcall.server.registry.advice.UnreachableAddresses;
import io.rollcall.server.registry.health.ClusterHealth;
import io.rollcall.server.registry.health.NodeHealth;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * Finds a namespace's issues, which are the problems that the console shows with advice. They comprise the issues from
 * {@link ClusterIssues}, and further ones that are hidden from nodes. Finding them may require scanning every
 * node, so the result is cached for each snapshot of the namespace. Thread-safe.
 */
public final class NamespaceIssues {

    /**
     * How long a namespace's issues are cached while a node is not ready or is refused. In that situation, the advice
     * depends on the time, on refusals and on connections, which can all change while the namespace's state stays the
     * same.
     */
    private static final Duration MAX_ADVICE_AGE = Duration.ofSeconds(1);

    private final StoreHealth store;
    private final Alarms alarms;
    private final NodeDiagnoser diagnoser;
    private final NodeViews views;
    private final UnreachableAddresses addresses = new UnreachableAddresses(new LocalNetwork()::isRemote);

    /** Keys are weak and compared by identity, so an entry is dropped when its key is garbage collected. */
    private final Cache<ClusterHealth, CachedResult> cache =
            Caffeine.newBuilder().weakKeys().build();

    public NamespaceIssues(StoreHealth store, Alarms alarms, NodeDiagnoser diagnoser) {
        this.store = store;
        this.alarms = alarms;
        this.diagnoser = diagnoser;
        this.views = diagnoser.views();
    }

    /**
     * The values, apart from the cluster's health, on which a namespace's issues depend. Cached issues are recomputed
     * when one of these values changes.
     */
    private record Inputs(
            BootstrapPolicy policy,
            Optional<StoreHealth.Failure> storeFailure,
            List<Alarm> alarms,
            Set<NodeId> skewed,
            Set<NodeId> refused) {}

    private record CachedResult(Inputs inputs, List<Issue> issues, Instant expiresAt) {}

    /** Returns the issues, most severe first. */
    public List<Issue> of(NamespaceName name, ClusterHealth cluster) {
        Inputs inputs = new Inputs(
                views.policies().apply(name),
                store.failure(),
                alarms.forNamespace(Optional.of(name)),
                diagnoser.refusals().nodesWithClockSkew(name),
                diagnoser.refusals().nodesOf(name));
        Instant now = views.clock().instant();
        CachedResult cached = cache.getIfPresent(cluster);
        if (cached == null || !cached.inputs().equals(inputs) || now.isAfter(cached.expiresAt())) {
            cached = find(name, cluster, inputs, now);
            cache.put(cluster, cached);
        }
        return cached.issues();
    }

    /** Returns only the issues that explain why a cluster is down or degraded. The result is not cached. */
    public List<Issue> causesOf(NamespaceName name, ClusterHealth cluster) {
        return ofCluster(name, cluster, views.clock().instant()).stream()
                .filter(issue -> !issue.cause().equals(DuplicateAddresses.CAUSE))
                .filter(issue -> !issue.isRefusalOfUnknownCallers(cluster))
                .map(issue -> diagnoser.names().addTo(issue, name.value()))
                .toList();
    }

    /** Returns the issues for a node's page, whose commands name this node. The result is not cached. */
    public List<Issue> ofNode(NamespaceName name, ClusterHealth cluster, int id) {
        ClusterIssues rules = rules(name, cluster, views.clock().instant());
        List<Issue> issues = new ArrayList<>();
        cluster.awaited().filter(node -> node.id() == id).forEach(node -> issues.addAll(explain(node, rules)));
        issues.addAll(rules.ofFlapping(
                cluster.flapping().stream().filter(node -> node.id() == id).toList()));
        DuplicateAddresses.findFor(id, cluster.state()).ifPresent(issues::add);
        issues.addAll(addresses.findFor(id, cluster.state()));
        return issues.stream()
                .distinct()
                .map(issue -> diagnoser.names().addTo(issue, name.value()))
                .toList();
    }

    /** Returns one issue for nodes that are not ready for the same reason. The result is not cached. */
    public Issue ofNodes(NamespaceName name, ClusterHealth cluster, List<NodeHealth> nodes) {
        return diagnoser
                .names()
                .addTo(rules(name, cluster, views.clock().instant()).ofNodes(nodes), name.value());
    }

    /** Explains why a node is not ready. If the node only waits for others, the result describes those. */
    private List<Issue> explain(NodeHealth node, ClusterIssues rules) {
        Optional<Issue> refusal =
                refusedNodes(rules.namespace(), rules.cluster()).issueOf(node.id(), rules.severity());
        if (refusal.isPresent() && node.reason() != NodeHealth.Reason.REPORTED_FAILURE) {
            return List.of(refusal.get());
        }
        List<Issue> all = ofCluster(rules.namespace(), rules.cluster(), rules.now()).stream()
                .filter(issue -> !issue.nodes().isEmpty() && !issue.cause().equals(DuplicateAddresses.CAUSE))
                .toList();
        List<Issue> own = all.stream()
                .filter(issue -> issue.cause().equals(node.reason().code()))
                .toList();
        if (node.reason() == NodeHealth.Reason.NO_READY_MEMBER) {
            return own.isEmpty() ? all : own; // The advice names the node that this one waits for.
        }
        return node.reason().isAbsence() || !own.isEmpty() ? List.of(rules.ofNodes(List.of(node))) : all;
    }

    private ClusterIssues rules(NamespaceName name, ClusterHealth cluster, Instant now) {
        return new ClusterIssues(
                name,
                cluster,
                views.policies().apply(name),
                node -> views.leases().renewedAt(name, node, now),
                now);
    }

    private RefusedNodes refusedNodes(NamespaceName name, ClusterHealth cluster) {
        return new RefusedNodes(diagnoser, name, cluster, diagnoser.refusals().nodesOf(name));
    }

    /**
     * Returns the issues from {@link ClusterIssues}, plus issues about the nodes whose requests this gateway refuses. A
     * refused node also misses its heartbeats, but no second issue is reported for that.
     */
    private List<Issue> ofCluster(NamespaceName name, ClusterHealth cluster, Instant now) {
        ClusterIssues rules = rules(name, cluster, now);
        RefusedNodes refused = refusedNodes(name, cluster);
        List<Issue> issues = new ArrayList<>(refused.issues(rules.severity()));
        issues.addAll(rules.find(refused.ids()));
        return issues;
    }

    private CachedResult find(NamespaceName name, ClusterHealth cluster, Inputs inputs, Instant now) {
        List<Issue> issues = ofCluster(name, cluster, now);
        ofClockSkew(name, inputs.skewed()).ifPresent(issues::add);
        inputs.alarms().forEach(alarm -> issues.add(of(alarm, "")));
        inputs.storeFailure().map(NamespaceIssues::ofUnwritableStore).ifPresent(issues::add);
        issues.addAll(addresses.find(cluster.state()));
        issues.replaceAll(issue -> diagnoser.names().addTo(issue, name.value()));
        issues.sort(Comparator.comparing(Issue::severity));
        if (cluster.ready() < cluster.total()
                || cluster.state()
                        .bootstrap()
                        .restored()
                        .map(Restored::forgetAt)
                        .isPresent()
                || !inputs.refused().isEmpty()
                || !inputs.skewed().isEmpty()) {
            return new CachedResult(inputs, issues, now.plus(MAX_ADVICE_AGE));
        }
        return new CachedResult(inputs, issues, Instant.MAX);
    }

    /**
     * Returns a warning about nodes that cannot renew their credentials because of clock skew. It appears at the first
     * refused renewal, which by default is twelve hours before the credentials expire.
     */
    private Optional<Issue> ofClockSkew(NamespaceName name, Set<NodeId> skewed) {
        TreeMap<Integer, LastRefusal> byNode = new TreeMap<>();
        skewed.forEach(id -> diagnoser.clockSkew(name, id).ifPresent(refusal -> byNode.put(id.value(), refusal)));
        List<Integer> ids = List.copyOf(byNode.keySet());
        return Optional.ofNullable(byNode.firstEntry())
                .map(first -> new Issue(
                        Severity.WARNING,
                        "clock_skew",
                        "clock skew keeps " + Issue.naming(ids) + " from renewing credentials",
                        first.getValue().at(),
                        "a node cannot send heartbeats once its credentials have expired",
                        "on node " + first.getKey() + ", " + first.getValue().message(),
                        "",
                        ids,
                        ""));
    }

    /**
     * Converts an alarm to an issue. The issue's summary starts with {@code prefix}, which is either empty or a text
     * such as {@code "gateway: "}.
     */
    public static Issue of(Alarm alarm, String prefix) {
        AlarmType type = alarm.subject().type();
        boolean isWarning =
                type == AlarmType.EXPIRES_SOON || type == AlarmType.API_TOKENS || type == AlarmType.NODE_CREDENTIALS;
        return new Issue(
                isWarning ? Severity.WARNING : Severity.PROBLEM,
                type.name().toLowerCase(Locale.ROOT),
                prefix + alarm.problem(),
                alarm.since(),
                alarm.consequence(),
                alarm.remedy());
    }

    private static Issue ofUnwritableStore(StoreHealth.Failure failure) {
        return new Issue(
                Severity.PROBLEM,
                "store_unwritable",
                "changes cannot be stored",
                failure.since(),
                "registrations, removals and leader reports are refused; reads and heartbeats continue, and no leases expire in the meantime",
                failure.reason());
    }
}
