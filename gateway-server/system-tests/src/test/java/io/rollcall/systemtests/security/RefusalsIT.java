package io.rollcall.systemtests.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import com.google.rpc.ErrorInfo;
import io.grpc.Channel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.protobuf.StatusProto;
import io.grpc.stub.StreamObserver;
import io.rollcall.devcerts.DevCerts;
import io.rollcall.devcerts.DevCredentials;
import io.rollcall.devcerts.DevNamespace;
import io.rollcall.devcerts.TokenSpec;
import io.rollcall.issuer.Credential;
import io.rollcall.systemtests.harness.GatewayBuilder;
import io.rollcall.systemtests.harness.GatewayExtension;
import io.rollcall.systemtests.harness.InProcessGateway;
import io.rollcall.systemtests.harness.JvmSetup;
import io.rollcall.systemtests.harness.MemberChannel;
import io.rollcall.v1.GatewayServiceGrpc;
import io.rollcall.v1.GatewayServiceGrpc.GatewayServiceBlockingStub;
import io.rollcall.v1.HealthCheckRequest;
import io.rollcall.v1.HeartbeatRequest;
import io.rollcall.v1.HeartbeatResponse;
import io.rollcall.v1.RecoverClusterRequest;
import io.rollcall.v1.RegisterNodeRequest;
import io.rollcall.v1.RemoveNodeRequest;
import io.rollcall.v1.ReportExitRequest;
import io.rollcall.v1.ReportReadyRequest;
import io.rollcall.v1.RequestEpochRequest;
import io.rollcall.v1.ResetBootstrapRequest;
import io.rollcall.v1.UpdateLeaderRequest;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Tests that the gateway refuses each invalid call with the expected status code and reason, and that a refused call
 * changes nothing.
 */
class RefusalsIT {
    @RegisterExtension
    static final GatewayExtension EXTENSION = GatewayExtension.with(GatewayBuilder.NO_RATE_LIMITS);

    private static InProcessGateway gateway;
    private static DevNamespace alpha;
    private static DevNamespace beta;
    private static Bystanders bystanders;

    @BeforeAll
    static void start() throws Exception {
        gateway = EXTENSION.gateway();
        DevCerts certs = gateway.certs();
        alpha = certs.namespace("alpha");
        beta = certs.namespace("beta");
        bystanders = new Bystanders(gateway);
    }

    @AfterAll
    static void stop() throws Exception {
        bystanders.close();
    }

    @AfterEach
    void assertNothingChanged() {
        bystanders.assertUndisturbed();
    }

    @Test
    void aTokenForAnotherNamespace_isRefused() throws Exception {
        assertUnauthenticated(alpha.node(1).credential(), beta.node(1).token(), "TOKEN_INVALID");
    }

    @Test
    void aTokenForAnotherNodeInTheSameNamespace_isRefused() throws Exception {
        assertUnauthenticated(alpha.node(1).credential(), alpha.node(2).token(), "TOKEN_INVALID");
    }

    @Test
    void aMissingToken_isRefused() throws Exception {
        assertUnauthenticated(alpha.node(1).credential(), null, "TOKEN_MISSING");
    }

    @Test
    void aMalformedToken_isRefused() throws Exception {
        assertUnauthenticated(alpha.node(1).credential(), "not.a.token", "TOKEN_MALFORMED");
    }

    @Test
    void anExpiredToken_isRefused() throws Exception {
        Instant now = Instant.now();
        assertUnauthenticated(
                token(spec -> spec.issuedAt(now.minusSeconds(7200)).expiresAt(now.minusSeconds(3600))),
                "TOKEN_EXPIRED");
    }

    @Test
    void aTokenBoundToAnotherCertificate_isRefused() throws Exception {
        Credential secondCertificate = alpha.mint(alpha.nodeSpec(1)).credential();
        assertUnauthenticated(token(spec -> spec.boundTo(secondCertificate.certificate())), "TOKEN_UNBOUND");
    }

    @Test
    void anUnboundToken_isRefused() throws Exception {
        assertUnauthenticated(token(TokenSpec::unbound), "TOKEN_UNBOUND");
    }

    @Test
    void anUnsignedToken_isRefused() throws Exception {
        assertUnauthenticated(token(TokenSpec::unsigned), "TOKEN_MALFORMED");
    }

