package io.rollcall.server.registry;

import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * Applies the results of a lease sweep, the periodic check that finds nodes to suspect, reactivate, expire or remove.
 * Each verdict is the action that the sweep chose for one node. The command returns the number of verdicts that took
 * effect. A verdict is ignored if the node has been removed since the sweep, or if the node's session or status has
 * changed.
 */
public record ApplyLeaseVerdicts(List<LeaseVerdict> verdicts, Instant now) implements Command<Integer> {
    public ApplyLeaseVerdicts {
        verdicts = List.copyOf(verdicts);
    }

    @Override
    public ChangeCause cause() {
        return ChangeCause.LEASE_SWEEP;
    }

    @Override
    public Integer decide(Draft draft) {
        int applied = 0;
        for (LeaseVerdict verdict : verdicts) {
            Optional<Node> node = draft.state().node(verdict.session().node()).filter(verdict::appliesTo);
            if (node.isPresent()) {
                apply(draft, node.get(), verdict);
                applied++;
            }
        }
        return applied;
    }

    private void apply(Draft draft, Node node, LeaseVerdict verdict) {
        switch (verdict.kind()) {
            case SUSPECT ->
                draft.put(node.with(NodeStatus.SUSPECTED, now).with(node.silence(verdict.lastSeen(), false)));
            case RECOVER -> draft.put(node.with(NodeStatus.ACTIVE, now));
            case EXPIRE -> draft.expire(node, verdict.lastSeen(), now);
            case FORGET -> draft.drop(node.id(), Optional.empty());
        }
    }
}
