package io.rollcall.server.admin.namespace;

import com.google.common.collect.Maps;
import com.google.common.collect.Streams;
import io.rollcall.server.admin.namespace.NodeExcerpt.Details;
import io.rollcall.server.admin.node.NodeOrder;
import io.rollcall.server.admin.node.NodeSelection;
import io.rollcall.server.admin.node.NodeTableQuery;
import io.rollcall.server.admin.view.NodeRow;
import io.rollcall.server.admin.view.NodeView;
import io.rollcall.server.admin.web.Formats;
import io.rollcall.server.admin.web.Parameters;
import io.rollcall.server.admin.web.QueryString;
import io.rollcall.server.registry.health.NodeHealth;
import io.rollcall.text.Printable;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The model of the node table's current page.
 *
 * @param keys the metadata keys that have a column
 * @param columns the standard columns whose values differ between the rows
 * @param shared the tags and metadata that all registered nodes of this page have
 */
public record NodeTable(
        NodeSelection selection, List<String> keys, List<NodeColumn> columns, List<Row> rows, NodeExcerpt shared) {
    private static final int MAX_SHORT_TABLE = 10;

    /** @param message the text that a node that is not ready has reported, in quotes, or an empty string */
    public record Row(NodeRow node, NodeExcerpt excerpt, String message) {
        /** Returns the node's ID, or null for an operator or a reader. */
        public @Nullable String id() {
            return node.identity().nodeId().isPresent() ? node.identity().name() : null;
        }

        /** Returns how forms name this row. */
        public String formValue() {
            return Objects.requireNonNullElse(id(), node.identity().toString());
        }

        public boolean isLeader() {
            return node.registration().filter(NodeView::leader).isPresent();
        }

        public Optional<String> likelyCause() {
            return node.registration().flatMap(NodeView::likelyCause).map(cause -> cause.label());
        }
    }

    /**
     * The head of a column by which the table can be sorted.
     *
     * @param sort the value of {@code aria-sort}, or null if the table is sorted by another column
     */
    public record Header(
            String id, String name, String href, @Nullable String sort) {
        public String arrow() {
            return "descending".equals(sort) ? "↓" : "↑";
        }
    }

    /** @param requestedKeys the columns that the page already has; if there are none, they are chosen now */
    static NodeTable of(NodeSelection selection, List<String> requestedKeys, Instant gatewayStart, Instant now) {
        List<String> keys = requestedKeys.isEmpty() ? chooseKeys(selection) : requestedKeys;
        List<Optional<Details>> details = selection.rows().stream()
                .map(row -> row.registration().map(Details::of))
                .toList();
        Details common =
                Details.sharedBy(details.stream().flatMap(Optional::stream).toList());
        Details shared = new Details(common.tags(), Maps.filterKeys(common.metadata(), key -> !keys.contains(key)));
        List<Row> rows = Streams.zip(
                        selection.rows().stream(),
                        details.stream(),
                        (row, own) ->
                                new Row(row, NodeExcerpt.of(own.orElse(Details.NONE), keys, shared), message(row)))
                .toList();
        List<NodeColumn> columns = NodeColumn.shown(selection, gatewayStart, now);
        return new NodeTable(selection, keys, columns, rows, NodeExcerpt.of(shared, List.of(), Details.NONE));
    }

    /** The key by which the table is sorted always has a column, because its header shows the order. */
    private static List<String> chooseKeys(NodeSelection selection) {
        return Stream.concat(
                        Stream.of(selection.query().key()).filter(MetadataColumns::fitsHeader),
                        MetadataColumns.choose(selection.all()).stream())
                .distinct()
                .limit(MetadataColumns.MAX_COLUMNS)
                .toList();
    }

    private static String message(NodeRow row) {
        return row.notReady()
                .map(NodeHealth::message)
                .filter(text -> !text.isEmpty())
                .map(Printable::quotation)
                .orElse("");
    }

    public NodeTableQuery query() {
        return selection.query();
    }

    public boolean isLong() {
        return selection.all().size() > MAX_SHORT_TABLE;
    }

    public boolean hasDetails() {
        return rows.stream()
                .anyMatch(row -> row.excerpt().hasDetails() || !row.message().isEmpty());
    }

    /** Returns the standard columns that are not shown, because all rows have the same value in them. */
    public List<NodeColumn> sharedColumns() {
        return Stream.of(NodeColumn.values())
                .filter(column -> !columns.contains(column)
                        && column.hasValue(rows.getFirst().node()))
                .toList();
    }

    public Header header(NodeOrder order, String name) {
        return new Header(
                Parameters.enumValue(order), name, link(query().sortedBy(order)), sort(query().order() == order));
    }

    public Header header(String key) {
        boolean isNumeric =
                MetadataColumns.areMostlyNumbers(rows.stream().flatMap(row -> row.node().metadata(key).stream()));
        return new Header(
                "metadata-" + keys.indexOf(key),
                key,
                link(query().sortedByKey(key, isNumeric)),
                sort(query().key().equals(key)));
    }

    private @Nullable String sort(boolean isSorted) {
        String direction = query().descending() ? "descending" : "ascending";
        return isSorted ? direction : null;
    }

    public String pageLink(int page) {
        return link(query().onPage(page));
    }

    private String link(NodeTableQuery target) {
        String text = withColumns(target.parameters(NodeOrder.STATE));
        return text.isEmpty() ? "?" : text;
    }

    /** Returns the parameters that keep the columns when the page refreshes. */
    public String refreshParameters() {
        return withColumns(new QueryString());
    }

    private String withColumns(QueryString parameters) {
        keys.forEach(key -> parameters.with(MetadataColumns.PARAMETER, key));
        return parameters.toString();
    }

    /** Returns a text such as "110 nodes" or "3 of 110". */
    public String count() {
        int all = selection.all().size();
        return query().filter().isAll()
                ? Formats.count(all, "node", "nodes")
                : Formats.number(selection.found().size()) + " of " + Formats.number(all);
    }

    /** Returns a text such as "101 to 110 of 110". */
    public String range() {
        return Formats.number(selection.offset() + 1L) + " to "
                + Formats.number((long) selection.offset() + rows.size()) + " of "
                + Formats.number(selection.found().size());
    }
}
