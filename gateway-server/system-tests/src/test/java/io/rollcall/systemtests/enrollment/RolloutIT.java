package io.rollcall.systemtests.enrollment;

import static io.rollcall.systemtests.harness.EnrollingGateway.ADMIN;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.rollcall.client.ClusterMember;
import io.rollcall.client.ClusterWatch;
import io.rollcall.client.GatewayClient;
import io.rollcall.client.GatewayClientBuilder;
import io.rollcall.client.GatewayException;
import io.rollcall.client.NodeCredentials;
import io.rollcall.client.NodeDescription;
import io.rollcall.client.NodeSession;
import io.rollcall.client.SessionState;
import io.rollcall.client.internal.connection.DueCheck;
import io.rollcall.client.internal.connection.GatewayChannel;
import io.rollcall.client.internal.enrollment.Enrollment;
import io.rollcall.client.internal.enrollment.EnrollmentState;
import io.rollcall.client.internal.enrollment.UpdateCheck;
import io.rollcall.net.HostPort;
import io.rollcall.protocol.JoinToken;
import io.rollcall.protocol.KeyFingerprint;
import io.rollcall.protocol.RevocationList;
import io.rollcall.server.admin.namespace.NamespaceFacade;
import io.rollcall.server.admin.node.IdentityFacade;
import io.rollcall.server.base.config.NodeIdRange;
import io.rollcall.server.base.identity.IdentityName;
import io.rollcall.server.tenant.jointoken.JoinTokenOptions;
import io.rollcall.systemtests.harness.ChildProcess;
import io.rollcall.systemtests.harness.EnrollingGateway;
import io.rollcall.systemtests.harness.EnrollmentClient;
import io.rollcall.systemtests.harness.EnrollmentClient.Reply;
import io.rollcall.systemtests.harness.GatewayBuilder;
import io.rollcall.systemtests.harness.GatewayExtension;
import io.rollcall.systemtests.harness.InProcessGateway;
import io.rollcall.systemtests.harness.MemberChannel;
import io.rollcall.systemtests.harness.NodeCalls;
import io.rollcall.v1.HealthCheckRequest;
import io.rollcall.v1.HealthCheckResponse;
import io.rollcall.v1.HeartbeatResponse;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests how changed addresses and CAs reach the nodes, and when a CA rotation advances. */
@Tag("e2e")
class RolloutIT {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    @RegisterExtension
    static final GatewayExtension EXTENSION = new GatewayExtension(
            builder -> builder.enrollment().options("--quota-write-rate=10", "--heartbeat-interval=5s"));

    private final InProcessGateway gateway = EXTENSION.gateway();
    private final EnrollingGateway admin = new EnrollingGateway(gateway);
    private String namespace;

    @TempDir
    private Path dir;

    @BeforeEach
    void createNamespace() throws Exception {
        namespace = admin.newNamespace();
    }

    @AfterEach
    void resetClock() {
        gateway.clock().stepWallClock(Duration.between(gateway.clock().instant(), Instant.now()));
    }

    private Reply enroll(String name) throws Exception {
        return new EnrollmentClient(name).enroll(gateway, admin.token(name, 1));
    }

    private Enrollment enrollDirectory() throws Exception {
        Enrollment enrollment = Enrollment.in(dir, TIMEOUT);
        enrollment.enroll(admin.token(namespace, 1).format());
        return enrollment;
    }

    private static List<String> report(MemberChannel node, String version) {
        return NodeCalls.stub(node)
                .healthCheck(HealthCheckRequest.newBuilder()
                        .setEnrollmentVersion(version)
                        .build())
                .getRenewalAddressesList();
    }

    private List<String> outdated() {
        gateway.maintainEnrollment();
        return new IdentityFacade(admin.admin())
                .all(namespace).stream()
                        .filter(new IdentityFacade(admin.admin())
                                .outdated(namespace, gateway.clock().instant()))
                        .map(identity -> identity.name().toString())
                        .toList();
    }

    /** Asserts the generations of the oldest, the signing and the newest CA. */
    private void assertCas(String expected) {
        gateway.maintainEnrollment();
        assertThat(admin.admin()
                        .managed(namespace)
                        .orElseThrow()
                        .caVersion(gateway.clock().instant()))
                .startsWith(expected);
    }

