package io.rollcall.server.access.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Channel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.rollcall.devcerts.testing.TestClock;
import io.rollcall.issuer.Credential;
import io.rollcall.server.base.error.Refusal;
import io.rollcall.server.testing.HostileCertificates;
import io.rollcall.server.testing.TestNodePort;
import io.rollcall.v1.GatewayServiceGrpc;
import io.rollcall.v1.HealthCheckRequest;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests which client certificates pass the TLS handshake, and what happens when a certificate expires while its
 * connection is open.
 */
class EndpointCertificatesTest extends EndpointTestBase {
    @ParameterizedTest
    @ValueSource(strings = {"TLSv1.2", "TLSv1.3"})
    void aMatchingCertificateAndToken_areAccepted(String protocol) {
        var stub = GatewayServiceGrpc.newBlockingStub(endpoint.channel(node.credential(), protocol))
                .withCallCredentials(TestNodePort.bearer(node.token()));

        assertThat(stub.heartbeat(HEARTBEAT).getStatus()).isEqualTo("alpha/node/3");
    }

    static List<HostileCertificates.Case> invalidCertificates() {
        return HostileCertificates.all(certs, new TestClock(NOW));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("invalidCertificates")
    @Tag("e2e")
    void withoutAnAcceptedCertificate_theHandshakeFails(HostileCertificates.Case testCase) {
        // HostileCredentialsIT tests the same invalid certificates with each TLS version.
        assertHandshakeFails(endpoint.channel(testCase.chain()));
        // A client that failed to send its certificate would be refused too, but as CERTIFICATE_MISSING.
        awaitHandshakeFailure(endpoint, "CERTIFICATE_(?!MISSING)\\w+|NAMESPACE_UNKNOWN|MESSAGE_TOO_LARGE");
    }

    @ParameterizedTest
    @ValueSource(strings = {"TLSv1.2", "TLSv1.3"})
    void withoutAnyCertificate_theHandshakeFails(String protocol) {
        assertHandshakeFails(endpoint.channel((Credential) null, protocol));
        awaitHandshakeFailure(endpoint, "CERTIFICATE_MISSING");
    }

    @ParameterizedTest
    @ValueSource(strings = {"TLSv1.2", "TLSv1.3"})
    void theValidBaselineCertificate_isAccepted(String protocol) {
        var stub = GatewayServiceGrpc.newBlockingStub(endpoint.channel(HostileCertificates.valid(certs), protocol));

        assertThat(stub.healthCheck(HealthCheckRequest.getDefaultInstance()).getStatus())
                .isEqualTo("alpha/node/3");
    }

    private void assertHandshakeFails(Channel channel) {
        var stub = GatewayServiceGrpc.newBlockingStub(channel).withCallCredentials(TestNodePort.bearer(node.token()));

        StatusRuntimeException refused = catchRefusal(() -> stub.healthCheck(HealthCheckRequest.getDefaultInstance()));

        assertThat(refused).as("the call must be refused").isNotNull();
        assertThat(refused.getStatus().getCode()).isEqualTo(Status.Code.UNAVAILABLE);
        assertThat(endpoint.connections).hasValue(0);
        assertThat(echo.requestCount).hasValue(0);
    }

    @Test
    void aCertificateThatExpiresOnAnOpenConnection_isRefused() {
        Duration fiveMinutes = Duration.ofMinutes(5);
        var stub = endpoint.stub(alpha.mint(alpha.nodeSpec(3).validity(NOW.minus(fiveMinutes), NOW.plus(fiveMinutes))));
        stub.heartbeat(HEARTBEAT);
        clock.advance(Duration.ofMinutes(6));

        assertRefused(Refusal.CERTIFICATE_REQUIRED, () -> stub.heartbeat(HEARTBEAT));
    }
}
