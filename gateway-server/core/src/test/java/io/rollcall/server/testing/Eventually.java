package io.rollcall.server.testing;

import java.time.Duration;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;

/** Awaitility with a timeout that only detects hangs. A busy machine can exceed its default of 10 s. */
public final class Eventually {
    public static final Duration TIMEOUT = Duration.ofSeconds(90);

    private Eventually() {}

    public static ConditionFactory await() {
        return Awaitility.await().atMost(TIMEOUT);
    }
}
