package io.rollcall.server.access.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.devcerts.TokenSpec;
import io.rollcall.issuer.Credential;
import io.rollcall.server.base.error.Refusal;
import io.rollcall.server.testing.TestNodePort;
import io.rollcall.v1.GatewayServiceGrpc;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests that a token is verified only once. The cached result must apply only to calls with the same client
 * certificate, and only until the token expires.
 */
class EndpointTokenCacheTest extends EndpointTestBase {
    @Test
    @Tag("e2e")
    void aThousandHeartbeats_needOneVerification() {
        var stub = endpoint.stub(node);
        for (int i = 0; i < 1000; i++) {
            stub.heartbeat(HEARTBEAT);
        }
        assertThat(echo.requestCount).hasValue(1000);
        assertThat(endpoint.tokens.verifications()).isEqualTo(1);
    }

    @Test
    void aCachedToken_isReusedAcrossConnections_butNotAcrossCertificates() {
        endpoint.stub(node).heartbeat(HEARTBEAT);
        endpoint.stub(node).heartbeat(HEARTBEAT);
        assertThat(endpoint.tokens.verifications()).isEqualTo(1);

        Credential renewed = alpha.issuer().certificate(alpha.nodeSpec(3));
        assertRefused(
                Refusal.TOKEN_UNBOUND,
                () -> endpoint.stub(renewed, node.token()).heartbeat(HEARTBEAT));
        assertThat(endpoint.tokens.verifications()).isEqualTo(2);
    }

    @Test
    void aCachedToken_isRefusedAfterItExpires() {
        TokenSpec halfAnHour =
                alpha.tokens().specFor(node.credential().certificate()).expiresAt(NOW.plus(Duration.ofMinutes(30)));
        String token = alpha.tokens().token(halfAnHour);
        var stub = endpoint.stub(node.credential(), token);
        stub.heartbeat(HEARTBEAT);
        clock.advance(Duration.ofMinutes(30).plusSeconds(29));
        stub.heartbeat(HEARTBEAT);
        clock.advance(Duration.ofSeconds(1));

        assertRefused(Refusal.TOKEN_EXPIRED, () -> stub.heartbeat(HEARTBEAT));
        assertRefused(
                Refusal.TOKEN_EXPIRED,
                () -> endpoint.stub(node.credential(), token).heartbeat(HEARTBEAT));
    }

    @Test
    void aValidToken_doesNotAuthenticateLaterCallsOnTheConnection() {
        var stub = GatewayServiceGrpc.newBlockingStub(endpoint.channel(node.credential()));
        stub.withCallCredentials(TestNodePort.bearer(node.token())).heartbeat(HEARTBEAT);

        assertRefused(Refusal.TOKEN_MISSING, () -> stub.heartbeat(HEARTBEAT));
        String foreign = beta.node(3).token();
        assertRefused(
                Refusal.TOKEN_INVALID,
                () -> stub.withCallCredentials(TestNodePort.bearer(foreign)).heartbeat(HEARTBEAT));
    }
}
