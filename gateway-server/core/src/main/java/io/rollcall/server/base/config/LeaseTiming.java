package io.rollcall.server.base.config;

import io.rollcall.text.Durations;
import java.time.Duration;

/**
 * The {@code heartbeat-interval} and {@code node-timeout} of a gateway, a namespace or a session. The constructor and
 * the factories throw an {@link IllegalArgumentException} whose message starts with the name of the invalid setting.
 *
 * @param intervalMillis how often a node must send a heartbeat
 * @param timeoutMillis the time without heartbeats after which a node's lease expires; longer than the interval
 */
public record LeaseTiming(long intervalMillis, long timeoutMillis) {
    public static final Duration MAX_TIMEOUT = Duration.ofDays(1);

    public LeaseTiming {
        if (timeoutMillis <= intervalMillis) {
            throw new IllegalArgumentException("node-timeout: " + Durations.format(Duration.ofMillis(timeoutMillis))
                    + " (expected: more than heartbeat-interval, which is "
                    + Durations.format(Duration.ofMillis(intervalMillis)) + ")");
        }
    }

    public static LeaseTiming of(Duration interval, Duration timeout) {
        return new LeaseTiming(interval.toMillis(), timeout.toMillis());
    }

    /**
     * Checks that a namespace's own heartbeat interval and node timeout are within the allowed range.
     *
     * <p>The interval must be at least one second, to limit the load that a tenant causes.
     *
     * <p>The timeout must be at least two intervals plus three seconds. A lease then survives even if one heartbeat is
     * lost and the gateway also pauses for two seconds. The gateway normally does not count its own pauses against a
     * lease (T4), but it may not notice a pause that is this short.
     *
     * @param gatewayInterval the gateway-wide interval, which a namespace may use even if it is below the minimum
     */
    static void requireNamespaceBounds(Duration interval, Duration timeout, Duration gatewayInterval) {
        if (!interval.equals(gatewayInterval)) {
            requireRange("heartbeat-interval", interval, Duration.ofSeconds(1), Duration.ofHours(1));
        }
        requireRange("node-timeout", timeout, minNamespaceTimeout(interval), MAX_TIMEOUT);
    }

    static Duration minNamespaceTimeout(Duration interval) {
        return interval.multipliedBy(2).plusSeconds(3);
    }

    private static void requireRange(String name, Duration value, Duration min, Duration max) {
        if (value.compareTo(min) < 0 || value.compareTo(max) > 0) {
            throw new IllegalArgumentException(name + ": " + Durations.format(value) + " (expected: "
                    + Durations.format(min) + " to " + Durations.format(max) + ")");
        }
    }

    public Duration heartbeatInterval() {
        return Duration.ofMillis(intervalMillis);
    }

    public Duration nodeTimeout() {
        return Duration.ofMillis(timeoutMillis);
    }

    /** Returns a timing with the shorter of the two intervals and the shorter of the two timeouts. */
    public LeaseTiming min(LeaseTiming other) {
        return new LeaseTiming(
                Math.min(intervalMillis, other.intervalMillis), Math.min(timeoutMillis, other.timeoutMillis));
    }

    /** Returns a timing with the longer of the two intervals and the longer of the two timeouts. */
    public LeaseTiming max(LeaseTiming other) {
        return new LeaseTiming(
                Math.max(intervalMillis, other.intervalMillis), Math.max(timeoutMillis, other.timeoutMillis));
    }
}
