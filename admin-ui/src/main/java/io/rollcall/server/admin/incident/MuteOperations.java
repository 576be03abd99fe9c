package io.rollcall.server.admin.incident;

import io.rollcall.server.admin.ConsoleAudit.UserAction;
import io.rollcall.server.admin.viewer.Role;
import io.rollcall.server.admin.web.Operation;
import io.rollcall.server.admin.web.Operation.Done;
import io.rollcall.server.tenant.incident.Mute;
import io.rollcall.server.tenant.namespace.record.NamespaceRecord;
import io.rollcall.text.Durations;
import java.time.Duration;

/** The operations that start and end a cluster's {@link Mute}. */
final class MuteOperations {

    private MuteOperations() {}

    /** @throws IllegalArgumentException if a mute cannot last this long; the message is meant for the user */
    static Operation<Mute> mute(NamespaceRecord namespace, Duration duration) {
        String name = namespace.name();
        return new Operation<>(
                new UserAction("mute-cluster", name, name + " for " + Durations.format(Mute.requireValid(duration))),
                Role.OPERATOR,
                name,
                (gateway, actor, reason) -> new IncidentFacade(gateway).mute(actor, namespace, duration, reason));
    }

    static Operation<Done> unmute(NamespaceRecord namespace) {
        String name = namespace.name();
        return Operation.withoutResult(
                        new UserAction("unmute-cluster", name, name),
                        Role.OPERATOR,
                        name,
                        (gateway, actor, _) -> new IncidentFacade(gateway).unmute(actor, namespace))
                .skippedIf(gateway -> gateway.summary(name)
                        .filter(cluster -> cluster.mute().isEmpty())
                        .map(_ -> new Done()));
    }
}
