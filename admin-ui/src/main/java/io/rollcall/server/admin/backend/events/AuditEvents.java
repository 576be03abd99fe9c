package io.rollcall.server.admin.backend.events;

import io.rollcall.admin.SecurityTypes.RefusalCount;
import io.rollcall.server.access.cert.HandshakeFailure;
import io.rollcall.server.admin.backend.advice.RefusalAdvice;
import io.rollcall.server.admin.view.EventId;
import io.rollcall.server.admin.view.EventPage;
import io.rollcall.server.admin.view.EventQuery;
import io.rollcall.server.admin.view.EventView;
import io.rollcall.server.admin.view.GatewayEvent;
import io.rollcall.server.base.error.Refusal;
import io.rollcall.server.store.audit.Audit;
import io.rollcall.server.store.audit.AuditEvent.Category;
import io.rollcall.server.store.audit.AuditReader.ListedRecord;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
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
 * that the index does not support, such as a text search, examine only a limited number of records. That limit applies
 * separately to each category, so a flood of refusals cannot keep a search from finding changes.
 *
 * @param namespaceIds returns the ID of the namespace that has a name now, so that the events of earlier namespaces of
 *     that name can be hidden
 */
public record AuditEvents(
        Audit audit, ReplicatedEvents replicated, Function<String, Optional<String>> namespaceIds, MachineNames names) {
    private static final Logger log = LoggerFactory.getLogger(AuditEvents.class);

    /** The number of records in each category that a search by node, reason or text examines. */
    static final int MAX_SEARCHED = 3_000;

    private static final int MAX_LISTED = 10_000;
    private static final int MAX_SCANNED_BYTES = 8 << 20;
    private static final int BATCH_SIZE = 256;

    /** Returns the latest matching events, newest first. */
    public EventPage find(EventQuery query) {
        EventPage logged = findLogged(query);
        List<GatewayEvent> merged = new ArrayList<>(replicated.find(query, names));
        if (merged.isEmpty()) {
            return logged;
        }
        if (logged.hasOlder() && !logged.events().isEmpty()) {
            // The audit log has more matching events than were read for this page. The next page starts after this
            // page's last event. If this page ended with a replicated event that is older than all audit records read
            // so far, the unread records in between would appear on neither page. Drop such replicated events.
            EventId last = logged.events().getLast().id();
            merged.removeIf(event -> event.id().compareTo(last) < 0);
        }
        merged.addAll(logged.events());
        merged.sort(Comparator.comparing(GatewayEvent::id).reversed());
        List<GatewayEvent> page = merged.subList(0, Math.min(merged.size(), query.limit()));
        return new EventPage(
                page,
                logged.hasOlder() || merged.size() > page.size(),
                Stream.concat(logged.since().stream(), page.stream().map(GatewayEvent::time))
                        .min(Comparator.naturalOrder()));
    }

    /**
     * Returns the matching changes to the bootstrap state, which name an epoch's run and mark its start, in no
     * particular order. Examines at most {@value #MAX_SEARCHED} audit records.
     */
    public List<GatewayEvent> findEpochChanges(EventQuery query) {
        List<GatewayEvent> found = new ArrayList<>(replicated.find(query, names, ReplicatedEvent::isEpochChange));
        try {
            Scopes scopes = new Scopes(query, audit.reader(), namespaceIds);
            scan(query, scopes, Set.of(Category.CHANGE), MAX_SEARCHED, EventDescriber::mayChangeEpoch, found);
        } catch (IOException e) {
            // The page must still open while the disk is failing; see findLogged.
            log.warn("the console cannot list epochs: {}", e.getMessage());
        }
        return found;
    }

    private EventPage findLogged(EventQuery query) {
        try {
            return search(query);
        } catch (IOException e) {
            // Return an empty list instead of failing. Most pages include some events, and they must still open and
            // show the alarms while the disk is failing.
            log.warn("the console cannot list events: {}", e.getMessage());
            return new EventPage(List.of(), false, Optional.empty());
        }
    }

    private EventPage search(EventQuery query) throws IOException {
        Scopes scopes = new Scopes(query, audit.reader(), namespaceIds);
        Set<Category> categories = EnumSet.allOf(Category.class);
        categories.removeIf(category -> !query.mayMatch(EventDescriber.kind(category)));
        long since = Math.max(scopes.oldest(), query.period().firstNumber());
        List<GatewayEvent> found = new ArrayList<>();
        boolean hasOlder = false;
        Predicate<String> mayMatch = text -> mayMatch(query, text);
        if (query.node().isEmpty() && query.reason().isEmpty() && query.text().isEmpty()) {
            hasOlder =
                    scan(query, scopes, categories, MAX_LISTED, mayMatch, found).isPresent();
        } else {
            for (Category category : categories) {
                since = Math.max(
                        since,
                        scan(query, scopes, Set.of(category), MAX_SEARCHED, mayMatch, found)
                                .orElse(0));
            }
            found.sort(Comparator.comparing(GatewayEvent::id).reversed());
        }
        return new EventPage(
                found.subList(0, Math.min(found.size(), query.limit())),
                hasOlder || found.size() > query.limit(),
                since == 0 ? Optional.empty() : Optional.of(Instant.ofEpochMilli(since / 1_000)));
    }

    /**
     * Searches the audit log, and adds the newest matching events to {@code found}. Adds at most
     * {@code query.limit() + 1} events.
     *
     * @param mayMatch tests the raw text of a record, before the record is parsed
     * @return the record number of the last record that was examined, if the search stopped early because it had
     *     examined too many records or bytes; otherwise empty
     */
    private OptionalLong scan(
            EventQuery query,
            Scopes scopes,
            Set<Category> categories,
            int maxRecords,
            Predicate<String> mayMatch,
            List<GatewayEvent> found)
            throws IOException {
        EventId position = query.end();
        Predicate<ListedRecord> isListed = query.view() == EventView.RECORDS
                ? _ -> true
                : new ActionOutcomes(audit.trail(), scopes, position)::isListed;
        int records = 0;
        int matches = 0;
        long bytes = 0;
        for (int size = Math.min(BATCH_SIZE - 1, query.limit()) + 1; ; size = BATCH_SIZE) {
            List<ListedRecord> batch = scopes.between(query.period().firstNumber(), position, categories, size);
            for (ListedRecord record : batch) {
                if (records++ == maxRecords || bytes > MAX_SCANNED_BYTES) {
                    return OptionalLong.of(position.number());
                }
                position = new EventId(record.scope(), record.number());
                bytes += record.text().length();
                if (isListed.test(record)
                        && mayMatch.test(record.text())
                        && !audit.trail().isUncommitted(record)) {
                    GatewayEvent event = EventDescriber.of(
                            record, replicated.isInCluster(), names, query.node(), scopes.isOfDeletedNamespace(record));
                    if (query.matches(event) && found.add(event) && ++matches > query.limit()) {
                        return OptionalLong.empty();
                    }
                }
            }
            if (batch.size() < size) {
                return OptionalLong.empty();
            }
        }
    }

    /**
     * Tests a record's raw text against the query. Returns false only if the record cannot match. This rules out most
     * records much more cheaply than parsing and describing them.
     */
    private static boolean mayMatch(EventQuery query, String text) {
        return text.contains(query.reason())
                && query.node().stream().allMatch(node -> EventDescriber.mayConcern(text, node));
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
