package io.rollcall.client;

import java.time.Duration;
import java.time.Instant;

/** Converts the numeric time fields of the protocol to {@code java.time} values. */
final class WireTime {

    private WireTime() {}

    static Instant instant(double epochSeconds) {
        return Instant.ofEpochMilli(Math.round(epochSeconds * 1000));
    }

    /**
     * Converts a protocol field in milliseconds to a duration. Returns {@code fallback} if the value is 0, which is the
     * case when a legacy gateway does not send the field.
     */
    static Duration millisOr(long millis, Duration fallback) {
        return millis > 0 ? Duration.ofMillis(millis) : fallback;
    }
}
