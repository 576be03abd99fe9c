package io.rollcall.server.store.etcd;

import io.rollcall.server.leader.LeaderRegister;
import io.rollcall.server.namespace.NodeId;
import io.rollcall.server.namespace.Session;
import io.rollcall.server.registry.Bootstrap;
import io.rollcall.server.registry.Change;
import io.rollcall.server.registry.NamespaceState;
import io.rollcall.server.registry.RegisterNode;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;

/**
 * Checks what clients are told of founders and leaders: one founder an epoch (B1, B2), none after the cluster was founded
 * (B4), terms that never go back (L1), and one leader a term (L2), who is live (L3). Nobody resets the namespace.
 */
final class ElectionPromises {
    private final Check check;
    private final Map<Long, Session> founders = new HashMap<>();
    private final TreeMap<Long, NodeId> leaders = new TreeMap<>();
    private long confirmedEpoch;
    private long term;

    interface Check {
        void require(boolean holds, String promise);
    }

    ElectionPromises(Check check) {
        this.check = check;
    }

    /** A caller has its answer. */
    void registered(RegisterNode.Registration registration) {
        if (registration.isFounder()) {
            long epoch = registration.state().bootstrap().epoch();
            Session told = registration.node().session();
            Session known = founders.putIfAbsent(epoch, told);
            check.require(
                    known == null || known.equals(told),
                    "B1: " + told + " is told to found epoch " + epoch + ", as " + known + " was");
        }
    }

    /**
     * A caller has its answer: the report was accepted.
     *
     * @param termBefore the highest that was accepted when it was sent
     */
    void accepted(NodeId leader, long reported, long termBefore) {
        check.require(reported >= termBefore, "L1: term " + reported + " is accepted after " + termBefore);
        NodeId known = leaders.putIfAbsent(reported, leader);
        check.require(
                known == null || known.equals(leader),
                "L2: node " + leader + " leads in term " + reported + ", as node " + known + " did");
    }

    /** Returns the highest term that was accepted. */
    long term() {
        return leaders.isEmpty() ? 0 : leaders.lastKey();
    }

    /** Etcd has a change. */
    void committed(Change change) {
        if (change instanceof Change.BootstrapChanged changed) {
            Bootstrap bootstrap = changed.bootstrap();
            check.require(
                    confirmedEpoch == 0 || bootstrap.epoch() == confirmedEpoch,
                    "B4: epoch " + bootstrap.epoch() + " begins, though the cluster was founded in " + confirmedEpoch);
            confirmedEpoch = bootstrap.confirmed() ? bootstrap.epoch() : confirmedEpoch;
        } else if (change instanceof Change.LeaderChanged changed) {
            LeaderRegister leader = changed.leader();
            check.require(leader.term() >= term, "L1: term " + leader.term() + " follows " + term);
            term = leader.term();
        }
    }

    /** A gateway shows a state. */
    void shown(NamespaceState state) {
        state.leader()
                .current()
                .ifPresent(session ->
                        check.require(state.live(session).isPresent(), "L3: " + session + " leads and is not live"));
    }
}
