package io.rollcall.server.admin.backend.advice;

import io.rollcall.server.access.auth.LastRefusal;
import io.rollcall.server.access.cert.HandshakeFailure.Reason;
import io.rollcall.server.admin.view.Diagnosis.Problem;
import io.rollcall.server.base.error.Refusal;
import io.rollcall.server.base.identity.Caller.NodeCaller;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.base.identity.NodeId;
import io.rollcall.server.registry.Node;
import io.rollcall.server.registry.NodeStatus;
import io.rollcall.server.registry.RestoreTimers;
import io.rollcall.server.registry.advice.Issue;
import io.rollcall.server.registry.advice.Severity;
import io.rollcall.server.registry.health.ClusterHealth;
import io.rollcall.server.registry.health.NodeHealth;
import io.rollcall.server.tenant.enroll.EnrollmentRefusedException;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Finds the nodes that are missing from a cluster because this gateway refuses them, and groups them by the cause. */
final class RefusedNodes {

    /**
     * The refusal reasons that result from an administrator revoking a node or blocking its certificate. These refusals
     * are intended, so they are reported as an issue only while the cluster still expects the node.
     */
    private static final Set<Enum<?>> INTENDED = Set.of(
            Reason.KEY_REVOKED,
            Reason.CERTIFICATE_REVOKED,
            Reason.CERTIFICATE_BLOCKED,
            Refusal.CREDENTIAL_REVOKED,
            EnrollmentRefusedException.Reason.IDENTITY_REVOKED);

    private static final Set<Enum<?>> OTHER_KEY = Set.of(Reason.KEY_NOT_ENROLLED, Reason.KEY_SUPERSEDED);

    private final NodeDiagnoser diagnoser;
    private final NamespaceName namespace;
    private final ClusterHealth cluster;
    private final Map<Integer, Finding> byNode = new TreeMap<>();

    /**
     * The reason why the gateway refuses one node.
     *
     * @param summary the summary of the issue to report, with {@code %s} as a placeholder for the affected nodes
     * @param source the refused caller's address, if the caller's key is not the one enrolled for this node ID;
     *     otherwise empty
     */
    private record Finding(int node, Enum<?> cause, String summary, Instant since, String source) {}

    /** @param refused the nodes that this gateway has recently refused; some of them may have recovered since */
    RefusedNodes(NodeDiagnoser diagnoser, NamespaceName namespace, ClusterHealth cluster, Set<NodeId> refused) {
        this.diagnoser = diagnoser;
        this.namespace = namespace;
        this.cluster = cluster;
        refused.forEach(this::addRefusal);
        cluster.notReady()
                .filter(node -> node.reason() == NodeHealth.Reason.NO_HEARTBEATS)
                .forEach(this::addLikelyCause);
    }

    private void addRefusal(NodeId id) {
        Optional<Node> listed = cluster.state().node(id);
        if (listed.filter(node -> node.status() == NodeStatus.ACTIVE).isPresent()) {
            return;
        }
        Optional<Instant> absentSince = cluster.node(id.value()).map(NodeHealth::since);
        diagnoser
                .unresolved(namespace, id, listed)
                // Skip the refusal of a certificate that names this node, but is not known to come from one of the
                // namespace's CAs. Anyone can create such a certificate, so the caller may not be the node.
                .filter(refusal -> refusal.evidence() != LastRefusal.Evidence.CLAIMED)
                .filter(refusal -> absentSince.isPresent() || !INTENDED.contains(refusal.cause()))
                .filter(refusal -> !isExplainedByRestore(id, refusal))
                .map(refusal -> new Finding(
                        id.value(),
                        refusal.cause(),
                        "the gateway refuses %s: " + refusal.cause().name() + origin(id, refusal.cause()),
                        absentSince.orElse(refusal.at()),
                        OTHER_KEY.contains(refusal.cause()) ? refusal.address() : ""))
                .ifPresent(finding -> byNode.put(id.value(), finding));
    }

