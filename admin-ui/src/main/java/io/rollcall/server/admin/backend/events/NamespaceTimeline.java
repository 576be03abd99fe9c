package io.rollcall.server.admin.backend.events;

import io.rollcall.server.admin.backend.events.ReplicatedEvent.RegistryChange;
import io.rollcall.server.admin.backend.events.ReplicatedEvent.Takeover;
import io.rollcall.server.admin.view.EventId;
import io.rollcall.server.admin.view.EventKind;
import io.rollcall.server.admin.view.EventQuery;
import io.rollcall.server.registry.Branches;
import io.rollcall.server.registry.LogEntry;
import io.rollcall.server.registry.NamespaceState;
import io.rollcall.server.store.RetainedEntries;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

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
    private final NavigableMap<EventId, RegistryChange> updates = new ConcurrentSkipListMap<>();
    private final NavigableMap<EventId, Takeover> takeovers = new ConcurrentSkipListMap<>();

    private final RetainedEntries retention = new RetainedEntries(); // guarded by this, as are the next two fields
    /** The time of each retained entry, oldest first. */
    private final Deque<Instant> times = new ArrayDeque<>();

    private long latestNumber;
    private volatile @Nullable Instant completeSince;

    /** @param state the state from which this gateway follows the namespace, whose history may no longer be retained */
    NamespaceTimeline(String namespace, NamespaceState state, Instant now) {
        this.namespace = namespace;
        this.completeSince = state.isEmpty() ? null : now;
    }

    /**
     * Adds an event for each of the namespace's next log entries.
     *
     * @param isLogged tests whether an entry is already in this gateway's audit log. Such an entry gets no event here,
     *     because the console would list it twice.
     */
    synchronized void add(NamespaceState after, List<LogEntry> entries, Predicate<LogEntry> isLogged, Instant now) {
        if (entries.isEmpty()) {
            return;
        }
        // Of an earlier release's entries, we know only that they precede the first entry that has a time.
        Instant upperBound = entries.stream()
                .map(LogEntry::time)
                .filter(Objects::nonNull)
                .findFirst()
                .orElse(now);
        for (LogEntry entry : entries) {
            Instant time = Objects.requireNonNullElse(entry.time(), upperBound);
            times.addLast(time);
            if (!isLogged.test(entry)) {
                EventId id = nextId(time);
                (entry.isUpdate() ? updates : changes).put(id, new RegistryChange(id, entry));
            }
        }
        dropBefore(retention.add(entries, LogEntry::estimatedBytes), after);
    }

    private EventId nextId(Instant time) {
        long next = Math.max(latestNumber + 1, time.toEpochMilli() * 1_000);
        latestNumber = next + Math.max(0, CHANGE_MICROS - next % 1_000);
        return new EventId(namespace, latestNumber);
    }

    private void dropBefore(long oldestRevision, NamespaceState state) {
        for (NavigableMap<EventId, RegistryChange> events : List.of(changes, updates)) {
            while (!events.isEmpty() && events.firstEntry().getValue().entry().revision() < oldestRevision) {
                events.pollFirstEntry();
            }
        }
        while (times.size() > state.revision() - oldestRevision + 1) {
            times.removeFirst();
        }
        List<Branches.Branch> branches = state.branches().oldestFirst();
        boolean isWhole =
                oldestRevision <= (branches.isEmpty() ? 1 : branches.getFirst().first());
        completeSince = isWhole ? null : times.peekFirst();
    }

    /** Returns the time before which changes may be missing, or empty if the namespace's whole history is retained. */
    Optional<Instant> completeSince() {
        return Optional.ofNullable(completeSince);
    }

    synchronized void addTakeover(Instant time, String from, String to) {
        long previous = takeovers.isEmpty() ? 0 : takeovers.lastKey().number();
        EventId id = new EventId(namespace, Math.max(previous + 1, time.toEpochMilli() * 1_000 + TAKEOVER_MICROS));
        takeovers.put(id, new Takeover(id, from, to));
        if (takeovers.size() > MAX_TAKEOVERS) {
            takeovers.pollFirstEntry();
        }
    }

    /** Returns the events that the query may select, as several iterators. Each starts with its newest event. */
    Stream<Iterator<? extends ReplicatedEvent>> candidates(EventQuery query) {
        List<NavigableMap<EventId, ? extends ReplicatedEvent>> selected = new ArrayList<>();
        if (query.mayMatch(EventKind.CHANGE)) {
            selected.add(changes);
            if (query.filter().hasUpdates()) {
                selected.add(updates);
            }
        }
        if (query.mayMatch(EventKind.GATEWAY)) {
            selected.add(takeovers);
        }
        return selected.stream()
                .map(events -> events.headMap(query.end(), false)
                        .descendingMap()
                        .values()
                        .iterator());
    }
}
