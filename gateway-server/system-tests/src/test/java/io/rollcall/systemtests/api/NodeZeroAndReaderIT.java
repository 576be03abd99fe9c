package io.rollcall.systemtests.api;

import static io.rollcall.systemtests.harness.NodeCalls.register;
import static io.rollcall.systemtests.harness.NodeCalls.stub;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.rollcall.devcerts.DevNamespace;
import io.rollcall.systemtests.harness.AuditLines;
import io.rollcall.systemtests.harness.ConsoleHttp;
import io.rollcall.systemtests.harness.GatewayExtension;
import io.rollcall.systemtests.harness.InProcessGateway;
import io.rollcall.systemtests.harness.MemberChannel;
import io.rollcall.systemtests.harness.NodeCalls;
import io.rollcall.v1.GetNodesRequest;
import io.rollcall.v1.GetNodesResponse;
import io.rollcall.v1.GetStatsRequest;
import io.rollcall.v1.NodeInfo;
import io.rollcall.v1.RemoveNodeRequest;
import io.rollcall.v1.WatchNodesRequest;
import io.rollcall.v1.WatchSnapshot;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A reader observes a namespace in which node 0 is the bootstrap node and the leader, and node 1 has joined. */
@Tag("etcd")
class NodeZeroAndReaderIT {
    @RegisterExtension
    static final GatewayExtension EXTENSION = GatewayExtension.with("--node-timeout", "1d", "--suspect-after", "1d");

    private static InProcessGateway gateway;
    private static DevNamespace alpha;
    private static MemberChannel reader;
    private static ConsoleHttp console;

    @BeforeAll
    static void start() throws Exception {
        gateway = EXTENSION.gateway();
        alpha = gateway.certs().namespace("alpha");
        for (int id : List.of(0, 1)) {
            try (MemberChannel node = new MemberChannel(gateway, alpha.mint(alpha.nodeSpec(id)))) {
                assertThat(register(node, id, 7).getNodesCount()).isEqualTo(id);
            }
        }
        reader = new MemberChannel(gateway, alpha.reader());
        console = new ConsoleHttp(gateway);
        console.signIn("admin", gateway.consolePassword());
    }

    @AfterAll
    static void stop() throws InterruptedException {
        reader.close();
    }

    private static List<Integer> listed(GetNodesRequest.Builder request) {
        return stub(reader).getNodes(request.build()).getNodesList().stream()
                .map(NodeInfo::getNodeId)
                .toList();
    }

    @Test
    void onlyTheNewerField_excludesNodeZero() {
        assertThat(listed(GetNodesRequest.newBuilder().setRequestingNodeId(0))).containsExactly(0, 1);
        assertThat(listed(GetNodesRequest.newBuilder().setExcludedNodeId(0))).containsExactly(1);
        assertThatThrownBy(() ->
                        listed(GetNodesRequest.newBuilder().setExcludedNodeId(0).setRequestingNodeId(1)))
                .hasMessageStartingWith("INVALID_ARGUMENT: excluded_node_id: 0");
    }

    @Test
    void aPage_canEndAtNodeZero() {
        GetNodesResponse first = stub(reader)
                .getNodes(GetNodesRequest.newBuilder().setPageSize(1).build());

        assertThat(first.getNodesList()).extracting(NodeInfo::getNodeId).containsExactly(0);
        assertThat(listed(GetNodesRequest.newBuilder().setPageToken(first.getNextPageToken())))
                .containsExactly(1);
    }

    @Test
    void leaderZero_isDistinctFromNoLeader() throws Exception {
        WatchSnapshot led = snapshot(reader);
        assertThat(led.getNodesList()).extracting(NodeInfo::getNodeId).containsExactly(0, 1);
        assertThat(led.getLeader().hasLeaderId()).isTrue();
        assertThat(led.getBootstrap().hasBootstrapNodeId()).isTrue();
        assertThat(stub(reader).getStats(GetStatsRequest.getDefaultInstance()).hasLeaderNodeId())
                .isTrue();

        try (MemberChannel beta =
                new MemberChannel(gateway, gateway.certs().namespace("beta").reader())) {
            WatchSnapshot empty = snapshot(beta);
            assertThat(empty.getLeader().hasLeaderId()).isFalse();
            assertThat(empty.getBootstrap().hasBootstrapNodeId()).isFalse();
            assertThat(stub(beta).getStats(GetStatsRequest.getDefaultInstance()).hasLeaderNodeId())
                    .isFalse();
        }
        assertThat(ConsoleHttp.scrape(gateway))
                .contains("rollcall_leader_id{namespace=\"alpha\"} 0", "rollcall_leader_id{namespace=\"beta\"} -1");
    }

    private static WatchSnapshot snapshot(MemberChannel channel) {
        return stub(channel)
                .watchNodes(WatchNodesRequest.getDefaultInstance())
                .next()
                .getSnapshot();
    }

    @Test
    void anOperator_cannotRemoveNodeZeroByAccident() throws Exception {
        RemoveNodeRequest inconsistent =
                RemoveNodeRequest.newBuilder().setExplicitNodeId(1).build();
        try (MemberChannel operator = new MemberChannel(gateway, alpha.operator())) {
            assertThatThrownBy(() -> stub(operator).removeNode(RemoveNodeRequest.getDefaultInstance()))
                    .hasMessageStartingWith("INVALID_ARGUMENT: node_id: not set");
            assertThatThrownBy(() -> stub(operator).removeNode(inconsistent))
                    .hasMessageStartingWith("INVALID_ARGUMENT: explicit_node_id: 1");
        }
        assertThat(NodeCalls.listed(reader)).containsExactly(0, 1);
    }

    @Test
    void aReader_discoversNodeZero_throughXds() throws Exception {
        try (AdsClient xds = new AdsClient(gateway, alpha.reader())) {
            assertThat(xds.subscribe(AdsClient.ENDPOINTS, "all")
                            .next()
                            .getResources(0)
                            .getValue()
                            .toStringUtf8())
                    .contains("10.0.0.0");
        }
    }

    @Test
    void theConsoleAndTheAuditLog_showNodeZero() throws Exception {
        assertThat(console.page("/namespaces/alpha/nodes/0")).contains("10.0.0.0:5000");
        assertThat(console.page("/events?namespace=alpha&node=0"))
                .contains("node 0")
                .doesNotContain("node 1");
        new AuditLines(gateway.dataDir())
                .await("change", record -> record.at("/changes/0/node").asInt(-1) == 0);
    }

    @Test
    void aReader_appearsOnTheSecurityPage_andCanBeBlocked() throws Exception {
        var stolen = alpha.mint(alpha.readerSpec("stolen"));
        String serial = stolen.credential().certificate().getSerialNumber().toString(16);
        try (MemberChannel channel = new MemberChannel(gateway, stolen)) {
            assertThatThrownBy(() -> register(channel, 0, 8)).hasMessageStartingWith("PERMISSION_DENIED");
            await().untilAsserted(() -> assertThat(console.page("/security")).contains("alpha/reader/stolen"));

            console.submit(
                    "/certificates/block",
                    Map.of("member", "alpha/reader/stolen", "serial", serial, "reason", "a test"));

            await().untilAsserted(() -> assertThatThrownBy(() -> NodeCalls.listed(channel))
                    .hasMessageMatching("(?s)(UNAUTHENTICATED|UNAVAILABLE).*"));
        }
        assertThat(NodeCalls.listed(reader)).containsExactly(0, 1);
    }
}
