package io.rollcall.client.internal.connection;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Deadline;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The attempts of one unary call that are in flight, each at a different address. As in a blocking gRPC call, the
 * callbacks run on the calling thread, and interrupting that thread cancels the attempts. Not thread-safe.
 */
final class Attempts<Q, R> implements AutoCloseable {

    /** One attempt. An interceptor may complete it on any thread. */
    static final class Attempt<R> implements StreamObserver<R> {
        private final ServerChannel server;
        private final ClientCall<?, R> call;
        private final Runnable onDone;
        private volatile @Nullable R reply;
        private volatile @Nullable Throwable failure;
        private volatile boolean isDone;

        private Attempt(ServerChannel server, ClientCall<?, R> call, Runnable onDone) {
            this.server = server;
            this.call = call;
            this.onDone = onDone;
        }

        ServerChannel server() {
            return server;
        }

        /** Returns the reply of a completed attempt, or throws a {@link StatusRuntimeException} if it failed. */
        R reply() {
            Throwable cause = failure;
            if (cause != null) {
                throw Status.fromThrowable(cause).asRuntimeException(Status.trailersFromThrowable(cause));
            }
            R received = reply;
            if (received == null) {
                throw Status.INTERNAL
                        .withDescription("the response has no message")
                        .asRuntimeException();
            }
            return received;
        }

        @Override
        public void onNext(R message) {
            reply = message;
        }

        @Override
        public void onError(Throwable cause) {
            failure = cause;
            onCompleted();
        }

        @Override
        public void onCompleted() {
            isDone = true;
            onDone.run();
        }
    }

    private final MethodDescriptor<Q, R> method;
    private final Q request;
    private final List<Attempt<R>> inFlight = new ArrayList<>();
    private final BlockingQueue<Runnable> callbacks = new LinkedBlockingQueue<>();
    private boolean wasInterrupted;

    Attempts(MethodDescriptor<Q, R> method, Q request) {
        this.method = method;
        this.request = request;
    }

    void start(ServerChannel server, CallOptions options) {
        ClientCall<Q, R> call = server.channel().newCall(method, options.withExecutor(callbacks::add));
        Attempt<R> attempt = new Attempt<>(server, call, () -> callbacks.add(() -> {})); // Wakes the calling thread.
        ClientCalls.asyncUnaryCall(call, request, attempt);
        inFlight.add(attempt);
    }

    boolean isEmpty() {
        return inFlight.isEmpty();
    }

    /**
     * Waits until one of the attempts completes, removes that attempt from those in flight, and returns it. The wait is
     * bounded, because every attempt has a deadline.
     */
    Attempt<R> awaitNext() {
        return Objects.requireNonNull(awaitNext(null));
    }

    /**
     * Waits until one of the attempts completes, removes that attempt from those in flight, and returns it. Returns
     * null if {@code limit} expires first.
     *
     * @param limit when to stop waiting, or null to rely on the attempts' own deadlines
     */
    @Nullable
    Attempt<R> awaitNext(@Nullable Deadline limit) {
        while (true) {
            for (int i = 0; i < inFlight.size(); i++) {
                if (inFlight.get(i).isDone) {
                    return inFlight.remove(i);
                }
            }
            try {
                Runnable callback = limit == null || wasInterrupted
                        ? callbacks.take()
                        : callbacks.poll(limit.timeRemaining(TimeUnit.NANOSECONDS), TimeUnit.NANOSECONDS);
                if (callback == null) {
                    return null;
                }
                callback.run();
            } catch (InterruptedException e) {
                wasInterrupted = true;
                inFlight.forEach(attempt -> attempt.call.cancel("Thread interrupted", e));
            }
        }
    }

    /** Cancels the remaining attempts, and runs their last callbacks so that gRPC releases their buffers. */
    @Override
    public void close() {
        inFlight.forEach(attempt -> attempt.call.cancel("another attempt has completed the call", null));
        while (!inFlight.isEmpty()) {
            awaitNext();
        }
        if (wasInterrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
