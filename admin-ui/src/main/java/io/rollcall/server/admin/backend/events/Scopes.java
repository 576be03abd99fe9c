package io.rollcall.server.admin.backend.events;

import io.rollcall.server.admin.view.EventId;
import io.rollcall.server.admin.view.EventQuery;
import io.rollcall.server.store.audit.AuditEvent;
import io.rollcall.server.store.audit.AuditEvent.Category;
import io.rollcall.server.store.audit.AuditReader;
import io.rollcall.server.store.audit.AuditReader.ListedRecord;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/**
 * The part of the audit log that one query may read. Each audit record has a <em>scope</em>, which is either a
 * namespace's name or the gateway itself.
 *
 * <p>A namespace can be deleted, and its name reused by another tenant. The new tenant must not see the earlier events,
 * nor be able to infer them from the duration or the paging of a query (I1).
 *
 * @param byStart the readable scopes, grouped by a record number. In each scope, the query may read only the records
 *     after that number. If a namespace's name has been reused, the number marks the end of the earlier namespace's
 *     records. Otherwise, and for a user who may see all namespaces, it is 0.
 */
record Scopes(AuditReader reader, Map<Long, List<String>> byStart) {

    /**
     * Returns the scopes that the query's user may read.
     *
     * @param namespaceIds returns the ID of the namespace that has a name now
     */
    static Scopes of(EventQuery query, AuditReader reader, Function<String, Optional<String>> namespaceIds)
            throws IOException {
        if (query.visible().isEmpty()) {
            return new Scopes(
                    reader,
                    Map.of(
                            0L,
                            query.namespace().isPresent()
                                    ? List.of(query.namespace().get())
                                    : reader.scopes()));
        }
        Map<Long, List<String>> byStart = new HashMap<>();
        for (String name : query.visible().get()) {
            if (!name.equals(AuditEvent.GATEWAY_SCOPE)
                    && query.namespace().orElse(name).equals(name)) {
                long start = reader.lastNumberOfEarlier(
                        name, namespaceIds.apply(name).orElse(""));
                byStart.computeIfAbsent(start, first -> new ArrayList<>()).add(name);
            }
        }
        return new Scopes(reader, byStart);
    }

    /**
     * Returns up to {@code limit} audit records, newest first. The result contains only records that are older than the
     * event with the ID {@code position}, and whose number is at least {@code first}.
     */
    List<ListedRecord> between(long first, EventId position, Set<Category> categories, int limit) throws IOException {
        List<ListedRecord> found = new ArrayList<>();
        for (Map.Entry<Long, List<String>> group : byStart.entrySet()) {
            long after = Math.max(group.getKey(), first - 1);
            found.addAll(reader.listedBefore(
                    after, position.number(), position.namespace(), group.getValue(), categories, limit));
        }
        return found.stream().sorted(ListedRecord.NEWEST_FIRST).limit(limit).toList();
    }

    /** Returns the record number of the oldest audit record that the query may read, or 0 if there is none. */
    long oldest() throws IOException {
        List<Long> numbers = new ArrayList<>();
        for (Map.Entry<Long, List<String>> group : byStart.entrySet()) {
            numbers.add(reader.oldestListed(group.getKey(), group.getValue()));
        }
        return numbers.stream().filter(number -> number > 0).min(Long::compare).orElse(0L);
    }
}
