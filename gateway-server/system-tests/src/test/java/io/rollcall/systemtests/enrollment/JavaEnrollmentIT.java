package io.rollcall.systemtests.enrollment;

import static io.rollcall.systemtests.harness.EnrollingGateway.ADMIN;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.rollcall.client.ClusterMember;
import io.rollcall.client.EnrollmentException;
import io.rollcall.client.EpochFile;
import io.rollcall.client.GatewayClient;
import io.rollcall.client.GatewayClientBuilder;
import io.rollcall.client.GatewayException;
import io.rollcall.client.Node;
import io.rollcall.client.NodeCredentials;
import io.rollcall.client.NodeDescription;
import io.rollcall.client.SessionListener;
import io.rollcall.client.SessionState;
import io.rollcall.client.internal.enrollment.Enrollment;
import io.rollcall.client.internal.enrollment.EnrollmentState;
import io.rollcall.net.HostPort;
import io.rollcall.protocol.JoinToken;
import io.rollcall.server.admin.jointoken.JoinTokenFacade;
import io.rollcall.server.base.config.NamespaceKey;
import io.rollcall.server.base.config.NamespaceSettings;
import io.rollcall.server.base.identity.IdentityName;
import io.rollcall.systemtests.harness.ClientResources;
import io.rollcall.systemtests.harness.EnrollingGateway;
import io.rollcall.systemtests.harness.GatewayExtension;
import io.rollcall.systemtests.harness.InProcessGateway;
import io.rollcall.systemtests.harness.Relay;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests how the Java client enrolls and renews. {@link RenewalIT} does so in real time. */
class JavaEnrollmentIT {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    @RegisterExtension
    static final GatewayExtension EXTENSION = new GatewayExtension(builder -> builder.enrollment()
            .options("--heartbeat-interval=10m", "--suspect-after=1h", "--node-timeout=1h", "--stream-grace=1h"));

    private final InProcessGateway gateway = EXTENSION.gateway();
    private final EnrollingGateway admin = new EnrollingGateway(gateway);
    private String namespace;

    @TempDir
    private Path dir;

    @BeforeEach
    void createNamespace() throws Exception {
        namespace = admin.newNamespace();
    }

    private Enrollment enroll() throws Exception {
        Enrollment enrollment = Enrollment.in(dir, TIMEOUT);
        enrollment.enroll(admin.token(namespace, 1).format());
        return enrollment;
    }

    private GatewayClientBuilder builder() {
        return GatewayClient.builder()
                .credentials(NodeCredentials.fromDirectory(dir))
                .deadline(TIMEOUT);
    }

    @Test
    @Tag("e2e")
    void oneMultiUseToken_enrollsTwentyNodes_whichRegister() throws Exception {
        String token = admin.token(namespace, 20).format();
        List<GatewayClient> clients = new ArrayList<>();
        try {
            for (int i = 0; i < 20; i++) {
                clients.add(GatewayClient.builder()
                        .enroll(token, dir.resolve("node-" + i))
                        .deadline(TIMEOUT)
                        .build());
                clients.get(i).register(NodeDescription.of("10.0.0.1", 5000 + i));
            }
            assertThat(clients.getFirst().nodes().nodes().stream().map(Node::id))
                    .containsExactlyInAnyOrderElementsOf(
                            IntStream.rangeClosed(1, 20).boxed().toList());
        } finally {
            clients.forEach(GatewayClient::close);
        }
    }

