package io.rollcall.client.internal.session;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.rollcall.client.GatewayException;
import io.rollcall.client.internal.concurrent.Backoff;
import io.rollcall.client.internal.connection.Failures;
import io.rollcall.client.internal.connection.RetryingCalls;
import io.rollcall.client.internal.connection.ServerChannel;
import io.rollcall.client.internal.credentials.BearerToken;
import io.rollcall.client.internal.credentials.Validity;
import io.rollcall.v1.GatewayServiceGrpc;
import io.rollcall.v1.HeartbeatRequest;
import io.rollcall.v1.HeartbeatResponse;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends a session's heartbeats. A stream is preferred, because it lets the gateway detect immediately that this process
 * has exited. The sender falls back to unary calls if a proxy does not support heartbeat streams, or
 * keeps closing the streams.
 *
 * <p>If a heartbeat fails on the stream, the heartbeat is immediately retried as a unary call, unless the gateway
 * requested a retry delay. If the stream breaks between heartbeats, the sender notifies the session. The session can
 * then send its next heartbeat early, on a new stream.
 *
 * <p>The session's thread sends heartbeats, gRPC's threads report broken streams, and any thread may call
 * {@link #close}.
 */
public final class HeartbeatSender {

    /**
     * After falling back from a stream to unary calls, the sender sends this many unary heartbeats and then tries a
     * stream again.
     */
    public static final int UNARY_CALLS_BEFORE_STREAM_RETRY = 20;

    /**
     * Heartbeats fall back to unary calls after this many consecutive streams have been short-lived. A stream counts as
     * short-lived if it breaks before delivering its second response. A stream also counts as short-lived if a
     * heartbeat fails on the stream but succeeds when retried as a unary call.
     */
    public static final int MAX_SHORT_LIVED_STREAMS = 3;

    private static final Logger log = LoggerFactory.getLogger(HeartbeatSender.class);
    private static final Duration MAX_BACKOFF = Duration.ofSeconds(5);

    private final RetryingCalls calls;
    private final BiConsumer<GatewayException, Duration> onBroken;
    private final Backoff reopenBackoff;
    private final AtomicInteger shortLivedStreams = new AtomicInteger();
    private final AtomicInteger unaryCallsLeft = new AtomicInteger();
    private volatile @Nullable HeartbeatStream stream;

    /** The validity of the token at the previous heartbeat, or empty if it is unknown. */
    private Optional<Validity> previousToken = Optional.empty();

    /**
     * @param onBroken called when the stream breaks between heartbeats. The callback receives the cause and a delay.
     *     After that delay, the session should send the next heartbeat, which opens a new stream.
     */
    HeartbeatSender(RetryingCalls calls, RandomGenerator random, BiConsumer<GatewayException, Duration> onBroken) {
        this.calls = calls;
        this.onBroken = onBroken;
        this.reopenBackoff = new Backoff(random);
    }

    /**
     * Sends one heartbeat and returns the response.
     *
     * @param timeout how long to wait for the response. If the client's configured deadline is shorter, the deadline
     *     applies instead.
     * @throws GatewayException if the gateway refused the heartbeat or did not respond
     */
    HeartbeatResponse send(HeartbeatRequest request, Duration timeout) {
        if (unaryCallsLeft.get() > 0) {
            unaryCallsLeft.decrementAndGet();
            return sendUnary(request, timeout);
        }
        // Look up the channel before each heartbeat, because the channel is replaced when the credentials change.
        ServerChannel server = calls.preferred();
        if (presentTokenIfNeeded(server, request, timeout)) {
            server = calls.preferred(); // The call may have failed over to another gateway.
        }
        GatewayException failure;
        try {
            return sendOnStream(server, request, timeout);
        } catch (GatewayException e) {
            if (Failures.hasCode(e, Status.Code.DEADLINE_EXCEEDED)
                    || e.retryAfter().isPresent() // The gateway requested a delay, so do not retry now.
                    || Thread.currentThread().isInterrupted()) {
                throw e;
            }
            failure = e;
        }
        HeartbeatResponse reply = sendUnary(request, timeout);
        log.debug("A heartbeat succeeded as a unary call after its stream failed: {}", failure.getMessage());
        recordFailedStream(Failures.hasCode(failure, Status.Code.UNIMPLEMENTED));
        return reply;
    }

    /**
     * Sends an additional unary heartbeat if the token has changed or expires soon. The gateway raises an alarm about
     * nodes that keep using a token that is about to expire. A stream sends the token only when it is opened, so
     * without this call the gateway would see neither a renewed token nor the continued use of the old one.
     *
     * @return whether a call was made
     */
    private boolean presentTokenIfNeeded(ServerChannel server, HeartbeatRequest request, Duration timeout) {
        Optional<Validity> token = server.token() instanceof BearerToken bearer ? bearer.validity() : Optional.empty();
        Optional<Validity> presented = previousToken;
        boolean hasChanged = !token.equals(presented);
        boolean expiresSoon = token.isPresent() && token.get().expiresSoon(Instant.now());
        previousToken = token;
        if (stream == null || !(hasChanged || expiresSoon)) {
            return false;
        }
        try {
            sendUnary(request.toBuilder().clearEnrollmentVersion().build(), timeout);
        } catch (GatewayException e) {
            // A refusal of this extra heartbeat is not fatal, because the stream works for as long as the token with
            // which it was opened is valid.
            if (Failures.hasCode(e, Status.Code.RESOURCE_EXHAUSTED)) {
                previousToken = presented; // The next heartbeat presents the token again.
            } else if (!Failures.hasCode(e, Status.Code.UNAUTHENTICATED)) {
                throw e;
            } else if (hasChanged) {
                log.warn("The new token cannot be used: {}", e.getMessage());
            }
        }
        return true;
    }

    private HeartbeatResponse sendUnary(HeartbeatRequest request, Duration timeout) {
        return calls.call(GatewayServiceGrpc.getHeartbeatMethod(), request, timeout);
    }

    private HeartbeatResponse sendOnStream(ServerChannel server, HeartbeatRequest request, Duration timeout) {
        HeartbeatStream current = stream;
        if (current == null || !current.isOpenOn(server)) {
            close();
            current = new HeartbeatStream(server, this::onStreamBroken);
            stream = current;
        }
        try {
            HeartbeatResponse reply = current.send(request, calls.deadline(timeout));
            if (current.responseCount() > 1) {
                recordHealthyStream();
            }
            calls.recordResponse(server, reply);
            return reply;
        } catch (StatusRuntimeException e) {
            close();
            throw calls.recordFailure(server, e);
        }
    }

    private void onStreamBroken(HeartbeatStream broken, GatewayException cause) {
        if (broken != stream) {
            return;
        }
        stream = null;
        if (broken.isOnRetiredChannel() && Failures.hasCode(cause, Status.Code.CANCELLED)) {
            onBroken.accept(cause, Duration.ZERO); // The client canceled the stream itself, so no backoff is needed.
            return;
        }
        if (broken.responseCount() < 2 && cause.retryAfter().isEmpty()) {
            recordFailedStream(false);
        }
        Duration pause;
        synchronized (reopenBackoff) {
            pause = reopenBackoff.next(cause, MAX_BACKOFF);
        }
        log.debug("The heartbeat stream broke; reopening it in {} ms: {}", pause.toMillis(), cause.getMessage());
        onBroken.accept(cause, pause);
    }

    private void recordHealthyStream() {
        shortLivedStreams.set(0);
        synchronized (reopenBackoff) {
            reopenBackoff.reset();
        }
    }

    private void recordFailedStream(boolean isUnsupported) {
        if (isUnsupported || shortLivedStreams.incrementAndGet() >= MAX_SHORT_LIVED_STREAMS) {
            shortLivedStreams.set(0);
            unaryCallsLeft.set(UNARY_CALLS_BEFORE_STREAM_RETRY);
            log.info("Falling back to unary heartbeats because streams are unsupported or keep breaking");
        }
    }

    /** Closes the current stream, if there is one. */
    void close() {
        HeartbeatStream current = stream;
        stream = null;
        if (current != null) {
            current.close();
        }
    }
}
