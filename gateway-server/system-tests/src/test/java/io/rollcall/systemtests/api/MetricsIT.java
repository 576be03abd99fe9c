package io.rollcall.systemtests.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.rollcall.devcerts.DevCredentials;
import io.rollcall.systemtests.harness.AnyCall;
import io.rollcall.systemtests.harness.ConsoleHttp;
import io.rollcall.systemtests.harness.InProcessGateway;
import io.rollcall.systemtests.harness.MemberChannel;
import io.rollcall.systemtests.harness.ServedMethods;
import io.rollcall.v1.GatewayServiceGrpc;
import io.rollcall.v1.GatewayServiceGrpc.GatewayServiceBlockingStub;
import io.rollcall.v1.HeartbeatRequest;
import io.rollcall.v1.RegisterNodeRequest;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the metrics that a scraper receives after a node has made some calls. */
class MetricsIT {
    @TempDir
    private Path dir;

    @Test
    void metrics_coverCallsAndNamespaces_includingCallsToUnknownMethods() throws Exception {
        try (InProcessGateway gateway = InProcessGateway.start(dir)) {
            DevCredentials credentials = gateway.certs().namespace("alpha").node(1);
            try (MemberChannel channel = new MemberChannel(gateway, credentials.credential(), credentials.token());
                    MemberChannel noToken = new MemberChannel(gateway, credentials.credential(), null)) {
                GatewayServiceBlockingStub stub = GatewayServiceGrpc.newBlockingStub(channel.channel());
                stub.registerNode(RegisterNodeRequest.newBuilder()
                        .setNodeId(1)
                        .setIpAddress("10.0.0.1")
                        .setPort(5000)
                        .setIncarnation(11)
                        .build());
                HeartbeatRequest heartbeat = HeartbeatRequest.newBuilder()
                        .setNodeId(1)
                        .setIncarnation(11)
                        .build();
                for (int i = 0; i < 3; i++) {
                    assertThat(stub.heartbeat(heartbeat).getStatus()).isEqualTo("acknowledged");
                }
                assertThatThrownBy(() -> GatewayServiceGrpc.newBlockingStub(noToken.channel())
                                .heartbeat(heartbeat))
                        .isInstanceOf(StatusRuntimeException.class);
                ServedMethods.ServedMethod register =
                        ServedMethods.of(channel.channel()).getFirst();
                ServedMethods.ServedMethod unknownMethod =
                        new ServedMethods.ServedMethod("no.Such/Method", register.descriptor());
                assertThat(AnyCall.start(channel.channel(), unknownMethod, unknownMethod.emptyRequest())
                                .code())
                        .isEqualTo(Status.Code.UNIMPLEMENTED);
            }
            // Retry, because the gateway updates the call metrics only after it has sent the reply.
            await().untilAsserted(() -> assertThat(ConsoleHttp.scrape(gateway))
                    .contains("rollcall_calls_total{code=\"OK\",method=\"rollcall.v1.GatewayService/Heartbeat\"} 3.0")
                    .contains("rollcall_calls_total{code=\"UNAUTHENTICATED\","
                            + "method=\"rollcall.v1.GatewayService/Heartbeat\"} 1.0")
                    .contains("rollcall_calls_total{code=\"UNIMPLEMENTED\",method=\"unknown\"} 1.0")
                    .contains("rollcall_nodes{namespace=\"alpha\",state=\"ready\"} 1.0")
                    .contains("rollcall_nodes{namespace=\"alpha\",state=\"suspected\"} 0.0")
                    .contains("rollcall_nodes{namespace=\"alpha\",state=\"failed\"} 0.0")
                    .contains("rollcall_nodes{namespace=\"beta\",state=\"ready\"} 0.0")
                    .contains("rollcall_refusals_total{reason=\"TOKEN_MISSING\"} 1.0")
                    .contains("rollcall_refusals_total{reason=\"METHOD_UNKNOWN\"} 1.0")
                    .contains("rollcall_refusals_total{reason=\"NOT_PERMITTED\"} 0.0")
                    .contains("rollcall_store_writable 1.0")
                    .contains("rollcall_audit_writable 1.0")
                    .contains("rollcall_audit_lost 0.0")
                    .contains("rollcall_token_verifications_total 1.0")
                    .contains("rollcall_call_duration_seconds_count{method=\"rollcall.v1.GatewayService/Heartbeat\"} 4")
                    .contains("rollcall_commit_duration_seconds_count 1\n")
                    .contains("jvm_memory_used_bytes")
                    .doesNotContain("no.Such"));
        }
    }
}
