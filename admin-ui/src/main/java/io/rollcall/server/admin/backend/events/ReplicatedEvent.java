package io.rollcall.server.admin.backend.events;

import io.rollcall.server.admin.view.EventId;
import io.rollcall.server.admin.view.EventKind;
import io.rollcall.server.admin.view.EventOrigin;
import io.rollcall.server.admin.view.GatewayEvent;
import io.rollcall.server.registry.Change;
import io.rollcall.server.registry.LogEntry;
import io.rollcall.server.registry.Node;
import io.rollcall.server.registry.NodeStatus;
import io.rollcall.server.store.audit.ChangeFields;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;

/** An event that this gateway received through the shared store, and that is not in its audit log. */
sealed interface ReplicatedEvent {
    EventId id();

    GatewayEvent describe(MachineNames names);

    /** Returns whether the event changes the bootstrap state, which includes the epoch and its run. */
    default boolean isEpochChange() {
        return this instanceof RegistryChange change && change.entry().change() instanceof Change.BootstrapChanged;
    }

    /**
     * A change to the registry that another gateway committed.
     *
     * @param isTimeKnown false if the entry has no timestamp, in which case the time in the event's ID is an estimate
     */
    record RegistryChange(EventId id, LogEntry entry, String method, boolean isTimeKnown) implements ReplicatedEvent {
        @Override
        public GatewayEvent describe(MachineNames names) {
            ChangeDescriber describer = describer();
            String sentence = describer.summary(OptionalInt.empty());
            return event(
                    id,
                    EventKind.CHANGE,
                    names.addTo(sentence, id.namespace(), Instant.ofEpochMilli(id.number() / 1_000)),
                    "This is revision " + entry.revision() + " of the replicated history. The caller is recorded in the"
                            + " audit log of the gateway that owned the namespace."
                            + (isTimeKnown ? "" : " The time is an estimate."),
                    Optional.of(describer));
        }

        /**
         * Describes the change. If the node has explained why it is not ready, the description may quote that
         * explanation. The gateway that owns the namespace logs the explanation only for certain gRPC methods. This
         * method quotes it for the same ones, so that every gateway shows the same sentence.
         */
        private ChangeDescriber describer() {
            ChangeDescriber describer = new ChangeDescriber(method, List.of(ChangeFields.of(entry)));
            if (!(entry.change() instanceof Change.NodeChanged changed)
                    || changed.node().status() != NodeStatus.ACTIVE) {
                return describer;
            }
            Node node = changed.node();
            boolean isExplained = method.equals("RegisterNode")
                    || method.equals(ChangeDescriber.UPDATE)
                    || (method.equals("ReportReady") && node.role().isUnready());
            String explanation = isExplained ? node.details().explanation() : "";
            return explanation.isEmpty()
                    ? describer
                    : describer.withExplanationOf(node.id().value(), explanation);
        }
    }

    /** A change of a namespace's owner. {@code from} and {@code to} are phrases for display, such as "this gateway". */
    record Takeover(EventId id, String from, String to) implements ReplicatedEvent {
        @Override
        public GatewayEvent describe(MachineNames names) {
            return event(id, EventKind.GATEWAY, to + " took over the namespace from " + from, "", Optional.empty());
        }
    }

    private static GatewayEvent event(
            EventId id, EventKind kind, String sentence, String message, Optional<ChangeDescriber> change) {
        return new GatewayEvent(
                id,
                OptionalLong.empty(),
                Instant.ofEpochMilli(id.number() / 1_000),
                kind,
                id.namespace(),
                Character.toUpperCase(sentence.charAt(0)) + sentence.substring(1),
                List.of(sentence),
                "",
                "",
                "",
                "",
                "",
                "",
                message,
                "",
                change.map(ChangeDescriber::nodes).orElse(List.of()),
                EventOrigin.REPLICATED,
                change.flatMap(ChangeDescriber::severity),
                change.flatMap(ChangeDescriber::epoch),
                "",
                false);
    }
}
