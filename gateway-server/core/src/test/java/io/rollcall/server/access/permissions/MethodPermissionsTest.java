package io.rollcall.server.access.permissions;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.DescriptorProtos.DescriptorProto;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto;
import com.google.protobuf.DescriptorProtos.FieldOptions;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.DescriptorProtos.MethodDescriptorProto;
import com.google.protobuf.DescriptorProtos.MethodOptions;
import com.google.protobuf.DescriptorProtos.ServiceDescriptorProto;
import com.google.protobuf.Descriptors.FileDescriptor;
import io.grpc.MethodDescriptor;
import io.grpc.protobuf.services.HealthStatusManager;
import io.grpc.protobuf.services.ProtoReflectionServiceV1;
import io.rollcall.server.base.identity.RequiredCredentials;
import io.rollcall.server.testing.EchoService;
import io.rollcall.v1.GatewayProto;
import io.rollcall.v1.GatewayServiceGrpc;
import io.rollcall.v1.HeartbeatRequest;
import io.rollcall.v1.Permission;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MethodPermissionsTest {
    private final MethodPermissions permissions = new MethodPermissions();

    private static MethodDescriptor<?, ?> method(String fullName) {
        return GatewayServiceGrpc.getHeartbeatMethod().toBuilder()
                .setFullMethodName(fullName)
                .build();
    }

    @Test
    void everyMethodOfTheGateway_declaresItsPermission() {
        assertThat(GatewayProto.getDescriptor()
                        .findServiceByName("GatewayService")
                        .getMethods())
                .allSatisfy(declared -> assertThat(declared.getOptions().getExtension(GatewayProto.permission))
                        .as(declared.getName())
                        .isNotIn(Permission.PERMISSION_UNSPECIFIED, Permission.UNRECOGNIZED));
    }

    @Test
    void aMethodWithoutPermission_failsConstruction() throws Exception {
        FileDescriptor file = FileDescriptor.buildFrom(
                FileDescriptorProto.newBuilder()
                        .setName("made-up.proto")
                        .setPackage("made.up")
                        .addMessageType(DescriptorProto.newBuilder().setName("M"))
                        .addService(ServiceDescriptorProto.newBuilder()
                                .setName("S")
                                .addMethod(MethodDescriptorProto.newBuilder()
                                        .setName("Forgotten")
                                        .setInputType("M")
                                        .setOutputType("M")))
                        .build(),
                new FileDescriptor[0]);

        assertThatThrownBy(() -> new MethodPermissions(file.findServiceByName("S")))
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("made.up.S.Forgotten declares no permission");
    }

    /**
     * Some permissions let a node act only on itself. The request message of such a method must identify the node by
     * marking exactly one int32 field with the {@code (subject)} option. The request messages of all other methods must
     * not use that option.
     */
    @ParameterizedTest
    @CsvSource({
        "PERMISSION_NODE_ITSELF, 0, TYPE_INT32, 'has 0 field(s) with the subject option (expected: one int32 field)'",
        "PERMISSION_NODE_ITSELF_OR_OPERATOR, 0, TYPE_INT32, 'has 0 field(s) with the subject option (expected: one int32 field)'",
        "PERMISSION_NODE_ITSELF, 2, TYPE_INT32, 'has 2 field(s) with the subject option (expected: one int32 field)'",
        "PERMISSION_NODE_ITSELF, 1, TYPE_INT64, 'has 1 field(s) with the subject option (expected: one int32 field)'",
        "PERMISSION_ANY_NODE, 1, TYPE_INT32, 'has 1 field(s) with the subject option (expected: none)'"
    })
    void aRequestThatDoesNotMatchItsPermission_failsConstruction(
            Permission permission, int subjects, FieldDescriptorProto.Type type, String message) throws Exception {
        DescriptorProto.Builder request = DescriptorProto.newBuilder().setName("M");
        for (int number = 1; number <= 2; number++) {
            request.addField(FieldDescriptorProto.newBuilder()
                    .setName("n" + number + "_id")
                    .setNumber(number)
                    .setType(type)
                    .setOptions(FieldOptions.newBuilder().setExtension(GatewayProto.subject, number <= subjects)));
        }
        FileDescriptor file = FileDescriptor.buildFrom(
                FileDescriptorProto.newBuilder()
                        .setName("made-up.proto")
                        .setPackage("made.up")
                        .addMessageType(request)
                        .addService(ServiceDescriptorProto.newBuilder()
                                .setName("S")
                                .addMethod(MethodDescriptorProto.newBuilder()
                                        .setName("Do")
                                        .setInputType("M")
                                        .setOutputType("M")
                                        .setOptions(MethodOptions.newBuilder()
                                                .setExtension(GatewayProto.permission, permission))))
                        .build(),
                new FileDescriptor[0]);

        assertThatThrownBy(() -> new MethodPermissions(file.findServiceByName("S")))
                .isInstanceOf(IllegalStateException.class)
                .hasMessage("made.up.S.Do has permission " + permission + ", but its request M " + message);
    }

    @Test
    void theBareName_hasTheSamePermissions() {
        for (String name : MethodPermissions.BARE_METHODS) {
            assertThat(permissions.of(method("GatewayService/" + name)))
                    .isEqualTo(permissions.of(method("rollcall.v1.GatewayService/" + name)));
            assertThat(permissions.rule(method("GatewayService/" + name)).subject())
                    .isEqualTo(permissions
                            .rule(method("rollcall.v1.GatewayService/" + name))
                            .subject());
        }
        assertThat(MethodPermissions.BARE_METHODS).hasSize(8);
    }

    @Test
    void onlyHealthChecksNeedNoToken_andDiscoveryFollowsTheNamespaceSetting() {
        assertThat(List.of(
                        "grpc.health.v1.Health/Check",
                        "grpc.health.v1.Health/Watch",
                        "grpc.health.v1.Health/List",
                        "rollcall.v1.GatewayService/HealthCheck",
                        "GatewayService/HealthCheck"))
                .allSatisfy(name ->
                        assertThat(permissions.credentials(method(name))).isEqualTo(RequiredCredentials.CERTIFICATE));
        assertThat(List.of(
                        "rollcall.v1.GatewayService/Heartbeat",
                        "grpc.reflection.v1.ServerReflection/ServerReflectionInfo",
                        "grpc.reflection.v1alpha.ServerReflection/ServerReflectionInfo"))
                .allSatisfy(name -> assertThat(permissions.credentials(method(name)))
                        .isEqualTo(RequiredCredentials.CERTIFICATE_AND_TOKEN));
        assertThat(permissions.credentials(
                        method("envoy.service.discovery.v3.AggregatedDiscoveryService/StreamAggregatedResources")))
                .isEqualTo(RequiredCredentials.DISCOVERY);
    }

    @Test
    void aServiceWithoutPermissions_isDetectedAtStartup() {
        assertThatCode(() -> permissions.requireAll(List.of(
                        new EchoService().bindService(),
                        new HealthStatusManager().getHealthService().bindService(),
                        ProtoReflectionServiceV1.newInstance().bindService())))
                .doesNotThrowAnyException();
        var unknownService = io.grpc.ServerServiceDefinition.builder("unknown.Service")
                .addMethod(
                        GatewayServiceGrpc.getHeartbeatMethod().toBuilder()
                                .setFullMethodName("unknown.Service/Do")
                                .build(),
                        (io.grpc.ServerCallHandler<HeartbeatRequest, io.rollcall.v1.HeartbeatResponse>)
                                (_, _) -> new io.grpc.ServerCall.Listener<>() {})
                .build();
        assertThatThrownBy(() -> permissions.requireAll(List.of(unknownService)))
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("unknown.Service/Do");
    }
}
