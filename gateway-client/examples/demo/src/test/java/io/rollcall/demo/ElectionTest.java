package io.rollcall.demo;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.client.Leadership;
import io.rollcall.client.Node;
import io.rollcall.client.NodeStatus;
import io.rollcall.client.Revision;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ElectionTest {

    private static final List<Node> THREE_NODES =
            List.of(node(1, NodeStatus.ACTIVE), node(2, NodeStatus.ACTIVE), node(3, NodeStatus.ACTIVE));

    private static Node node(int id, NodeStatus status) {
        return new Node(
                id, "127.0.0.1", 5000, List.of(), Map.of(), status, Instant.EPOCH, Instant.EPOCH, 1, 1, false, true);
    }

    private static Leadership noLeader(long term) {
        return new Leadership(Optional.empty(), term, Optional.empty(), new Revision("r", 1, 1), Duration.ZERO);
    }

    private static List<Integer> claimants(List<Node> live, long term) {
        return live.stream()
                .map(Node::id)
                .filter(id -> new Election(id).shouldClaim(noLeader(term), live, false))
                .toList();
    }

    @Test
    void withoutALeader_exactlyOneNodeClaimsTheTerm() {
        for (long term = 1; term < 50; term++) {
            assertThat(claimants(THREE_NODES, term)).as("term %d", term).hasSize(1);
        }
    }

    @Test
    void overManyTerms_everyNodeBecomesLeader() {
        assertThat(IntStream.range(1, 10)
                        .boxed()
                        .flatMap(term -> claimants(THREE_NODES, term).stream())
                        .distinct())
                .containsExactlyInAnyOrder(1, 2, 3);
    }

    @Test
    void aSuspectedNode_isNotTheSuccessor() {
        List<Node> live = List.of(node(1, NodeStatus.SUSPECTED), node(2, NodeStatus.ACTIVE));
        for (long term = 1; term < 10; term++) {
            assertThat(claimants(live, term)).containsExactly(2);
        }
    }

    @Test
    void theFirstTerm_goesToTheBootstrapNode_unlessItIsLost() {
        Election other = new Election(1);
        assertThat(new Election(3).shouldClaim(noLeader(0), THREE_NODES, true)).isTrue();
        for (int poll = 1; poll <= 20; poll++) {
            assertThat(other.shouldClaim(noLeader(0), THREE_NODES, false)).isFalse();
        }
        assertThat(other.shouldClaim(noLeader(0), THREE_NODES, false)).isTrue();
    }

    @Test
    void aBootstrapNodeRecordedAsLeader_claimsTheFirstTerm() {
        Leadership withoutTerm = new Leadership(
                Optional.of(node(2, NodeStatus.ACTIVE)), 0, Optional.empty(), new Revision("r", 1, 1), Duration.ZERO);
        assertThat(new Election(2).shouldClaim(withoutTerm, THREE_NODES, true)).isTrue();
        assertThat(new Election(1).shouldClaim(withoutTerm, THREE_NODES, false)).isFalse();
    }

    @Test
    void withALeader_noNodeClaimsATerm() {
        Leadership withLeader = new Leadership(
                Optional.of(node(2, NodeStatus.ACTIVE)), 4, Optional.empty(), new Revision("r", 1, 1), Duration.ZERO);
        for (int id = 1; id <= 3; id++) {
            assertThat(new Election(id).shouldClaim(withLeader, THREE_NODES, true))
                    .isFalse();
        }
    }
}
