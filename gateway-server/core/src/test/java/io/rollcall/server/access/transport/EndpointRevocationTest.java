package io.rollcall.server.access.transport;

import static io.rollcall.server.testing.Eventually.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthCheckResponse;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.reflection.v1.ServerReflectionGrpc;
import io.grpc.reflection.v1.ServerReflectionRequest;
import io.grpc.reflection.v1.ServerReflectionResponse;
import io.grpc.stub.StreamObserver;
import io.rollcall.devcerts.DevCerts;
import io.rollcall.devcerts.DevCredentials;
import io.rollcall.devcerts.TokenSpec;
import io.rollcall.issuer.CertificateAuthority;
import io.rollcall.server.base.error.Refusal;
import io.rollcall.server.testing.TestNodePort;
import io.rollcall.v1.GatewayServiceGrpc;
import io.rollcall.v1.HeartbeatRequest;
import io.rollcall.v1.HeartbeatResponse;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Tests that revoked credentials stop working on open connections (I2). The gateway detects a revocation on the next
 * call or in the sweep, a periodic check of all connections and streams. These tests run the sweep explicitly instead
 * of waiting for its timer.
 */
class EndpointRevocationTest extends EndpointTestBase {
    private final CertificateAuthority otherCa =
            CertificateAuthority.selfSigned(DevCerts.authoritySpec("alpha"), clock);
    private String bundle;
    private String keys;

    @BeforeEach
    void saveFiles() throws IOException {
        bundle = Files.readString(file("ca.pem"));
        keys = Files.readString(file("jwks.json"));
    }

    @AfterEach
    void restoreFiles() throws IOException {
        Files.writeString(file("ca.pem"), bundle);
        Files.writeString(file("jwks.json"), keys);
    }

    private static Path file(String name) {
        return certs.dir().resolve("alpha").resolve(name);
    }

    private void reload(String name, String content) throws IOException {
        Files.writeString(file(name), content);
        endpoint.reload("alpha");
    }

    /** Observes a long-lived stream and records the error that closes it. */
    private static final class OpenStream<M> implements StreamObserver<M> {
        final CountDownLatch started = new CountDownLatch(1);
        final CompletableFuture<StatusRuntimeException> termination = new CompletableFuture<>();

        @Override
        public void onNext(M message) {
            started.countDown();
        }

        @Override
        public void onError(Throwable error) {
            termination.complete((StatusRuntimeException) error);
        }

        @Override
        public void onCompleted() {
            termination.completeExceptionally(new AssertionError("the stream completed normally instead of failing"));
        }

        String reason() {
            return TestNodePort.reason(
                    termination.orTimeout(30, TimeUnit.SECONDS).join());
        }
    }

    private static OpenStream<HealthCheckResponse> watchHealth(ManagedChannel channel) throws InterruptedException {
        OpenStream<HealthCheckResponse> stream = new OpenStream<>();
        HealthGrpc.newStub(channel).watch(HealthCheckRequest.getDefaultInstance(), stream);
        stream.started.await();
        return stream;
    }

    private static OpenStream<ServerReflectionResponse> openReflectionStream(ManagedChannel channel, String token)
            throws InterruptedException {
        OpenStream<ServerReflectionResponse> stream = new OpenStream<>();
        ServerReflectionGrpc.newStub(channel)
                .withCallCredentials(TestNodePort.bearer(token))
                .serverReflectionInfo(stream)
                .onNext(ServerReflectionRequest.newBuilder().setListServices("").build());
        stream.started.await();
        return stream;
    }

    @Test
    void i2_removingACa_refusesTheNextCall_andClosesTheConnection() throws Exception {
        var stub = endpoint.stub(node);
        stub.heartbeat(HEARTBEAT);
        reload("ca.pem", otherCa.credential().certificatePem());

        assertRefused(Refusal.CREDENTIAL_REVOKED, () -> stub.heartbeat(HEARTBEAT));
        await().until(() -> endpoint.openConnections.get() == 0);
        assertThat(echo.requestCount).hasValue(1);
    }

    @Test
    void i2_removingASigningKey_refusesTheNextCall_evenWithACachedToken() throws Exception {
        var stub = endpoint.stub(node);
        stub.heartbeat(HEARTBEAT);
        reload("jwks.json", "{\"keys\":[]}");

        assertRefused(Refusal.CREDENTIAL_REVOKED, () -> stub.heartbeat(HEARTBEAT));
        assertRefused(Refusal.TOKEN_INVALID, () -> endpoint.stub(node).heartbeat(HEARTBEAT));
        assertThat(echo.requestCount).hasValue(1);
    }

