package io.rollcall.server.api.registry;

import io.grpc.MethodDescriptor;
import io.grpc.ServerCallHandler;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServiceDescriptor;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.ServerCalls.BidiStreamingMethod;
import io.grpc.stub.ServerCalls.ServerStreamingMethod;
import io.grpc.stub.ServerCalls.UnaryMethod;
import java.util.ArrayList;
import java.util.List;

/**
 * Builds a variant of a generated gRPC service. In the variant, some methods send
 * {@link EncodedReply pre-encoded replies} instead of protobuf message objects.
 */
public final class EncodedReplies {
    private final ServiceDescriptor service;
    private final List<ServerMethodDefinition<?, ?>> methods = new ArrayList<>();

    private EncodedReplies(ServiceDescriptor service) {
        this.service = service;
    }

    /**
     * Returns a builder that initially contains no methods. The resulting service has only the methods for which a
     * handler is set on the builder.
     */
    public static EncodedReplies of(ServiceDescriptor service) {
        return new EncodedReplies(service);
    }

    /** Sets the handler of a method that sends ordinary protobuf messages. */
    public <Q, R> EncodedReplies plain(MethodDescriptor<Q, R> method, ServerCallHandler<Q, R> handler) {
        methods.add(ServerMethodDefinition.create(method, handler));
        return this;
    }

    /** Sets the handler of a unary method with pre-encoded replies. */
    public <Q> EncodedReplies unary(MethodDescriptor<Q, ?> method, UnaryMethod<Q, EncodedReply> handler) {
        return addMethod(method, ServerCalls.asyncUnaryCall(handler));
    }

    /** Sets the handler of a server-streaming method with pre-encoded replies. */
    public <Q> EncodedReplies stream(MethodDescriptor<Q, ?> method, ServerStreamingMethod<Q, EncodedReply> handler) {
        return addMethod(method, ServerCalls.asyncServerStreamingCall(handler));
    }

    /** Sets the handler of a bidirectional streaming method with pre-encoded replies. */
    public <Q> EncodedReplies bidiStream(MethodDescriptor<Q, ?> method, BidiStreamingMethod<Q, EncodedReply> handler) {
        return addMethod(method, ServerCalls.asyncBidiStreamingCall(handler));
    }

    private <Q> EncodedReplies addMethod(MethodDescriptor<Q, ?> method, ServerCallHandler<Q, EncodedReply> handler) {
        MethodDescriptor<Q, EncodedReply> encoded = method.toBuilder(
                        method.getRequestMarshaller(), EncodedReply.MARSHALLER)
                .build();
        return plain(encoded, handler);
    }

    /** Builds the service, with the same name and schema descriptor as the generated service. */
    public ServerServiceDefinition build() {
        ServiceDescriptor.Builder descriptor =
                ServiceDescriptor.newBuilder(service.getName()).setSchemaDescriptor(service.getSchemaDescriptor());
        methods.forEach(method -> descriptor.addMethod(method.getMethodDescriptor()));
        ServerServiceDefinition.Builder definition = ServerServiceDefinition.builder(descriptor.build());
        methods.forEach(definition::addMethod);
        return definition.build();
    }
}
