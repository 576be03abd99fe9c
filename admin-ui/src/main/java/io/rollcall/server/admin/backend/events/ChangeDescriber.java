package io.rollcall.server.admin.backend.events;

import io.rollcall.server.admin.view.GatewayEvent.EpochMark;
import io.rollcall.server.registry.advice.Severity;
import io.rollcall.text.Printable;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Produces English sentences that describe the registry changes in one audit event. The input is the {@code changes}
 * field of its record.
 */
final class ChangeDescriber {
    /**
     * The value to pass as the method name for a RegisterNode call that did not start a new session, for example
     * because the node only changed its metadata. Such a call is described as an update instead of a registration.
     */
    static final String UPDATE = "repeated RegisterNode";

    /**
     * The maximum number of node IDs that a sentence lists. If a change affects more nodes than this, the sentence
     * gives only the number of nodes, such as "40 nodes".
     */
    private static final int MAX_LISTED_NODES = 5;

    /** The methods whose changes show a node as failed or suspected only because it already was. */
    private static final Set<String> REPEAT_EARLIER_STATUS =
            Set.of("RecordSuccessor", "ExcuseEarlierRuns", "RecordLastUpdate", "RecordProbes", "RequestEpoch");

    private final String method;
    private final List<Map<?, ?>> changes;
    private final List<Clause> clauses;

    /**
     * A statement about some nodes or about the whole cluster.
     *
     * @param nodes the IDs of the nodes that are the subject, or empty if the subject is the cluster
     * @param predicate the rest of the statement in the past tense, such as "became the leader"
     */
    private record Clause(List<Integer> nodes, String predicate) {
        static Clause ofNode(@Nullable Object node, String predicate) {
            return new Clause(List.of(Integer.valueOf(String.valueOf(node))), predicate);
        }

        static Clause ofCluster(String predicate) {
            return new Clause(List.of(), predicate);
        }

        String text(OptionalInt focus) {
            if (nodes.size() <= 1) {
                return (nodes.isEmpty() ? "the cluster" : "node " + nodes.getFirst()) + " " + predicate;
            }
            // The subject is plural, so change "was" to "were". All other past-tense verbs are the same in the singular
            // and plural.
            return pluralSubject(focus) + " " + predicate.replace("was ", "were ");
        }

        private String pluralSubject(OptionalInt focus) {
            if (nodes.size() <= MAX_LISTED_NODES) {
                return "nodes " + enumerate(nodes.stream().map(String::valueOf).toList());
            }
            return focus.isPresent() && nodes.contains(focus.getAsInt())
                    ? "node " + focus.getAsInt() + " and " + (nodes.size() - 1) + " other nodes"
                    : nodes.size() + " nodes";
        }
    }

    /**
     * @param method the name of the gRPC method or other command that caused the changes, or empty if it is unknown
     * @param changes one map of fields for each change, in order
     */
    ChangeDescriber(String method, List<?> changes) {
        this.method = method;
        this.changes =
                changes.stream().<Map<?, ?>>map(change -> (Map<?, ?>) change).toList();
        this.clauses =
                this.changes.stream().map(change -> clause(method, change)).toList();
    }

    private ChangeDescriber(ChangeDescriber original, List<Clause> clauses) {
        this.method = original.method;
        this.changes = original.changes;
        this.clauses = clauses;
    }

    /**
     * Adds the statement that a node has requested the CA that {@code rollcall run} created for its cluster. The
     * statement must be added separately, because it cannot be derived from the registry changes in the audit record.
     */
    ChangeDescriber withCaRequestOf(@Nullable Object node) {
        return with(Clause.ofNode(node, "requested the cluster's CA"));
    }

    /** Adds a node's own explanation of why it is not ready, such as the output of a failed check (H2). */
    ChangeDescriber withExplanationOf(@Nullable Object node, String explanation) {
        return with(Clause.ofNode(node, "reported " + Printable.quotation(explanation)));
    }

    private ChangeDescriber with(Clause clause) {
        List<Clause> all = new ArrayList<>(clauses);
        all.add(clause);
        return new ChangeDescriber(this, all);
    }

    /** Returns the IDs of all nodes that the sentences are about, in ascending order. */
    List<Integer> nodes() {
        return clauses.stream()
                .flatMap(clause -> clause.nodes().stream())
                .distinct()
                .sorted()
                .toList();
    }

    /** Returns the severity of the worst change, or empty if all changes are routine. */
    Optional<Severity> severity() {
        if (REPEAT_EARLIER_STATUS.contains(method) || changes.stream().anyMatch(it -> isLateExit(method, it))) {
            return Optional.empty();
        }
        if (changes.stream().anyMatch(fields -> hasFailed(fields) || fields.containsKey("conflict_with"))) {
            return Optional.of(Severity.PROBLEM);
        }
        boolean isWarning = changes.stream()
                .anyMatch(fields -> "suspected".equals(fields.get("status"))
                        || (method.equals("ReportReady") && fields.containsKey("unready")));
        return isWarning ? Optional.of(Severity.WARNING) : Optional.empty();
    }

