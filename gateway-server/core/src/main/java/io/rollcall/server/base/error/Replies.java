package io.rollcall.server.base.error;

import io.grpc.stub.StreamObserver;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;

/** Helpers that reply to a unary call once its result is available. */
public final class Replies {
    private Replies() {}

    /** Sends the reply and completes the call. */
    public static <M> void send(StreamObserver<M> observer, M message) {
        observer.onNext(message);
        observer.onCompleted();
    }

    /**
     * Like {@link #send(StreamObserver, CompletableFuture, Function)}, but builds the reply on the given executor
     * instead of the thread that completes the result. Use this for replies that are expensive to build.
     */
    public static <R, M> void send(
            StreamObserver<M> observer, CompletableFuture<R> result, Function<R, M> message, Executor executor) {
        send(observer, result.thenApplyAsync(message, executor), Function.identity());
    }

    /**
     * Builds and sends the reply, on the thread that completes {@code result}. If {@code result} fails, closes the call
     * with the exception, which {@link RefusalInterceptor} converts to a status.
     */
    public static <R, M> void send(StreamObserver<M> observer, CompletableFuture<R> result, Function<R, M> message) {
        result.thenApply(message).whenComplete((reply, failure) -> {
            if (failure == null) {
                sendOrFail(observer, reply);
            } else {
                observer.onError(failure.getCause() == null ? failure : failure.getCause());
            }
        });
    }

    /**
     * Sends the reply, and fails the call if sending throws. This method runs in a future's callback, where an uncaught
     * exception would be swallowed and would leave the client waiting forever.
     */
    private static <M> void sendOrFail(StreamObserver<M> observer, M message) {
        try {
            send(observer, message);
        } catch (RuntimeException | Error e) {
            observer.onError(e);
        }
    }
}
