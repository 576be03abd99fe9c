package io.rollcall.server.admin.event;

import io.rollcall.admin.SecurityTypes.RefusalCount;
import io.rollcall.server.admin.backend.Backend;
import io.rollcall.server.admin.view.EventFilter;
import io.rollcall.server.admin.view.EventKind;
import io.rollcall.server.admin.view.EventPage;
import io.rollcall.server.admin.view.EventQuery;
import io.rollcall.server.admin.view.FoldedEvents;
import io.rollcall.server.admin.view.GatewayEvent;
import io.rollcall.server.admin.viewer.AdminFacade;
import io.rollcall.server.admin.viewer.RoleBindings;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** The part of {@link AdminFacade} for past events and refusals. Its methods may read from disk. */
public final class EventFacade {

    private static final int MAX_EPOCH_CHANGES = 300;

    private final Backend backend;
    private final RoleBindings access;

    public EventFacade(AdminFacade viewer) {
        this.backend = viewer.backend();
        this.access = viewer.access();
    }

    /**
     * Returns the latest matching events, newest first. Events without a namespace may mention any tenant or contain an
     * unverified caller identity, so only users with access to all namespaces can see them.
     */
    public EventPage find(EventQuery query) {
        if (access.canViewAll()) {
            return backend.events().find(query);
        }
        EventPage page = backend.events().find(query.within(access.namespaces().keySet()));
        return new EventPage(page.events().stream().map(GatewayEvent::redacted).toList(), page.next(), page.coverage());
    }

    /**
     * Like {@link #find}, but groups repeated events into one row. The query's limit is the maximum number of rows.
     */
    public FoldedEvents folded(EventQuery query) {
        return FoldedEvents.of(query, this::find, List.of());
    }

    /**
     * Like {@link #folded}, for a query of one namespace. Also searches for the run and the start of each epoch, which
     * the query's filters or its limit may exclude.
     */
    public FoldedEvents foldedWithEpochs(EventQuery query) {
        EventQuery changes = EventQuery.newest(
                        MAX_EPOCH_CHANGES, EventFilter.ALL.ofKinds(Set.of(EventKind.CHANGE), false))
                .inNamespace(query.filter().namespace().orElseThrow())
                .olderThan(query.end())
                .as(query.view());
        EventQuery visible = access.canViewAll()
                ? changes
                : changes.within(access.namespaces().keySet());
        return FoldedEvents.of(query, this::find, backend.events().findEpochChanges(visible));
    }

    /**
     * Returns the sequence number and hash of the audit log's latest checkpoint record, in the form that
     * {@code audit verify --head} accepts. Returns empty unless the user may view all namespaces. Checkpoints cover the
     * records of all tenants, so the sequence number would reveal when other tenants are active.
     */
    public Optional<String> auditHead() {
        return access.canViewAll() ? Optional.of(backend.audit().head()) : Optional.empty();
    }

    /**
     * Returns the number of refusals per reason, most frequent first. For a user with access to all namespaces, the
     * numbers come from the gateway's counters, which cover all namespaces since the gateway started. For any other
     * user, this method counts the refusals among the recent events of that user's namespaces.
     */
    public List<RefusalCount> refusals() {
        if (access.canViewAll()) {
            return backend.events().refusalCounts();
        }
        return find(EventQuery.newest(Integer.MAX_VALUE, EventFilter.ALL.ofKind(EventKind.REFUSAL))).events().stream()
                .map(GatewayEvent::failure)
                .filter(failure -> !failure.reason().isEmpty())
                .collect(Collectors.groupingBy(GatewayEvent.Failure::reason, TreeMap::new, Collectors.toList()))
                .values()
                .stream()
                .map(same -> new RefusalCount(
                        same.getFirst().reason(), same.size(), same.getFirst().remedy()))
                .sorted(Comparator.comparingLong(RefusalCount::count).reversed())
                .toList();
    }
}
