package io.rollcall.systemtests.cluster;

import io.rollcall.systemtests.harness.ReplyTap;
import io.rollcall.v1.HeartbeatResponse;
import io.rollcall.v1.RegisterNodeResponse;
import java.time.Duration;

/** Records the registration and heartbeat replies that one node receives, with any kind of client. Thread-safe. */
final class ReplyRecorder implements ReplyTap {
    private long lastAckNanos = System.nanoTime();
    private long maxGapNanos;
    private int notFoundCount;
    private int bootstrapGrants;

    @Override
    public synchronized void onReply(Object reply) {
        if (reply instanceof RegisterNodeResponse registered && registered.getIsBootstrap()) {
            bootstrapGrants++;
        } else if (reply instanceof HeartbeatResponse heartbeat
                && heartbeat.getStatus().equals("acknowledged")) {
            long now = System.nanoTime();
            maxGapNanos = Math.max(maxGapNanos, now - lastAckNanos);
            lastAckNanos = now;
        } else if (reply instanceof HeartbeatResponse) {
            notFoundCount++;
        }
    }

    /**
     * Returns whether a heartbeat was acknowledged after the given time.
     *
     * @param nanos a value of {@link System#nanoTime}
     */
    synchronized boolean hasAckAfter(long nanos) {
        return lastAckNanos - nanos > 0;
    }

    /** Returns the longest gap between two acknowledged heartbeats since the previous call to this method. */
    synchronized Duration getAndResetMaxGap() {
        Duration gap = Duration.ofNanos(maxGapNanos);
        maxGapNanos = 0;
        return gap;
    }

    /**
     * Returns the number of heartbeats that the gateway answered with {@code not_found}. Each such reply forces the
     * node to register again.
     */
    synchronized int notFoundCount() {
        return notFoundCount;
    }

    synchronized boolean receivedBootstrapGrant() {
        return bootstrapGrants > 0;
    }
}
