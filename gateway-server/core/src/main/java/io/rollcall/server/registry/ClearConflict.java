package io.rollcall.server.registry;

import io.rollcall.server.registry.leader.LeaderRegister;

/**
 * Clears a leader conflict in a cluster whose protocol has no terms (L5). In such a conflict, two nodes each report
 * themselves as the leader. The gateway submits this command after one of them has stopped doing so.
 *
 * @param expected the leader state that the gateway saw when it found that the conflict was over. If the leader state
 *     has changed since then, the command does nothing.
 */
public record ClearConflict(LeaderRegister expected) implements Command<Boolean> {

    @Override
    public ChangeCause cause() {
        return ChangeCause.CONFLICT_ENDED;
    }

    @Override
    public Boolean decide(Draft draft) {
        boolean applies = draft.state().leader().equals(expected);
        if (applies) {
            draft.set(expected.withoutConflict());
        }
        return applies;
    }
}
