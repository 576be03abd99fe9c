package io.rollcall.server.access.transport;

import static io.rollcall.server.testing.Eventually.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import io.rollcall.issuer.Credential;
import io.rollcall.server.base.error.Refusal;
import io.rollcall.server.base.identity.CallIdentity;
import io.rollcall.server.testing.FixedChainKeyManager;
import io.rollcall.server.testing.TestNodePort;
import io.rollcall.v1.GatewayServiceGrpc;
import io.rollcall.v1.HeartbeatRequest;
import io.rollcall.v1.HeartbeatResponse;
import java.io.IOException;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.util.concurrent.CompletableFuture;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/**
 * Tests the events that the endpoint sends to its audit listeners. Each event must be reported exactly once. A
 * successful call causes no event, unless it is the first call with a new token.
 */
class EndpointListenersTest extends EndpointTestBase {
    private static final String HEARTBEAT_EVENT_PREFIX = "rollcall.v1.GatewayService/Heartbeat ";
    private static final String UNKNOWN_METHOD = "no.Such/Method";

    private GatewayServiceGrpc.GatewayServiceBlockingStub stubWith(Channel channel, @Nullable String token) {
        return GatewayServiceGrpc.newBlockingStub(channel).withCallCredentials(TestNodePort.bearer(token));
    }

    private String newToken() {
        return alpha.tokens().token(alpha.tokens().specFor(node.credential().certificate()));
    }

    private static String serial(Credential credential) {
        return credential.certificate().getSerialNumber().toString(16);
    }

    @Test
    void aConnectionAndItsToken_areReportedOnce_regardlessOfCallCount() {
        var stub = endpoint.stub(node);
        for (int i = 0; i < 20; i++) {
            stub.heartbeat(HEARTBEAT);
        }
        assertThat(endpoint.listener.events()).hasSize(2).first().isEqualTo("connected");
        CallIdentity connected = endpoint.listener.identities().get(0);
        assertThat(connected.id()).isEqualTo(alpha.name().node(3));
        assertThat(connected.serial()).isEqualTo(serial(node.credential()));
        assertThat(connected.address()).matches("(127\\.0\\.0\\.1|\\[[0-9a-f:]+]):\\d+");
        assertThat(connected.tokenId()).isEmpty();
        CallIdentity token = endpoint.listener.identities().get(1);
        assertThat(token.tokenId()).isNotEmpty();
        assertThat(token.withoutToken()).isEqualTo(connected);
    }

    @Test
    void aNewToken_isReported_andAnInvalidTokenOnlyAsARefusal() {
        Channel channel = endpoint.channel(node.credential());
        String first = newToken();
        stubWith(channel, first).heartbeat(HEARTBEAT);
        stubWith(channel, newToken()).heartbeat(HEARTBEAT);
        assertRefused(
                Refusal.TOKEN_INVALID,
                () -> stubWith(channel, beta.node(3).token()).heartbeat(HEARTBEAT));
        assertThat(endpoint.listener.events()).hasSize(4).last().isEqualTo(HEARTBEAT_EVENT_PREFIX + "TOKEN_INVALID");
        assertThat(endpoint.listener.identities().get(1).tokenId())
                .isNotEqualTo(endpoint.listener.identities().get(2).tokenId());
    }

    @Test
    void aRefusedCertificate_isReportedWithItsClaimedIdentity_ifItHasOne() throws Exception {
        Credential forged = beta.issuer().certificate(alpha.nodeSpec(3));
        Credential nameless = alpha.issuer().certificate(alpha.nodeSpec(3).withoutNames());
        failOneHandshake(forged);
        await().until(() -> endpoint.listener.events().size() == 1);
        assertThat(endpoint.listener.events().get(0))
                .startsWith("handshake CERTIFICATE_UNTRUSTED certificate " + serial(forged) + " of '"
                        + alpha.name().node(3) + "': ")
                .contains("not issued by a CA");
        failOneHandshake(nameless);
        await().until(() -> endpoint.listener.events().size() == 2);
        assertThat(endpoint.listener.events().get(1))
                .startsWith("handshake CERTIFICATE_PROFILE certificate " + serial(nameless) + " of '': ")
                .contains("exactly one URI SAN");
    }

