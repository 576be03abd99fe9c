package io.rollcall.server.store.etcd;

import com.google.protobuf.ByteString;
import io.rollcall.etcd.RequestOp;
import io.rollcall.etcd.TxnRequest;
import io.rollcall.etcd.TxnResponse;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.base.identity.NodeId;
import io.rollcall.server.registry.NamespaceState;
import io.rollcall.server.registry.RegistryStore.StoredNamespace;
import io.rollcall.server.store.RawRecord;
import io.rollcall.server.store.StoreContent;
import io.rollcall.server.store.UnfinishedException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Restores a backup into an unused prefix. A backup does not fit into one transaction, so the first transaction writes
 * a marker, and the last one replaces the marker with the registry id. Gateways refuse a marked prefix (D3).
 *
 * <p>A restore that finds a marker rewrites it and deletes the earlier attempt's keys. Every later write requires the
 * marker to be unchanged, so an earlier attempt that is still running can write nothing more.
 */
public record EtcdRestore(Etcd etcd, EtcdKeys keys) {
    /** By default, etcd allows 128 operations and 1.5 MiB in one transaction. */
    static final int MAX_BATCH_OPERATIONS = 100;

    private static final int MAX_BATCH_BYTES = 512 << 10;

    /**
     * Writes the content under a new registry id.
     *
     * @throws UnfinishedException if etcd failed after the restore had begun
     * @throws IOException if the prefix is in use, or another process has taken it over
     */
    public void run(StoreContent content, String registryId) throws IOException {
        ByteString id = ByteString.copyFromUtf8(registryId);
        List<TxnRequest> batches = batches(content, id);
        StoredFormat.requireReleased(etcd, keys);
        long earlierMarker = etcd.get(keys.restoreMarker()).getModRevision();
        if (earlierMarker == 0 && RegistryPresence.hasData(etcd, keys)) {
            throw new IOException("etcd under " + keys.prefix() + " already has data; restore into a new etcd-prefix");
        }
        try {
            long marker = commit(mark(earlierMarker, id));
            for (TxnRequest batch : batches) {
                commit(batch.toBuilder().addCompare(Requests.hasModRevision(keys.restoreMarker(), marker)));
            }
        } catch (EtcdException e) {
            throw UnfinishedException.ofRestore(e);
        }
    }

    /**
     * Returns the first transaction of a restore, which writes the marker of an unfinished restore and deletes the keys
     * of an earlier attempt. The transaction fails if another process has begun to use the prefix since {@link #run}
     * checked it. Comparing two keys is enough for that, because a gateway first writes the registry ID, and another
     * restore first writes the marker.
     */
    private TxnRequest.Builder mark(long earlierMarker, ByteString id) {
        return TxnRequest.newBuilder()
                .addCompare(Requests.hasModRevision(keys.meta(), 0))
                .addCompare(Requests.hasModRevision(keys.restoreMarker(), earlierMarker))
                .addSuccess(Requests.put(keys.restoreMarker(), id, 0))
                .addSuccess(StoredFormat.putNewest(keys))
                .addSuccess(Requests.deleteAll(keys.commits()))
                .addSuccess(Requests.deleteAll(keys.rows()))
                .addSuccess(Requests.deleteAll(keys.records()));
    }

    private List<TxnRequest> batches(StoreContent content, ByteString id) throws IOException {
        List<TxnRequest> batches = new ArrayList<>();
        TxnRequest.Builder batch = TxnRequest.newBuilder();
        int bytes = 0;
        for (RequestOp put : puts(content)) {
            batch.addSuccess(put);
            bytes += put.getSerializedSize();
            if (batch.getSuccessCount() == MAX_BATCH_OPERATIONS || bytes > MAX_BATCH_BYTES) {
                batches.add(batch.build());
                batch.clear();
                bytes = 0;
            }
        }
        batches.add(batch.addSuccess(Requests.delete(keys.restoreMarker()))
                .addSuccess(Requests.put(keys.meta(), id, 0))
                .build());
        return batches;
    }

    private List<RequestOp> puts(StoreContent content) throws IOException {
        List<RequestOp> puts = new ArrayList<>();
        for (Map.Entry<NamespaceName, StoredNamespace> namespace :
                content.namespaces().entrySet()) {
            NamespaceName name = namespace.getKey();
            NamespaceState state = namespace.getValue().state();
            Set<NodeId> ids = new HashSet<>(state.endedSessions().byNode().keySet());
            state.nodes().values().forEach(node -> ids.add(node.id()));
            for (NodeId id : ids) {
                puts.add(Requests.put(
                        keys.node(name, id), StoredNode.of(state, id).write(name, id), 0));
            }
            puts.add(Requests.put(keys.commit(name), Commit.write(name, state, List.of(), StoredFormat.newest()), 0));
        }
        for (RawRecord record : content.records()) {
            puts.add(EtcdRecordStore.put(keys, record.forGatewayCluster()));
        }
        return puts;
    }

    /** Returns the etcd revision of the transaction. */
    private long commit(TxnRequest.Builder request) throws IOException {
        TxnResponse response = etcd.txn(request.build());
        if (!response.getSucceeded()) {
            throw new IOException("a gateway or another restore wrote to " + keys.prefix()
                    + " during this restore; stop that process, and try again");
        }
        return response.getHeader().getRevision();
    }
}
