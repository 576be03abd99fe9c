package io.rollcall.cli;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/** Prints the table of {@code rollcall node list}, and its short form for {@code rollcall status}. */
final class NodeTable {

    private static final List<String> ADMINISTRATORS_ONLY = List.of("NAME", "CREDENTIALS", "RENEWED");
    private static final List<String> DETAILS = List.of("SEEN", "CAPABILITIES", "CREDENTIALS", "RENEWED");

    private NodeTable() {}

    static void print(Output output, List<JsonNode> nodes, boolean isAdministrator, boolean isShort) {
        Map<String, Function<JsonNode, String>> columns = new LinkedHashMap<>();
        columns.put("NODE", node -> node.path(node.has("node_id") ? "node_id" : "identity")
                .asText());
        columns.put("NAME", node -> node.path("name").asText(""));
        columns.put("ROLE", NodeTable::role);
        columns.put("STATE", node -> node.path("state").asText());
        if (nodes.stream().anyMatch(node -> node.hasNonNull("run"))) {
            columns.put("RUN", node -> node.path("run").asText(""));
        }
        columns.put("ADDRESS", node -> node.path("address").asText());
        columns.put("SEEN", node -> Formats.ago(node.path("last_seen")));
        columns.put("CAPABILITIES", node -> String.join(",", Formats.capabilities(node)));
        columns.put("CREDENTIALS", node -> credentials(node.path("enrollment")));
        columns.put("RENEWED", node -> Formats.ago(node.at("/enrollment/renewed_at")));
        if (nodes.stream().anyMatch(node -> node.hasNonNull("since"))) {
            columns.put("SINCE", node -> Formats.ago(node.path("since")));
            columns.put("REASON", Formats::reason);
        }
        if (isShort) {
            columns.keySet().removeAll(DETAILS);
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

    private static String role(JsonNode node) {
        if (node.path("leader").asBoolean()) {
            return "leader";
        }
        return node.path("leader_eligible").asBoolean(true) ? "" : "ineligible";
    }

    static String credentials(JsonNode enrollment) {
        return enrollment.path("state").asText("external")
                + flag(enrollment, "ephemeral")
                + flag(enrollment, "outdated");
    }

    private static String flag(JsonNode object, String field) {
        return object.path(field).asBoolean() ? "," + field : "";
    }
}
