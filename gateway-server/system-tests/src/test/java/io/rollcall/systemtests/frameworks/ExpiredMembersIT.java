package io.rollcall.systemtests.frameworks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.rollcall.client.ClusterMember;
import io.rollcall.client.ClusterStart;
import io.rollcall.client.EpochFile;
import io.rollcall.client.GatewayClient;
import io.rollcall.client.NodeDescription;
import io.rollcall.client.SessionListener;
import io.rollcall.devcerts.DevCerts;
import io.rollcall.systemtests.harness.BackupCommands;
import io.rollcall.systemtests.harness.GatewayBuilder;
import io.rollcall.systemtests.harness.InProcessGateway;
import io.rollcall.systemtests.harness.JvmSetup;
import io.rollcall.systemtests.harness.MemberChannel;
import io.rollcall.systemtests.harness.NodeCalls;
import io.rollcall.v1.GetStatsRequest;
import io.rollcall.v1.ProbeTarget;
import io.rollcall.v1.RequestEpochRequest;
import io.rollcall.v1.RequestEpochResponse;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that silence alone never ends an epoch (B4). Node 1 is a member that sends no heartbeats. */
class ExpiredMembersIT {

    private static final String WHEN_EMPTY = "--bootstrap-policy=when-empty";

    @TempDir
    private Path dir;

    @Test
    @Tag("long")
    @Tag("etcd")
    void b4_afterATwoHourOutageAndARestart_theEpochLastsWhileTheMemberAcceptsConnections() throws Exception {
        GatewayBuilder builder = GatewayBuilder.in(dir).options(WHEN_EMPTY);
        ServerSocket running = new ServerSocket(0, 1_000, InetAddress.getByName("127.0.0.1"));
        try (running) {
            try (InProcessGateway gateway = builder.start();
                    MemberChannel one = NodeCalls.node(gateway, 1)) {
                formCluster(one, running.getLocalPort());
                gateway.elapse(Duration.ofHours(2));
                assertThat(NodeCalls.stub(one)
                                .getStats(GetStatsRequest.getDefaultInstance())
                                .getTotalNodes())
                        .as("failed-retention has elapsed")
                        .isZero();
            }
            // The client counts its timeout in real time.
            try (InProcessGateway gateway = builder.options("--heartbeat-interval=2s", "--node-timeout=7s")
                            .start();
                    GatewayClient client = client(gateway, 2)) {
                ClusterMember waiting = client.join(NodeDescription.of("10.0.0.2", 5000), new SessionListener() {});
                assertWaitsFor(
                        waiting,
                        "the process that last served as node 1 to reconnect to the gateway \\(\\d s left\\); .*cluster reset \\S+ --force.*");
                assertWaitsFor(
                        waiting,
                        "the process that last served as node 1 .* for as long as 127.0.0.1 accepts connections on port .*");

                running.close();
                // One failed probe may be due to a brief network fault.
                assertWaitsFor(
                        waiting,
                        "the process that last served as node 1 to reconnect to the gateway \\(\\d s left\\); .*");

                assertThat(waiting.awaitStart(JvmSetup.TIMEOUT)).isEqualTo(new ClusterStart(2, true, false, List.of()));
            }
        }
    }

    /** The server accepts no connection, like that of a paused process. The probes soon fill its listen queue. */
    @Test
    @Tag("long")
    @Tag("etcd")
    void b4_aPausedMember_keepsItsEpoch_forLaterNodesAndOlderClientsToo_untilItRefuses() throws Exception {
        GatewayBuilder builder =
                GatewayBuilder.in(dir).options(WHEN_EMPTY, "--heartbeat-interval=1s", "--node-timeout=4s");
        String paused = "the process that last served as node 1 .* or for 127.0.0.1 to refuse connections on port \\d+,"
                + " where it may be paused; .* run 'rollcall cluster reset .*";
        ServerSocket server = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"));
        try (server) {
            try (InProcessGateway gateway = builder.start();
                    MemberChannel one = NodeCalls.node(gateway, 1);
                    GatewayClient client = client(gateway, 2)) {
                formCluster(one, server.getLocalPort());
                gateway.elapse(Duration.ofSeconds(5));
                assertWaitsFor(client.join(NodeDescription.of("10.0.0.2", 5000), new SessionListener() {}), paused);
            }
            try (InProcessGateway gateway = builder.start();
                    MemberChannel older = NodeCalls.node(gateway, 4);
                    GatewayClient client = client(gateway, 3)) {
                NodeCalls.registerAsJoining(older, 4, 44);
                RequestEpochRequest.Builder request = RequestEpochRequest.newBuilder()
                        .setNodeId(4)
                        .setIncarnation(44)
                        .setConnectedMs(300_000);
                request.setProbeId(
                        NodeCalls.stub(older).requestEpoch(request.build()).getProbeId());
                assertThat(NodeCalls.stub(older).requestEpoch(request.build()).getWaitingFor())
                        .contains("to refuse connections");

                ClusterMember later = client.join(NodeDescription.of("10.0.0.3", 5000), new SessionListener() {});
                assertWaitsFor(later, paused);
                server.close();

                assertThat(later.awaitStart(JvmSetup.TIMEOUT)).isEqualTo(new ClusterStart(2, true, false, List.of()));
            }
        }
    }

