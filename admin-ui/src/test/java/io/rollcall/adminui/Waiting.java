package io.rollcall.adminui;

import java.time.Duration;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;

/** Awaitility with a timeout that a slow machine does not reach. */
final class Waiting {
    /** It only detects a hang, and is never a speed limit. */
    static final Duration TIMEOUT = Duration.ofSeconds(90);

    private Waiting() {}

    static ConditionFactory await() {
        return Awaitility.await().atMost(TIMEOUT).pollDelay(Duration.ZERO).pollInterval(Duration.ofMillis(20));
    }
}