    /** A node's own report ends a session as removed, so any other reason shows that the session had ended before. */
    private static boolean isLateExit(String method, Map<?, ?> fields) {
        return (method.equals("RemoveNode") || method.equals("ReportExit"))
                && (fields.get("ended") instanceof String reason)
                && (reason.equals("expired") || reason.equals("replaced"));
    }

    private static boolean hasFailed(Map<?, ?> fields) {
        return "failed".equals(fields.get("status"));
    }

    /**
     * Returns the epoch of the changes. If they span two epochs, this is the later one, unless a node's failure has
     * ended the earlier one. That failure must be listed with the run that it ended.
     */
    Optional<EpochMark> epoch() {
        Map<?, ?> deciding =
                changes.stream().filter(ChangeDescriber::hasFailed).findFirst().orElse(changes.getLast());
        if (!(deciding.get("epoch") instanceof Number epoch)) {
            return Optional.empty();
        }
        List<Map<?, ?>> inEpoch = changes.stream()
                .filter(fields -> epoch.equals(fields.get("epoch")))
                .toList();
        Optional<String> run = inEpoch.stream()
                .filter(fields -> fields.containsKey("run"))
                .map(fields -> String.valueOf(fields.get("run")))
                .findFirst();
        boolean isStart = inEpoch.stream()
                .anyMatch(fields -> fields.containsKey("bootstrap_node")
                        && precaution(method, fields).isEmpty()
                        && (method.equals("RecoverCluster") || !Boolean.TRUE.equals(fields.get("confirmed"))));
        return Optional.of(new EpochMark(epoch.longValue(), run, isStart));
    }

    /** Returns one sentence for each change. */
    List<String> descriptions() {
        return clauses.stream().map(clause -> clause.text(OptionalInt.empty())).toList();
    }

    /**
     * Returns a single sentence that summarizes all changes, such as "node 3 registered and became the leader". Nodes
     * that had the same change are listed together.
     *
     * @param focus a node that the sentence always names. If too many nodes had the same change to list them all, the
     *     sentence names this node and gives only the number of the others.
     */
    String summary(OptionalInt focus) {
        Map<String, List<Integer>> nodesByPredicate = new LinkedHashMap<>();
        for (Clause clause : clauses) {
            nodesByPredicate
                    .computeIfAbsent(clause.predicate(), _ -> new ArrayList<>())
                    .addAll(clause.nodes());
        }
        Map<List<Integer>, List<String>> predicatesByNodes = new LinkedHashMap<>();
        nodesByPredicate.forEach((predicate, nodes) -> predicatesByNodes
                .computeIfAbsent(nodes.stream().distinct().toList(), _ -> new ArrayList<>())
                .add(predicate));
        return predicatesByNodes.entrySet().stream()
                .map(entry -> new Clause(entry.getKey(), enumerate(entry.getValue())).text(focus))
                .collect(Collectors.joining("; "));
    }

    /** Joins items as in "a, b and c". */
    private static String enumerate(List<String> items) {
        int last = items.size() - 1;
        return last == 0 ? items.getFirst() : String.join(", ", items.subList(0, last)) + " and " + items.get(last);
    }

    private static Clause clause(String method, Map<?, ?> fields) {
        if (fields.containsKey("node")) {
            return Clause.ofNode(fields.get("node"), statusChange(method, fields));
        }
        return fields.containsKey("term") ? leader(method, fields) : bootstrap(method, fields);
    }

    private static String statusChange(String method, Map<?, ?> fields) {
        if (method.equals("ReportReady")) {
            return fields.containsKey("unready") ? "became unready" : "became ready";
        }
        if (method.equals("ChangeLeaseTimings")) {
            return "got a new heartbeat interval or timeout";
        }
        if (method.equals("RecordSuccessor")) {
            return fields.containsKey("has_successor") ? "was replaced" : "took over from a failed node";
        }
        if (method.equals("ExcuseEarlierRuns")) {
            return "stopped counting as missing, because a later run had finished";
        }
        if (method.equals("RecordProbes")) {
            return "was no longer probed, because a waiting node had its port";
        }
        if (isLateExit(method, fields)) {
            return "exited after the end of an earlier session";
        }
        if ("reset".equals(fields.get("ended"))) {
            return "was dropped and had to register again";
        }
        if (method.equals("RequestEpoch")) {
            return "was found to have stopped serving";
        }
        if (method.equals("ReportKilled")) {
            return "was found to have been killed";
        }
        if (method.equals("ReportExit") && !fields.containsKey("failure")) {
            return "exited";
        }
        String status = String.valueOf(fields.get("status"));
        if (method.equals("RecordLastUpdate") || (method.equals(UPDATE) && status.equals("active"))) {
            return "updated its registration";
        }
        return switch (status) {
            case "active" -> method.equals("RegisterNode") ? registration(fields) : "resumed sending heartbeats";
            case "suspected" -> "was suspected (missed heartbeats)";
            case "failed" ->
                fields.get("failure") instanceof String failure
                        ? "failed, and reported " + Printable.quotation(failure)
                        : "failed (lease expired)";
            case "removed" -> method.equals("RemoveNode") ? "was deregistered" : "was dropped from the node list";
            default -> "became " + status;
        };
    }

