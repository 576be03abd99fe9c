package io.rollcall.client.internal.connection;

import com.google.protobuf.Message;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.PrototypeMarshaller;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.io.InputStream;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.jspecify.annotations.Nullable;

/**
 * A server-streaming call that one thread reads. gRPC's blocking iterator passes each message through a pool thread,
 * and waking that thread costs about as much as parsing a batch of changes. This class runs the callbacks on the
 * reading thread instead. Interrupting that thread cancels the call.
 */
final class ReplyStream<Q, R extends Message> implements AutoCloseable {
    private final BlockingQueue<Runnable> callbacks = new LinkedBlockingQueue<>();
    private final ClientCall<Q, R> call;
    private @Nullable R received;
    private @Nullable StatusRuntimeException outcome;

    ReplyStream(Channel channel, MethodDescriptor<Q, R> method, CallOptions options, Q request) {
        MethodDescriptor<Q, R> guarded = method.toBuilder()
                .setResponseMarshaller(new GuardedMarshaller((PrototypeMarshaller<R>) method.getResponseMarshaller()))
                .build();
        call = channel.newCall(guarded, options.withExecutor(callbacks::add));
        call.start(new Listener(), new Metadata());
        call.sendMessage(request);
        call.halfClose();
    }

    /**
     * Requests the next message, and waits for it.
     *
     * @return the message, or null if the server has completed the stream
     * @throws StatusRuntimeException if the stream has failed
     */
    @Nullable
    R next() {
        call.request(1);
        awaitMessageOrEnd();
        if (received == null && outcome != null && !outcome.getStatus().isOk()) {
            throw outcome;
        }
        return received;
    }

    private void awaitMessageOrEnd() {
        received = null;
        boolean wasInterrupted = false;
        while (received == null && outcome == null) {
            try {
                callbacks.take().run();
            } catch (InterruptedException e) {
                wasInterrupted = true;
                call.cancel("Thread interrupted", e);
            }
        }
        if (wasInterrupted) {
            Thread.currentThread().interrupt();
        }
    }

    /** Cancels the call if it is still open, and runs its last callbacks so that gRPC releases their buffers. */
    @Override
    public void close() {
        if (outcome != null) {
            return;
        }
        call.cancel("the client closed the stream", null);
        requestBufferedMessages();
        while (outcome == null) {
            awaitMessageOrEnd();
        }
    }

    /**
     * Lets a canceled call end. If the connection has already closed, grpc-netty 1.85 ignores the cancellation, and
     * reports the end of the call only after it has delivered all buffered messages.
     */
    private void requestBufferedMessages() {
        call.request(Integer.MAX_VALUE);
    }

    /**
     * If a message cannot be parsed, gRPC cancels the call. This wrapper makes sure that the call then ends. It keeps
     * the interface of protobuf's marshallers, through which an application's interceptor can look up the message type.
     */
    private final class GuardedMarshaller implements PrototypeMarshaller<R> {
        private final PrototypeMarshaller<R> delegate;

        GuardedMarshaller(PrototypeMarshaller<R> delegate) {
            this.delegate = delegate;
        }

        @Override
        public Class<R> getMessageClass() {
            return delegate.getMessageClass();
        }

        @Override
        public @Nullable R getMessagePrototype() {
            return delegate.getMessagePrototype();
        }

        @Override
        public InputStream stream(R message) {
            return delegate.stream(message);
        }

        @Override
        public R parse(InputStream message) {
            try {
                return delegate.parse(message);
            } catch (Throwable e) {
                requestBufferedMessages();
                throw e;
            }
        }
    }

    /**
     * Receives the call's events, and queues them for the reading thread. It does not handle them directly, because an
     * interceptor may deliver them on any thread.
     */
    private final class Listener extends ClientCall.Listener<R> {
        @Override
        public void onMessage(R message) {
            callbacks.add(() -> received = message);
        }

        @Override
        public void onClose(Status status, Metadata trailers) {
            callbacks.add(() -> outcome = status.asRuntimeException(trailers));
        }
    }
}
