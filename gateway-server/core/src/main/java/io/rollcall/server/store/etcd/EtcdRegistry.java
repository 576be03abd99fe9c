package io.rollcall.server.store.etcd;

import com.google.common.collect.Lists;
import com.google.common.collect.Sets;
import com.google.protobuf.ByteString;
import io.rollcall.etcd.KeyValue;
import io.rollcall.etcd.RequestOp;
import io.rollcall.etcd.TxnRequest;
import io.rollcall.etcd.TxnResponse;
import io.rollcall.server.base.config.GatewayConfig;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.registry.Change;
import io.rollcall.server.registry.LogEntry;
import io.rollcall.server.registry.MarkRestored.Marked;
import io.rollcall.server.registry.NamespaceState;
import io.rollcall.server.store.RawRecord;
import io.rollcall.server.store.RestoreFilter;
import io.rollcall.server.store.RestoreRecord;
import io.rollcall.server.store.StoreContent;
import io.rollcall.server.store.UnfinishedException;
import io.rollcall.server.store.records.RecordStore.Kind;
import java.io.IOException;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Operations on a whole registry in etcd, for the commands that run outside a gateway. Not thread-safe. */
public record EtcdRegistry(Etcd etcd, EtcdKeys keys) {
    private static final int CONNECT_ATTEMPTS = 3;

    /**
     * Connects to etcd for a command such as {@code backup} or {@code adopt-restore}. Unlike a starting gateway, which
     * waits for etcd indefinitely, this method fails after a few attempts if etcd does not respond.
     */
    public static EtcdClient connect(GatewayConfig config) throws IOException {
        return Requests.retry(CONNECT_ATTEMPTS, EtcdException::isTemporary, () -> EtcdClient.open(config));
    }

    public String id() throws IOException {
        requireRegistry();
        return etcd.get(keys.meta()).getValue().toStringUtf8();
    }

    /** Like {@link #id}, but returns empty if the prefix has no complete registry. */
    public Optional<String> findId() throws IOException {
        return etcd.exists(keys.meta()) ? Optional.of(id()) : Optional.empty();
    }

    /** Reads all namespaces and records at one etcd revision. */
    public StoreContent read() throws IOException {
        requireRegistry();
        Snapshot snapshot = Snapshot.read(etcd, keys);
        if (snapshot.watched().stream().noneMatch(value -> value.getKey().equals(keys.meta()))) {
            throw noRegistry(); // the keys were deleted after the check above
        }
        if (!snapshot.damaged().isEmpty()) {
            throw new IOException("the registry in etcd is damaged ("
                    + String.join("; ", snapshot.damaged().values())
                    + "); restore an earlier backup into a new, empty store, or delete the damaged namespace"
                    + " and try again");
        }
        return new StoreContent(snapshot.namespaces(), EtcdRecordStore.readAll(etcd, keys, snapshot.revision()));
    }

    private void requireRegistry() throws IOException {
        FormatKey.read(etcd, keys);
        if (!RegistryPresence.check(etcd, keys)) {
            throw noRegistry();
        }
    }

    private IOException noRegistry() {
        return new IOException("there is no registry in etcd under " + keys.prefix());
    }