    @Test
    void aTokenWithOnlyLoopbackAddresses_isNamedAsTheCause_unlessItsGatewayResponds() throws Exception {
        JoinToken token = admin.token(namespace, 1);
        Duration brief = Duration.ofSeconds(1);
        for (String addresses : List.of("localhost:1", "127.0.1.1:1,[::1]:1")) {
            assertThatThrownBy(() -> enrollAt(addresses, token, brief))
                    .hasMessageContainingAll("only loopback addresses", "public-addresses", "cannot reach gateway")
                    .hasMessageNotContainingAny("firewall", "--enroll-address")
                    .matches(e -> ((EnrollmentException) e).isTransient());
        }
        // The kernel refuses a TCP connection to a multicast address, so no packet leaves this machine.
        assertThatThrownBy(() -> enrollAt("localhost:1,224.0.0.1:1,127.0.0.1:1", token, brief))
                .hasMessageStartingWith("cannot reach gateway 224.0.0.1:1")
                .hasMessageContainingAll("firewall", "SSH tunnel", "public-addresses")
                .hasMessageNotContaining("--enroll-address");

        JoinToken ofAnotherGateway = new JoinToken(token.addresses(), namespace, "A".repeat(43), token.secret());
        assertThatThrownBy(() -> enrollAt(gateway.enrollAddress(), ofAnotherGateway, TIMEOUT))
                .hasMessageContainingAll("only loopback addresses", "does not match the pin")
                .matches(e -> !((EnrollmentException) e).isTransient());

        new JoinTokenFacade(admin.admin())
                .revoke(ADMIN, namespace, token.secret().orElseThrow().id(), "test");
        assertThatThrownBy(() -> enrollAt(gateway.enrollAddress(), token, TIMEOUT))
                .hasMessageContaining("refused the request")
                .hasMessageNotContaining("loopback");
    }

    @Test
    void behindARoundRobinBalancer_aRetryReachesTheOtherGateway() throws Exception {
        int working = HostPort.parse(gateway.enrollAddress(), 1).port();
        int failing = 1;
        try (Relay balancer = new Relay(working)) {
            balancer.alternate(working, failing); // The CA's download succeeds, and the request fails.
            enrollAt(balancer.target(), admin.token(namespace, 1), TIMEOUT);

            Enrollment enrollment = Enrollment.in(dir, TIMEOUT);
            EnrolledFiles.setEnrollAddress(dir, balancer.target());
            balancer.alternate(failing, working);
            assertThat(enrollment.verify().outage()).isEmpty();

            balancer.alternate(failing, working);
            Path issued = EnrolledFiles.current(dir);
            enrollment.renewAt(List.of(balancer.target()));
            assertThat(EnrolledFiles.current(dir)).isNotEqualTo(issued);
        }
    }

    private void enrollAt(String addresses, JoinToken token, Duration timeout) {
        List<HostPort> parsed = Stream.of(addresses.split(","))
                .map(text -> HostPort.parse(text, 1))
                .toList();
        Enrollment.in(dir, timeout).enroll(new JoinToken(parsed, namespace, token.pin(), token.secret()).format());
    }

    @Test
    void aRestart_usesTheEnrolledDirectory_unlessItBelongsToAnotherNamespace() throws Exception {
        JoinToken token = admin.token(namespace, 5);
        GatewayClient.builder()
                .enroll(token.format(), dir)
                .deadline(TIMEOUT)
                .build()
                .close();
        new JoinTokenFacade(admin.admin())
                .revoke(ADMIN, namespace, token.secret().orElseThrow().id(), "test");
        Path issued = EnrolledFiles.current(dir);

        for (JoinToken later : List.of(token, admin.token(namespace, 1))) {
            try (GatewayClient client =
                    GatewayClient.builder().enroll(later.format(), dir).build()) {
                assertThat(client.nodeId()).hasValue(1);
            }
        }
        JoinToken foreign = admin.token(admin.newNamespace(), 1);
        assertThatThrownBy(() ->
                        GatewayClient.builder().enroll(foreign.format(), dir).build())
                .isInstanceOf(EnrollmentException.class)
                .hasMessageContaining("is enrolled as node/1 of namespace " + namespace);
        assertThat(EnrolledFiles.current(dir)).isEqualTo(issued);
    }

