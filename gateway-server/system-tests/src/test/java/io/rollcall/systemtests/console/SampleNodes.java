package io.rollcall.systemtests.console;

import io.rollcall.adminui.ConsoleBackend.NodeState;
import io.rollcall.adminui.ConsoleBackend.NodeView;
import io.rollcall.adminui.FakeBackend;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Lists of nodes for a {@link FakeBackend}. */
final class SampleNodes {
    private SampleNodes() {}

    /** Nodes with ids from {@code first}, which leads; the last ones have failed. */
    static List<NodeView> nodes(int first, int number, int failed) {
        List<NodeView> nodes = new ArrayList<>(number);
        nodes.add(FakeBackend.leader(first));
        for (int i = 1; i < number; i++) {
            boolean hasFailed = i >= number - failed;
            nodes.add(
                    hasFailed
                            ? FakeBackend.node(first + i, NodeState.FAILED, Duration.ofMinutes(5), Map.of())
                            : FakeBackend.node(first + i));
        }
        return nodes;
    }

    /** Returns nodes of which the fourth is the leader, multiples of 16 are suspected and multiples of 17 have failed. */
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
