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
 * Everything that etcd has of the registry at one revision of etcd.
 *
 * @param revision of etcd
 * @param watched the keys that gateways watch, with their values
 * @param namespaces their states, with the history that etcd still has
 */
record Snapshot(long revision, List<KeyValue> watched, Map<NamespaceName, StoredNamespace> namespaces) {

    /** A limit does not limit etcd's work, so the pages are large. */
    private static final int PAGE = 10_000;

    private static final int LARGEST_PAGE_BYTES = 32 << 20;

    /** The rows of one namespace. */
    private static final class Rows {
        private final List<Node> nodes = new ArrayList<>(); // by id, as their keys are
        private EndedSessions ended = EndedSessions.none();
    }

    /** @throws IOException if etcd cannot be asked, or a value is damaged */
    static Snapshot read(Etcd etcd, EtcdKeys keys) throws IOException {
        List<KeyValue> watched = new ArrayList<>();
        long revision = forEach(etcd, keys.watched(), 0, watched::add);
        StoredFormat.requireKnown(keys, watched);
        Map<NamespaceName, Rows> rows = rows(etcd, keys, revision);
        Map<NamespaceName, NamespaceState> states = new HashMap<>();
        for (KeyValue value : watched) {
            NamespaceName namespace = keys.committed(value.getKey()).orElse(null);
            if (namespace != null) {
                Commit last = Commit.read(namespace, value.getValue());
                states.put(namespace, state(namespace, last, rows.getOrDefault(namespace, new Rows())));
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
            throw new IOException("etcd has " + rows.nodes.size() + " nodes and the ended sessions of "
                    + rows.ended.byNode().size() + " of " + name + ", but " + last.nodes() + " and " + last.ended()
                    + " were written; restore a snapshot of etcd that was whole, and run scripts/adopt-restore");
        }
        return NamespaceState.of(
                last.revision(),
                last.bootstrap(),
                last.leader(),
                NodeMap.of(rows.nodes),
                rows.ended,
                Branches.of(last.branches()));
    }

    /** Takes a key with its value. */
    interface Each {
        void take(KeyValue value) throws IOException;
    }

    /**
     * Reads all keys with a prefix at one revision.
     *
     * @param at 0: now
     * @return that revision
     */
    static long forEach(Etcd etcd, ByteString prefix, long at, Each each) throws IOException {
        RangeRequest.Builder page = Requests.all(prefix).setLimit(PAGE).setRevision(at);
        while (true) {
            RangeResponse response = etcd.range(page.build());
            for (KeyValue value : response.getKvsList()) {
                each.take(value);
            }
            if (page.getRevision() == 0) {
                page.setRevision(response.getHeader().getRevision());
            }
            if (!response.getMore()) {
                return page.getRevision();
            }
            if (response.getSerializedSize() > LARGEST_PAGE_BYTES) {
                page.setLimit(Math.max(1, page.getLimit() / 2));
            }
            ByteString last = response.getKvs(response.getKvsCount() - 1).getKey();
            page.setKey(last.concat(ByteString.copyFrom(new byte[1]))); // the next possible key
        }
    }
}
