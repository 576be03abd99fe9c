package io.rollcall.server.cluster.forward;

import com.google.common.primitives.Longs;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.rollcall.server.auth.grpc.CurrentCall;
import io.rollcall.server.registry.NamespaceRegistry;
import io.rollcall.server.registry.Registry;

/**
 * Adds the namespace's revision to the trailers of a forwarded write, so that the {@link ForwardingInterceptor} of the
 * other gateway can wait for that revision without parsing the reply.
 */
public final class OwnerRevisionInterceptor implements ServerInterceptor {
    private static final Metadata.Key<byte[]> REVISION =
            Metadata.Key.of("rollcall-revision-bin", Metadata.BINARY_BYTE_MARSHALLER);

    private final Registry registry;

    public OwnerRevisionInterceptor(Registry registry) {
        this.registry = registry;
    }

    /** Returns the owner's revision, or 0 if the owner is an older version that does not send it. */
    static long revisionIn(Metadata trailers) {
        byte[] revision = trailers.get(REVISION);
        return revision == null ? 0 : Longs.fromByteArray(revision);
    }

    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        NamespaceRegistry namespace = registry.of(CurrentCall.caller().namespace());
        return next.startCall(
                new SimpleForwardingServerCall<>(call) {
                    @Override
                    public void close(Status status, Metadata trailers) {
                        trailers.put(
                                REVISION, Longs.toByteArray(namespace.state().revision()));
                        super.close(status, trailers);
                    }
                },
                headers);
    }
}
