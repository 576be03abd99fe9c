package io.rollcall.cli.status;

import io.rollcall.admin.ClusterTypes.Cluster;
import io.rollcall.admin.ClusterTypes.Issue;
import io.rollcall.admin.ClusterTypes.Status;
import io.rollcall.admin.EventTypes.Incident;
import io.rollcall.admin.EventTypes.IncidentList;
import io.rollcall.admin.EventTypes.Run;
import io.rollcall.admin.NamespaceTypes.NamespaceList;
import io.rollcall.admin.NamespaceTypes.NamespaceSummary;
import io.rollcall.admin.NodeTypes.Node;
import io.rollcall.cli.cluster.ClusterText;
import io.rollcall.cli.node.NodeTable;
import io.rollcall.cli.output.Formats;
import io.rollcall.cli.output.Output;
import io.rollcall.text.Durations;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;

/** Prints the text of {@code rollcall status}. */
record StatusText(Output output) {

    private static final int MAX_NODES = 50;
    private static final int MAX_HEALTHY_ROWS = 10;
    private static final int LATEST_RUNS = 5;
    static final DateTimeFormatter CLOCK_TIME =
            DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm:ss", Locale.ROOT).withZone(ZoneOffset.UTC);

    /** @param damaged the names of the damaged namespaces, which are listed first */
    void printAll(NamespaceList all, List<String> damaged) {
        for (Issue issue : all.gatewayIssues()) {
            printIssue(issue);
            output.line("");
        }
        if (all.namespaces().isEmpty() && damaged.isEmpty()) {
            output.line(
                    "The gateway is ready, and has no namespace that you can see. To add one, run 'rollcall namespace create NAME'.");
            return;
        }
        List<List<String>> listed = new ArrayList<>();
        damaged.forEach(name -> listed.add(List.of(name, "unknown", "-", "-", "-", "-", "-")));
        long empty = countQuiet(all, "empty");
        long healthy = countQuiet(all, "healthy");
        List<String> counted = healthy > MAX_HEALTHY_ROWS ? List.of("healthy", "empty") : List.of("empty");
        all.namespaces().stream()
                .filter(it ->
                        !isQuiet(it.cluster()) || !counted.contains(it.cluster().health()))
                .forEach(it -> listed.add(row(it)));
        List<String> counts = new ArrayList<>();
        if (healthy > MAX_HEALTHY_ROWS) {
            counts.add(healthy + (listed.isEmpty() ? "" : " more") + " clusters are healthy");
        }
        if (empty > 0) {
            boolean isFirst = listed.isEmpty() && counts.isEmpty();
            counts.add(empty + (isFirst ? "" : " more") + (empty == 1 ? " cluster is" : " clusters are") + " empty");
        }
        if (!listed.isEmpty() || counts.isEmpty()) {
            output.table(List.of("NAMESPACE", "HEALTH", "READY", "SOFTWARE", "LEADER", "SINCE", "ISSUE"), listed);
        }
        if (!counts.isEmpty()) {
            output.line(String.join(", and ", counts) + "; 'rollcall namespace list' shows all names.");
        }
        output.note(
                "For the reasons and the next step, run 'rollcall status NAMESPACE'. For faults that are over, run 'rollcall status --since 24h'.");
    }

    private static long countQuiet(NamespaceList all, String health) {
        return all.namespaces().stream()
                .map(NamespaceSummary::cluster)
                .filter(cluster -> isQuiet(cluster) && cluster.health().equals(health))
                .count();
    }

    /** A cluster may be counted instead of listed, unless its row would show an issue or a mute. */
    private static boolean isQuiet(Cluster cluster) {
        return cluster.issues().isEmpty() && cluster.mute() == null;
    }

    private static List<String> row(NamespaceSummary namespace) {
        Cluster cluster = namespace.cluster();
        List<Issue> issues = cluster.issues();
        StringJoiner summary = new StringJoiner("; ").setEmptyValue("-");
        if (cluster.mute() != null) {
            summary.add(ClusterText.mute(cluster.mute()));
        } else if (namespace.throwaway()) {
            summary.add("throwaway");
        }
        if (!issues.isEmpty()) {
            summary.add(
                    issues.getFirst().summary() + (issues.size() > 1 ? " (and " + (issues.size() - 1) + " more)" : ""));
        }
        return List.of(
                namespace.name(),
                cluster.health(),
                ClusterText.readyCount(cluster),
                cluster.software().isEmpty() ? "-" : cluster.software(),
                ClusterText.leaderId(cluster),
                Formats.ago(issues.isEmpty() ? null : issues.getFirst().since()),
                summary.toString());
    }

