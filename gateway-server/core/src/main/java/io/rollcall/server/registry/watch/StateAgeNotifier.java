package io.rollcall.server.registry.watch;

import io.rollcall.server.registry.Freshness;
import java.time.Duration;

/**
 * Keeps watchers informed of the age of this gateway's state, so that they can move to another gateway (R2). Every
 * watch message carries the age. This class triggers a message when the state becomes stale, every two seconds while it
 * stays stale, and when it is current again. Not thread-safe.
 */
public final class StateAgeNotifier {
    /** The interval at which {@link #check} must be called. */
    public static final Duration CHECK_INTERVAL = Duration.ofMillis(200);

    private static final Duration REPEAT_INTERVAL = Duration.ofSeconds(2);

    private final Feed feed;
    private final Freshness freshness;
    private Duration notifiedAge = Duration.ZERO;

    public StateAgeNotifier(Feed feed, Freshness freshness) {
        this.feed = feed;
        this.freshness = freshness;
    }

    public void check() {
        Duration age = freshness.age();
        if (age.isZero() != notifiedAge.isZero() || age.minus(notifiedAge).abs().compareTo(REPEAT_INTERVAL) >= 0) {
            notifiedAge = age;
            feed.notifyAllWatchers();
        }
    }
}
