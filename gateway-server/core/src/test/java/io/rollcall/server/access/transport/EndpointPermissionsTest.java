package io.rollcall.server.access.transport;

import static io.rollcall.server.testing.Eventually.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.CallOptions;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.reflection.v1.ServerReflectionGrpc;
import io.grpc.reflection.v1.ServerReflectionRequest;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import io.rollcall.server.base.error.Refusal;
import io.rollcall.server.testing.TestNodePort;
import io.rollcall.v1.GatewayServiceGrpc;
import io.rollcall.v1.GetLeaderRequest;
import io.rollcall.v1.GetNodesRequest;
import io.rollcall.v1.GetStatsRequest;
import io.rollcall.v1.HealthCheckRequest;
import io.rollcall.v1.HeartbeatRequest;
import io.rollcall.v1.HeartbeatResponse;
import io.rollcall.v1.RegisterNodeRequest;
import io.rollcall.v1.RemoveNodeRequest;
import io.rollcall.v1.UpdateLeaderRequest;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Test;

/** Tests the permissions of authenticated callers, and which methods need no token. */
class EndpointPermissionsTest extends EndpointTestBase {
    @Test
    void aNode_mayActOnlyForItself() {
        var stub = endpoint.stub(node);
        StatusRuntimeException refused = catchRefusal(
                () -> stub.heartbeat(HeartbeatRequest.newBuilder().setNodeId(7).build()));

        assertThat(refused.getStatus().getCode()).isEqualTo(Status.Code.PERMISSION_DENIED);
        assertThat(refused.getStatus().getDescription())
                .isEqualTo("node_id: 7 (expected: 3, the node id in your client certificate)");
        assertRefused(
                Refusal.NOT_PERMITTED,
                () -> stub.registerNode(
                        RegisterNodeRequest.newBuilder().setNodeId(7).build()));
        assertRefused(
                Refusal.NOT_PERMITTED,
                () -> stub.removeNode(
                        RemoveNodeRequest.newBuilder().setNodeId(7).build()));
        assertThat(echo.requestCount).hasValue(0);

        assertThat(stub.registerNode(
                                RegisterNodeRequest.newBuilder().setNodeId(3).build())
                        .getMessage())
                .isEqualTo("alpha/node/3");
        stub.removeNode(RemoveNodeRequest.newBuilder().setNodeId(3).build());
        stub.updateLeader(UpdateLeaderRequest.newBuilder().setLeaderId(7).build());
        stub.getNodes(GetNodesRequest.getDefaultInstance());
        stub.getLeader(GetLeaderRequest.getDefaultInstance());
        stub.getStats(GetStatsRequest.getDefaultInstance());
        assertThat(echo.requestCount).hasValue(6);
    }

    /**
     * Every message on a stream must be checked, because a node could send a valid first message and then a message
     * with another node's id.
     */
    @Test
    void aStream_isCheckedForItsNodeId_onEveryMessage() {
        BlockingQueue<String> received = new LinkedBlockingQueue<>();
        StreamObserver<HeartbeatRequest> heartbeats = GatewayServiceGrpc.newStub(endpoint.channel(node.credential()))
                .withCallCredentials(TestNodePort.bearer(node.token()))
                .keepAlive(new StreamObserver<>() {
                    @Override
                    public void onNext(HeartbeatResponse response) {
                        received.add(response.getStatus());
                    }

                    @Override
                    public void onError(Throwable failure) {
                        received.add(Status.fromThrowable(failure).toString());
                    }

                    @Override
                    public void onCompleted() {
                        received.add("completed");
                    }
                });
        heartbeats.onNext(HEARTBEAT);
        heartbeats.onNext(HEARTBEAT);
        heartbeats.onNext(HeartbeatRequest.newBuilder().setNodeId(7).build());
        heartbeats.onNext(HEARTBEAT);
        await().until(() -> received.size() == 3);
        assertThat(received)
                .startsWith("alpha/node/3", "alpha/node/3")
                .last()
                .asString()
                .contains("PERMISSION_DENIED", "node_id: 7 (expected: 3, the node id in your client certificate)");
        assertThat(echo.requestCount).hasValue(2);
    }

