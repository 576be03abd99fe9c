package io.rollcall.client.internal.connection;

import java.time.Duration;

/**
 * The time and size limits of a call.
 *
 * @param deadline the total time allowed for a call, including retries at other gateway addresses; 100 ms to 5 min
 * @param maxMessageBytes the maximum size of a response; 1 KiB to 256 MiB
 */
public record CallLimits(Duration deadline, int maxMessageBytes) {

    public static final CallLimits DEFAULT = new CallLimits(Duration.ofSeconds(10), 16 << 20);

    private static final Duration MAX_CONNECT_TIMEOUT = Duration.ofSeconds(5);

    public CallLimits {
        if (deadline.toMillis() < 100 || deadline.compareTo(Duration.ofMinutes(5)) > 0) {
            throw new IllegalArgumentException("deadline: " + deadline + " (expected: 100 ms to 5 min)");
        }
        if (maxMessageBytes < 1 << 10 || maxMessageBytes > 256 << 20) {
            throw new IllegalArgumentException("maxMessageBytes: " + maxMessageBytes + " (expected: 1 KiB to 256 MiB)");
        }
    }

    /**
     * Returns the TCP connect timeout. It is at most a third of the call deadline, so that a call has time to try
     * another address if the first one does not respond.
     */
    int connectTimeoutMillis() {
        return (int) Math.min(MAX_CONNECT_TIMEOUT.toMillis(), deadline.toMillis() / 3);
    }
}
