package io.rollcall.server.registry.simulation;

import io.rollcall.server.base.identity.NodeId;
import io.rollcall.server.registry.NodeProcess;
import io.rollcall.server.registry.RemoveNode;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A member that its program has closed. The process lives on, and its client deregisters until a gateway answers. */
final class ClosedMember {
    final @Nullable NodeProcess process;

    private final NodeId id;
    private final List<Long> incarnations;
    private final SimulatedGateway gateway;
    private final boolean isLockedOut;
    private final int rewindsAtStart;
    private boolean isSent;

    ClosedMember(SimulatedMember member, SimulatedGateway gateway) {
        this.process = member.session.process;
        this.id = member.id;
        this.incarnations = List.of(member.session.incarnation, member.session.previousIncarnation);
        this.gateway = gateway;
        this.isLockedOut = member.session.isUnknown;
        this.rewindsAtStart = member.session.rewindsAtStart;
        member.session.isLongGone = true;
    }

    void step() {
        if (isSent || isLockedOut) {
            return;
        }
        isSent = true;
        gateway.call(
                () -> {
                    incarnations.forEach(number ->
                            gateway.commit(new RemoveNode(id, number, RemoveNode.Kind.STOP, "", Instant.EPOCH)));
                    return gateway.state;
                },
                _ -> {},
                _ -> isSent = false);
    }

    /**
     * Returns whether the registry may never learn of the close, which B12 lists as a case for an operator. An older
     * state lacks the close, or has a session that the client no longer knows.
     */
    boolean isMissed() {
        return isLockedOut || rewindsAtStart != gateway.rewinds;
    }
}
