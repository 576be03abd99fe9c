package io.rollcall.server.admin.page;

import io.rollcall.server.admin.view.NamespaceSummary;
import java.util.List;

/**
 * The model of the navigation bar.
 *
 * @param active the key of the navigation entry to highlight for the current page
 */
public record NavigationModel(List<Navigation.Entry> entries, String active, int namespaces, long nodes) {
    static NavigationModel of(List<Navigation.Entry> entries, String active, List<NamespaceSummary> namespaces) {
        long nodes = namespaces.stream().mapToLong(NamespaceSummary::nodes).sum();
        return new NavigationModel(entries, active, namespaces.size(), nodes);
    }
}
