package io.rollcall.server.tenant.incident;

import io.rollcall.server.tenant.namespace.record.ManagedNamespace.Ref;
import io.rollcall.text.Durations;
import java.time.Duration;
import java.time.Instant;

/**
 * A period of planned work, in which a cluster raises no health alerts, although its actual health is still shown. This
 * record is stored as JSON, so renaming a component changes the stored format.
 *
 * @param by the user or API token that muted the cluster, as text for display
 * @param reason the reason that the user gave, in at most 200 characters
 * @param until the time at which the mute ends
 */
public record Mute(Ref namespace, String by, String reason, Instant until) {
    private static final Duration MIN_DURATION = Duration.ofSeconds(1);

    /**
     * The maximum duration of a mute. It is limited because a forgotten mute hides real outages. If the planned work
     * takes longer, the user must mute the cluster again.
     */
    private static final Duration MAX_DURATION = Duration.ofDays(7);

    /** @throws IllegalArgumentException if a mute cannot last this long */
    public static Duration requireValid(Duration duration) {
        if (duration.compareTo(MIN_DURATION) < 0 || duration.compareTo(MAX_DURATION) > 0) {
            throw new IllegalArgumentException("a mute must last from 1s to 7d");
        }
        return duration;
    }

    /** @throws IllegalArgumentException if the text is not a valid duration of a mute; the message gives the range */
    public static Duration parseDuration(String text) {
        return Durations.parse(text, Durations.format(MIN_DURATION), Durations.format(MAX_DURATION));
    }
}
