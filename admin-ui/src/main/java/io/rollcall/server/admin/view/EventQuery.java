package io.rollcall.server.admin.view;

import com.google.common.collect.Streams;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.stream.Stream;

/**
 * A filter for events.
 *
 * @param visible the namespaces whose events the user may see. If absent, the user may see all events, including those
 *     that have no namespace, such as refusals of unauthenticated clients.
 * @param namespace the namespace to match, {@code NamespaceName#GATEWAY} for events without a namespace, or empty to
 *     match all
 * @param kinds the kinds to match
 * @param node a node that the event must concern, or empty to match all
 * @param reason the refusal reason to match, or empty to match all
 * @param text text that must occur, ignoring case, in one of the event's displayed fields, or empty to match all
 * @param period the time in which the event must have occurred
 * @param before if present, only events that are older than this ID match
 * @param limit the maximum number of events to return
 */
public record EventQuery(
        Optional<Set<String>> visible,
        Optional<String> namespace,
        Set<EventKind> kinds,
        OptionalInt node,
        String reason,
        String text,
        EventPeriod period,
        Optional<EventId> before,
        int limit,
        EventView view) {

    /** Returns the query for the newest events of all kinds. */
    public static EventQuery newest(int limit) {
        return new EventQuery(
                Optional.empty(),
                Optional.empty(),
                EventKind.ALL,
                OptionalInt.empty(),
                "",
                "",
                EventPeriod.ALWAYS,
                Optional.empty(),
                limit,
                EventView.RECORDS);
    }

    /**
     * Returns a copy of this query that matches only events in {@code namespaces}, which are the namespaces that the
     * user may view.
     */
    public EventQuery within(Set<String> namespaces) {
        return new EventQuery(
                Optional.of(Set.copyOf(namespaces)), namespace, kinds, node, reason, text, period, before, limit, view);
    }

    public EventQuery inNamespace(String name) {
        return new EventQuery(visible, Optional.of(name), kinds, node, reason, text, period, before, limit, view);
    }

    public EventQuery ofKind(EventKind eventKind) {
        return ofKinds(Set.of(eventKind));
    }

    public EventQuery ofKinds(Set<EventKind> eventKinds) {
        return new EventQuery(visible, namespace, eventKinds, node, reason, text, period, before, limit, view);
    }

    public EventQuery aboutNode(int nodeId) {
        return new EventQuery(
                visible, namespace, kinds, OptionalInt.of(nodeId), reason, text, period, before, limit, view);
    }

    public EventQuery olderThan(EventId id) {
        return new EventQuery(visible, namespace, kinds, node, reason, text, period, Optional.of(id), limit, view);
    }

    public EventQuery withText(String searched) {
        return new EventQuery(visible, namespace, kinds, node, reason, searched, period, before, limit, view);
    }

    public EventQuery as(EventView other) {
        return new EventQuery(visible, namespace, kinds, node, reason, text, period, before, limit, other);
    }

    /** Returns whether the query may select some events of a kind. */
    public boolean mayMatch(EventKind kind) {
        return kinds.contains(kind)
                || (selectsAllRefusals() && (kind == EventKind.ACTION || kind == EventKind.CONSOLE));
    }

    private boolean selectsAllRefusals() {
        return view != EventView.RECORDS && kinds.contains(EventKind.REFUSAL);
    }

    EventQuery limitedTo(int maxEvents) {
        return new EventQuery(visible, namespace, kinds, node, reason, text, period, before, maxEvents, view);
    }

    /** Returns the event ID at which the search starts, going back in time. All matching events have lower IDs. */
    public EventId end() {
        return before.filter(id -> id.compareTo(period.end()) < 0).orElse(period.end());
    }

    /** Returns whether the user may see the event, regardless of the other filters. */
    public boolean isVisible(GatewayEvent event) {
        return visible.isEmpty() || visible.get().contains(event.namespace());
    }

    /**
     * Returns whether the event passes all filters. The text is searched for only in the fields that the user may see,
     * because a match in a hidden field would reveal its content.
     */
    public boolean matches(GatewayEvent event) {
        return isVisible(event)
                && event.id().compareTo(end()) < 0
                && event.id().number() >= period.firstNumber()
                && (namespace.isEmpty() || namespace.get().equals(event.id().namespace()))
                && (kinds.contains(event.kind()) || (mayMatch(event.kind()) && event.isRefused()))
                && (node.isEmpty() || event.nodes().contains(node.getAsInt()))
                && (reason.isEmpty() || reason.equals(event.reason()))
                && (text.isEmpty() || hasText(visible.isEmpty() ? event : event.redacted()));
    }

    private boolean hasText(GatewayEvent event) {
        Stream<String> request = Stream.of(event.caller(), event.address(), event.certificate(), event.method());
        Stream<String> outcome = Stream.of(event.summary(), event.reason(), event.message());
        return text.equals(event.actionId())
                || Streams.concat(request, outcome, event.descriptions().stream())
                        .anyMatch(value -> value.toLowerCase(Locale.ROOT).contains(text.toLowerCase(Locale.ROOT)));
    }
}
