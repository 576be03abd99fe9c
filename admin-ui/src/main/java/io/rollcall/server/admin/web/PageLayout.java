package io.rollcall.server.admin.web;

import java.time.Duration;

/**
 * The model of the layout that surrounds a page's content.
 *
 * @param active the key of the navigation entry to highlight for this page
 * @param events the path of the event stream that triggers refreshes, or empty for a static page
 * @param eventInterval the longest time between two events of a working stream
 * @param isReloadable whether the page is the response to a GET request
 */
public record PageLayout(
        Assets assets,
        String title,
        String active,
        String user,
        String csrf,
        String events,
        Duration eventInterval,
        String version,
        boolean isReloadable) {

    /** Returns whether the page refreshes automatically. */
    public boolean live() {
        return !events.isEmpty();
    }
}