    @Test
    void i2_removingANamespace_refusesTheNextCall() {
        var stub = endpoint.stub(node);
        stub.heartbeat(HEARTBEAT);
        endpoint.removeNamespace("alpha");

        assertRefused(Refusal.CREDENTIAL_REVOKED, () -> stub.heartbeat(HEARTBEAT));
    }

    @Test
    void i2_theSweep_closesStreamsAndIdleConnections() throws Exception {
        ManagedChannel channel = endpoint.channel(node.credential());
        OpenStream<HealthCheckResponse> health = watchHealth(channel);
        endpoint.stub(node).heartbeat(HEARTBEAT); // This connection then stays idle.
        OpenStream<HealthCheckResponse> otherTenant =
                watchHealth(endpoint.channel(beta.node(3).credential()));
        reload("ca.pem", otherCa.credential().certificatePem());
        endpoint.sweep();

        assertThat(health.reason()).isEqualTo(Refusal.CREDENTIAL_REVOKED.name());
        await().until(() -> endpoint.openConnections.get() == 1);
        assertThat(otherTenant.termination).isNotDone();
    }

    /**
     * Verifies that after a client certificate is blocked, the gateway refuses new connections with that certificate
     * and also closes the streams that were opened with the certificate.
     */
    @Test
    void i2_aBlockedCertificate_isRevoked_andARenewedOneIsAccepted() throws Exception {
        OpenStream<HealthCheckResponse> health = watchHealth(endpoint.channel(node.credential()));
        OpenStream<HealthCheckResponse> otherTenant =
                watchHealth(endpoint.channel(beta.node(3).credential()));
        endpoint.block("alpha", 3, node.credential());
        endpoint.sweep();

        assertThat(health.reason()).isEqualTo(Refusal.CREDENTIAL_REVOKED.name());
        assertThat(catchRefusal(() -> endpoint.stub(node).heartbeat(HEARTBEAT))
                        .getStatus()
                        .getCode())
                .isEqualTo(Status.Code.UNAVAILABLE);
        awaitHandshakeFailure(endpoint, "CERTIFICATE_BLOCKED");
        assertThat(echo.requestCount).hasValue(0);
        endpoint.stub(alpha.mint(alpha.nodeSpec(3))).heartbeat(HEARTBEAT);
        assertThat(otherTenant.termination).isNotDone();
    }

    @Test
    void i2_revokingAToken_closesItsStream() throws Exception {
        OpenStream<ServerReflectionResponse> stream =
                openReflectionStream(endpoint.channel(node.credential()), node.token());
        reload("jwks.json", "{\"keys\":[]}");
        endpoint.sweep();

        assertThat(stream.reason()).isEqualTo(Refusal.CREDENTIAL_REVOKED.name());
    }

    /**
     * A call's request message can arrive long after its headers were authenticated, so the credentials must be checked
     * again when the message arrives.
     */
    @Test
    void i2_anOpenCall_isRefused_ifItsMessageArrivesAfterRevocation() throws Exception {
        CompletableFuture<Status> finalStatus = new CompletableFuture<>();
        ClientCall<HeartbeatRequest, HeartbeatResponse> pendingCall =
                startCallWithoutMessage(endpoint.channel(node.credential()), node.token(), finalStatus);
        // Wait for the connection event and the token event, which show that the headers have been authenticated.
        await().until(() -> endpoint.listener.events().size() == 2);
        reload("jwks.json", "{\"keys\":[]}");
        pendingCall.sendMessage(HEARTBEAT);
        pendingCall.halfClose();

        assertThat(finalStatus.get(30, TimeUnit.SECONDS).getCode()).isEqualTo(Status.Code.UNAUTHENTICATED);
        await().untilAsserted(() -> assertThat(endpoint.listener.events())
                .anyMatch(event -> event.endsWith("Heartbeat CREDENTIAL_REVOKED")));
        assertThat(echo.requestCount).hasValue(0);
    }

    @Test
    void anOpenCall_isRefused_ifItsMessageArrivesAfterTheTokenExpires() throws Exception {
        CompletableFuture<Status> finalStatus = new CompletableFuture<>();
        ClientCall<HeartbeatRequest, HeartbeatResponse> pendingCall =
                startCallWithoutMessage(endpoint.channel(node.credential()), halfHourToken(node), finalStatus);
        await().until(() -> endpoint.listener.events().size() == 2);
        clock.advance(Duration.ofMinutes(31)); // The token has expired, but the certificate is still valid.
        pendingCall.sendMessage(HEARTBEAT);
        pendingCall.halfClose();

        assertThat(finalStatus.get(30, TimeUnit.SECONDS).getCode()).isEqualTo(Status.Code.UNAUTHENTICATED);
        assertThat(finalStatus.get().getDescription()).contains("token", "expired");
        assertThat(echo.requestCount).hasValue(0);
    }

