package io.rollcall.server.registry;

import java.time.Instant;
import java.util.Map;

/**
 * Clears the leader, the term and any conflict at an operator's request, so that a wrong term no longer blocks the
 * reports of the real leader (L1, L2, L4). The epoch, the bootstrap state and the sessions are kept.
 *
 * @param reason the operator's reason, for the audit log
 * @param now the wall-clock time, for display
 */
public record ClearLeader(String reason, Instant now) implements Command<NamespaceState> {

    @Override
    public ChangeCause cause() {
        return ChangeCause.LEADER_CLEARED;
    }

    @Override
    public Map<String, Object> parameters() {
        return Map.of("reason", reason);
    }

    @Override
    public NamespaceState decide(Draft draft) {
        draft.clearLeader(now);
        return draft.state();
    }
}
