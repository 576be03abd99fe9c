package io.rollcall.server.registry;

import io.rollcall.server.base.identity.NodeId;
import io.rollcall.server.base.identity.Session;
import java.time.Instant;
import java.util.List;
import java.util.Map;

/**
 * Records which expired members have accepted a waiting node's probes (B4). Ignores the sessions that are no longer
 * expired members, and the report of a node that could not start the next epoch.
 *
 * @param reached the incarnation number of each member that has accepted a connection
 * @param own the same for each member whose address has led the reporter to its own server
 * @param now the wall-clock time, for display
 */
public record RecordProbes(NodeId reporter, Map<NodeId, Long> reached, Map<NodeId, Long> own, Instant now)
        implements Command<NamespaceState> {

    @Override
    public ChangeCause cause() {
        return ChangeCause.PROBE_REPORT;
    }

    @Override
    public NamespaceState decide(Draft draft) {
        draft.state()
                .live(reporter)
                .filter(node -> node.role() == NodeRole.JOINING)
                .ifPresent(node -> {
                    recordOwn(draft, node.details());
                    recordReached(draft);
                });
        return draft.state();
    }

    /**
     * The member's address and the reporter's are two names of one socket. Under the reporter's name, the member is
     * {@linkplain FormerMember.Displaced displaced}, so that the other waiting nodes do not probe that server either.
     */
    private void recordOwn(Draft draft, NodeDetails server) {
        own.forEach((id, incarnation) -> ExpiredMember.find(draft.state(), id, incarnation)
                .filter(member ->
                        member.port() == server.probePort() && !member.host().equals(server.host()))
                .ifPresent(member -> draft.replaceExpiredMember(id, member.at(server.host()))));
    }

    private void recordReached(Draft draft) {
        Bootstrap bootstrap = draft.state().bootstrap();
        Precautions before = bootstrap.precautions();
        List<Long> incarnations = ExpiredMember.allIn(draft.state()).stream()
                .map(ExpiredMember::session)
                .filter(member -> before.wasReached(member) || isReported(member))
                .map(member -> member.incarnation().number())
                .limit(EpochWait.MAX_PROBED)
                .toList();
        draft.set(bootstrap.with(before.withReachedMembers(incarnations)), now);
    }

    private boolean isReported(Session member) {
        return Long.valueOf(member.incarnation().number()).equals(reached.get(member.node()));
    }
}
