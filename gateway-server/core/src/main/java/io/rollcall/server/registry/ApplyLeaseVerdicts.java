package io.rollcall.server.registry;

import java.time.Instant;
import java.util.List;
import java.util.Map;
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
    public String name() {
        return "LeaseSweep";
    }

    @Override
    public Map<String, Object> parameters() {
        return Map.of();
    }

    @Override
    public Integer decide(Draft draft) {
        int applied = 0;
        for (LeaseVerdict verdict : verdicts) {
            Optional<Node> node = draft.state().node(verdict.session().node()).filter(entry -> entry.session()
                    .equals(verdict.session()));
            if (node.isPresent() && applyVerdict(draft, node.get(), verdict)) {
                applied++;
            }
        }
        return applied;
    }

    private boolean applyVerdict(Draft draft, Node node, LeaseVerdict verdict) {
        NodeStatus status = node.status();
        switch (verdict.kind()) {
            case SUSPECT -> {
                return status == NodeStatus.ACTIVE && setStatus(draft, node, NodeStatus.SUSPECTED);
            }
            case RECOVER -> {
                return status == NodeStatus.SUSPECTED && setStatus(draft, node, NodeStatus.ACTIVE);
            }
            case EXPIRE -> {
                if (!node.isLive()) {
                    return false;
                }
                draft.expire(node, now);
                return true;
            }
            case FORGET -> {
                if (node.isLive()) {
                    return false;
                }
                draft.drop(node.id(), Optional.empty());
                return true;
            }
        }
        throw new IllegalStateException("internal error: unknown kind of lease verdict: " + verdict.kind());
    }

    private boolean setStatus(Draft draft, Node node, NodeStatus status) {
        draft.put(node.with(status, now));
        return true;
    }
}