    void printOne(Status status, List<Node> rows, boolean isAdministrator) {
        Cluster cluster = status.cluster();
        output.line(
                status.namespace() + (cluster.software().isEmpty() ? "" : " (" + cluster.software() + ")") + ": ",
                cluster.health(),
                ", " + ClusterText.readyCount(cluster) + " ready" + describeRun(cluster));
        if (cluster.mute() != null) {
            output.line(ClusterText.mute(cluster.mute()));
        }
        output.line((cluster.leader() == null ? "no leader" : "leader: node " + ClusterText.leaderId(cluster))
                + ", term " + cluster.term() + "; epoch " + cluster.epoch() + ", bootstrap " + cluster.bootstrap()
                + ", bootstrap policy " + cluster.bootstrapPolicy());
        for (Issue issue : cluster.issues()) {
            output.line("");
            printIssue(issue);
        }
        List<Node> nodes = rows.stream()
                .filter(node -> node.address() != null)
                .sorted(Comparator.comparing(node -> node.since() == null))
                .toList();
        if (!nodes.isEmpty()) {
            output.line("");
            NodeTable.print(output, nodes.stream().limit(MAX_NODES).toList(), isAdministrator, NodeTable.Form.SHORT);
        }
        if (nodes.size() > MAX_NODES) {
            output.line("and " + (nodes.size() - MAX_NODES) + " more, which 'rollcall node list' shows");
        }
    }

    private static String describeRun(Cluster cluster) {
        if (cluster.run() == null) {
            return "";
        }
        // The nodes that are not ready may belong to earlier runs.
        return switch (cluster.health()) {
                    case "empty" -> "; the last run was ";
                    case "degraded", "down" -> "; the latest run is ";
                    default -> " in run ";
                }
                + cluster.run();
    }

    /** Prints the latest runs, oldest first, and before them the latest one that went wrong, if none of them did. */
    void printRuns(List<Run> newestFirst) {
        List<Run> shown = new ArrayList<>(newestFirst.subList(0, Math.min(newestFirst.size(), LATEST_RUNS)));
        newestFirst.stream()
                .filter(run -> !run.summary().isEmpty())
                .findFirst()
                .filter(run -> !shown.contains(run))
                .ifPresent(shown::add);
        Collections.reverse(shown);
        if (!shown.isEmpty()) {
            output.line("");
            output.table(
                    List.of("EPOCH", "RUN", "START (UTC)", "DURATION", "NODES", "OUTCOME"),
                    shown.stream().map(StatusText::runRow).toList());
        }
    }

    private static List<String> runRow(Run run) {
        Instant end = run.outcome().equals("running") ? Instant.now() : run.end();
        return List.of(
                Long.toString(run.epoch()),
                Formats.text(run.name()),
                CLOCK_TIME.format(run.start()),
                end == null
                        ? "-"
                        : Durations.describe(Duration.between(run.start(), end).abs()),
                Integer.toString(run.nodes()),
                run.outcome()
                        + (run.summary().isEmpty() ? "" : ": " + run.summary())
                        + Formats.quotation(", ", run.message()));
    }

    void printIncidents(IncidentList list, Instant from) {
        List<Incident> incidents = list.incidents();
        if (incidents.isEmpty()) {
            output.line("No incidents.");
        } else {
            output.table(
                    List.of("NAMESPACE", "HEALTH", "FROM (UTC)", "TO (UTC)", "CAUSE"),
                    incidents.stream().map(StatusText::incidentRow).toList());
        }
        if (incidents.stream().anyMatch(incident -> incident.health().equals("down"))) {
            output.note("If a cluster was degraded for less than a minute before or after it was down, that time is"
                    + " listed as down too.");
        }
        if (!incidents.isEmpty()) {
            output.note("For the events around an incident, run 'rollcall status NAMESPACE --events'.");
        }
        printStartOfRecord(list.recordedSince(), from);
    }

    /** Prints a note if the gateway has not kept, or has not searched, all records back to {@code from}. */
    void printStartOfRecord(@Nullable Instant start, Instant from) {
        if (start != null && start.isAfter(from)) {
            output.note("The record is complete only from " + CLOCK_TIME.format(start) + " UTC on.");
        }
    }

    private static List<String> incidentRow(Incident incident) {
        return List.of(
                Objects.requireNonNullElse(incident.namespace(), "(all)"),
                incident.health(),
                CLOCK_TIME.format(incident.start()),
                incident.end() == null ? "now" : CLOCK_TIME.format(incident.end()),
                incident.summary()
                        + Formats.quotation("; node " + incident.nodeId() + " reports ", incident.message())
                        + (incident.muteReason() == null ? "" : " (muted: " + incident.muteReason() + ")"));
    }

    private void printIssue(Issue issue) {
        output.line("", issue.severity(), ": " + issue.summary() + ", " + Formats.ago(issue.since()));
        issue.nodes().stream()
                .findFirst()
                .ifPresent(node ->
                        printDetail("message", Formats.quotation("node " + node + " reports ", issue.message())));
        printDetail("effect", issue.consequence());
        printDetail("next step", issue.remedy());
        printDetail("last resort", issue.lastResort());
    }

    private void printDetail(String label, String text) {
        if (!text.isEmpty()) {
            output.line("  %-13s%s".formatted(label + ":", text));
        }
    }
}
