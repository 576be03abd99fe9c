package io.rollcall.server.admin.view;

import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * A page of events. It has every matching event from the query's start back to {@code next}, and no older one.
 *
 * @param events the events, newest first
 * @param next the cursor for the next page, which lists the events that are older than this ID; empty if nothing is left
 *     to search
 */
public record EventPage(List<GatewayEvent> events, Optional<EventId> next, Coverage coverage) {
    /** The result of a search while the audit log cannot be read. */
    public static final EventPage UNREADABLE = new EventPage(
            List.of(), Optional.empty(), new Coverage(Stop.UNREADABLE, Optional.empty(), Optional.empty()));

    public EventPage {
        events = List.copyOf(events);
    }

    /** Why a search has stopped. */
    public enum Stop {
        /** There are no older matching events. */
        END,
        /** There is an older matching event, for which the page has no room. */
        PAGE_FULL,
        /** The search has examined as many records as one request may. Older ones may or may not match. */
        SCAN_LIMIT,
        UNREADABLE
    }

    /**
     * How far back the events are known.
     *
     * @param since the time at which a search reached its scan limit, and otherwise the start of the log or of the
     *     period; empty if there is neither
     * @param sharedSince the time before which the changes that other gateways made are missing, or empty if none are
     */
    public record Coverage(Stop stop, Optional<Instant> since, Optional<Instant> sharedSince) {}
}
