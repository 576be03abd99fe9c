package io.rollcall.systemtests.cluster;

import static io.rollcall.systemtests.cluster.GatewayPair.LONG_LEASE;
import static io.rollcall.systemtests.cluster.GatewayPair.first;
import static io.rollcall.systemtests.cluster.GatewayPair.second;
import static io.rollcall.systemtests.cluster.GatewayPair.startFrozen;
import static io.rollcall.systemtests.harness.NodeCalls.heartbeat;
import static io.rollcall.systemtests.harness.NodeCalls.listed;
import static io.rollcall.systemtests.harness.NodeCalls.node;
import static io.rollcall.systemtests.harness.NodeCalls.register;
import static io.rollcall.systemtests.harness.NodeCalls.registerAsJoining;
import static io.rollcall.systemtests.harness.NodeCalls.reportLeader;
import static io.rollcall.systemtests.harness.NodeCalls.reportReady;
import static io.rollcall.systemtests.harness.NodeCalls.stub;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.grpc.StatusRuntimeException;
import io.grpc.stub.BlockingClientCall;
import io.rollcall.client.GatewayClient;
import io.rollcall.client.Node;
import io.rollcall.client.NodeCredentials;
import io.rollcall.client.NodeDescription;
import io.rollcall.devcerts.DevCerts;
import io.rollcall.devcerts.DevCredentials;
import io.rollcall.devcerts.DevNamespace;
import io.rollcall.devcerts.NodeRange;
import io.rollcall.devcerts.testing.TestCrls;
import io.rollcall.issuer.CertificateAuthority;
import io.rollcall.issuer.Credential;
import io.rollcall.process.Version;
import io.rollcall.server.access.cert.PemFile;
import io.rollcall.server.store.audit.AuditVerification;
import io.rollcall.server.testing.EtcdProcess;
import io.rollcall.server.testing.SharedEtcd;
import io.rollcall.systemtests.admin.ApiClient;
import io.rollcall.systemtests.harness.ClusterConfig;
import io.rollcall.systemtests.harness.ConsoleHttp;
import io.rollcall.systemtests.harness.GatewayProcess;
import io.rollcall.systemtests.harness.InProcessGateway;
import io.rollcall.systemtests.harness.JvmSetup;
import io.rollcall.systemtests.harness.MemberChannel;
import io.rollcall.systemtests.harness.MemberNode;
import io.rollcall.systemtests.harness.Relay;
import io.rollcall.systemtests.harness.RunningGateway;
import io.rollcall.v1.GatewayServiceGrpc;
import io.rollcall.v1.GetLeaderRequest;
import io.rollcall.v1.GetNodesRequest;
import io.rollcall.v1.HealthCheckRequest;
import io.rollcall.v1.HeartbeatRequest;
import io.rollcall.v1.HeartbeatResponse;
import io.rollcall.v1.LeaderConflict;
import io.rollcall.v1.NodeInfo;
import io.rollcall.v1.RegisterNodeResponse;
import io.rollcall.v1.UpdateLeaderRequest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.ObjectMapper;

/**
 * Tests two gateways on a real etcd. A node can connect to either gateway, whether or not that gateway owns the node's
 * namespace.
 */
@Tag("e2e")
class AnyGatewayIT {

    @TempDir
    private Path dir;

    @Test
    void b3_l5_readyReportsAndConflictsWithoutTerms_workThroughEitherGateway() throws Exception {
        try (InProcessGateway first = startFrozen(first(dir));
                InProcessGateway other = startFrozen(second(first, dir));
                MemberChannel node1 = node(other, 1);
                MemberChannel node2 = node(first, 2)) {
            assertThat(registerAsJoining(node1, 1, 11).getIsBootstrap()).isTrue();
            assertThat(registerAsJoining(node2, 2, 22).getNodes(0).getJoining()).isTrue();
            assertThatThrownBy(() -> reportReady(node2, 2, 22, 1)).hasMessageContaining("has not reported ready");
            assertThatThrownBy(() -> reportReady(node1, 1, 11, 2))
                    .hasMessageStartingWith("FAILED_PRECONDITION: epoch: 2");
            reportReady(node1, 1, 11, 1);
            reportReady(node2, 2, 22, 1);

            for (int round = 0; round < 2; round++) {
                reportWithoutTerm(first, node2, 2, 22);
                reportWithoutTerm(first, node1, 1, 11);
            }
            assertThat(stub(node1)
                            .getLeader(GetLeaderRequest.getDefaultInstance())
                            .getConflict())
                    .isEqualTo(LeaderConflict.newBuilder()
                            .setLeaderId(2)
                            .setClaimantId(1)
                            .setReportedBy(1)
                            .build());
        }
    }

