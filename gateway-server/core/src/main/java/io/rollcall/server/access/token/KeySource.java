package io.rollcall.server.access.token;

import io.rollcall.server.base.error.RefusedException;
import org.jspecify.annotations.Nullable;

/** Provides the token signing keys of one namespace. Methods are called on the event loop and must not block. */
@FunctionalInterface
public interface KeySource {
    /**
     * Returns the namespace's current signing keys.
     *
     * @throws RefusedException KEYS_UNAVAILABLE if the keys have not been fetched yet, or if the last successful fetch
     *     was too long ago
     */
    Keys keys();

    /** Returns the active keys, or null if they are unavailable. */
    default @Nullable TokenKeys keysOrNull() {
        try {
            return keys().keys();
        } catch (RefusedException unavailable) {
            return null; // Calls are refused until the keys are available.
        }
    }

    /** Called when a token was signed with an unknown key, which suggests that the issuer has published new keys. */
    default void onUnknownKey() {}

    /**
     * @param validForMillis how long the keys may be used before the caller must get them from the {@code KeySource}
     *     again
     */
    record Keys(TokenKeys keys, long validForMillis) {
        /** Wraps keys that were loaded from a file. They stay valid until the file changes. */
        public static Keys ofFile(TokenKeys keys) {
            return new Keys(keys, Long.MAX_VALUE);
        }
    }
}
