package io.rollcall.server.access.token;

import io.rollcall.server.access.token.IgnoredKeys.Cause;

/**
 * Thrown when a JWK cannot be used to verify tokens. The exception has no stack trace, because {@link KeySetReader}
 * only records the message and continues with the next key.
 */
final class UnusableKeyException extends Exception {
    private final Cause category;

    /** @param message an explanation that contains no key material */
    UnusableKeyException(Cause category, String message) {
        super(message, null, false, false);
        this.category = category;
    }

    Cause category() {
        return category;
    }
}
