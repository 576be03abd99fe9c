package io.rollcall.systemtests.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.common.hash.Hashing;
import io.rollcall.cli.Main;
import io.rollcall.systemtests.harness.AdminCli;
import io.rollcall.systemtests.harness.ConsoleHttp;
import io.rollcall.systemtests.harness.GatewayBuilder;
import io.rollcall.systemtests.harness.InProcessGateway;
import io.rollcall.systemtests.harness.MemberChannel;
import io.rollcall.systemtests.harness.NodeCalls;
import io.rollcall.v1.ReportReadyRequest;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** Takes a cluster through each state in which a node waits, and checks that the API and the CLI explain it alike. */
@Tag("e2e")
class JoiningNodesIT {
    private static final String TOKEN = "rollcall_the-token-of-this-test";

    private InProcessGateway gateway;
    private ApiClient api;

    @Test
    void b3_l5_waitsAndConflicts_areExplained(@TempDir Path dir) throws Exception {
        String hash = Hashing.sha256().hashString(TOKEN, StandardCharsets.UTF_8).toString();
        try (InProcessGateway started = GatewayBuilder.in(dir)
                        .options(
                                "--admin-token-sha256",
                                hash,
                                "--heartbeat-interval=1m",
                                "--suspect-after=5m",
                                "--node-timeout=1d")
                        .start();
                MemberChannel one = NodeCalls.node(started, 1);
                MemberChannel two = NodeCalls.node(started, 2);
                MemberChannel three = NodeCalls.node(started, 3);
                MemberChannel client = NodeCalls.node(started, 4)) {
            gateway = started;
            api = new ApiClient(ConsoleHttp.client(gateway), gateway.consoleUrl(), TOKEN);
            NodeCalls.join(client, 4, request -> request.setJoining(false).setLeaderIneligible(true));
            NodeCalls.join(one, 1, UnaryOperator.identity());
            NodeCalls.join(two, 2, UnaryOperator.identity());
            NodeCalls.join(three, 3, request -> request.setJoining(false));
            NodeCalls.join(three, 3, request -> request.setJoining(false).putMetadata("round", "2"));
            assertWaits("creating_the_cluster", "waiting_for_the_bootstrap", "waiting_for_the_bootstrap", "");
            assertThat(cli("node", "list"))
                    .containsPattern("2 +- +joining .* waiting for the bootstrap")
                    .containsPattern("4 +ineligible +ready");
            assertThat(cli("status")).containsPattern("bootstrap policy +once");
            assertThat(api.ok("GET /namespaces/alpha").get("issues")).isEmpty();

            StringWriter watched = new StringWriter();
            CompletableFuture<Void> watch =
                    CompletableFuture.runAsync(() -> run(watched, "node", "watch", "--count=6"));
            await().untilAsserted(() -> assertThat(watched.toString()).containsPattern("node 1 joining at"));
            NodeCalls.reportReady(one, 1, 1);
            assertWaits("", "starting", "", "");
            assertLeaderMissing(false);
            await().untilAsserted(() -> assertThat(watched.toString()).containsPattern("node 1 ready at"));

            for (int round = 0; round < 2; round++) {
                NodeCalls.reportItself(one, 1);
                NodeCalls.reportItself(three, 3);
            }
            String conflict = "nodes 1 and 3 both keep reporting themselves as the leader";
            await().until(watch::isDone);
            watch.join();
            assertThat(List.of(cli("cluster", "leader"), watched.toString(), issues()))
                    .allMatch(text -> text.contains(conflict));

            gateway.elapse(Duration.ofMinutes(6));
            await().until(() ->
                    api.ok("GET /namespaces/alpha").at("/nodes/suspected").asInt() == 4
                            && !issues().contains(conflict));
            assertWaits("no_heartbeats", "no_heartbeats", "no_heartbeats", "no_heartbeats");
            assertThat(issues()).contains("4 nodes stopped sending heartbeats");
            resume(two, 2);
            resume(client, 4);
            assertWaits("no_heartbeats", "no_ready_member", "no_heartbeats", "");
            assertThat(issues()).contains("waiting for a ready member");
            assertThat(api.ok("GET /namespaces/alpha/nodes/3")
                            .at("/leader_claim/superseded")
                            .asBoolean())
                    .isTrue();

            resume(one, 1);
            NodeCalls.reportLeader(one, 1, 101, 7);
            assertLeaderMissing(false);
            NodeCalls.stub(one)
                    .reportReady(ReportReadyRequest.newBuilder()
                            .setNodeId(1)
                            .setIncarnation(101)
                            .setEpoch(1)
                            .setUnready(true)
                            .build());
            assertWaits("cannot_serve", "no_ready_member", "no_heartbeats", "");
            assertThat(api.ok("GET /namespaces/alpha/nodes/1").get("state").asString())
                    .isEqualTo("unready");

            api.ok("POST /namespaces/alpha/evict-nodes", "{'nodes': ['1'], 'reason': 'a test'}");
            resume(three, 3);
            assertLeaderMissing(true);
            api.ok("POST /namespaces/alpha/evict-nodes", "{'nodes': ['3'], 'reason': 'a test'}");
            assertWaits("no_ready_member", "");
            assertLeaderMissing(false); // Neither a waiting node nor a listed one needs a leader.
            assertThat(issues()).contains("when-empty").containsPattern("rollcall cluster reset \\S+ --force");
            assertThat(cli("status")).containsSubsequence("when-empty", "--force");

            api.ok("POST /namespaces/alpha/reset", "{'epoch': 1, 'force': true, 'reason': 'a test'}");
            assertWaits("earlier_epoch", "");
            assertThatThrownBy(() -> NodeCalls.join(two, 2, request -> request.setMemberOfEpoch(1)))
                    .hasMessageContaining("has ended");
            await().untilAsserted(() -> assertThat(api.ok("GET /audit").toString())
                    .contains(
                            "node 4 registered (not leader-eligible)",
                            "node 2 registered as joining",
                            "node 3 updated its registration",
                            "node 1 became ready",
                            "node 1 became unready",
                            "node 1 remained the leader when the conflict ended",
                            "RegisterNode request from node 2 was refused",
                            "keep any other node's data. If the new epoch is intended"));
        }
    }

