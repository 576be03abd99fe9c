package io.rollcall.server.store.etcd;

import com.google.protobuf.ByteString;
import io.rollcall.etcd.Event;
import io.rollcall.etcd.KeyValue;
import io.rollcall.server.namespace.NamespaceName;
import io.rollcall.server.registry.LogEntry;
import io.rollcall.server.registry.NamespaceState;
import io.rollcall.server.store.HeldEntries;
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

/**
 * Reads the latest log entries of all namespaces: the earlier values of the commits' keys, which etcd keeps until they are
 * compacted. Used once, by one thread; reports arrive on another one.
 */
final class CommitHistory implements Etcd.Listener {
    /** How many revisions of etcd are read: what is older is of no use to most watchers that resume. */
    private static final long MOST = 50_000;

    private static final Duration LONGEST_SILENCE = Duration.ofSeconds(20);

    private final EtcdKeys keys;
    private final Map<NamespaceName, NamespaceState> states;
    /** The revisions of etcd at which the keys were made: values from before are of a registry that was deleted. */
    private final Map<ByteString, Long> made = new HashMap<>();

    private final Map<NamespaceName, Deque<LogEntry>> entries = new HashMap<>();
    private final Map<NamespaceName, HeldEntries> limits = new HashMap<>();
    private final BlockingQueue<List<Event>> reported = new LinkedBlockingQueue<>();
    /** Where to begin anew, since what was before is compacted. */
    private volatile long again;

    private CommitHistory(EtcdKeys keys, List<KeyValue> commits, Map<NamespaceName, NamespaceState> states) {
        this.keys = keys;
        this.states = states;
        commits.forEach(value -> made.put(value.getKey(), value.getCreateRevision()));
    }

    /**
     * @param watched the commits' keys with their present values, among others
     * @param states that the values lead to
     * @return the entries of each namespace, the oldest first, up to its state; nothing where they do not lead there
     */
    static Map<NamespaceName, List<LogEntry>> read(
            Etcd etcd, EtcdKeys keys, List<KeyValue> watched, Map<NamespaceName, NamespaceState> states)
            throws IOException {
        List<KeyValue> commits = watched.stream()
                .filter(value -> keys.committed(value.getKey()).isPresent())
                .toList();
        long last = commits.stream().mapToLong(KeyValue::getModRevision).max().orElse(0);
        long from = Math.max(EtcdHistory.deletedTo(keys, watched) + 1, last - MOST);
        while (from <= last) {
            CommitHistory history = new CommitHistory(keys, commits, states);
            Set<ByteString> due = new HashSet<>();
            commits.stream().filter(value -> value.getModRevision() == last).forEach(value -> due.add(value.getKey()));
            Etcd.Watching watching = etcd.watch(keys.commits(), from, history);
            try {
                if (history.takeUntil(due, last)) {
                    return history.complete();
                }
            } finally {
                watching.close();
            }
            from = history.again;
        }
        return Map.of();
    }

    @Override
    public void changed(List<Event> events) {
        reported.add(events);
    }

    @Override
    public void compacted(long revision) {
        again = revision;
        reported.add(List.of());
    }

    @Override
    public void wentBack(long revision) {
        compacted(Long.MAX_VALUE); // there is no history then
    }

    /** @return whether the last commits were reported; otherwise to begin {@link #again} */
    private boolean takeUntil(Set<ByteString> due, long last) throws IOException {
        try {
            while (!due.isEmpty()) {
                List<Event> events = reported.poll(LONGEST_SILENCE.toSeconds(), TimeUnit.SECONDS);
                if (events == null) {
                    throw new IOException("etcd does not report what was committed; see whether its members are well");
                }
                if (again > 0) {
                    return false;
                }
                for (Event event : events) {
                    take(event.getKv(), last);
                    if (event.getKv().getModRevision() >= last) {
                        due.remove(event.getKv().getKey());
                    }
                }
            }
            return true;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted while the history was read", e);
        }
    }

    private void take(KeyValue value, long last) throws IOException {
        NamespaceName namespace = keys.committed(value.getKey()).orElseThrow();
        NamespaceState state = states.get(namespace);
        boolean isOfRegistry = made.getOrDefault(value.getKey(), 0L) == value.getCreateRevision();
        if (state == null || !isOfRegistry || value.getModRevision() > last) {
            return;
        }
        Deque<LogEntry> held = entries.computeIfAbsent(namespace, name -> new ArrayDeque<>());
        HeldEntries kept = limits.computeIfAbsent(namespace, name -> new HeldEntries());
        for (LogEntry entry : Commit.read(namespace, value.getValue()).entries(state.nodes())) {
            if (held.isEmpty() || entry.revision() == held.getLast().revision() + 1) {
                held.addLast(entry);
                long first = kept.add(List.of(entry), LogEntry::heldBytes);
                while (held.getFirst().revision() < first) {
                    held.removeFirst();
                }
            }
        }
    }

    private Map<NamespaceName, List<LogEntry>> complete() {
        Map<NamespaceName, List<LogEntry>> complete = new HashMap<>();
        entries.forEach((name, held) -> {
            NamespaceState state = states.get(name);
            if (state != null && !held.isEmpty() && held.getLast().revision() == state.revision()) {
                complete.put(name, new ArrayList<>(held));
            }
        });
        return complete;
    }
}