    /** Advances the owner's frozen clock first, because the owner orders the reports by their times. */
    private static void reportWithoutTerm(InProcessGateway owner, MemberChannel channel, int node, long incarnation) {
        owner.elapse(Duration.ofMillis(1));
        stub(channel)
                .updateLeader(UpdateLeaderRequest.newBuilder()
                        .setLeaderId(node)
                        .setIncarnation(incarnation)
                        .build());
    }

    @Test
    void callsToANonOwner_areForwardedToTheOwner() throws Exception {
        try (InProcessGateway first = startFrozen(first(dir));
                InProcessGateway other = startFrozen(second(first, dir));
                MemberChannel node1 = node(other, 1);
                MemberChannel node2 = node(other, 2)) {
            RegisterNodeResponse bootstrapReply = register(node1, 1, 11);
            assertThat(bootstrapReply.getIsBootstrap()).isTrue();
            assertThat(register(node2, 2, 22).getNodesList())
                    .singleElement()
                    .satisfies(info -> assertThat(info.getNodeId()).isEqualTo(1));
            assertThat(heartbeat(node1, 1, 11).getStatus()).isEqualTo("acknowledged");
            assertThat(heartbeat(node1, 1, 12).getStatus())
                    .as("heartbeat with another incarnation")
                    .isEqualTo("not_found");
            reportLeader(node1, 1, 11, 3);
            assertThat(stub(node2)
                            .getLeader(GetLeaderRequest.getDefaultInstance())
                            .getTerm())
                    .isEqualTo(3);
            assertThat(listed(node1)).containsExactly(1, 2);
            assertThat(stub(node1)
                            .healthCheck(HealthCheckRequest.getDefaultInstance())
                            .getStatus())
                    .isEqualTo("healthy");

            ConsoleHttp console = new ConsoleHttp(other);
            console.signIn("admin", first.consolePassword());
            assertThat(console.submit("/namespaces/alpha/evict-nodes?node=2", Map.of("reason", "a test"))
                            .statusCode())
                    .isEqualTo(303);
            assertThat(stub(node1)
                            .getNodes(GetNodesRequest.newBuilder()
                                    .setKnownRevision(4)
                                    .build())
                            .getNodesList())
                    .extracting(NodeInfo::getNodeId)
                    .containsExactly(1);
            assertThat(Metrics.value(other, Metrics.forwarded("heartbeat"))).isGreaterThanOrEqualTo(2);

            DevNamespace alpha = other.certs().namespace("alpha");
            try (MemberChannel node0 = new MemberChannel(other, alpha.mint(alpha.nodeSpec(0)))) {
                register(node0, 0, 100);
                assertThat(heartbeat(node0, 0, 100).getStatus()).isEqualTo("acknowledged");
                assertThat(listed(node0)).containsExactly(0, 1);
                console.submit("/namespaces/alpha/evict-nodes?node=0", Map.of("reason", "a test"));
                assertThat(listed(node0)).containsExactly(1);
            }

            ApiClient api =
                    new ApiClient(ConsoleHttp.client(other), other.consoleUrl(), console.addToken("job", "operator"));
            assertClientVersions(first, other, console, api);
            await("the owner to receive the API token")
                    .until(() -> api.send("POST /namespaces/alpha/evict-nodes", "{'nodes': ['1'], 'reason': 'a test'}")
                                    .status()
                            == 200);
        }
    }

