package io.rollcall.server.cluster.forward;

import com.google.common.primitives.Longs;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.rollcall.peer.AdministratorAction;
import io.rollcall.server.access.grpc.CurrentCall;
import io.rollcall.server.base.error.Refusal;
import io.rollcall.server.base.error.RefusalStatus;
import io.rollcall.server.base.error.RefusedException;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.registry.NamespaceRegistry;
import io.rollcall.server.registry.Registry;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Adds the namespace's current revision to the trailers when this gateway, as the owner, responds to a forwarded write
 * or console action. The forwarding gateway waits until it has received that revision, so that its client can read its
 * own write (R1). With the revision in the trailers, that gateway does not have to parse the reply. A refusal also
 * carries the revision, because it may reveal a change, such as the end of a session.
 *
 * <p>Attach this interceptor to a service, not to the whole port. It reads the request, and the port's interceptors run
 * before the request has been parsed.
 */
public record OwnerRevisionInterceptor(Registry registry) implements ServerInterceptor {
    private static final Metadata.Key<byte[]> REVISION =
            Metadata.Key.of("rollcall-revision-bin", Metadata.BINARY_BYTE_MARSHALLER);

    /** Returns the owner's revision, or 0 if the trailers do not contain it. */
    static long revisionIn(Metadata trailers) {
        byte[] revision = trailers.get(REVISION);
        return revision == null ? 0 : Longs.fromByteArray(revision);
    }

    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        StampedCall<Q, R> stamped = new StampedCall<>(call);
        return new SimpleForwardingServerCallListener<>(next.startCall(stamped, headers)) {
            @Override
            public void onMessage(Q request) {
                stamped.namespace = registry.of(
                        request instanceof AdministratorAction action
                                ? new NamespaceName(action.getNamespace())
                                : CurrentCall.caller().namespace());
                super.onMessage(request);
            }
        };
    }

    private static final class StampedCall<Q, R> extends SimpleForwardingServerCall<Q, R> {
        /** Null until the request has arrived. */
        private volatile @Nullable NamespaceRegistry namespace;

        StampedCall(ServerCall<Q, R> call) {
            super(call);
        }

        @Override
        public void close(Status status, Metadata trailers) {
            if (status.isOk()) {
                super.close(status, withRevision(trailers));
            } else if (status.getCause() instanceof RefusedException refused
                    && refused.refusal().code() != Refusal.Code.UNAVAILABLE) {
                // Convert the refusal to a status and trailers here. If RefusalInterceptor did that, it would replace
                // the trailers, and the revision would be lost. An UNAVAILABLE refusal gets no revision: it reveals no
                // change, and the forwarding gateway would only delay the retry by waiting for the revision.
                StatusRuntimeException converted = RefusalStatus.of(refused);
                super.close(converted.getStatus(), withRevision(Objects.requireNonNull(converted.getTrailers())));
            } else {
                super.close(status, trailers);
            }
        }

        private Metadata withRevision(Metadata trailers) {
            NamespaceRegistry target = namespace;
            if (target != null) {
                trailers.put(REVISION, Longs.toByteArray(target.state().revision()));
            }
            return trailers;
        }
    }
}
