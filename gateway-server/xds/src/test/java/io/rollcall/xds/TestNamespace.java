package io.rollcall.xds;

import io.rollcall.server.base.config.LeaseTiming;
import io.rollcall.server.base.identity.Incarnation;
import io.rollcall.server.base.identity.NodeId;
import io.rollcall.server.base.identity.Session;
import io.rollcall.server.registry.Bootstrap;
import io.rollcall.server.registry.Change;
import io.rollcall.server.registry.NamespaceState;
import io.rollcall.server.registry.Node;
import io.rollcall.server.registry.NodeDetails;
import io.rollcall.server.registry.NodeRole;
import io.rollcall.server.registry.NodeStatus;
import io.rollcall.server.registry.leader.LeaderRegister;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** A namespace that a test changes step by step. */
final class TestNamespace {
    static final String RAFT = "raft";

    private NamespaceState state = NamespaceState.empty(Instant.EPOCH);

    /** Adds an active node at {@code 10.0.0.<id>:5000} with the capability "raft". */
    TestNamespace join(int id) {
        return join(id, "10.0.0." + id, NodeStatus.ACTIVE, Map.of());
    }

    TestNamespace join(int id, String host, NodeStatus status, Map<String, String> metadata) {
        return join(id, new NodeDetails(host, 5000, List.of(RAFT), metadata), status);
    }

    TestNamespace join(int id, NodeDetails details, NodeStatus status) {
        Node node = new Node(
                session(id),
                details,
                status,
                Instant.EPOCH,
                1,
                Instant.EPOCH,
                state.revision() + 1,
                NodeRole.MEMBER,
                new LeaseTiming(30_000, 300_000));
        return apply(new Change.NodeChanged(node, Optional.empty()));
    }

    /** Adds or replaces a node like {@link #join(int)}, with the given role. */
    TestNamespace join(int id, NodeRole role) {
        NodeDetails details = new NodeDetails("10.0.0." + id, 5000, List.of(RAFT), Map.of());
        Node node = new Node(
                session(id),
                details,
                NodeStatus.ACTIVE,
                Instant.EPOCH,
                1,
                Instant.EPOCH,
                state.revision() + 1,
                role,
                new LeaseTiming(30_000, 300_000));
        return apply(new Change.NodeChanged(node, Optional.empty()));
    }

    TestNamespace setBootstrap(int id, boolean isConfirmed) {
        return apply(new Change.BootstrapChanged(
                state.revision() + 1, new Bootstrap(1, session(id), isConfirmed, false, null)));
    }

    TestNamespace setStatus(int id, NodeStatus status) {
        return join(id, state.node(NodeId.of(id)).orElseThrow().details(), status);
    }

    TestNamespace leave(int id) {
        return apply(new Change.NodeRemoved(state.revision() + 1, NodeId.of(id), Optional.empty()));
    }

    TestNamespace setLeader(int id) {
        long term = state.leader().term() + 1;
        return apply(new Change.LeaderChanged(
                state.revision() + 1, new LeaderRegister(term, NodeId.of(id), session(id), Instant.EPOCH, null)));
    }

    private TestNamespace apply(Change change) {
        state = change.applyTo(state);
        return this;
    }

    private static Session session(int id) {
        return new Session(NodeId.of(id), new Incarnation(id + 1, false));
    }

    NamespaceState state() {
        return state;
    }

    Resources resources() {
        return resources(EncodedEndpoints.MAX_SHARD_BYTES);
    }

    /** @param maxBytes the maximum size of one resource in bytes */
    Resources resources(int maxBytes) {
        return new Resources(state, new EncodingTime(() -> 0), maxBytes);
    }
}