    @Test
    void aRotation_advancesWhenEveryHolderHasInstalledTheStep_andIgnoresRevokedNodes() throws Exception {
        Enrollment first = enrollDirectory();
        EnrollmentClient second = new EnrollmentClient(namespace);
        second.enroll(gateway, admin.token(namespace, 1));
        assertThat(outdated()).isEmpty();

        new NamespaceFacade(admin.admin()).rotateCa(ADMIN, namespace, false);
        second.renew(gateway, "node/2");
        first.checkRenewal(); // This discards the reply.
        assertThat(outdated()).containsExactly("node/1");
        assertCas("1.1.2");

        first.renewAt(List.of());
        assertCas("1.2.2");
        first.renewAt(List.of());
        assertCas("1.2.2");
        admin.revoke(namespace, IdentityName.node(2));
        assertCas("2.2.2");
    }

    @ParameterizedTest
    @CsvSource({"false, 24", "true, 1"})
    void aRotation_waitsForAnOfflineNode_onlyUntilItsCertificateExpires(boolean isEphemeral, int hours)
            throws Exception {
        JoinTokenOptions options = new JoinTokenOptions(null, NodeIdRange.DEFAULT, 1, TIMEOUT, isEphemeral, "");
        X509Certificate issued = new EnrollmentClient(namespace)
                .enroll(gateway, admin.token(namespace, options))
                .certificate();
        assertThat(Duration.between(
                                issued.getNotBefore().toInstant(),
                                issued.getNotAfter().toInstant())
                        .toHours())
                .isEqualTo(hours);

        gateway.clock().stepWallClock(Duration.ofHours(hours).minusMinutes(5));
        new NamespaceFacade(admin.admin()).rotateCa(ADMIN, namespace, false);
        assertCas("1.1.2");

        gateway.clock().stepWallClock(Duration.ofMinutes(16));
        gateway.maintainEnrollment();
        assertCas("2.2.2");
    }

    @Test
    void aForcedRotation_leavesAnOfflineNodeBehind_whichRenewsWhenItReturns() throws Exception {
        enrollDirectory();
        assertThatThrownBy(() -> new NamespaceFacade(admin.admin()).forceRotation(ADMIN, namespace))
                .hasMessageContaining("no CA rotation");
        new NamespaceFacade(admin.admin()).rotateCa(ADMIN, namespace, false);
        for (String step : List.of("1.2.2", "2.2.2")) {
            new NamespaceFacade(admin.admin()).forceRotation(ADMIN, namespace);
            assertCas(step);
        }

        try (GatewayClient client = builder().build()) {
            await().ignoreException(GatewayException.class).untilAsserted(client::stats);
        }
    }

    @Test
    void i1_aReport_concernsOnlyItsCaller() throws Exception {
        Reply own = enroll(namespace);
        enroll(namespace);
        new NamespaceFacade(admin.admin()).rotateCa(ADMIN, namespace, false);
        String current = enroll(namespace).field("version");
        try (MemberChannel node = own.connect(gateway);
                MemberChannel neighbor = enroll(admin.newNamespace()).connect(gateway)) {
            assertThat(report(neighbor, current)).isNotEmpty();
            assertThat(report(node, own.field("version")))
                    .containsExactly(own.body().at("/enroll_addresses/0").asString());
            assertThat(outdated()).containsExactly("node/1", "node/2");

            assertThat(report(node, current)).isEmpty();
            report(node, "an invented version");
            assertThat(outdated()).containsExactly("node/2");
        }
    }

    @Test
    void aHeartbeat_carriesTheSameReportAsAHealthCheck() throws Exception {
        Enrollment enrollment = enrollDirectory();
        EnrollmentState old = enrollment.state().orElseThrow();
        enroll(namespace); // This node stays offline, so that the rotation does not advance.
        new NamespaceFacade(admin.admin()).rotateCa(ADMIN, namespace, false);
        String current = enroll(namespace).field("version");

        try (GatewayClient client = builder().build()) {
            assertThat(reportInHeartbeat(client, old.version())).isEqualTo(old.enrollAddresses());
            assertThat(outdated()).containsExactly("node/1", "node/2");
            assertThat(reportInHeartbeat(client, current)).isEmpty();
            assertThat(outdated()).containsExactly("node/2");
        }
    }

    private static List<String> reportInHeartbeat(GatewayClient client, String version) throws Exception {
        return checkInHeartbeat(client, version, ByteString.EMPTY).renewalAddresses();
    }