    private static String registration(Map<?, ?> fields) {
        boolean isJoining = fields.containsKey("joining");
        if (fields.containsKey("leader_ineligible")) {
            return isJoining ? "registered as joining (not leader-eligible)" : "registered (not leader-eligible)";
        }
        return isJoining ? "registered as joining" : "registered";
    }

    private static Clause leader(String method, Map<?, ?> fields) {
        if (method.equals("ClearLeader")) {
            return Clause.ofCluster("had its leader and term cleared");
        }
        if (method.equals("ClearConflict") && fields.containsKey("leader")) {
            return Clause.ofNode(fields.get("leader"), "remained the leader when the conflict ended");
        }
        String term = String.valueOf(fields.get("term"));
        String inTerm = term.equals("0") ? "" : " in term " + term;
        if (fields.containsKey("conflict_with")) {
            return Clause.ofNode(fields.get("conflict_with"), "was reported as a second leader" + inTerm);
        }
        return fields.containsKey("leader")
                ? Clause.ofNode(fields.get("leader"), "became the leader" + inTerm)
                : Clause.ofCluster("was left without a leader" + inTerm);
    }

    /** Describes a change that leaves the grant as it is, and only affects whether there can be another one. */
    private static Optional<Clause> precaution(String method, Map<?, ?> fields) {
        return switch (method) {
            case "RecordGrantReceipt" ->
                Optional.of(Clause.ofNode(fields.get("bootstrap_node"), "acknowledged its bootstrap grant"));
            case "RecordProbes" ->
                Optional.of(Clause.ofCluster("had an expired member that still accepted connections"));
            case "UpdateRestored", "MarkRolledBack" -> Optional.of(Clause.ofCluster(restoreState(fields)));
            case "RecordRestoreOutlook" -> Optional.of(Clause.ofCluster("was still waiting after a restore"));
            case "RecordLaterEpoch" ->
                Optional.of(Clause.ofCluster("refused a member of the later epoch " + fields.get("later_epoch")));
            default -> Optional.empty();
        };
    }

    private static String restoreState(Map<?, ?> fields) {
        if (fields.containsKey("refused_nodes")) {
            return (Boolean.TRUE.equals(fields.get("awaits_members")) ? "had" : "waited only for its")
                    + " refused nodes after a restore, with the IDs " + fields.get("refused_nodes");
        }
        return Boolean.TRUE.equals(fields.get("awaits_members"))
                ? "was restored, and waited for its members"
                : "stopped waiting for its members after a restore";
    }

    private static Clause bootstrap(String method, Map<?, ?> fields) {
        String epoch =
                "epoch " + fields.get("epoch") + (fields.containsKey("run") ? " (run " + fields.get("run") + ")" : "");
        Optional<Clause> precaution = precaution(method, fields);
        if (precaution.isPresent()) {
            return precaution.get();
        }
        // A registration records a list of members in a separate change, after any other change of the bootstrap state.
        if (fields.containsKey("listed_members") && (method.equals("RegisterNode") || method.equals(UPDATE))) {
            return Clause.ofCluster("listed the members " + fields.get("listed_members") + " in " + epoch);
        }
        boolean isConfirmed = Boolean.TRUE.equals(fields.get("confirmed"));
        if (!fields.containsKey("bootstrap_node")) {
            if (isConfirmed) {
                return Clause.ofCluster(
                        "was adopted from a returning member of " + epoch + ", which voided any bootstrap grant");
            }
            String cause = method.equals("RequestEpoch") ? "had no ready member left and " : "";
            return Clause.ofCluster((method.equals("ResetBootstrap") ? "was reset and " : cause)
                    + "began waiting for a bootstrap node in " + epoch);
        }
        if (method.equals("RecoverCluster")) {
            return Clause.ofNode(
                    fields.get("bootstrap_node"), "began to form the cluster again from its data, in " + epoch);
        }
        return isConfirmed
                ? Clause.ofCluster("was bootstrapped in " + epoch)
                : Clause.ofNode(fields.get("bootstrap_node"), "was chosen as the bootstrap node for " + epoch);
    }
}