    /** Node 1 has registered without a version. Registers node 2 through the gateway that is not the owner. */
    private static void assertClientVersions(
            RunningGateway owner, RunningGateway other, ConsoleHttp console, ApiClient api) throws Exception {
        String version = Version.current();
        assertThat(version).matches("[0-9]+[.][0-9]+[.][0-9]+.*");
        try (MemberChannel atOwner = node(owner, 1);
                GatewayClient client = GatewayClient.builder()
                        .target(other.target())
                        .credentials(NodeCredentials.fromDirectory(
                                other.certs().namespace("alpha").nodeDirectory(2)))
                        .build()) {
            client.register(NodeDescription.of("10.0.0.2", 5000));

            assertThat(client.nodes().nodes())
                    .extracting(Node::clientVersion)
                    .containsExactly(Optional.empty(), Optional.of(version));
            assertThat(stub(atOwner)
                            .getNodes(GetNodesRequest.getDefaultInstance())
                            .getNodesList())
                    .extracting(NodeInfo::getClientVersion)
                    .containsExactly("", version);
            assertThat(api.ok("GET /namespaces/alpha/nodes/1")
                            .get("client_version")
                            .isNull())
                    .isTrue();
            assertThat(api.ok("GET /namespaces/alpha/nodes/2")
                            .get("client_version")
                            .asString())
                    .isEqualTo(version);
            assertThat(console.page("/namespaces/alpha/nodes/1")).containsPattern("Client version.*>unknown<");
            assertThat(console.page("/namespaces/alpha/nodes/2")).contains("Client version</dt><dd>" + version);
        }
    }

    @Test
    void aForwardedWrite_isAnsweredAfterTheStandbyHasReceivedIt() throws Exception {
        Semaphore relayPermit = new Semaphore(1);
        String prefix = "--etcd-prefix=/" + UUID.randomUUID() + "/";
        String[] store = {"--store", "etcd", prefix, "--etcd-compact=off", "--etcd-endpoints"};
        EtcdProcess etcd = SharedEtcd.get();
        try (Relay relay = new Relay(etcd.addresses().getFirst().port(), () -> {
                    relayPermit.acquire();
                    relayPermit.release();
                });
                InProcessGateway first = startFrozen(first(dir).options(store).options(etcd.endpoints()));
                InProcessGateway other =
                        startFrozen(second(first, dir).options(store).options(relay.target()));
                MemberChannel atOwner = node(first, 2);
                MemberChannel atStandby = node(other, 1)) {
            GetLeaderRequest request = GetLeaderRequest.getDefaultInstance();
            register(atStandby, 1, 11);
            relayPermit.acquire();
            CompletableFuture<Long> termAtStandby = CompletableFuture.supplyAsync(() -> {
                reportLeader(atStandby, 1, 11, 3);
                return stub(atStandby).getLeader(request).getTerm();
            });
            await().during(Duration.ofMillis(200))
                    .until(() -> stub(atOwner).getLeader(request).getTerm() == 3);
            relayPermit.release();

            assertThat(termAtStandby.join()).isEqualTo(3);
        }
    }

    /**
     * Verifies that the surviving gateway takes over without waiting for the killed gateway's etcd lease to expire. The
     * call deadline is shorter than that lease, so the calls would time out if the takeover waited.
     */
    @Test
    void t1_b2_d1_whenTheOwnerIsKilled_callsWaitForTheNewOwner_andNoHeartbeatIsLost() throws Exception {
        try (GatewayProcess first = first(dir).startProcess();
                InProcessGateway other = startFrozen(second(first, dir));
                MemberChannel streaming = node(other, 1);
                MemberChannel unary = nodeOfBeta(other, 1);
                MemberChannel unregistered = nodeOfBeta(other, 2).connected()) {
            register(streaming, 1, 11);
            var stream = keepAlive(streaming);
            assertAcknowledged(stream);
            assertThat(register(unary, 1, 11).getIsBootstrap()).isTrue();

            first.process().kill();
            first.process().exitCode();

            assertThat(heartbeat(unary, 1, 11).getStatus()).isEqualTo("acknowledged");
            assertThat(register(unregistered, 2, 22).getIsBootstrap()).isFalse();
            assertAcknowledged(stream);
            await().untilAsserted(
                            () -> assertThat(ConsoleHttp.scrape(other)).contains("type=\"gateway_missing\"} 1.0"));
            Metrics.awaitValue(other, Metrics.FAILOVERS, RunningGateway.SLOTS);
            assertThat(Metrics.value(other, Metrics.HANDOVERS)).isZero();

            other.shutDown();
            AuditVerification.assertIntact(first.dataDir(), other.dataDir());
        }
    }

