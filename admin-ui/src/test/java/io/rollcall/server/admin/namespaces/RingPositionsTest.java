package io.rollcall.server.admin.namespaces;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.server.admin.view.NodeReadiness;
import io.rollcall.server.admin.view.NodeView;
import io.rollcall.server.base.config.TestSettings;
import io.rollcall.server.base.identity.Incarnation;
import io.rollcall.server.base.identity.NodeId;
import io.rollcall.server.base.identity.Session;
import io.rollcall.server.registry.Node;
import io.rollcall.server.registry.NodeDetails;
import io.rollcall.server.registry.NodeRole;
import io.rollcall.server.registry.NodeStatus;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class RingPositionsTest {

    @Test
    void removedNode_leavesAGap_andOthersKeepTheirPositions() {
        List<NodeView> before = nodes(11, 12, 13, 14);
        List<NodeView> after = nodes(11, 12, 14);
        assertThat(RingPositions.of(before).of(before.get(3), 3)).isEqualTo(3);
        assertThat(RingPositions.of(after).of(after.get(2), 2)).isEqualTo(3);
        assertThat(RingPositions.of(after).count()).isEqualTo(4);
    }

    @Test
    void largeNamespace_keepsPositions_whenNodesChangeAtEitherEnd() {
        List<NodeView> before = nodes(IntStream.rangeClosed(10, 1_001).toArray());
        List<NodeView> after = nodes(IntStream.rangeClosed(12, 1_003).toArray());
        assertThat(RingPositions.of(after)).isEqualTo(RingPositions.of(before));
    }

    @Test
    void nodeZero_hasTheFirstPosition() {
        List<NodeView> small = nodes(0, 1, 3);
        assertThat(RingPositions.of(small).of(small.get(2), 2)).isEqualTo(3);

        List<NodeView> large = nodes(IntStream.range(0, 32).toArray());
        assertThat(RingPositions.of(large).of(large.get(0), 0)).isZero();
        assertThat(RingPositions.of(large).count()).isEqualTo(32);
    }

    @Test
    void sparseIds_arePlacedConsecutively() {
        List<NodeView> nodes = nodes(7, 4_000, Integer.MAX_VALUE);
        RingPositions places = RingPositions.of(nodes);
        assertThat(places).isEqualTo(new RingPositions(-1, 3));
        assertThat(places.of(nodes.get(2), 2)).isEqualTo(2);
    }

    private static List<NodeView> nodes(int... ids) {
        return Arrays.stream(ids)
                .mapToObj(id -> node(id, NodeStatus.ACTIVE, false))
                .toList();
    }

    private static NodeView node(int id, NodeStatus state, boolean leader) {
        NodeDetails details = new NodeDetails("10.0.0.1", 5_000, List.of(), Map.of());
        Node node = new Node(
                new Session(NodeId.of(id), new Incarnation(1, false)),
                details,
                state,
                Instant.EPOCH,
                1,
                Instant.EPOCH,
                id,
                NodeRole.MEMBER,
                TestSettings.TIMING);
        return new NodeView(
                node,
                leader,
                false,
                Instant.EPOCH,
                Duration.ZERO,
                Optional.empty(),
                Optional.empty(),
                NodeReadiness.READY_MEMBER);
    }
}