    @Test
    void aSessionAndAWatch_continueThroughRenewals_onOneConnection() throws Exception {
        Enrollment otherProcess = enroll();
        try (Relay relay = new Relay(gateway.port());
                RecordingNode node = new RecordingNode(builder().target(relay.target()))) {
            await().until(() -> node.events.contains("snapshot"));
            for (long term = 1; term <= 3; term++) {
                otherProcess.renewAt(List.of());
                node.session.reportLeader(1, OptionalLong.of(term));
                String event = "term " + term;
                await().until(() -> node.events.contains(event) && relay.connections() == 1);
            }
            assertThat(node.events).containsExactly("registered", "snapshot", "term 1", "term 2", "term 3");
            assertThat(node.outages).isEmpty();
            assertThat(relay.accepted()).isEqualTo(4);
        }
    }

    @Test
    void aClientWithOnlyAnIdleWatch_renewsAndReconnects_andCloseReleasesItsThreads() throws Exception {
        ClientResources resources = new ClientResources();
        namespace = admin.newNamespace(
                NamespaceSettings.NONE.with(NamespaceKey.CREDENTIAL_LIFETIME, Duration.ofSeconds(30)));
        enroll();
        List<String> events = new CopyOnWriteArrayList<>();
        try (Relay relay = new Relay(gateway.port());
                GatewayClient client = builder()
                        .target(relay.target())
                        .intercept(RecordingNode.watchEvents(events))
                        .build()) {
            client.watch(RecordingNode.watchOutages(events));
            await().until(() -> events.contains("snapshot"));
            Path issued = EnrolledFiles.current(dir);

            EnrolledFiles.makeDue(dir);

            await().until(() -> relay.accepted() == 2 && relay.connections() == 1);
            assertThat(EnrolledFiles.current(dir)).isNotEqualTo(issued);
            assertThat(events).containsExactly("snapshot");
        }
        resources.awaitAllReleased();
    }

    @Test
    void expiredCredentials_areRenewedBeforeTheFirstConnection() throws Exception {
        enroll();
        EnrolledFiles.expire(dir);
        try (Relay relay = new Relay(gateway.port());
                GatewayClient client = builder().target(relay.target()).build()) {
            assertThat(client.stats().age()).isZero();
            assertThat(relay.accepted()).isOne();
        }
    }

    @Test
    @Tag("e2e")
    void withExpiredCredentials_anOutageOfTheEnrollmentPortIsTransient() throws Exception {
        enroll();
        EnrolledFiles.expire(dir);
        try (Relay enrollPort = new Relay(1)) {
            EnrolledFiles.setEnrollAddress(dir, enrollPort.target());
            try (GatewayClient client = builder().build()) {
                // Under TLS 1.3, the connection can also close before the client has read the gateway's alert.
                await().untilAsserted(() -> assertThatThrownBy(client::stats)
                        .hasMessageContaining("their renewal failed: cannot reach gateway " + enrollPort.target())
                        .matches(e -> ((GatewayException) e).isTransient()));

                enrollPort.redirect(HostPort.parse(gateway.enrollAddress(), 1).port());

                assertThat(client.join(NodeDescription.of("10.0.0.1", 5000))
                                .awaitStart()
                                .bootstrap())
                        .isTrue();
            }
        }
    }

    @Test
    void theEnrollmentPortAsTheTarget_isReportedAsTheWrongPort() throws Exception {
        enroll();
        try (GatewayClient client = builder().target(gateway.enrollAddress()).build()) {
            assertThatThrownBy(client::stats)
                    .hasMessageContaining("use the node port")
                    .matches(e -> !((GatewayException) e).isTransient());
        }
    }

    @Test
    void anOutageAtOneAddress_doesNotHideAPermanentFailureAtAnother() throws Exception {
        enroll();
        try (GatewayClient client = builder()
                .targets(List.of("localhost:1", gateway.enrollAddress()))
                .build()) {
            assertThatThrownBy(client::stats)
                    .hasMessageContainingAll("Connection refused", "use the node port")
                    .matches(e -> ((GatewayException) e).isTransient());
        }
    }

