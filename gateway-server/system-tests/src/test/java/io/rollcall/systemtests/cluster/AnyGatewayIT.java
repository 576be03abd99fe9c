package io.rollcall.systemtests.cluster;

import static io.rollcall.systemtests.cluster.GatewayPair.LONG_LEASE;
import static io.rollcall.systemtests.cluster.GatewayPair.first;
import static io.rollcall.systemtests.cluster.GatewayPair.second;
import static io.rollcall.systemtests.cluster.GatewayPair.startFrozen;
import static io.rollcall.systemtests.harness.NodeCalls.beat;
import static io.rollcall.systemtests.harness.NodeCalls.lead;
import static io.rollcall.systemtests.harness.NodeCalls.listed;
import static io.rollcall.systemtests.harness.NodeCalls.node;
import static io.rollcall.systemtests.harness.NodeCalls.register;
import static io.rollcall.systemtests.harness.NodeCalls.stub;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.grpc.StatusRuntimeException;
import io.grpc.stub.BlockingClientCall;
import io.rollcall.devcerts.CertificateIssuer;
import io.rollcall.devcerts.Credential;
import io.rollcall.devcerts.DevCerts;
import io.rollcall.devcerts.Member;
import io.rollcall.devcerts.NodeRange;
import io.rollcall.server.identity.PemFile;
import io.rollcall.server.testing.EtcdProcess;
import io.rollcall.systemtests.harness.ConsoleHttp;
import io.rollcall.systemtests.harness.GatewayProcess;
import io.rollcall.systemtests.harness.InProcessGateway;
import io.rollcall.systemtests.harness.JvmSetup;
import io.rollcall.systemtests.harness.MemberChannel;
import io.rollcall.systemtests.harness.MemberNode;
import io.rollcall.systemtests.harness.RunningGateway;
import io.rollcall.systemtests.harness.Script;
import io.rollcall.v1.GatewayServiceGrpc;
import io.rollcall.v1.GetLeaderRequest;
import io.rollcall.v1.GetNodesRequest;
import io.rollcall.v1.HealthCheckRequest;
import io.rollcall.v1.HeartbeatRequest;
import io.rollcall.v1.HeartbeatResponse;
import io.rollcall.v1.NodeInfo;
import io.rollcall.v1.RegisterNodeResponse;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Two gateways on a real etcd, and nodes that know only the one that does not decide. */
class AnyGatewayIT {
    private static final String PEERS = "--peer-port=0";

    @TempDir
    private Path dir;

