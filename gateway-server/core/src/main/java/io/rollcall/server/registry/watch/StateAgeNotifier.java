package io.rollcall.server.registry.watch;

import io.rollcall.server.registry.Freshness;
import java.time.Duration;

/**
 * Tells watchers how outdated this gateway's copy of the registry may be, so that they can switch to another gateway
 * (R2). Every watch message includes this value, which is called the state's age. This class sends all watchers an
 * extra message when the state becomes stale, every two seconds while it stays stale, and when it is current again. Not
 * thread-safe.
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
