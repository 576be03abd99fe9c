package io.rollcall.server.testing;

import io.grpc.stub.ServerCallStreamObserver;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A fake gRPC server call that a test drives manually. It records the messages that the service sends. To simulate a
 * client that has stopped reading, set {@link #isReading} to false, which makes {@link #isReady} return false.
 *
 * @param <S> the message type that the service sends
 * @param <R> the message type that a client receives
 */
public final class ManualCall<S, R> extends ServerCallStreamObserver<S> {
    public final List<R> responses = new ArrayList<>();
    public final List<Throwable> failures = new ArrayList<>();
    /**
     * The number of inbound messages that the service has requested through flow control. The count starts at 1 because
     * gRPC requests the first message automatically, unless the service calls {@link #disableAutoRequest}.
     */
    public int requested = 1;

    public boolean isReading = true;
    public boolean isCompleted;

    private final Function<S, R> parser;
    private @Nullable Runnable onReady;
    private @Nullable Runnable onCancel;
    private @Nullable Runnable onClose;

    public ManualCall(Function<S, R> parser) {
        this.parser = parser;
    }

    /** Simulates a client that resumes reading, and runs the service's on-ready handler. */
    public void resumeReading() {
        isReading = true;
        run(onReady);
    }

    public void cancel() {
        run(onCancel);
    }

    public void close() {
        run(onClose);
    }

    private static void run(@Nullable Runnable handler) {
        if (handler == null) {
            throw new AssertionError("the service did not set a handler for this event");
        }
        handler.run();
    }

    @Override
    public void onNext(S response) {
        responses.add(parser.apply(response));
    }

    @Override
    public void onCompleted() {
        isCompleted = true;
    }

    @Override
    public void onError(Throwable error) {
        failures.add(error);
    }

    @Override
    public boolean isReady() {
        return isReading;
    }

    @Override
    public boolean isCancelled() {
        return false;
    }

    @Override
    public void request(int count) {
        requested += count;
    }

    @Override
    public void disableAutoRequest() {
        requested = 0;
    }

    @Override
    public void setOnReadyHandler(Runnable handler) {
        onReady = handler;
    }

    @Override
    public void setOnCancelHandler(Runnable handler) {
        onCancel = handler;
    }

    @Override
    public void setOnCloseHandler(Runnable handler) {
        onClose = handler;
    }

    @Override
    public void disableAutoInboundFlowControl() {
        throw new AssertionError("the service must not call the deprecated disableAutoInboundFlowControl");
    }

    @Override
    public void setMessageCompression(boolean enable) {}

    @Override
    public void setCompression(String compression) {}
}
