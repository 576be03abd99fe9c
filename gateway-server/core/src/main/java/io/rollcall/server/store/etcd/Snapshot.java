package io.rollcall.server.store.etcd;

import com.google.common.collect.Maps;
import com.google.protobuf.ByteString;
import io.rollcall.etcd.KeyValue;
import io.rollcall.etcd.RangeRequest;
import io.rollcall.etcd.RangeResponse;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.base.identity.NodeId;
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
 * @param namespaces the state of each intact namespace, with the history that has not been compacted
 * @param damaged the problem of each namespace whose values are corrupt or incomplete
 */
record Snapshot(
        long revision,
        List<KeyValue> watched,
        Map<NamespaceName, StoredNamespace> namespaces,
        Map<NamespaceName, String> damaged) {

    /**
     * The number of keys per range request. The number is large because etcd scans the whole remaining range for each
     * request, so smaller pages would multiply the work.
     */
    private static final int PAGE_SIZE = 10_000;

    private static final int MAX_PAGE_BYTES = 32 << 20;

    /** The nodes and ended sessions that have been read from the keys of one namespace. */
    private static final class Rows {
        private final List<Node> nodes = new ArrayList<>(); // sorted by id, like the nodes' etcd keys
        private EndedSessions ended = EndedSessions.none();

        void add(NodeId id, StoredNode stored) {
            if (stored.node() != null) {
                nodes.add(stored.node());
            }
            if (!stored.ended().isEmpty()) {
                ended = ended.with(id, stored.ended());
            }
        }
    }

    /** @throws IOException if etcd is unreachable, or the registry has a newer format */
    static Snapshot read(Etcd etcd, EtcdKeys keys) throws IOException {
        Snapshot current = readWithoutHistory(etcd, keys);
        Map<NamespaceName, NamespaceState> states = Maps.transformValues(current.namespaces, StoredNamespace::state);
        Map<NamespaceName, List<LogEntry>> histories =
                CommitHistory.read(etcd, keys, current.revision, current.watched, states);
        Map<NamespaceName, StoredNamespace> namespaces = new HashMap<>();
        states.forEach((name, state) ->
                namespaces.put(name, new StoredNamespace(state, histories.getOrDefault(name, List.of()))));
        return new Snapshot(current.revision, current.watched, namespaces, current.damaged);
    }

    /** Like {@link #read}, but does not replay etcd's past revisions. */
    static Snapshot readWithoutHistory(Etcd etcd, EtcdKeys keys) throws IOException {
        List<KeyValue> watched = new ArrayList<>();
        long revision = forEach(etcd, keys.watched(), 0, watched::add);
        FormatKey.requireNotTooNew(keys, watched);
        Map<NamespaceName, String> damaged = new HashMap<>();
        Map<NamespaceName, Rows> rows = rows(etcd, keys, revision, damaged);
        Map<NamespaceName, NamespaceState> states = new HashMap<>();
        for (KeyValue value : watched) {
            NamespaceName namespace = keys.commitNamespace(value.getKey()).orElse(null);
            if (namespace != null && !damaged.containsKey(namespace)) {
                try {
                    Commit last = Commit.read(namespace, value.getValue());
                    states.put(namespace, state(namespace, last, rows.getOrDefault(namespace, new Rows())));
                } catch (FormatKey.TooNewException e) {
                    throw e;
                } catch (IOException e) {
                    damaged.put(namespace, String.valueOf(e.getMessage()));
                }
            }
        }
        for (NamespaceName namespace : rows.keySet()) {
            if (!states.containsKey(namespace)) {
                damaged.putIfAbsent(
                        namespace,
                        "etcd has nodes of namespace " + namespace + ", but the namespace's key "
                                + keys.commit(namespace).toStringUtf8() + " is missing");
            }
        }
        Map<NamespaceName, StoredNamespace> namespaces = new HashMap<>();
        states.forEach((name, state) -> namespaces.put(name, new StoredNamespace(state, List.of())));
        return new Snapshot(revision, watched, namespaces, damaged);
    }

    /**
     * Reads the keys of all nodes at the given etcd revision, and groups their values by namespace.
     *
     * @param damaged a map to which this method adds an error message for each namespace that has a corrupt node value
     */
    private static Map<NamespaceName, Rows> rows(
            Etcd etcd, EtcdKeys keys, long revision, Map<NamespaceName, String> damaged) throws IOException {
        Map<NamespaceName, Rows> all = new HashMap<>();
        forEach(etcd, keys.rows(), revision, row -> {
            NamespaceName namespace = keys.rowNamespace(row.getKey());
            try {
                NodeId id = keys.rowId(namespace, row.getKey());
                all.computeIfAbsent(namespace, _ -> new Rows()).add(id, StoredNode.read(namespace, id, row.getValue()));
            } catch (IOException e) {
                damaged.putIfAbsent(namespace, String.valueOf(e.getMessage()));
            }
        });
        return all;
    }

    private static NamespaceState state(NamespaceName name, Commit last, Rows rows) throws IOException {
        if (rows.nodes.size() != last.nodes() || rows.ended.byNode().size() != last.ended()) {
            throw new IOException("etcd has " + rows.nodes.size() + " nodes and "
                    + rows.ended.byNode().size() + " ended-session records for namespace " + name + ", but should have "
                    + last.nodes() + " nodes and " + last.ended() + " ended-session records");
        }
        return last.state(NodeMap.of(rows.nodes), rows.ended);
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
