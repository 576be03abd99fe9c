package io.rollcall.server.api.registry;

import io.grpc.MethodDescriptor;
import io.grpc.ServerCallHandler;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServiceDescriptor;
import io.rollcall.server.access.transport.GrpcServers;
import java.util.ArrayList;
import java.util.List;

/**
 * Builds a variant of a generated gRPC service. In the variant, some methods send
 * {@link EncodedReply pre-encoded replies} instead of protobuf message objects.
 */
public final class EncodedReplies {
    private final ServiceDescriptor service;
    private final List<ServerMethodDefinition<?, ?>> methods = new ArrayList<>();

    public EncodedReplies(ServiceDescriptor service) {
        this.service = service;
    }

    /** Sets the handler of a method that sends ordinary protobuf messages. */
    public <Q, R> EncodedReplies plain(MethodDescriptor<Q, R> method, ServerCallHandler<Q, R> handler) {
        methods.add(ServerMethodDefinition.create(method, handler));
        return this;
    }

    /** Adds a method whose handler returns replies that are already encoded. */
    public <Q> EncodedReplies encoded(MethodDescriptor<Q, ?> method, ServerCallHandler<Q, EncodedReply> handler) {
        MethodDescriptor<Q, EncodedReply> encoded = method.toBuilder(
                        method.getRequestMarshaller(), EncodedReply.MARSHALLER)
                .build();
        return plain(encoded, handler);
    }

    /** Builds the service, with the same name and schema descriptor as the generated service. */
    public ServerServiceDefinition build() {
        return GrpcServers.define(service, methods);
    }
}
