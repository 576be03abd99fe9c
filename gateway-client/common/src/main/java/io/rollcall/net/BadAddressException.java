package io.rollcall.net;

import org.jspecify.annotations.Nullable;

/** Thrown when a string cannot be parsed as a {@link Host}, a {@link HostPort} or a {@link Network}. */
public final class BadAddressException extends IllegalArgumentException {
    private final String expected;

    BadAddressException(String text, String expected) {
        this(text, expected, null);
    }

    BadAddressException(String text, String expected, @Nullable Exception cause) {
        super("'" + text + "' (expected: " + expected + ")", cause);
        this.expected = expected;
    }

    /**
     * Returns a description of the expected format. Unlike the exception's message, this description does not quote the
     * input.
     */
    public String expected() {
        return expected;
    }
}
