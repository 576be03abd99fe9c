package io.rollcall.server.admin.overview;

import io.rollcall.net.Host;
import io.rollcall.server.admin.node.IdentityFacade;
import io.rollcall.server.admin.node.Machines;
import io.rollcall.server.admin.node.NodeFacade;
import io.rollcall.server.admin.view.IssueRow;
import io.rollcall.server.admin.view.NamespaceSummary;
import io.rollcall.server.admin.viewer.AdminFacade;
import io.rollcall.server.admin.web.Formats;
import io.rollcall.server.base.identity.IdentityName;
import io.rollcall.server.registry.advice.Issue;
import io.rollcall.server.registry.advice.Severity;
import io.rollcall.server.registry.health.Health;
import io.rollcall.server.registry.health.NodeHealth;
import io.rollcall.server.tenant.identity.EnrolledIdentity;
import io.rollcall.server.tenant.namespace.record.NamespaceRecord;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * Combines the silent nodes of one machine into one issue, so that a dead machine is not listed once per cluster.
 *
 * <pre>
 *   orders: node 2 (db-7) is silent                   db-7: 2 nodes are silent, in orders and queue
 *   queue:  nodes 1 (db-7) and 3 (db-9) are silent ─► queue: node 3 (db-9) is silent
 * </pre>
 *
 * <p>Nodes report their own machine names. Names therefore match only within one team, or among the namespaces without
 * a team, so that a tenant cannot attach its nodes to another team's issue. Only silent nodes are examined.
 */
final class SilentMachines {
    private static final String CAUSE = NodeHealth.Reason.NO_HEARTBEATS.code();

    /** If a cluster has more silent nodes than this, one machine is unlikely to be the cause, and none is examined. */
    private static final int MAX_NODES = 64;

    private final List<Cluster> clusters = new ArrayList<>();
    private final Map<MachineKey, List<SilentNode>> byMachine = new LinkedHashMap<>();

    /** @param team the team's ID, or empty for the namespaces without a team */
    private record MachineKey(Optional<String> team, String name) {}

    private record Cluster(NamespaceSummary namespace, Issue issue, List<NodeHealth> silent) {}

    private record SilentNode(Cluster cluster, NodeHealth health, String machine) {
        String namespace() {
            return cluster.namespace().name();
        }
    }

    /**
     * Takes an issue of one of the user's namespaces if it is about silent nodes. Returns whether it took the issue.
     */
    boolean offer(AdminFacade facade, NamespaceSummary namespace, Issue issue) {
        if (!issue.cause().equals(CAUSE) || hasRefusedNodes(namespace)) {
            return false;
        }
        List<NodeHealth> silent = namespace
                .cluster()
                .awaited()
                .filter(node -> node.reason() == NodeHealth.Reason.NO_HEARTBEATS)
                .limit(MAX_NODES + 1)
                .toList();
        if (silent.size() > MAX_NODES) {
            return false;
        }
        Cluster cluster = new Cluster(namespace, issue, silent);
        clusters.add(cluster);
        Optional<String> team = facade.record(namespace.name()).map(NamespaceRecord::team);
        for (NodeHealth node : silent) {
            machineOf(facade, namespace, node)
                    .ifPresent(name -> byMachine
                            .computeIfAbsent(
                                    new MachineKey(team, name.toLowerCase(Locale.ROOT)), _ -> new ArrayList<>())
                            .add(new SilentNode(cluster, node, name)));
        }
        return true;
    }

    /** A node that the gateway refuses is silent too, but its machine is running. */
    private static boolean hasRefusedNodes(NamespaceSummary namespace) {
        return namespace.issues().stream()
                .anyMatch(issue ->
                        issue.cause().equals("refused") && !issue.isRefusalOfUnknownCallers(namespace.cluster()));
    }

    /**
     * Returns the name with which the node enrolled, or else the host that it advertises. Returns empty for a pod and
     * for a loopback address, because unrelated nodes share such names.
     */
    private static Optional<String> machineOf(AdminFacade facade, NamespaceSummary namespace, NodeHealth node) {
        if (namespace.cluster().machine(node.id()).pod().isPresent()) {
            return Optional.empty();
        }
        return new IdentityFacade(facade)
                .find(namespace.name(), IdentityName.node(node.id()))
                .map(EnrolledIdentity::machineName)
                .or(() ->
                        Optional.of(Machines.host(node.address())).filter(it -> !it.isEmpty() && !Host.isLoopback(it)));
    }

    /** Returns one row for each machine with several silent nodes, and one for each cluster's other silent nodes. */
    List<IssueRow> rows(AdminFacade facade) {
        List<IssueRow> rows = new ArrayList<>();
        Map<String, List<NodeHealth>> explained = new HashMap<>();
        for (List<SilentNode> nodes : byMachine.values()) {
            if (deservesRow(nodes)) {
                rows.add(rowOf(nodes));
                nodes.forEach(node -> explained
                        .computeIfAbsent(node.namespace(), _ -> new ArrayList<>())
                        .add(node.health()));
            }
        }
        for (Cluster cluster : clusters) {
            NamespaceSummary namespace = cluster.namespace();
            List<NodeHealth> others = new ArrayList<>(cluster.silent());
            if (!others.removeAll(explained.getOrDefault(namespace.name(), List.of()))) {
                rows.add(new IssueRow(cluster.issue(), List.of(namespace)));
            } else if (!others.isEmpty()) {
                rows.add(new IssueRow(new NodeFacade(facade).issueOf(namespace, others), List.of(namespace)));
            }
        }
        return rows;
    }

    /** A cluster that has lost several machines keeps its single row, unless those machines affect other clusters. */
    private static boolean deservesRow(List<SilentNode> nodes) {
        SilentNode first = nodes.getFirst();
        return nodes.stream().anyMatch(node -> !node.namespace().equals(first.namespace()))
                || (nodes.size() > 1 && nodes.size() == first.cluster().silent().size());
    }

    private static IssueRow rowOf(List<SilentNode> nodes) {
        Map<String, NamespaceSummary> byName = new LinkedHashMap<>();
        nodes.forEach(node -> byName.put(node.namespace(), node.cluster().namespace()));
        List<NamespaceSummary> affected = byName.values().stream()
                .sorted(Comparator.comparing(NamespaceSummary::health))
                .toList();
        SilentNode first = nodes.stream()
                .filter(node -> node.namespace().equals(affected.getFirst().name()))
                .findFirst()
                .orElseThrow();
        Issue issue = new Issue(
                affected.getFirst().health() == Health.DOWN ? Severity.PROBLEM : Severity.WARNING,
                CAUSE,
                Formats.number(nodes.size()) + " nodes on this machine stopped sending heartbeats",
                Collections.min(
                        nodes.stream().map(node -> node.health().since()).toList()),
                "the listed clusters have lost these nodes, unless only the machine's connection to the gateway is broken",
                "check the machine and its network path to the gateway; start a node only if it has stopped, because"
                        + " running nodes reconnect; if the machine is lost, follow the advice on each cluster's page",
                "",
                List.of(first.health().id()),
                "");
        return new IssueRow(issue, affected, Optional.of(first.machine()));
    }
}
