package io.rollcall.server.admin.backend.events;

import io.rollcall.admin.SecurityTypes.RefusalCount;
import io.rollcall.server.access.cert.HandshakeFailure;
import io.rollcall.server.admin.backend.advice.RefusalAdvice;
import io.rollcall.server.admin.view.EventFilter;
import io.rollcall.server.admin.view.EventPage;
import io.rollcall.server.admin.view.EventQuery;
import io.rollcall.server.admin.view.GatewayEvent;
import io.rollcall.server.base.error.Refusal;
import io.rollcall.server.store.audit.Audit;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Answers the console's queries for events. The results combine the records of the audit log with the
 * {@link ReplicatedEvents}. Thread-safe.
 *
 * <p>The cost of a query does not depend on the size of the log, or on the records of namespaces that the user may not
 * see (I1). An index finds the newest records by namespace, time and category, such as changes or refusals. Filters
 * that the index does not support, such as a text search, examine only a limited number of records in one request, and
 * return a cursor from which the caller continues.
 *
 * @param namespaceIds returns the ID of the namespace that has a name now, so that the events of earlier namespaces of
 *     that name can be hidden
 */
public record AuditEvents(
        Audit audit, ReplicatedEvents replicated, Function<String, Optional<String>> namespaceIds, MachineNames names) {
    private static final Logger log = LoggerFactory.getLogger(AuditEvents.class);

    /** The number of events that one request examines, unless it asks for more than that. */
    static final int SCAN_LIMIT = 5_000;

    private static final int MAX_LISTED = 10_000;

    /** Returns the latest matching events, newest first. */
    public EventPage find(EventQuery query) {
        return find(query, Math.clamp(query.limit() + 1L, SCAN_LIMIT, MAX_LISTED + 1));
    }

    EventPage find(EventQuery query, int scanLimit) {
        return search(query, scanLimit, text -> mayMatch(query.filter(), text), _ -> true);
    }

    /** Returns the matching changes to the bootstrap state, which name an epoch's run and mark its start. */
    public List<GatewayEvent> findEpochChanges(EventQuery query) {
        return search(query, SCAN_LIMIT, EventDescriber::mayChangeEpoch, ReplicatedEvent::isEpochChange)
                .events();
    }

    private EventPage search(
            EventQuery query,
            int scanLimit,
            Predicate<String> recordMayMatch,
            Predicate<ReplicatedEvent> replicatedMayMatch) {
        try {
            return new EventSearch(this, query).run(scanLimit, recordMayMatch, replicatedMayMatch);
        } catch (IOException e) {
            // Most pages include some events, and they must still open and show the alarms while the disk is failing.
            log.warn("the console cannot list events: {}", e.getMessage());
            return EventPage.UNREADABLE;
        }
    }

    /**
     * Tests a record's raw text against the filter. Returns false only if the record cannot match. This rules out most
     * records much more cheaply than parsing and describing them.
     */
    private static boolean mayMatch(EventFilter filter, String text) {
        return text.contains(filter.reason())
                && filter.node().stream().allMatch(node -> EventDescriber.mayConcern(text, node));
    }

    /** Returns the number of refusals per reason since startup, most frequent first. */
    public List<RefusalCount> refusalCounts() {
        return Stream.<Enum<?>>concat(Stream.of(Refusal.values()), Stream.of(HandshakeFailure.Reason.values()))
                .map(reason -> new RefusalCount(reason.name(), audit.refusals(reason), RefusalAdvice.of(reason.name())))
                .filter(refused -> refused.count() > 0)
                .sorted(Comparator.comparingLong(RefusalCount::count).reversed())
                .toList();
    }
}
