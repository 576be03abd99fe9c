package io.rollcall.server.registry;

import io.rollcall.server.base.identity.NodeId;
import io.rollcall.server.base.identity.Session;
import java.time.Instant;
import java.util.List;
import java.util.Map;

/**
 * Records that expired members have accepted a waiting node's probes (B4; see {@link Precautions#wasReached}). Ignores
 * the sessions that are no longer expired members, and the report of a node that could not start the next epoch.
 *
 * @param reached the incarnation number of each member that has accepted a connection
 * @param now the wall-clock time, for display
 */
public record RecordProbes(NodeId reporter, Map<NodeId, Long> reached, Instant now) implements Command<NamespaceState> {

    @Override
    public NamespaceState decide(Draft draft) {
        NamespaceState state = draft.state();
        Precautions before = state.bootstrap().precautions();
        if (state.live(reporter).filter(node -> node.role() == NodeRole.JOINING).isEmpty()) {
            return state;
        }
        List<Long> incarnations = EpochWait.expiredMembers(state).stream()
                .map(ExpiredMember::session)
                .filter(member -> before.wasReached(member) || isReported(member))
                .map(member -> member.incarnation().number())
                .limit(EpochWait.MAX_PROBED)
                .toList();
        draft.set(state.bootstrap().with(before.withReachedMembers(incarnations)), now);
        return draft.state();
    }

    private boolean isReported(Session member) {
        return Long.valueOf(member.incarnation().number()).equals(reached.get(member.node()));
    }
}
