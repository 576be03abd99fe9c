package io.rollcall.server.admin.view;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A page of events in which an event and its repeats share one row. Repeats need not be adjacent, because a node that
 * keeps restarting causes several events in turn. Events of different epochs never share a row. The rows are ordered by
 * their newest events. For example, the four events on the left become the two rows on the right:
 *
 * <pre>
 *   04:03 node 2 failed
 *   04:02 node 2 registered          04:03 node 2 failed, 2 times since 04:01
 *   04:01 node 2 failed        ──▶   04:02 node 2 registered, 2 times since 04:00
 *   04:00 node 2 registered
 * </pre>
 *
 * @param rows the rows, newest first
 * @param next the cursor for the next page, which lists the events that are older than this ID; empty if there are no
 *     older events
 * @param since see {@link EventPage#since}
 */
public record FoldedEvents(List<Row> rows, Optional<EventId> next, Optional<Instant> since) {
    /**
     * The longest time between two repeats of an event that still share one row. After a longer pause, the event
     * probably belongs to a new incident.
     */
    private static final Duration MAX_PAUSE = Duration.ofMinutes(10);

    private static final int EVENTS_PER_ROW = 5;
    private static final int MAX_EVENTS = 1_000;

    private static final Pattern DIGITS = Pattern.compile("\\d+");

    /**
     * @param events an event and its earlier repeats, newest first
     * @param epoch the epoch in which the events occurred, or empty if it is unknown
     */
    public record Row(List<GatewayEvent> events, Optional<Epoch> epoch) {
        public Row {
            events = List.copyOf(events);
        }

        public GatewayEvent newest() {
            return events.getFirst();
        }

        public GatewayEvent oldest() {
            return events.getLast();
        }
    }

    /**
     * Reads a bounded number of events, and groups each event with its repeats into one row. The query's limit is the
     * maximum number of rows.
     *
     * @param source returns the events for a query. It must omit the fields that the user may not see. Otherwise, the
     *     user could tell from the grouping whether two events differ in a hidden field.
     * @param epochChanges further events that reveal the epochs, but are not listed
     */
    public static FoldedEvents of(
            EventQuery query, Function<EventQuery, EventPage> source, List<GatewayEvent> epochChanges) {
        int toRead = Math.max(query.limit(), Math.min(query.limit() * EVENTS_PER_ROW, MAX_EVENTS));
        EventPage page = source.apply(query.limitedTo(toRead));
        Map<EventId, Epoch> epochs = Epoch.ofEach(Stream.concat(page.events().stream(), epochChanges.stream()));
        List<List<GatewayEvent>> rows = new ArrayList<>();
        Map<List<?>, List<GatewayEvent>> oldestRows = new HashMap<>();
        Optional<EventId> last = Optional.empty();
        boolean hasOlder = page.hasOlder();
        for (GatewayEvent event : page.events()) {
            List<?> key = key(event, Optional.ofNullable(epochs.get(event.id())));
            List<GatewayEvent> row = oldestRows.get(key);
            if (row == null
                    || event.time().plus(MAX_PAUSE).isBefore(row.getLast().time())) {
                if (rows.size() == query.limit()) {
                    hasOlder = true;
                    break;
                }
                row = new ArrayList<>();
                rows.add(row);
                oldestRows.put(key, row);
            }
            row.add(event);
            last = Optional.of(event.id());
        }
        List<Row> folded = rows.stream()
                .map(events -> new Row(
                        events, Optional.ofNullable(epochs.get(events.getFirst().id()))))
                .toList();
        return new FoldedEvents(folded, hasOlder ? last : Optional.empty(), page.since());
    }

    /** Splits the rows into the epochs that they belong to, newest first. The rows must be of one namespace. */
    public List<List<Row>> byEpoch() {
        return List.copyOf(rows.stream()
                .collect(Collectors.groupingBy(Row::epoch, LinkedHashMap::new, Collectors.toList()))
                .values());
    }

    /**
     * Returns the values that must be equal for events to share a row. The caller's port and the numbers in the message
     * are left out, because they change with each attempt.
     */
    private static List<?> key(GatewayEvent event, Optional<Epoch> epoch) {
        return List.of(
                epoch,
                event.namespace(),
                event.isOfDeletedNamespace(),
                event.summary(),
                event.nodes(),
                event.caller(),
                event.host(),
                event.certificate(),
                event.cause(),
                DIGITS.matcher(event.message()).replaceAll(""));
    }
}
