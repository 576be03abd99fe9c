package io.rollcall.server.store.etcd;

import com.google.protobuf.ByteString;
import io.rollcall.etcd.RequestOp;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.base.identity.NodeId;
import io.rollcall.server.registry.NamespaceState;
import io.rollcall.server.registry.Node;
import io.rollcall.server.registry.SessionEnd;
import io.rollcall.server.store.Row;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The stored form of a node and of the node's ended sessions. Both share one etcd value, because each additional key
 * adds load on etcd, and starting a new session changes both anyway.
 *
 * @param node the node, or null if it is no longer registered
 * @param ended how the node's sessions ended, newest first
 */
record StoredNode(@Nullable Node node, List<SessionEnd> ended) {
    private static final Row<StoredNode> ROW = new Row<>("node", StoredNode.class);

    static StoredNode of(NamespaceState state, NodeId id) {
        return new StoredNode(
                state.node(id).orElse(null), List.copyOf(state.endedSessions().of(id)));
    }

    /** Returns the operation that stores a node as it is in the given state. */
    static RequestOp put(EtcdKeys keys, NamespaceName namespace, NamespaceState state, NodeId id) throws IOException {
        return Requests.put(keys.node(namespace, id), of(state, id).write(namespace, id), 0);
    }

    /** Returns whether there is nothing to store. */
    boolean isEmpty() {
        return node == null && ended.isEmpty();
    }

    ByteString write(NamespaceName namespace, NodeId id) throws IOException {
        return ChecksummedValue.write(ROW, namespace.value(), id.value(), this);
    }

    /** @throws IOException if the value is corrupt */
    static StoredNode read(NamespaceName namespace, NodeId id, ByteString value) throws IOException {
        return ChecksummedValue.read(ROW, namespace.value(), id.value(), value);
    }
}
