package io.rollcall.server.admin.page;

import io.rollcall.server.admin.view.NamespaceSummary;
import java.util.Collection;
import java.util.List;

/**
 * A page that refreshes automatically.
 *
 * @param title the title of the browser tab
 * @param active the page's key in the {@link Navigation}, such as {@code overview}, or {@code ns:} followed by a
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

    /** Creates a page whose content is a single section. */
    public View(
            String title,
            String active,
            String events,
            long revision,
            ApiEquivalent api,
            String template,
            Object model) {
        this(title, active, events, revision, api, List.of(new Part("page", template, model)));
    }

    /**
     * Returns the revision number for a page that shows all namespaces. The number is the sum of the namespaces'
     * revisions, so it increases whenever any namespace changes.
     */
    public static long revision(Collection<NamespaceSummary> all) {
        return all.stream().mapToLong(NamespaceSummary::revision).sum();
    }
}
