package io.rollcall.server.cluster.forward;

import com.google.protobuf.InvalidProtocolBufferException;
import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.rollcall.peer.ForwardedCaller;
import io.rollcall.server.auth.grpc.CurrentCall;
import io.rollcall.server.auth.identity.CallIdentity;
import io.rollcall.server.error.Refusal;

/**
 * Restores the original caller's identity when another gateway forwards a call to this gateway, which owns the caller's
 * namespace. The identity is read from a header and trusted without verification. This interceptor must therefore run
 * after the {@code PeerInterceptor}, which admits only gateways.
 */
public final class ForwardedCallerInterceptor implements ServerInterceptor {
    private static final Metadata.Key<byte[]> CALLER =
            Metadata.Key.of("rollcall-caller-bin", Metadata.BINARY_BYTE_MARSHALLER);

    /** Returns the headers that carry the caller's identity in a forwarded call. */
    public static Metadata header(CallIdentity identity) {
        Metadata headers = new Metadata();
        headers.put(
                CALLER,
                ForwardedCaller.newBuilder()
                        .setId(identity.id())
                        .setAddress(identity.address())
                        .setSerial(identity.serial())
                        .setTokenId(identity.tokenId())
                        .build()
                        .toByteArray());
        return headers;
    }

    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        Context identified = Context.current().withValue(CurrentCall.KEY, read(headers.get(CALLER)));
        return Contexts.interceptCall(identified, call, headers, next);
    }

    private static CallIdentity read(byte[] header) {
        try {
            ForwardedCaller caller = ForwardedCaller.parseFrom(header == null ? new byte[0] : header);
            return CallIdentity.forwarded(caller.getId(), caller.getAddress(), caller.getSerial(), caller.getTokenId());
        } catch (InvalidProtocolBufferException | IllegalArgumentException e) {
            throw Refusal.BAD_MESSAGE.because(
                    "header rollcall-caller-bin is missing or is not a valid caller identity");
        }
    }
}
