package io.rollcall.server.admin.view;

import io.rollcall.server.admin.view.GatewayEvent.EpochMark;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * An epoch of a namespace, as far as its events reveal it.
 *
 * @param run the name of the epoch's run, or empty if it has none or the events do not name it
 * @param start when a node began to create the epoch's cluster, or empty if the events do not include that
 */
public record Epoch(long number, Optional<String> run, Optional<Instant> start) {
    /**
     * Assigns events to epochs. Only a change to the registry records its epoch, so any other event belongs to the
     * epoch of the last change before it in its namespace. The result omits the events that precede all changes.
     */
    static Map<EventId, Epoch> ofEach(Stream<GatewayEvent> events) {
        Set<GatewayEvent> sorted =
                new TreeSet<>(Comparator.comparing(GatewayEvent::namespace).thenComparing(GatewayEvent::id));
        events.forEach(sorted::add);
        List<List<GatewayEvent>> groups = new ArrayList<>();
        for (GatewayEvent event : sorted) {
            if (groups.isEmpty() || !continues(groups.getLast(), event)) {
                groups.add(new ArrayList<>());
            }
            groups.getLast().add(event);
        }
        Map<EventId, Epoch> epochs = new HashMap<>();
        groups.forEach(group -> of(group).ifPresent(epoch -> group.forEach(event -> epochs.put(event.id(), epoch))));
        return epochs;
    }

    /** An epoch starts only once. A second start with the same number belongs to a later namespace of the same name. */
    private static boolean continues(List<GatewayEvent> group, GatewayEvent next) {
        GatewayEvent first = group.getFirst();
        if (!first.namespace().equals(next.namespace())) {
            return false;
        }
        return next.epoch().isEmpty()
                || (first.epoch().map(EpochMark::number).equals(next.epoch().map(EpochMark::number))
                        && !(isStart(next) && group.stream().anyMatch(Epoch::isStart)));
    }

    private static Optional<Epoch> of(List<GatewayEvent> group) {
        Optional<String> run = group.stream()
                .flatMap(event -> event.epoch().flatMap(EpochMark::run).stream())
                .findFirst();
        Optional<Instant> start =
                group.stream().filter(Epoch::isStart).map(GatewayEvent::time).findFirst();
        return group.getFirst().epoch().map(mark -> new Epoch(mark.number(), run, start));
    }

    private static boolean isStart(GatewayEvent event) {
        return event.epoch().filter(EpochMark::isStart).isPresent();
    }
}
