package io.rollcall.server.access.admission;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.Message;
import com.google.protobuf.UnknownFieldSet;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.reflection.v1.ExtensionRequest;
import io.grpc.reflection.v1.ServerReflectionRequest;
import io.rollcall.server.base.error.Refusal;
import io.rollcall.server.base.error.RefusedException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests that a client cannot make health and reflection streams retain large requests. */
class StandardServicesInterceptorTest {
    private static final String MAX_LENGTH_NAME = "x".repeat(StandardServicesInterceptor.MAX_NAME_LENGTH);

    private static @Nullable Message intercept(Message request) {
        AtomicReference<Message> received = new AtomicReference<>();
        ServerCall.Listener<Message> listener = new StandardServicesInterceptor()
                .interceptCall(null, new Metadata(), (_, _) -> new ServerCall.Listener<Message>() {
                    @Override
                    public void onMessage(Message message) {
                        received.set(message);
                    }
                });
        listener.onMessage(request);
        return received.get();
    }

    private static ServerReflectionRequest.Builder reflection() {
        return ServerReflectionRequest.newBuilder();
    }

    private static ExtensionRequest extension(String type) {
        return ExtensionRequest.newBuilder()
                .setContainingType(type)
                .setExtensionNumber(7)
                .build();
    }

    private static Stream<Message> named(String name) {
        return Stream.of(
                HealthCheckRequest.newBuilder().setService(name).build(),
                reflection().setHost(name).build(),
                reflection().setFileByFilename(name).build(),
                reflection().setFileContainingSymbol(name).build(),
                reflection().setAllExtensionNumbersOfType(name).build(),
                reflection().setFileContainingExtension(extension(name)).build());
    }

    static Stream<Message> withMaxLengthNames() {
        return named(MAX_LENGTH_NAME);
    }

    static Stream<Message> withOverlongNames() {
        return named(MAX_LENGTH_NAME + "x");
    }

    @ParameterizedTest
    @MethodSource("withMaxLengthNames")
    void requestsWithValidNames_areUnchanged(Message request) {
        assertThat(intercept(request)).isEqualTo(request);
    }

    @ParameterizedTest
    @MethodSource("withOverlongNames")
    void overlongNames_areRefused_namingTheField(Message request) {
        assertThatThrownBy(() -> intercept(request))
                .isInstanceOfSatisfying(
                        RefusedException.class,
                        refused -> assertThat(refused.refusal()).isEqualTo(Refusal.BAD_FIELD))
                .hasMessageMatching(
                        "(service|host|file_by_filename|file_containing_symbol|all_extension_numbers_of_type|containing_type):"
                                + " 201 characters \\(expected: at most 200\\)");
    }

    @Test
    void unknownFields_areDropped_includingInNestedMessages() {
        UnknownFieldSet unknown = UnknownFieldSet.newBuilder()
                .addField(99, UnknownFieldSet.Field.newBuilder().addVarint(1).build())
                .build();
        ExtensionRequest inner = extension("x");
        assertThat(intercept(reflection()
                        .setFileContainingExtension(
                                inner.toBuilder().setUnknownFields(unknown).build())
                        .setUnknownFields(unknown)
                        .build()))
                .isEqualTo(reflection().setFileContainingExtension(inner).build());
    }
}