    @Test
    void credentialsThatTheGatewayRefuses_areRenewedWithinTheCall() throws Exception {
        enroll();
        EnrolledFiles.reissueWithUnknownCa(dir, Instant.now().plusSeconds(3600));
        try (GatewayClient client = builder().build()) {
            assertThat(client.nodes().nodes()).isEmpty();
        }
    }

    @Test
    void aDirectoryThatIsEnrolledAgainAsAnotherNode_isReported_andNotRenewed(@TempDir Path trash) throws Exception {
        enroll();
        EnrolledFiles.reissueWithUnknownCa(dir, Instant.now().plusSeconds(3600));
        try (GatewayClient client = builder().build()) {
            Files.move(dir, trash.resolve("old"));
            enroll();
            Path issued = EnrolledFiles.current(dir);
            // Under TLS 1.3, the connection can also close before the client has read the gateway's alert.
            await().untilAsserted(() -> assertThatThrownBy(client::stats)
                    .hasMessageContaining("is now enrolled as node/2")
                    .matches(e -> !((GatewayException) e).isTransient()));
            assertThat(EnrolledFiles.current(dir)).isEqualTo(issued);
        }
    }

    @Test
    void aClockThatIsAhead_stillRenewsBeforeTheExpiry() throws Exception {
        namespace = admin.newNamespace(
                NamespaceSettings.NONE.with(NamespaceKey.CREDENTIAL_LIFETIME, Duration.ofMinutes(6)));
        Duration skew = Duration.ofMinutes(4);
        gateway.clock().stepWallClock(skew.negated());
        try {
            EnrollmentState state = enroll().state().orElseThrow();
            assertThat(state.renewAt()).isBefore(state.expiresAt());
        } finally {
            gateway.clock().stepWallClock(skew);
        }
    }

    /** The member returns from its disk, so only the refusal of its connection can end its session. */
    @ParameterizedTest
    @CsvSource({"true, false", "true, true", "false, true"})
    void e4_onlyARevocation_endsASession_evenIfAnotherGatewayIsDown(
            boolean isRevoked, boolean isForgotten, @TempDir Path disk) throws Exception {
        enroll();
        Files.writeString(disk.resolve("rollcall-epoch"), "epoch=1 state=ready");
        if (isRevoked) {
            admin.revoke(namespace, IdentityName.node(1));
        }
        if (isForgotten) {
            admin.forget(namespace, IdentityName.node(1));
        }
        Map<String, String> settings =
                Map.of("credentials", dir.toString(), "targets", gateway.target() + ",127.0.0.1:1");
        try (GatewayClient client =
                GatewayClient.builder().settings(settings::get).build()) {
            ClusterMember member =
                    client.join(NodeDescription.of("10.0.0.1", 5000), EpochFile.in(disk), new SessionListener() {});

            await().untilAsserted(() -> assertThatThrownBy(client::stats)
                    .hasMessageContaining("their renewal failed")
                    .matches(e ->
                            ((GatewayException) e).reason().equals(Optional.of("certificate_revoked")) == isRevoked));
            await().until(() -> member.state() == (isRevoked ? SessionState.EVICTED : SessionState.REJOINING));
        }
    }

    @Test
    void e4_aRevokedNode_learnsWhyItIsRefused() throws Exception {
        enroll();
        admin.revoke(namespace, IdentityName.parse("node/1"));
        try (GatewayClient client = builder().build()) {
            assertThatThrownBy(() -> client.register(NodeDescription.of("10.0.0.1", 5000)))
                    .hasMessageContaining("identity_revoked")
                    .matches(e -> !((GatewayException) e).isTransient());
        }
        EnrolledFiles.expire(dir);
        assertThatThrownBy(builder()::build).hasMessageContaining("identity_revoked");
    }
}
