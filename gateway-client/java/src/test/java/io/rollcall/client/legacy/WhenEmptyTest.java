package io.rollcall.client.legacy;

import static io.rollcall.client.Eventually.TIMEOUT;
import static io.rollcall.client.Eventually.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rollcall.client.ClusterMember;
import io.rollcall.client.GatewayClient;
import io.rollcall.client.GatewayException;
import io.rollcall.client.NodeDescription;
import io.rollcall.client.Registration;
import io.rollcall.client.SessionListener;
import io.rollcall.client.SessionState;
import io.rollcall.client.testing.FakeGateway;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests when a legacy node requests the next epoch (B4). {@code LegacyRunsIT} uses a real gateway. */
class WhenEmptyTest implements SessionListener {
    private static final NodeDescription NODE = NodeDescription.of("10.0.0.7", 5000);

    private final FakeGateway gateway = FakeGateway.start();
    private final GatewayClient client = gateway.client(7);
    private final GatewayClient other = gateway.client(8);
    private final List<Boolean> grants = new CopyOnWriteArrayList<>();

    private record RaftNode(ClusterMembership membership) implements GatewayDiscovery {}

    @Override
    public void registered(Registration registration) {
        grants.add(registration.bootstrap());
    }

    @BeforeEach
    void configure() {
        gateway.bootstrapWhenEmpty();
    }

    @AfterEach
    void close() {
        client.close();
        other.close();
        gateway.close();
    }

    @Test
    void b4_aWait_outlastsItsCalls_andRevealsTheGrantOnlyOnceTheNodeIsReady() throws Exception {
        ClusterMember old = other.join(NODE);
        old.start(_ -> {});
        old.setReady(false);
        old.awaitView(view -> view.bootstrapConfirmed() && view.readyMembers().isEmpty(), TIMEOUT);
        RaftNode node = new RaftNode(new ClusterMembership(client, Duration.ofMillis(50)));

        waitInTheBackground(node);
        node.leaveCluster();
        assertThat(gateway.isRegistered(7)).isFalse();
        assertThat(waitInTheBackground(node)).as("the session").isEqualTo(waitInTheBackground(node));
        assertThat(node.clusterNodes()).hasSize(1);
        old.close();
        await().until(() -> client.nodes().nodes().getFirst().epoch() == 2);
        assertThat(grants).isEmpty();

        DiscoverySession session = await().ignoreException(GatewayException.class)
                .until(() -> node.joinCluster(NODE, this), DiscoverySession::isBootstrap);
        assertThat(session.registration().epoch()).isEqualTo(2);
        assertThat(node.clusterNodes().getFirst().joining()).isFalse();
        assertThat(grants).containsExactly(true);
    }

    @Test
    void aRestartedNode_joinsASurvivingMember_atOnce() throws Exception {
        other.join(NODE).start(_ -> {});
        client.join(NODE).start(_ -> {});
        RaftNode node = new RaftNode(new ClusterMembership(client));

        assertThat(node.joinCluster(NODE).isBootstrap()).isFalse();
    }

    @Test
    void b10_aLegacyNode_belongsToTheUnnamedRun() throws Exception {
        other.join(NODE.run("seed-3")).start(_ -> {});
        RaftNode node = new RaftNode(new ClusterMembership(client, Duration.ofMillis(50)));

        assertThatThrownBy(() -> node.joinCluster(NODE.run("seed-3"))).hasMessageContaining("cannot name its run");
        await().untilAsserted(
                        () -> assertThatThrownBy(() -> node.joinCluster(NODE)).hasMessageContaining("run seed-3"));
        assertThat(node.clusterNodes()).hasSize(1);
    }

    private long waitInTheBackground(RaftNode node) {
        assertThatThrownBy(() -> node.joinCluster(NODE, this))
                .hasMessageContaining("node 7 is still waiting for")
                .matches(e -> e instanceof GatewayException failure && failure.isTransient());
        await().until(() -> gateway.isRegistered(7));
        return client.nodes().nodes().getFirst().incarnation();
    }

    @Test
    void b4_b7_aNodeThatHasJoined_staysInItsEpoch() {
        gateway.heartbeatInterval(Duration.ofMillis(20));
        RaftNode node = new RaftNode(new ClusterMembership(client));
        node.joinCluster(NODE, this);

        gateway.expire(7);
        await().until(() -> grants.size() == 2 && node.clusterLeader().isPresent());
        node.leaveCluster();
        DiscoverySession session = node.joinCluster(NODE, this);

        assertThat(grants).containsExactly(true, false, false);
        assertThat(session.registration().epoch()).isEqualTo(1);
        session.update(NODE.capabilities("raft"));
        gateway.reset();
        await().until(() -> session.state() == SessionState.EPOCH_ENDED);
        assertThatThrownBy(() -> node.joinCluster(NODE)).hasMessageContaining("EPOCH_ENDED");
    }
}
