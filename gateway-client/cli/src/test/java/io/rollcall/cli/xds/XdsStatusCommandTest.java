package io.rollcall.cli.xds;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.client.Node;
import io.rollcall.client.NodeStatus;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The gateway's xDS server excludes some nodes from the list that it publishes. Checks that {@code rollcall xds status}
 * reports the same nodes as excluded, for the same reasons.
 */
class XdsStatusCommandTest {
    private static Node node(int id, String host, NodeStatus status) {
        return new Node(
                id,
                host,
                5000,
                List.of(),
                Map.of(),
                status,
                Instant.EPOCH,
                Instant.EPOCH,
                1,
                1,
                1,
                false,
                false,
                true,
                Optional.empty(),
                Optional.empty());
    }

    /**
     * Only one node per address is published. If an active node and a suspected node share an address, the suspected
     * node must be excluded.
     */
    @Test
    void nodesWithAHostNameOrADuplicateAddress_areExcluded() {
        Node suspected = node(1, "10.0.0.1", NodeStatus.SUSPECTED);
        Node duplicate = node(2, "10.0.0.1", NodeStatus.ACTIVE);
        Node named = node(3, "node-3.example", NodeStatus.ACTIVE);
        Node other = node(4, "fd00::4", NodeStatus.SUSPECTED);
        assertThat(XdsStatusCommand.findExcluded(List.of(suspected, duplicate, named, other)))
                .containsOnly(
                        Map.entry(suspected, "has the same address as node 2"),
                        Map.entry(named, "registered without an IP address"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aJoiningOrUnreadyNode_isExcluded_andLeavesItsAddressToAnother(boolean joining) {
        Node notReady = new Node(
                1,
                "10.0.0.1",
                5000,
                List.of(),
                Map.of(),
                NodeStatus.ACTIVE,
                Instant.EPOCH,
                Instant.EPOCH,
                1,
                1,
                1,
                joining,
                !joining,
                true,
                Optional.empty(),
                Optional.empty());

        assertThat(XdsStatusCommand.findExcluded(List.of(notReady, node(2, "10.0.0.1", NodeStatus.ACTIVE))))
                .containsOnly(Map.entry(notReady, "not ready"));
    }
}
