package io.rollcall.server.registry;

import io.rollcall.server.base.identity.Incarnation;
import io.rollcall.server.base.identity.NodeId;
import java.time.Instant;
import java.util.Map;

/**
 * Handles a node's report that it has stepped down as the leader (L3). The registry then has no leader, but keeps the
 * term and the node that won it, so that it can still refuse outdated or conflicting reports (L1, L2). Nothing changes
 * unless the reporting session is the recorded leader.
 *
 * @param term the last term in which the node may have been the leader, or 0 if the cluster has no terms. If the
 *     registry has a later term, this command changes nothing. The request may have been delayed, and the node may have
 *     been elected again in the meantime
 * @param now the wall-clock time, for display
 */
public record WithdrawLeader(NodeId id, long incarnationNumber, long term, Instant now)
        implements Command<NamespaceState> {
    @Override
    public ChangeCause cause() {
        return ChangeCause.LEADER_WITHDRAWAL;
    }

    @Override
    public Map<String, Object> parameters() {
        return Map.of("withdraw", true, "incarnation", Incarnation.unsigned(incarnationNumber), "term", term);
    }

    @Override
    public NamespaceState decide(Draft draft) {
        if (draft.state().leader().term() <= term) {
            draft.state().live(id, incarnationNumber).ifPresent(node -> draft.vacateLeaderOf(node, now));
        }
        return draft.state();
    }
}
