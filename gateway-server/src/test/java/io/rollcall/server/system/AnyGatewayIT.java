package io.rollcall.server.system;

import static io.rollcall.server.system.NodeCalls.beat;
import static io.rollcall.server.system.NodeCalls.lead;
import static io.rollcall.server.system.NodeCalls.listed;
import static io.rollcall.server.system.NodeCalls.node;
import static io.rollcall.server.system.NodeCalls.register;
import static io.rollcall.server.system.NodeCalls.stub;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.rollcall.devcerts.CertificateIssuer;
import io.rollcall.devcerts.Credential;
import io.rollcall.devcerts.DevCerts;
import io.rollcall.devcerts.Member;
import io.rollcall.devcerts.NodeRange;
import io.rollcall.server.identity.PemFile;
import io.rollcall.server.testing.EtcdProcess;
import io.rollcall.v1.GatewayServiceGrpc;
import io.rollcall.v1.GetLeaderRequest;
import io.rollcall.v1.GetNodesRequest;
import io.rollcall.v1.HealthCheckRequest;
import io.rollcall.v1.HeartbeatRequest;
import io.rollcall.v1.NodeInfo;
import io.rollcall.v1.RegisterNodeResponse;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Two real gateways on a real etcd, and nodes that know only the one that does not decide. */
class AnyGatewayIT {
    private static final Duration LEASE = Duration.ofSeconds(2);
    /** For how long leases run on after a takeover: that and the grace, and a little. */
    private static final Duration CREDIT = Duration.ofSeconds(4);

    @TempDir
    private static Path files;

    private static EtcdProcess etcd;

    @BeforeAll
    static void startEtcd() throws IOException {
        etcd = EtcdProcess.start(files, 1);
    }

    @AfterAll
    static void stopEtcd() {
        etcd.close();
    }

    /** @param test names its keys in etcd */
    private static String[] options(String test) {
        return new String[] {
            "--store", "etcd",
            "--etcd-endpoints", etcd.endpoints(),
            "--etcd-prefix", "/" + test + "/",
            "--cluster-lease", LEASE.toSeconds() + "s",
            "--peer-port", "0",
            "--cluster-grace", "1s",
            // A takeover lasts less than that, and so does what a client waits for an answer.
            "--heartbeat-interval", "4s",
            "--node-timeout", "60s"
        };
    }

    @Test
    void whatAnotherGatewayDecides_isPassedOn(@TempDir Path dir) throws Exception {
        try (GatewayProcess first = GatewayProcess.start(dir.resolve("a"), options("passed"));
                GatewayProcess other = GatewayProcess.startBeside(first, dir.resolve("b"), options("passed"));
                MemberChannel one = node(other, 1);
                MemberChannel two = node(other, 2)) {
            RegisterNodeResponse founder = register(one, 1, 11);
            assertThat(founder.getIsBootstrap()).isTrue();
            assertThat(register(two, 2, 22).getNodesList())
                    .singleElement()
                    .satisfies(found -> assertThat(found.getNodeId()).isEqualTo(1));
            assertThat(beat(one, 1, 11).getStatus()).isEqualTo("acknowledged");
            assertThat(beat(one, 1, 12).getStatus()).as("of another session").isEqualTo("not_found");
            lead(one, 1, 11, 3);
            assertThat(stub(two)
                            .getLeader(GetLeaderRequest.getDefaultInstance())
                            .getTerm())
                    .isEqualTo(3);
            assertThat(listed(one)).containsExactly(1, 2);
            assertThat(stub(one)
                            .healthCheck(HealthCheckRequest.getDefaultInstance())
                            .getStatus())
                    .isEqualTo("healthy");

            ConsoleHttp console = new ConsoleHttp(other);
            console.signIn("admin", first.consolePassword());
            assertThat(console.submit("/namespaces/alpha/nodes/2/remove", Map.of("because", "a test"))
                            .statusCode())
                    .isEqualTo(303);
            assertThat(stub(one)
                            .getNodes(GetNodesRequest.newBuilder()
                                    .setKnownRevision(4)
                                    .build())
                            .getNodesList())
                    .extracting(NodeInfo::getNodeId)
                    .containsExactly(1);
        }
    }