    @Test
    void whatAnotherGatewayDecides_isPassedOn() throws Exception {
        try (InProcessGateway first = startFrozen(first(dir, PEERS));
                InProcessGateway other = startFrozen(second(first, dir, PEERS));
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

    /** The calls' deadline is shorter than the killed gateway's lease, so the takeover cannot have waited for it. */
    @Test
    void t1_b2_d1_whenTheGatewayThatDecidesIsKilled_callsWaitForTheNextOne_andNoHeartbeatIsLost() throws Exception {
        try (GatewayProcess first = first(dir, PEERS).startProcess();
                InProcessGateway other = startFrozen(second(first, dir, PEERS));
                MemberChannel streaming = node(other, 1);
                MemberChannel older = nodeOfBeta(other, 1);
                MemberChannel fresh = nodeOfBeta(other, 2).connected()) {
            register(streaming, 1, 11);
            var stream = keepAlive(streaming);
            assertAcknowledged(stream);
            assertThat(register(older, 1, 11).getIsBootstrap()).isTrue();

            first.process().kill();
            first.process().exitCode();

            assertThat(beat(older, 1, 11).getStatus()).isEqualTo("acknowledged");
            assertThat(register(fresh, 2, 22).getIsBootstrap()).isFalse();
            assertAcknowledged(stream);

            other.shutDown();
            assertThat(Script.output("audit-verify", first.dataDir(), other.dataDir()))
                    .as("each change is in the audit log of the gateway that owned the namespace then")
                    .contains("Each revision is in one of these logs alone.");
        }
    }

    private static BlockingClientCall<HeartbeatRequest, HeartbeatResponse> keepAlive(MemberChannel node) {
        return GatewayServiceGrpc.newBlockingV2Stub(node.channel())
                .withDeadlineAfter(JvmSetup.TIMEOUT.toSeconds(), TimeUnit.SECONDS)
                .keepAlive();
    }

    /** Sends a heartbeat of node 1 with incarnation 11. */
    private static void assertAcknowledged(BlockingClientCall<HeartbeatRequest, HeartbeatResponse> stream)
            throws Exception {
        stream.write(
                HeartbeatRequest.newBuilder().setNodeId(1).setIncarnation(11).build());
        assertThat(stream.read().getStatus()).isEqualTo("acknowledged");
    }

    /** Which namespaces a gateway gets depends on its random id. With this many, both almost certainly get some. */
    private static List<String> namespaces() {
        return IntStream.rangeClosed(1, 20)
                .mapToObj(number -> "tenant-" + number)
                .toList();
    }

    private static List<NodeRange> oneNodeEach() {
        return namespaces().stream().map(name -> NodeRange.of(name, 1, 1)).toList();
    }

    private static void awaitBothOwnNamespaces(ConsoleHttp console) {
        await("each to decide for some")
                .pollInterval(Duration.ofMillis(200))
                .until(
                        () -> console.page("/api/v1/gateways"),
                        page -> page.contains("decides_for") && !page.contains("\"decides_for\":0"));
    }

    @Test
    void gatewaysShareTheNamespaces_andSessionsContinue() throws Exception {
        List<MemberChannel> nodes = new ArrayList<>();
        try (InProcessGateway first = startFrozen(first(dir, PEERS).nodes(oneNodeEach()));
                InProcessGateway other = startFrozen(second(first, dir, PEERS))) {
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
                assertThat(beat(node, 1, 11).getStatus()).isEqualTo("acknowledged");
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
    void gatewaysShareTheNamespaces_andNodesDoNotNotice_norWhenOneIsKilled() throws Exception {
        Duration lease = Duration.ofSeconds(2);
        String[] options = {
            PEERS,
            "--cluster-lease=" + lease.toSeconds() + "s",
            "--cluster-grace=1s",
            // A takeover lasts less than that, and so does what a client waits for an answer.
            "--heartbeat-interval=4s"
        };
        List<MemberNode> members = new ArrayList<>();
        try (GatewayProcess first = first(dir, options).nodes(oneNodeEach()).startProcess();
                InProcessGateway other = second(first, dir, options).start()) {
            for (String namespace : namespaces()) {
                members.add(new MemberNode(
                        List.of(other.target()),
                        first.certs().namespace(namespace).nodeDirectory(1)));
            }
            ConsoleHttp console = new ConsoleHttp(other);
            console.signIn("admin", first.consolePassword());
            awaitBothOwnNamespaces(console);
            await("the last slot to change hands")
                    .until(() -> first.ownedSlots() + other.ownedSlots() == RunningGateway.SLOTS);

            Instant killed = Instant.now();
            first.process().kill();
            Duration takeover = Duration.between(killed, other.awaitTakeover(killed));
            System.out.printf("AnyGatewayIT: a killed gateway was replaced after %d ms%n", takeover.toMillis());
            assertThat(takeover).as("without waiting for its lease").isLessThan(lease);
            Instant creditOver = Instant.now().plus(lease.multipliedBy(2));
            for (MemberNode member : members) {
                MemberNode.awaitHeartbeats(List.of(member), other, Duration.between(Instant.now(), creditOver));
                assertThat(member.lostHeartbeats()).isEmpty();
            }
        } finally {
            members.forEach(MemberNode::close);
        }
    }

    /** The call's deadline is shorter than the lease, so the slots must have been handed over. */
    @Test
    void aGatewayThatEnds_handsOverFirst_andTheOtherKnewWhoIsSilent() throws Exception {
        try (InProcessGateway first = startFrozen(first(dir, PEERS));
                InProcessGateway other = startFrozen(second(first, dir, PEERS));
                MemberChannel silent = node(other, 1)) {
            register(silent, 1, 11);
            // More than two heartbeat intervals, but not suspected yet. The other gateway can only know from the owner.
            first.elapse(Duration.ofSeconds(65));
            await("the silence of node 1").pollInterval(Duration.ofMillis(500)).until(() -> {
                other.clock().jump(Duration.ofMillis(500)); // A cached list must not hide the silence.
                return other.clock().millis() / 1e3 - lastSeen(silent, 1) > 60;
            });
            var stream = keepAlive(silent);
            assertAcknowledged(stream);

            Instant ended = Instant.now();
            first.shutDown();

            assertThat(beat(silent, 1, 11).getStatus()).isEqualTo("acknowledged");
            assertAcknowledged(stream);
            other.awaitTakeover(ended);
        }
    }

    /** The lease is so long that nothing changes hands for any other reason. */
    @Test
    @Tag("long")
    @Tag("alone")
    void afterSigterm_anotherGatewayTakesOverWithinFiveSeconds_andNoHeartbeatIsLost() throws Exception {
        String[] options = {PEERS, "--heartbeat-interval=4s"};
        try (GatewayProcess first = first(dir, options).startProcess();
                InProcessGateway other = second(first, dir, options).start();
                MemberNode member = new MemberNode(
                        List.of(other.target()),
                        first.certs().namespace("alpha").nodeDirectory(1))) {
            Instant ended = Instant.now();
            first.shutDown();
            Duration takeover = Duration.between(ended, other.awaitTakeover(ended));
            System.out.printf("AnyGatewayIT: a gateway that ended was replaced after %d ms%n", takeover.toMillis());
            assertThat(takeover).isLessThan(Duration.ofSeconds(5));
            member.awaitHeartbeat(member.client());
            assertThat(member.lostHeartbeats()).isEmpty();
            assertThat(member.registrations()).hasSize(1);
        }
    }

    @Test
    void settingsAreCompared_alsoAfterAReload_andAnEdgeThatEnds_sendsItsNodesElsewhere() throws Exception {
        try (InProcessGateway first = first(dir, PEERS, "--quota-nodes=77").start();
                InProcessGateway edge = second(first, dir, PEERS).start();
                MemberChannel node = node(edge, 1)) {
            edge.awaitLogged("different settings: quota-nodes;");
            Files.writeString(first.certs().configuration(), "quota-nodes: 77\n", StandardOpenOption.APPEND);
            edge.hangUp();
            edge.awaitLogged("all is well again (before: gateways on the same etcd");

            edge.clock().freeze(); // Not earlier: a gateway publishes its settings only as time passes.
            register(node, 1, 11);
            var stream = keepAlive(node);
            assertAcknowledged(stream);
            edge.shutDown();
            assertThatThrownBy(stream::read)
                    .hasMessageContaining("UNAVAILABLE")
                    .hasMessageContaining("connect to another");

            try (InProcessGateway again =
                    second(first, dir, PEERS, "--node-timeout=301s").start()) {
                again.awaitLogged("different settings: node-timeout");
            }
        }
    }

    /** Only the younger one has the revocation list. If it stepped down, the withdrawn one would decide for everything. */
    @Test
    void i2_aGatewayWhoseCertificateIsWithdrawn_stepsDown_andReturnsWithANewOne() throws Exception {
        try (InProcessGateway first = first(dir, PEERS).start()) {
            CertificateIssuer issuer = first.certs().serverIssuer();
            Path ofFirst = first.certs().dir().resolve("gateway/peer");
            Path crl = Files.writeString(dir.resolve("crl.pem"), issuer.revocationList());
            write(issuer.certificate(DevCerts.peer("other")), dir);
            String[] options = {
                PEERS,
                "--peer-certificate=" + dir.resolve("cert.pem"),
                "--peer-key=" + dir.resolve("key.pem"),
                "--peer-crl=" + crl
            };
            try (InProcessGateway other = second(first, dir, options).start();
                    MemberChannel node = node(other, 1)) {
                await().ignoreExceptionsInstanceOf(StatusRuntimeException.class)
                        .untilAsserted(() -> register(node, 1, 11));
                Instant withdrawn = Instant.now();
                Files.writeString(
                        crl,
                        issuer.revocationList(PemFile.certificates("peer-certificate", ofFirst.resolve("cert.pem"))
                                .get(0)));
                other.awaitTakeover(withdrawn);
                first.awaitReadiness(503);
                first.awaitLogged("has stepped down");
                assertThat(beat(node, 1, 11).getStatus()).isEqualTo("acknowledged");

                write(issuer.certificate(DevCerts.peer("dev")), ofFirst);
                first.awaitReadiness(200);
                assertThat(other.log()).noneMatch(line -> line.contains("has stepped down"));
            }
        }
    }

    private static void write(Credential credential, Path dir) throws IOException {
        Files.writeString(dir.resolve("cert.pem"), credential.certificatePem());
        Files.writeString(dir.resolve("key.pem"), credential.keyPem());
    }

    /** No commit fails here, which would tell it, too. */
    @Test
    void anIdleGatewayWithoutEtcd_isNotReady() throws Exception {
        try (EtcdProcess etcd = EtcdProcess.start(dir, 1);
                InProcessGateway gateway = InProcessGateway.start(
                        dir, "--store", "etcd", "--etcd-endpoints", etcd.endpoints(), LONG_LEASE)) {
            gateway.awaitReadiness(200);
            etcd.members().get(0).signal("STOP");
            gateway.clock().jump(GatewayPair.LEASE.multipliedBy(2)); // beyond the lease and the grace period
            gateway.awaitLogged("etcd does not answer");
            gateway.awaitReadiness(503);
            etcd.members().get(0).signal("CONT");
            gateway.awaitReadiness(200);
        }
    }

    private static double lastSeen(MemberChannel by, int node) {
        return stub(by).getNodes(GetNodesRequest.getDefaultInstance()).getNodesList().stream()
                .filter(found -> found.getNodeId() == node)
                .findFirst()
                .orElseThrow()
                .getLastSeen();
    }

    private static MemberChannel nodeOfBeta(RunningGateway gateway, int node) throws IOException {
        Member member = gateway.certs().namespace("beta").node(node);
        return new MemberChannel(gateway, member.credential(), member.token());
    }
}
