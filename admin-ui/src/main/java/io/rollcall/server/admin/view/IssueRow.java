package io.rollcall.server.admin.view;

import io.rollcall.server.registry.advice.Issue;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;

/**
 * One line of a list of issues.
 *
 * @param namespaces the affected namespaces. There are none for the gateway's own issue, and several for a shared cause
 *     such as a full disk
 * @param machine the unverified name of the machine, if the issue is about the silent nodes of one machine
 */
public record IssueRow(Issue issue, List<NamespaceSummary> namespaces, Optional<String> machine) {
    private static final int MAX_LISTED_NAMESPACES = 12;

    public IssueRow(Issue issue, List<NamespaceSummary> namespaces) {
        this(issue, namespaces, Optional.empty());
    }

    /** Returns the first few namespaces. */
    public List<NamespaceSummary> listedNamespaces() {
        return namespaces.stream().limit(MAX_LISTED_NAMESPACES).toList();
    }

    /**
     * A link to the page on which the user can inspect or fix the issue. The label says what that page shows, such as
     * "View the events", and not how to fix the issue.
     */
    public record Action(String label, String path) {}

    /**
     * Returns the HTML element ID of this row. The ID stays the same when the page refreshes, so that an expanded row
     * stays expanded and keeps the keyboard focus.
     */
    public String id() {
        String scope = namespaces.isEmpty()
                ? Integer.toHexString(issue.summary().hashCode())
                : namespaces.getFirst().name();
        return "issue-" + scope + "-" + issue.cause()
                + (issue.nodes().isEmpty() ? "" : "-" + issue.nodes().getFirst());
    }

    public Action action() {
        if (machine.isPresent()) {
            return new Action(
                    "View the machine", "/search?machine=" + URLEncoder.encode(machine.get(), StandardCharsets.UTF_8));
        }
        String scope =
                namespaces.size() == 1 ? "/namespaces/" + namespaces.getFirst().name() : "";
        Action events = new Action("View the events", scope + "/events");
        return switch (issue.cause()) {
            case "cluster_reset" -> events;
            case "api_tokens" -> new Action("Manage the tokens", "/api-tokens");
            case "expires_soon", "certificate_expired", "ca_expired" ->
                new Action("View the certificates", "/security");
            case "node_credentials", "loopback_address" ->
                new Action("View the nodes", scope.isEmpty() ? "/namespaces" : scope);
            case "no_namespace_served", "namespace_damaged", "memory_budget", "connection_budget" ->
                new Action("View the namespaces", "/namespaces");
            case "gateway_missing", "gateway_outdated", "peer_unreachable", "peer_address", "stepped_down" ->
                new Action("View the gateways", "/gateways");
            default ->
                issue.nodes().isEmpty()
                        ? events
                        : new Action(
                                "View node " + issue.nodes().getFirst(),
                                scope + "/nodes/" + issue.nodes().getFirst());
        };
    }
}
