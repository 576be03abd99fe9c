package io.rollcall.server.admin.view;

import java.util.Optional;
import java.util.Set;

/**
 * A request for one page of events.
 *
 * @param visible the namespaces whose events the user may see. If absent, the user may see all events, including those
 *     that have no namespace, such as refusals of unauthenticated clients.
 * @param before if present, only events that are older than this ID match
 * @param limit the maximum number of events to return
 */
public record EventQuery(
        EventFilter filter, Optional<Set<String>> visible, Optional<EventId> before, int limit, EventView view) {

    /** Returns the query for the newest records that pass a filter. */
    public static EventQuery newest(int limit, EventFilter filter) {
        return new EventQuery(filter, Optional.empty(), Optional.empty(), limit, EventView.RECORDS);
    }

    /** Returns a copy that matches only events in {@code namespaces}, which are those that the user may view. */
    public EventQuery within(Set<String> namespaces) {
        return new EventQuery(filter, Optional.of(Set.copyOf(namespaces)), before, limit, view);
    }

    public EventQuery with(EventFilter other) {
        return new EventQuery(other, visible, before, limit, view);
    }

    public EventQuery inNamespace(String name) {
        return with(filter.inNamespace(name));
    }

    public EventQuery olderThan(EventId id) {
        return new EventQuery(filter, visible, Optional.of(id), limit, view);
    }

    public EventQuery as(EventView other) {
        return new EventQuery(filter, visible, before, limit, other);
    }

    EventQuery limitedTo(int maxEvents) {
        return new EventQuery(filter, visible, before, maxEvents, view);
    }

    /** Returns whether the query may select some events of a kind. */
    public boolean mayMatch(EventKind kind) {
        boolean selectsAllRefusals = view != EventView.RECORDS && filter.kinds().contains(EventKind.REFUSAL);
        return filter.kinds().contains(kind)
                || (selectsAllRefusals && (kind == EventKind.ACTION || kind == EventKind.CONSOLE));
    }

    /** Returns the event ID at which the search starts, going back in time. All matching events have lower IDs. */
    public EventId end() {
        EventId end = filter.period().end();
        return before.filter(id -> id.compareTo(end) < 0).orElse(end);
    }

    /**
     * Returns whether the user may see the event, and it passes the filter. The text is searched for only in the fields
     * that the user may see, because a match in a hidden field would reveal its content.
     */
    public boolean matches(GatewayEvent event) {
        return (visible.isEmpty() || visible.get().contains(event.namespace()))
                && event.id().compareTo(end()) < 0
                && event.id().number() >= filter.period().firstNumber()
                && (filter.kinds().contains(event.kind()) || (mayMatch(event.kind()) && event.isRefused()))
                && filter.matchesContentOf(visible.isEmpty() ? event : event.redacted());
    }
}
