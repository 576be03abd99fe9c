package io.rollcall.server.audit;

import io.rollcall.adminui.ConsoleAudit.RefusalReason;
import io.rollcall.adminui.ConsoleBackend;
import io.rollcall.adminui.ConsoleReports.EventKind;
import io.rollcall.adminui.ConsoleReports.EventPage;
import io.rollcall.adminui.ConsoleReports.GatewayEvent;
import io.rollcall.adminui.EventId;
import io.rollcall.adminui.EventQuery;
import io.rollcall.server.audit.AuditEvent.Kind;
import io.rollcall.server.namespace.NamespaceName;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentNavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Consumer;

/**
 * Holds the latest audit events in memory for the console. A registry change becomes visible when it is committed. Any
 * other event becomes visible as soon as it is written to the audit log.
 *
 * <pre>
 *   a change is written:      the event waits in the "uncommitted" map
 *   its commit succeeds:      the event moves to the "byId" map, where queries find it
 *   its commit fails:         the event is dropped
 *   another event is written: the event goes directly to the "byId" map
 * </pre>
 *
 * <p>Events are grouped by namespace and kind. When the total size of all events exceeds {@value #MAX_BYTES} bytes, the
 * oldest events in the largest group are evicted. A busy namespace therefore cannot displace another namespace's
 * events, and a flood of refusals cannot displace changes. Executed console actions are also grouped by user and
 * action, so a user cannot displace the records of account changes.
 *
 * <p>This class is thread-safe, and queries are lock-free.
 */
final class RecentEvents {
    static final int MAX_BYTES = 8 << 20;

    /**
     * Each eviction removes 1/16 of the events in the largest group. Evicting many events at a time avoids frequent
     * searches for the largest group.
     */
    private static final int EVICTION_DIVISOR = 16;

    private final ConcurrentNavigableMap<EventId, GatewayEvent> byId = new ConcurrentSkipListMap<>();
    /**
     * The IDs of the events in each group, oldest first. This map,
     * {@link #uncommitted} and {@code bytes} are guarded by {@code this}.
     */
    private final Map<Group, Deque<EventId>> groups = new HashMap<>();

    private final Map<String, List<GatewayEvent>> uncommitted = new HashMap<>();
    private final Map<String, EventId> lastIds = new ConcurrentHashMap<>();
    private final int maxBytes;
    private long bytes;
    private volatile Consumer<Optional<NamespaceName>> listener = namespace -> {};

    /** @param source the user and action of an executed console action, or empty for all other events */
    private record Group(String namespace, EventKind kind, String source) {
        static Group of(GatewayEvent event) {
            boolean isExecutedAction = event.kind() == EventKind.CONSOLE
                    && !event.method().isEmpty()
                    && (event.reason().isEmpty() || event.reason().equals(RefusalReason.FAILED.name()));
            return new Group(
                    event.namespace(), event.kind(), isExecutedAction ? event.caller() + " " + event.method() : "");
        }
    }

    RecentEvents() {
        this(MAX_BYTES);
    }

    RecentEvents(int maxBytes) {
        this.maxBytes = maxBytes;
    }

    /**
     * Sets the listener that is called whenever an event other than a registry change is added. The listener receives
     * the event's namespace, if any, and must not block.
     */
    void onEvent(Consumer<Optional<NamespaceName>> newListener) {
        listener = newListener;
    }

    /**
     * Adds events that were just written to consecutive log lines. {@code last} is the line number of the last event.
     */
    void written(List<AuditEvent> lines, long last) {
        long line = last - lines.size();
        for (AuditEvent auditEvent : lines) {
            GatewayEvent event = EventDescriber.of(nextId(auditEvent), ++line, auditEvent);
            if (auditEvent.hasKind(Kind.CHANGE)) {
                addUncommitted(event);
            } else {
                add(event);
                listener.accept(Optional.of(event.namespace())
                        .filter(name -> !name.isEmpty())
                        .map(NamespaceName::new));
            }
        }
    }

    private EventId nextId(AuditEvent event) {
        String namespace = EventDescriber.namespace(event);
        return lastIds.compute(
                namespace.isEmpty() ? ConsoleBackend.GATEWAY : namespace,
                (name, last) -> (last == null ? new EventId(name, 0) : last).next(event.time()));
    }

    private synchronized void addUncommitted(GatewayEvent change) {
        uncommitted
                .computeIfAbsent(change.namespace(), name -> new ArrayList<>())
                .add(change);
    }

    /** Makes the namespace's pending changes visible to queries. Called after a successful commit. */
    synchronized void committed(NamespaceName namespace) {
        List<GatewayEvent> changes = uncommitted.remove(namespace.value());
        if (changes != null) {
            changes.forEach(this::add);
        }
    }

    /** Discards all uncommitted changes after a failed commit. */
    synchronized void retracted() {
        uncommitted.clear();
    }

    private synchronized void add(GatewayEvent event) {
        byId.put(event.id(), event);
        groups.computeIfAbsent(Group.of(event), group -> new ArrayDeque<>()).add(event.id());
        bytes += bytes(event);
        while (bytes > maxBytes) {
            dropOldest();
        }
    }

    private void dropOldest() {
        Deque<EventId> largest =
                groups.values().stream().max(Comparator.comparing(Deque::size)).orElseThrow();
        for (int dropped = largest.size() / EVICTION_DIVISOR; dropped >= 0; dropped--) {
            GatewayEvent event = byId.remove(largest.remove());
            bytes -= event == null ? 0 : bytes(event);
        }
        groups.values().removeIf(Deque::isEmpty);
    }

    /** Returns the approximate memory usage of an event, in bytes. */
    private static int bytes(GatewayEvent event) {
        int fixed = 600; // the event object, its String objects and its entries in byId and groups
        int texts = event.descriptions().stream()
                .mapToInt(text -> 60 + text.length())
                .sum();
        return fixed
                + texts
                + event.summary().length()
                + event.caller().length()
                + event.address().length()
                + event.certificate().length()
                + event.message().length();
    }

    EventPage find(EventQuery query) {
        List<GatewayEvent> found = new ArrayList<>();
        var candidates = query.before().map(byId::headMap).orElse(byId);
        for (GatewayEvent event : candidates.descendingMap().values()) {
            if (query.matches(event)) {
                if (found.size() == query.limit()) {
                    return new EventPage(found, true, since(query));
                }
                found.add(event);
            }
        }
        return new EventPage(found, false, since(query));
    }

    private Optional<Instant> since(EventQuery query) {
        return byId.values().stream().filter(query::isVisible).findFirst().map(GatewayEvent::time);
    }
}
