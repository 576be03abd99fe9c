package io.rollcall.client.internal.credentials;

import org.jspecify.annotations.Nullable;

/** The adapters' setting {@code peer-tls}. */
public final class PeerTlsSetting {
    private PeerTlsSetting() {}

    /**
     * Parses the setting's value. Null means false.
     *
     * @throws IllegalArgumentException unless the value is {@code true} or {@code false}, so that a typo cannot
     *     disable TLS
     */
    public static boolean parse(@Nullable String value) {
        if (value != null && !value.matches("true|false")) {
            throw new IllegalArgumentException("peer-tls: '" + value + "' (expected: true or false)");
        }
        return Boolean.parseBoolean(value);
    }
}
