package io.rollcall.cli;

import static io.rollcall.cli.AdminCommand.text;

import com.fasterxml.jackson.databind.JsonNode;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;

/** Prints the text of {@code rollcall status} from the administration API's JSON. */
record StatusText(Output output) {

    private static final int MAX_NODES = 50;
    private static final DateTimeFormatter CLOCK_TIME =
            DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm:ss", Locale.ROOT).withZone(ZoneOffset.UTC);

    void printAll(JsonNode all) {
        for (JsonNode issue : all.path("gateway_issues")) {
            printIssue(issue);
            output.line("");
        }
        List<JsonNode> listed = all.path("namespaces")
                .valueStream()
                .filter(StatusText::needsRow)
                .toList();
        int emptyCount = all.path("namespaces").size() - listed.size();
        if (!listed.isEmpty() || emptyCount == 0) {
            output.table(
                    List.of("NAMESPACE", "HEALTH", "READY", "SOFTWARE", "LEADER", "SINCE", "ISSUE"),
                    listed.stream().map(StatusText::row).toList());
        }
        if (emptyCount > 0) {
            output.line(
                    emptyCount + (listed.isEmpty() ? "" : " more") + (emptyCount == 1 ? " cluster is" : " clusters are")
                            + " empty; 'rollcall namespace list' shows all names.");
        }
        output.note(
                "For the reasons and the next step, run 'rollcall status NAMESPACE'. For faults that are over, run 'rollcall status --since 24h'.");
    }

    /** An empty cluster is only counted, unless its row would show an issue or a mute. */
    private static boolean needsRow(JsonNode cluster) {
        return !text(cluster, "health").equals("empty")
                || !cluster.path("issues").isEmpty()
                || cluster.hasNonNull("mute");
    }

    private static List<String> row(JsonNode cluster) {
        JsonNode issues = cluster.path("issues");
        String summary =
                text(issues.path(0), "summary") + (issues.size() > 1 ? " (and " + (issues.size() - 1) + " more)" : "");
        if (cluster.hasNonNull("mute")) {
            summary = Formats.mute(cluster.path("mute")) + (issues.isEmpty() ? "" : "; " + summary);
        } else if (cluster.path("throwaway").asBoolean()) {
            summary = "throwaway" + (issues.isEmpty() ? "" : "; " + summary);
        }
        return List.of(
                text(cluster, "name"),
                text(cluster, "health"),
                cluster.has("nodes") ? Formats.readyCount(cluster) : "-",
                text(cluster, "software").isEmpty() ? "-" : text(cluster, "software"),
                text(cluster.path("leader"), "node_id"),
                Formats.ago(issues.at("/0/since")),
                summary);
    }

    void printOne(JsonNode status, List<JsonNode> rows, boolean isAdministrator) {
        String software = text(status, "software");
        output.line(
                text(status, "namespace") + (software.isEmpty() ? "" : " (" + software + ")") + ": ",
                text(status, "health"),
                ", " + Formats.readyCount(status) + " ready" + describeRun(status));
        if (status.hasNonNull("mute")) {
            output.line(Formats.mute(status.path("mute")));
        }
        output.line(
                (status.hasNonNull("leader") ? "leader: node " + text(status.path("leader"), "node_id") : "no leader")
                        + ", term " + text(status, "term") + "; epoch " + text(status, "epoch") + ", bootstrap "
                        + text(status, "bootstrap") + ", bootstrap policy " + text(status, "bootstrap_policy"));
        for (JsonNode issue : status.path("issues")) {
            output.line("");
            printIssue(issue);
        }
        List<JsonNode> nodes = rows.stream()
                .filter(node -> node.has("address"))
                .sorted(Comparator.comparing(node -> !node.hasNonNull("since")))
                .toList();
        if (!nodes.isEmpty()) {
            output.line("");
            NodeTable.print(output, nodes.stream().limit(MAX_NODES).toList(), isAdministrator, true);
        }
        if (nodes.size() > MAX_NODES) {
            output.line("and " + (nodes.size() - MAX_NODES) + " more, which 'rollcall node list' shows");
        }
    }

    private static String describeRun(JsonNode status) {
        if (!status.hasNonNull("run")) {
            return "";
        }
        return (text(status, "health").equals("empty") ? "; the last run was " : " in run ") + text(status, "run");
    }

    void printIncidents(JsonNode list, Instant from) {
        JsonNode incidents = list.path("incidents");
        if (incidents.isEmpty()) {
            output.line("No incidents.");
        } else {
            output.table(
                    List.of("NAMESPACE", "HEALTH", "FROM (UTC)", "TO (UTC)", "CAUSE"),
                    incidents.valueStream().map(StatusText::incidentRow).toList());
        }
        if (incidents.valueStream().anyMatch(incident -> text(incident, "health")
                .equals("down"))) {
            output.note("If a cluster was degraded for less than a minute before or after it was down, that time is"
                    + " listed as down too.");
        }
        if (!incidents.isEmpty()) {
            output.note("For the events around an incident, run 'rollcall status NAMESPACE --events'.");
        }
        printStartOfRecord(list.path("recorded_since"), from);
    }

    /** Prints a note if the gateway has not kept, or has not searched, all records back to {@code from}. */
    void printStartOfRecord(JsonNode start, Instant from) {
        if (start.isTextual() && Instant.parse(start.asText()).isAfter(from)) {
            output.note("The record is complete only from " + clockTime(start) + " UTC on.");
        }
    }

    private static List<String> incidentRow(JsonNode incident) {
        return List.of(
                incident.path("namespace").asText("(all)"),
                text(incident, "health"),
                clockTime(incident.path("start")),
                incident.hasNonNull("end") ? clockTime(incident.path("end")) : "now",
                text(incident, "summary")
                        + Formats.quotation(incident, "; node " + text(incident, "node_id") + " reports ")
                        + (incident.hasNonNull("mute_reason")
                                ? " (muted: " + text(incident, "mute_reason") + ")"
                                : ""));
    }

    /** Prints a response of {@code /audit}, oldest event first, so that each run's events follow its start. */
    void printEvents(JsonNode list) {
        List<List<String>> rows = new ArrayList<>();
        for (JsonNode event : list.path("events")) {
            List<String> sentences = event.path("descriptions")
                    .valueStream()
                    .map(JsonNode::asText)
                    .toList();
            rows.add(List.of(clockTime(event.path("time")), String.join("; ", sentences)));
        }
        Collections.reverse(rows);
        if (rows.isEmpty()) {
            output.line("No events.");
        } else {
            output.table(List.of("TIME (UTC)", "EVENT"), rows);
        }
    }

    private static String clockTime(JsonNode time) {
        return CLOCK_TIME.format(Instant.parse(time.asText()));
    }

    private void printIssue(JsonNode issue) {
        output.line(
                "", text(issue, "severity"), ": " + text(issue, "summary") + ", " + Formats.ago(issue.path("since")));
        printDetail(
                "message",
                Formats.quotation(issue, "node " + issue.at("/nodes/0").asInt() + " reports "));
        printDetail("effect", text(issue, "consequence"));
        printDetail("next step", text(issue, "remedy"));
        printDetail("last resort", text(issue, "last_resort"));
    }

    private void printDetail(String label, String text) {
        if (!text.isEmpty()) {
            output.line("  %-13s%s".formatted(label + ":", text));
        }
    }
}
