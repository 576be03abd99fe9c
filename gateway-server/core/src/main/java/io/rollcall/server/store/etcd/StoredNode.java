package io.rollcall.server.store.etcd;

import com.google.protobuf.ByteString;
import io.rollcall.server.namespace.NamespaceName;
import io.rollcall.server.namespace.NodeId;
import io.rollcall.server.registry.NamespaceState;
import io.rollcall.server.registry.Node;
import io.rollcall.server.registry.SessionEnd;
import io.rollcall.server.store.Row;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What is stored of a node. One value, since etcd's work grows with their number, and a new session changes both parts.
 *
 * @param node null: it is gone
 * @param ended how its sessions ended, the newest first
 */
record StoredNode(@Nullable Node node, List<SessionEnd> ended) {
    private static final Row<StoredNode> ROW = new Row<>("node", StoredNode.class);

    static StoredNode of(NamespaceState state, NodeId id) {
        return new StoredNode(
                state.node(id).orElse(null), List.copyOf(state.endedSessions().of(id)));
    }

    /** Returns whether there is nothing to store. */
    boolean isEmpty() {
        return node == null && ended.isEmpty();
    }

    ByteString write(NamespaceName namespace, NodeId id) throws IOException {
        return Sealed.write(ROW, namespace.value(), id.value(), this);
    }

    /** @throws IOException if it is damaged */
    static StoredNode read(NamespaceName namespace, NodeId id, ByteString value) throws IOException {
        return Sealed.read(ROW, namespace.value(), id.value(), value);
    }
}
