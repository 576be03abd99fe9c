package io.rollcall.client;

import java.time.Duration;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;

/**
 * Provides Awaitility's {@code await()} with a long timeout that is meant only to detect hangs. Awaitility's default of
 * 10 s is too short on a busy machine.
 */
final class Eventually {
    static final Duration TIMEOUT = Duration.ofSeconds(90);

    private Eventually() {}

    static ConditionFactory await() {
        return Awaitility.await().atMost(TIMEOUT);
    }
}
