package io.rollcall.systemtests.console;

import io.rollcall.server.admin.ConsoleBackend.NodeState;
import io.rollcall.server.admin.ConsoleBackend.NodeView;
import io.rollcall.server.admin.FakeBackend;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Creates lists of sample nodes with which tests populate a {@link FakeBackend}. */
final class SampleNodes {
    private SampleNodes() {}

    /**
     * Returns {@code count} nodes with consecutive ids, starting at {@code first}. The first node is the leader.
     * {@code failed} is the number of nodes at the end of the list that are marked as failed.
     */
    static List<NodeView> nodes(int first, int count, int failed) {
        List<NodeView> nodes = new ArrayList<>(count);
        nodes.add(FakeBackend.leader(first));
        for (int i = 1; i < count; i++) {
            boolean hasFailed = i >= count - failed;
            nodes.add(
                    hasFailed
                            ? FakeBackend.node(first + i, NodeState.FAILED, Duration.ofMinutes(5), Map.of())
                            : FakeBackend.node(first + i));
        }
        return nodes;
    }

    /**
     * Returns nodes in mixed states. A node is marked as failed if its ID is divisible by 17, and as suspected of
     * having failed if its ID is divisible by 16. The fourth node is the leader.
     */
    static List<NodeView> mixed(int first, int count) {
        List<NodeView> nodes = new ArrayList<>();
        for (int id = first; id < first + count; id++) {
            if (id % 17 == 0) {
                nodes.add(FakeBackend.node(id, NodeState.FAILED, Duration.ofSeconds(340), Map.of("zone", "south")));
            } else if (id % 16 == 0) {
                nodes.add(FakeBackend.node(
                        id,
                        NodeState.SUSPECTED,
                        Duration.ofMillis(12_400),
                        Map.of("zone", "north", "gpu", "a100", "image", "registry.example/train:2026.11.3-cuda")));
            } else {
                nodes.add(id == first + 3 ? FakeBackend.leader(id) : FakeBackend.node(id));
            }
        }
        return nodes;
    }
}
