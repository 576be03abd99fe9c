package io.rollcall.server.tenant.state;

import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * The settings of a throwaway namespace, which the gateway deletes once it is idle (E7). This record is stored as JSON,
 * so renaming a component changes the stored format.
 *
 * @param idleTime from 10 seconds to 30 days. It is chosen when the namespace is created, and never changes.
 * @param closingSince null unless the namespace is about to be deleted. It is then the time at which the owning gateway
 *     began to check once more that the namespace is idle. No node can register, enroll or renew during that check.
 */
public record Throwaway(Duration idleTime, @Nullable Instant closingSince) {
    private static final Duration MIN_IDLE_TIME = Duration.ofSeconds(10);
    private static final Duration MAX_IDLE_TIME = Duration.ofDays(30);

    public Throwaway {
        requireValid(idleTime);
    }

    /** @throws IllegalArgumentException if the time is out of range */
    public static Duration requireValid(Duration idleTime) {
        if (idleTime.compareTo(MIN_IDLE_TIME) < 0 || idleTime.compareTo(MAX_IDLE_TIME) > 0) {
            throw new IllegalArgumentException("invalid idle time (expected: 10s to 30d)");
        }
        return idleTime;
    }
}
