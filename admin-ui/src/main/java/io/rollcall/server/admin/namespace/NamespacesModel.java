package io.rollcall.server.admin.namespace;

import io.rollcall.server.admin.view.NamespaceSummary;
import io.rollcall.server.admin.viewer.AdminFacade;
import io.rollcall.server.admin.web.chart.ChartFacade;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The model of the namespace list.
 *
 * @param path the path of the page that shows the list
 * @param query the query, with its page number clamped to the last page
 * @param total the total number of namespaces
 * @param found the number of matching namespaces
 * @param rows the namespaces on the current page
 * @param leaderNames for each row that has a leader, the name of its machine, or else its address
 */
public record NamespacesModel(
        String path,
        NamespaceQuery query,
        int total,
        int found,
        List<NamespaceSummary> rows,
        Map<String, String> leaderNames) {
    static final int PAGE_SIZE = 50;

    public static NamespacesModel of(
            String path, NamespaceQuery query, List<NamespaceSummary> namespaces, AdminFacade facade) {
        List<NamespaceSummary> selected = query.select(namespaces);
        int page = Math.min(query.page(), pages(selected.size()));
        List<NamespaceSummary> rows =
                selected.stream().skip((page - 1L) * PAGE_SIZE).limit(PAGE_SIZE).toList();
        Map<String, String> names = new HashMap<>();
        for (NamespaceSummary row : rows) {
            row.leader()
                    .ifPresent(leader -> names.put(
                            row.name(),
                            new ChartFacade(facade)
                                    .machineName(row.name(), leader.nodeId(), leader.since())
                                    .orElse(leader.address())));
        }
        return new NamespacesModel(path, query.onPage(page), namespaces.size(), selected.size(), rows, names);
    }

    private static int pages(int rows) {
        return Math.max(1, (rows + PAGE_SIZE - 1) / PAGE_SIZE);
    }

    public int pages() {
        return pages(found);
    }

    /** Returns the 1-based position of this page's first row within the whole list. */
    public int first() {
        return (query.page() - 1) * PAGE_SIZE + 1;
    }

    /** Returns the {@code aria-sort} value for the header of the column that sorts by {@code order}. */
    public String ariaSort(NamespaceOrder order) {
        if (query.order() != order) {
            return "none";
        }
        return order == NamespaceOrder.NODES ? "descending" : "ascending";
    }
}
