package io.rollcall.server.registry;

import io.rollcall.server.base.error.Refusal;
import io.rollcall.server.base.identity.Incarnation;
import io.rollcall.server.base.identity.NodeId;
import io.rollcall.server.base.identity.Session;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;

/**
 * Opens a confirmed epoch for a node that forms the cluster again from its data (S4). The epoch is never open, so no
 * empty node can receive a grant in it.
 *
 * @param attempt identifies the request, so that a retry opens no further epoch
 * @param memberOfEpoch the epoch of the node's data, or 0. It exceeds the current epoch if the registry was restored
 * @param endedEpoch the epoch that the caller means to end
 * @param now the wall-clock time, for display
 */
public record RecoverCluster(NodeId id, long attempt, long memberOfEpoch, long endedEpoch, Instant now)
        implements Command<NamespaceState> {

    @Override
    public Map<String, Object> parameters() {
        return Map.of("node", id.value(), "member_of_epoch", memberOfEpoch, "epoch", endedEpoch);
    }

    @Override
    public NamespaceState decide(Draft draft) {
        NamespaceState before = draft.state();
        Bootstrap current = before.bootstrap();
        if (attempt == 0) {
            throw Refusal.BAD_FIELD.because("attempt: 0 (expected: a random number)");
        }
        Session bootstrapNode = new Session(id, new Incarnation(attempt, false));
        if (current.confirmed() && bootstrapNode.equals(current.bootstrapNode())) {
            return before;
        }
        BootstrapDecision.checkRange(memberOfEpoch, current);
        Optional<Node> ready = before.activeMembers().findFirst();
        if (ready.isPresent()) {
            throw Refusal.NODES_RUNNING.because("node " + ready.get().id() + " is listed as ready, so the cluster is"
                    + " running; a machine that has just failed stays listed until it is suspected");
        }
        if (current.confirmed() && endedEpoch != current.epoch()) {
            throw Refusal.EPOCH_MISMATCH.because(
                    "epoch " + current.epoch() + " has a cluster that this data is not known to belong to");
        }
        draft.removeLegacyNodes(now);
        draft.set(new Bootstrap(Math.max(current.epoch(), memberOfEpoch) + 1, bootstrapNode, true, true), now);
        // The recovery is not complete until the other members have rejoined, or have been replaced or retired (H1).
        long epoch = draft.state().bootstrap().epoch();
        for (NodeId member : before.endedSessions().byNode().keySet()) {
            before.endedSessions()
                    .departureOf(member)
                    .filter(last -> before.live(member).isEmpty() && (member.equals(id) || last.isMissingFrom(current)))
                    .ifPresent(last -> draft.replaceDeparture(member, last.recoveringIn(epoch)));
        }
        return draft.state();
    }
}
