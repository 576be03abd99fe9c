package io.rollcall.client;

import java.time.Duration;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;

/**
 * Provides Awaitility's {@code await()} with a long timeout that is meant only to detect hangs. Awaitility's default of
 * 10 s is too short on a busy machine.
 */
public final class Eventually {
    public static final Duration TIMEOUT = Duration.ofSeconds(90);

    private Eventually() {}

    public static ConditionFactory await() {
        return Awaitility.await().atMost(TIMEOUT);
    }
}
