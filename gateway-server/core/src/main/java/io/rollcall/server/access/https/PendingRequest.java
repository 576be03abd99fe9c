package io.rollcall.server.access.https;

import io.rollcall.server.access.https.limits.Requester;
import java.util.concurrent.CompletableFuture;

/**
 * Tracks which stage an HTTP request is in and when that stage began, so that slow clients can be timed out. Guarded by
 * the lock of {@link ConnectionLimiter}.
 */
final class PendingRequest {
    private final Requester caller;
    private final CompletableFuture<Boolean> abandoned = new CompletableFuture<>();
    private long stageStart;
    private Stage stage = Stage.READING;

    enum Stage {
        /** The server is waiting for the request body. */
        READING,
        /** The request is waiting for a thread. */
        QUEUED,
        /** The server is processing the request. */
        HANDLING,
        /** The server is waiting for the client to read the response. */
        RESPONDING
    }

    PendingRequest(Requester caller, long now) {
        this.caller = caller;
        this.stageStart = now;
    }

    Requester caller() {
        return caller;
    }

    /**
     * Runs the action when the request's connection closes, or immediately if it has already closed. The caller does
     * not need to hold the lock of {@code ConnectionLimiter}.
     */
    void onAbandoned(Runnable action) {
        abandoned.thenRun(action);
    }

    void abandon() {
        abandoned.complete(true);
    }

    void enter(Stage next, long now) {
        stageStart = now;
        stage = next;
    }

    /** Returns whether the server is processing the request, as opposed to waiting for the client. */
    boolean isBeingHandled() {
        return stage == Stage.HANDLING;
    }

    /**
     * Returns whether the client has taken too long to send the request's body or to read the response. A response to
     * an authenticated client never times out, because it may be a stream of server-sent events that stays open for
     * hours.
     */
    boolean isTimedOut(ClientLimits limits, long now) {
        return switch (stage) {
            case READING -> now - stageStart > limits.bodyTimeout().toNanos();
            case QUEUED, HANDLING -> false;
            case RESPONDING ->
                !caller.isAuthenticated()
                        && now - stageStart > limits.responseTimeout().toNanos();
        };
    }
}
