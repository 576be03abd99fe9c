package io.rollcall.server.admin.backend.events;

import io.rollcall.server.registry.ChangeCause;
import io.rollcall.server.registry.advice.Severity;
import io.rollcall.text.Printable;
import java.util.EnumSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * One change to the registry, and the words for it.
 *
 * @param fields the change in the form of {@code ChangeFields}
 */
record DescribedChange(ChangeCause cause, Map<?, ?> fields) {
    private static final String CLEARED = "had its leader and term cleared";
    private static final String DROPPED = "was dropped and had to register again";

    /** The causes that show a node as failed or suspected only because it already was. */
    private static final Set<ChangeCause> REPEAT_STATUS = EnumSet.of(
            ChangeCause.SUCCESSION,
            ChangeCause.LATER_RUN,
            ChangeCause.LAST_UPDATE,
            ChangeCause.PROBE_REPORT,
            ChangeCause.EPOCH_REQUEST);

    /** The causes that may show a grant which was made earlier. */
    private static final Set<ChangeCause> REPEAT_GRANT = EnumSet.of(
            ChangeCause.GRANT_RECEIPT,
            ChangeCause.PROBE_REPORT,
            ChangeCause.LATER_EPOCH,
            ChangeCause.RESTORE,
            ChangeCause.RESTORE_UPDATE,
            ChangeCause.RESTORE_OUTLOOK,
            ChangeCause.ROLLBACK,
            ChangeCause.UNKNOWN);

    /** The causes with which a node reports the end of its own session. */
    private static final Set<ChangeCause> EXITS = EnumSet.of(
            ChangeCause.REMOVAL,
            ChangeCause.DEREGISTRATION,
            ChangeCause.RETIREMENT,
            ChangeCause.FAILURE_REPORT,
            ChangeCause.EXIT_REPORT);

    /**
     * Describes the change. Each cause has words for what its command intends. Any other change is a consequence, such as
     * the loss of the leader when its node is evicted, and is described by its result.
     */
    Clause clause() {
        if (isLateExit()) {
            return ofNode("exited after the end of an earlier session");
        }
        Optional<Clause> intended = switch (cause) {
            case REGISTRATION -> session(registration()).or(this::listedMembers);
            case REPEATED_REGISTRATION, METADATA_UPDATE, LAST_UPDATE ->
                session("updated its registration").or(this::listedMembers);
            case ADDRESS_CHANGE ->
                session("changed its address to " + fields.get("address")).or(this::listedMembers);
            case RESUMED_REGISTRATION ->
                session("updated its registration and was no longer suspected").or(this::listedMembers);
            case READY_REPORT -> session(has("unready") ? "became unready" : "became ready");
            case LEADER_WITHDRAWAL -> about("former_leader", "stepped down as the leader" + inTerm());
            case LEADER_CLEARED -> leadership(CLEARED);
            case CONFLICT_ENDED -> about("leader", "remained the leader when the conflict ended");
            case REMOVAL -> session(hasFailed() ? reportedFailure() : "was removed");
            case DEREGISTRATION -> session("was deregistered");
            case RETIREMENT -> session("was deregistered permanently");
            case FAILURE_REPORT -> session(reportedFailure());
            case EVICTION -> session("was evicted");
            case REVOCATION -> session("was revoked");
            case STOPPED_NODE_REMOVAL -> about("node", "was removed from the cluster");
            case EXIT_REPORT -> session(hasFailed() ? reportedFailure() : "exited");
            case KILL_REPORT ->
                session(
                        hasFailed()
                                ? "was found to have been killed"
                                : "had an earlier process that ended without a report");
            case TIMING_CHANGE -> session("got a new heartbeat interval or timeout");
            case SUCCESSION -> about("node", has("has_successor") ? "was replaced" : "took over from a failed node");
            case LATER_RUN -> about("node", "stopped counting as missing, because a later run had finished");
            case PROBE_REPORT ->
                about("node", "was no longer probed, because a waiting node had its port")
                        .or(() -> bootstrap("had an expired member that still accepted connections"));
            case EPOCH_REQUEST ->
                session("was found to have stopped serving").or(() -> opened("had no ready member left"));
            case GRANT_RECEIPT -> about("bootstrap_node", "acknowledged its bootstrap grant");
            case LATER_EPOCH -> bootstrap("refused a member of the later epoch " + fields.get("later_epoch"));
            case RESET -> opened("was reset");
            case RECOVERY -> about("bootstrap_node", "began to form the cluster again from its data, in " + epoch());
            case RESTORE -> bootstrap(restoreState()).or(() -> about("node", DROPPED));
            case RESTORE_UPDATE, ROLLBACK -> bootstrap(restoreState());
            case RESTORE_OUTLOOK -> bootstrap("was still waiting after a restore");
            case LEASE_SWEEP, LEADER_REPORT, ERASURE -> Optional.empty();
            case UNKNOWN -> Optional.of(stateAfterward());
        };
        return intended.orElseGet(this::result);
    }

    /** Returns how serious the change is, or empty if it is routine. */
    Optional<Severity> severity() {
        if (REPEAT_STATUS.contains(cause) || isLateExit()) {
            return Optional.empty();
        } else if (hasFailed() || has("conflict_with")) {
            return Optional.of(Severity.PROBLEM);
        }
        boolean isWarning = status().equals("suspected") || (cause == ChangeCause.READY_REPORT && has("unready"));
        return isWarning ? Optional.of(Severity.WARNING) : Optional.empty();
    }

