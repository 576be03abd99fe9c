package io.rollcall.server.access.https;

import io.rollcall.server.access.https.limits.Requester;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Tracks which stage an HTTP request is in and when that stage began, so that slow clients can be timed out. Guarded by
 * the lock of {@link ConnectionLimiter}.
 */
final class PendingRequest {
    private final Requester caller;
    private final CompletableFuture<Boolean> abandoned = new CompletableFuture<>();
    private final CompletableFuture<Boolean> tooSlow = new CompletableFuture<>();
    private final AtomicLong bodyBytes = new AtomicLong();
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

    /** Counts bytes of the body. The caller does not need to hold the lock of {@code ConnectionLimiter}. */
    void received(int bytes) {
        bodyBytes.addAndGet(bytes);
    }

    /** Sets the action that refuses an authenticated request whose body is too slow. It must not block. */
    void onTooSlow(Runnable action) {
        tooSlow.thenRun(action);
    }

    /** Call this without holding the lock of {@code ConnectionLimiter}. */
    void refuseAsTooSlow() {
        tooSlow.complete(true);
    }

    /** Returns whether the caller is authenticated, and sends its body more slowly than the minimum rate. */
    boolean isTooSlow(ClientLimits limits, long now) {
        Duration earned = Duration.ofSeconds(bodyBytes.get() / ClientLimits.MIN_BODY_RATE);
        return caller.isAuthenticated()
                && stage == Stage.READING
                && now - stageStart > limits.bodyTimeout().plus(earned).toNanos();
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
     * Returns whether an unauthenticated client has taken too long to send the request's body or to read the response.
     * A response to an authenticated client never times out, because it may be a stream of server-sent events that
     * stays open for hours.
     */
    boolean isTimedOut(ClientLimits limits, long now) {
        return !caller.isAuthenticated()
                && switch (stage) {
                    case READING -> now - stageStart > limits.bodyTimeout().toNanos();
                    case QUEUED, HANDLING -> false;
                    case RESPONDING ->
                        now - stageStart > limits.responseTimeout().toNanos();
                };
    }
}
