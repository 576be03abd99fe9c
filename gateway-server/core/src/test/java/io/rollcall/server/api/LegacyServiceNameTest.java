package io.rollcall.server.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.CallOptions;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.stub.ClientCalls;
import io.rollcall.server.access.permissions.MethodPermissions;
import io.rollcall.server.access.transport.EndpointTestBase;
import io.rollcall.server.base.error.Refusal;
import io.rollcall.server.testing.TestNodePort;
import io.rollcall.v1.GatewayServiceGrpc;
import org.junit.jupiter.api.Test;

/** Tests calls that use the gRPC service name without its package prefix, as legacy clients do. */
class LegacyServiceNameTest extends EndpointTestBase {
    private <Q, R> R callLegacy(MethodDescriptor<Q, R> method, Q request, String name, String token) {
        var renamed =
                method.toBuilder().setFullMethodName("GatewayService/" + name).build();
        return ClientCalls.blockingUnaryCall(
                endpoint.channel(node.credential()),
                renamed,
                CallOptions.DEFAULT.withCallCredentials(TestNodePort.bearer(token)),
                request);
    }

    @Test
    void theLegacyName_servesTheEightMethods_withTheSameChecks() {
        String token = node.token();
        assertThat(callLegacy(GatewayServiceGrpc.getHeartbeatMethod(), HEARTBEAT, "Heartbeat", token)
                        .getStatus())
                .isEqualTo("alpha/node/3");
        assertRefused(
                Refusal.TOKEN_MISSING,
                () -> callLegacy(GatewayServiceGrpc.getHeartbeatMethod(), HEARTBEAT, "Heartbeat", null));
        assertThat(catchRefusal(() ->
                                callLegacy(GatewayServiceGrpc.getHeartbeatMethod(), HEARTBEAT, "KeepAlive", token))
                        .getStatus()
                        .getCode())
                .isEqualTo(Status.Code.UNIMPLEMENTED);
        assertThat(LegacyServiceName.of(echo.bindService()).getMethods())
                .extracting(method -> method.getMethodDescriptor().getBareMethodName())
                .containsExactlyInAnyOrderElementsOf(MethodPermissions.BARE_METHODS);
    }
}
