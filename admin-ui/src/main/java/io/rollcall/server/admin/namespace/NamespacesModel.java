package io.rollcall.server.admin.namespace;

import io.rollcall.server.admin.view.NamespaceSummary;
import io.rollcall.server.admin.viewer.AdminFacade;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The model of the namespace list.
 *
 * @param query the query, with its page number clamped to the last page
 * @param total the total number of namespaces
 * @param found the number of matching namespaces
 * @param rows the namespaces on the current page
 * @param managed the names of the managed namespaces among the rows
 * @param ofMachine the names of the namespaces that have a node on the machine that the query's text names
 */
public record NamespacesModel(
        NamespaceQuery query,
        int total,
        int found,
        List<NamespaceSummary> rows,
        Set<String> managed,
        Set<String> ofMachine) {
    static final int PAGE_SIZE = 50;

    static NamespacesModel of(NamespaceQuery query, List<NamespaceSummary> namespaces, AdminFacade facade) {
        Set<String> ofMachine = facade.nodes().namespacesOfMachine(query.text());
        List<NamespaceSummary> selected = query.select(namespaces, ofMachine);
        int page = Math.min(query.page(), pages(selected.size()));
        List<NamespaceSummary> rows =
                selected.stream().skip((page - 1L) * PAGE_SIZE).limit(PAGE_SIZE).toList();
        Set<String> managed = rows.stream()
                .map(NamespaceSummary::name)
                .filter(name -> facade.managed(name).isPresent())
                .collect(Collectors.toSet());
        return new NamespacesModel(query.onPage(page), namespaces.size(), selected.size(), rows, managed, ofMachine);
    }

    private static int pages(int rows) {
        return Math.max(1, (rows + PAGE_SIZE - 1) / PAGE_SIZE);
    }

    public int pages() {
        return pages(found);
    }

    /** Returns the path of a namespace's node list, filtered by the machine that the query names. */
    public String machinePath(NamespaceSummary namespace) {
        return SearchPage.nodeList(namespace.name(), query.text());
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
