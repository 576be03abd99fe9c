package io.rollcall.cli;

import com.fasterxml.jackson.databind.JsonNode;
import io.rollcall.client.GatewayException;
import io.rollcall.client.Node;
import io.rollcall.client.Revision;
import io.rollcall.client.Stats;
import io.rollcall.net.HostPort;
import io.rollcall.process.SupervisorStatus;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import org.jspecify.annotations.Nullable;

/** Formats the gateway's responses as JSON objects and as text. */
final class Formats {

    private Formats() {}

    static String status(Node node) {
        return node.status().name().toLowerCase(Locale.ROOT);
    }

    /** Returns those of the words "joining", "unready" and "ineligible" that apply to the node. */
    static List<String> roles(JsonNode node) {
        List<String> roles = new ArrayList<>();
        if (node.path("joining").asBoolean()) {
            roles.add("joining");
        } else if (holdsLease(node) && !node.path("ready").asBoolean()) {
            roles.add("unready");
        }
        if (!node.path("leader_eligible").asBoolean(true)) {
            roles.add("ineligible");
        }
        return roles;
    }

    static boolean holdsLease(JsonNode node) {
        return List.of("active", "suspected").contains(node.path("status").asText());
    }

    static List<String> capabilities(JsonNode node) {
        return node.path("capabilities").valueStream().map(JsonNode::asText).toList();
    }

    /** Returns what a node waits for, or an empty string. The supervisor of a stopped server states its own reason. */
    static String progress(JsonNode node) {
        String summary = node.at("/waiting/summary").asText();
        if (!node.at("/waiting/reason").asText().equals(NodeJson.SERVER_STOPPED)) {
            return summary;
        }
        Map<String, String> metadata = new HashMap<>();
        node.path("metadata").forEachEntry((key, value) -> metadata.put(key, value.asText()));
        return SupervisorStatus.of(metadata).describeWait().orElse(summary);
    }

    /** Describes why a session or a watch is retrying. Refused credentials are not an outage of the gateway. */
    static String outage(GatewayException cause) {
        return (cause.isTransient() ? "gateway unavailable, retrying: " : "action needed, retrying: ")
                + cause.getMessage();
    }

    /** Returns an empty string for a node that is not registered. */
    static String address(JsonNode node) {
        return node.has("port")
                ? HostPort.text(node.path("host").asText(), node.path("port").asInt())
                : "";
    }

    /** Describes a conflict between leader reports, or returns empty if the JSON value is null. */
    static Optional<String> conflict(JsonNode conflict) {
        if (!conflict.isObject()) {
            return Optional.empty();
        }
        long term = conflict.path("term").asLong();
        int leader = conflict.path("leader_id").asInt();
        int claimant = conflict.path("claimant_id").asInt();
        return Optional.of(
                term == 0
                        ? "nodes " + leader + " and " + claimant
                                + " both keep reporting themselves as the leader; the cluster has probably split"
                        : "node " + conflict.path("reported_by").asInt() + " reported node " + claimant
                                + " as the leader of term " + term + ", but the recorded leader is node " + leader);
    }

    /** Returns the number of nodes with the status "active". The gateway's own count includes suspected nodes. */
    static int activeCount(Stats stats) {
        return stats.activeNodes() - stats.suspectedNodes();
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

    /** Returns an object's fields, followed by the age of the gateway's state. */
    static Map<String, Object> withAge(JsonNode object, Duration age) {
        Map<String, Object> json = new LinkedHashMap<>(Json.fields(object));
        json.putAll(age(age));
        return json;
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
