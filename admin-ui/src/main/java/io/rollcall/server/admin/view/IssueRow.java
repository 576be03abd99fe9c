package io.rollcall.server.admin.view;

import io.rollcall.server.registry.health.Issue;
import java.util.List;

/**
 * One line of a list of issues.
 *
 * @param namespaces the affected namespaces. There are none for the gateway's own issue, and several for a shared cause
 *     such as a full disk
 */
public record IssueRow(Issue issue, List<NamespaceSummary> namespaces) {

    /** The next step in a few words, and the page that has its details and buttons. */
    public record Action(String label, String path) {}

    /** Returns an element ID that outlasts a refresh, so that the row stays unfolded and keeps the keyboard focus. */
    public String id() {
        String scope = namespaces.isEmpty()
                ? Integer.toHexString(issue.summary().hashCode())
                : namespaces.get(0).name();
        return "issue-" + scope + "-" + issue.cause()
                + (issue.nodes().isEmpty() ? "" : "-" + issue.nodes().get(0));
    }

    public Action action() {
        String scope =
                namespaces.size() == 1 ? "/namespaces/" + namespaces.get(0).name() : "";
        String path = scope
                + (issue.nodes().isEmpty()
                        ? "/events"
                        : "/nodes/" + issue.nodes().get(0));
        return switch (issue.cause()) {
            case "no_heartbeats" -> new Action("Check the machine", path);
            case "stopped" -> new Action("Start or retire it", path);
            case "cluster_reset" -> new Action("Review the reset", scope + "/events");
            case "refused" -> new Action("Restore its access", path);
            case "no_ready_member", "cannot_start" -> new Action("Start the members", path);
            case "leader_conflict", "no_leader" -> new Action("Review the reports", path);
            case "expires_soon", "node_credentials", "certificate_expired", "ca_expired" ->
                new Action("Renew it", "/security");
            case "gateway_missing", "peer_unreachable", "gateway_outdated" ->
                new Action("Check the gateways", "/gateways");
            case "duplicate_address" -> new Action("Check its address", path);
            default -> new Action(issue.nodes().isEmpty() ? "View the events" : "Check its log", path);
        };
    }
}
