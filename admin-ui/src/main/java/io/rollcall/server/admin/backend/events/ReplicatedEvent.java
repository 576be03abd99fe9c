package io.rollcall.server.admin.backend.events;

import io.rollcall.server.admin.view.EventId;
import io.rollcall.server.admin.view.EventKind;
import io.rollcall.server.admin.view.EventOrigin;
import io.rollcall.server.admin.view.GatewayEvent;
import io.rollcall.server.registry.Change;
import io.rollcall.server.registry.ChangeCause;
import io.rollcall.server.registry.LogEntry;
import io.rollcall.server.registry.Node;
import io.rollcall.server.registry.NodeStatus;
import io.rollcall.server.store.audit.ChangeFields;
import java.time.Instant;
import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;

/** An event that this gateway received through the shared store, and that is not in its audit log. */
sealed interface ReplicatedEvent {
    EventId id();

    GatewayEvent describe(MachineNames names);

    /** Returns whether the event changes the bootstrap state, which includes the epoch and its run. */
    default boolean isEpochChange() {
        return this instanceof RegistryChange change && change.entry().change() instanceof Change.BootstrapChanged;
    }

    /** A change to the registry that another gateway committed. */
    record RegistryChange(EventId id, LogEntry entry) implements ReplicatedEvent {
        private static final Set<ChangeCause> REGISTRATIONS = EnumSet.of(
                ChangeCause.REGISTRATION,
                ChangeCause.REPEATED_REGISTRATION,
                ChangeCause.ADDRESS_CHANGE,
                ChangeCause.RESUMED_REGISTRATION,
                ChangeCause.METADATA_UPDATE);

        @Override
        public GatewayEvent describe(MachineNames names) {
            ChangeDescriber describer = describer();
            boolean isTimeKnown = entry.time() != null;
            Instant time = Objects.requireNonNullElseGet(entry.time(), id::time);
            String sentence = describer.summary(OptionalInt.empty());
            String named = isTimeKnown ? names.addTo(sentence, id.namespace(), time) : sentence;
            String message = "This is revision " + entry.revision() + " of the replicated history. The caller is"
                    + " recorded in the audit log of the gateway that owned the namespace."
                    + (isTimeKnown ? "" : " An earlier release stored this change without its cause and its time.");
            return new GatewayEvent(
                    id,
                    time,
                    EventKind.CHANGE,
                    new GatewayEvent.Source(EventOrigin.REPLICATED, OptionalLong.empty(), false, isTimeKnown),
                    capitalized(named),
                    new GatewayEvent.Details(List.of(named), message, describer.nodes(), describer.severity()),
                    GatewayEvent.Request.NONE,
                    GatewayEvent.Failure.NONE,
                    Optional.of(describer.change(entry.isUpdate())));
        }

        /**
         * Describes the change. If the node has explained why it is not ready, the description may quote that
         * explanation. The gateway that owns the namespace logs the explanation only for certain causes. This
         * method quotes it for the same ones, so that every gateway shows the same sentence.
         */
        private ChangeDescriber describer() {
            ChangeDescriber describer = new ChangeDescriber(entry.cause(), List.of(ChangeFields.of(entry)));
            if (!(entry.change() instanceof Change.NodeChanged changed)
                    || changed.node().status() != NodeStatus.ACTIVE) {
                return describer;
            }
            Node node = changed.node();
            boolean isExplained = REGISTRATIONS.contains(entry.cause())
                    || (entry.cause() == ChangeCause.READY_REPORT && node.role().isUnready());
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
            String sentence = to + " took over the namespace from " + from;
            return new GatewayEvent(
                    id,
                    id.time(),
                    EventKind.GATEWAY,
                    new GatewayEvent.Source(EventOrigin.REPLICATED, OptionalLong.empty(), false, true),
                    capitalized(sentence),
                    new GatewayEvent.Details(List.of(sentence), "", List.of(), Optional.empty()),
                    GatewayEvent.Request.NONE,
                    GatewayEvent.Failure.NONE,
                    Optional.empty());
        }
    }

    private static String capitalized(String sentence) {
        return Character.toUpperCase(sentence.charAt(0)) + sentence.substring(1);
    }
}
