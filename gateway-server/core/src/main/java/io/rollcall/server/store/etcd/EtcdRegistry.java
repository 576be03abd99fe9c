package io.rollcall.server.store.etcd;

import com.google.protobuf.ByteString;
import io.rollcall.etcd.RangeResponse;
import io.rollcall.etcd.RequestOp;
import io.rollcall.etcd.TxnRequest;
import io.rollcall.etcd.TxnResponse;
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

    /** Thrown when an operation has failed after it may have changed etcd. The operation can safely be repeated. */
    public static final class UnfinishedException extends IOException {
        private static final long serialVersionUID = 1;

        private UnfinishedException(String operation, IOException cause, String advice) {
            super("The " + operation + " may not have finished: " + cause.getMessage() + ". " + advice, cause);
        }
    }

    /** Returns a consistent snapshot of all namespaces. */
    public Map<NamespaceName, StoredNamespace> read() throws IOException {
        requireRegistry();
        return Snapshot.read(etcd, keys).namespaces();
    }

    private void requireRegistry() throws IOException {
        if (!RegistryPresence.check(etcd, keys)) {
            throw noRegistry();
        }
    }

    private IOException noRegistry() {
        return new IOException("there is no registry in etcd under " + keys.prefix());
    }

    /**
     * Imports a registry and gives it a new id. An import needs many transactions. The first one writes a key that
     * stops gateways from starting, and the last one replaces that key with the registry id. The key's revision is a
     * fencing token, so an import can safely replace an unfinished one, even if that one is still running.
     *
     * @throws UnfinishedException if the import failed after it may have written keys
     * @throws IOException if the prefix has keys other than those of an unfinished import, or etcd does not respond
     */
    public void fill(Map<NamespaceName, StoredNamespace> namespaces, SecureRandom random) throws IOException {
        RangeResponse earlier = etcd.range(Requests.get(keys.unfinishedImport()));
        long earlierToken = earlier.getKvsCount() == 0 ? 0 : earlier.getKvs(0).getModRevision();
        if (earlierToken == 0 && RegistryPresence.hasKeys(etcd, keys.all())) {
            throw new IOException("etcd already has keys under " + keys.prefix()
                    + "; use a different etcd-prefix, or delete those keys (etcdctl del --prefix " + keys.prefix()
                    + ")");
        }
        try {
            long token = write(
                    earlierToken,
                    List.of(
                            Requests.deleteAll(keys.rows()),
                            Requests.deleteAll(keys.commits()),
                            Requests.put(keys.unfinishedImport(), ByteString.EMPTY, 0)));
            for (Map.Entry<NamespaceName, StoredNamespace> namespace : namespaces.entrySet()) {
                fill(token, namespace.getKey(), namespace.getValue().state());
            }
            write(
                    token,
                    List.of(
                            Requests.delete(keys.unfinishedImport()),
                            Requests.put(keys.meta(), ByteString.copyFromUtf8(RegistryIds.newId(random)), 0)));
        } catch (EtcdException e) {
            throw new UnfinishedException(
                    "import",
                    e,
                    "Run rollcall-gateway restore again before you start a gateway. If it reports that etcd already has keys,"
                            + " this import did finish");
        }
    }

    private void fill(long token, NamespaceName name, NamespaceState state) throws IOException {
        List<RequestOp> rows = new ArrayList<>();
        int bytes = 0;
        Set<NodeId> ids = new HashSet<>(state.endedSessions().byNode().keySet());
        state.nodes().values().forEach(node -> ids.add(node.id()));
        for (NodeId id : ids) {
            rows.add(Requests.put(keys.node(name, id), StoredNode.of(state, id).write(name, id), 0));
            bytes += rows.get(rows.size() - 1).getSerializedSize();
            if (rows.size() == ROWS_PER_TXN || bytes > MAX_TXN_BYTES / 2) {
                write(token, rows);
                rows.clear();
                bytes = 0;
            }
        }
        rows.add(Requests.put(keys.commit(name), Commit.write(name, state, List.of(), StoredFormat.FIRST), 0));
        write(token, rows);
    }

    /** Runs the operations unless the import with the given token has been replaced. Returns etcd's new revision. */
    private long write(long token, List<RequestOp> operations) throws IOException {
        TxnResponse response = etcd.txn(TxnRequest.newBuilder()
                .addCompare(Requests.hasModRevision(keys.meta(), 0))
                .addCompare(Requests.hasModRevision(keys.unfinishedImport(), token))
                .addAllSuccess(operations)
                .build());
        if (!response.getSucceeded()) {
            throw new IOException("a gateway or another import wrote to " + keys.prefix()
                    + " during the import; stop that process, delete the keys under the prefix, and retry");
        }
        return response.getHeader().getRevision();
    }

    /**
     * Gives the registry a new id after etcd was restored from a snapshot. A restored etcd reuses revision numbers, and
     * gateways and watchers must not confuse the reused numbers with revisions from before the restore.
     *
     * @return the new id
     */
    public String adopt(SecureRandom random) throws IOException {
        requireRegistry();
        String id = RegistryIds.newId(random);
        TxnResponse response;
        try {
            response = etcd.txn(TxnRequest.newBuilder()
                    .addCompare(Requests.exists(keys.meta()))
                    .addSuccess(Requests.put(keys.meta(), ByteString.copyFromUtf8(id), 0))
                    .addSuccess(Requests.delete(keys.rollbackMarker()))
                    .build());
        } catch (EtcdException e) {
            throw new UnfinishedException(
                    "adoption", e, "Run rollcall-gateway adopt-restore again before you start a gateway");
        }
        if (!response.getSucceeded()) {
            throw noRegistry();
        }
        return id;
    }
}