    @Test
    void t1_whenTheGatewayThatDecidesIsKilled_callsWaitForTheNextOne_andNoHeartbeatIsLost(@TempDir Path dir)
            throws Exception {
        List<MemberNode> members = new ArrayList<>();
        try (GatewayProcess first = GatewayProcess.start(dir.resolve("a"), options("held"));
                GatewayProcess other = GatewayProcess.startBeside(first, dir.resolve("b"), options("held"));
                MemberChannel older = nodeOfBeta(other, 1);
                MemberChannel fresh = nodeOfBeta(other, 2)) {
            for (int id = 1; id <= 3; id++) {
                members.add(new MemberNode(
                        List.of(other.target()),
                        first.certs().namespace("alpha").nodeDirectory(id)));
            }
            assertThat(register(older, 1, 11).getIsBootstrap()).isTrue();
            first.process().kill();
            assertThat(beat(older, 1, 11).getStatus()).isEqualTo("acknowledged");
            assertThat(register(fresh, 2, 22).getIsBootstrap()).isFalse();
            MemberNode.awaitHeartbeats(members, other, CREDIT);
            assertThat(members)
                    .allSatisfy(member -> assertThat(member.lostHeartbeats()).isEmpty());
        } finally {
            members.forEach(MemberNode::close);
        }
    }

    /**
     * Which namespaces a gateway gets depends on its random id; that one of two gets all of twelve happens once in two thousand
     * runs.
     */
    @Test
    void gatewaysShareTheNamespaces_andNodesDoNotNotice_norWhenOneIsKilled(@TempDir Path dir) throws Exception {
        List<String> namespaces = IntStream.rangeClosed(1, 12)
                .mapToObj(number -> "tenant-" + number)
                .toList();
        List<NodeRange> nodes = namespaces.stream()
                .map(namespace -> NodeRange.of(namespace, 1, 1))
                .toList();
        List<MemberNode> members = new ArrayList<>();
        try (GatewayProcess first = GatewayProcess.start(dir.resolve("a"), nodes, options("shared"));
                GatewayProcess other = GatewayProcess.startBeside(first, dir.resolve("b"), options("shared"))) {
            for (String namespace : namespaces) {
                members.add(new MemberNode(
                        List.of(other.target()),
                        first.certs().namespace(namespace).nodeDirectory(1)));
            }
            ConsoleHttp console = new ConsoleHttp(other);
            console.signIn("admin", first.consolePassword());
            await("each to decide for some")
                    .atMost(Duration.ofSeconds(60))
                    .until(
                            () -> console.page("/api/v1/gateways"),
                            page -> page.contains("decides_for") && !page.contains("\"decides_for\":0"));
            await("the last slot to change hands")
                    .atMost(Duration.ofSeconds(60))
                    .until(() -> first.decidesFor() + other.decidesFor() == GatewayProcess.SLOTS);

            Instant killed = Instant.now();
            first.process().kill();
            Duration takeover = Duration.between(killed, other.awaitTakeover(killed));
            System.out.printf("AnyGatewayIT: a killed gateway was replaced after %d ms%n", takeover.toMillis());
            assertThat(takeover).as("without waiting for its lease").isLessThan(LEASE);
            for (String namespace : namespaces) {
                Member node = first.certs().namespace(namespace).node(1);
                try (MemberChannel channel = new MemberChannel(other, node.credential(), node.token())) {
                    assertThat(listed(channel)).containsExactly(1);
                }
            }
            assertThat(members).allSatisfy(member -> {
                assertThat(member.lostHeartbeats()).isEmpty();
                assertThat(member.registrations()).hasSize(1);
            });
        } finally {
            members.forEach(MemberNode::close);
        }
    }

    /** The lease is so long that nothing changes hands for any other reason. */
    @Test
    void aGatewayThatEnds_handsOverFirst_andTheOtherKnewWhoIsSilent_andWhichSettingsDiffer(@TempDir Path dir)
            throws Exception {
        String[] options = with(options("ends"), "--cluster-lease", "1m");
        List<MemberNode> members = new ArrayList<>();
        try (GatewayProcess first = GatewayProcess.start(dir.resolve("a"), options);
                GatewayProcess other =
                        GatewayProcess.startBeside(first, dir.resolve("b"), with(options, "--node-timeout", "61s"));
                MemberChannel silent = node(other, 1)) {
            register(silent, 1, 11);
            members.add(new MemberNode(
                    List.of(other.target()), first.certs().namespace("alpha").nodeDirectory(2)));
            // Without being told, the other one would take it for heard until it is suspected, and then for heard at
            // that moment.
            await("the silence of node 1")
                    .atMost(Duration.ofSeconds(17))
                    .until(() -> System.currentTimeMillis() / 1e3 - lastSeen(silent, 1) > 8);
            awaitLogged(other, "different settings: node-timeout");

            Instant ended = Instant.now();
            first.process().terminate();
            Duration takeover = Duration.between(ended, other.awaitTakeover(ended));
            System.out.printf("AnyGatewayIT: a gateway that ended was replaced after %d ms%n", takeover.toMillis());
            assertThat(takeover).isLessThan(Duration.ofSeconds(5));
            members.get(0).awaitHeartbeat(members.get(0).client());
            assertThat(members.get(0).lostHeartbeats()).isEmpty();
            assertThat(members.get(0).registrations()).hasSize(1);
        } finally {
            members.forEach(MemberNode::close);
        }
    }