    @Test
    void aWaitingNode_namesTheSuspectedNode_theTimeLeft_andTheRemedy() throws Exception {
        try (InProcessGateway gateway = InProcessGateway.start(dir, WHEN_EMPTY, "--node-timeout=1000s");
                MemberChannel one = NodeCalls.node(gateway, 1);
                GatewayClient client = client(gateway, 2)) {
            NodeCalls.join(one, 1, request -> request);
            gateway.elapse(Duration.ofSeconds(200));
            ClusterMember waiting = client.join(NodeDescription.of("10.0.0.2", 5000), new SessionListener() {});

            assertWaitsFor(
                    waiting,
                    "node 1 to bootstrap the cluster \\([1-8]\\d\\d s left\\); .* run 'rollcall node evict \\S+ 1' with admin.json.*");
        }
    }

    @Test
    void b4_anEpochWithAnEpochFile_outlastsItsMembers() throws Exception {
        try (InProcessGateway gateway = InProcessGateway.start(dir, WHEN_EMPTY);
                GatewayClient client = client(gateway, 1)) {
            NodeDescription node = NodeDescription.of("10.0.0.1", 5000);
            try (ClusterMember member =
                    client.join(node, EpochFile.in(dir.resolve("disk")), new SessionListener() {})) {
                member.reportReady(member.awaitStart(JvmSetup.TIMEOUT), JvmSetup.TIMEOUT);
            }

            assertWaitsFor(
                    client.join(node, new SessionListener() {}),
                    "a ready member of epoch 1.* the members have disks; .*");
        }
    }

    @Test
    @Tag("long")
    void b4_expiredMembersSurviveARestoreIntoEtcd_andEveryGatewayAcceptsTheRequest() throws Exception {
        String backup = dir.resolve("backup.zip").toString();
        GatewayBuilder original = GatewayBuilder.in(dir.resolve("original")).options(WHEN_EMPTY);
        DevCerts certs;
        try (InProcessGateway gateway = original.start();
                MemberChannel one = NodeCalls.node(gateway, 1)) {
            certs = gateway.certs();
            formCluster(one, 7800);
            gateway.elapse(Duration.ofMinutes(10));
            BackupCommands.run(0, original, "backup", backup);
        }
        String[] options = {WHEN_EMPTY, "--cluster-lease-ttl=60s", "--peer-port=0"};
        GatewayBuilder first =
                GatewayBuilder.in(dir.resolve("a")).onEtcd().certs(certs).options(options);
        BackupCommands.run(0, first, "restore", backup);
        try (InProcessGateway owner = first.start();
                InProcessGateway standby = GatewayBuilder.in(dir.resolve("b"))
                        .onEtcd()
                        .certs(certs)
                        .options(options)
                        .start();
                MemberChannel direct = NodeCalls.node(owner, 2);
                MemberChannel forwarded = NodeCalls.node(standby, 2)) {
            owner.elapse(Duration.ofSeconds(310)); // The members get time to return to the restored gateway.
            NodeCalls.registerAsJoining(direct, 2, 22);
            RequestEpochRequest.Builder request = RequestEpochRequest.newBuilder()
                    .setNodeId(2)
                    .setIncarnation(22)
                    .setConnectedMs(300_000);
            RequestEpochResponse wait = await().until(
                            () -> NodeCalls.stub(direct).requestEpoch(request.build()),
                            reply -> !reply.getWaitingFor().contains("restored"));
            assertThat(wait.getToProbeList())
                    .as(wait.getWaitingFor())
                    .extracting(ProbeTarget::getPort)
                    .containsExactly(7800);

            request.setProbeId(wait.getProbeId());
            assertThat(NodeCalls.stub(forwarded).requestEpoch(request.build()).getEpoch())
                    .isEqualTo(2);
        }
    }

    private static void formCluster(MemberChannel one, int port) {
        NodeCalls.join(one, 1, request -> request.setIpAddress("127.0.0.1").setPort(port));
        NodeCalls.reportReady(one, 1, 1);
    }

    private static void assertWaitsFor(ClusterMember member, String pattern) {
        await().untilAsserted(() -> assertThatThrownBy(() -> member.awaitStart(Duration.ZERO))
                .hasMessageMatching("node \\d is still waiting for " + pattern));
    }

    private static GatewayClient client(InProcessGateway gateway, int node) {
        Path credentials = gateway.certs().namespace("alpha").nodeDirectory(node);
        Map<String, String> settings = Map.of("credentials", credentials.toString(), "targets", gateway.target());
        return GatewayClient.builder().settings(settings::get).build();
    }
}