    boolean hasFailed() {
        return status().equals("failed");
    }

    /** Returns whether a node began to create the epoch's cluster with this change. */
    boolean startsEpoch() {
        return has("bootstrap_node")
                && !REPEAT_GRANT.contains(cause)
                && (cause == ChangeCause.RECOVERY || !isConfirmed());
    }

    /** A node's own report ends a session as removed, so any other reason shows that the session had ended before. */
    private boolean isLateExit() {
        return EXITS.contains(cause)
                && ("expired".equals(fields.get("ended")) || "replaced".equals(fields.get("ended")));
    }

    private Clause result() {
        if (has("node")) {
            return ofNode(wasDropped() ? DROPPED : newStatus());
        } else if (has("conflict_with")) {
            return Clause.ofNode(fields.get("conflict_with"), "was reported as a second leader" + inTerm());
        } else if (has("cleared")) {
            return Clause.ofCluster(CLEARED);
        } else if (has("term")) {
            return about("leader", "became the leader" + inTerm()).orElse(Clause.ofCluster(withoutLeader()));
        } else if (isConfirmed()) {
            return Clause.ofCluster(
                    has("bootstrap_node")
                            ? "was bootstrapped in " + epoch()
                            : "was adopted from a returning member of " + epoch()
                                    + ", which voided any bootstrap grant");
        }
        return about("bootstrap_node", "was chosen as the bootstrap node for " + epoch())
                .orElse(Clause.ofCluster("began waiting for a bootstrap node in " + epoch()));
    }

    private String newStatus() {
        return switch (status()) {
            case "active" -> "resumed sending heartbeats";
            case "suspected" -> "was suspected (missed heartbeats)";
            case "failed" -> "failed (lease expired)";
            default -> "was dropped from the node list";
        };
    }

    /** Without its cause, a change shows only what was true after it, and not which part of that was new. */
    private Clause stateAfterward() {
        if (has("node")) {
            String role = has("unready") ? "unready" : has("joining") ? "joining" : "active";
            return ofNode(
                    switch (status()) {
                        case "removed" -> "was no longer listed";
                        case "active" -> "was listed as " + role;
                        default -> "was listed as " + status();
                    });
        } else if (has("term")) {
            return about("leader", "was the leader" + inTerm()).orElse(Clause.ofCluster("had no leader" + inTerm()));
        }
        return Clause.ofCluster((isConfirmed() ? "existed in " : "had yet to form in ") + epoch());
    }

    private String registration() {
        return "registered" + (has("joining") ? " as joining" : "")
                + (has("leader_ineligible") ? " (not leader-eligible)" : "");
    }

    private String reportedFailure() {
        return fields.get("failure") instanceof String failure
                ? "failed, and reported " + Printable.quotation(failure)
                : "failed";
    }

    private String restoreState() {
        boolean isWaiting = Boolean.TRUE.equals(fields.get("awaits_members"));
        if (has("refused_nodes")) {
            return (isWaiting ? "had" : "waited only for its") + " refused nodes after a restore, with the IDs "
                    + fields.get("refused_nodes");
        }
        return isWaiting
                ? "was restored, and waited for its members"
                : "stopped waiting for its members after a restore";
    }

    /** A registration records a list of members in a separate change, after any other change of the bootstrap state. */
    private Optional<Clause> listedMembers() {
        return bootstrap("listed the members " + fields.get("listed_members") + " in " + epoch())
                .filter(_ -> has("listed_members"));
    }

    /** Describes a change that has opened an epoch, and returns empty for any other one. */
    private Optional<Clause> opened(String reason) {
        return bootstrap(reason + " and began waiting for a bootstrap node in " + epoch())
                .filter(_ -> !has("bootstrap_node") && !isConfirmed());
    }

    /** Describes a node's change, unless the command has only made that node register again. */
    private Optional<Clause> session(String predicate) {
        return about("node", predicate).filter(_ -> !wasDropped());
    }

    /** Describes the node in a field, or returns empty if the change has no such field. */
    private Optional<Clause> about(String field, String predicate) {
        return Optional.ofNullable(fields.get(field)).map(node -> Clause.ofNode(node, predicate));
    }

    private Optional<Clause> leadership(String predicate) {
        return Optional.of(Clause.ofCluster(predicate)).filter(_ -> has("term"));
    }

    private Optional<Clause> bootstrap(String predicate) {
        return Optional.of(Clause.ofCluster(predicate)).filter(_ -> has("confirmed"));
    }

    private Clause ofNode(String predicate) {
        return Clause.ofNode(fields.get("node"), predicate);
    }

    private String withoutLeader() {
        return "was left without a leader" + inTerm();
    }

    private String inTerm() {
        String term = String.valueOf(fields.get("term"));
        return term.equals("0") ? "" : " in term " + term;
    }

    private String epoch() {
        return "epoch " + fields.get("epoch") + (has("run") ? " (run " + fields.get("run") + ")" : "");
    }

    private boolean wasDropped() {
        return "reset".equals(fields.get("ended"));
    }

    private boolean isConfirmed() {
        return Boolean.TRUE.equals(fields.get("confirmed"));
    }

    private String status() {
        return String.valueOf(fields.get("status"));
    }

    private boolean has(String field) {
        return fields.containsKey(field);
    }
}
