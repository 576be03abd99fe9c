package io.rollcall.server.registry;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.server.base.identity.NodeId;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests which nodes a query returns and how many nodes it examines. */
class NodeQueryTest {
    private static NamespaceState nodes(List<String> capabilities, int count) {
        NamespaceState state = NamespaceState.empty(Instant.EPOCH);
        for (int id = 1; id <= count; id++) {
            Draft draft = new Draft(state);
            Registrations.command(id, id, new NodeDetails("10.0.0.1", 5000, capabilities, Map.of()))
                    .decide(draft);
            state = draft.state();
        }
        return state;
    }

    static Stream<Arguments> capabilities() {
        return Stream.of(
                Arguments.of(List.of("raft", "gossip"), Set.of("raft", "gossip"), true),
                Arguments.of(List.of("gossip", "x", "raft"), Set.of("raft", "gossip"), true),
                Arguments.of(List.of("raft", "raft"), Set.of("raft", "gossip"), false),
                Arguments.of(List.of("raft", "raft", "x"), Set.of("raft", "gossip", "x"), false),
                Arguments.of(List.of("raft"), Set.of("raft"), true),
                Arguments.of(List.of("raft"), Set.of("gossip"), false),
                Arguments.of(List.of(), Set.of("gossip"), false),
                Arguments.of(List.of(), Set.of(), true));
    }

    @ParameterizedTest
    @MethodSource("capabilities")
    void aNode_isListed_ifItHasAllCapabilities(List<String> nodeCapabilities, Set<String> required, boolean isListed) {
        assertThat(listed(new NodeQuery(Set.of(), required, NodeId.NONE)
                        .find(nodes(nodeCapabilities, 1), NodeId.NONE, 10)))
                .hasSize(isListed ? 1 : 0);
    }

    @Test
    void nonMatchingNodes_countAsExamined() {
        NodeQuery.Result none = new NodeQuery(Set.of(), Set.of("gossip", "x"), NodeId.NONE)
                .find(nodes(List.of("raft"), 50), NodeId.NONE, 10);
        assertThat(listed(none)).isEmpty();
        assertThat(none.examined()).isEqualTo(50);
    }

    @Test
    void aPage_examinesOneExtraNode_toDetectANextPage() {
        NodeQuery.Result page = NodeQuery.liveExcept(NodeId.NONE).find(nodes(List.of(), 50), 7, 10);
        assertThat(page.examined()).isEqualTo(11);
        assertThat(page.hasMore()).isTrue();
        assertThat(page.lastId()).isEqualTo(17);
        assertThat(listed(page))
                .extracting(node -> node.id().value())
                .containsExactly(8, 9, 10, 11, 12, 13, 14, 15, 16, 17);
    }

    @Test
    void aLimitOfZero_examinesNoNodes() {
        NodeQuery.Result none = NodeQuery.liveExcept(NodeId.NONE).find(nodes(List.of(), 50), NodeId.NONE, 0);
        assertThat(listed(none)).isEmpty();
        assertThat(none.examined()).isZero();
    }

    private static Stream<Node> listed(NodeQuery.Result result) {
        return result.ranges().stream()
                .flatMap(range -> IntStream.range(range.first(), range.end()).mapToObj(range.leaf()::get));
    }

    /** Returns a namespace state in which every seventh node has failed. */
    private static NamespaceState mixed(int count) {
        SynchronousNamespace alpha = new SynchronousNamespace();
        for (int id = 0; id < count; id++) {
            alpha.register(id, id + 1);
        }
        for (int id = 1; id < count; id += 7) {
            alpha.expire(id);
        }
        return alpha.state();
    }

    @Test
    void results_matchALinearScan() {
        for (NamespaceState state : List.of(mixed(0), mixed(1), mixed(64), mixed(300), nodes(List.of("raft"), 300))) {
            List<Node> all = new ArrayList<>(state.nodes().values());
            for (Set<NodeStatus> statuses : List.of(
                    Set.<NodeStatus>of(), Set.of(NodeStatus.FAILED), Set.of(NodeStatus.ACTIVE, NodeStatus.FAILED))) {
                for (Set<String> capabilities : List.of(Set.<String>of(), Set.of("raft"), Set.of("none"))) {
                    for (int except : List.of(NodeId.NONE, 0, 1, 64, 65, 200, 1_000)) {
                        check(state, all, new NodeQuery(statuses, capabilities, except));
                    }
                }
            }
        }
    }

    private static void check(NamespaceState state, List<Node> all, NodeQuery query) {
        for (int after : List.of(NodeId.NONE, 0, 1, 63, 64, 199, 300)) {
            List<Node> matching = all.stream()
                    .filter(node -> node.id().value() > after
                            && node.id().value() != query.exceptId()
                            && query.statuses().contains(node.status())
                            && node.details().capabilities().containsAll(query.capabilities()))
                    .toList();
            for (long limit : List.of(1L, 63L, 64L, 65L, 128L, 1_000L, Long.MAX_VALUE)) {
                List<Node> expected = matching.subList(0, (int) Math.min(limit, matching.size()));
                NodeQuery.Result found = query.find(state, after, limit);
                assertThat(listed(found)).isEqualTo(expected);
                assertThat(found.hasMore()).isEqualTo(matching.size() > limit);
                assertThat(found.lastId())
                        .isEqualTo(
                                expected.isEmpty()
                                        ? NodeId.NONE
                                        : expected.getLast().id().value());
                assertThat(found.examined()).isEqualTo(expectedExamined(all, matching, after, limit));
            }
        }
    }

    /**
     * Returns how many nodes a query should examine. A query stops at the first matching node that does not fit into
     * the page, or at the end of the node list.
     */
    private static int expectedExamined(List<Node> all, List<Node> matching, int after, long limit) {
        int last = matching.size() > limit ? matching.get((int) limit).id().value() : Integer.MAX_VALUE;
        return (int) all.stream()
                .filter(node -> node.id().value() > after && node.id().value() <= last)
                .count();
    }
}
