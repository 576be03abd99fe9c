package io.rollcall.server.registry;

import io.rollcall.server.registry.leader.LeaderRegister;

/**
 * Clears a leader conflict in a cluster without terms, after one of the two nodes has stopped reporting itself as the
 * leader (L5).
 *
 * @param expected the leader state that the caller saw when it found that the conflict was over. If the leader state
 *     has changed since then, the command does nothing.
 */
public record ClearConflict(LeaderRegister expected) implements Command<Boolean> {

    @Override
    public Boolean decide(Draft draft) {
        boolean applies = draft.state().leader().equals(expected);
        if (applies) {
            draft.set(expected.withoutConflict());
        }
        return applies;
    }
}
