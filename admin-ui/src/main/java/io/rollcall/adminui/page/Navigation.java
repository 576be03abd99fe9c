package io.rollcall.adminui.page;

import java.util.List;
import java.util.Set;

/** The console's main pages, in navigation order. Only pages that have a registered route are shown. */
public final class Navigation {
    private static final List<Entry> ALL = List.of(
            new Entry("overview", "/", "Overview"),
            new Entry("namespaces", "/namespaces", "Namespaces"),
            new Entry("events", "/events", "Events"),
            new Entry("security", "/security", "Security"),
            new Entry("gateways", "/gateways", "Gateways"),
            new Entry("connect", "/connect", "Connect a node"),
            new Entry("account", "/account", "Account"));

    private volatile Set<String> paths = Set.of();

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

    /** Records which routes the server has registered. Navigation entries without a route are hidden. */
    public void setRoutes(Set<String> routePaths) {
        paths = Set.copyOf(routePaths);
    }

    /** Returns whether there is a route with this path. */
    public boolean hasRoute(String path) {
        return paths.contains(path);
    }

    List<Entry> entries() {
        return ALL.stream().filter(entry -> hasRoute(entry.path())).toList();
    }
}
