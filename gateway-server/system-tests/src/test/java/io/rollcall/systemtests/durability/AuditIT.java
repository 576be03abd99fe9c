package io.rollcall.systemtests.durability;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Grpc;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import io.rollcall.devcerts.DevCredentials;
import io.rollcall.devcerts.DevNamespace;
import io.rollcall.issuer.Credential;
import io.rollcall.net.HostPort;
import io.rollcall.systemtests.harness.AnyCall;
import io.rollcall.systemtests.harness.AuditLines;
import io.rollcall.systemtests.harness.ConsoleHttp;
import io.rollcall.systemtests.harness.InProcessGateway;
import io.rollcall.systemtests.harness.MemberChannel;
import io.rollcall.systemtests.harness.NodeCalls;
import io.rollcall.systemtests.harness.ServedMethods;
import io.rollcall.systemtests.harness.ServedMethods.ServedMethod;
import io.rollcall.v1.GatewayServiceGrpc;
import io.rollcall.v1.GatewayServiceGrpc.GatewayServiceBlockingStub;
import io.rollcall.v1.GetNodesRequest;
import io.rollcall.v1.GetStatsRequest;
import io.rollcall.v1.GetStatsResponse;
import io.rollcall.v1.HeartbeatRequest;
import io.rollcall.v1.RegisterNodeRequest;
import io.rollcall.v1.RemoveNodeRequest;
import io.rollcall.v1.ResetBootstrapRequest;
import io.rollcall.v1.UpdateLeaderRequest;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/**
 * Tests that the audit log records the caller, source address, credentials, request and outcome, and never contains a
 * secret.
 */
class AuditIT {
    private static final String ALPHA = "spiffe://rollcall.dev/ns/alpha/";
    private static final String WRONG_PASSWORD = "an-incorrect-password";

    @TempDir
    private static Path dir;

    private static InProcessGateway gateway;
    private static AuditLines audit;
    private static DevNamespace alpha;
    private static DevNamespace beta;
    private static final List<String> secrets = new ArrayList<>();

    @BeforeAll
    static void start() throws Exception {
        gateway = InProcessGateway.start(dir);
        audit = new AuditLines(gateway.dataDir());
        alpha = gateway.certs().namespace("alpha");
        beta = gateway.certs().namespace("beta");
        secrets.add(gateway.consolePassword());
        secrets.add(WRONG_PASSWORD);
    }

    @AfterAll
    static void stop() {
        if (gateway != null) {
            gateway.close();
        }
    }

    /**
     * Asserts that the audit log contains no password and no part of any token. This includes invalid tokens that
     * clients sent.
     */
    @AfterEach
    void assertNoSecretIsLogged() {

        String text = audit.text();
        assertThat(text).isNotEmpty();
        for (String secret : secrets) {
            for (String part : secret.split("\\.")) {
                assertThat(text).doesNotContain(part);
            }
        }
    }

    private static MemberChannel channel(Credential credential, @Nullable String token) throws Exception {
        if (token != null) {
            secrets.add(token);
        }
        return new MemberChannel(gateway, credential, token);
    }

    private static MemberChannel channel(DevCredentials credentials) throws Exception {
        return channel(credentials.credential(), credentials.token());
    }

    private static GatewayServiceBlockingStub stub(MemberChannel channel) {
        return GatewayServiceGrpc.newBlockingStub(channel.channel());
    }

    private static RegisterNodeRequest registration(int node, long incarnation) {
        return RegisterNodeRequest.newBuilder()
                .setNodeId(node)
                .setIpAddress(NodeCalls.address(node))
                .setPort(5000)
                .setIncarnation(incarnation)
                .build();
    }

    private static void assertRefused(Status.Code code, Runnable call) {
        assertThatThrownBy(call::run)
                .isInstanceOfSatisfying(
                        StatusRuntimeException.class,
                        refused -> assertThat(refused.getStatus().getCode()).isEqualTo(code));
    }

    private static Predicate<JsonNode> serial(Credential credential) {
        return line -> line.path("serial").asString().equals(hexSerial(credential));
    }

