package io.rollcall.server.admin.namespace;

import io.javalin.http.BadRequestResponse;
import io.rollcall.server.admin.view.NamespaceSummary;
import io.rollcall.server.admin.web.Parameters;
import io.rollcall.server.admin.web.QueryString;
import java.util.List;
import java.util.Locale;
import java.util.function.Predicate;

/**
 * The filter, sort order and page of the namespace list, as given in a query string such as
 * {@code ?text=raft&show=attention&order=name&page=2}.
 *
 * @param text the search text, in lower case. A namespace matches if its name contains this text.
 *     An empty text matches all namespaces.
 * @param page the page number, starting at 1
 */
public record NamespaceQuery(String text, Show show, NamespaceOrder order, int page) {
    /** A filter on the state of a namespace. */
    @SuppressWarnings("ImmutableEnumChecker") // The predicates are stateless.
    public enum Show {
        ALL("All", _ -> true),
        ATTENTION("Needs attention", namespace -> !namespace.unmutedIssues().isEmpty()),
        MUTED("Muted", NamespaceSummary::areFaultsMuted),
        /** Namespaces that have nodes but no leader. This is normal for a gossip cluster. */
        LEADERLESS(
                "No leader",
                namespace -> namespace.nodes() > 0 && namespace.leader().isEmpty()),
        EMPTY("No nodes", namespace -> namespace.nodes() == 0);

        private final String label;
        private final Predicate<NamespaceSummary> predicate;

        Show(String label, Predicate<NamespaceSummary> predicate) {
            this.label = label;
            this.predicate = predicate;
        }

        public String label() {
            return label;
        }
    }

    /**
     * Parses the query parameters.
     *
     * @param defaultOrder the order to use if the request specifies none
     * @throws BadRequestResponse if a parameter is invalid; the message names the parameter
     */
    public static NamespaceQuery of(Parameters parameters, NamespaceOrder defaultOrder) {
        return new NamespaceQuery(
                parameters.text("text").toLowerCase(Locale.ROOT),
                parameters.enumValue("show", Show.class).orElse(Show.ALL),
                parameters.enumValue("order", NamespaceOrder.class).orElse(defaultOrder),
                parameters.number("page", 1, 1, Integer.MAX_VALUE));
    }

    /** Returns all matching namespaces in order, without pagination. */
    public List<NamespaceSummary> select(List<NamespaceSummary> all) {
        return all.stream()
                .filter(namespace -> namespace.name().contains(text))
                .filter(show.predicate)
                .sorted(order.comparator())
                .toList();
    }

    public NamespaceQuery with(Show other) {
        return new NamespaceQuery(text, other, order, 1);
    }

    public NamespaceQuery with(NamespaceOrder other) {
        return new NamespaceQuery(text, show, other, 1);
    }

    public NamespaceQuery onPage(int other) {
        return new NamespaceQuery(text, show, order, other);
    }

    /** Returns the query string, including the leading question mark. */
    public String queryString() {
        return new QueryString()
                .with("order", Parameters.enumValue(order))
                .with("show", show == Show.ALL ? "" : Parameters.enumValue(show))
                .with("text", text)
                .with("page", page == 1 ? "" : Integer.toString(page))
                .toString();
    }
}
