package io.rollcall.cli.node;

import io.rollcall.admin.NodeTypes.Node;
import io.rollcall.admin.NodeTypes.Registration;
import io.rollcall.cli.output.Formats;
import io.rollcall.cli.output.Output;
import io.rollcall.protocol.Adapters;
import io.rollcall.text.Printable;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Prints the table of {@code rollcall node list}, and its short form for {@code rollcall status}. */
public final class NodeTable {

    private static final List<String> ADMINISTRATORS_ONLY = List.of("NAME", "CREDENTIALS", "RENEWED");
    private static final List<String> DETAILS = List.of("SEEN", "CAPABILITIES", "CREDENTIALS", "RENEWED");

    public enum Form {
        SHORT,
        FULL,
        WITH_METADATA
    }

    private NodeTable() {}

    public static void print(Output output, List<Node> nodes, boolean isAdministrator, Form form) {
        Map<String, Function<Node, @Nullable Object>> columns = new LinkedHashMap<>();
        columns.put("NODE", node -> node.nodeId() == null ? node.identity() : node.nodeId());
        columns.put("NAME", Node::name);
        columns.put(
                "ROLE", node -> NodeText.registration(node).map(NodeTable::role).orElse(""));
        columns.put("STATE", Node::state);
        if (nodes.stream().anyMatch(node -> run(node) != null)) {
            columns.put("RUN", NodeTable::run);
        }
        columns.put("ADDRESS", Node::address);
        columns.put(
                "SEEN",
                node -> Formats.ago(
                        NodeText.registration(node).map(Registration::lastSeen).orElse(null)));
        columns.put("CAPABILITIES", node -> String.join(",", NodeText.capabilities(node)));
        columns.put("CREDENTIALS", NodeText::credentials);
        columns.put("RENEWED", NodeText::renewed);
        if (nodes.stream().anyMatch(node -> node.since() != null)) {
            columns.put("SINCE", node -> Formats.ago(node.since()));
            columns.put("REASON", NodeText::reason);
        }
        if (form == Form.WITH_METADATA) {
            columns.put("METADATA", NodeTable::metadata);
        }
        if (form == Form.SHORT) {
            columns.keySet().removeAll(DETAILS);
        }
        if (!isAdministrator) {
            columns.keySet().removeAll(ADMINISTRATORS_ONLY);
        }
        output.table(
                List.copyOf(columns.keySet()),
                nodes.stream().map(node -> row(node, columns.values())).toList());
    }

    private static List<String> row(Node node, Collection<Function<Node, @Nullable Object>> columns) {
        return columns.stream()
                .map(column -> Formats.text(column.apply(node)))
                .map(cell -> cell.isEmpty() ? "-" : cell)
                .toList();
    }

    private static String metadata(Node node) {
        return new TreeMap<>(NodeText.metadata(node))
                .entrySet().stream()
                        .filter(entry -> !Adapters.isInternalKey(entry.getKey(), NodeText.capabilities(node)))
                        .map(entry -> quoted(entry.getKey()) + "=" + quoted(entry.getValue()))
                        .collect(Collectors.joining(","));
    }

    /** Quotes a text that would otherwise read as several entries. */
    private static String quoted(String text) {
        return text.contains(",") || text.contains("\"") ? Printable.quotation(text) : text;
    }

    private static @Nullable String run(Node node) {
        return node.registration() == null ? null : node.registration().run();
    }

    private static String role(Registration node) {
        if (node.leader()) {
            return "leader";
        }
        return node.leaderEligible() ? "" : "ineligible";
    }
}
