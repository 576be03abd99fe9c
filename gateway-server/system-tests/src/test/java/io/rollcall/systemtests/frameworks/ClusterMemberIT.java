package io.rollcall.systemtests.frameworks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.rollcall.client.ClusterMember;
import io.rollcall.client.ClusterStart;
import io.rollcall.client.EpochEndedException;
import io.rollcall.client.EpochFile;
import io.rollcall.client.GatewayClient;
import io.rollcall.client.Leadership;
import io.rollcall.client.Node;
import io.rollcall.client.NodeDescription;
import io.rollcall.client.SessionListener;
import io.rollcall.client.SessionState;
import io.rollcall.client.internal.session.HealthCalls;
import io.rollcall.devcerts.DevNamespace;
import io.rollcall.systemtests.harness.DiscoveryNode;
import io.rollcall.systemtests.harness.GatewayExtension;
import io.rollcall.systemtests.harness.JvmSetup;
import io.rollcall.systemtests.harness.MemberChannel;
import io.rollcall.systemtests.harness.NodeCalls;
import io.rollcall.v1.GatewayServiceGrpc.GatewayServiceBlockingStub;
import io.rollcall.v1.UpdateLeaderRequest;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@link ClusterMember} against a real gateway. Every test has its own namespace. */
class ClusterMemberIT {
    private static final Duration TIMEOUT = JvmSetup.TIMEOUT;
    private static final Duration BRIEFLY = Duration.ofMillis(100);

    @RegisterExtension
    static final GatewayExtension GATEWAY = GatewayExtension.with("--heartbeat-interval=200ms", "--suspect-after=1m");

    private final DevNamespace namespace = GATEWAY.newNamespace(3);
    private final List<GatewayClient> clients = new ArrayList<>();

    @TempDir
    private Path disks;

    @AfterEach
    void closeClients() {
        clients.forEach(GatewayClient::close);
    }

    @Test
    void b3_joinersWaitUntilTheBootstrapNodeIsReady() throws Exception {
        ClusterMember first = inMemory(1);
        ClusterStart bootstrap = first.awaitStart(TIMEOUT);
        ClusterMember second = inMemory(2);
        await().until(() -> second.view().flatMap(view -> view.find(2)).isPresent());

        assertThat(bootstrap.bootstrap()).isTrue();
        assertThatThrownBy(() -> second.awaitStart(BRIEFLY))
                .isInstanceOf(TimeoutException.class)
                .hasMessage("node 2 is still waiting for node 1 to bootstrap the cluster");

        first.reportReady(bootstrap, TIMEOUT);

        assertThat(second.awaitStart(TIMEOUT).members()).extracting(Node::id).containsExactly(1);
    }

    @Test
    void b3_aBootstrapNodeThatStoppedBeforeItWasReady_mustDiscardItsStorage() throws Exception {
        ClusterMember first = onDisk(1);
        first.awaitStart(TIMEOUT);
        ClusterMember second = onDisk(2);
        first.close();
        ClusterStart takeover = second.awaitStart(TIMEOUT);
        second.reportReady(takeover, TIMEOUT);

        ClusterMember restarted = onDisk(1);
        ClusterStart restart = restarted.awaitStart(Duration.ZERO);

        assertThat(takeover).isEqualTo(new ClusterStart(2, true, false, List.of()));
        assertThat(restart).isEqualTo(new ClusterStart(1, true, true, List.of()));
        assertThatThrownBy(() -> restarted.reportReady(restart, TIMEOUT))
                .isInstanceOfSatisfying(
                        EpochEndedException.class,
                        e -> assertThat(e.hasBeenReady()).isFalse());
    }

    @Test
    void b7_afterAClaimOfTheHighestEpoch_membersOfTheNextEpochCanRestart() throws Exception {
        long highest = 1L << 52;
        NodeDescription node = NodeDescription.of("10.0.0.1", 5000);
        GatewayClient member = client(namespace.nodeDirectory(1));
        assertThatThrownBy(() -> new DiscoveryNode(member).joinCluster(node.memberOfEpoch(highest + 1)))
                .hasMessageContaining("expected: 0 to " + highest);
        new DiscoveryNode(member).joinCluster(node.memberOfEpoch(highest)).close();
        client(namespace.operatorDirectory()).resetBootstrap("test", true, 1L << 52);

        assertThatThrownBy(() -> new DiscoveryNode(member).joinCluster(node.memberOfEpoch(highest + 2)))
                .hasMessageContaining("member_of_epoch: " + (highest + 2));
        new DiscoveryNode(member).joinCluster(node.memberOfEpoch(highest + 1)).close();
        assertThat(member.stats().revision().epoch()).isEqualTo(highest + 1);
    }

