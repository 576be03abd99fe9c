package io.rollcall.server.admin.node;

import io.rollcall.server.admin.view.NodeRow;
import java.util.Comparator;
import java.util.List;

/**
 * The nodes of a namespace that match a query.
 *
 * @param query the query, with its page number clamped to the last page
 * @param found all matching nodes before pagination, in the query's order
 * @param all the namespace's unfiltered list
 */
public record NodeSelection(NodeTableQuery query, List<NodeRow> found, List<NodeRow> all) {

    public static NodeSelection of(List<NodeRow> nodes, NodeTableQuery query) {
        // The input is already ordered by id, so that order needs no sorting.
        boolean isAlreadySorted = query.order() == NodeOrder.NODE && !query.descending();
        List<NodeRow> found = query.filter().isAll()
                ? nodes
                : nodes.stream().filter(query.filter()::matches).toList();
        List<NodeRow> ordered = isAlreadySorted ? found : sort(found, query);
        int pages = pages(ordered.size(), query.size());
        return new NodeSelection(query.page() > pages ? query.onPage(pages) : query, ordered, nodes);
    }

    private static List<NodeRow> sort(List<NodeRow> rows, NodeTableQuery query) {
        return query.order() == NodeOrder.METADATA
                ? MetadataValue.sort(rows, query.key(), query.descending())
                : rows.stream().sorted(comparator(query)).toList();
    }

    /** In the page's default order, exact matches of the search text come first. */
    private static Comparator<NodeRow> comparator(NodeTableQuery query) {
        Comparator<NodeRow> order = query.order().comparator(query.descending());
        if (query.order() != NodeOrder.STATE
                || query.descending()
                || query.filter().text().isEmpty()) {
            return order;
        }
        return Comparator.comparing((NodeRow row) -> !query.filter().matchesExactly(row))
                .thenComparing(order);
    }

    private static int pages(int found, int size) {
        return Math.max(1, (found + size - 1) / size);
    }

    public long count(NodeFilter.State state) {
        return all.stream().filter(state::includes).count();
    }

    public int pages() {
        return pages(found.size(), query.size());
    }

    /** Returns the matching nodes on the page that the query selects. */
    public List<NodeRow> rows() {
        return found.subList(offset(), Math.min(found.size(), offset() + query.size()));
    }

    /** Returns the number of nodes on the preceding pages. */
    public int offset() {
        return (query.page() - 1) * query.size();
    }
}
