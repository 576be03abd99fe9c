package io.rollcall.server.registry;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.server.base.config.TestSettings;
import io.rollcall.server.base.identity.NodeId;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the immutable {@link NodeMap}, partly by comparing its behavior with that of the JDK's {@link TreeMap}. */
class NodeMapTest {
    private static Node node(int id, long revision) {
        return new Node(
                SynchronousNamespace.session(id, id + 1),
                new NodeDetails("10.0.0.1", 5000, List.of(), Map.of()),
                NodeStatus.ACTIVE,
                Instant.EPOCH,
                1,
                Instant.EPOCH,
                revision,
                NodeRole.MEMBER,
                TestSettings.TIMING);
    }

    /**
     * An earlier version of the immutable map, paired with its expected nodes. Later updates must not change this
     * version.
     */
    private record Version(NodeMap map, List<Node> nodes) {
        void check() {
            assertThat(map.values()).containsExactlyElementsOf(nodes);
            assertThat(map.size()).isEqualTo(nodes.size());
            assertThat(map.values().size()).isEqualTo(nodes.size());
            assertThat(map.isEmpty()).isEqualTo(nodes.isEmpty());
            assertThat(map.leaves()).allSatisfy(leaf -> assertThat(leaf.size()).isBetween(1, NodeMap.Leaf.MAX_SIZE));
        }
    }

    @Test
    void behavesLikeATreeMap_andOldVersionsNeverChange() {
        Random random = new Random(7);
        TreeMap<Integer, Node> model = new TreeMap<>();
        NodeMap map = NodeMap.empty();
        List<Version> versions = new ArrayList<>();
        for (int step = 0; step < 20_000; step++) {
            int id = random.nextInt(step < 10_000 ? 1_000 : 200);
            boolean isRemoved = random.nextInt(step < 10_000 ? 4 : 2) == 0;
            if (isRemoved) {
                model.remove(id);
                map = map.minus(NodeId.of(id));
            } else {
                Node node = node(id, step + 1);
                model.put(id, node);
                map = map.plus(node);
            }
            assertThat(map.get(NodeId.of(id))).isSameAs(model.get(id));
            if (step % 500 == 0) {
                versions.add(new Version(map, List.copyOf(model.values())));
                assertThat(map.leavesAfter(id).stream()
                                .flatMap(leaf -> IntStream.range(leaf.firstAfter(id), leaf.size())
                                        .mapToObj(leaf::get)))
                        .containsExactlyElementsOf(model.tailMap(id, false).values());
            }
        }
        versions.forEach(Version::check);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 63, 64, 65, 200})
    void aBulkLoadedMap_findsEveryNode_andAcceptsInsertsBetweenThem(int count) {
        List<Node> even =
                IntStream.rangeClosed(1, count).mapToObj(i -> node(2 * i, 1)).toList();
        NodeMap map = NodeMap.of(even);
        new Version(map, even).check();
        for (Node node : even) {
            assertThat(map.get(node.id())).isSameAs(node);
            map = map.plus(node(node.id().value() - 1, 1));
        }
        new Version(
                        map,
                        IntStream.rangeClosed(1, 2 * count)
                                .mapToObj(id -> node(id, 1))
                                .toList())
                .check();
    }

    @Test
    void ascendingInserts_fillTheLeaves() {
        NodeMap map = NodeMap.empty();
        for (int id = 1; id <= 10 * NodeMap.Leaf.MAX_SIZE; id++) {
            map = map.plus(node(id, id));
        }
        assertThat(map.leaves()).hasSize(10);
    }

    @Test
    void mapsWithTheSameNodes_areEqual_regardlessOfInsertionOrder() {
        NodeMap up = NodeMap.empty();
        NodeMap down = NodeMap.empty();
        for (int id = 1; id <= 200; id++) {
            up = up.plus(node(id, 1));
            down = down.plus(node(201 - id, 1));
        }
        assertThat(up).isEqualTo(down).hasSameHashCodeAs(down);
        assertThat(up.plus(node(7, 2))).isNotEqualTo(down);
        assertThat(up.minus(NodeId.of(7))).isNotEqualTo(down);
    }

    @Test
    void aLeafsCachedValue_isInheritedOnlyByItsReplacement() {
        NodeMap before = NodeMap.empty();
        for (int id = 1; id <= 3 * NodeMap.Leaf.MAX_SIZE; id++) {
            before = before.plus(node(id, id));
        }
        before.leaves()
                .forEach(leaf -> leaf.<String>derived(_ -> "from " + leaf.get(0).id()));
        NodeMap after = before.plus(node(70, 1_000));
        List<String> found = new ArrayList<>();
        after.leaves()
                .forEach(leaf -> leaf.<String>derived(cached -> {
                    found.add(cached);
                    return cached;
                }));
        assertThat(found).containsExactly("from 1", "from 65", "from 129");
    }

    @Test
    void firstAfter_worksForPresentAndAbsentIds() {
        NodeMap map = NodeMap.empty().plus(node(2, 1)).plus(node(4, 2));
        NodeMap.Leaf leaf = map.leaves().iterator().next();
        assertThat(List.of(
                        leaf.firstAfter(0),
                        leaf.firstAfter(1),
                        leaf.firstAfter(2),
                        leaf.firstAfter(3),
                        leaf.firstAfter(4)))
                .containsExactly(0, 0, 1, 1, 2);
    }
}
