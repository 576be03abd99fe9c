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
 * Restores a backup into an unused etcd prefix. A backup does not fit into one transaction. The first transaction
 * therefore writes a marker key, which shows that the restore is unfinished. The last transaction deletes the marker
 * and writes the registry id. Gateways refuse to use the prefix while the marker exists (D3).
 *
 * <p>If the marker of an earlier attempt exists, the new restore overwrites it and deletes that attempt's keys. Each
 * transaction of a restore succeeds only if the marker is still the one that this restore wrote. An earlier attempt
 * that is still running can therefore write nothing more.
 */
public record EtcdRestore(Etcd etcd, EtcdKeys keys) {
    /**
     * The maximum number of writes in one batch. This limit and the byte limit below stay under etcd's default limits
     * of 128 operations and 1.5 MiB per transaction.
     */
    static final int MAX_BATCH_OPERATIONS = 100;

    private static final int MAX_BATCH_BYTES = 512 << 10;

    /**
     * Writes a backup's content to etcd, under a new registry id.
     *
     * @throws UnfinishedException if etcd failed after the restore had begun
     * @throws IOException if the etcd prefix already holds data, or if a gateway or another restore starts to use the
     *     prefix during this restore
     */
    public void run(StoreContent content, String registryId) throws IOException {
        ByteString id = ByteString.copyFromUtf8(registryId);
        List<TxnRequest> batches = batches(content, id);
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
     * of an earlier attempt.
     *
     * <p>The transaction must fail if another process has begun to use the prefix since {@link #run} checked it. A
     * gateway writes the registry ID before any other key, and another restore writes the marker before any other key.
     * The transaction therefore needs only two conditions: no registry ID exists, and the marker is unchanged.
     */
    private TxnRequest.Builder mark(long earlierMarker, ByteString id) {
        return TxnRequest.newBuilder()
                .addCompare(Requests.hasModRevision(keys.meta(), 0))
                .addCompare(Requests.hasModRevision(keys.restoreMarker(), earlierMarker))
                .addSuccess(Requests.put(keys.restoreMarker(), id, 0))
                .addSuccess(FormatKey.putNewest(keys))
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
                puts.add(StoredNode.put(keys, name, state, id));
            }
            puts.add(Requests.put(keys.commit(name), Commit.write(name, state, List.of()), 0));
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
