package io.rollcall.server.cluster.ownership;

import io.rollcall.server.base.identity.NodeId;
import io.rollcall.server.base.identity.Session;
import io.rollcall.server.registry.Bootstrap;
import io.rollcall.server.registry.Change;
import io.rollcall.server.registry.NamespaceState;
import io.rollcall.server.registry.RegisterNode;
import io.rollcall.server.registry.leader.LeaderRegister;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;

/**
 * Checks the bootstrap and leader guarantees in a simulation: at most one bootstrap node per epoch (B1, B2), no new
 * epoch after a confirmed bootstrap (B4), terms that never decrease (L1), at most one leader per term (L2), and a
 * leader with a live session (L3). Assumes that the namespace is never reset.
 */
final class ElectionChecker {
    private final Check check;
    private final Map<Long, Session> bootstrapNodes = new HashMap<>();
    private final TreeMap<Long, NodeId> leaders = new TreeMap<>();
    private long confirmedEpoch;
    private long term;

    interface Check {
        void require(boolean condition, String message);
    }

    ElectionChecker(Check check) {
        this.check = check;
    }

    /**
     * Called when a client receives the reply to a registration. Checks that each epoch has only one bootstrap node.
     */
    void registered(RegisterNode.Registration registration) {
        if (registration.isBootstrapNode()) {
            long epoch = registration.state().bootstrap().epoch();
            Session granted = registration.node().session();
            Session previous = bootstrapNodes.putIfAbsent(epoch, granted);
            check.require(
                    previous == null || previous.equals(granted),
                    "B1: " + granted + " got the bootstrap grant for epoch " + epoch + ", but so did " + previous);
        }
    }

    /**
     * Called when a client receives a reply confirming that the gateway accepted the client's leader report.
     *
     * @param termBefore the highest accepted term at the time the report was sent
     */
    void accepted(NodeId leader, long reported, long termBefore) {
        check.require(
                reported >= termBefore, "L1: term " + reported + " was accepted after the higher term " + termBefore);
        NodeId previous = leaders.putIfAbsent(reported, leader);
        check.require(
                previous == null || previous.equals(leader),
                "L2: node " + leader + " was accepted as leader of term " + reported + ", but so was node " + previous);
    }

    /** Returns the highest term of any accepted leader report, or 0 if no report has been accepted. */
    long term() {
        return leaders.isEmpty() ? 0 : leaders.lastKey();
    }

    /** Called for each change that is committed to etcd. */
    void committed(Change change) {
        if (change instanceof Change.BootstrapChanged changed) {
            Bootstrap bootstrap = changed.bootstrap();
            check.require(
                    confirmedEpoch == 0 || bootstrap.epoch() == confirmedEpoch,
                    "B4: epoch " + bootstrap.epoch() + " started after the confirmed bootstrap of epoch "
                            + confirmedEpoch);
            confirmedEpoch = bootstrap.confirmed() ? bootstrap.epoch() : confirmedEpoch;
        } else if (change instanceof Change.LeaderChanged changed) {
            LeaderRegister leader = changed.leader();
            check.require(
                    leader.term() >= term,
                    "L1: term " + leader.term() + " was committed after the higher term " + term);
            term = leader.term();
        }
    }

    /** Called for each namespace state that a gateway exposes to readers. Checks that the leader has a live session. */
    void exposed(NamespaceState state) {
        state.leader()
                .current()
                .ifPresent(session -> check.require(
                        state.live(session).isPresent(), "L3: " + session + " is the leader but is not live"));
    }
}
