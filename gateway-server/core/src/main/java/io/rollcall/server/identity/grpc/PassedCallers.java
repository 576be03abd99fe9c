package io.rollcall.server.identity.grpc;

import com.google.protobuf.InvalidProtocolBufferException;
import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.rollcall.peer.PassedCaller;
import io.rollcall.server.failure.Refusal;
import io.rollcall.server.identity.CallIdentity;

/**
 * Tells the gateway that decides who makes a call which another one passes on. Believes the header, so only gateways may
 * send it: runs after the {@link PeerInterceptor}.
 */
public final class PassedCallers implements ServerInterceptor {
    private static final Metadata.Key<byte[]> CALLER =
            Metadata.Key.of("rollcall-caller-bin", Metadata.BINARY_BYTE_MARSHALLER);

    /** Returns the headers of a call that is passed on. */
    public static Metadata header(CallIdentity identity) {
        Metadata headers = new Metadata();
        headers.put(
                CALLER,
                PassedCaller.newBuilder()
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
            PassedCaller caller = PassedCaller.parseFrom(header == null ? new byte[0] : header);
            return CallIdentity.passedOn(caller.getId(), caller.getAddress(), caller.getSerial(), caller.getTokenId());
        } catch (InvalidProtocolBufferException | IllegalArgumentException e) {
            throw Refusal.BAD_MESSAGE.because("header rollcall-caller-bin: expected who makes the call");
        }
    }
}
