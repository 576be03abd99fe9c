package io.rollcall.client.internal.session;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import io.rollcall.client.GatewayException;
import io.rollcall.client.internal.connection.ServerChannel;
import io.rollcall.v1.GatewayServiceGrpc;
import io.rollcall.v1.HeartbeatRequest;
import io.rollcall.v1.HeartbeatResponse;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The client side of a KeepAlive RPC, the gRPC stream that carries heartbeats. At most one heartbeat is in flight at a
 * time. A stream that has failed cannot be reused.
 *
 * <p>Only one thread may send heartbeats. Responses and the close event arrive on gRPC's threads. {@link #canceler} and
 * {@link #isOpenOn} may be called from any thread.
 */
public final class HeartbeatStream implements StreamObserver<HeartbeatResponse> {

    private final ServerChannel server;
    private final Runnable canceler = this::cancel;
    private final BiConsumer<HeartbeatStream, GatewayException> onBroken;
    private final AtomicReference<@Nullable CompletableFuture<HeartbeatResponse>> pendingResponse =
            new AtomicReference<>();
    private final ClientCall<HeartbeatRequest, HeartbeatResponse> call;
    private final StreamObserver<HeartbeatRequest> requests;
    private volatile @Nullable StatusRuntimeException failure;
    private volatile boolean isClosed;
    private volatile int responseCount;

    /**
     * Opens a stream on the given channel.
     *
     * @param onBroken called on a gRPC thread if the stream closes while no heartbeat is in flight
     */
    public HeartbeatStream(ServerChannel server, BiConsumer<HeartbeatStream, GatewayException> onBroken) {
        this.server = server;
        this.onBroken = onBroken;
        CallOptions options = server.withToken(CallOptions.DEFAULT);
        this.call = server.channel().newCall(GatewayServiceGrpc.getKeepAliveMethod(), options);
        this.requests = ClientCalls.asyncBidiStreamingCall(call, this);
        server.registerStream(canceler);
    }

    /**
     * Sends a heartbeat and waits for the response. If the calling thread is interrupted, the heartbeat fails with
     * CANCELLED.
     *
     * @throws StatusRuntimeException if the stream fails or no response arrives in time
     */
    HeartbeatResponse send(HeartbeatRequest request, Duration timeout) {
        CompletableFuture<HeartbeatResponse> response = new CompletableFuture<>();
        pendingResponse.set(response);
        StatusRuntimeException earlierFailure = failure;
        if (earlierFailure != null) {
            throw earlierFailure;
        }
        requests.onNext(request);
        try {
            return response.get(Math.max(1, timeout.toMillis()), TimeUnit.MILLISECONDS);
        } catch (TimeoutException e) {
            throw Status.DEADLINE_EXCEEDED
                    .withDescription("no response to a heartbeat within " + timeout.toMillis() + " ms")
                    .withCause(e)
                    .asRuntimeException();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw Status.CANCELLED.withDescription("interrupted").withCause(e).asRuntimeException();
        } catch (ExecutionException e) {
            throw Status.fromThrowable(e.getCause()).asRuntimeException(Status.trailersFromThrowable(e.getCause()));
        }
    }

    boolean isOpenOn(ServerChannel other) {
        return server == other && failure == null && !isClosed;
    }

    /** Returns whether the client has replaced this stream's connection, as it does after renewing its credentials. */
    boolean isOnRetiredChannel() {
        return server.isRetired();
    }

    /** Returns the number of responses received on this stream. */
    int responseCount() {
        return responseCount;
    }

    /** Closes the stream without invoking the {@code onBroken} callback. */
    void close() {
        isClosed = true;
        cancel();
    }

    /**
     * Cancels the stream. Unlike {@link #close}, this method reports a failure. If a heartbeat is in flight, that
     * heartbeat fails. If none is in flight, {@code onBroken} is called.
     */
    void cancel() {
        call.cancel("the client closed the stream", null);
    }

    @Override
    @SuppressWarnings("NonAtomicVolatileUpdate") // gRPC delivers responses one at a time
    public void onNext(HeartbeatResponse response) {
        responseCount++;
        // The gateway closes the stream after any response other than an acknowledgment.
        isClosed |= !response.getStatus().equals("acknowledged");
        CompletableFuture<HeartbeatResponse> pending = pendingResponse.getAndSet(null);
        if (pending != null) {
            pending.complete(response);
        }
    }

    @Override
    public void onError(Throwable thrown) {
        StatusRuntimeException error =
                Status.fromThrowable(thrown).asRuntimeException(Status.trailersFromThrowable(thrown));
        failure = error;
        server.unregisterStream(canceler);
        CompletableFuture<HeartbeatResponse> pending = pendingResponse.getAndSet(null);
        if (pending != null) {
            pending.completeExceptionally(error);
        } else if (!isClosed) {
            onBroken.accept(this, server.describe(error));
        }
    }

    @Override
    public void onCompleted() {
        onError(Status.UNAVAILABLE
                .withDescription("the gateway closed the stream")
                .asRuntimeException());
    }
}