    @Test
    void aCertificateFromAnotherNamespacesCa_failsTheHandshake() throws Exception {
        Credential forged = beta.issuer().certificate(alpha.nodeSpec(1));
        String bound = alpha.tokens().token(alpha.tokens().specFor(forged.certificate()));
        assertHandshakeFails(forged, bound, "certificate_untrusted");
    }

    @Test
    void noCertificate_failsTheHandshake() throws Exception {
        assertHandshakeFails(null, alpha.node(1).token(), "certificate_missing");
    }

    @Test
    void aNodeActingForAnotherNode_isDenied() throws Exception {
        try (MemberChannel member = channel(alpha.node(1))) {
            GatewayServiceBlockingStub stub = GatewayServiceGrpc.newBlockingStub(member.channel());
            assertDenied(() -> stub.registerNode(registration(2)));
            assertDenied(() ->
                    stub.heartbeat(HeartbeatRequest.newBuilder().setNodeId(2).build()));
            assertDenied(() ->
                    stub.removeNode(RemoveNodeRequest.newBuilder().setNodeId(2).build()));
            assertDenied(() -> stub.reportReady(
                    ReportReadyRequest.newBuilder().setNodeId(2).setEpoch(1).build()));
            assertDenied(() -> stub.recoverCluster(
                    RecoverClusterRequest.newBuilder().setNodeId(2).build()));
            assertDenied(() ->
                    stub.reportExit(ReportExitRequest.newBuilder().setNodeId(2).build()));
            assertDenied(() -> stub.requestEpoch(
                    RequestEpochRequest.newBuilder().setNodeId(2).build()));
        }
    }

    @Test
    void anOperatorActingAsANode_isDenied() throws Exception {
        try (MemberChannel operator = channel(alpha.operator())) {
            GatewayServiceBlockingStub stub = GatewayServiceGrpc.newBlockingStub(operator.channel());
            assertDenied(() -> stub.registerNode(registration(1)));
            assertDenied(() -> stub.reportReady(
                    ReportReadyRequest.newBuilder().setNodeId(1).setEpoch(1).build()));
            assertDenied(() -> stub.updateLeader(
                    UpdateLeaderRequest.newBuilder().setLeaderId(1).build()));
        }
    }

    @Test
    void aNodeResettingTheBootstrap_isDenied() throws Exception {
        try (MemberChannel member = channel(alpha.node(1))) {
            assertDenied(() -> GatewayServiceGrpc.newBlockingStub(member.channel())
                    .resetBootstrap(ResetBootstrapRequest.newBuilder()
                            .setForce(true)
                            .setReason("a test")
                            .build()));
        }
    }

    @Test
    void aHeartbeatStreamForAnotherNodeOrFromAnOperator_isDenied() throws Exception {
        try (MemberChannel member = channel(alpha.node(1));
                MemberChannel operator = channel(alpha.operator())) {
            assertDenied(() -> sendHeartbeatOnStream(member.channel(), 2));
            assertDenied(() -> sendHeartbeatOnStream(operator.channel(), 1));
        }
    }

    /** Sends one heartbeat on a KeepAlive stream, and throws the error with which the stream closes. */
    private static void sendHeartbeatOnStream(Channel channel, int node) {
        CompletableFuture<HeartbeatResponse> reply = new CompletableFuture<>();
        GatewayServiceGrpc.newStub(channel)
                .keepAlive(new StreamObserver<>() {
                    @Override
                    public void onNext(HeartbeatResponse response) {
                        reply.complete(response);
                    }

                    @Override
                    public void onError(Throwable failure) {
                        reply.completeExceptionally(failure);
                    }

                    @Override
                    public void onCompleted() {
                        reply.cancel(false);
                    }
                })
                .onNext(HeartbeatRequest.newBuilder().setNodeId(node).build());
        try {
            reply.orTimeout(JvmSetup.TIMEOUT.toSeconds(), TimeUnit.SECONDS).join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof StatusRuntimeException refusal ? refusal : e;
        }
    }

