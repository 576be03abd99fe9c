package io.rollcall.client.legacy;

import io.rollcall.client.GatewayException;
import io.rollcall.client.LeaderReport;
import io.rollcall.client.NodeSession;
import io.rollcall.client.SessionListener;
import java.util.OptionalLong;

/**
 * The session of a {@link GatewayDiscovery} node. As in the legacy protocol, the node can receive the bootstrap grant,
 * and does not report ready itself (B6). Only Rollcall implements this interface, which may gain methods.
 * All methods are thread-safe.
 */
public interface DiscoverySession extends NodeSession {

    /**
     * Returns whether this node must bootstrap (create) the cluster. If false, the node must join the cluster instead.
     */
    boolean isBootstrap();

    /**
     * Reports to the gateway which node is the leader, and waits for the reply. An accepted report that includes a term
     * also has the effect of {@link #markJoined}.
     *
     * <p>If this node reports itself, the session remembers the report. It sends the report again if the call fails, or
     * after the node has lost its lease. It stops doing so once the client has seen another leader, term or epoch.
     *
     * @param leaderId the id of this node or of another member
     * @param term the Raft term in which the leader was elected, at least 1
     * @throws GatewayException if the gateway refused the call or was unreachable. A report with an outdated term does
     *     not cause an exception; check {@link LeaderReport#accepted}.
     */
    LeaderReport reportLeader(int leaderId, OptionalLong term);

    /**
     * Records that this node has bootstrapped or joined the cluster in the current epoch. If the session later has to
     * register again, it declares that the node already belongs to a cluster. This prevents the node from being chosen
     * to bootstrap a second cluster, even if the gateway has lost its state. If the epoch ends, so does the session;
     * see {@link SessionListener#epochEnded}.
     */
    void markJoined();
}
