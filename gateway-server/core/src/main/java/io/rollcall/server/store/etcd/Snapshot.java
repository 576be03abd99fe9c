package io.rollcall.server.store.etcd;

import com.google.protobuf.ByteString;
import io.rollcall.etcd.KeyValue;
import io.rollcall.etcd.RangeRequest;
import io.rollcall.etcd.RangeResponse;
import io.rollcall.server.namespace.NamespaceName;
import io.rollcall.server.registry.Branches;
import io.rollcall.server.registry.EndedSessions;
import io.rollcall.server.registry.LogEntry;
import io.rollcall.server.registry.NamespaceState;
import io.rollcall.server.registry.Node;
import io.rollcall.server.registry.NodeMap;
import io.rollcall.server.registry.RegistryStore.StoredNamespace;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The whole registry as stored in etcd at one etcd revision.
 *
 * @param revision the etcd revision
 * @param watched the keys that gateways watch, with their values
 * @param namespaces the state of each namespace, with the history that has not been compacted
 */
record Snapshot(long revision, List<KeyValue> watched, Map<NamespaceName, StoredNamespace> namespaces) {

    /**
     * The number of keys per range request. The number is large because etcd scans the whole remaining range for each
     * request, so smaller pages would multiply the work.
     */
    private static final int PAGE_SIZE = 10_000;

    private static final int MAX_PAGE_BYTES = 32 << 20;

    /** The rows of one namespace. */
    private static final class Rows {
        private final List<Node> nodes = new ArrayList<>(); // sorted by id, like the nodes' etcd keys
        private EndedSessions ended = EndedSessions.none();
    }

    /** @throws IOException if etcd is unreachable or a value is corrupt */
    static Snapshot read(Etcd etcd, EtcdKeys keys) throws IOException {
        List<KeyValue> watched = new ArrayList<>();
        long revision = forEach(etcd, keys.watched(), 0, watched::add);
        StoredFormat.requireSupported(keys, watched);
        Map<NamespaceName, Rows> rows = rows(etcd, keys, revision);
        Map<NamespaceName, NamespaceState> states = new HashMap<>();
        for (KeyValue value : watched) {
            NamespaceName namespace = keys.commitNamespace(value.getKey()).orElse(null);
            if (namespace != null) {
                Commit last = Commit.read(namespace, value.getValue());
                states.put(namespace, state(namespace, last, rows.getOrDefault(namespace, new Rows())));
            }
        }
        for (NamespaceName namespace : rows.keySet()) {
            if (!states.containsKey(namespace)) {
                throw new IOException("etcd has nodes of namespace " + namespace + ", but the namespace's key "
                        + keys.commit(namespace).toStringUtf8() + " is missing; restore a backup, or restore an intact"
                        + " etcd snapshot and run rollcall-gateway adopt-restore");
            }
        }
        Map<NamespaceName, List<LogEntry>> histories = CommitHistory.read(etcd, keys, watched, states);
        Map<NamespaceName, StoredNamespace> namespaces = new HashMap<>();
        states.forEach((name, state) ->
                namespaces.put(name, new StoredNamespace(state, histories.getOrDefault(name, List.of()))));
        return new Snapshot(revision, watched, namespaces);
    }

    private static Map<NamespaceName, Rows> rows(Etcd etcd, EtcdKeys keys, long revision) throws IOException {
        Map<NamespaceName, Rows> all = new HashMap<>();
        forEach(etcd, keys.rows(), revision, row -> {
            EtcdKeys.RowKey key = keys.rowKey(row.getKey());
            Rows rows = all.computeIfAbsent(key.namespace(), name -> new Rows());
            StoredNode stored = StoredNode.read(key.namespace(), key.id(), row.getValue());
            if (stored.node() != null) {
                rows.nodes.add(stored.node());
            }
            if (!stored.ended().isEmpty()) {
                rows.ended = rows.ended.with(key.id(), stored.ended());
            }
        });
        return all;
    }

    private static NamespaceState state(NamespaceName name, Commit last, Rows rows) throws IOException {
        if (rows.nodes.size() != last.nodes() || rows.ended.byNode().size() != last.ended()) {
            throw new IOException("etcd has " + rows.nodes.size() + " nodes and "
                    + rows.ended.byNode().size() + " ended-session records for namespace " + name + ", but should have "
                    + last.nodes()
                    + " nodes and " + last.ended()
                    + " ended-session records; restore an intact etcd snapshot and run rollcall-gateway adopt-restore");
        }
        return NamespaceState.of(
                last.revision(),
                last.bootstrap(),
                last.leader(),
                NodeMap.of(rows.nodes),
                rows.ended,
                Branches.of(last.branches()));
    }

    interface KeyValueConsumer {
        void accept(KeyValue value) throws IOException;
    }

    /**
     * Reads all keys with a prefix at one revision.
     *
     * @param revision the revision to read, or 0 for the current revision
     * @return the revision that was read
     */
    static long forEach(Etcd etcd, ByteString prefix, long revision, KeyValueConsumer consumer) throws IOException {
        RangeRequest.Builder page = Requests.all(prefix).setLimit(PAGE_SIZE).setRevision(revision);
        while (true) {
            RangeResponse response = etcd.range(page.build());
            for (KeyValue value : response.getKvsList()) {
                consumer.accept(value);
            }
            if (page.getRevision() == 0) {
                page.setRevision(response.getHeader().getRevision());
            }
            if (!response.getMore()) {
                return page.getRevision();
            }
            if (response.getSerializedSize() > MAX_PAGE_BYTES) {
                page.setLimit(Math.max(1, page.getLimit() / 2));
            }
            ByteString last = response.getKvs(response.getKvsCount() - 1).getKey();
            // Continue after the last key. Appending a zero byte gives the next key in sort order.
            page.setKey(last.concat(ByteString.copyFrom(new byte[1])));
        }
    }
}