    /**
     * Verifies that calls to the legacy service name, which has no package prefix, pass through the same permission
     * checks as other calls.
     */
    @Test
    void underTheLegacyName_aNodeMayActOnlyForItself() {
        var legacyMethod = GatewayServiceGrpc.getRemoveNodeMethod().toBuilder()
                .setFullMethodName("GatewayService/RemoveNode")
                .build();
        var channel = endpoint.channel(node.credential());
        var withToken = CallOptions.DEFAULT.withCallCredentials(TestNodePort.bearer(node.token()));
        assertRefused(
                Refusal.NOT_PERMITTED,
                () -> ClientCalls.blockingUnaryCall(
                        channel,
                        legacyMethod,
                        withToken,
                        RemoveNodeRequest.newBuilder().setNodeId(7).build()));
        assertRefused(
                Refusal.NOT_PERMITTED, // An omitted id names node 0.
                () -> ClientCalls.blockingUnaryCall(
                        channel, legacyMethod, withToken, RemoveNodeRequest.getDefaultInstance()));
        assertRefused(
                Refusal.BAD_FIELD,
                () -> ClientCalls.blockingUnaryCall(
                        channel,
                        legacyMethod,
                        withToken,
                        RemoveNodeRequest.newBuilder().setNodeId(-1).build()));
        assertThat(echo.requestCount).hasValue(0);
    }

    @Test
    void anOperator_mayReadAndRemove_butCannotActAsANode() {
        var stub = endpoint.stub(alpha.operator());

        assertRefused(Refusal.NOT_PERMITTED, () -> stub.heartbeat(HEARTBEAT));
        assertRefused(
                Refusal.NOT_PERMITTED,
                () -> stub.registerNode(
                        RegisterNodeRequest.newBuilder().setNodeId(3).build()));
        assertRefused(Refusal.NOT_PERMITTED, () -> stub.updateLeader(UpdateLeaderRequest.getDefaultInstance()));
        assertThat(echo.requestCount).hasValue(0);

        assertThat(stub.removeNode(RemoveNodeRequest.newBuilder().setNodeId(7).build())
                        .getMessage())
                .isEqualTo("alpha/operator/admin");
        stub.getNodes(GetNodesRequest.getDefaultInstance());
        stub.getLeader(GetLeaderRequest.getDefaultInstance());
        stub.getStats(GetStatsRequest.getDefaultInstance());
        assertThat(echo.requestCount).hasValue(4);
    }

    @Test
    void health_needsACertificate_andNoToken() {
        var channel = endpoint.channel(node.credential());

        assertThat(GatewayServiceGrpc.newBlockingStub(channel)
                        .healthCheck(HealthCheckRequest.getDefaultInstance())
                        .getStatus())
                .isEqualTo("alpha/node/3");
        assertThat(HealthGrpc.newBlockingStub(channel)
                        .check(io.grpc.health.v1.HealthCheckRequest.getDefaultInstance())
                        .getStatus())
                .isEqualTo(ServingStatus.SERVING);
        assertThat(endpoint.tokens.verifications()).isZero();
    }

    @Test
    void reflection_requiresAuthentication() {
        var method = ServerReflectionGrpc.getServerReflectionInfoMethod().toBuilder()
                .setType(MethodDescriptor.MethodType.SERVER_STREAMING)
                .build();
        var list = ServerReflectionRequest.newBuilder().setListServices("").build();
        var channel = endpoint.channel(node.credential());
        var withToken = CallOptions.DEFAULT.withCallCredentials(TestNodePort.bearer(node.token()));

        assertThat(ClientCalls.blockingServerStreamingCall(channel, method, withToken, list)
                        .next()
                        .getListServicesResponse()
                        .getServiceCount())
                .isPositive();
        assertRefused(
                Refusal.TOKEN_MISSING,
                () -> ClientCalls.blockingServerStreamingCall(channel, method, CallOptions.DEFAULT, list)
                        .next());
    }
}
