package io.rollcall.server.registry;

import java.time.Instant;
import java.util.Map;

/**
 * Opens the next epoch if a leader-eligible node waits to join a cluster that has no ready member left (B4, policy
 * {@code when-empty}). The waiting nodes then register again, and the first one receives the grant. If nobody waits,
 * the epoch stays, so that members that only lost the gateway can return.
 *
 * @param now the wall-clock time, for display
 */
public record OpenEpochIfEmpty(Instant now) implements Command<Boolean> {
    /** Returns whether the command would open an epoch. */
    public static boolean appliesTo(NamespaceState state) {
        return state.isClusterGone() && state.hasLiveNode(NodeRole.JOINING);
    }

    @Override
    public String name() {
        return "OpenEpochIfEmpty";
    }

    @Override
    public Map<String, Object> parameters() {
        return Map.of();
    }

    @Override
    public Boolean decide(Draft draft) {
        boolean applies = appliesTo(draft.state());
        if (applies) {
            draft.openNextEpoch(now);
        }
        return applies;
    }
}
