package io.rollcall.server.admin.web;

/**
 * The ways to get a page's data without a browser. The "API" menu in the page header lists them.
 *
 * @param path the API path that returns the data as JSON, including its query string
 * @param command the related {@code rollcall} command, or empty if there is none
 */
public record ApiEquivalent(String path, String command) {

    /** Creates an instance for a page that has no related {@code rollcall} command. */
    public ApiEquivalent(String path) {
        this(path, "");
    }
}