    private static String hexSerial(Credential credential) {
        return credential.certificate().getSerialNumber().toString(16);
    }

    private static String jti(String token) throws Exception {
        byte[] claims = Base64.getUrlDecoder().decode(token.split("\\.")[1]);
        return new ObjectMapper().readTree(claims).get("jti").asString();
    }

    /**
     * Returns the local address of the channel's connection. gRPC exposes the address only as an attribute of a call,
     * so this method calls GetStats, which adds nothing to the audit log when it succeeds.
     */
    private static String address(MemberChannel channel) throws Exception {
        ClientCall<GetStatsRequest, GetStatsResponse> call =
                channel.channel().newCall(GatewayServiceGrpc.getGetStatsMethod(), CallOptions.DEFAULT);
        try {
            ClientCalls.futureUnaryCall(call, GetStatsRequest.getDefaultInstance())
                    .get();
        } catch (java.util.concurrent.ExecutionException refused) {
            // Ignore the refusal, because the local address is available even if the call failed.
            assertThat(refused).hasCauseInstanceOf(StatusRuntimeException.class);
        }
        InetSocketAddress local = (InetSocketAddress) call.getAttributes().get(Grpc.TRANSPORT_ATTR_LOCAL_ADDR);
        assertThat(local).isNotNull();
        return HostPort.text(local);
    }

    private static void assertFields(JsonNode line, String... namesAndValues) {
        for (int i = 0; i < namesAndValues.length; i += 2) {
            assertThat(line.path(namesAndValues[i]).asString())
                    .as("%s of %s", namesAndValues[i], line)
                    .isEqualTo(namesAndValues[i + 1]);
        }
    }

    /** Asserts that the audit record has the given caller, source address, certificate and token. */
    private static void assertCaller(String caller, DevCredentials credentials, MemberChannel channel, JsonNode line)
            throws Exception {
        assertFields(line, "caller", ALPHA + caller, "serial", hexSerial(credentials.credential()));
        assertFields(line, "from", address(channel), "token", jti(credentials.token()));
    }

    @Test
    void aChange_isLoggedWithCallerAddressCredentialsAndOutcome() throws Exception {
        DevCredentials node = alpha.node(1);
        DevCredentials operator = alpha.operator();
        try (MemberChannel node1 = channel(node);
                MemberChannel admin = channel(operator)) {
            stub(node1).registerNode(registration(1, 11));
            stub(node1)
                    .updateLeader(UpdateLeaderRequest.newBuilder()
                            .setLeaderId(1)
                            .setIncarnation(11)
                            .setTerm(3)
                            .build());
            assertThat(stub(node1)
                            .updateLeader(UpdateLeaderRequest.newBuilder()
                                    .setLeaderId(1)
                                    .setIncarnation(11)
                                    .setTerm(2)
                                    .build())
                            .getStatus())
                    .isEqualTo("failed");
            stub(admin).removeNode(RemoveNodeRequest.newBuilder().setNodeId(1).build());
            stub(admin)
                    .resetBootstrap(ResetBootstrapRequest.newBuilder()
                            .setForce(true)
                            .setReason("audit log test")
                            .build());

            // Changes are logged before the reply is sent, so there is no need to wait.
            List<JsonNode> changes =
                    audit.of("change", line -> line.path("namespace").asString().equals("alpha"));
            assertThat(changes)
                    .extracting(line -> line.get("method").asString())
                    .containsExactly("RegisterNode", "UpdateLeader", "RemoveNode", "ResetBootstrap");
            for (JsonNode byNode : changes.subList(0, 2)) {
                assertCaller("node/1", node, node1, byNode);
                assertFields(byNode, "outcome", "accepted");
            }
            for (JsonNode byOperator : changes.subList(2, 4)) {
                assertCaller("operator/admin", operator, admin, byOperator);
                assertFields(byOperator, "outcome", "accepted");
            }
            assertThat(changes.get(2).get("changes").get(0).get("ended").asString())
                    .isEqualTo("removed");
            assertThat(changes.get(3).get("request").get("reason").asString()).isEqualTo("audit log test");

            JsonNode staleTerm = audit.await(
                    "refusal", line -> line.path("reason").asString().equals("REQUEST_REJECTED"));
            assertCaller("node/1", node, node1, staleTerm);
            assertFields(staleTerm, "method", "UpdateLeader", "outcome", "refused");
            assertFields(staleTerm, "message", "term: 2 (expected: > 3; the current term was won by node 1)");
        }
    }

