package io.rollcall.server.admin.overview;

import static java.util.Comparator.comparing;

import io.rollcall.server.admin.view.GatewayView;
import io.rollcall.server.admin.view.IssueRow;
import io.rollcall.server.admin.view.NamespaceSummary;
import io.rollcall.server.admin.viewer.AdminFacade;
import io.rollcall.server.registry.advice.Issue;
import io.rollcall.server.registry.health.Health;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The issues on the overview page, most severe first. Within each severity, the issues of the gateway itself and those
 * that several namespaces share come first. Ties are broken by time, newest first, so that an old warning does not hide
 * a new one.
 *
 * @param now the time of rendering
 * @param rows the first {@value #MAX_ROWS} issues
 * @param muted the muted and throwaway namespaces, ordered by name
 * @param isKnown whether the gateway knows the health of the clusters (H3)
 */
public record Alerts(Instant now, List<IssueRow> rows, int total, List<NamespaceSummary> muted, boolean isKnown) {

    static final int MAX_ROWS = 25;
    private static final int MAX_MUTED_ROWS = 5;

    static Alerts of(AdminFacade facade, GatewayView gateway, List<NamespaceSummary> namespaces, Instant now) {
        List<IssueRow> rows = new ArrayList<>();
        gateway.issues().forEach(issue -> rows.add(new IssueRow(issue, List.of())));
        Map<Issue, List<NamespaceSummary>> shared = new LinkedHashMap<>();
        SilentMachines machines = new SilentMachines();
        for (NamespaceSummary namespace : namespaces) {
            for (Issue issue : namespace.unmutedIssues()) {
                if (issue.nodes().isEmpty()) {
                    shared.computeIfAbsent(issue, _ -> new ArrayList<>()).add(namespace);
                } else if (!machines.offer(facade, namespace, issue)) {
                    rows.add(new IssueRow(issue, List.of(namespace)));
                }
            }
        }
        rows.addAll(machines.rows(facade));
        shared.forEach((issue, affected) -> rows.add(new IssueRow(issue, affected)));
        rows.sort(comparing((IssueRow row) -> row.issue().severity())
                .thenComparing(row -> row.namespaces().size() == 1)
                .thenComparing(row -> row.issue().since(), Comparator.reverseOrder()));
        boolean isKnown = namespaces.stream().noneMatch(namespace -> namespace.health() == Health.UNKNOWN);
        List<NamespaceSummary> muted =
                namespaces.stream().filter(NamespaceSummary::areFaultsMuted).toList();
        return new Alerts(now, rows.stream().limit(MAX_ROWS).toList(), rows.size(), muted, isKnown);
    }

    /** Returns the first few muted namespaces. */
    public List<NamespaceSummary> mutedRows() {
        return muted.stream().limit(MAX_MUTED_ROWS).toList();
    }
}
