package io.rollcall.server.admin.overview;

import static java.util.Comparator.comparing;

import io.rollcall.server.admin.view.GatewayView;
import io.rollcall.server.admin.view.Issue;
import io.rollcall.server.admin.view.NamespaceSummary;
import io.rollcall.server.admin.view.Severity;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * The issues on the overview page, sorted by severity ("problem" before "warning"). Within each severity, gateway-wide
 * issues come first, followed by the issues that affect the most nodes. Issues with the same consequence and remedy are
 * grouped, so that the consequence and remedy are shown only once.
 *
 * @param now the time of rendering
 * @param groups the first {@value #MAX_ALERTS} issues, in groups
 * @param total the total number of issues
 */
public record Alerts(Instant now, List<Group> groups, int total) {
    static final int MAX_ALERTS = 12;

    /** @param namespaces the affected namespaces, largest first; empty for an issue of the gateway itself */
    public record Alert(Issue issue, List<NamespaceSummary> namespaces) {
        private Explanation explanation() {
            return new Explanation(issue.severity(), issue.consequence(), issue.remedy());
        }

        private int nodes() {
            return namespaces.stream().mapToInt(NamespaceSummary::nodes).sum();
        }

        /**
         * Returns a stable element id for the alert's link, so that the link keeps the keyboard focus when the list is
         * refreshed.
         */
        public String id() {
            return "alert-" + namespaces.get(0).name() + "-"
                    + Integer.toHexString(issue.summary().hashCode());
        }
    }

    /** A group of issues with the same severity, consequence and remedy. */
    public record Group(Explanation explanation, List<Alert> alerts) {}

    public record Explanation(Severity severity, String consequence, String remedy) {}

    static Alerts of(GatewayView gateway, List<NamespaceSummary> namespaces, Instant now) {
        List<Alert> alerts = new ArrayList<>();
        gateway.issues().forEach(issue -> alerts.add(new Alert(issue, List.of())));
        byIssue(namespaces).forEach((issue, affected) -> alerts.add(new Alert(issue, affected)));
        alerts.sort(comparing((Alert alert) -> alert.issue().severity())
                .thenComparing(alert -> !alert.namespaces().isEmpty())
                .thenComparing(comparing(Alert::nodes).reversed())
                .thenComparing(alert -> alert.issue().since()));
        List<Group> groups = new ArrayList<>();
        alerts.stream()
                .limit(MAX_ALERTS)
                .collect(Collectors.groupingBy(Alert::explanation, LinkedHashMap::new, Collectors.toList()))
                .forEach((explanation, similar) -> groups.add(new Group(explanation, similar)));
        return new Alerts(now, groups, alerts.size());
    }

    /**
     * Groups namespaces by issue. An issue such as a full disk is then listed once, even if it affects many namespaces.
     */
    private static Map<Issue, List<NamespaceSummary>> byIssue(List<NamespaceSummary> namespaces) {
        Map<Issue, List<NamespaceSummary>> byIssue = new LinkedHashMap<>();
        namespaces.stream()
                .sorted(comparing(NamespaceSummary::nodes).reversed())
                .forEach(namespace -> namespace.issues().forEach(issue -> byIssue.computeIfAbsent(
                                issue, unused -> new ArrayList<>())
                        .add(namespace)));
        return byIssue;
    }

    /** Returns the number of issues that are omitted because the page shows at most {@value #MAX_ALERTS}. */
    public int more() {
        return Math.max(0, total - MAX_ALERTS);
    }
}
