package io.rollcall.cli;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A cluster as {@code rollcall node watch} reads it from the administration API. The nodes are read after the status,
 * so they may be newer. In that case, the next poll finds a new revision, and reads both again.
 *
 * @param status an object of the schema {@code Status}
 * @param nodes the registered nodes by ID, in the schema {@code Node}
 */
record PolledView(JsonNode status, SortedMap<Integer, JsonNode> nodes) {
    /** The fields of the status that {@link ClusterJson#view} has too. */
    private static final List<String> VIEW_FIELDS =
            List.of("namespace", "revision", "epoch", "term", "leader", "conflict", "registry_id", "run", "bootstrap");

    static PolledView of(JsonNode status, JsonNode nodeList) {
        SortedMap<Integer, JsonNode> registered = new TreeMap<>();
        nodeList.path("nodes")
                .valueStream()
                .filter(node -> node.has("joined_at"))
                .forEach(node -> registered.put(node.path("node_id").asInt(), node));
        return new PolledView(status, registered);
    }

    long revision() {
        return status.path("revision").asLong();
    }

    boolean hasRevisionOf(JsonNode other) {
        return revision() == other.path("revision").asLong()
                && status.path("registry_id").equals(other.path("registry_id"));
    }

    ObjectNode json() {
        ObjectNode json = Json.object().put("event", "view");
        VIEW_FIELDS.forEach(field -> json.set(field, status.path(field)));
        ArrayNode live = json.putArray("nodes");
        for (JsonNode node : liveNodes()) {
            // The node port's views lack these fields, which can change without a new revision.
            live.add(node.<ObjectNode>deepCopy().remove(List.of("reason", "since")));
        }
        return json;
    }

    /** Returns the lines that describe the changes, or the whole view if there is no earlier one. */
    List<String> differencesFrom(@Nullable PolledView before) {
        List<String> lines = lines();
        if (before == null) {
            lines.add(WatchText.total(liveNodes().size(), revision()));
            return lines;
        }
        lines.removeAll(Set.copyOf(before.lines()));
        before.nodes().keySet().stream()
                .filter(id -> !nodes.containsKey(id))
                .map(WatchText::removal)
                .forEach(lines::add);
        return lines;
    }

    private List<JsonNode> liveNodes() {
        return nodes.values().stream().filter(Formats::holdsLease).toList();
    }

    private List<String> lines() {
        List<String> lines = new ArrayList<>();
        nodes.values().forEach(node -> lines.add(WatchText.node(node)));
        JsonNode leader = status.at("/leader/node_id");
        lines.add(WatchText.leader(
                leader.isNumber() ? OptionalInt.of(leader.asInt()) : OptionalInt.empty(),
                status.path("term").asLong(),
                status.path("conflict")));
        lines.add(WatchText.bootstrap(
                status.path("epoch").asLong(),
                Optional.ofNullable(status.path("run").textValue()),
                nodes.values().stream()
                        .filter(node -> node.path("bootstrap_node").asBoolean())
                        .mapToInt(node -> node.path("node_id").asInt())
                        .findFirst(),
                status.path("bootstrap").asText().equals("confirmed")));
        return lines;
    }
}
