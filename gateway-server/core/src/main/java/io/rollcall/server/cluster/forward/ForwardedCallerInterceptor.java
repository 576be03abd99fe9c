package io.rollcall.server.cluster.forward;

import static java.util.Objects.requireNonNull;

import com.google.protobuf.InvalidProtocolBufferException;
import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.rollcall.peer.ForwardedCaller;
import io.rollcall.server.access.grpc.CurrentCall;
import io.rollcall.server.base.error.Refusal;
import io.rollcall.server.base.error.RefusedException;
import io.rollcall.server.base.identity.CallIdentity;
import io.rollcall.server.base.identity.Caller;
import io.rollcall.server.cluster.peer.PeerLink;
import java.util.function.BiPredicate;

/**
 * Restores the original caller's identity when another gateway forwards a call to this gateway, which owns the caller's
 * namespace. The identity is read from a header and trusted without verification. This interceptor must therefore run
 * after the {@code PeerInterceptor}, which admits only gateways.
 *
 * <p>The call is refused if the caller's certificate is blocked, because the forwarding gateway may not have received
 * the block yet (I2).
 *
 * @param isBlocked tests whether the certificate with the given holder and serial number is blocked
 */
public record ForwardedCallerInterceptor(BiPredicate<Caller, String> isBlocked) implements ServerInterceptor {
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
        CallIdentity identity = read(headers.get(CALLER));
        if (isBlocked.test(requireNonNull(identity.caller()), identity.serial())) {
            PeerLink.refuseCaller(call, RefusedException.certificateRevoked());
            return new ServerCall.Listener<>() {};
        }
        Context identified = Context.current().withValue(CurrentCall.KEY, identity);
        return Contexts.interceptCall(identified, call, headers, next);
    }

    private static CallIdentity read(byte[] header) {
        try {
            ForwardedCaller caller = ForwardedCaller.parseFrom(header == null ? new byte[0] : header);
            return CallIdentity.forwarded(caller.getId(), caller.getAddress(), caller.getSerial(), caller.getTokenId());
        } catch (InvalidProtocolBufferException | IllegalArgumentException _) {
            throw Refusal.BAD_MESSAGE.because(
                    "header rollcall-caller-bin is missing or is not a valid caller identity");
        }
    }
}
