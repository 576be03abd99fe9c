package io.rollcall.server.admin.backend.events;

import io.rollcall.server.admin.view.EventId;
import io.rollcall.server.admin.view.EventQuery;
import io.rollcall.server.admin.view.EventView;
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
 * <p>Not thread-safe.
 */
final class Scopes {
    private final AuditReader reader;
    private final Function<String, Optional<String>> namespaceIds;

    /** The readable scopes, grouped by the record number after which the query may read their records. */
    private final Map<Long, List<String>> byStart = new HashMap<>();

    private final Map<String, Long> lastNumbersOfDeleted = new HashMap<>();

    /** @param namespaceIds returns the ID of the namespace that has a name now */
    Scopes(EventQuery query, AuditReader reader, Function<String, Optional<String>> namespaceIds) throws IOException {
        this.reader = reader;
        this.namespaceIds = namespaceIds;
        boolean includesDeleted = query.visible().isEmpty() && query.view() != EventView.HISTORY;
        for (String name : readable(query)) {
            byStart.computeIfAbsent(includesDeleted ? 0 : lastNumberOfDeleted(name), _ -> new ArrayList<>())
                    .add(name);
        }
    }

    private List<String> readable(EventQuery query) throws IOException {
        if (query.visible().isEmpty()) {
            return query.filter().namespace().isPresent()
                    ? List.of(query.filter().namespace().get())
                    : reader.scopes();
        }
        return query.visible().get().stream()
                .filter(name -> !name.equals(AuditEvent.GATEWAY_SCOPE)
                        && query.filter().namespace().orElse(name).equals(name))
                .toList();
    }

    boolean isOfDeletedNamespace(ListedRecord record) throws IOException {
        return record.number() <= lastNumberOfDeleted(record.scope());
    }

    private long lastNumberOfDeleted(String name) throws IOException {
        Long number = lastNumbersOfDeleted.get(name);
        if (number == null) {
            number = reader.lastNumberOfEarlier(name, namespaceIds.apply(name).orElse(""));
            lastNumbersOfDeleted.put(name, number);
        }
        return number;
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
