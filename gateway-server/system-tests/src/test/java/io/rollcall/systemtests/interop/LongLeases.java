package io.rollcall.systemtests.interop;

/**
 * Gateway options that set very long timeouts. However slowly the test runs, no lease expires and the gateway suspects
 * no node of having failed.
 */
final class LongLeases {
    private LongLeases() {}

    static String[] withHeartbeatInterval(String interval) {
        return new String[] {
            "--heartbeat-interval", interval, "--node-timeout", "1h", "--suspect-after", "1h", "--stream-grace", "1h"
        };
    }
}
