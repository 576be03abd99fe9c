package io.rollcall.server.admin.node;

import io.javalin.http.BadRequestResponse;
import io.rollcall.server.admin.web.Parameters;
import io.rollcall.server.admin.web.QueryString;

/**
 * The filter, sort order and page of a node list, as given in a query string.
 *
 * <pre>
 *   ?state=failed&amp;capability=gpu&amp;text=zone%3Dnorth&amp;order=heartbeat&amp;descending=true&amp;page=2&amp;size=50
 * </pre>
 *
 * @param key the metadata key for the order {@code METADATA}, and otherwise empty
 * @param page the page number, starting at 1
 * @param size the number of rows per page, 1 to {@value #MAX_PAGE_SIZE}
 */
public record NodeTableQuery(NodeFilter filter, NodeOrder order, String key, boolean descending, int page, int size) {
    static final int DEFAULT_PAGE_SIZE = 100;
    static final int MAX_PAGE_SIZE = 1_000;

    /**
     * Parses the query parameters.
     *
     * @param defaultOrder the order to use if the request specifies none
     * @throws BadRequestResponse if a parameter is invalid; the message names the parameter
     */
    public static NodeTableQuery of(Parameters parameters, NodeOrder defaultOrder) {
        NodeOrder order = parameters.enumValue("order", NodeOrder.class).orElse(defaultOrder);
        String key = order == NodeOrder.METADATA ? parameters.text("key") : "";
        if (order == NodeOrder.METADATA && key.isEmpty()) {
            throw new BadRequestResponse("key: missing (expected: the metadata key for the order metadata)");
        }
        return new NodeTableQuery(
                new NodeFilter(
                        parameters.enumValue("state", NodeFilter.State.class),
                        parameters.text("capability"),
                        parameters.text("text")),
                order,
                key,
                parameters.flag("descending"),
                parameters.number("page", 1, 1, Integer.MAX_VALUE),
                parameters.number("size", DEFAULT_PAGE_SIZE, 1, MAX_PAGE_SIZE));
    }

    public NodeTableQuery onPage(int otherPage) {
        return new NodeTableQuery(filter, order, key, descending, otherPage, size);
    }

    /**
     * Returns this query sorted by the given column. If the query is already sorted by that column, the direction is
     * reversed.
     */
    public NodeTableQuery sortedBy(NodeOrder column) {
        return new NodeTableQuery(filter, column, "", column == order && !descending, 1, size);
    }

    /** Like {@link #sortedBy}, for a metadata key. Numbers start with the highest, because that is the usual question. */
    public NodeTableQuery sortedByKey(String otherKey, boolean isNumeric) {
        return new NodeTableQuery(
                filter, NodeOrder.METADATA, otherKey, otherKey.equals(key) ? !descending : isNumeric, 1, size);
    }

    /**
     * Returns the query string for a route whose default order is {@code defaultOrder}. It starts with a question mark,
     * or is empty if the query has only the defaults.
     */
    public String queryString(NodeOrder defaultOrder) {
        return parameters(defaultOrder).toString();
    }

    /** Like {@link #queryString(NodeOrder)}, for a caller that adds parameters. */
    public QueryString parameters(NodeOrder defaultOrder) {
        return new QueryString()
                .with("state", filter.state().map(Parameters::enumValue).orElse(""))
                .with("capability", filter.capability())
                .with("text", filter.text())
                .with("order", order == defaultOrder && !descending ? "" : Parameters.enumValue(order))
                .with("key", key)
                .with("descending", descending ? "true" : "")
                .with("page", page == 1 ? "" : Integer.toString(page))
                .with("size", size == DEFAULT_PAGE_SIZE ? "" : Integer.toString(size));
    }
}
