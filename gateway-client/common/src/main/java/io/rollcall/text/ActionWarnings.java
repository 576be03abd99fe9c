package io.rollcall.text;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The warnings that the console and the command line show before a destructive action, such as an eviction or a reset.
 */
public final class ActionWarnings {

    public static final String OF_EVICTION =
            "An evicted node is no longer registered, but keeps its credentials and can register again. To prevent that, revoke it instead.";

    public static final String INSTEAD_OF_A_RESET =
            "start the members that have the cluster's data; if they use 'rollcall run' and too few are left, read 'rollcall volume recover --help'";

    public static final List<String> OF_CLEARING_THE_LEADER = List.of(
            "The next leader report is accepted with any term or without one, even if it is outdated.",
            "The cluster keeps running in its epoch, but has no listed leader until a node reports one. A torchrun job restarts its workers.",
            "First stop or revoke the node that reported the wrong term, or it may report that term again.");

    public static final List<String> OF_DELETING_A_NAMESPACE = List.of(
            "All nodes are disconnected. A managed namespace's CA, join tokens and enrolled identities are deleted, so its credentials stop working.",
            "Its nodes, term, bootstrap state, incidents, runs, certificate blocks and settings are deleted. This cannot be undone.",
            "Accounts and API tokens lose their roles in the namespace, and those users are signed out. OIDC role mappings are part of"
                    + " the configuration: remove them there, or they apply to the next namespace of this name."
                    + " Roles in a team stay.",
            "The audit records are kept, and only users with a role in all namespaces can see them.");

    public static final List<String> OF_DELETING_A_TEAM = List.of(
            "All roles in the team end, and its API tokens stop working. This cannot be undone.",
            "Its prefix is no longer reserved. A new team of the same name inherits nothing.");

    public static final String OF_FORCING_A_ROTATION =
            "Until an outdated node has renewed, its connections with other nodes may fail.";

    public static final String OF_CHANGING_A_KUBERNETES_RULE =
            "Removing or changing a Kubernetes rule does not stop the pods that have enrolled. Pods that no longer match cannot"
                    + " renew, but their credentials work until they expire. To end their access now, revoke their nodes.";

    /** A node that holds a lease. The label is a text such as {@code node/3 (gpu-17)}. */
    public record RunningNode(String label, boolean isLeader, boolean isSupervised) {}

    public static final String OF_REVOKING_AN_API_TOKEN =
            "Every program and every admin.json that uses this token stops working immediately. This cannot be undone.";

    public static final String OF_REMAINING_CREDENTIALS =
            "If the token has leaked, revoke those that you do not recognize. Revoking a node stops it, and it may be a running member.";

    public static final String OF_A_CENTRAL_TOKEN =
            "This token could also change a namespace's Kubernetes rule or external CA. If it has leaked, look for configure-namespace and create-namespace in the audit log.";

    private ActionWarnings() {}

    /** Returns the warning to show before an administrator revokes a personal token of an OIDC user. */
    public static String ofSigningOut(String user) {
        return "This also ends all sessions and all other personal tokens of " + user
                + ", who could otherwise create a new token. The user can sign in again.";
    }

    /** Returns the warnings to show before an action that ends the sessions of these nodes, such as an eviction. */
    public static List<String> ofStopping(List<RunningNode> nodes) {
        return Stream.of(
                        naming(
                                nodes,
                                _ -> true,
                                "This stops %s. A stopped member can still count toward the quorum, so check that the others keep a majority."
                                        + " A member that cannot reach the gateway keeps running."),
                        naming(
                                nodes,
                                RunningNode::isLeader,
                                "The leader is %s. No leader is listed until the cluster reports a new one."),
                        naming(
                                nodes,
                                RunningNode::isSupervised,
                                "'rollcall run' stops the server of %s, and keeps the data."))
                .flatMap(Optional::stream)
                .toList();
    }

    private static Optional<String> naming(List<RunningNode> nodes, Predicate<RunningNode> applies, String sentence) {
        List<String> labels =
                nodes.stream().filter(applies).map(RunningNode::label).toList();
        return labels.isEmpty() ? Optional.empty() : Optional.of(sentence.formatted(String.join(", ", labels)));
    }

    /**
     * Describes the reset of a cluster.
     *
     * @param epoch the epoch that ends
     * @param running the number of nodes that hold a lease
     */
    public static List<String> ofReset(long epoch, int running) {
        List<String> sentences = new ArrayList<>(List.of(
                "The next node that registers bootstraps a new cluster in epoch " + (epoch + 1) + ".",
                "Members of the old cluster are refused until they leave it, even if they are stopped now. Data that the old cluster committed may be lost.",
                "To keep that data, do not reset the cluster, but " + INSTEAD_OF_A_RESET + ".",
                "The leader and term are cleared. This cannot be undone."));
        if (running > 0) {
            sentences.add((running == 1 ? "1 node is" : running + " nodes are")
                    + " running. Members stop, and other nodes register again.");
            sentences.add("Each member that runs under 'rollcall run' stops its server, and keeps its data.");
        }
        return sentences;
    }
}