    private static BlockingClientCall<HeartbeatRequest, HeartbeatResponse> keepAlive(MemberChannel node) {
        return GatewayServiceGrpc.newBlockingV2Stub(node.channel())
                .withDeadlineAfter(JvmSetup.TIMEOUT.toSeconds(), TimeUnit.SECONDS)
                .keepAlive();
    }

    /** Sends a heartbeat for node 1 with incarnation (session id) 11, and asserts that it is acknowledged. */
    private static void assertAcknowledged(BlockingClientCall<HeartbeatRequest, HeartbeatResponse> stream)
            throws Exception {
        stream.write(
                HeartbeatRequest.newBuilder().setNodeId(1).setIncarnation(11).build());
        assertThat(stream.read().getStatus()).isEqualTo("acknowledged");
    }

    /**
     * Returns 20 namespace names. Which gateway owns a namespace depends on the gateways' random IDs, so many
     * namespaces are needed to make it almost certain that each gateway owns at least one.
     */
    private static List<String> namespaces() {
        return IntStream.rangeClosed(1, 20)
                .mapToObj(number -> "tenant-" + number)
                .toList();
    }

    private static List<NodeRange> oneNodePerNamespace() {
        return namespaces().stream().map(name -> NodeRange.of(name, 1, 1)).toList();
    }

    private static void awaitBothOwnNamespaces(ConsoleHttp console) {
        await("both gateways to own namespaces")
                .pollInterval(Duration.ofMillis(200))
                .untilAsserted(() -> assertThat(new ObjectMapper()
                                .readTree(console.page("/api/v1/gateways"))
                                .findValuesAsString("owned_namespaces"))
                        .hasSize(2)
                        .doesNotContain("0"));
    }

    @Test
    @Tag("long")
    void namespacesAreRebalanced_andSessionsContinue() throws Exception {
        List<MemberChannel> nodes = new ArrayList<>();
        try (InProcessGateway first = startFrozen(first(dir).nodes(oneNodePerNamespace()));
                InProcessGateway other = startFrozen(second(first, dir))) {
            for (String namespace : namespaces()) {
                MemberChannel node = new MemberChannel(
                        other, first.certs().namespace(namespace).node(1));
                nodes.add(node);
                register(node, 1, 11);
            }
            ConsoleHttp console = new ConsoleHttp(first);
            console.signIn("admin", first.consolePassword());
            await().untilAsserted(
                            () -> assertThat(console.page("/api/v1/gateways")).contains(other.target()));

            first.clock().jump(GatewayPair.LEASE.multipliedBy(6));

            awaitBothOwnNamespaces(console);
            for (MemberChannel node : nodes) {
                assertThat(heartbeat(node, 1, 11).getStatus()).isEqualTo("acknowledged");
            }
        } finally {
            for (MemberChannel node : nodes) {
                node.close();
            }
        }
    }

    @Test
    @Tag("long")
    @Tag("alone")
    void rebalancingAndKillingAGateway_loseNoHeartbeats() throws Exception {
        Duration lease = Duration.ofSeconds(2);
        String[] options = {
            "--cluster-lease-ttl=" + lease.toSeconds() + "s",
            "--cluster-grace=1s",
            // A client waits at most one heartbeat interval for a reply, so the interval must be longer than the time
            // that a takeover needs.
            "--heartbeat-interval=4s"
        };
        List<MemberNode> members = new ArrayList<>();
        try (GatewayProcess first =
                        first(dir, options).nodes(oneNodePerNamespace()).startProcess();
                InProcessGateway other = second(first, dir, options).start()) {
            for (String namespace : namespaces()) {
                members.add(new MemberNode(
                        List.of(other.target()),
                        first.certs().namespace(namespace).nodeDirectory(1)));
            }
            ConsoleHttp console = new ConsoleHttp(other);
            console.signIn("admin", first.consolePassword());
            awaitBothOwnNamespaces(console);
            await("slot rebalancing to complete")
                    .until(() -> first.ownedSlots() + other.ownedSlots() == RunningGateway.SLOTS);

            Instant killed = Instant.now();
            first.process().kill();
            Duration takeover = Duration.between(killed, other.awaitTakeover(killed));
            System.out.printf("AnyGatewayIT: a killed gateway was replaced after %d ms%n", takeover.toMillis());
            assertThat(takeover)
                    .as("the takeover does not wait for the killed gateway's lease")
                    .isLessThan(lease);
            Instant extensionEnd = Instant.now().plus(lease.multipliedBy(2));
            for (MemberNode member : members) {
                MemberNode.awaitHeartbeats(List.of(member), other, Duration.between(Instant.now(), extensionEnd));
                assertThat(member.lostHeartbeats()).isEmpty();
            }
        } finally {
            members.forEach(MemberNode::close);
        }
    }

