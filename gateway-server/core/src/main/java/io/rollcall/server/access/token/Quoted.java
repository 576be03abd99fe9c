package io.rollcall.server.access.token;

import io.rollcall.text.Printable;

/** Quotes untrusted values for use in messages. The values are truncated and made {@link Printable}. */
final class Quoted {
    static final int MAX_LENGTH = 100;

    private Quoted() {}

    static String of(String value) {
        return "'" + Printable.line(value, MAX_LENGTH) + "'";
    }
}