    @Test
    void connectionsAndTokens_areLoggedOnce_andHeartbeatsAndReadsAreNotLogged() throws Exception {
        // Use the namespace beta, because another test asserts the exact list of changes in alpha.
        DevCredentials node = beta.node(2);
        try (MemberChannel node2 = channel(node)) {
            stub(node2).registerNode(registration(2, 22));
            String from = address(node2);
            audit.await("token", serial(node.credential()));
            int before = audit.of("change", serial(node.credential())).size();
            for (int i = 0; i < 50; i++) {
                stub(node2)
                        .heartbeat(HeartbeatRequest.newBuilder()
                                .setNodeId(2)
                                .setIncarnation(22)
                                .build());
                stub(node2).getNodes(GetNodesRequest.getDefaultInstance());
            }
            // Audit events are written asynchronously but in order. Make a call that the gateway refuses. Once that
            // refusal is in the log, all earlier events are in the log too.
            try (MemberChannel last = channel(node.credential(), "never-logged-1.never-logged-2.never-logged-3")) {
                assertRefused(
                        Status.Code.UNAUTHENTICATED, () -> stub(last).getStats(GetStatsRequest.getDefaultInstance()));
                audit.await("refusal", serial(node.credential()));
            }
            List<JsonNode> lines = audit.all().stream()
                    .filter(line -> line.path("from").asString().equals(from))
                    .toList();
            assertThat(lines)
                    .extracting(line -> line.get("event").asString())
                    .containsExactlyInAnyOrder("connection", "token", "change");
            assertThat(before).isEqualTo(1);
            for (JsonNode line : lines) {
                assertFields(line, "caller", "spiffe://rollcall.dev/ns/beta/node/2", "outcome", "accepted");
            }
            assertThat(audit.of("connection", serial(node.credential()))
                            .getFirst()
                            .has("token"))
                    .isFalse();
            assertFields(audit.await("token", serial(node.credential())), "token", jti(node.token()));
        }
    }

    @Test
    void aRefusedToken_isLoggedWithTheReason_andWithoutATokenId() throws Exception {
        DevCredentials node = alpha.node(3);
        Instant now = Instant.now();
        String expired = alpha.tokens()
                .token(alpha.tokens()
                        .specFor(node.credential().certificate())
                        .issuedAt(now.minusSeconds(7200))
                        .expiresAt(now.minusSeconds(3600)));
        assertTokenRefused(node.credential(), expired, "TOKEN_EXPIRED");
        assertTokenRefused(node.credential(), beta.node(3).token(), "TOKEN_INVALID");
        assertTokenRefused(node.credential(), "never-logged-4.never-logged-5.never-logged-6", "TOKEN_MALFORMED");
        assertTokenRefused(node.credential(), null, "TOKEN_MISSING");
    }

    private static void assertTokenRefused(Credential credential, @Nullable String token, String reason)
            throws Exception {
        try (MemberChannel channel = channel(credential, token)) {
            assertRefused(Status.Code.UNAUTHENTICATED, () -> stub(channel).registerNode(registration(3, 33)));
            JsonNode line = audit.await(
                    "refusal",
                    serial(credential)
                            .and(found -> found.get("reason").asString().equals(reason)));
            assertFields(line, "namespace", "alpha", "caller", ALPHA + "node/3", "from", address(channel), "token", "");
            assertFields(line, "method", "rollcall.v1.GatewayService/RegisterNode", "outcome", "refused");
        }
    }

