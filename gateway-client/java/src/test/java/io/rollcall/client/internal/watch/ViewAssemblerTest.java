package io.rollcall.client.internal.watch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rollcall.client.ClusterView;
import io.rollcall.client.Node;
import io.rollcall.client.NodeStatus;
import io.rollcall.client.internal.connection.Replies;
import io.rollcall.v1.BootstrapState;
import io.rollcall.v1.LeaderState;
import io.rollcall.v1.NodeInfo;
import io.rollcall.v1.WatchChange;
import io.rollcall.v1.WatchChanges;
import io.rollcall.v1.WatchNodesResponse;
import io.rollcall.v1.WatchSnapshot;
import java.util.Collection;
import java.util.List;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ViewAssemblerTest {
    private static final int LEADER = 1;

    private int examinedNodes;
    private long revision;
    private final ViewAssembler assembler = new ViewAssembler(node -> {
        examinedNodes++;
        return node.run().isEmpty();
    });

    @Test
    void w1_eachView_matchesTheNodesOfItsRevision() {
        long seed = Long.getLong("rollcall.seed", System.nanoTime());
        System.out.println("seed " + seed);
        Random random = new Random(seed);
        SortedMap<Integer, NodeInfo> model = new TreeMap<>();
        for (int step = 0; step < 1_000; step++) {
            int id = random.nextInt(5);
            if (step % 50 == 0) {
                snapshot(model.values());
            } else if (random.nextInt(4) == 0) {
                model.remove(id);
                change(WatchChange.newBuilder().setRemovedNodeId(id));
            } else {
                model.put(id, randomNode(id, random));
                change(WatchChange.newBuilder().setNode(model.get(id)));
            }
            List<Node> all = model.values().stream().map(Replies::node).toList();
            assertLists(assembler.unfilteredView(), all);
            assertLists(
                    assembler.view(),
                    all.stream().filter(node -> node.run().isEmpty()).toList());
            assertThat(assembler.view().leaderId().isEmpty())
                    .isEqualTo(all.stream()
                            .anyMatch(node -> node.id() == LEADER
                                    && node.isLive()
                                    && node.run().isPresent()));
        }
    }

    @Test
    void aChange_examinesOneNode_andLeavesEarlierViewsUnchanged() {
        snapshot(IntStream.range(0, 100)
                .mapToObj(id -> NodeInfo.newBuilder().setNodeId(id).build())
                .toList());
        ClusterView before = assembler.view();
        examinedNodes = 0;

        change(WatchChange.newBuilder().setNode(NodeInfo.newBuilder().setNodeId(100)));

        assertThat(examinedNodes).isOne();
        assertThat(assembler.view().nodes())
                .hasSize(101)
                .isSameAs(assembler.view().nodes());
        assertThatThrownBy(() -> before.allNodes().remove(1)).isInstanceOf(UnsupportedOperationException.class);
        assertThat(before.allNodes()).hasSize(100);
    }

    @Test
    void w1_aMessageWithAGap_isNotAppliedInPart() {
        snapshot(List.of());
        WatchChanges.Builder changes = WatchChanges.newBuilder()
                .addChanges(WatchChange.newBuilder()
                        .setRevision(1)
                        .setLeader(LeaderState.newBuilder().setLeaderId(9)))
                .addChanges(WatchChange.newBuilder().setRevision(3));

        assertThatThrownBy(() -> assembler.apply(WatchNodesResponse.newBuilder()
                        .setRevision(3)
                        .setChanges(changes)
                        .build()))
                .isInstanceOf(ViewAssembler.GapException.class);

        change(WatchChange.newBuilder().setRemovedNodeId(7));
        assertThat(assembler.view().leaderId()).hasValue(LEADER);
    }

    private static void assertLists(ClusterView view, List<Node> all) {
        List<Node> live = all.stream().filter(Node::isLive).toList();
        List<Node> members = live.stream()
                .filter(node -> node.leaderEligible() && !node.joining())
                .toList();
        assertThat(List.copyOf(view.allNodes().values())).isEqualTo(all);
        assertThat(List.copyOf(view.nodes().values())).isEqualTo(live);
        assertThat(NodeMap.from(view.allNodes()).hasLiveMember()).isEqualTo(!members.isEmpty());
        assertThat(view.readyMembers())
                .isEqualTo(members.stream()
                        .filter(node -> node.status() == NodeStatus.ACTIVE && !node.unready() && node.epoch() == 1)
                        .toList());
    }

    private static NodeInfo randomNode(int id, Random random) {
        return NodeInfo.newBuilder()
                .setNodeId(id)
                .setStatus(List.of("active", "active", "suspected", "failed").get(random.nextInt(4)))
                .setEpoch(random.nextInt(2))
                .setJoining(random.nextInt(4) == 0)
                .setUnready(random.nextInt(4) == 0)
                .setLeaderIneligible(random.nextInt(4) == 0)
                .setRun(random.nextInt(4) == 0 ? "other" : "")
                .build();
    }

    private void snapshot(Collection<NodeInfo> nodes) {
        WatchSnapshot.Builder snapshot = WatchSnapshot.newBuilder()
                .addAllNodes(nodes)
                .setLeader(LeaderState.newBuilder().setLeaderId(LEADER))
                .setBootstrap(BootstrapState.newBuilder().setEpoch(1).setConfirmed(true))
                .setComplete(true);
        assembler.begin(false);
        assembler.apply(WatchNodesResponse.newBuilder()
                .setRevision(revision)
                .setSnapshot(snapshot)
                .build());
    }

    private void change(WatchChange.Builder change) {
        revision++;
        WatchChanges.Builder changes = WatchChanges.newBuilder().addChanges(change.setRevision(revision));
        assembler.apply(WatchNodesResponse.newBuilder()
                .setRevision(revision)
                .setChanges(changes)
                .build());
    }
}
