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

/** A registry in etcd as a whole, for operators who copy or restore it. Used by one thread. */
public final class EtcdRegistry {
    /** Rows in one transaction; etcd takes 128. */
    private static final int ROWS = 100;

    private static final int MOST_BYTES = 1 << 20;

    private final Etcd etcd;
    private final EtcdKeys keys;

    /** @param prefix of all its keys; ends with a slash */
    public EtcdRegistry(Etcd etcd, String prefix) {
        this.etcd = etcd;
        this.keys = new EtcdKeys(prefix);
    }

    /** Returns everything in it, as it is at one moment. */
    public Map<NamespaceName, StoredNamespace> read() throws IOException {
        if (etcd.range(Requests.get(keys.meta())).getKvsCount() == 0) {
            throw new IOException("there is no registry in etcd under " + keys.prefix());
        }
        return Snapshot.read(etcd, keys).namespaces();
    }

    /**
     * Writes a registry, which gets a new id.
     *
     * @throws IOException if there are keys already, or etcd does not answer
     */
    public void fill(Map<NamespaceName, StoredNamespace> namespaces, SecureRandom random) throws IOException {
        if (etcd.range(Requests.all(keys.all()).setCountOnly(true).build()).getCount() > 0) {
            throw new IOException("etcd has keys under " + keys.prefix()
                    + " already; name another etcd-prefix, or delete them (etcdctl del --prefix " + keys.prefix()
                    + ")");
        }
        for (Map.Entry<NamespaceName, StoredNamespace> namespace : namespaces.entrySet()) {
            fill(namespace.getKey(), namespace.getValue().state());
        }
        // Last: without it no gateway takes an import that was broken off for a registry.
        write(List.of(Requests.put(keys.meta(), ByteString.copyFromUtf8(RegistryIds.fresh(random)), 0)));
    }

    private void fill(NamespaceName name, NamespaceState state) throws IOException {
        List<RequestOp> rows = new ArrayList<>();
        int bytes = 0;
        Set<NodeId> ids = new HashSet<>(state.endedSessions().byNode().keySet());
        state.nodes().values().forEach(node -> ids.add(node.id()));
        for (NodeId id : ids) {
            rows.add(Requests.put(keys.node(name, id), StoredNode.of(state, id).write(name, id), 0));
            bytes += rows.get(rows.size() - 1).getSerializedSize();
            if (rows.size() == ROWS || bytes > MOST_BYTES / 2) {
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
                .addCompare(Requests.isAt(keys.meta(), 0))
                .addAllSuccess(rows)
                .build();
        if (!etcd.txn(request).getSucceeded()) {
            throw new IOException("a gateway has begun a registry under " + keys.prefix()
                    + " meanwhile; stop all gateways there, delete its keys, and begin anew");
        }
    }

    /**
     * Gives the registry a new id, after etcd was restored to an earlier moment: its revisions are handed out again, so
     * gateways and watchers must not take them for those that they have seen.
     *
     * @return the new id
     */
    public String adopt(SecureRandom random) throws IOException {
        String id = RegistryIds.fresh(random);
        boolean isThere = etcd.txn(TxnRequest.newBuilder()
                        .addCompare(Requests.isThere(keys.meta()))
                        .addSuccess(Requests.put(keys.meta(), ByteString.copyFromUtf8(id), 0))
                        .build())
                .getSucceeded();
        if (!isThere) {
            throw new IOException("there is no registry in etcd under " + keys.prefix());
        }
        return id;
    }
}
