package io.rollcall.client.internal.session;

import io.rollcall.client.GatewayException;
import java.util.concurrent.TimeUnit;

/**
 * Tracks whether another process holds this node's session. Under {@code rollcall run}, a registration is exclusive:
 * the gateway refuses it instead of replacing an active session of the same node (S3). Thread-safe.
 */
public final class ExclusiveClaim {
    /**
     * How many heartbeats the node's other session must send before its process counts as still running. One is not
     * enough, because the kernel can still deliver a heartbeat that a process sent just before it was killed.
     */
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

    /**
     * Returns whether the gateway has refused to register this process because the same node has another session, and
     * has not accepted a registration from this process since.
     */
    public synchronized boolean isContested() {
        return isContested;
    }

    /**
     * Returns whether the session that blocks this one belongs to a running process, and is not left over from a crash.
     */
    public synchronized boolean isDuplicate() {
        return otherHeartbeats >= HEARTBEATS_OF_A_DUPLICATE;
    }
}
