package io.rollcall.server.admin;

import java.time.Duration;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;

/** Configures Awaitility with a timeout that is generous enough for slow machines. */
public final class Waiting {
    /** This timeout exists to detect hangs, not to assert performance. */
    public static final Duration TIMEOUT = Duration.ofSeconds(90);

    private Waiting() {}

    public static ConditionFactory await() {
        return Awaitility.await().atMost(TIMEOUT).pollDelay(Duration.ZERO).pollInterval(Duration.ofMillis(20));
    }
}
