package io.rollcall.server.access.transport;

import com.google.protobuf.Message;
import com.google.protobuf.UnknownFieldSet;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.Marshaller;
import io.grpc.ServerInterceptors;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.rollcall.server.base.error.Refusal;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;

/**
 * Defers the parsing of requests until after the interceptors have run, so that a malformed request is refused, counted
 * and audited like any other invalid request. By default, gRPC parses a request before the interceptors see it. If
 * parsing fails, gRPC returns UNKNOWN and logs a stack trace, which would let any node flood the log.
 */
public final class DeferredParsing {
    /**
     * A marshaller that passes the raw message stream through unchanged. gRPC's own stream marshaller would copy the
     * message through an 8 KiB buffer. No copy is needed here, because the request is parsed from the stream before
     * gRPC closes the stream.
     */
    static final Marshaller<InputStream> BYTES = new Marshaller<>() {
        @Override
        public InputStream stream(InputStream value) {
            return value;
        }

        @Override
        public InputStream parse(InputStream stream) {
            return stream;
        }
    };

    private DeferredParsing() {}

    public static ServerServiceDefinition of(ServerServiceDefinition service) {
        List<ServerMethodDefinition<?, ?>> methods = new ArrayList<>();
        service.getMethods().forEach(method -> methods.add(withRefusingMarshaller(method)));
        ServerServiceDefinition refusing = GrpcServers.define(service.getServiceDescriptor(), methods);
        return ServerInterceptors.useMarshalledMessages(refusing, BYTES);
    }

    private static <Q, R> ServerMethodDefinition<Q, R> withRefusingMarshaller(ServerMethodDefinition<Q, R> method) {
        MethodDescriptor<Q, R> descriptor = method.getMethodDescriptor();
        return ServerMethodDefinition.create(
                descriptor.toBuilder()
                        .setRequestMarshaller(new RefusingMarshaller<>(descriptor.getRequestMarshaller()))
                        .build(),
                method.getServerCallHandler());
    }

    /**
     * Returns the request without its unknown protobuf fields. The gateway never reads unknown fields, and a request
     * with many small ones takes about 70 times its wire size in memory.
     */
    @SuppressWarnings("unchecked") // Safe: toBuilder().build() returns the same message type.
    private static <Q> Q withoutUnknownFields(Q request) {
        UnknownFieldSet empty = UnknownFieldSet.getDefaultInstance();
        return request instanceof Message message && !message.getUnknownFields().equals(empty)
                ? (Q) message.toBuilder().setUnknownFields(empty).build()
                : request;
    }

    private record RefusingMarshaller<Q>(Marshaller<Q> marshaller) implements Marshaller<Q> {
        @Override
        public InputStream stream(Q value) {
            return marshaller.stream(value);
        }

        @Override
        public Q parse(InputStream stream) {
            try {
                return withoutUnknownFields(marshaller.parse(stream));
            } catch (RuntimeException _) { // Any exception here is caused by the caller's input.
                throw Refusal.BAD_MESSAGE.because(
                        "the request cannot be parsed; it must be valid protobuf, use UTF-8 strings and fit the size limit");
            }
        }
    }
}
