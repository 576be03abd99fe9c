package io.rollcall.adminui.https;

/**
 * Tracks which stage an HTTP request is in and when that stage began, so that slow clients can be timed out. Guarded by
 * the lock of {@link ConnectionLimiter}.
 */
final class PendingRequest {
    private long stageStart;
    private Stage stage = Stage.READING;

    private enum Stage {
        /** The server is waiting for the request body. */
        READING,
        /** The server is processing the request. */
        HANDLING,
        /** The server is waiting for the client to read the response. */
        RESPONDING
    }

    PendingRequest(long now) {
        this.stageStart = now;
    }

    void bodyReceived(long now) {
        stageStart = now;
        stage = Stage.HANDLING;
    }

    void handled(long now) {
        stageStart = now;
        stage = Stage.RESPONDING;
    }

    /** Returns whether the server is processing the request, as opposed to waiting for the client. */
    boolean isBeingHandled() {
        return stage == Stage.HANDLING;
    }

    /**
     * Returns whether the current stage has timed out. A response to an authenticated client never times out, because
     * the response may be an event stream that stays open for hours.
     */
    boolean isTimedOut(ClientLimits limits, boolean isTrusted, long now) {
        return switch (stage) {
            case READING -> now - stageStart > limits.bodyTimeout().toNanos();
            case HANDLING -> false;
            case RESPONDING ->
                !isTrusted && now - stageStart > limits.responseTimeout().toNanos();
        };
    }
}
