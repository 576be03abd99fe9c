package io.rollcall.server.access.transport;

import static io.rollcall.server.testing.Eventually.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Channel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.MetadataUtils;
import io.rollcall.devcerts.DevCredentials;
import io.rollcall.issuer.CertificateSpec;
import io.rollcall.server.base.error.Refusal;
import io.rollcall.server.testing.EchoService;
import io.rollcall.server.testing.TestNodePort;
import io.rollcall.v1.GatewayServiceGrpc;
import io.rollcall.v1.GatewayServiceGrpc.GatewayServiceBlockingStub;
import java.io.IOException;
import java.net.Socket;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests the configurable connection limits. */
class EndpointLimitsTest extends EndpointTestBase {
    private TestNodePort limited;

    private TestNodePort startWithOptions(Map<String, String> options) {
        limited = new TestNodePort(certs, clock, new EchoService(), options);
        return limited;
    }

    @AfterEach
    void closeLimited() {
        if (limited != null) {
            limited.close();
        }
    }

    @Test
    void aConnectionOverTheQuota_isRefusedAndClosed_whileOthersContinue() {
        startWithOptions(Map.of("quota-connections", "2"));
        GatewayServiceBlockingStub first = limited.stub(node);
        GatewayServiceBlockingStub second = limited.stub(node);
        first.heartbeat(HEARTBEAT);
        second.heartbeat(HEARTBEAT);

        assertRefused(Refusal.TOO_MANY_CONNECTIONS, () -> limited.stub(node).heartbeat(HEARTBEAT));
        limited.sweep();
        assertThat(limited.openConnections)
                .as("the first sweep leaves the refused connection open, so that the client gets the error")
                .hasValue(3);
        limited.sweep();
        await().until(() -> limited.openConnections.get() == 2);
        assertThat(limited.listener.events()).contains("disconnected TOO_MANY_CONNECTIONS");
        first.heartbeat(HEARTBEAT);
        second.heartbeat(HEARTBEAT);
        limited.stub(beta.node(3)).heartbeat(HEARTBEAT); // Each namespace has its own connection quota.
    }

    @Test
    void aClosedConnection_releasesItsQuota() {
        startWithOptions(Map.of("quota-connections", "1"));
        var channel = limited.channel(node.credential());
        stubOn(channel).heartbeat(HEARTBEAT);
        channel.shutdownNow();
        await().until(() -> limited.trackedConnections() == 0);

        limited.stub(node).heartbeat(HEARTBEAT);
    }

    /**
     * Connections that have not completed a TLS handshake also count toward {@code max-connections}, because each one
     * holds a socket.
     */
    @Test
    void socketsOverTheLimit_areClosedImmediately() throws IOException {
        startWithOptions(Map.of("max-connections", "2"));
        try (Socket idle = new Socket("localhost", limited.port())) {
            limited.stub(node).heartbeat(HEARTBEAT);
            await().untilAsserted(() -> {
                try (Socket another = new Socket("localhost", limited.port())) {
                    // The read timeout (60 s) is shorter than the handshake timeout (2 min), so if the gateway closes
                    // this socket, the cause must be the connection limit.
                    another.setSoTimeout(60_000);
                    assertThat(another.getInputStream().read()).isEqualTo(-1);
                }
            });
            assertThat(idle.isConnected()).isTrue();
            // The gateway closes the socket before it notifies the listener, so wait for the event.
            await().untilAsserted(() -> assertThat(limited.listener.events()).contains("connection limit reached"));
        }
        // New connections are refused until the gateway notices that the idle socket has closed.
        await().ignoreExceptionsInstanceOf(StatusRuntimeException.class)
                .untilAsserted(() -> limited.stub(beta.node(3)).heartbeat(HEARTBEAT));
    }

    @Test
    void anIdleSocket_isClosedAfterTheHandshakeTimeout() throws IOException {
        startWithOptions(Map.of("handshake-timeout", "200ms"));
        try (Socket idle = new Socket("localhost", limited.port())) {
            // In the full test run (-Drollcall.all), wait only 9 s, which is less than the default handshake timeout of
            // 10 s. This proves that the configured timeout closed the socket. Other runs wait longer, to tolerate slow
            // machines.
            idle.setSoTimeout(Boolean.getBoolean("rollcall.all") ? 9_000 : 90_000);
            assertThat(idle.getInputStream().read()).isEqualTo(-1);
        }
    }

    @Test
    void maxHeaderSize_isConfigurable() {
        Metadata large = new Metadata();
        large.put(Metadata.Key.of("padding", Metadata.ASCII_STRING_MARSHALLER), "x".repeat(9_000));
        var withLargeHeaders = MetadataUtils.newAttachHeadersInterceptor(large);
        StatusRuntimeException tooLarge = catchRefusal(
                () -> endpoint.stub(node).withInterceptors(withLargeHeaders).heartbeat(HEARTBEAT));
        assertThat(tooLarge.getStatus().getCode()).isNotEqualTo(Status.Code.OK);

        startWithOptions(Map.of("max-header-size", "16KiB"));
        limited.stub(node).withInterceptors(withLargeHeaders).heartbeat(HEARTBEAT);
    }

    @Test
    void minTlsVersion_isConfigurable() {
        stubOn(endpoint.channel(node.credential(), "TLSv1.2")).heartbeat(HEARTBEAT);
        startWithOptions(Map.of("tls-min-version", "1.3"));
        var tls12Stub = stubOn(limited.channel(node.credential(), "TLSv1.2"));
        assertThat(catchRefusal(() -> tls12Stub.heartbeat(HEARTBEAT))
                        .getStatus()
                        .getCode())
                .isEqualTo(Status.Code.UNAVAILABLE);
        awaitHandshakeFailure(limited, "PROTOCOL_VERSION");
        limited.stub(node).heartbeat(HEARTBEAT);
    }

    @Test
    void maxCertificateChainSize_isConfigurable() {
        CertificateSpec withManyNames = alpha.nodeSpec(3);
        for (int i = 0; i < 100; i++) {
            withManyNames = withManyNames.host("a".repeat(200) + i);
        }
        DevCredentials large = alpha.mint(withManyNames);
        assertThat(catchRefusal(() -> endpoint.stub(large).heartbeat(HEARTBEAT))
                        .getStatus()
                        .getCode())
                .isEqualTo(Status.Code.UNAVAILABLE);
        awaitHandshakeFailure(endpoint, "MESSAGE_TOO_LARGE");

        startWithOptions(Map.of("max-certificate-chain-size", "32KiB"));
        limited.stub(large).heartbeat(HEARTBEAT);
    }

    private static GatewayServiceBlockingStub stubOn(Channel channel) {
        return GatewayServiceGrpc.newBlockingStub(channel).withCallCredentials(TestNodePort.bearer(node.token()));
    }
}
