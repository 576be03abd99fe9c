package io.rollcall.server.access.admission;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor.JavaType;
import com.google.protobuf.Message;
import com.google.protobuf.UnknownFieldSet;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.rollcall.server.base.error.Refusal;
import java.util.Map;

/**
 * Bounds the size of requests to gRPC's standard health and reflection services. These services keep parts of a
 * request, such as a service name, in memory while a stream is open. This interceptor therefore limits every string
 * field to {@value #MAX_NAME_LENGTH} characters and drops unknown fields. It must be the last interceptor before the
 * service, because it needs parsed requests.
 *
 * <p>Thread-safe.
 */
public final class StandardServicesInterceptor implements ServerInterceptor {
    static final int MAX_NAME_LENGTH = 200;

    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        return new SimpleForwardingServerCallListener<>(next.startCall(call, headers)) {
            @Override
            @SuppressWarnings("unchecked") // sanitizing preserves the message type
            public void onMessage(Q message) {
                super.onMessage((Q) sanitize((Message) message));
            }
        };
    }

    /**
     * @throws io.rollcall.server.base.error.RefusedException if a string field exceeds {@value #MAX_NAME_LENGTH}
     *     characters
     */
    private static Message sanitize(Message message) {
        Message.Builder sanitized = message.toBuilder().setUnknownFields(UnknownFieldSet.getDefaultInstance());
        for (Map.Entry<FieldDescriptor, Object> entry : message.getAllFields().entrySet()) {
            FieldDescriptor field = entry.getKey();
            if (entry.getValue() instanceof String name && name.length() > MAX_NAME_LENGTH) {
                throw Refusal.BAD_FIELD.because(field.getName() + ": " + name.length()
                        + " characters (expected: at most " + MAX_NAME_LENGTH + ")");
            }
            if (field.getJavaType() == JavaType.MESSAGE && !field.isRepeated()) {
                sanitized.setField(field, sanitize((Message) entry.getValue()));
            }
        }
        return sanitized.build();
    }
}
