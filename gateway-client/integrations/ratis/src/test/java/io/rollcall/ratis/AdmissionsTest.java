package io.rollcall.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.client.Node;
import io.rollcall.client.NodeDescription;
import io.rollcall.client.NodeStatus;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.junit.jupiter.api.Test;

class AdmissionsTest {
    private static final RaftPeer ONE = peer("n1-0000000a");
    private static final RaftPeer TWELVE = peer("n12-0000000a");
    private static final RaftGroup GROUP = RaftGroup.valueOf(Peers.groupId("alpha", 1), ONE, TWELVE);

    @Test
    void onlyAnActiveNodeOfTheEpochThatRequestsIt_isAdded() {
        Node waiting = node(6, "n6-0000000a", true, NodeStatus.ACTIVE, 1);
        List<Node> nodes = List.of(
                node(1, "n1-0000000a", true, NodeStatus.ACTIVE, 1), // It is already configured.
                node(2, "n2-0000000a", false, NodeStatus.ACTIVE, 1), // It has the log of another group.
                node(3, "n3-0000000a", true, NodeStatus.SUSPECTED, 1),
                node(4, "n4-0000000a", true, NodeStatus.ACTIVE, 2),
                node(5, "n1-0000000b", true, NodeStatus.ACTIVE, 1), // It claims to be a peer of node 1.
                waiting);

        assertThat(new Admissions().next(Peers.among(nodes, 1), GROUP)).contains(waiting);
    }

    @Test
    void aNewPeer_replacesOnlyThePeerOfTheSameNode() {
        RaftPeer replacement = peer("n1-0000000b");

        assertThat(Admissions.replace(GROUP, 1, List.of(replacement)).getServersInNewConf())
                .containsExactlyInAnyOrder(replacement, TWELVE);
    }

    private static RaftPeer peer(String id) {
        return Peers.of(RaftPeerId.valueOf(id), "10.0.0.1:6000");
    }

    private static Node node(int id, String peerId, boolean wantsAdmission, NodeStatus status, long epoch) {
        NodeDescription node =
                Peers.describe(NodeDescription.of("10.0.0.1", 6000), RaftPeerId.valueOf(peerId), wantsAdmission);
        return new Node(
                id,
                node.host(),
                node.port(),
                node.capabilities(),
                node.metadata(),
                status,
                Instant.EPOCH,
                Instant.EPOCH,
                1,
                1,
                epoch,
                true,
                false,
                true,
                Optional.empty(),
                Optional.empty());
    }
}
