package io.rollcall.server.admin.node;

import com.google.common.hash.Hashing;
import io.rollcall.protocol.SupervisorStatus;
import io.rollcall.server.admin.view.NamespaceSummary;
import io.rollcall.server.admin.view.NodeRow;
import io.rollcall.server.admin.view.NodeView;
import io.rollcall.server.admin.viewer.Viewer;
import io.rollcall.server.admin.web.ActionForm;
import io.rollcall.server.admin.web.Formats;
import io.rollcall.text.ActionWarnings;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Describes what a {@link NodeAction} would do to the nodes that a user has selected. The description appears on the
 * action's confirmation page, and in the API's response to a dry run.
 */
final class NodeActionPreview {

    private static final String MAY_RETURN_AFTER_REVOCATION =
            "The machine of %s can still rejoin the cluster if it starts while the gateway is unreachable. To retire a"
                    + " member, also disable its service, and delete it from the cluster's own membership, as with 'etcdctl member remove'.";

    private static final String KEEPS_CLUSTER_CA =
            "If 'rollcall run' has given this cluster its own CA (rollcall-ca.pem), %s may have that CA's key, which still"
                    + " gives access to the servers. Rotating the namespace's CA does not change that. After a theft or a"
                    + " compromise, replace the cluster's CA (see docs/guides/servers.md#replace-the-ca).";

    private static final String RETIRES =
            "This retires %s, so the cluster's health no longer counts it. The cluster's own quorum still may.";

    private final NodeAction action;
    private final NamespaceSummary namespace;
    private final List<NodeRow> rows;
    private final boolean isManaged;
    private final List<String> consequences = new ArrayList<>();

    private NodeActionPreview(NodeAction action, NamespaceSummary namespace, List<NodeRow> rows, boolean isManaged) {
        this.action = action;
        this.namespace = namespace;
        this.rows = rows;
        this.isManaged = isManaged;
    }

    static ActionForm of(Viewer viewer, String namespace, NodeAction action, List<NodeRow> rows, Instant now) {
        List<String> usableTokens = new IdentityFacade(viewer.facade())
                .usableJoinTokens(namespace, now)
                .filter(id -> rows.stream()
                        .anyMatch(row ->
                                row.hasEnrollment(it -> id.equals(it.identity().joinToken()))))
                .toList();
        boolean isManaged = viewer.facade().managed(namespace).isPresent();
        return new NodeActionPreview(action, viewer.summary(namespace), rows, isManaged).form(usableTokens);
    }

    /** @param usableTokens the ids of the join tokens that have enrolled these nodes and can enroll others */
    private ActionForm form(List<String> usableTokens) {
        consequences.addAll(ActionWarnings.ofStopping(rows.stream()
                .filter(NodeRow::holdsLease)
                .map(NodeActionPreview::running)
                .toList()));
        describe(row -> !row.holdsLease() && rows.size() > 1, "There is no running session for %s.");
        switch (action) {
            case EVICT -> consequences.add(ActionWarnings.OF_EVICTION);
            case REVOKE -> describeRevocation(usableTokens);
            case REMOVE -> describeRemoval(usableTokens);
        }
        String verb = Formats.capitalized(action.name());
        String subject = rows.size() == 1 ? rows.getFirst().label() : rows.size() + " nodes";
        String question = verb + " " + subject + " of " + namespace.name() + "?";
        return new ActionForm(question, consequences, verb, "/namespaces/" + namespace.name()).withVersion(version());
    }

    private static ActionWarnings.RunningNode running(NodeRow row) {
        NodeView node = row.registration().orElseThrow();
        return new ActionWarnings.RunningNode(
                row.label(), node.leader(), node.details().metadata().containsKey(SupervisorStatus.ROLE_KEY));
    }

    private void describeRevocation(List<String> usableTokens) {
        describe(this::mayHaveDisk, RETIRES);
        consequences.add("Open connections to all gateways are closed within five seconds.");
        describe(this::mayHaveDisk, MAY_RETURN_AFTER_REVOCATION);
        describe(this::mayHaveClusterCa, KEEPS_CLUSTER_CA);
        consequences.add(
                isManaged
                        ? "The credentials stop working. The node stays listed, and its ID is blocked until you remove it."
                        : "The certificates with which it is connected to this gateway are blocked until you unblock them"
                                + " on the console's Security page. Other certificates still work, so also revoke the node at its CA.");
        usableTokens.forEach(id -> consequences.add("Join token " + id
                + " is still usable and is revoked too. Other nodes that it has enrolled keep their access."));
    }

    private void describeRemoval(List<String> usableTokens) {
        describe(row -> mayHaveDisk(row) && !row.isRevoked(), RETIRES);
        describe(
                row -> mayHaveDisk(row) && !row.isRevoked(),
                "The members of this cluster keep persistent data. If the machine of %s returns, it can rejoin the cluster with"
                        + " its old data. Unless that disk is destroyed, revoke the node "
                        + (isManaged ? "instead. A removed node can no longer be revoked." : "at its CA instead."));
        consequences.add(
                isManaged
                        ? "The credentials stop working, so the machine must enroll again to reach the gateway. Its ID becomes free for"
                                + " another machine, while peers still accept the old certificate until it expires."
                        : "The node is no longer listed, but can register again. To prevent that, revoke it at its CA.");
        describe(row -> mayHaveDisk(row) && row.isRevoked(), MAY_RETURN_AFTER_REVOCATION);
        describe(NodeRow::isRevoked, "This unblocks the ID of %s.");
        describe(
                row -> row.hasEnrollment(it -> it.identity().pod() != null),
                "A pod can enroll again with its service account token: %s.");
        usableTokens.forEach(
                id -> consequences.add("Join token " + id + " stays usable, so its holders can enroll again."));
    }

    /**
     * Returns whether the node may be a member with a disk. The registry records only whether the cluster has disks,
     * and not which nodes have one. In a cluster with disks, every node is therefore assumed to have one, unless it is
     * ephemeral or not leader-eligible.
     */
    private boolean mayHaveDisk(NodeRow row) {
        return namespace.hasDisks()
                && row.identity().nodeId().isPresent()
                && !row.hasEnrollment(it -> it.identity().ephemeral())
                && row.registration().map(node -> node.isLeaderEligible()).orElse(true);
    }

    /**
     * Returns whether the node may hold the key of the CA that {@code rollcall run} creates for a cluster. This is
     * assumed for every node of a cluster with disks. The role and metadata with which a node has registered cannot
     * prove that it lacks the key: a stopped node has no registration, and whoever has stolen a node's credentials can
     * register with any values.
     */
    private boolean mayHaveClusterCa(NodeRow row) {
        return namespace.hasDisks() && row.identity().nodeId().isPresent();
    }

    private void describe(Predicate<NodeRow> applies, String sentence) {
        String nodes = rows.stream().filter(applies).map(NodeRow::label).collect(Collectors.joining(", "));
        if (!nodes.isEmpty()) {
            consequences.add(sentence.formatted(nodes));
        }
    }

    /**
     * Returns a hash of the selected nodes' state, so that the form is refused if a node changes after the preview. The
     * hash includes the nodes' sessions only for an eviction. If it included them for a revocation, a node could make
     * the form fail every time by registering again and again.
     */
    private String version() {
        List<String> states = rows.stream()
                .map(row -> row.keyVersion() + (action == NodeAction.EVICT ? session(row) : ""))
                .toList();
        return Hashing.sha256().hashUnencodedChars(states.toString()).toString();
    }

    private static String session(NodeRow row) {
        return row.holdsLease()
                ? row.registration().orElseThrow().entry().session().toString()
                : "";
    }
}
