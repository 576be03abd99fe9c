package io.rollcall.server.store.etcd;

import com.google.protobuf.ByteString;
import io.rollcall.etcd.Event;
import io.rollcall.etcd.KeyValue;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.registry.LogEntry;
import io.rollcall.server.registry.NamespaceState;
import io.rollcall.server.store.RetainedEntries;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Reads the latest change log entries of all namespaces from etcd. Each namespace has a "commit key" that is
 * overwritten by every commit. The entries are therefore read from earlier versions of that key, which etcd retains
 * until compaction. Only the last {@link EtcdWatch#MAX_BACKLOG} revisions are read, because more would delay etcd's
 * writes. A client that lags further receives a new snapshot.
 *
 * <p>Each instance is used once, by one thread; watch events arrive on another thread.
 */
final class CommitHistory implements Etcd.Listener {
    private static final Duration EVENT_TIMEOUT = Duration.ofSeconds(20);

    private final EtcdKeys keys;
    private final Map<NamespaceName, NamespaceState> states;
    /**
     * For each namespace's commit key, the etcd revision at which the key was created. If an earlier version of the key
     * has a different create revision, it belongs to a registry that has since been deleted, and is ignored.
     */
    private final Map<ByteString, Long> createRevisions = new HashMap<>();

    private final Map<NamespaceName, Deque<LogEntry>> entries = new HashMap<>();
    private final Map<NamespaceName, RetainedEntries> limits = new HashMap<>();
    private final BlockingQueue<List<Event>> eventQueue = new LinkedBlockingQueue<>();
    /**
     * The revision from which the watch must be restarted, or 0 if no restart is needed. This field is set when etcd
     * reports that the requested revisions have been compacted.
     */
    private volatile long restartRevision;

    private CommitHistory(EtcdKeys keys, List<KeyValue> commits, Map<NamespaceName, NamespaceState> states) {
        this.keys = keys;
        this.states = states;
        commits.forEach(value -> createRevisions.put(value.getKey(), value.getCreateRevision()));
    }

    /**
     * Reads the recent log entries of each namespace from etcd.
     *
     * @param revision etcd's current revision
     * @param watched the current values of the keys that gateways watch, which include the commit keys
     * @param states the current state of each namespace
     * @return each namespace's log entries, oldest first. A namespace is omitted if its entries do not end at its
     *     current revision, because a watch that resumed from them would miss the remaining changes.
     */
    static Map<NamespaceName, List<LogEntry>> read(
            Etcd etcd, EtcdKeys keys, long revision, List<KeyValue> watched, Map<NamespaceName, NamespaceState> states)
            throws IOException {
        List<KeyValue> commits = watched.stream()
                .filter(value -> keys.commitNamespace(value.getKey()).isPresent())
                .toList();
        long last = commits.stream().mapToLong(KeyValue::getModRevision).max().orElse(0);
        long from = Math.max(EtcdCompactor.compactedRevision(keys, watched) + 1, revision - EtcdWatch.MAX_BACKLOG);
        while (from <= last) {
            CommitHistory history = new CommitHistory(keys, commits, states);
            Set<ByteString> pendingKeys = new HashSet<>();
            commits.stream()
                    .filter(value -> value.getModRevision() == last)
                    .forEach(value -> pendingKeys.add(value.getKey()));
            Etcd.WatchHandle watch = etcd.watch(keys.commits(), from, history);
            try (watch) {
                if (history.consumeUntil(pendingKeys, last)) {
                    return history.completeHistories();
                }
            }
            from = history.restartRevision;
        }
        return Map.of();
    }

    @Override
    public void changed(List<Event> events) {
        eventQueue.add(events);
    }

    @Override
    public void compacted(long revision) {
        restartRevision = revision + 1;
        eventQueue.add(List.of());
    }

    @Override
    public void rolledBack(long revision) {
        // After etcd was restored from a snapshot, its history is unusable. Set the restart revision higher than any
        // real revision, so that read() gives up and returns no entries.
        compacted(Long.MAX_VALUE - 1);
    }

    /**
     * Applies watch events until the watch has delivered the etcd revision {@code last} for every key in
     * {@code pendingKeys}.
     *
     * @param pendingKeys the commit keys that were written at the revision {@code last}
     * @return true if all of those events arrived, or false if the watch must be restarted at {@link #restartRevision}
     */
    private boolean consumeUntil(Set<ByteString> pendingKeys, long last) throws IOException {
        try {
            while (!pendingKeys.isEmpty()) {
                List<Event> events = eventQueue.poll(EVENT_TIMEOUT.toSeconds(), TimeUnit.SECONDS);
                if (events == null) {
                    throw new EtcdException(
                            "timed out while reading the commit history from etcd; check the health of the etcd members",
                            false,
                            new TimeoutException());
                }
                if (restartRevision > 0) {
                    return false;
                }
                for (Event event : events) {
                    apply(event.getKv(), last);
                    if (event.getKv().getModRevision() >= last) {
                        pendingKeys.remove(event.getKv().getKey());
                    }
                }
            }
            return true;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted while reading the commit history", e);
        }
    }

    private void apply(KeyValue value, long last) throws IOException {
        NamespaceName namespace = keys.commitNamespace(value.getKey()).orElseThrow();
        NamespaceState state = states.get(namespace);
        boolean isCurrentRegistry = createRevisions.getOrDefault(value.getKey(), 0L) == value.getCreateRevision();
        if (state == null || !isCurrentRegistry || value.getModRevision() > last) {
            return;
        }
        Commit commit = Commit.readIfIntact(namespace, value.getValue()).orElse(null);
        if (commit == null || commit.isErasure()) {
            entries.remove(namespace);
            limits.remove(namespace);
            return;
        }
        Deque<LogEntry> retained = entries.computeIfAbsent(namespace, _ -> new ArrayDeque<>());
        RetainedEntries retention = limits.computeIfAbsent(namespace, _ -> new RetainedEntries());
        for (LogEntry entry : commit.entries(state.nodes())) {
            if (retained.isEmpty() || entry.revision() == retained.getLast().revision() + 1) {
                retained.addLast(entry);
                long first = retention.add(List.of(entry), LogEntry::estimatedBytes);
                while (retained.getFirst().revision() < first) {
                    retained.removeFirst();
                }
            }
        }
    }

    private Map<NamespaceName, List<LogEntry>> completeHistories() {
        Map<NamespaceName, List<LogEntry>> complete = new HashMap<>();
        entries.forEach((name, retained) -> {
            NamespaceState state = states.get(name);
            if (state != null && !retained.isEmpty() && retained.getLast().revision() == state.revision()) {
                complete.put(name, new ArrayList<>(retained));
            }
        });
        return complete;
    }
}