    @Test
    void anInvalidField_isReportedWithTheExpectedValue() throws Exception {
        try (MemberChannel member = channel(alpha.node(1))) {
            GatewayServiceBlockingStub stub = GatewayServiceGrpc.newBlockingStub(member.channel());
            assertBadField(() -> stub.registerNode(registration(-1)), "node_id: -1 (expected: 0 to 2147483647)");
            assertBadField(
                    () -> stub.registerNode(
                            registration(1).toBuilder().setPort(70000).build()),
                    "port: 70000 (expected: 1 to 65535)");
            assertBadField(
                    () -> stub.registerNode(
                            registration(1).toBuilder().setIpAddress("<script>").build()),
                    "ip_address: invalid address (expected: an IP address or a host name)");
            assertBadField(
                    () -> stub.registerNode(registration(1).toBuilder()
                            .putMetadata("name", "a\u202Eb")
                            .build()),
                    "metadata values: contains a non-printable character (expected: no control characters or bidirectional overrides)");
            assertBadField(
                    () -> stub.updateLeader(UpdateLeaderRequest.newBuilder()
                            .setLeaderId(1)
                            .setTerm(0)
                            .build()),
                    "term: 0 (expected: 1 or more)");
        }
    }

    @Test
    void theHealthCheck_needsACertificate_andNoToken() throws Exception {
        try (MemberChannel member = new MemberChannel(gateway, alpha.node(1).credential(), null)) {
            assertThat(GatewayServiceGrpc.newBlockingStub(member.channel())
                            .healthCheck(HealthCheckRequest.getDefaultInstance())
                            .getStatus())
                    .isEqualTo("healthy");
        }
    }

    private static String token(UnaryOperator<TokenSpec> change) {
        return alpha.tokens()
                .token(change.apply(
                        alpha.tokens().specFor(alpha.node(1).credential().certificate())));
    }

    private static void assertUnauthenticated(String token, String reason) throws Exception {
        assertUnauthenticated(alpha.node(1).credential(), token, reason);
    }

    private static void assertUnauthenticated(Credential credential, @Nullable String token, String reason)
            throws Exception {
        try (MemberChannel member = new MemberChannel(gateway, credential, token)) {
            StatusRuntimeException refusal = refusalOf(member.channel());
            assertThat(refusal.getStatus().getCode()).isEqualTo(Status.Code.UNAUTHENTICATED);
            assertThat(reason(refusal)).isEqualTo(reason);
            assertThat(refusal.getMessage()).doesNotContain("beta");
        }
    }

    private static void assertHandshakeFails(@Nullable Credential credential, String token, String reason)
            throws Exception {
        try (MemberChannel member = new MemberChannel(gateway, credential, token)) {
            assertThat(refusalOf(member.channel()).getStatus().getCode()).isEqualTo(Status.Code.UNAVAILABLE);
        }
        gateway.awaitLogged("TLS handshake failed: " + reason);
    }

    private static StatusRuntimeException refusalOf(Channel channel) {
        return refusalOf(() -> GatewayServiceGrpc.newBlockingStub(channel).registerNode(registration(1)));
    }

    private static StatusRuntimeException refusalOf(Runnable call) {
        StatusRuntimeException refusal = catchThrowableOfType(StatusRuntimeException.class, call::run);
        assertThat(refusal).as("the call must be refused").isNotNull();
        return refusal;
    }

    private static void assertDenied(Runnable call) {
        StatusRuntimeException refusal = refusalOf(call);
        assertThat(refusal.getStatus().getCode()).isEqualTo(Status.Code.PERMISSION_DENIED);
        assertThat(reason(refusal)).isEqualTo("NOT_PERMITTED");
    }

    private static void assertBadField(Runnable call, String message) {
        StatusRuntimeException refusal = refusalOf(call);
        assertThat(refusal.getStatus().getCode()).isEqualTo(Status.Code.INVALID_ARGUMENT);
        assertThat(refusal.getStatus().getDescription()).isEqualTo(message);
        assertThat(reason(refusal)).isEqualTo("BAD_FIELD");
    }

    private static String reason(StatusRuntimeException refusal) {
        com.google.rpc.Status status = StatusProto.fromThrowable(refusal);
        assertThat(status).isNotNull();
        try {
            return status.getDetails(0).unpack(ErrorInfo.class).getReason();
        } catch (com.google.protobuf.InvalidProtocolBufferException e) {
            throw new AssertionError(e);
        }
    }

    private static MemberChannel channel(DevCredentials credentials) throws Exception {
        return new MemberChannel(gateway, credentials.credential(), credentials.token());
    }

    private static RegisterNodeRequest registration(int id) {
        return RegisterNodeRequest.newBuilder()
                .setNodeId(id)
                .setIpAddress("10.0.0.1")
                .setPort(5000)
                .build();
    }
}
