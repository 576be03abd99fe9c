package io.rollcall.server.store.etcd;

import com.google.protobuf.ByteString;
import io.rollcall.etcd.RequestOp;
import io.rollcall.etcd.TxnRequest;
import io.rollcall.server.namespace.NamespaceName;
import io.rollcall.server.namespace.NodeId;
import io.rollcall.server.registry.NamespaceState;
import io.rollcall.server.registry.RegistryStore.StoredNamespace;
import io.rollcall.server.store.RegistryIds;
import java.io.IOException;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Operations on a whole registry in etcd, for the backup and restore tools. Not thread-safe. */
public final class EtcdRegistry {
    /** The number of rows per etcd transaction. By default, etcd allows 128 operations in one transaction. */
    private static final int ROWS_PER_TXN = 100;

    private static final int MAX_TXN_BYTES = 1 << 20;

    private final Etcd etcd;
    private final EtcdKeys keys;

    /** @param prefix the prefix of all keys; must end with a slash */
    public EtcdRegistry(Etcd etcd, String prefix) {
        this.etcd = etcd;
        this.keys = new EtcdKeys(prefix);
    }

    /** Returns a consistent snapshot of all namespaces. */
    public Map<NamespaceName, StoredNamespace> read() throws IOException {
        if (etcd.range(Requests.get(keys.meta())).getKvsCount() == 0) {
            throw new IOException("there is no registry in etcd under " + keys.prefix());
        }
        return Snapshot.read(etcd, keys).namespaces();
    }

    /**
     * Imports a registry and gives it a new id.
     *
     * @throws IOException if keys already exist under the prefix, or etcd does not respond
     */
    public void fill(Map<NamespaceName, StoredNamespace> namespaces, SecureRandom random) throws IOException {
        if (etcd.range(Requests.all(keys.all()).setCountOnly(true).build()).getCount() > 0) {
            throw new IOException("etcd already has keys under " + keys.prefix()
                    + "; use a different etcd-prefix, or delete those keys (etcdctl del --prefix " + keys.prefix()
                    + ")");
        }
        for (Map.Entry<NamespaceName, StoredNamespace> namespace : namespaces.entrySet()) {
            fill(namespace.getKey(), namespace.getValue().state());
        }
        // Write the registry id last, so that no gateway mistakes an interrupted import for a complete registry.
        write(List.of(Requests.put(keys.meta(), ByteString.copyFromUtf8(RegistryIds.newId(random)), 0)));
    }

    private void fill(NamespaceName name, NamespaceState state) throws IOException {
        List<RequestOp> rows = new ArrayList<>();
        int bytes = 0;
        Set<NodeId> ids = new HashSet<>(state.endedSessions().byNode().keySet());
        state.nodes().values().forEach(node -> ids.add(node.id()));
        for (NodeId id : ids) {
            rows.add(Requests.put(keys.node(name, id), StoredNode.of(state, id).write(name, id), 0));
            bytes += rows.get(rows.size() - 1).getSerializedSize();
            if (rows.size() == ROWS_PER_TXN || bytes > MAX_TXN_BYTES / 2) {
                write(rows);
                rows.clear();
                bytes = 0;
            }
        }
        rows.add(Requests.put(keys.commit(name), Commit.write(name, state, List.of(), StoredFormat.FIRST), 0));
        write(rows);
    }

    private void write(List<RequestOp> rows) throws IOException {
        TxnRequest request = TxnRequest.newBuilder()
                .addCompare(Requests.hasModRevision(keys.meta(), 0))
                .addAllSuccess(rows)
                .build();
        if (!etcd.txn(request).getSucceeded()) {
            throw new IOException(
                    "a gateway created a registry under " + keys.prefix()
                            + " during the import; stop all gateways that use this prefix, delete the keys under it, and retry");
        }
    }

    /**
     * Gives the registry a new id after etcd was restored from a snapshot. A restored etcd reuses revision numbers, and
     * gateways and watchers must not confuse the reused numbers with revisions from before the restore.
     *
     * @return the new id
     */
    public String adopt(SecureRandom random) throws IOException {
        String id = RegistryIds.newId(random);
        boolean exists = etcd.txn(TxnRequest.newBuilder()
                        .addCompare(Requests.exists(keys.meta()))
                        .addSuccess(Requests.put(keys.meta(), ByteString.copyFromUtf8(id), 0))
                        .build())
                .getSucceeded();
        if (!exists) {
            throw new IOException("there is no registry in etcd under " + keys.prefix());
        }
        return id;
    }
}
