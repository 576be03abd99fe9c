package io.rollcall.server.admin.page;

import java.util.List;

/** The console's main pages, in navigation order. */
public final class Navigation {
    private static final List<Entry> ALL = List.of(
            new Entry("overview", "/", "Overview"),
            new Entry("namespaces", "/namespaces", "Namespaces"),
            new Entry("events", "/events", "Events"),
            new Entry("security", "/security", "Security"),
            new Entry("gateways", "/gateways", "Gateways"),
            new Entry("connect", "/connect", "Connect a node"),
            new Entry("account", "/account", "Account"));

    private Navigation() {}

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

    /** Returns the entries to show. Only a member of a gateway cluster has the Gateways page. */
    static List<Entry> entries(boolean isClustered) {
        return ALL.stream()
                .filter(entry -> isClustered || !entry.key().equals("gateways"))
                .toList();
    }
}
