package io.rollcall.cli.status;

import io.rollcall.admin.EventTypes.Event;
import io.rollcall.admin.EventTypes.EventList;
import io.rollcall.admin.EventTypes.Repeats;
import io.rollcall.cli.connection.AdminClient;
import io.rollcall.cli.connection.Reply;
import io.rollcall.cli.output.Json;
import io.rollcall.cli.output.Output;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Reads events page by page, and prints them oldest first, so that each run's events follow its start. A period may
 * have more events than fit into memory. Of the older pages, it therefore keeps only the paths, and reads them again
 * when it prints. Not thread-safe.
 */
final class EventLister {
    private static final int MAX_PAGE_SIZE = 10_000;
    private static final int MAX_KEPT_EVENTS = 20_000;
    private static final Duration PROGRESS_INTERVAL = Duration.ofSeconds(2);

    private final AdminClient api;
    private final Output output;
    private final String filter;

    /** The cells of each event, or its one line of JSON, newest first. */
    private final List<List<String>> rows = new ArrayList<>();

    /** The pages that are older than {@code rows}, newest first. */
    private final List<String> olderPaths = new ArrayList<>();

    private int found;
    private @Nullable Instant from;
    private @Nullable EventList lastPage;

    /** @param filter the query parameters that select the events */
    EventLister(AdminClient api, Output output, String filter) {
        this.api = api;
        this.output = output;
        this.filter = filter;
    }

    void readSince(Instant start) {
        from = start;
        readLatest(Integer.MAX_VALUE);
    }

    /** Follows the gateway's cursor until it has found this many events, or the log ends. */
    void readLatest(int count) {
        long reportedAt = System.nanoTime();
        EventList page = readPage(count);
        while (page.next() != null && found < count) {
            if (System.nanoTime() - reportedAt > PROGRESS_INTERVAL.toNanos()) {
                reportedAt = System.nanoTime();
                Instant reached = page.events().isEmpty()
                        ? page.since()
                        : page.events().getLast().time();
                output.note("Searched back to " + time(Objects.requireNonNull(reached)) + " UTC, and found " + found
                        + " so far...");
            }
            page = readPage(count - found);
        }
    }

    private EventList readPage(int size) {
        String path = "/audit?" + filter + "&size=" + Math.min(size, MAX_PAGE_SIZE)
                + (from == null ? "" : "&from=" + from) + (lastPage == null ? "" : "&before=" + lastPage.next());
        Reply<EventList> reply = api.get(path, EventList.class);
        lastPage = reply.value();
        if (found < MAX_KEPT_EVENTS) {
            rows.addAll(rows(reply));
        } else if (!lastPage.events().isEmpty()) {
            olderPaths.add(path);
        }
        found += lastPage.events().size();
        return lastPage;
    }

    private List<List<String>> rows(Reply<EventList> page) {
        return output.isJson()
                ? page.items("events", Event.class).stream()
                        .map(event -> List.of(Json.line(event)))
                        .toList()
                : page.value().events().stream()
                        .map(event -> List.of(time(event), describe(event)))
                        .toList();
    }

    boolean isEmpty() {
        return rows.isEmpty();
    }

    /** Prints the events that a single request finds. */
    void printRecent(int count) {
        String ifNone = readPage(count).next() == null ? "No events." : "No recent events.";
        printRows(rows, ifNone);
    }

    /** Prints the events that were read, and says which ones may be missing. */
    void print() {
        EventList page = Objects.requireNonNull(lastPage);
        olderPaths.reversed().forEach(path -> printRows(rows(api.get(path, EventList.class)), ""));
        printRows(rows, "No events.");
        if (page.next() != null) {
            output.warn("older events are omitted; to see more, pass --since DURATION", Map.of());
        } else if (from != null || rows.isEmpty()) {
            new StatusText(output).printStartOfRecord(page.since(), Objects.requireNonNullElse(from, Instant.EPOCH));
        }
        if (page.sharedSince() != null) {
            output.note(
                    "Changes that other gateways made are complete only from " + time(page.sharedSince()) + " UTC on.");
        }
    }

    private void printRows(List<List<String>> newestFirst, String ifNone) {
        if (output.isJson()) {
            newestFirst.reversed().forEach(row -> output.jsonLine(row.getFirst()));
        } else if (newestFirst.isEmpty()) {
            output.line(ifNone);
        } else {
            output.table(List.of("TIME (UTC)", "EVENT"), newestFirst.reversed());
        }
    }

    private static String time(Event event) {
        boolean isUpperBound = event.origin().equals("replicated") && "unknown".equals(event.changeCause());
        return (isUpperBound ? "before " : "") + time(event.time());
    }

    private static String time(Instant time) {
        return StatusText.CLOCK_TIME.format(time);
    }

    private static String describe(Event event) {
        boolean isFailedAction =
                event.reason().equals("FAILED") && !event.message().isEmpty();
        String text = String.join("; ", event.descriptions()) + (isFailedAction ? " (" + event.message() + ")" : "");
        Repeats repeats = event.repeats();
        if (repeats == null) {
            return text;
        }
        String atLeast = repeats.isCutOff() == null ? "" : "at least ";
        return text + " (" + atLeast + repeats.count() + " times since " + time(repeats.since()) + ")";
    }
}
