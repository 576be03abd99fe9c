package io.rollcall.server.admin.view;

import io.rollcall.server.admin.view.EventPage.Coverage;
import io.rollcall.server.admin.view.EventPage.Stop;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A page of events in which an event and its repeats share one row. A change of state is folded only with the repeats
 * that directly precede it, because its order tells the story. Other repeats need not be adjacent, since a refused
 * client may cause several events in turn. Events of different epochs never share a row, and the rows are ordered by
 * their newest events:
 *
 * <pre>
 *   04:05 node 1 became the leader        04:05 node 1 became the leader
 *   04:04 node 7 was refused              04:04 node 7 was refused, 2 times since 04:02
 *   04:03 node 3 became the leader  ──▶   04:03 node 3 became the leader
 *   04:02 node 7 was refused              04:01 node 1 became the leader
 *   04:01 node 1 became the leader
 * </pre>
 *
 * @param rows the rows, newest first
 * @param next see {@link EventPage#next}
 */
public record FoldedEvents(List<Row> rows, Optional<EventId> next, Coverage coverage) {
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
     * @param isCutOff whether the next page may have further repeats
     */
    public record Row(List<GatewayEvent> events, Optional<Epoch> epoch, boolean isCutOff) {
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
        List<GatewayEvent> events = page.events();
        List<List<GatewayEvent>> rows = new ArrayList<>();
        Map<List<?>, List<GatewayEvent>> oldestRows = new HashMap<>();
        for (int i = 0; i < events.size(); i++) {
            GatewayEvent event = events.get(i);
            List<?> key = key(event, Optional.ofNullable(epochs.get(event.id())));
            List<GatewayEvent> row = oldestRows.get(key);
            // Two changes that are adjacent in a narrowed list may have had others between them.
            if (row == null
                    || (event.isChangeOfState() && query.filter().isNarrowed())
                    || !mayContinue(row, events.get(i - 1), event.time())) {
                if (rows.size() == query.limit()) {
                    // The event that does not fit is no repeat of the last one, but later ones may repeat other rows.
                    Coverage all = page.coverage();
                    return new FoldedEvents(
                            rows(rows, epochs, cut -> mayContinue(cut, event, event.time())),
                            Optional.of(events.get(i - 1).id()),
                            new Coverage(Stop.PAGE_FULL, all.since(), all.sharedSince()));
                }
                row = new ArrayList<>();
                rows.add(row);
                oldestRows.put(key, row);
            }
            row.add(event);
        }
        Optional<Instant> cutAt = page.next().map(EventId::time);
        return new FoldedEvents(
                rows(rows, epochs, row -> cutAt.isPresent() && mayContinue(row, events.getLast(), cutAt.get())),
                page.next(),
                page.coverage());
    }

    /** Returns whether a repeat at this time, which the list has directly after {@code previous}, would join the row. */
    private static boolean mayContinue(List<GatewayEvent> row, GatewayEvent previous, Instant time) {
        GatewayEvent oldest = row.getLast();
        return !time.plus(MAX_PAUSE).isBefore(oldest.time())
                && (!oldest.isChangeOfState() || oldest.id().equals(previous.id()));
    }

    private static List<Row> rows(
            List<List<GatewayEvent>> rows, Map<EventId, Epoch> epochs, Predicate<List<GatewayEvent>> isCutOff) {
        return rows.stream()
                .map(row -> new Row(
                        row, Optional.ofNullable(epochs.get(row.getFirst().id())), isCutOff.test(row)))
                .toList();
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
                event.source().isOfDeletedNamespace(),
                event.summary(),
                event.isUpdate(),
                event.details().nodes(),
                event.request().caller(),
                event.request().host(),
                event.request().certificate(),
                event.failure().cause(),
                DIGITS.matcher(event.details().message()).replaceAll(""));
    }
}