    /** Uses a plain TLS socket, because a gRPC channel would reconnect after a second and cause another event. */
    private void failOneHandshake(Credential credential) throws GeneralSecurityException, IOException {
        SSLContext tls = SSLContext.getInstance("TLS");
        tls.init(
                new KeyManager[] {FixedChainKeyManager.of(credential)},
                InsecureTrustManagerFactory.INSTANCE.getTrustManagers(),
                null);
        try (Socket socket = tls.getSocketFactory().createSocket("localhost", endpoint.port())) {
            // In TLS 1.3, the client learns of the refusal only when it reads.
            assertThatIOException().isThrownBy(() -> socket.getInputStream().read());
        }
    }

    @Test
    void anUnknownMethod_isReportedByName_beforeTheTokenIsChecked() {
        Channel channel = endpoint.channel(node.credential());
        MethodDescriptor<HeartbeatRequest, HeartbeatResponse> unknown =
                GatewayServiceGrpc.getHeartbeatMethod().toBuilder()
                        .setFullMethodName(UNKNOWN_METHOD)
                        .build();
        assertRefused(
                Refusal.METHOD_UNKNOWN,
                () -> ClientCalls.blockingUnaryCall(channel, unknown, CallOptions.DEFAULT, HEARTBEAT));
        assertThat(endpoint.listener.events()).containsExactly("connected", UNKNOWN_METHOD + " METHOD_UNKNOWN");
        assertThat(endpoint.listener.identities().get(1).id())
                .isEqualTo(alpha.name().node(3));
        assertThat(endpoint.listener.identities().get(1).tokenId()).isEmpty();
        // The connection is still usable after the call to the unknown method was refused.
        stubWith(channel, node.token()).heartbeat(HEARTBEAT);
    }

    @Test
    void aStreamToAnUnknownMethod_isRefusedOnce_regardlessOfMessageCount() {
        MethodDescriptor<HeartbeatRequest, HeartbeatResponse> unknown =
                GatewayServiceGrpc.getKeepAliveMethod().toBuilder()
                        .setFullMethodName(UNKNOWN_METHOD)
                        .build();
        CompletableFuture<Status> finalStatus = new CompletableFuture<>();
        StreamObserver<HeartbeatRequest> requests = ClientCalls.asyncBidiStreamingCall(
                endpoint.channel(node.credential()).newCall(unknown, CallOptions.DEFAULT), new StreamObserver<>() {
                    @Override
                    public void onNext(HeartbeatResponse response) {
                        finalStatus.complete(Status.OK);
                    }

                    @Override
                    public void onError(Throwable failure) {
                        finalStatus.complete(Status.fromThrowable(failure));
                    }

                    @Override
                    public void onCompleted() {
                        finalStatus.complete(Status.OK);
                    }
                });
        for (int i = 0; i < 100; i++) {
            requests.onNext(HEARTBEAT);
        }
        assertThat(finalStatus.join().getCode()).isEqualTo(Status.Code.UNIMPLEMENTED);
        assertThat(endpoint.listener.events()).containsExactly("connected", UNKNOWN_METHOD + " METHOD_UNKNOWN");
    }

    @Test
    void aCallOnBehalfOfAnotherNode_isReportedWithTheAcceptedToken() {
        var stub = endpoint.stub(node);
        assertRefused(
                Refusal.NOT_PERMITTED,
                () -> stub.heartbeat(HeartbeatRequest.newBuilder().setNodeId(7).build()));
        assertThat(endpoint.listener.events()).hasSize(3).last().isEqualTo(HEARTBEAT_EVENT_PREFIX + "NOT_PERMITTED");
        assertThat(endpoint.listener.identities().get(2))
                .isEqualTo(endpoint.listener.identities().get(1));
    }
}
