package io.rollcall.server.store.etcd;

import com.google.protobuf.ByteString;
import io.rollcall.etcd.KeyValue;
import io.rollcall.etcd.RequestOp;
import io.rollcall.etcd.TxnRequest;
import io.rollcall.server.namespace.NamespaceName;
import io.rollcall.server.namespace.NodeId;
import io.rollcall.server.registry.NamespaceState;
import io.rollcall.server.registry.RegistryStore.StoredNamespace;
import io.rollcall.server.store.RawRecord;
import io.rollcall.server.store.RestoreRecord;
import io.rollcall.server.store.StoreContent;
import io.rollcall.server.store.UnfinishedException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Atomically replaces the content of etcd with a backup, although the backup does not fit into one transaction.
 *
 * <ol>
 *   <li><b>Stage.</b> The new keys are divided into batches, and each batch is stored as one value under {@code
 *       restore/}. Gateways ignore these values, so the old content is still in effect.
 *   <li><b>Commit.</b> One transaction deletes the old content, including the registry id, and writes the marker key.
 *   <li><b>Complete.</b> Each batch is applied and deleted. The last batch replaces the marker with the registry id.
 * </ol>
 *
 * <p>The last phase needs only etcd, so a gateway that finds the marker at startup completes the restore. Any number of
 * processes can do so concurrently, because a batch is applied only if it still exists. Not thread-safe.
 */
public final class EtcdRestore {
    /** By default, etcd allows 128 operations and 1.5 MiB in one transaction. */
    private static final int MAX_BATCH_OPERATIONS = 100;

    private static final int MAX_BATCH_BYTES = 512 << 10;

    private static final Logger log = LoggerFactory.getLogger(EtcdRestore.class);

    private final Etcd etcd;
    private final EtcdKeys keys;

    public EtcdRestore(Etcd etcd, EtcdKeys keys) {
        this.etcd = etcd;
        this.keys = keys;
    }

    /** @throws IOException if a gateway holds an etcd lease; the message explains what to do */
    public void requireNoGateway() throws IOException {
        Set<String> running = new TreeSet<>();
        ByteString locks = keys.idLock("");
        Snapshot.forEach(
                etcd,
                locks,
                0,
                value -> running.add(value.getKey().substring(locks.size()).toStringUtf8()));
        if (!running.isEmpty()) {
            throw new IOException("gateways are running on this etcd (ids " + String.join(", ", running)
                    + "); stop all gateways. If a gateway was killed, wait for cluster-lease-ttl");
        }
    }

    /**
     * Replaces the registry and the records. Ends all console sessions.
     *
     * @throws UnfinishedException if the restore may have been committed
     * @throws IOException if the restore failed, and the old content is still in effect
     */
    public void run(StoreContent content, RestoreRecord record) throws IOException {
        KeyValue meta = read(keys.meta());
        KeyValue marker = read(keys.restoreMarker());
        if (!meta.getValue().toStringUtf8().equals(record.previousRegistry())
                || !marker.getValue().isEmpty()) {
            throw conflict();
        }
        TxnRequest ifUnchanged = TxnRequest.newBuilder()
                .addCompare(Requests.hasModRevision(keys.meta(), meta.getModRevision()))
                .addCompare(Requests.hasModRevision(keys.restoreMarker(), marker.getModRevision()))
                .build();
        try {
            stage(ifUnchanged, content, record);
            requireNoGateway();
        } catch (IOException e) {
            discardStaged(record);
            throw e;
        }
        try {
            require(commit(ifUnchanged, record));
            complete();
        } catch (EtcdException e) {
            throw new UnfinishedException(
                    "restore",
                    e,
                    "A gateway that starts now uses either all of the old data or all of the backup. Run the restore"
                            + " again with --replace");
        }
    }

    private void stage(TxnRequest ifUnchanged, StoreContent content, RestoreRecord record) throws IOException {
        // Discard the batches of restores that were never committed.
        require(ifUnchanged.toBuilder().addSuccess(Requests.deleteAll(keys.allStaged())));
        int number = 0;
        for (TxnRequest batch : batches(content, record)) {
            require(ifUnchanged.toBuilder()
                    .addSuccess(Requests.put(keys.staged(record.registry(), number++), batch.toByteString(), 0)));
        }
    }

