package io.rollcall.client;

import io.rollcall.client.internal.concurrent.SessionScheduler;
import io.rollcall.client.internal.connection.RetryingCalls;
import io.rollcall.client.internal.session.LegacyLeaderReports;
import io.rollcall.client.internal.session.SessionLoop;
import java.util.OptionalLong;

/**
 * The session of a {@link GatewayDiscovery} node. As in the legacy protocol, the node can receive the bootstrap grant,
 * and has no ready step (B6). This class is thread-safe.
 */
public final class DiscoverySession extends NodeSession {
    private final LegacyLeaderReports reports;

    DiscoverySession(RetryingCalls calls, SessionLoop loop, SessionScheduler reportScheduler) {
        super(calls, loop);
        reports = new LegacyLeaderReports(calls, loop, reportScheduler);
        reports.start();
    }

    /**
     * Returns whether this node must bootstrap (create) the cluster. If false, the node must join the cluster instead.
     */
    public boolean isBootstrap() {
        return registration().bootstrap();
    }

    /**
     * Reports to the gateway which node is the leader, and waits for the reply. An accepted report that includes a term
     * also has the effect of {@link #markJoined}. If this node reports itself and later loses its lease, the session
     * repeats the report, unless the client has seen another leader, term or epoch since.
     *
     * @param leaderId the id of this node or of another member
     * @param term the Raft term in which the leader was elected, at least 1
     * @throws GatewayException if the gateway refused the call or was unreachable. A report with an outdated term does
     *     not cause an exception; check {@link LeaderReport#accepted}.
     */
    public LeaderReport reportLeader(int leaderId, OptionalLong term) {
        return reports.report(leaderId, term);
    }

    /**
     * Records that this node has bootstrapped or joined the cluster in the current epoch. If the session later has to
     * register again, it declares that the node already belongs to a cluster. This prevents the node from being chosen
     * to bootstrap a second cluster, even if the gateway has lost its state. If the epoch ends, so does the session;
     * see {@link SessionListener#epochEnded}.
     */
    public void markJoined() {
        loop.setMemberOfEpoch(registration().epoch());
    }

    @Override
    public void close() {
        super.close();
        reports.close();
    }
}
