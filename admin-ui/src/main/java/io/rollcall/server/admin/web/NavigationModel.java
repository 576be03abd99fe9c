package io.rollcall.server.admin.web;

import io.rollcall.server.admin.view.NamespaceSummary;
import io.rollcall.server.admin.viewer.RoleBindings;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The model of the navigation bar.
 *
 * @param active the key of the navigation entry to highlight for the current page
 */
public record NavigationModel(List<Entry> entries, String active, int namespaces, long nodes) {
    private static final List<Entry> ALL = List.of(
            new Entry("overview", "/", "Overview"),
            new Entry("namespaces", "/namespaces", "Namespaces"),
            new Entry("machines", "/search", "Machines"),
            new Entry("events", "/events", "Events"),
            new Entry("security", "/security", "Security"),
            new Entry("gateways", "/gateways", "Gateways"),
            new Entry("connect", "/connect", "Connect a node"),
            new Entry("teams", "/teams", "Teams"),
            new Entry("users", "/accounts", "Accounts"),
            new Entry("tokens", "/api-tokens", "Tokens"));

    /**
     * A link in the navigation bar.
     *
     * @param key the entry's identifier; a page highlights this entry by using the key as its {@link View#active} value
     */
    public record Entry(String key, String path, String label) {
        /**
         * Returns whether this entry should be highlighted, which is the case on its own page and on that page's
         * subpages.
         */
        public boolean isActive(String active) {
            return key.equals(active) || (key.equals("namespaces") && active.startsWith("ns:"));
        }
    }

    /** Returns the figure beside an entry, or null if it has none. */
    public @Nullable String count(Entry entry) {
        return switch (entry.key()) {
            case "overview" -> Formats.count(nodes, "node", "nodes");
            case "namespaces" -> Formats.number(namespaces);
            default -> null;
        };
    }

    static NavigationModel of(
            boolean isClustered, RoleBindings access, String active, List<NamespaceSummary> namespaces) {
        List<Entry> entries = ALL.stream()
                .filter(entry -> isClustered || !entry.key().equals("gateways"))
                .filter(entry -> access.canViewAll()
                        || !access.teams().isEmpty()
                        || !entry.key().equals("teams"))
                .filter(entry -> access.canManageAccounts() || !entry.key().equals("users"))
                .toList();
        long nodes = namespaces.stream().mapToLong(NamespaceSummary::nodes).sum();
        return new NavigationModel(entries, active, namespaces.size(), nodes);
    }
}
