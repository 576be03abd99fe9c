package io.rollcall.server.registry;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** Tests the status strings used in the protocol. */
class NodeStatusTest {
    @Test
    void eachStatus_hasItsWireName() {
        assertThat(NodeStatus.wireNames()).containsExactly("active", "suspected", "failed");
        for (NodeStatus status : NodeStatus.values()) {
            assertThat(NodeStatus.fromWireName(status.wireName())).contains(status);
        }
        assertThat(NodeStatus.fromWireName("gone")).isEmpty();
    }
}
