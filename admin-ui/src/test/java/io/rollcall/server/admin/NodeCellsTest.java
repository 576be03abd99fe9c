package io.rollcall.server.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rollcall.server.admin.view.NodeCells;
import io.rollcall.server.registry.NodeStatus;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class NodeCellsTest {
    @Test
    void eachNodeHasACell() {
        assertThat(describe(cells(1)))
                .containsExactly("1 ACTIVE", "2 ACTIVE leader", "3 FAILED", "9 SUSPECTED", "10 ACTIVE");
    }

    @Test
    void sharedCell_showsTheWorstState_andTheLeader() {
        assertThat(describe(cells(2))).containsExactly("1 ACTIVE leader", "3 FAILED", "10 ACTIVE");
        assertThat(describe(cells(100))).containsExactly("1 FAILED leader");
    }

    @Test
    void emptyCells_areNeverCreated() {
        assertThat(new NodeCells.Builder(1, 0).build().size()).isZero();
        assertThatThrownBy(() -> new NodeCells.Builder(0, 5)).hasMessage("nodes per cell: 0 (expected: 1 or more)");
    }

    private static NodeCells cells(int nodesPerCell) {
        return new NodeCells.Builder(nodesPerCell, 5)
                .add(1, NodeStatus.ACTIVE, false)
                .add(2, NodeStatus.ACTIVE, true)
                .add(3, NodeStatus.FAILED, false)
                .add(9, NodeStatus.SUSPECTED, false)
                .add(10, NodeStatus.ACTIVE, false)
                .build();
    }

    private static List<String> describe(NodeCells cells) {
        List<String> descriptions = new ArrayList<>();
        for (int i = 0; i < cells.size(); i++) {
            descriptions.add(cells.firstId(i) + " " + cells.state(i) + (cells.hasLeader(i) ? " leader" : ""));
        }
        return descriptions;
    }
}