    /** The issue about a restore covers the nodes that wait for it, and the refused ones that have stopped trying. */
    private boolean isExplainedByRestore(NodeId id, LastRefusal refusal) {
        if (refusal.cause() == Refusal.AWAITING_MEMBERS) {
            return cluster.hasUnlistedWaitingNode();
        }
        boolean hasStopped = refusal.at()
                .plus(RestoreTimers.MAX_RETRY_DELAY)
                .isBefore(diagnoser.views().clock().instant());
        return hasStopped
                && cluster.state()
                        .bootstrap()
                        .restored()
                        .filter(restored -> restored.forgetAt() != null)
                        .filter(restored -> restored.refusedIds().contains(id.value()))
                        .isPresent();
    }

    private void addLikelyCause(NodeHealth node) {
        diagnoser
                .views()
                .credentials()
                .likelyCause(namespace, NodeId.of(node.id()))
                .map(cause -> new Finding(
                        node.id(),
                        cause.reason(),
                        "%s stopped sending heartbeats; likely cause: " + cause.label()
                                + origin(NodeId.of(node.id()), cause.reason()),
                        node.since(),
                        ""))
                .ifPresent(finding -> byNode.put(node.id(), finding));
    }

    /**
     * Returns a suffix for the issue's summary if the node's credentials have expired because of clock skew, or else an
     * empty string. Nodes with the same summary are grouped under one remedy, so the suffix separates the nodes whose
     * clocks need fixing from those whose credentials expired for other reasons.
     */
    private String origin(NodeId id, Enum<?> cause) {
        return diagnoser.isDueToClockSkew(namespace, id, cause) ? ", because of clock skew" : "";
    }

    Set<Integer> ids() {
        return byNode.keySet();
    }

    List<Issue> issues(Severity severity) {
        return byNode.values().stream()
                .collect(Collectors.groupingBy(Finding::summary, TreeMap::new, Collectors.toList()))
                .values()
                .stream()
                .map(findings -> issue(severity, findings))
                .toList();
    }

    Optional<Issue> issueOf(int id, Severity severity) {
        return Optional.ofNullable(byNode.get(id)).map(finding -> issue(severity, List.of(finding)));
    }

    /** Creates one issue from findings that all have the same summary. */
    private Issue issue(Severity severity, List<Finding> findings) {
        List<Integer> ids = findings.stream().map(Finding::node).toList();
        // A caller whose key is not the one enrolled for this node ID may be a different machine, so identify it by its
        // address. The machine name that belongs to the ID would send the operator to the wrong machine.
        String source = findings.getFirst().source().replaceFirst(":\\d+$", "");
        String others = ids.size() > 1 ? ", and " + (ids.size() - 1) + " more" : "";
        String subject = source.isEmpty() ? Issue.naming(ids) : "ID " + ids.getFirst() + " from " + source + others;
        return new Issue(
                severity,
                "refused",
                findings.getFirst().summary().formatted(subject),
                findings.stream()
                        .map(Finding::since)
                        .min(Comparator.naturalOrder())
                        .orElseThrow(),
                "a refused node may keep running, but other nodes cannot find it; 'rollcall doctor --credentials DIR' on its machine confirms the cause",
                remedy(ids, findings.getFirst().cause()),
                "",
                ids,
                "");
    }

    /** A single node gets the remedy from its own page. For several nodes, the commands have a placeholder. */
    private String remedy(List<Integer> ids, Enum<?> cause) {
        NodeId first = NodeId.of(ids.getFirst());
        if (ids.size() == 1) {
            return diagnoser
                    .of(namespace, cluster.state(), first)
                    .problem()
                    .map(Problem::remedy)
                    .orElse(RefusalAdvice.DOCTOR);
        }
        String remedy = diagnoser.remedyWithPlaceholders(new NodeCaller(namespace, first), cause);
        return RefusalAdvice.forCaller(remedy, namespace.value(), OptionalInt.empty()) + Issue.listing(ids);
    }
}
