package io.rollcall.server.admin.node;

import io.rollcall.server.admin.view.NodeRow;
import io.rollcall.server.admin.view.NodeView;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.TreeMap;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.databind.json.JsonMapper;

/**
 * Exports nodes as CSV (RFC 4180), with capabilities and metadata encoded as JSON.
 *
 * <p>Spreadsheets evaluate a cell as a formula if it starts with a character such as "=", and nodes can choose the
 * values that are exported. To prevent CSV injection, such cells are prefixed with an apostrophe, which marks them as
 * text.
 *
 * <p>Some spreadsheets also split lines at semicolons or tabs, or ignore quotes, and may therefore start a new cell in
 * the middle of a JSON value. An apostrophe there would alter the value, so a formula character at such a position is
 * written as a JSON escape sequence instead.
 */
public final class NodeCsv {
    private static final String FORMULA_PREFIXES = "=+-@\t\r";

    /**
     * Matches a place inside a value where a spreadsheet could see the start of a formula: a possible cell separator,
     * any spaces and quotes, and then a character such as "=" in its ASCII or full-width form.
     */
    private static final Pattern EMBEDDED_FORMULA =
            Pattern.compile("([,;\\t\\v][\\p{Zs}\"]*+)([-=+@\\uFF0D\\uFF1D\\uFF0B\\uFF20])");

    private static final String HEADER = "node_id,state,leader,bootstrap_node,host,port,capabilities,metadata,"
            + "last_seen,joined_at,revision,leader_eligible,reason,identity,name,credentials\r\n";
    private static final List<String> NO_REGISTRATION = Collections.nCopies(10, "");

    private NodeCsv() {}

    /** Returns the header and one line per node. Each line is formatted only when the stream is consumed. */
    public static Stream<String> lines(List<NodeRow> nodes) {
        return Stream.concat(Stream.of(HEADER), nodes.stream().map(NodeCsv::line));
    }

    private static String line(NodeRow row) {
        List<String> cells = new ArrayList<>();
        cells.add(row.identity().nodeId().isPresent() ? row.identity().name() : "");
        cells.add(row.state());
        cells.addAll(row.registration().map(NodeCsv::cells).orElse(NO_REGISTRATION));
        cells.add(row.health().map(node -> node.reason().code()).orElse(""));
        cells.add(row.identity().toString());
        cells.add(row.name().orElse(""));
        cells.add(row.enrollment().map(it -> it.state().label()).orElse(""));
        return cells.stream().map(NodeCsv::cell).collect(Collectors.joining(",", "", "\r\n"));
    }

    private static List<String> cells(NodeView node) {
        return List.of(
                Boolean.toString(node.leader()),
                Boolean.toString(node.bootstrapNode()),
                node.details().host(),
                Integer.toString(node.details().port()),
                json(node.details().capabilities()),
                json(new TreeMap<>(node.details().metadata())),
                node.lastSeen().toString(),
                node.entry().joinedAt().toString(),
                Long.toString(node.entry().revision()),
                Boolean.toString(node.isLeaderEligible()));
    }

    private static String cell(String text) {
        String safe = !text.isEmpty() && FORMULA_PREFIXES.indexOf(text.charAt(0)) >= 0 ? "'" + text : text;
        safe = EMBEDDED_FORMULA.matcher(safe).replaceAll(NodeCsv::escapeFormula);
        return safe.chars().anyMatch(c -> c == ',' || c == '"' || c == '\n' || c == '\r')
                ? '"' + safe.replace("\"", "\"\"") + '"'
                : safe;
    }

    private static String escapeFormula(MatchResult formula) {
        return "$1\\\\u" + HexFormat.of().toHexDigits(formula.group(2).charAt(0));
    }

    private static String json(Object value) {
        return JsonMapper.shared().valueToTree(value).toString();
    }
}
