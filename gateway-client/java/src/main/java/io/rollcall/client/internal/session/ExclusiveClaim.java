package io.rollcall.client.internal.session;

import io.rollcall.client.GatewayException;
import java.util.concurrent.TimeUnit;

/** Tracks the refusals of a session that never replaces an active session of its node (S3). Thread-safe. */
public final class ExclusiveClaim {
    /** One heartbeat proves nothing, because the kernel can still deliver a request of a killed process. */
    private static final int HEARTBEATS_OF_A_DUPLICATE = 2;

    private boolean isContested;
    private long refusedAt;
    private int otherHeartbeats;

    static boolean isRefusedBy(GatewayException failure) {
        return failure.hasReason("NODE_ID_IN_USE") || failure.hasReason("DUPLICATE_NODE");
    }

    synchronized void onFailure(GatewayException failure, long nanoTime) {
        if (isRefusedBy(failure)) {
            isContested = true;
            refusedAt = nanoTime;
            otherHeartbeats += failure.hasReason("DUPLICATE_NODE") ? 1 : 0;
        }
    }

    synchronized void onAccepted() {
        isContested = false;
        otherHeartbeats = 0;
    }

    synchronized long waitedMillis(long nanoTime) {
        return isContested ? TimeUnit.NANOSECONDS.toMillis(nanoTime - refusedAt) : 0;
    }

    /** Returns whether the gateway's latest decision was to keep another session. */
    public synchronized boolean isContested() {
        return isContested;
    }

    /** Returns whether that other session belongs to a running process. */
    public synchronized boolean isDuplicate() {
        return otherHeartbeats >= HEARTBEATS_OF_A_DUPLICATE;
    }
}
