package io.rollcall.server.access.admission;

import com.google.protobuf.MessageLite;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.KnownLength;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.rollcall.server.access.limits.Quotas;
import io.rollcall.server.base.error.RefusalStatus;
import io.rollcall.server.base.error.RefusedException;
import java.io.IOException;
import java.io.UncheckedIOException;
import org.jspecify.annotations.Nullable;

/**
 * A call that counts against its namespace's quotas until it completes or is canceled. Each reply counts against
 * {@code Quotas.bufferedBytes} until it has been delivered to the client. Subclasses determine when a reply has been
 * delivered.
 */
abstract class CountedCall<Q, R> extends SimpleForwardingServerCall<Q, R> {
    final OpenCalls calls;
    final Quotas quotas;
    private final ServerCall<Q, R> call;
    private final int headerBytes;
    private final InboundBuffering.@Nullable RequestTracer request;

    /**
     * Starts counting the call against the quotas.
     *
     * @throws RefusedException if the namespace has reached its limit of open calls or of call memory
     */
    CountedCall(ServerCall<Q, R> call, int headerBytes, OpenCalls calls, Quotas quotas) {
        super(call);
        this.call = call;
        this.calls = calls;
        this.quotas = quotas;
        this.headerBytes = headerBytes;
        this.request = InboundBuffering.current();
        calls.begin(headerBytes, quotas);
        if (request != null) {
            request.startCounting(
                    calls, quotas, call.getMethodDescriptor().getType().clientSendsOneMessage(), this::refuse);
        }
    }

    // The next three overrides are an optimization. The inherited methods would also delegate to the wrapped call, but
    // they are shared by every subclass of gRPC's forwarding class. The JIT compiler therefore sees many receiver types
    // in the inherited methods, and cannot inline the delegation.
    @Override
    public final void request(int messages) {
        call.request(messages);
    }

    @Override
    public final void sendHeaders(Metadata headers) {
        call.sendHeaders(headers);
    }

    @Override
    public final void close(Status status, Metadata trailers) {
        call.close(status, trailers);
    }

    /** Called when the transport is ready to accept more messages. */
    abstract void onTransportReady();

    /** Stops counting this call's replies against {@code Quotas.bufferedBytes}. */
    abstract void releaseReplies();

    /** Releases all quota that this call holds. Must be called exactly once. */
    final void onClosed() {
        releaseReplies();
        calls.end(headerBytes);
    }

    final void refuse(RefusedException refusal) {
        RefusalStatus.close(this, refusal);
    }

    /** Returns the size in bytes of a reply, which is either a protobuf message or a byte stream of known length. */
    static int size(Object message) {
        if (message instanceof MessageLite reply) {
            return reply.getSerializedSize();
        }
        try {
            return message instanceof KnownLength reply ? reply.available() : 0;
        } catch (IOException e) {
            throw new UncheckedIOException("failed to determine the size of a reply", e);
        }
    }

    final ServerCall.Listener<Q> wrapListener(ServerCall.Listener<Q> service) {
        return new ServerCall.Listener<>() {
            @Override
            public void onMessage(Q message) {
                service.onMessage(message);
            }

            @Override
            public void onHalfClose() {
                try {
                    service.onHalfClose();
                } finally {
                    if (request != null) {
                        request.onDelivered();
                    }
                }
            }

            @Override
            public void onReady() {
                onTransportReady();
                service.onReady();
            }

            @Override
            public void onCancel() {
                onClosed();
                service.onCancel();
            }

            @Override
            public void onComplete() {
                onClosed();
                service.onComplete();
            }
        };
    }
}
