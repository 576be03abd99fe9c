package io.rollcall.systemtests.interop;

/** Options of a gateway whose nodes are neither suspected nor expired, however slowly the test runs. */
final class LongLeases {
    private LongLeases() {}

    static String[] withHeartbeatInterval(String interval) {
        return new String[] {
            "--heartbeat-interval", interval, "--node-timeout", "1h", "--suspect-after", "1h", "--stream-grace", "1h"
        };
    }
}
