package io.rollcall.systemtests.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.grpc.Channel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.rollcall.devcerts.DevNamespace;
import io.rollcall.server.testing.HostileCertificates;
import io.rollcall.server.testing.HostileTokens;
import io.rollcall.server.testing.TestNodePort;
import io.rollcall.systemtests.harness.GatewayBuilder;
import io.rollcall.systemtests.harness.GatewayExtension;
import io.rollcall.systemtests.harness.InProcessGateway;
import io.rollcall.systemtests.harness.JvmSetup;
import io.rollcall.systemtests.harness.MemberChannel;
import io.rollcall.v1.GatewayServiceGrpc;
import io.rollcall.v1.HealthCheckRequest;
import io.rollcall.v1.RegisterNodeRequest;
import java.time.Clock;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Sends hostile certificates and tokens to a running gateway over real sockets. The inputs are the same as in the
 * authentication unit tests. The gateway must refuse each one with the expected error, and must not echo the input. The
 * attempts must not change any namespace or make the gateway log an internal error.
 */
@Tag("e2e")
class HostileCredentialsIT {
    private static final int ID = 3;

    @RegisterExtension
    static final GatewayExtension EXTENSION = GatewayExtension.with(GatewayBuilder.NO_RATE_LIMITS);

    private static InProcessGateway gateway;
    private static Bystanders bystanders;
    private static DevNamespace alpha;
    private static DevNamespace beta;
    /**
     * The connection on which the hostile tokens are sent. The connection uses the valid certificate of node 3 in
     * namespace alpha.
     */
    private static MemberChannel connection;

    @BeforeAll
    static void start() throws Exception {
        gateway = EXTENSION.gateway();
        alpha = gateway.certs().namespace("alpha");
        beta = gateway.certs().namespace("beta");
        bystanders = new Bystanders(gateway);
        connection = new MemberChannel(gateway, alpha.node(ID).credential(), null);
    }

    @AfterAll
    static void stop() throws Exception {
        connection.close();
        bystanders.close();
    }

    @AfterEach
    void assertBystandersUnaffected() {
        bystanders.assertUndisturbed();
    }

    static List<HostileCertificates.Case> certificates() {
        return HostileCertificates.all(gateway.certs(), Clock.systemUTC());
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("certificates")
    void aHostileCertificate_failsTheHandshake(HostileCertificates.Case testCase) throws Exception {
        for (String protocol : List.of("TLSv1.2", "TLSv1.3")) {
            try (MemberChannel channel = new MemberChannel(gateway, testCase.chain(), protocol)) {
                StatusRuntimeException refusal = refusal(() -> health(channel.channel()));
                assertThat(refusal.getStatus().getCode()).isEqualTo(Status.Code.UNAVAILABLE);
                assertThat(TestNodePort.reason(refusal)).startsWith("no ErrorInfo");
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"TLSv1.2", "TLSv1.3"})
    void aValidCertificate_isAccepted(String protocol) throws Exception {
        try (MemberChannel channel = new MemberChannel(gateway, HostileCertificates.valid(gateway.certs()), protocol)) {
            assertThat(health(channel.channel())).isEqualTo("healthy");
        }
    }

    private static String health(Channel channel) {
        return GatewayServiceGrpc.newBlockingStub(channel)
                .withDeadlineAfter(JvmSetup.TIMEOUT)
                .healthCheck(HealthCheckRequest.getDefaultInstance())
                .getStatus();
    }

    static List<HostileTokens.Case> tokens() throws Exception {
        return HostileTokens.all(alpha, beta, Instant.now());
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("tokens")
    @Tag("long") // Some of the tokens become valid as time passes. TokenVerifierTest covers the same cases.
    void aHostileToken_isRefused_andNotEchoed(HostileTokens.Case testCase) {
        StatusRuntimeException refusal = refusal(() -> register(testCase.authorization()));

        assertThat(TestNodePort.reason(refusal))
                .as(refusal.getMessage())
                .isEqualTo(testCase.expected().name());
        assertThat(refusal.getStatus().getCode()).isEqualTo(Status.Code.UNAUTHENTICATED);
        testCase.assertNothingSecretIn(refusal.getMessage() + refusal.getTrailers());
    }

    private static void register(List<String> authorization) {
        GatewayServiceGrpc.newBlockingStub(connection.channel())
                .withCallCredentials(TestNodePort.authorization(authorization))
                .withDeadlineAfter(JvmSetup.TIMEOUT)
                .registerNode(RegisterNodeRequest.newBuilder()
                        .setNodeId(ID)
                        .setIpAddress("10.0.0.3")
                        .setPort(5000)
                        .build());
    }

    /** Verifies that the connection used for the hostile tokens still accepts a valid token. */
    @Test
    void aValidTokenOnTheSameConnection_isAccepted() {
        var response = GatewayServiceGrpc.newBlockingStub(connection.channel())
                .withCallCredentials(TestNodePort.bearer(alpha.node(ID).token()))
                .getStats(io.rollcall.v1.GetStatsRequest.getDefaultInstance());
        assertThat(response.getTotalNodes()).isZero();
    }

    private static StatusRuntimeException refusal(org.assertj.core.api.ThrowableAssert.ThrowingCallable call) {
        StatusRuntimeException refusal = catchThrowableOfType(StatusRuntimeException.class, call);
        assertThat(refusal).as("the call must be refused").isNotNull();
        return refusal;
    }
}
