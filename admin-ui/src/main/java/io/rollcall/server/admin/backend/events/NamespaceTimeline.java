package io.rollcall.server.admin.backend.events;

import io.rollcall.server.admin.backend.events.ReplicatedEvent.RegistryChange;
import io.rollcall.server.admin.backend.events.ReplicatedEvent.Takeover;
import io.rollcall.server.admin.view.EventId;
import io.rollcall.server.registry.Change;
import io.rollcall.server.registry.LogEntry;
import io.rollcall.server.registry.NamespaceState;
import io.rollcall.server.store.RetainedEntries;
import java.time.Instant;
import java.util.Iterator;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The {@linkplain ReplicatedEvent replicated events} of one namespace. Thread-safe; readers take no lock.
 *
 * <p>The event for a registry change refers to that change's {@link LogEntry}. The gateway retains recent entries
 * anyway, so that watches can resume. This class keeps an event only as long as its entry is retained for that purpose,
 * so the entries need no extra memory.
 */
final class NamespaceTimeline {
    private static final int MAX_TAKEOVERS = 100;

    // The number in an event's ID is its time in milliseconds, followed by three digits that count the events within
    // that millisecond. Audit records count from 0. Takeovers and replicated changes count from these higher offsets,
    // so that their IDs do not collide with those of audit records.
    private static final int TAKEOVER_MICROS = 400;
    private static final int CHANGE_MICROS = 500;

    private final String namespace;
    private final NavigableMap<EventId, RegistryChange> changes = new ConcurrentSkipListMap<>();
    private final NavigableMap<EventId, Takeover> takeovers = new ConcurrentSkipListMap<>();
    private final RetainedEntries retention = new RetainedEntries(); // guarded by this, as are the following fields
    private final MethodInference methods = new MethodInference();
    private Instant latestTime = Instant.EPOCH;
    private long latestNumber;

    NamespaceTimeline(String namespace) {
        this.namespace = namespace;
    }

    /** Adds the history that was loaded at startup. An entry without a time gets the time of the entry before it. */
    synchronized void load(NamespaceState state, List<LogEntry> history, Predicate<LogEntry> isLogged, Instant now) {
        latestTime = times(history).findFirst().orElse(now);
        history.forEach(entry -> add(List.of(entry), isLogged, latestTime));
        methods.continueFrom(state);
    }

    /**
     * Adds an event for each log entry of one commit.
     *
     * @param isLogged tests whether an entry is already in this gateway's audit log. Such an entry gets no event here,
     *     because the console would list it twice.
     * @param estimate the time to show if none of the entries contains a timestamp
     */
    synchronized void add(
            NamespaceState after, List<LogEntry> entries, Predicate<LogEntry> isLogged, Instant estimate) {
        add(entries, isLogged, estimate);
        methods.continueFrom(after);
    }

    private void add(List<LogEntry> entries, Predicate<LogEntry> isLogged, Instant estimate) {
        if (entries.isEmpty()) {
            return;
        }
        // A log entry has no timestamp of its own, but the node status or leader change in it has one, so use that. If
        // an entry only updates a node's details, that timestamp still dates from an earlier status change. Therefore,
        // ignore any timestamp that is not later than the previous event's.
        Instant before = latestTime;
        Instant time = times(entries).filter(before::isBefore).findFirst().orElse(estimate);
        for (LogEntry entry : entries) {
            String method = methods.next(entry.change());
            Optional<Instant> own = timeOf(entry.change());
            time = own.filter(time::isBefore).orElse(time);
            if (!isLogged.test(entry)) {
                latestNumber = Math.max(latestNumber + 1, time.toEpochMilli() * 1_000 + CHANGE_MICROS);
                EventId id = new EventId(namespace, latestNumber);
                changes.put(id, new RegistryChange(id, entry, method, own.equals(Optional.of(time))));
            }
        }
        latestTime = time;
        long oldest = retention.add(entries, LogEntry::estimatedBytes);
        while (!changes.isEmpty() && changes.firstEntry().getValue().entry().revision() < oldest) {
            changes.pollFirstEntry();
        }
    }

    synchronized void addTakeover(Instant time, String from, String to) {
        long previous = takeovers.isEmpty() ? 0 : takeovers.lastKey().number();
        EventId id = new EventId(namespace, Math.max(previous + 1, time.toEpochMilli() * 1_000 + TAKEOVER_MICROS));
        takeovers.put(id, new Takeover(id, from, to));
        if (takeovers.size() > MAX_TAKEOVERS) {
            takeovers.pollFirstEntry();
        }
    }

    /**
     * Returns the events that precede the given ID, as one iterator for registry changes and one for takeovers. Each
     * iterator starts with its newest event.
     */
    Stream<Iterator<? extends ReplicatedEvent>> before(EventId id) {
        return Stream.of(changes, takeovers)
                .map(events ->
                        events.headMap(id, false).descendingMap().values().iterator());
    }

    private static Stream<Instant> times(List<LogEntry> entries) {
        return entries.stream().flatMap(entry -> timeOf(entry.change()).stream());
    }

    private static Optional<Instant> timeOf(Change change) {
        return switch (change) {
            case Change.NodeChanged(var node, var _) -> Optional.of(node.statusSince());
            case Change.LeaderChanged(var _, var leader) -> Optional.of(leader.since());
            case Change.NodeRemoved _, Change.BootstrapChanged _ -> Optional.empty();
        };
    }
}
