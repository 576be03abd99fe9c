package io.rollcall.server.api.registry;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.devcerts.testing.TestClock;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.base.identity.NodeId;
import io.rollcall.server.registry.NamespaceState;
import io.rollcall.server.registry.NodeQuery;
import io.rollcall.server.registry.NodeStatus;
import io.rollcall.server.registry.liveness.Leases;
import io.rollcall.server.testing.TestTicker;
import io.rollcall.v1.GetNodesResponse;
import java.io.IOException;
import java.time.Instant;
import java.util.EnumSet;
import java.util.Set;

/**
 * A test helper that verifies that the cached encoding of a node list is never stale. For each state passed to
 * {@link #check}, the helper compares the list built from cached encodings with newly built protobuf messages.
 */
public final class EncodedLists {
    private static final NamespaceName ALPHA = new NamespaceName("alpha");
    private static final NodeQuery ALL = new NodeQuery(EnumSet.allOf(NodeStatus.class), Set.of(), NodeId.NONE);

    private final TestTicker ticker = new TestTicker();
    private final RegistryMessages messages = new RegistryMessages(new Leases(ticker), new TestClock(Instant.EPOCH));
    private final NodeLists lists = new NodeLists(messages, ticker);

    public void check(NamespaceState state) throws IOException {
        EncodedEntries entries =
                lists.entries(GetNodesResponse.NODES_FIELD_NUMBER, ALPHA, ALL.find(state, NodeId.NONE, Long.MAX_VALUE));
        GetNodesResponse listed =
                GetNodesResponse.parseFrom(EncodedReply.of(GetNodesResponse.getDefaultInstance(), entries));
        assertThat(listed.getNodesList())
                .as("the encoded list")
                .isEqualTo(state.nodes().values().stream()
                        .map(node -> messages.node(ALPHA, node))
                        .toList());
    }
}
