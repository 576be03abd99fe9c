package io.rollcall.cli;

import io.rollcall.client.GatewayException;
import io.rollcall.client.Leadership;
import io.rollcall.client.Node;
import io.rollcall.client.Revision;
import io.rollcall.client.Stats;
import io.rollcall.net.HostPort;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.OptionalInt;
import org.jspecify.annotations.Nullable;

/** Formats the gateway's responses as JSON objects and as text. */
final class Formats {

    private Formats() {}

    static Map<String, Object> node(Node node) {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("node", node.id());
        json.put("status", status(node));
        json.put("host", node.host());
        json.put("port", node.port());
        json.put("capabilities", node.capabilities());
        json.put("metadata", node.metadata());
        json.put("last_seen", node.lastSeen().toString());
        json.put("joined_at", node.joinedAt().toString());
        json.put("epoch", node.epoch());
        json.put("joining", node.joining());
        json.put("unready", node.unready());
        json.put("leader_eligible", node.leaderEligible());
        return json;
    }

    static String status(Node node) {
        return node.status().name().toLowerCase(Locale.ROOT);
    }

    /** Returns those of the words "joining", "unready" and "ineligible" that apply to the node. */
    static List<String> roles(Node node) {
        List<String> roles = new ArrayList<>();
        if (node.joining()) {
            roles.add("joining");
        }
        if (node.unready()) {
            roles.add("unready");
        }
        if (!node.leaderEligible()) {
            roles.add("ineligible");
        }
        return roles;
    }

    /** Describes why a session or a watch is retrying. Refused credentials are not an outage of the gateway. */
    static String outage(GatewayException cause) {
        return (cause.isTransient() ? "gateway unavailable, retrying: " : "action needed, retrying: ")
                + cause.getMessage();
    }

    /** Returns the node's host and port, such as {@code 10.0.0.7:5000} or {@code [fd00::7]:5000}. */
    static String address(Node node) {
        return HostPort.text(node.host(), node.port());
    }

    static Map<String, Object> leadership(Leadership leadership) {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("leader", leadership.leader().map(Formats::node).orElse(null));
        json.put("term", leadership.term());
        json.put("conflict", leadership.conflict().map(Formats::conflict).orElse(null));
        json.putAll(revision(leadership.revision()));
        json.putAll(age(leadership.age()));
        return json;
    }

    static String conflict(Leadership.Conflict conflict) {
        if (conflict.term() == 0) {
            return "nodes " + conflict.leaderId() + " and " + conflict.claimantId()
                    + " both keep reporting themselves as the leader; the cluster has probably split";
        }
        return "node " + conflict.reportedBy() + " reported node " + conflict.claimantId() + " as the leader of term "
                + conflict.term() + ", but the recorded leader is node " + conflict.leaderId();
    }

    /** Returns the number of nodes with the status "active". The gateway's own count includes suspected nodes. */
    static int activeCount(Stats stats) {
        return stats.active() - stats.suspected();
    }

    static String nodeCounts(Stats stats) {
        return activeCount(stats) + " active, " + stats.suspected() + " suspected, " + stats.failed() + " failed";
    }

    static Map<String, Object> revision(Revision revision) {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("revision", revision.number());
        json.put("epoch", revision.epoch());
        json.put("registry_id", revision.registryId());
        return json;
    }

    static Map<String, Object> age(Duration age) {
        return Map.of("state_age_ms", age.toMillis());
    }

    static String staleness(Duration age) {
        return "the gateway has lost contact with etcd, and its state is " + duration(age) + " old";
    }

    /** Formats a duration in the largest whole unit, such as "3 min". */
    static String duration(Duration time) {
        if (time.toMinutes() < 1) {
            return Math.max(0, time.toSeconds()) + " s";
        }
        if (time.toHours() < 1) {
            return time.toMinutes() + " min";
        }
        return time.toDays() < 1 ? time.toHours() + " h" : time.toDays() + " d";
    }

    /** Returns "node 3", or {@code none} if there is no node. */
    static String nodeOr(OptionalInt id, String none) {
        return id.isPresent() ? "node " + id.getAsInt() : none;
    }

    /** Returns the JSON value of a node id, which is null if there is no node, because 0 is a valid id. */
    static @Nullable Integer idOrNull(OptionalInt id) {
        return id.isPresent() ? id.getAsInt() : null;
    }
}