    @Test
    void b7_aMemberOfAnEndedEpoch_stopsAndIsNoLongerListed() throws Exception {
        ClusterMember member = onDisk(1);
        member.reportReady(member.awaitStart(TIMEOUT), TIMEOUT);
        GatewayClient operator = client(namespace.operatorDirectory());

        operator.resetBootstrap("test", true, operator.stats().revision().epoch());

        await().until(() -> member.state() == SessionState.EPOCH_ENDED);
        assertThat(operator.nodes().nodes()).isEmpty();
        ClusterMember restarted = onDisk(1);
        await().until(() -> restarted.state() == SessionState.EPOCH_ENDED);
        assertThatThrownBy(() -> restarted.awaitStart(TIMEOUT))
                .isInstanceOfSatisfying(
                        EpochEndedException.class,
                        e -> assertThat(e.hasBeenReady()).isTrue());
        assertThat(EpochFile.in(disks.resolve("1")).epoch()).hasValue(1);
    }

    @Test
    void l5_twoMembersThatKeepReportingThemselves_areAConflictUntilOneStops() throws Exception {
        ClusterMember first = inMemory(1);
        first.reportLeader(1, OptionalLong.empty());
        first.reportReady(first.awaitStart(TIMEOUT), TIMEOUT);
        ClusterMember second = inMemory(2);
        second.reportReady(second.awaitStart(TIMEOUT), TIMEOUT);
        GatewayClient reader = clients.getFirst();

        second.reportLeader(2, OptionalLong.empty());
        await().until(() -> reader.leader().conflict().isPresent());
        first.clearLeaderReport();

        await().untilAsserted(() -> {
            Leadership leadership = reader.leader();
            assertThat(leadership.conflict()).isEmpty();
            assertThat(leadership.leader().map(Node::id)).contains(2);
        });
    }

    @Test
    void l3_aLeaderThatStepsDown_withdrawsItsRecord_andCorrectsDelayedRequests() throws Exception {
        ClusterMember member = inMemory(1);
        member.reportReady(member.awaitStart(TIMEOUT), TIMEOUT);
        GatewayClient reader = clients.getFirst();
        member.reportLeader(1, OptionalLong.of(7));
        Node leader = await().until(() -> reader.leader().leader(), Optional::isPresent)
                .orElseThrow();
        UpdateLeaderRequest.Builder delayed =
                UpdateLeaderRequest.newBuilder().setLeaderId(1).setTerm(7).setIncarnation(leader.incarnation());
        try (MemberChannel channel = new MemberChannel(GATEWAY.gateway(), namespace.node(1))) {
            GatewayServiceBlockingStub stub = NodeCalls.stub(channel);
            assertThat(stub.updateLeader(delayed.setWithdraw(true).build()).hasLeaderNodeId())
                    .isFalse();
            await().until(() -> reader.leader().leader().isPresent());

            member.clearLeaderReport();
            await().until(() -> reader.leader().leader().isEmpty());

            assertThat(stub.updateLeader(delayed.setWithdraw(false).build()).getLeaderNodeId())
                    .isEqualTo(1);
            await().until(() -> reader.leader().leader().isEmpty());
            assertThat(reader.leader().term()).isEqualTo(7);
        }
    }

    @Test
    void b9_anUnreadyMember_correctsADelayedReadyReport() throws Exception {
        ClusterMember member = inMemory(1);
        member.start(_ -> {});
        Callable<Node> listed = () -> clients.getFirst().nodes().find(1).orElseThrow();

        member.setReady(false);

        long incarnation = await().until(listed, Node::unready).incarnation();
        try (MemberChannel channel = new MemberChannel(GATEWAY.gateway(), namespace.node(1))) {
            NodeCalls.reportReady(channel, 1, incarnation, 1);
        }
        await().until(listed, Node::unready);
    }

    @Test
    void h1_aMemberWithADisk_isExpectedUntilItRetires() throws Exception {
        GatewayClient operator = client(namespace.operatorDirectory());
        ClusterMember first = onDisk(1);
        first.start(_ -> {});
        ClusterMember second = onDisk(2);
        second.start(_ -> {});

        second.retire();
        assertThat(HealthCalls.summary(operator))
                .containsEntry("health", "healthy")
                .containsEntry("expected", 1);
        first.close();
        assertThat(HealthCalls.summary(operator))
                .containsEntry("health", "down")
                .containsEntry("expected", 1);
    }

    private ClusterMember inMemory(int id) {
        return client(namespace.nodeDirectory(id))
                .join(NodeDescription.of("10.0.0." + id, 5000), new SessionListener() {});
    }

    private ClusterMember onDisk(int id) {
        EpochFile file = EpochFile.in(disks.resolve(Integer.toString(id)));
        return client(namespace.nodeDirectory(id))
                .join(NodeDescription.of("10.0.0." + id, 5000), file, new SessionListener() {});
    }

    private GatewayClient client(Path credentials) {
        Map<String, String> settings = Map.of(
                "credentials",
                credentials.toString(),
                "targets",
                GATEWAY.gateway().target());
        GatewayClient client = GatewayClient.builder().settings(settings::get).build();
        clients.add(client);
        return client;
    }
}
