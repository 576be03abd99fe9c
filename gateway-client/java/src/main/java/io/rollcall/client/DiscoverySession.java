package io.rollcall.client;

import io.rollcall.client.internal.connection.Replies;
import io.rollcall.client.internal.connection.RetryingCalls;
import io.rollcall.client.internal.session.LeaderReports;
import io.rollcall.client.internal.session.SessionLoop;
import io.rollcall.v1.GatewayServiceGrpc;
import io.rollcall.v1.UpdateLeaderResponse;
import java.util.OptionalLong;

/**
 * The session of a {@link GatewayDiscovery} node. As in the legacy protocol, the node can receive the bootstrap grant,
 * and has no ready step (B6). This class is thread-safe.
 */
public final class DiscoverySession extends NodeSession {
    DiscoverySession(RetryingCalls calls, SessionLoop loop) {
        super(calls, loop);
    }

    /**
     * Returns whether this node must bootstrap (create) the cluster. If false, the node must join the cluster instead.
     */
    public boolean isBootstrap() {
        return registration().bootstrap();
    }

    /**
     * Reports to the gateway which node is the leader. Blocks for at most the client's deadline. After accepting a
     * report, the gateway chooses no other bootstrap node in the current epoch. An accepted report that includes a term
     * also has the effect of {@link #markJoined}.
     *
     * @param leaderId the id of this node or of another member
     * @param term the Raft term in which the leader was elected, at least 1
     * @throws GatewayException if the gateway refused the call or was unreachable. A report with an outdated term does
     *     not cause an exception; check {@link LeaderReport#accepted}.
     */
    public LeaderReport reportLeader(int leaderId, OptionalLong term) {
        UpdateLeaderResponse reply = calls.call(
                GatewayServiceGrpc.getUpdateLeaderMethod(), LeaderReports.request(leaderId, loop.incarnation(), term));
        LeaderReport report = Replies.leaderReport(reply);
        if (report.accepted() && term.isPresent()) {
            loop.setMemberOfEpoch(reply.getEpoch());
        }
        return report;
    }

    /**
     * Records that this node has bootstrapped or joined the cluster in the current epoch. If the session later has to
     * register again, it declares that the node already belongs to a cluster. This prevents the node from being chosen
     * to bootstrap a second cluster, even if the gateway has lost its state. If the epoch ends, so does the session;
     * see {@link SessionListener#epochEnded}.
     */
    public void markJoined() {
        loop.setMemberOfEpoch(epoch());
    }
}