    private static String halfHourToken(DevCredentials credentials) throws Exception {
        TokenSpec spec = alpha.tokens()
                .specFor(credentials.credential().certificate())
                .expiresAt(NOW.plus(Duration.ofMinutes(30)));
        return alpha.tokens().token(spec);
    }

    private static ClientCall<HeartbeatRequest, HeartbeatResponse> startCallWithoutMessage(
            ManagedChannel channel, String token, CompletableFuture<Status> finalStatus) {
        ClientCall<HeartbeatRequest, HeartbeatResponse> call = channel.newCall(
                // Make this a streaming call so that the headers are sent immediately. For a unary call, the gRPC
                // client holds back the headers until the message is sent.
                GatewayServiceGrpc.getHeartbeatMethod().toBuilder()
                        .setType(MethodType.BIDI_STREAMING)
                        .build(),
                CallOptions.DEFAULT.withCallCredentials(TestNodePort.bearer(token)));
        call.start(
                new ClientCall.Listener<>() {
                    @Override
                    public void onClose(Status status, Metadata trailers) {
                        finalStatus.complete(status);
                    }
                },
                new Metadata());
        call.request(1);
        return call;
    }

    @Test
    void aReloadThatRevokesNothing_keepsStreamsOpen_andReverifiesOnce() throws Exception {
        ManagedChannel channel = endpoint.channel(node.credential());
        OpenStream<ServerReflectionResponse> stream = openReflectionStream(channel, node.token());
        var stub = GatewayServiceGrpc.newBlockingStub(channel).withCallCredentials(TestNodePort.bearer(node.token()));
        stub.heartbeat(HEARTBEAT);
        reload("ca.pem", bundle + otherCa.credential().certificatePem());
        endpoint.sweep();
        endpoint.sweep();
        for (int i = 0; i < 100; i++) {
            stub.heartbeat(HEARTBEAT);
        }

        assertThat(stream.termination).isNotDone();
        assertThat(endpoint.connections).hasValue(1);
        assertThat(endpoint.tokens.verifications()).isEqualTo(2);
    }

    @Test
    void aStream_closesWhenItsOwnTokenExpires_despiteANewerToken() throws Exception {
        ManagedChannel channel = endpoint.channel(node.credential());
        OpenStream<ServerReflectionResponse> stream = openReflectionStream(channel, halfHourToken(node));
        var stubWithLongerLivedToken =
                GatewayServiceGrpc.newBlockingStub(channel).withCallCredentials(TestNodePort.bearer(node.token()));
        stubWithLongerLivedToken.heartbeat(HEARTBEAT);
        clock.advance(Duration.ofMinutes(30).plusSeconds(29));
        endpoint.sweep();
        assertThat(stream.termination).isNotDone();
        clock.advance(Duration.ofSeconds(1));
        endpoint.sweep();

        assertThat(stream.reason()).isEqualTo(Refusal.TOKEN_EXPIRED.name());
        stubWithLongerLivedToken.heartbeat(HEARTBEAT);
        assertThat(endpoint.connections).as("the connection stays open").hasValue(1);
    }

    @Test
    void aStream_closesWhenItsCertificateExpires() throws Exception {
        Duration fiveMinutes = Duration.ofMinutes(5);
        Instant notAfter = NOW.plus(fiveMinutes)
                .truncatedTo(ChronoUnit.SECONDS); // Certificate validity has a resolution of one second.
        DevCredentials expiringSoon = alpha.mint(alpha.nodeSpec(3).validity(NOW.minus(fiveMinutes), notAfter));
        OpenStream<HealthCheckResponse> stream = watchHealth(endpoint.channel(expiringSoon.credential()));
        clock.advance(Duration.between(NOW, notAfter));
        endpoint.sweep();
        assertThat(endpoint.listener.events()).containsExactly("connected");
        clock.advance(Duration.ofMillis(1));
        endpoint.sweep();

        assertThat(stream.reason()).isEqualTo(Refusal.CERTIFICATE_REQUIRED.name());
    }

    @Test
    void aClosedConnectionAndItsStreams_areNoLongerTracked() throws Exception {
        ManagedChannel channel = endpoint.channel(node.credential());
        OpenStream<HealthCheckResponse> stream = watchHealth(channel);
        channel.shutdownNow();
        stream.termination.handle((finalStatus, _) -> finalStatus).join();

        await().until(() -> endpoint.openConnections.get() == 0);
        // trackedConnections() decreases slightly later than openConnections does, so wait for it separately.
        await().until(() -> endpoint.trackedConnections() == 0);
    }
}
