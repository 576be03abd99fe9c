package io.rollcall.server.api.registry;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.MethodDescriptor.MethodType;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.stub.ServerCalls;
import io.rollcall.v1.GatewayServiceGrpc;
import io.rollcall.v1.GatewayServiceGrpc.AsyncService;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** Verifies that a service with pre-encoded replies looks the same to clients as the generated service. */
class EncodedRepliesTest {
    private final ServerServiceDefinition generated = GatewayServiceGrpc.bindService(new AsyncService() {});

    private static Map<String, MethodType> methods(ServerServiceDefinition service) {
        return service.getMethods().stream()
                .map(ServerMethodDefinition::getMethodDescriptor)
                .collect(Collectors.toMap(method -> method.getFullMethodName(), method -> method.getType()));
    }

    private static <Q, R> void addPlain(EncodedReplies replies, ServerMethodDefinition<Q, R> method) {
        replies.plain(method.getMethodDescriptor(), method.getServerCallHandler());
    }

    @Test
    void theService_hasTheSameMethods_includingTheEncodedOnes() {
        EncodedReplies replies = new EncodedReplies(generated.getServiceDescriptor())
                .encoded(GatewayServiceGrpc.getGetNodesMethod(), ServerCalls.asyncUnaryCall((_, _) -> {}))
                .encoded(GatewayServiceGrpc.getWatchNodesMethod(), ServerCalls.asyncServerStreamingCall((_, _) -> {}));
        generated.getMethods().stream()
                .filter(method -> !Set.of("GetNodes", "WatchNodes")
                        .contains(method.getMethodDescriptor().getBareMethodName()))
                .forEach(method -> addPlain(replies, method));
        ServerServiceDefinition service = replies.build();
        assertThat(service.getServiceDescriptor().getName())
                .isEqualTo(generated.getServiceDescriptor().getName());
        assertThat(service.getServiceDescriptor().getSchemaDescriptor())
                .as("the schema descriptor used by gRPC reflection")
                .isSameAs(generated.getServiceDescriptor().getSchemaDescriptor());
        assertThat(methods(service)).isEqualTo(methods(generated)).isNotEmpty();
    }
}