    /**
     * Verifies that a gateway hands its namespaces over when it shuts down. Without a handover, the other gateway would
     * have to wait for the stopped gateway's etcd lease to expire. The test's last heartbeats would then time out,
     * because their deadline is shorter than that lease.
     */
    @Test
    @Tag("long")
    void lastSeenIsSharedWithPeers_andShutdownHandsOverSlotsFirst() throws Exception {
        try (InProcessGateway first = startFrozen(first(dir));
                InProcessGateway other = startFrozen(second(first, dir));
                MemberChannel node1 = node(other, 1)) {
            register(node1, 1, 11);
            // Advance the clock until node 1's last heartbeat is more than two heartbeat intervals old, but not old
            // enough for the node to be suspected. Only the owner tracks heartbeats, so the standby must get the node's
            // last_seen time from the owner.
            first.elapse(Duration.ofSeconds(65));
            await("node 1's stale last_seen")
                    .pollInterval(Duration.ofMillis(500))
                    .until(() -> {
                        other.clock().jump(Duration.ofMillis(500)); // Expire any cached node list.
                        return other.clock().millis() / 1e3 - lastSeen(node1, 1) > 60;
                    });
            var stream = keepAlive(node1);
            assertAcknowledged(stream);

            Instant shutdownTime = Instant.now();
            first.shutDown();

            assertThat(heartbeat(node1, 1, 11).getStatus()).isEqualTo("acknowledged");
            assertAcknowledged(stream);
            other.awaitTakeover(shutdownTime);
        }
    }

    /**
     * The first gateway's etcd lease is too long to expire during this test, so a takeover proves that the gateway
     * handed its namespaces over on shutdown.
     */
    @Test
    @Tag("long")
    @Tag("alone")
    void afterSigterm_anotherGatewayTakesOverWithinFiveSeconds_andNoHeartbeatIsLost() throws Exception {
        String[] options = {"--heartbeat-interval=4s"};
        try (GatewayProcess first = first(dir, options).startProcess();
                InProcessGateway other = second(first, dir, options).start();
                MemberNode member = new MemberNode(
                        List.of(other.target()),
                        first.certs().namespace("alpha").nodeDirectory(1))) {
            Instant shutdownTime = Instant.now();
            first.shutDown();
            Duration takeover = Duration.between(shutdownTime, other.awaitTakeover(shutdownTime));
            System.out.printf("AnyGatewayIT: a gateway that shut down was replaced after %d ms%n", takeover.toMillis());
            assertThat(takeover).isLessThan(Duration.ofSeconds(5));
            member.awaitHeartbeat(member.client());
            assertThat(member.lostHeartbeats()).isEmpty();
            assertThat(member.registrations()).hasSize(1);
        }
    }

    @Test
    @Tag("long")
    void settingsAreComparedAfterAReload_andAStoppingNonOwnerRedirectsItsNodes() throws Exception {
        try (InProcessGateway first = first(dir, "--quota-nodes=77").start();
                InProcessGateway nonOwner = second(first, dir).start();
                MemberChannel node = node(nonOwner, 1)) {
            nonOwner.awaitLogged("disagree on these settings: quota-nodes;");
            Files.writeString(first.certs().configuration(), "quota-nodes: 77\n", StandardOpenOption.APPEND);
            ClusterConfig.withoutNamespaces(first.certs().configuration());
            nonOwner.sendSighup();
            nonOwner.awaitLogged("alarm cleared (was: the gateways that share this etcd");

            // Freeze the clock only after the gateways have compared their settings, because a gateway does not publish
            // its settings while its clock is frozen.
            nonOwner.clock().freeze();
            register(node, 1, 11);
            var stream = keepAlive(node);
            assertAcknowledged(stream);
            nonOwner.shutDown();
            assertThatThrownBy(stream::read)
                    .hasMessageContaining("UNAVAILABLE")
                    .hasMessageContaining("connect to another");

            try (InProcessGateway restarted =
                    second(first, dir, "--node-timeout=301s").start()) {
                restarted.awaitLogged("disagree on these settings: node-timeout");
            }
        }
    }

