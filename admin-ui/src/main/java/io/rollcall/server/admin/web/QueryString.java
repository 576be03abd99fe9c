package io.rollcall.server.admin.web;

import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;

/** Builds the query string of a URL. Not thread-safe. */
public final class QueryString {
    private final StringBuilder text = new StringBuilder();

    /** Adds a parameter, unless its value is empty. */
    public QueryString with(String name, String value) {
        if (!value.isEmpty()) {
            text.append(text.isEmpty() ? '?' : '&')
                    .append(name)
                    .append('=')
                    .append(URLEncoder.encode(value, StandardCharsets.UTF_8));
        }
        return this;
    }

    /** Returns the query string with its leading question mark, or an empty string if there are no parameters. */
    @Override
    public String toString() {
        return text.toString();
    }
}
