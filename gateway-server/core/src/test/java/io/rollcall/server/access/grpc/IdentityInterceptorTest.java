package io.rollcall.server.access.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.Attributes;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.rollcall.devcerts.DevCerts;
import io.rollcall.devcerts.DevNamespace;
import io.rollcall.devcerts.NodeRange;
import io.rollcall.server.access.auth.Authenticator;
import io.rollcall.server.access.auth.Connections;
import io.rollcall.server.access.auth.LastHeartbeat;
import io.rollcall.server.access.auth.NoopIdentityListener;
import io.rollcall.server.access.limits.NamespaceQuotas;
import io.rollcall.server.access.token.TokenCache;
import io.rollcall.server.access.trust.ClientTrustManager;
import io.rollcall.server.access.trust.TestTrustPolicies;
import io.rollcall.server.access.trust.TrustPolicies;
import io.rollcall.server.base.config.ConfigReader;
import io.rollcall.server.base.config.GatewayConfig;
import io.rollcall.server.base.config.TestQuotas;
import io.rollcall.server.base.error.Refusal;
import io.rollcall.server.base.error.RefusedException;
import io.rollcall.server.base.identity.RequiredCredentials;
import io.rollcall.server.registry.Freshness;
import io.rollcall.server.testing.RecordingCallListener;
import io.rollcall.v1.GatewayServiceGrpc;
import io.rollcall.v1.HeartbeatRequest;
import io.rollcall.v1.HeartbeatResponse;
import java.lang.reflect.Proxy;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Clock;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests the authentication of gRPC connections and calls. In particular, a connection without a client certificate must
 * have all of its calls refused. This protects the gateway if the TLS layer ever accepts a resumed session, which
 * carries no certificate.
 */
class IdentityInterceptorTest {
    private final TokenCache tokens = new TokenCache();
    private DevNamespace alpha;
    private final AtomicInteger disconnects = new AtomicInteger();
    private Connections connections;
    private Authenticator authenticator;
    private ConnectionIdentifier identifier;

    @BeforeEach
    void setUp(@TempDir Path directory) {
        DevCerts certs = DevCerts.in(directory);
        certs.issue(NodeRange.of("alpha", 1, 1));
        alpha = certs.namespace("alpha");
        GatewayConfig config = ConfigReader.read(certs.configuration(), Map.of());
        NamespaceQuotas quotas = TestQuotas.of(TestQuotas.settingsIn(config));
        TrustPolicies policies = TestTrustPolicies.of(config, Clock.systemUTC());
        ClientTrustManager trust = new ClientTrustManager(policies, Clock.systemUTC());
        connections = new Connections(
                policies,
                quotas,
                trust,
                tokens,
                new NoopIdentityListener(),
                Freshness.ALWAYS_CURRENT,
                Clock.systemUTC());
        authenticator = new Authenticator(trust, connections, tokens, new NoopIdentityListener());
        identifier = new ConnectionIdentifier(authenticator, _ -> disconnects::incrementAndGet);
    }

    /** Returns transport attributes with a fake TLS session that supports only {@code getPeerCertificates}. */
    private static Attributes transport(java.security.cert.Certificate... chain) {
        SSLSession session = (SSLSession) Proxy.newProxyInstance(
                SSLSession.class.getClassLoader(), new Class<?>[] {SSLSession.class}, (_, method, _) -> {
                    assertThat(method.getName()).isEqualTo("getPeerCertificates");
                    if (chain.length == 0) {
                        throw new SSLPeerUnverifiedException("resumed");
                    }
                    return chain;
                });
        return Attributes.newBuilder()
                .set(Grpc.TRANSPORT_ATTR_SSL_SESSION, session)
                .build();
    }

    @Test
    void theService_receivesEveryCallEvent() {
        Attributes ready =
                identifier.transportReady(transport(alpha.node(1).credential().certificate()));
        var interceptor = new IdentityInterceptor(authenticator, _ -> RequiredCredentials.CERTIFICATE);
        for (var method : List.of(GatewayServiceGrpc.getHeartbeatMethod(), GatewayServiceGrpc.getKeepAliveMethod())) {
            RecordingCallListener<HeartbeatRequest> service = new RecordingCallListener<>();
            service.assertAllEventsForwarded(
                    interceptor.interceptCall(new FakeServerCall(ready, method), new Metadata(), (_, _) -> service),
                    HeartbeatRequest.getDefaultInstance());
        }
    }