    @Test
    void p3_aCheck_returnsTheRevocationList_onlyToAClientThatHasAnother() throws Exception {
        EnrollmentState state = enrollDirectory().state().orElseThrow();
        String stolen = KeyFingerprint.of(enroll(namespace).certificate().getPublicKey());
        admin.revoke(namespace, IdentityName.node(2));
        String list = "key " + stolen + "\nnode 2\n";
        Map<ByteString, Optional<String>> answers = Map.of(
                ByteString.copyFrom(RevocationList.EMPTY.sha256()),
                Optional.of(list),
                ByteString.copyFrom(RevocationList.parse(list).sha256()),
                Optional.empty(),
                ByteString.EMPTY,
                Optional.empty());

        try (GatewayClient client = builder().build()) {
            for (ByteString sha256 : answers.keySet()) {
                DueCheck.Answer expected = new DueCheck.Answer(List.of(), answers.get(sha256));
                assertThat(UpdateCheck.report(client, state, sha256)).isEqualTo(expected);
                assertThat(checkInHeartbeat(client, state.version(), sha256)).isEqualTo(expected);
            }
        }
        assertThat(enroll(namespace).field("revocations")).isEqualTo(list);
        assertThat(enroll(admin.newNamespace()).field("revocations")).isEmpty();
        assertThat(outdated()).isEmpty();
    }

    private static DueCheck.Answer checkInHeartbeat(GatewayClient client, String version, ByteString revocations)
            throws Exception {
        CompletableFuture<DueCheck.Answer> answer = new CompletableFuture<>();
        GatewayChannel.contextOf(client.channel())
                .setUpdateChecks(_ -> Optional.of(new DueCheck(version, revocations, answer::complete)));
        try (NodeSession session = client.register(NodeDescription.of("127.0.0.1", 7000))) {
            assertThat(session.state()).isEqualTo(SessionState.REGISTERED);
            return answer.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        }
    }

    @Test
    @Tag("long")
    void aQuietMember_exchangesOnlyHeartbeats_andLearnsOfANewCaFromThem() throws Exception {
        Enrollment enrollment = enrollDirectory();
        String enrolled = enrollment.state().orElseThrow().version();
        List<Object> replies = new CopyOnWriteArrayList<>();
        try (GatewayClient client =
                        builder().intercept(recordingReplies(replies)).build();
                ClusterMember member = client.join(NodeDescription.of("127.0.0.1", 7000))) {
            member.start(_ -> {});
            ClusterWatch watch = client.watch();
            await().until(() -> watch.view().isPresent());
            await().during(Duration.ofSeconds(2)).until(() -> member.view().equals(watch.view()));
            replies.clear();

            // In this time, the update check falls due at least once, and a progress notification twice.
            await().during(Duration.ofSeconds(50))
                    .atMost(Duration.ofSeconds(90))
                    .failFast(() -> watch.age().orElseThrow().toSeconds() > 20)
                    .until(() -> replies.stream().allMatch(HeartbeatResponse.class::isInstance));

            new NamespaceFacade(admin.admin()).rotateCa(ADMIN, namespace, false);
            await().atMost(Duration.ofSeconds(90))
                    .until(() -> !enrollment.state().orElseThrow().version().equals(enrolled));
            assertThat(replies).noneMatch(HealthCheckResponse.class::isInstance);
        }
    }

    private static ClientInterceptor recordingReplies(List<Object> replies) {
        return new ClientInterceptor() {
            @Override
            public <Q, R> ClientCall<Q, R> interceptCall(
                    MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
                return new SimpleForwardingClientCall<>(next.newCall(method, options)) {
                    @Override
                    public void start(Listener<R> listener, Metadata headers) {
                        super.start(
                                new SimpleForwardingClientCallListener<>(listener) {
                                    @Override
                                    public void onMessage(R reply) {
                                        replies.add(reply);
                                        super.onMessage(reply);
                                    }
                                },
                                headers);
                    }
                };
            }
        };
    }

    @Test
    void i4_requestedRenewals_areLimitedForEachNodeAndNamespace() throws Exception {
        gateway.clock().freeze();
        List<Long> requested = new ArrayList<>();
        for (String name : List.of(namespace, namespace, admin.newNamespace())) {
            try (MemberChannel node = enroll(name).connect(gateway)) {
                requested.add(IntStream.range(0, 30)
                        .filter(_ -> !report(node, "old").isEmpty())
                        .count());
            }
        }

        assertThat(requested).containsExactly(20L, 5L, 20L);
    }

