package io.rollcall.cli;

import com.fasterxml.jackson.databind.JsonNode;
import io.rollcall.client.GatewayException;
import io.rollcall.client.Node;
import io.rollcall.client.Revision;
import io.rollcall.client.Stats;
import io.rollcall.protocol.NodeState;
import io.rollcall.text.Printable;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Formats the gateway's responses as JSON objects and as text. */
final class Formats {

    private Formats() {}

    static String status(Node node) {
        return node.status().name().toLowerCase(Locale.ROOT);
    }

    /** Returns a text such as "node 3 (db-3)", or "node 3" if the machine's name is unknown. */
    static String nodeName(JsonNode node) {
        return "node " + node.path("node_id").asInt()
                + (node.hasNonNull("name") ? " (" + node.path("name").asText() + ")" : "");
    }

    static boolean holdsLease(JsonNode node) {
        return Stream.of(NodeState.values())
                .anyMatch(state -> state.holdsLease()
                        && state.label().equals(node.path("state").asText()));
    }

    static List<String> capabilities(JsonNode node) {
        return node.path("capabilities").valueStream().map(JsonNode::asText).toList();
    }

    /**
     * Returns why a node is not ready, followed by any message that the node has reported. Returns an empty string if
     * there is neither a reason nor a message.
     */
    static String reason(JsonNode node) {
        return (node.path("reason").asText().replace('_', ' ') + quotation(node, " ")).strip();
    }

    /**
     * Returns the {@code message} of a node or an issue in quotes, after the given introduction. Returns an empty
     * string if there is no message.
     */
    static String quotation(JsonNode object, String introduction) {
        String message = object.path("message").asText();
        return message.isEmpty() ? "" : introduction + Printable.quotation(message);
    }

    /** Returns a text such as "2 of 3". */
    static String readyCount(JsonNode cluster) {
        return cluster.at("/nodes/ready").asInt() + " of "
                + cluster.path("expected").asInt();
    }

    /** Returns a text such as "muted by anna until 2026-11-23T14:00:00Z: kernel upgrade". */
    static String mute(JsonNode mute) {
        return "muted by " + AdminCommand.text(mute, "by") + " until " + AdminCommand.time(mute, "until") + ": "
                + AdminCommand.text(mute, "reason");
    }

    /** Returns a text such as "3 min ago", or a hyphen if the value is not a time. */
    static String ago(JsonNode time) {
        return time.isTextual()
                ? duration(Duration.between(Instant.parse(time.asText()), Instant.now())) + " ago"
                : "-";
    }

    /**
     * Describes why a session or a watch is retrying. If the error is not transient, for example because the gateway
     * has refused the credentials, the text starts with "action needed". The user then does not mistake the error for
     * an outage of the gateway.
     */
    static String outage(GatewayException cause) {
        return (cause.isTransient() ? "gateway unavailable, retrying: " : "action needed, retrying: ")
                + cause.getMessage();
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

    /**
     * Returns the object's fields, followed by the field {@code state_age_ms}, which says how outdated the gateway's
     * state is.
     */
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

    /** Converts a node ID to its JSON value. A missing node becomes null rather than 0, because 0 is a valid ID. */
    static @Nullable Integer idOrNull(OptionalInt id) {
        return id.isPresent() ? id.getAsInt() : null;
    }
}
