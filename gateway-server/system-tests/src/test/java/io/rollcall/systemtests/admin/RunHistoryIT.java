package io.rollcall.systemtests.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.io.Closer;
import io.rollcall.client.ClusterMember;
import io.rollcall.client.ClusterView;
import io.rollcall.client.GatewayClient;
import io.rollcall.client.NodeDescription;
import io.rollcall.client.internal.session.HealthCalls;
import io.rollcall.systemtests.harness.AdminCli;
import io.rollcall.systemtests.harness.ConsoleHttp;
import io.rollcall.systemtests.harness.EnrollingGateway;
import io.rollcall.systemtests.harness.GatewayBuilder;
import io.rollcall.systemtests.harness.InProcessGateway;
import io.rollcall.systemtests.harness.NodeCalls;
import io.rollcall.v1.GatewayServiceGrpc;
import io.rollcall.v1.HeartbeatRequest;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Follows six runs of three nodes to the console, the API and {@code rollcall status}. Node 2 fails in the third. */
@Tag("e2e")
class RunHistoryIT {
    private static final Duration WAIT = Duration.ofSeconds(30);

    @TempDir
    private Path dir;

    @Test
    void aFailedRun_isFoundAfterARestart_andIsDeletedWithItsNamespace() throws Exception {
        GatewayBuilder builder = OperatedCluster.configure(GatewayBuilder.in(dir))
                .options("--store", "sqlite")
                .options(GatewayBuilder.NO_RATE_LIMITS);
        try (InProcessGateway gateway = builder.start()) {
            runSeeds(gateway);
            assertRuns(gateway);
            assertThat(AdminCli.at(gateway).ok("status lab --events").out())
                    .containsSubsequence("run seed-2", "run seed-3", "diverged", "run seed-4");
            assertThat(AdminCli.at(gateway).ok("status lab --events --json").out())
                    .doesNotContain("repeats");
        }
        try (InProcessGateway gateway = builder.start()) {
            assertRuns(gateway);
            ConsoleHttp console = new ConsoleHttp(gateway);
            console.signIn("admin", gateway.consolePassword());
            String page = console.page("/namespaces/lab");
            assertThat(page)
                    .containsSubsequence(
                            "data-epoch=\"3\" data-outcome=\"failed\"",
                            "seed-3",
                            "node 2 reported a failure",
                            "&lt;b&gt;diverged",
                            "seed-2");
            String events = page.replaceFirst("(?s).*id=\"run-3\" href=\"([^\"]*)\".*", "$1")
                    .replace("&amp;", "&");
            assertThat(console.page(events)).contains("seed-3", "diverged").doesNotContain("seed-2", "seed-4");

            AdminCli admin = AdminCli.at(gateway);
            admin.ok("namespace delete lab --yes");
            admin.ok("namespace create lab");
            assertThat(console.page("/api/v1/namespaces/lab/runs")).isEqualTo("{\"runs\":[]}");
        }
    }

    @Test
    void anotherGateway_showsTheRuns_alsoAfterItHasTakenOver() throws Exception {
        try (InProcessGateway owner = OperatedCluster.configure(
                        GatewayBuilder.in(dir.resolve("a")).onEtcd())
                .options(GatewayBuilder.NO_RATE_LIMITS)
                .start()) {
            runSeeds(owner);
            try (InProcessGateway other = OperatedCluster.configure(
                            GatewayBuilder.in(dir.resolve("b")).onEtcd().certs(owner.certs()))
                    .start()) {
                await().atMost(WAIT).untilAsserted(() -> assertRuns(other));
                owner.shutDown();
                assertRuns(other);
            }
        }
    }

    @Test
    void aKilledNode_isTheFirstCause_althoughItsPeerReportsBeforeItsDeathIsKnown() throws Exception {
        try (InProcessGateway gateway =
                        OperatedCluster.configure(GatewayBuilder.in(dir)).start();
                OperatedCluster cluster = new OperatedCluster(gateway, dir)) {
            for (int id = 1; id <= 2; id++) {
                NodeCalls.join(cluster.node(id), id, request -> request);
                NodeCalls.reportReady(cluster.node(id), id, 1);
            }
            var heartbeats = GatewayServiceGrpc.newBlockingV2Stub(
                            cluster.node(2).channel())
                    .withDeadlineAfter(WAIT)
                    .keepAlive();
            heartbeats.write(HeartbeatRequest.newBuilder()
                    .setNodeId(2)
                    .setIncarnation(102)
                    .build());
            heartbeats.read();
            heartbeats.cancel("killed", null);
            cluster.awaitNodes("suspected", 1);

            NodeCalls.leave(cluster.node(1), 1, request -> request.setFailure("ConnectionError"));
            NodeCalls.registerAsJoining(cluster.node(2), 2, 7);

            ConsoleHttp console = new ConsoleHttp(gateway);
            console.signIn("admin", gateway.consolePassword());
            assertThat(console.page("/api/v1/namespaces/" + cluster.name + "/runs"))
                    .contains("\"failed\"", "node 2 crashed and restarted");
        }
    }

    private static void assertRuns(InProcessGateway gateway) {
        assertThat(AdminCli.at(gateway).ok("status lab").out())
                .containsPattern(
                        "3 +seed-3 .* 3 +failed: node 2 reported a failure, \".*<b>diverged\"\\R4 +seed-4 .* 3 +finished\\R")
                .containsPattern("6 +seed-6 .* 3 +finished")
                .doesNotContain("seed-1");
    }

    private void runSeeds(InProcessGateway gateway) throws Exception {
        AdminCli.at(gateway).ok("namespace create lab --bootstrap-policy when-empty");
        String token = new EnrollingGateway(gateway).token("lab", 3).format();
        List<GatewayClient> clients = new ArrayList<>();
        try (Closer closer = Closer.create()) {
            for (int id = 1; id <= 3; id++) {
                GatewayClient client = GatewayClient.builder()
                        .enroll(token, dir.resolve("node-" + id))
                        .build();
                closer.register(client::close);
                clients.add(client);
            }
            for (int seed = 1; seed <= 6; seed++) {
                runSeed(clients, seed);
            }
        }
    }

    private static void runSeed(List<GatewayClient> clients, int seed) throws Exception {
        List<ClusterMember> members = new ArrayList<>();
        NodeDescription node = NodeDescription.of("10.0.0.1", 5000).run("seed-" + seed);
        for (GatewayClient client : clients) {
            ClusterMember member = client.join(node);
            member.reportReady(member.awaitStart(WAIT), WAIT);
            members.add(member);
        }
        if (seed == 3) {
            ClusterView view = members.get(1).awaitView(it -> it.nodes().containsKey(2), WAIT);
            HealthCalls.reportFailure(clients.get(1), view.nodes().get(2).incarnation(), "<b>diverged");
        }
        for (int step = 1; seed == 6 && step <= 3; step++) {
            Map<String, String> metadata = Map.of("step", Integer.toString(step));
            members.get(0).update(node.metadata(metadata));
            members.get(0).awaitView(view -> view.nodes().get(1).metadata().equals(metadata), WAIT);
        }
        members.forEach(ClusterMember::close);
    }
}
