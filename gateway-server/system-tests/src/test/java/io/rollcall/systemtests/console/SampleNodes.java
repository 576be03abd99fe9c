package io.rollcall.systemtests.console;

import io.rollcall.server.admin.TestNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Creates lists of sample nodes with which tests populate a gateway. */
final class SampleNodes {
    private SampleNodes() {}

    /**
     * Returns {@code count} nodes with consecutive ids, starting at {@code first}. The first node is the leader.
     * {@code failed} is the number of nodes at the end of the list that are marked as failed.
     */
    static List<TestNode> nodes(int first, int count, int failed) {
        List<TestNode> nodes = new ArrayList<>(count);
        nodes.add(TestNode.leader(first));
        for (int i = 1; i < count; i++) {
            boolean hasFailed = i >= count - failed;
            nodes.add(hasFailed ? TestNode.failed(first + i) : TestNode.node(first + i));
        }
        return nodes;
    }

    /**
     * Returns nodes in mixed states. A node is marked as failed if its ID is divisible by 17, and has long
     * metadata if its ID is divisible by 16. The fourth node is the leader.
     */
    static List<TestNode> mixed(int first, int count) {
        List<TestNode> nodes = new ArrayList<>();
        for (int id = first; id < first + count; id++) {
            if (id % 17 == 0) {
                nodes.add(TestNode.failed(id));
            } else if (id % 16 == 0) {
                nodes.add(TestNode.node(
                        id, Map.of("zone", "north", "gpu", "a100", "image", "registry.example/train:2026.11.3-cuda")));
            } else {
                nodes.add(id == first + 3 ? TestNode.leader(id) : TestNode.node(id));
            }
        }
        return nodes;
    }
}
