package io.rollcall.server.registry;

import io.rollcall.server.base.identity.Incarnation;
import io.rollcall.server.base.identity.NodeId;
import java.time.Instant;
import java.util.Map;

/**
 * Handles a node's report that it has stepped down (L3). The term and its winner are kept (L1, L2). Nothing changes
 * unless the session is the recorded leader.
 *
 * @param term the last term in which the node may have led, or 0 without terms. A later term is not affected, because
 *     the request may have been delayed until after the node's next election
 * @param now the wall-clock time, for display
 */
public record WithdrawLeader(NodeId id, long incarnationNumber, long term, Instant now)
        implements Command<NamespaceState> {
    @Override
    public String name() {
        return "UpdateLeader";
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