    private GatewayClientBuilder builder() {
        return GatewayClient.builder()
                .credentials(NodeCredentials.fromDirectory(dir))
                .deadline(TIMEOUT);
    }

    private void missAMove() throws IOException {
        Path state = dir.resolve("enrollment.json");
        Files.writeString(state, Files.readString(state).replace("localhost", "[::1]"));
    }

    @Test
    void aRunningClient_followsARenewalAtAnExplicitAddress() throws Exception {
        Enrollment enrollment = enrollDirectory();
        missAMove();
        try (GatewayClient client = builder().build()) {
            assertThatThrownBy(client::stats).hasMessageContaining("[::1]");
            assertThatThrownBy(() -> Enrollment.in(dir, Duration.ofSeconds(1)).renewAt(List.of()))
                    .hasMessageContaining("--enroll-address");

            enrollment.renewAt(List.of("localhost"));

            assertThat(client.nodes().nodes()).isEmpty();
        }
    }

    @Test
    void anExplicitTarget_letsANodeWithExpiredCredentialsReturn() throws Exception {
        Enrollment enrollment = enrollDirectory();
        missAMove();
        EnrolledFiles.expire(dir);

        builder().target(gateway.target()).build().close();

        assertThat(enrollment.state().orElseThrow().targets()).containsExactly("localhost:" + gateway.port());
    }

    @Test
    void aMistypedAddress_doesNotDisplaceTheOneThatWorked(@TempDir Path home) throws Exception {
        try (EnrollingGateway mistyped =
                EnrollingGateway.start(GatewayBuilder.in(home).options("--enroll-addresses=localhost:1"))) {
            JoinToken token = mistyped.token(mistyped.newNamespace(), 1);
            HostPort working = HostPort.parse(mistyped.gateway().enrollAddress(), 1);
            Enrollment enrollment = Enrollment.in(dir, TIMEOUT);
            enrollment.enroll(new JoinToken(List.of(working), token.namespace(), token.pin(), token.secret()).format());

            assertThat(enrollment.renewAt(List.of()).enrollAddresses())
                    .containsExactly("localhost:1", working.toString());
        }
    }

    @Test
    @Tag("long")
    void theCommand_renewsAtAnExplicitAddress() throws Exception {
        enrollDirectory();
        missAMove();
        try (ChildProcess command = ChildProcess.rollcall(
                List.of(),
                List.of(),
                Map.of(),
                "enroll",
                "--timeout=60s",
                "--credentials=" + dir,
                "--enroll-address=" + gateway.enrollAddress())) {
            command.awaitText("renewed node/1");
        }
    }

    @ParameterizedTest
    @CsvSource({"none, 1, 1", "none, 23, 1", "scheduled, 1, 1", "forced, 1, 2", "immediate, 1, 2", "immediate, 23, 2"})
    void afterTheClockIsSetBack_theSameCaSigns_andItsCertificatesAreAccepted(String rotation, int hours, int signer)
            throws Exception {
        EnrollmentClient key = new EnrollmentClient(namespace);
        key.enroll(gateway, admin.token(namespace, "node/1"));
        // This node stays offline, so that the rotation does not advance by itself.
        new EnrollmentClient(namespace).enroll(gateway, admin.token(namespace, "node/2"));
        if (!rotation.equals("none")) {
            new NamespaceFacade(admin.admin()).rotateCa(ADMIN, namespace, rotation.equals("immediate"));
        }
        if (rotation.equals("forced")) {
            new NamespaceFacade(admin.admin()).forceRotation(ADMIN, namespace);
        }

        gateway.clock().stepWallClock(Duration.ofHours(-hours));
        Reply renewed = key.renew(gateway, "node/1");

        assertThat(renewed.certificate().getIssuerX500Principal().getName()).contains("namespace CA " + signer);
        try (MemberChannel node = renewed.connect(gateway)) {
            assertThat(NodeCalls.listed(node)).isEmpty();
        }
    }

    @Test
    void anImmediateRotation_replacesACaFromTheFarFuture() throws Exception {
        gateway.clock().stepWallClock(Duration.ofDays(3));
        String early = admin.newNamespace();
        resetClock();

        new NamespaceFacade(admin.admin()).rotateCa(ADMIN, early, true);

        try (MemberChannel node = enroll(early).connect(gateway)) {
            assertThat(NodeCalls.listed(node)).isEmpty();
        }
    }
}