    /**
     * The first gateway's peer certificate is revoked by a CRL that only the second gateway has. Verifies that the
     * first gateway gives up its namespaces. If the second gateway gave up its namespaces instead, the gateway with the
     * revoked certificate would own every namespace.
     */
    @Test
    @Tag("long")
    void i2_aGatewayWithARevokedCertificate_stepsDown_andRejoinsWithANewCertificate() throws Exception {
        try (InProcessGateway first = first(dir).start()) {
            CertificateAuthority issuer = first.certs().serverIssuer();
            Path firstPeerDir = first.certs().dir().resolve("gateway/peer");
            Path crl = Files.writeString(dir.resolve("crl.pem"), TestCrls.of(issuer));
            write(issuer.certificate(DevCerts.peer("other")), dir);
            String[] options = {
                "--peer-certificate=" + dir.resolve("cert.pem"),
                "--peer-key-file=" + dir.resolve("key.pem"),
                "--peer-crl=" + crl
            };
            try (InProcessGateway other = second(first, dir, options).start();
                    MemberChannel node = node(other, 1)) {
                await().ignoreExceptionsInstanceOf(StatusRuntimeException.class)
                        .untilAsserted(() -> register(node, 1, 11));
                Instant revokedAt = Instant.now();
                Files.writeString(
                        crl,
                        TestCrls.of(
                                issuer,
                                PemFile.certificates("peer-certificate", firstPeerDir.resolve("cert.pem"))
                                        .getFirst()));
                other.awaitTakeover(revokedAt);
                first.awaitReadiness(503);
                first.awaitLogged("has stepped down");
                assertThat(heartbeat(node, 1, 11).getStatus()).isEqualTo("acknowledged");

                write(issuer.certificate(DevCerts.peer("dev")), firstPeerDir);
                first.awaitReadiness(200);
                assertThat(other.log()).noneMatch(line -> line.contains("has stepped down"));
            }
        }
    }

    private static void write(Credential credential, Path dir) throws IOException {
        Files.writeString(dir.resolve("cert.pem"), credential.certificatePem());
        Files.writeString(dir.resolve("key.pem"), credential.keyPem());
    }

    /**
     * Verifies that an idle gateway detects an etcd outage, even though it makes no writes whose failure would reveal
     * the outage.
     */
    @Test
    @Tag("long")
    void anIdleGatewayWithoutEtcd_isNotReady() throws Exception {
        try (EtcdProcess etcd = EtcdProcess.start(dir, 1);
                InProcessGateway gateway = InProcessGateway.start(
                        dir, "--store", "etcd", "--etcd-endpoints", etcd.endpoints(), LONG_LEASE)) {
            gateway.awaitReadiness(200);
            etcd.members().getFirst().signal("STOP");
            gateway.clock().jump(GatewayPair.LEASE.multipliedBy(2)); // exceeds the lease TTL plus the grace period
            gateway.awaitLogged("etcd is unreachable");
            gateway.awaitReadiness(503);
            etcd.members().getFirst().signal("CONT");
            gateway.awaitReadiness(200);
        }
    }

    private static double lastSeen(MemberChannel channel, int node) {
        return stub(channel).getNodes(GetNodesRequest.getDefaultInstance()).getNodesList().stream()
                .filter(info -> info.getNodeId() == node)
                .findFirst()
                .orElseThrow()
                .getLastSeen();
    }

    private static MemberChannel nodeOfBeta(RunningGateway gateway, int node) throws IOException {
        DevCredentials credentials = gateway.certs().namespace("beta").node(node);
        return new MemberChannel(gateway, credentials.credential(), credentials.token());
    }
}