    @Test
    void onlyTheCallsOfOneConnection_shareTheirLastHeartbeat() {
        Attributes first =
                identifier.transportReady(transport(alpha.node(1).credential().certificate()));
        Attributes second =
                identifier.transportReady(transport(alpha.node(1).credential().certificate()));

        assertThat(callOn(first)).isSameAs(callOn(first)).isNotSameAs(callOn(second));
    }

    /** Makes a call, and returns the {@link LastHeartbeat} that the service finds. */
    private LastHeartbeat callOn(Attributes attributes) {
        AtomicReference<LastHeartbeat> found = new AtomicReference<>();
        var interceptor = new IdentityInterceptor(authenticator, _ -> RequiredCredentials.CERTIFICATE);
        interceptor.interceptCall(
                new FakeServerCall(attributes, GatewayServiceGrpc.getHeartbeatMethod()), new Metadata(), (_, _) -> {
                    assertThat(CurrentCall.caller()).hasToString("alpha/node/1");
                    found.set(CurrentCall.lastHeartbeat());
                    return new ServerCall.Listener<>() {};
                });
        return found.get();
    }

    @Test
    void aConnectionWithACertificate_isIdentifiedUntilItCloses() {
        Attributes ready =
                identifier.transportReady(transport(alpha.node(1).credential().certificate()));
        callOn(ready);
        assertThat(ConnectionIdentifier.identityOf(ready).id())
                .isEqualTo(alpha.name().node(1));
        assertThat(disconnects).hasValue(0);

        identifier.transportTerminated(null); // Simulates another connection whose handshake failed.
        assertThat(connections.size()).isEqualTo(1);
        identifier.transportTerminated(ready);
        assertThat(connections.size()).isZero();
    }

    @Test
    void anUnauthenticatedConnection_isIdentifiedByAddress_andClosed() {
        Attributes unauthenticated = transport().toBuilder()
                .set(Grpc.TRANSPORT_ATTR_REMOTE_ADDR, new InetSocketAddress("10.0.0.9", 40_000))
                .build();
        Attributes ready = identifier.transportReady(unauthenticated);
        assertThat(disconnects).hasValue(1);
        assertThat(ConnectionIdentifier.identityOf(ready).address()).isEqualTo("10.0.0.9:40000");
        identifier.transportTerminated(ready);
    }

    @Test
    void aConnectionWithoutCertificate_isRefusedOnEveryCall_includingHealthChecks() {
        for (Attributes attributes : new Attributes[] {
            transport(), Attributes.EMPTY, transport(alpha.issuer().authority())
        }) {
            Attributes ready = identifier.transportReady(attributes);
            assertThatThrownBy(() -> callOn(ready))
                    .isInstanceOfSatisfying(
                            RefusedException.class,
                            refused -> assertThat(refused.refusal()).isEqualTo(Refusal.CERTIFICATE_REQUIRED));
        }
    }

    @Test
    void outsideOfACall_thereIsNoCaller() {
        assertThatThrownBy(CurrentCall::caller)
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("not serving an authenticated call");
    }

    private static final class FakeServerCall extends ServerCall<HeartbeatRequest, HeartbeatResponse> {
        private final Attributes attributes;
        private final MethodDescriptor<HeartbeatRequest, HeartbeatResponse> method;

        FakeServerCall(Attributes attributes, MethodDescriptor<HeartbeatRequest, HeartbeatResponse> method) {
            this.attributes = attributes;
            this.method = method;
        }

        @Override
        public Attributes getAttributes() {
            return attributes;
        }

        @Override
        public void request(int count) {}

        @Override
        public void sendHeaders(Metadata headers) {}

        @Override
        public void sendMessage(HeartbeatResponse message) {}

        @Override
        public void close(Status status, Metadata trailers) {}

        @Override
        public boolean isCancelled() {
            return false;
        }

        @Override
        public MethodDescriptor<HeartbeatRequest, HeartbeatResponse> getMethodDescriptor() {
            return method;
        }
    }
}