    /** @param reasons the reason for each listed node, or an empty string if the node waits for nothing */
    private void assertWaits(String... reasons) throws Exception {
        List<String> fromApi = new ArrayList<>();
        for (JsonNode node : api.ok("GET /namespaces/alpha/nodes").get("nodes")) {
            fromApi.add(node.get("reason").asString());
        }
        assertThat(fromApi).containsExactly(reasons);
        assertThat(new AdminCli.Result(0, cli("node", "list", "--json"), "").json())
                .map(node -> node.get("reason").asString())
                .containsExactly(reasons);
    }

    private void resume(MemberChannel channel, int node) {
        NodeCalls.heartbeat(channel, node, node + 100);
        gateway.elapse(Duration.ofSeconds(1));
        await().untilAsserted(() -> assertThat(api.ok("GET /namespaces/alpha/nodes/" + node)
                        .get("state")
                        .asString())
                .isNotEqualTo("suspected"));
    }

    private void assertLeaderMissing(boolean isMissing) throws Exception {
        assertThat(issues().contains("no_leader")).as(issues()).isEqualTo(isMissing);
    }

    private String issues() throws Exception {
        return api.ok("GET /namespaces/alpha").get("issues").toString();
    }

    private String cli(String... arguments) {
        StringWriter output = new StringWriter();
        run(output, arguments);
        return output.toString();
    }

    private void run(StringWriter output, String... arguments) {
        List<String> all = new ArrayList<>(List.of(arguments));
        all.addAll(List.of(
                "--target",
                gateway.target(),
                "--timeout=60s",
                "--credentials",
                gateway.certs().dir().resolve("alpha/operator-admin").toString()));
        PrintWriter writer = new PrintWriter(output, true);
        assertThat(Main.run(writer, writer, all.toArray(String[]::new)))
                .as("%s", output)
                .isZero();
    }
}