    /** The batches may have filled etcd, and compaction cannot free their space while they exist. */
    private void discardStaged(RestoreRecord record) {
        try {
            etcd.txn(TxnRequest.newBuilder()
                    .addSuccess(Requests.deleteAll(keys.staged(record.registry())))
                    .build());
        } catch (EtcdException e) {
            log.warn(
                    "the keys under {} remain until the next restore: {}",
                    keys.allStaged().toStringUtf8(),
                    e.getMessage());
        }
    }

    private TxnRequest.Builder commit(TxnRequest ifUnchanged, RestoreRecord record) {
        TxnRequest.Builder commit = ifUnchanged.toBuilder()
                // If a concurrent restore has discarded any of these batches, it has discarded the first one.
                .addCompare(Requests.exists(keys.staged(record.registry(), 0)))
                .addSuccess(StoredFormat.putNewest(keys))
                .addSuccess(Requests.put(keys.restoreMarker(), ByteString.copyFromUtf8(record.registry()), 0));
        Stream.of(keys.meta(), keys.rollbackMarker()).map(Requests::delete).forEach(commit::addSuccess);
        Stream.of(keys.commits(), keys.rows(), keys.slots(), keys.records())
                .map(Requests::deleteAll)
                .forEach(commit::addSuccess);
        return commit;
    }

    private List<TxnRequest> batches(StoreContent content, RestoreRecord record) throws IOException {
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
        batches.add(batch.addSuccess(RestoreHistory.put(keys, record))
                .addSuccess(Requests.delete(keys.restoreMarker()))
                .addSuccess(Requests.put(keys.meta(), ByteString.copyFromUtf8(record.registry()), 0))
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
            puts.add(EtcdRecordStore.put(keys, record));
        }
        return puts;
    }

    /** Completes a restore that was committed and then interrupted, if there is one. Refuses unreleased formats. */
    public void completeInterrupted() throws IOException {
        StoredFormat.requireReleased(etcd, keys);
        if (!read(keys.restoreMarker()).getValue().isEmpty()) {
            log.warn("completing a restore into etcd that was interrupted or is still running");
            complete();
        }
    }

    private void complete() throws IOException {
        for (KeyValue marker = read(keys.restoreMarker());
                !marker.getValue().isEmpty();
                marker = read(keys.restoreMarker())) {
            ByteString staged = keys.staged(marker.getValue().toStringUtf8());
            List<KeyValue> next =
                    etcd.range(Requests.all(staged).setLimit(1).build()).getKvsList();
            if (!next.isEmpty()) {
                KeyValue batch = next.get(0);
                // The condition fails only if another process has made progress, so the result does not matter.
                etcd.txn(TxnRequest.parseFrom(batch.getValue()).toBuilder()
                        .addCompare(Requests.hasModRevision(keys.restoreMarker(), marker.getModRevision()))
                        .addCompare(Requests.exists(batch.getKey()))
                        .addSuccess(Requests.delete(batch.getKey()))
                        .build());
            } else if (read(keys.restoreMarker()).equals(marker)) {
                throw new IOException("a restore cannot be completed, because the keys under " + staged.toStringUtf8()
                        + " were deleted; run 'etcdctl del "
                        + keys.restoreMarker().toStringUtf8()
                        + "', and then 'rollcall-gateway restore --replace'");
            }
        }
    }

    private void require(TxnRequest.Builder request) throws IOException {
        if (!etcd.txn(request.build()).getSucceeded()) {
            throw conflict();
        }
    }

    private IOException conflict() {
        return new IOException("a gateway or another restore wrote to " + keys.prefix()
                + " during this restore; stop that process, and try again");
    }

    private KeyValue read(ByteString key) throws EtcdException {
        return RegistryPresence.read(etcd, key);
    }
}
