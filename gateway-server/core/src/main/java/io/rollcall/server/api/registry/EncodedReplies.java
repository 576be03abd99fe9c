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
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Builds a variant of a generated gRPC service. In the variant, some methods send
 * {@link EncodedReply pre-encoded replies} instead of protobuf message objects.
 */
public final class EncodedReplies {
    private final ServiceDescriptor service;
    private final Map<String, ServerMethodDefinition<?, ?>> methods = new LinkedHashMap<>();

    private EncodedReplies(ServiceDescriptor service) {
        this.service = service;
    }

    /**
     * Returns a builder that contains all methods of the generated service. A handler that is set on the builder
     * replaces the generated handler of that method.
     */
    public static EncodedReplies of(ServerServiceDefinition generated) {
        EncodedReplies replies = new EncodedReplies(generated.getServiceDescriptor());
        generated
                .getMethods()
                .forEach(method ->
                        replies.methods.put(method.getMethodDescriptor().getFullMethodName(), method));
        return replies;
    }

    /**
     * Returns a builder that initially contains no methods. The resulting service has only the methods for which a
     * handler is set on the builder.
     */
    public static EncodedReplies only(ServiceDescriptor service) {
        return new EncodedReplies(service);
    }

    /** Sets the handler of a unary method. */
    public <Q> EncodedReplies unary(MethodDescriptor<Q, ?> method, UnaryMethod<Q, EncodedReply> handler) {
        return addMethod(method, ServerCalls.asyncUnaryCall(handler));
    }

    /** Sets the handler of a server-streaming method. */
    public <Q> EncodedReplies stream(MethodDescriptor<Q, ?> method, ServerStreamingMethod<Q, EncodedReply> handler) {
        return addMethod(method, ServerCalls.asyncServerStreamingCall(handler));
    }

    /** Sets the handler of a bidirectional streaming method. */
    public <Q> EncodedReplies bidiStream(MethodDescriptor<Q, ?> method, BidiStreamingMethod<Q, EncodedReply> handler) {
        return addMethod(method, ServerCalls.asyncBidiStreamingCall(handler));
    }

    private <Q> EncodedReplies addMethod(MethodDescriptor<Q, ?> method, ServerCallHandler<Q, EncodedReply> handler) {
        MethodDescriptor<Q, EncodedReply> encoded = method.toBuilder(
                        method.getRequestMarshaller(), EncodedReply.MARSHALLER)
                .build();
        methods.put(method.getFullMethodName(), ServerMethodDefinition.create(encoded, handler));
        return this;
    }

    /** Builds the service, with the same name and schema descriptor as the generated service. */
    public ServerServiceDefinition build() {
        ServiceDescriptor.Builder descriptor =
                ServiceDescriptor.newBuilder(service.getName()).setSchemaDescriptor(service.getSchemaDescriptor());
        methods.values().forEach(method -> descriptor.addMethod(method.getMethodDescriptor()));
        ServerServiceDefinition.Builder definition = ServerServiceDefinition.builder(descriptor.build());
        methods.values().forEach(definition::addMethod);
        return definition.build();
    }
}
