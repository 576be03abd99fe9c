package io.rollcall.server.admin.web;

import io.rollcall.server.admin.view.NamespaceSummary;
import java.util.List;

/**
 * A page that refreshes automatically.
 *
 * @param title the title of the browser tab
 * @param active the page's key in the navigation bar, such as {@code overview}, or {@code ns:} followed by a
 *     namespace name
 * @param events the path of the event stream that triggers refreshes
 * @param revision the revision that the page shows
 * @param api the content of the "API" menu
 * @param parts the independently refreshed sections of the page's content; their ids must be the same on every refresh
 */
public record View(String title, String active, String events, long revision, ApiEquivalent api, List<Part> parts) {
    public View {
        parts = List.copyOf(parts);
    }

    /** Creates a page that refreshes when any of the namespaces changes. Its revision is the sum of their revisions. */
    public static View ofAll(
            List<NamespaceSummary> namespaces, String title, String active, ApiEquivalent api, Part... parts) {
        long revision =
                namespaces.stream().mapToLong(NamespaceSummary::revision).sum();
        return new View(title, active, "/api/v1/events", revision, api, List.of(parts));
    }
}
