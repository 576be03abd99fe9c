package io.rollcall.server.admin.namespace;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class RingPositionsTest {

    @Test
    void removedNode_leavesAGap_andOthersKeepTheirPositions() {
        List<Integer> before = nodes(11, 12, 13, 14);
        List<Integer> after = nodes(11, 12, 14);
        assertThat(RingPositions.of(before).of(before.get(3), 3)).isEqualTo(3);
        assertThat(RingPositions.of(after).of(after.get(2), 2)).isEqualTo(3);
        assertThat(RingPositions.of(after).count()).isEqualTo(4);
    }

    @Test
    void largeNamespace_keepsPositions_whenNodesChangeAtEitherEnd() {
        List<Integer> before = nodes(IntStream.rangeClosed(10, 1_001).toArray());
        List<Integer> after = nodes(IntStream.rangeClosed(12, 1_003).toArray());
        assertThat(RingPositions.of(after)).isEqualTo(RingPositions.of(before));
    }

    @Test
    void nodeZero_hasTheFirstPosition() {
        List<Integer> small = nodes(0, 1, 3);
        assertThat(RingPositions.of(small).of(small.get(2), 2)).isEqualTo(3);

        List<Integer> large = nodes(IntStream.range(0, 32).toArray());
        assertThat(RingPositions.of(large).of(large.getFirst(), 0)).isZero();
        assertThat(RingPositions.of(large).count()).isEqualTo(32);
    }

    @Test
    void sparseIds_arePlacedConsecutively() {
        List<Integer> nodes = nodes(7, 4_000, Integer.MAX_VALUE);
        RingPositions places = RingPositions.of(nodes);
        assertThat(places).isEqualTo(new RingPositions(-1, 3));
        assertThat(places.of(nodes.get(2), 2)).isEqualTo(2);
    }

    private static List<Integer> nodes(int... ids) {
        return Arrays.stream(ids).boxed().toList();
    }
}
