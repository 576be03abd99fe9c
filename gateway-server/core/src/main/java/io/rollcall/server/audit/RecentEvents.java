package io.rollcall.server.audit;

import io.rollcall.adminui.ConsoleReports.EventPage;
import io.rollcall.adminui.ConsoleReports.GatewayEvent;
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
import java.util.concurrent.ConcurrentNavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Consumer;

/**
 * The latest lines of the audit log, in memory, for the console. Changes appear when they are committed, all others when
 * they are written.
 *
 * <pre>
 *   written ─┬─ change ──▶ intended ── committed ──▶ byLine
 *            │                       └ retracted ──▶ (dropped)
 *            └─ others ────────────────────────────▶ byLine
 * </pre>
 *
 * <p>When all of them take more than {@value #MOST_BYTES} bytes, the largest share loses its oldest events. A share is a
 * kind of event in a namespace: so no namespace displaces another's events, and no flood of refusals its changes.
 *
 * <p>Threads: any; queries take no lock.
 */
final class RecentEvents {
    static final int MOST_BYTES = 8 << 20;

    /** Dropped at once, so that the largest share is looked for seldom. */
    private static final int DROPPED_PART = 16;

    private final ConcurrentNavigableMap<Long, GatewayEvent> byLine = new ConcurrentSkipListMap<>();
    /** The lines of each share, the oldest first; guarded by this, like all below. */
    private final Map<Share, Deque<Long>> shares = new HashMap<>();

    private final Map<String, List<GatewayEvent>> intended = new HashMap<>();
    private final int mostBytes;
    private long bytes;
    private volatile Consumer<Optional<NamespaceName>> listener = whose -> {};

    private record Share(String namespace, Enum<?> kind) {}

    RecentEvents() {
        this(MOST_BYTES);
    }

    RecentEvents(int mostBytes) {
        this.mostBytes = mostBytes;
    }

    /** @param newListener told of each event that is no change, with its namespace; must return at once */
    void onEvent(Consumer<Optional<NamespaceName>> newListener) {
        listener = newListener;
    }

    /** @param last the number of the last of these lines; the others precede it without a gap */
    void written(List<AuditEvent> lines, long last) {
        long line = last - lines.size();
        for (AuditEvent each : lines) {
            GatewayEvent event = EventWords.of(++line, each);
            if (each.isOf(Kind.CHANGE)) {
                intend(event);
            } else {
                add(event);
                listener.accept(Optional.of(event.namespace())
                        .filter(name -> !name.isEmpty())
                        .map(NamespaceName::new));
            }
        }
    }

    private synchronized void intend(GatewayEvent change) {
        intended.computeIfAbsent(change.namespace(), name -> new ArrayList<>()).add(change);
    }

    /** The changes of a namespace that were written last are committed. */
    synchronized void committed(NamespaceName namespace) {
        List<GatewayEvent> changes = intended.remove(namespace.value());
        if (changes != null) {
            changes.forEach(this::add);
        }
    }

    /** The changes that were written last are not committed. */
    synchronized void retracted() {
        intended.clear();
    }

    private synchronized void add(GatewayEvent event) {
        byLine.put(event.line(), event);
        shares.computeIfAbsent(new Share(event.namespace(), event.kind()), share -> new ArrayDeque<>())
                .add(event.line());
        bytes += bytes(event);
        while (bytes > mostBytes) {
            dropOldest();
        }
    }

    private void dropOldest() {
        Deque<Long> largest =
                shares.values().stream().max(Comparator.comparing(Deque::size)).orElseThrow();
        for (int dropped = largest.size() / DROPPED_PART; dropped >= 0; dropped--) {
            GatewayEvent event = byLine.remove(largest.remove());
            bytes -= event == null ? 0 : bytes(event);
        }
        shares.values().removeIf(Deque::isEmpty);
    }

    /** Returns the approximate size in memory. */
    private static int bytes(GatewayEvent event) {
        int fixed = 600; // the record, its strings' own objects, and its places in both maps
        int texts = event.what().stream().mapToInt(text -> 60 + text.length()).sum();
        return fixed
                + texts
                + event.caller().length()
                + event.address().length()
                + event.certificate().length()
                + event.message().length();
    }

    EventPage find(EventQuery query) {
        List<GatewayEvent> found = new ArrayList<>();
        for (GatewayEvent event :
                byLine.headMap(query.before(), false).descendingMap().values()) {
            if (query.matches(event)) {
                if (found.size() == query.most()) {
                    return new EventPage(found, true, since());
                }
                found.add(event);
            }
        }
        return new EventPage(found, false, since());
    }

    private Optional<Instant> since() {
        return Optional.ofNullable(byLine.firstEntry())
                .map(oldest -> oldest.getValue().time());
    }
}
