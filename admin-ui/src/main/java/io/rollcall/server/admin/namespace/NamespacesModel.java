package io.rollcall.server.admin.namespace;

import io.rollcall.server.admin.view.NamespaceSummary;
import io.rollcall.server.admin.viewer.AdminFacade;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The model of the namespace list.
 *
 * @param path the path of the page that shows the list
 * @param query the query, with its page number clamped to the last page
 * @param total the total number of namespaces
 * @param found the number of matching namespaces
 * @param rows the namespaces on the current page
 * @param managed the names of the managed namespaces among the rows
 */
public record NamespacesModel(
        String path, NamespaceQuery query, int total, int found, List<NamespaceSummary> rows, Set<String> managed) {
    static final int PAGE_SIZE = 50;

    public static NamespacesModel of(
            String path, NamespaceQuery query, List<NamespaceSummary> namespaces, AdminFacade facade) {
        List<NamespaceSummary> selected = query.select(namespaces);
        int page = Math.min(query.page(), pages(selected.size()));
        List<NamespaceSummary> rows =
                selected.stream().skip((page - 1L) * PAGE_SIZE).limit(PAGE_SIZE).toList();
        Set<String> managed = rows.stream()
                .map(NamespaceSummary::name)
                .filter(name -> facade.managed(name).isPresent())
                .collect(Collectors.toSet());
        return new NamespacesModel(path, query.onPage(page), namespaces.size(), selected.size(), rows, managed);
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
