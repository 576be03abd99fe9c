package io.rollcall.server.admin.view;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rollcall.protocol.NodeState;
import io.rollcall.server.admin.view.NodeCells.Cell;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class NodeCellsTest {
    @Test
    void eachNodeHasACell() {
        assertThat(describe(cells(1)))
                .containsExactly("1 READY", "2 READY leader", "3 FAILED", "9 SUSPECTED", "10 READY");
    }

    @Test
    void sharedCell_showsTheWorstState_andTheLeader() {
        assertThat(describe(cells(2))).containsExactly("1 READY leader", "3 FAILED", "10 READY");
        assertThat(describe(cells(100))).containsExactly("1 FAILED leader");
    }

    @Test
    void emptyCells_areNeverCreated() {
        assertThat(NodeCells.of(Stream.empty(), 1).size()).isZero();
        assertThatThrownBy(() -> cells(0)).hasMessage("nodes per cell: 0 (expected: 1 or more)");
    }

    private static NodeCells cells(int nodesPerCell) {
        return NodeCells.of(
                Stream.of(
                        new Cell(1, NodeState.READY, false),
                        new Cell(2, NodeState.READY, true),
                        new Cell(3, NodeState.FAILED, false),
                        new Cell(9, NodeState.SUSPECTED, false),
                        new Cell(10, NodeState.READY, false)),
                nodesPerCell);
    }

    private static List<String> describe(NodeCells cells) {
        return cells.cells().stream()
                .map(cell -> cell.firstId() + " " + cell.state() + (cell.hasLeader() ? " leader" : ""))
                .toList();
    }
}