    @Test
    void deniedCallsAndUnknownMethods_areLogged() throws Exception {
        DevCredentials node = alpha.node(4);
        try (MemberChannel node4 = channel(node)) {
            assertRefused(Status.Code.PERMISSION_DENIED, () -> stub(node4).registerNode(registration(5, 55)));
            ServedMethod register = ServedMethods.of(node4.channel()).getFirst();
            ServedMethod unknownMethod = new ServedMethod("no.Such/Method", register.descriptor());
            assertThat(AnyCall.start(node4.channel(), unknownMethod, unknownMethod.emptyRequest())
                            .code())
                    .isEqualTo(Status.Code.UNIMPLEMENTED);

            JsonNode denied =
                    audit.await("refusal", line -> line.get("reason").asString().equals("NOT_PERMITTED"));
            assertCaller("node/4", node, node4, denied);
            assertFields(denied, "method", "rollcall.v1.GatewayService/RegisterNode", "outcome", "refused");
            JsonNode unknown =
                    audit.await("refusal", line -> line.get("reason").asString().equals("METHOD_UNKNOWN"));
            assertFields(unknown, "caller", ALPHA + "node/4", "serial", hexSerial(node.credential()));
            assertFields(unknown, "from", address(node4), "method", "no.Such/Method", "outcome", "refused");
        }
    }

    @Test
    void anUntrustedCertificate_isLoggedWithItsClaimedIdentity_andWithoutANamespace() throws Exception {
        Credential forged = beta.issuer().certificate(alpha.nodeSpec(1));
        String bound = alpha.tokens().token(alpha.tokens().specFor(forged.certificate()));
        try (MemberChannel forger = channel(forged, bound)) {
            assertRefused(Status.Code.UNAVAILABLE, () -> stub(forger).registerNode(registration(1, 11)));
            JsonNode line = audit.await("certificate-refused", serial(forged));
            assertFields(line, "claimed", ALPHA + "node/1", "outcome", "refused", "reason", "CERTIFICATE_UNTRUSTED");
            assertFields(line, "namespace", "", "caller", "");
        }
    }

    @Test
    void consoleSignInsFailuresAndActions_areLogged() throws Exception {
        ConsoleHttp unauthenticated = new ConsoleHttp(gateway);
        assertThat(unauthenticated.signIn("admin", WRONG_PASSWORD)).isEqualTo(401);
        assertThat(unauthenticated.signIn(WRONG_PASSWORD, "")).isEqualTo(401);
        ConsoleHttp admin = new ConsoleHttp(gateway);
        assertThat(admin.signIn("admin", gateway.consolePassword())).isEqualTo(303);
        String newPassword = "a-password-of-my-own";
        secrets.addAll(List.of(ConsoleHttp.PASSWORD, newPassword));
        assertThat(admin.changePassword(ConsoleHttp.PASSWORD, newPassword)).isEqualTo(303);
        assertThat(audit.of("console-action")).hasSize(2).allSatisfy(line -> {
            assertFields(line, "caller", "console/admin", "method", "change-password", "outcome", "accepted");
            assertThat(line.get("from").asString()).isIn("127.0.0.1", "[0:0:0:0:0:0:0:1]", "0:0:0:0:0:0:0:1");
        });
        assertThat(admin.signOut()).isEqualTo(303);

        audit.await("sign-out", _ -> true);
        List<JsonNode> signIns = audit.of("sign-in");
        assertThat(signIns)
                .extracting(line -> line.path("caller").asString() + " "
                        + line.get("outcome").asString() + " "
                        + line.path("reason").asString())
                .containsExactly(
                        "console/admin refused WRONG_PASSWORD", " refused WRONG_PASSWORD", "console/admin accepted ");
        assertThat(signIns)
                .allSatisfy(line -> assertThat(line.get("from").asString()).isNotEmpty());
    }

    @Test
    void startupAndOpenedNamespaces_areLogged() {
        audit.await(
                "namespace-opened", line -> line.path("namespace").asString().equals("beta"));
        assertThat(audit.all().subList(0, 4))
                .extracting(line -> line.get("event").asString())
                .containsExactly("gateway-started", "checkpoint", "namespace-opened", "namespace-opened");
        assertFields(
                audit.of("gateway-started").getFirst(),
                "process",
                Long.toString(ProcessHandle.current().pid()));
    }
}
