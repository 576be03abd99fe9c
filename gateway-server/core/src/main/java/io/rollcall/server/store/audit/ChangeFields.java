package io.rollcall.server.store.audit;

import com.google.common.base.Joiner;
import io.rollcall.server.base.identity.Incarnation;
import io.rollcall.server.base.identity.NodeId;
import io.rollcall.server.base.identity.Session;
import io.rollcall.server.registry.Bootstrap;
import io.rollcall.server.registry.Change;
import io.rollcall.server.registry.ChangeCause;
import io.rollcall.server.registry.Departure;
import io.rollcall.server.registry.LaterEpoch;
import io.rollcall.server.registry.LogEntry;
import io.rollcall.server.registry.Node;
import io.rollcall.server.registry.Precautions;
import io.rollcall.server.registry.SessionEnd;
import io.rollcall.server.registry.leader.LeaderRegister;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Converts a registry change to audit log fields, with enough detail to follow a namespace's history. A node's address
 * is included, but its metadata and capabilities are not.
 *
 * <pre>
 * {"revision":7,"epoch":1,"node":3,"incarnation":8831,"status":"failed","ended":"expired","ended_incarnation":8831}
 * {"revision":8,"epoch":1,"term":4,"leader":2,"leader_incarnation":5310}
 * </pre>
 */
public final class ChangeFields {
    /** The causes that open an epoch, which clears the term even if the leader has gone long before. */
    private static final Set<ChangeCause> OPEN_EPOCHS =
            EnumSet.of(ChangeCause.REGISTRATION, ChangeCause.EPOCH_REQUEST, ChangeCause.RESET, ChangeCause.RECOVERY);

    private final Map<String, Object> fields = new LinkedHashMap<>();

    private ChangeFields() {}

    public static Map<String, Object> of(LogEntry entry) {
        ChangeFields fields = new ChangeFields();
        fields.put("revision", entry.revision());
        fields.put("epoch", entry.epoch());
        Change change = entry.change();
        switch (change) {
            case Change.NodeChanged it -> fields.node(it.node());
            case Change.NodeRemoved it -> {
                fields.put("node", it.node().value());
                fields.put("status", "removed");
            }
            case Change.LeaderChanged it -> fields.leader(it.leader(), entry.cause());
            case Change.BootstrapChanged it -> fields.bootstrap(it.bootstrap());
        }
        change.ended().ifPresent(fields::ended);
        return fields.fields;
    }

    private void node(Node node) {
        put("node", node.id().value());
        put("incarnation", number(node.session().incarnation()));
        put("status", lowerCaseName(node.status()));
        put("address", AuditEvent.truncate(node.details().address()));
        put("joining", node.role().isJoining() ? true : null);
        put("unready", node.role().isUnready() ? true : null);
        put("has_successor", node.hasSuccessor() ? true : null);
        put("leader_ineligible", node.role().isLeaderEligible() ? null : true);
    }

    private void leader(LeaderRegister leader, ChangeCause cause) {
        put("term", leader.term());
        Session current = leader.leader();
        put("leader", current == null ? null : current.node().value());
        put("leader_incarnation", current == null ? null : number(current.incarnation()));
        NodeId claimant = leader.conflict() == null ? null : leader.conflict().claimant();
        put("conflict_with", claimant == null ? null : claimant.value());
        // An earlier release's entry must keep the fields of its audit record, by which the console recognizes it.
        NodeId elected = leader.elected();
        boolean isEmpty = current == null && elected == null && leader.term() == 0;
        if (isEmpty && OPEN_EPOCHS.contains(cause)) {
            put("cleared", true);
        }
        if (elected != null && cause == ChangeCause.LEADER_WITHDRAWAL) {
            put("former_leader", elected.value());
        }
    }

    private void bootstrap(Bootstrap bootstrap) {
        Session bootstrapNode = bootstrap.bootstrapNode();
        put(
                "bootstrap_node",
                bootstrapNode == null ? null : bootstrapNode.node().value());
        put("confirmed", bootstrap.confirmed());
        put("has_disks", bootstrap.hasDisks() ? true : null);
        put("run", bootstrap.run());
        put("listed_members", bootstrap.listedMembers());
        Precautions precautions = bootstrap.precautions();
        put("grant_received", precautions.isGrantReceived() ? true : null);
        int reached = precautions.reachedMembers().size();
        put("reached_members", reached == 0 ? null : reached);
        LaterEpoch later = precautions.laterEpoch();
        put("later_epoch", later == null ? null : later.number());
        bootstrap.restored().ifPresent(restored -> {
            put("awaits_members", restored.isWaiting());
            put(
                    "refused_nodes",
                    restored.refused().isEmpty() ? null : Joiner.on(',').join(restored.refusedIds()));
        });
    }

    private void ended(SessionEnd end) {
        put("ended", lowerCaseName(end.reason()));
        put("ended_incarnation", number(end.incarnation()));
        Departure departure = end.departure();
        put("failure", departure == null || departure.failure().isEmpty() ? null : departure.failure());
    }

    private static Number number(Incarnation incarnation) {
        return Incarnation.unsigned(incarnation.number());
    }

    private void put(String name, @Nullable Object value) {
        if (value != null) {
            fields.put(name, value);
        }
    }

    private static String lowerCaseName(Enum<?> value) {
        return value.name().toLowerCase(Locale.ROOT);
    }
}
