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
 * @param kind the kind to match, or empty to match all
 * @param node the node id to match, or empty to match all
 * @param reason the refusal reason to match, or empty to match all
 * @param text text that must occur, ignoring case, in one of the event's displayed fields, or empty to match all
 * @param before if present, only events that are older than this ID match
 * @param limit the maximum number of events to return
 */
public record EventQuery(
        Optional<Set<String>> visible,
        Optional<String> namespace,
        Optional<EventKind> kind,
        OptionalInt node,
        String reason,
        String text,
        Optional<EventId> before,
        int limit) {

    /** Returns the query for the newest events of all kinds. */
    public static EventQuery newest(int limit) {
        return new EventQuery(
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                OptionalInt.empty(),
                "",
                "",
                Optional.empty(),
                limit);
    }

    /**
     * Returns a copy of this query that matches only events in {@code namespaces}, which are the namespaces that the
     * user may view.
     */
    public EventQuery within(Set<String> namespaces) {
        return new EventQuery(Optional.of(Set.copyOf(namespaces)), namespace, kind, node, reason, text, before, limit);
    }

    public EventQuery inNamespace(String name) {
        return new EventQuery(visible, Optional.of(name), kind, node, reason, text, before, limit);
    }

    public EventQuery ofKind(EventKind eventKind) {
        return new EventQuery(visible, namespace, Optional.of(eventKind), node, reason, text, before, limit);
    }

    public EventQuery aboutNode(int nodeId) {
        return new EventQuery(visible, namespace, kind, OptionalInt.of(nodeId), reason, text, before, limit);
    }

    public EventQuery olderThan(EventId id) {
        return new EventQuery(visible, namespace, kind, node, reason, text, Optional.of(id), limit);
    }

    /** Returns whether the user may see the event, regardless of the other filters. */
    public boolean isVisible(GatewayEvent event) {
        return visible.isEmpty() || visible.get().contains(event.namespace());
    }

    /** The text is sought only in the fields that the user may see, because a match would reveal a hidden field. */
    public boolean matches(GatewayEvent event) {
        return isVisible(event)
                && (before.isEmpty() || event.id().compareTo(before.get()) < 0)
                && (namespace.isEmpty() || namespace.get().equals(event.id().namespace()))
                && (kind.isEmpty() || kind.get() == event.kind())
                && (node.isEmpty() || node.equals(event.node()))
                && (reason.isEmpty() || reason.equals(event.reason()))
                && (text.isEmpty() || hasText(visible.isEmpty() ? event : event.redacted()));
    }

    private boolean hasText(GatewayEvent event) {
        Stream<String> request = Stream.of(event.caller(), event.address(), event.certificate(), event.method());
        Stream<String> outcome = Stream.of(event.summary(), event.reason(), event.message());
        return Streams.concat(request, outcome, event.descriptions().stream())
                .anyMatch(value -> value.toLowerCase(Locale.ROOT).contains(text.toLowerCase(Locale.ROOT)));
    }
}
