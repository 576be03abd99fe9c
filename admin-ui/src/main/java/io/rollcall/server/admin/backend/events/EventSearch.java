package io.rollcall.server.admin.backend.events;

import com.google.common.collect.Iterators;
import com.google.common.collect.PeekingIterator;
import io.rollcall.server.admin.view.EventId;
import io.rollcall.server.admin.view.EventPage;
import io.rollcall.server.admin.view.EventPage.Coverage;
import io.rollcall.server.admin.view.EventPage.Stop;
import io.rollcall.server.admin.view.EventQuery;
import io.rollcall.server.admin.view.EventView;
import io.rollcall.server.admin.view.GatewayEvent;
import io.rollcall.server.store.audit.AuditEvent.Category;
import io.rollcall.server.store.audit.AuditReader.ListedRecord;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One request's walk back through the audit log and the replicated events, in the order of their IDs. Because both
 * sources are read in one order, the page is complete back to wherever the walk stops. Not thread-safe.
 */
final class EventSearch {
    private static final int MAX_SCANNED_BYTES = 8 << 20;
    private static final int BATCH_SIZE = 256;

    private final AuditEvents log;
    private final EventQuery query;
    private final Scopes scopes;
    private final Set<Category> categories = EnumSet.allOf(Category.class);
    private final Predicate<ListedRecord> isListed;
    private final PeekingIterator<ReplicatedEvent> replicated;
    private final Deque<ListedRecord> batch = new ArrayDeque<>();
    private final List<GatewayEvent> found = new ArrayList<>();

    /** The size of the next batch of records, or 0 if the log has no more. */
    private int batchSize;
    /** The ID of the last event that was examined. */
    private EventId position;

    EventSearch(AuditEvents log, EventQuery query) throws IOException {
        this.log = log;
        this.query = query;
        this.scopes = new Scopes(query, log.audit().reader(), log.namespaceIds());
        this.position = query.end();
        this.batchSize = Math.min(BATCH_SIZE - 1, query.limit()) + 1;
        this.isListed = query.view() == EventView.RECORDS
                ? _ -> true
                : new ActionOutcomes(log.audit().trail(), scopes, position)::isListed;
        this.replicated = Iterators.peekingIterator(log.replicated().candidates(query));
        categories.removeIf(category -> !query.mayMatch(EventDescriber.kind(category))
                || (category == Category.UPDATE && !query.filter().hasUpdates()));
    }

    /**
     * Returns the newest matching events. The two predicates rule out events before they are described, which is the
     * expensive part of a search.
     *
     * @param scanLimit how many events to examine at most
     * @param recordMayMatch tests the raw text of an audit record
     */
    EventPage run(int scanLimit, Predicate<String> recordMayMatch, Predicate<ReplicatedEvent> replicatedMayMatch)
            throws IOException {
        long bytes = 0;
        for (int examined = 0; ; examined++) {
            ListedRecord record = nextRecord();
            ReplicatedEvent shared = replicated.hasNext() ? replicated.peek() : null;
            if (record == null && shared == null) {
                return page(Stop.END);
            } else if (examined == scanLimit || bytes > MAX_SCANNED_BYTES) {
                return page(Stop.SCAN_LIMIT);
            }
            EventId id;
            Optional<GatewayEvent> event;
            if (shared != null && (record == null || shared.id().compareTo(idOf(record)) > 0)) {
                replicated.next();
                id = shared.id();
                event = Optional.of(shared).filter(replicatedMayMatch).map(it -> it.describe(log.names()));
            } else {
                record = batch.removeFirst();
                bytes += record.text().length();
                id = idOf(record);
                event = describe(record, recordMayMatch);
            }
            if (event.filter(query::matches).isPresent()) {
                if (found.size() == query.limit()) {
                    return page(Stop.PAGE_FULL);
                }
                found.add(event.get());
            }
            position = id;
        }
    }

    private @Nullable ListedRecord nextRecord() throws IOException {
        if (batch.isEmpty() && batchSize > 0) {
            batch.addAll(scopes.between(query.filter().period().firstNumber(), position, categories, batchSize));
            batchSize = batch.size() < batchSize ? 0 : BATCH_SIZE;
        }
        return batch.peekFirst();
    }

    private Optional<GatewayEvent> describe(ListedRecord record, Predicate<String> mayMatch) throws IOException {
        if (!isListed.test(record)
                || !mayMatch.test(record.text())
                || log.audit().trail().isUncommitted(record)) {
            return Optional.empty();
        }
        return Optional.of(EventDescriber.of(
                record,
                log.replicated().isInCluster(),
                log.names(),
                query.filter().node(),
                scopes.isOfDeletedNamespace(record)));
    }

    private static EventId idOf(ListedRecord record) {
        return new EventId(record.scope(), record.number());
    }

    private EventPage page(Stop stop) throws IOException {
        Optional<Instant> since = stop == Stop.SCAN_LIMIT ? Optional.of(position.time()) : start();
        return new EventPage(
                found,
                Optional.of(position).filter(_ -> stop != Stop.END),
                new Coverage(stop, since, log.replicated().completeSince(query)));
    }

    /** Returns the start of the log or of the period. A replicated event may be older than this gateway's log. */
    private Optional<Instant> start() throws IOException {
        long number = Math.max(scopes.oldest(), query.filter().period().firstNumber());
        Stream<Instant> logged = number == 0 ? Stream.empty() : Stream.of(Instant.ofEpochMilli(number / 1_000));
        return Stream.concat(logged, found.stream().map(GatewayEvent::time)).min(Comparator.naturalOrder());
    }
}