    @Test
    void aReloadedQuota_isCompared_andAnEdgeThatEnds_sendsItsNodesElsewhere(@TempDir Path dir) throws Exception {
        String[] options = options("edge");
        try (GatewayProcess first = GatewayProcess.start(dir.resolve("a"), plus(options, "--quota-nodes", "77"));
                GatewayProcess edge = GatewayProcess.startBeside(first, dir.resolve("b"), options);
                MemberChannel node = node(edge, 1)) {
            awaitLogged(edge, "different settings: quota-nodes;");
            Files.writeString(first.certs().configuration(), "quota-nodes: 77\n", StandardOpenOption.APPEND);
            awaitLogged(edge, "all is well again (before: gateways on the same etcd");

            register(node, 1, 11);
            var stream = GatewayServiceGrpc.newBlockingV2Stub(node.channel()).keepAlive();
            stream.write(HeartbeatRequest.newBuilder()
                    .setNodeId(1)
                    .setIncarnation(11)
                    .build());
            assertThat(stream.read().getStatus()).isEqualTo("acknowledged");
            assertThat(edge.process().terminate()).isZero();
            assertThatThrownBy(stream::read)
                    .hasMessageContaining("UNAVAILABLE")
                    .hasMessageContaining("connect to another");
        }
    }

    /** Only the younger one has the revocation list. If it stepped down, the withdrawn one would decide for everything. */
    @Test
    void i2_aGatewayWhoseCertificateIsWithdrawn_stepsDown_andReturnsWithANewOne(@TempDir Path dir) throws Exception {
        try (GatewayProcess first = GatewayProcess.start(dir.resolve("a"), options("withdrawn"))) {
            CertificateIssuer issuer = first.certs().serverIssuer();
            Path ofFirst = first.certs().dir().resolve("gateway/peer");
            Path crl = Files.writeString(dir.resolve("crl.pem"), issuer.revocationList());
            write(issuer.certificate(DevCerts.peer("other")), dir);
            String[] options = plus(
                    options("withdrawn"),
                    "--peer-certificate=" + dir.resolve("cert.pem"),
                    "--peer-key=" + dir.resolve("key.pem"),
                    "--peer-crl=" + crl);
            try (GatewayProcess other = GatewayProcess.startBeside(first, dir.resolve("b"), options);
                    MemberChannel node = node(other, 1)) {
                register(node, 1, 11);
                Instant withdrawn = Instant.now();
                Files.writeString(
                        crl,
                        issuer.revocationList(PemFile.certificates("peer-certificate", ofFirst.resolve("cert.pem"))
                                .get(0)));
                other.awaitTakeover(withdrawn);
                first.awaitReadiness(503);
                awaitLogged(first, "has stepped down");
                assertThat(beat(node, 1, 11).getStatus()).isEqualTo("acknowledged");

                write(issuer.certificate(DevCerts.peer("dev")), ofFirst);
                first.awaitReadiness(200);
                assertThat(other.process().lines()).noneMatch(line -> line.contains("has stepped down"));
            }
        }
    }

    private static void write(Credential credential, Path dir) throws IOException {
        Files.writeString(dir.resolve("cert.pem"), credential.certificatePem());
        Files.writeString(dir.resolve("key.pem"), credential.keyPem());
    }

    /** No commit fails here, which would tell it, too. */
    @Test
    void anIdleGatewayWithoutEtcd_isNotReady(@TempDir Path dir) throws Exception {
        try (GatewayProcess gateway = GatewayProcess.start(dir, options("idle"))) {
            gateway.awaitReadiness(200);
            etcd.members().get(0).signal("STOP");
            try {
                gateway.awaitReadiness(503);
            } finally {
                etcd.members().get(0).signal("CONT");
            }
            gateway.awaitReadiness(200);
        }
    }

    private static void awaitLogged(GatewayProcess gateway, String words) {
        await(words).atMost(Duration.ofSeconds(30)).until(() -> gateway.process().lines().stream()
                .anyMatch(line -> line.contains(words)));
    }

    private static String[] plus(String[] options, String... more) {
        return Stream.concat(Stream.of(options), Stream.of(more)).toArray(String[]::new);
    }

    private static String[] with(String[] options, String name, String value) {
        String[] changed = options.clone();
        changed[Arrays.asList(options).indexOf(name) + 1] = value;
        return changed;
    }

    private static double lastSeen(MemberChannel by, int node) {
        return stub(by).getNodes(GetNodesRequest.getDefaultInstance()).getNodesList().stream()
                .filter(found -> found.getNodeId() == node)
                .findFirst()
                .orElseThrow()
                .getLastSeen();
    }

    private static MemberChannel nodeOfBeta(GatewayProcess gateway, int node) throws IOException {
        Member member = gateway.certs().namespace("beta").node(node);
        return new MemberChannel(gateway, member.credential(), member.token());
    }
}
