package io.rollcall.server.admin.view;

import com.google.common.collect.Streams;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The events that a user has asked for.
 *
 * @param namespace the namespace to match, {@code NamespaceName#GATEWAY} for events without a namespace, or empty to
 *     match all
 * @param hasUpdates whether the kind {@link EventKind#CHANGE} includes the updates of metadata
 * @param node a node that the event must concern, or empty to match all
 * @param epoch the epoch that a change to the registry must belong to, or empty to match all
 * @param reason the refusal reason to match, or empty to match all
 * @param text text that must occur, ignoring case, in one of the event's displayed fields, or empty to match all
 */
public record EventFilter(
        Optional<String> namespace,
        Set<EventKind> kinds,
        boolean hasUpdates,
        OptionalInt node,
        OptionalLong epoch,
        String reason,
        String text,
        EventPeriod period) {
    public static final EventFilter ALL = new EventFilter(
            Optional.empty(),
            EventKind.ALL,
            true,
            OptionalInt.empty(),
            OptionalLong.empty(),
            "",
            "",
            EventPeriod.ALWAYS);

    public EventFilter inNamespace(String name) {
        return new EventFilter(Optional.of(name), kinds, hasUpdates, node, epoch, reason, text, period);
    }

    public EventFilter ofKind(EventKind kind) {
        return ofKinds(Set.of(kind), hasUpdates);
    }

    public EventFilter ofKinds(Set<EventKind> others, boolean withUpdates) {
        return new EventFilter(namespace, others, withUpdates, node, epoch, reason, text, period);
    }

    /** Returns a copy that selects what the pages list by default. */
    public EventFilter ofActivity() {
        return ofKinds(EventKind.ACTIVITY, false);
    }

    public EventFilter aboutNode(int id) {
        return new EventFilter(namespace, kinds, hasUpdates, OptionalInt.of(id), epoch, reason, text, period);
    }

    public EventFilter withText(String searched) {
        return new EventFilter(namespace, kinds, hasUpdates, node, epoch, reason, searched, period);
    }

    public EventFilter during(EventPeriod other) {
        return new EventFilter(namespace, kinds, hasUpdates, node, epoch, reason, text, other);
    }

    /** Returns whether the filter may select only some of a namespace's changes of state. */
    boolean isNarrowed() {
        return node.isPresent() || !text.isEmpty();
    }

    /** Tests everything but the kinds and the period, which {@link EventQuery} combines with its view and its cursor. */
    boolean matchesContentOf(GatewayEvent event) {
        return (namespace.isEmpty() || namespace.get().equals(event.id().namespace()))
                && (hasUpdates || !event.isUpdate())
                && (node.isEmpty() || event.details().nodes().contains(node.getAsInt()))
                && (epoch.isEmpty() || event.epoch().stream().allMatch(mark -> mark.number() == epoch.getAsLong()))
                && (reason.isEmpty() || reason.equals(event.failure().reason()))
                && (text.isEmpty() || hasText(event));
    }

    private boolean hasText(GatewayEvent event) {
        GatewayEvent.Request request = event.request();
        Stream<String> sender = Stream.of(request.caller(), request.address(), request.certificate(), request.method());
        Stream<String> outcome = Stream.of(
                event.summary(), event.failure().reason(), event.details().message());
        String searched = text.toLowerCase(Locale.ROOT);
        return text.equals(request.actionId())
                || Streams.concat(sender, outcome, event.details().descriptions().stream())
                        .anyMatch(value -> value.toLowerCase(Locale.ROOT).contains(searched));
    }
}
