package io.rollcall.cli;

import com.fasterxml.jackson.databind.JsonNode;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/** Prints the table of {@code rollcall node list}. */
final class NodeTable {

    private static final List<String> ADMINISTRATORS_ONLY = List.of("NAME", "CREDENTIALS", "RENEWED");

    private NodeTable() {}

    static void print(Output output, List<JsonNode> nodes, boolean isAdministrator) {
        Map<String, Function<JsonNode, String>> columns = new LinkedHashMap<>();
        columns.put("NODE", node -> node.path(node.has("node_id") ? "node_id" : "identity")
                .asText());
        columns.put("NAME", node -> node.path("name").asText(""));
        columns.put("ROLE", node -> node.path("leader").asBoolean() ? "leader" : String.join(",", Formats.roles(node)));
        columns.put("STATUS", node -> node.path("status").asText());
        columns.put("ADDRESS", Formats::address);
        columns.put("SEEN", node -> ago(node.path("last_seen")));
        columns.put("CAPABILITIES", node -> String.join(",", Formats.capabilities(node)));
        columns.put("CREDENTIALS", node -> credentials(node.path("enrollment")));
        columns.put("RENEWED", node -> ago(node.at("/enrollment/renewed_at")));
        if (nodes.stream().anyMatch(node -> node.hasNonNull("waiting"))) {
            columns.put("PROGRESS", Formats::progress);
        }
        if (!isAdministrator) {
            columns.keySet().removeAll(ADMINISTRATORS_ONLY);
        }
        output.table(
                List.copyOf(columns.keySet()),
                nodes.stream().map(node -> row(node, columns.values())).toList());
    }

    private static List<String> row(JsonNode node, Collection<Function<JsonNode, String>> columns) {
        return columns.stream()
                .map(column -> column.apply(node))
                .map(cell -> cell.isEmpty() ? "-" : cell)
                .toList();
    }

    private static String ago(JsonNode time) {
        return time.isTextual()
                ? Formats.duration(Duration.between(Instant.parse(time.asText()), Instant.now())) + " ago"
                : "";
    }

    private static String credentials(JsonNode enrollment) {
        return enrollment.path("state").asText("external")
                + flag(enrollment, "ephemeral")
                + flag(enrollment, "outdated");
    }

    private static String flag(JsonNode object, String field) {
        return object.path(field).asBoolean() ? "," + field : "";
    }
}