    /**
     * Gives the registry a new id after etcd was restored from a snapshot, so that gateways can use it again. This is
     * called adopting the restore. A restored etcd reuses revision numbers, and the new id keeps gateways and watchers
     * from confusing the reused numbers with revisions from before the restore.
     *
     * <p>The adoption also revokes the join tokens that are still usable, because they may have been used up or revoked
     * since the snapshot (E2), and marks the namespaces as restored (B11). That can take several transactions. The first transaction marks the registry as rolled
     * back, and the last one removes the mark. If the adoption is interrupted, the mark remains, and every gateway
     * refuses the registry, even one that could not detect the restore itself (D3).
     *
     * @param filter is called twice: to check the namespace records before anything is written, and then to revoke the
     *     join tokens
     * @return the new id
     * @throws UnfinishedException if the adoption failed after it may have changed etcd. The operator must then run it
     *     again.
     */
    public String adopt(SecureRandom random, Instant now, RestoreFilter filter) throws IOException {
        KeyValue meta = etcd.get(keys.meta());
        requireRegistry();
        RestoreRecord restore = RestoreRecord.of(random, now, Instant.EPOCH, "");
        List<RawRecord> namespaces = records(Kind.NAMESPACE);
        filter.apply(namespaces, restore);
        try {
            // Along with the mark, write the key that holds the registry ID again, with the same value. Any write to
            // that key stops the gateways that are still running. If another process is also running adopt-restore, the
            // write makes that process's remaining transactions fail. The format is raised, because the adoption writes
            // records as this version does.
            RequestOp mark = Requests.put(keys.rollbackMarker(), meta.getValue(), 0);
            RequestOp sameId = Requests.put(keys.meta(), meta.getValue(), 0);
            long marked = commit(meta.getModRevision(), List.of(mark, sameId, FormatKey.putNewest(keys)));

            List<RawRecord> tokens = records(Kind.JOIN_TOKEN);
            List<RequestOp> puts = new ArrayList<>();
            for (RawRecord changed : Sets.difference(Set.copyOf(filter.apply(tokens, restore)), Set.copyOf(tokens))) {
                puts.add(EtcdRecordStore.put(keys, changed));
            }
            puts.add(EtcdRecordStore.put(keys, restore.toRaw()));
            for (List<RequestOp> batch : Lists.partition(puts, EtcdRestore.MAX_BATCH_OPERATIONS)) {
                commit(marked, batch);
            }

            Snapshot snapshot = Snapshot.readWithoutHistory(etcd, keys);
            for (Map.Entry<NamespaceName, Marked> namespace : filter.mark(
                            snapshot.namespaces(), namespaces, random.nextLong() | 1, now)
                    .entrySet()) {
                if (!snapshot.damaged().containsKey(namespace.getKey())) {
                    commit(marked, namespace.getKey(), namespace.getValue());
                }
            }

            RequestOp newId = Requests.put(keys.meta(), ByteString.copyFromUtf8(restore.registry()), 0);
            commit(marked, List.of(newId, Requests.delete(keys.rollbackMarker())));
        } catch (IOException e) {
            throw new UnfinishedException(
                    "adoption", e, "Run 'rollcall-gateway adopt-restore' again before you start a gateway");
        }
        return restore.registry();
    }

    /** Commits a namespace's changes in parts, each of which leaves a consistent state if the next one fails. */
    private void commit(long idRevision, NamespaceName name, Marked changes) throws IOException {
        NamespaceState state = changes.before();
        for (List<LogEntry> part : Lists.partition(changes.entries(), EtcdRestore.MAX_BATCH_OPERATIONS)) {
            List<RequestOp> puts = new ArrayList<>();
            for (LogEntry entry : part) {
                state = entry.change().applyTo(state);
                if (entry.change() instanceof Change.NodeRemoved removal) {
                    puts.add(StoredNode.put(keys, name, state, removal.node()));
                }
            }
            puts.add(Requests.put(keys.commit(name), Commit.write(name, state, part), 0));
            commit(idRevision, puts);
        }
    }

    /**
     * Applies the operations in one transaction, and returns its etcd revision. Throws if the key of the registry ID
     * was written after {@code idRevision}, which means that another process is using the registry.
     */
    private long commit(long idRevision, List<RequestOp> operations) throws IOException {
        TxnResponse response = etcd.txn(TxnRequest.newBuilder()
                .addCompare(Requests.hasModRevision(keys.meta(), idRevision))
                .addAllSuccess(operations)
                .build());
        if (!response.getSucceeded()) {
            throw new IOException("a gateway or another restore wrote to " + keys.prefix());
        }
        return response.getHeader().getRevision();
    }

    /**
     * Reads the records of one kind. A damaged record that belongs to a namespace does not make the whole read fail. It
     * is returned with a placeholder value that is not valid JSON, so that only the parsing of that record fails.
     */
    public List<RawRecord> records(Kind kind) throws IOException {
        ByteString prefix = keys.records(kind.name());
        List<RawRecord> records = new ArrayList<>();
        Snapshot.forEach(etcd, prefix, 0, value -> {
            String key = value.getKey().substring(prefix.size()).toStringUtf8();
            records.add(new RawRecord(kind.name(), key, EtcdRecordStore.decode(kind, key, value)));
        });
        return records;
    }
}
