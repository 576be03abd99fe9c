package io.rollcall.cli.supervisor;

import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * Everything that the supervisor remembers on a volume. It is stored as JSON, so renaming a component or a constant
 * changes the format.
 *
 * <p>An operator never has to undo {@code rollcall volume recover}. Once a check has passed, the volume is in the phase
 * {@code MEMBER}, and its server restarts like any other member.
 *
 * @param owner the node that the data belongs to, such as {@code orders/node/2}
 * @param host the host that this member last advertised; see {@link LocalAddress}
 * @param peers the other members' last known addresses by node ID, for a start without the gateway
 */
record VolumeState(
        String owner, Phase phase, Cluster cluster, Set<Mark> marks, String host, Map<Integer, String> peers) {
    static final VolumeState EMPTY = new VolumeState("", Phase.NEW, Cluster.NONE, Set.of(), "", Map.of());

    /**
     * The stage of the volume's life. {@link MemberRules} makes all transitions except those of
     * {@code rollcall volume}. In the diagram, each arrow leads from one phase to the next, and its label is the event
     * that causes the transition.
     *
     * <pre>
     *         ┌─ receives the grant ──► BOOTSTRAPPING ── the gateway confirms ───────────────┐
     *   NEW ──┼─ a member is ready ───► JOINING ──────── a check passes ─────────────────────┤
     *         └─ has data, --adopt ───► ADOPTING ─────── a check passes or recovery begins ──┼──► MEMBER
     *   'rollcall volume recover' ────► FORCING ──────── a check passes ─────────────────────┘
     *
     *   BOOTSTRAPPING ─────────────── restarts before the gateway confirms, or the epoch ends ────► NEW
     *   JOINING ───────────────────── was given a false cluster ID, or the epoch ends ────────────► NEW
     *   any phase ─────────────────── 'rollcall volume rejoin' ───────────────────────────────────► NEW
     *
     *   ADOPTING, FORCING, MEMBER ─── the epoch ends ─────────────────────────────────────────────► ENDED
     *   any phase, server stopped ─── another process is running as this node ────────────────────► COPY
     *   FORCING, server stopped ───── its cluster already has another member ─────────────────────► COPY
     *   any phase ─────────────────── the enrolled key is replaced or revoked ────────────────────► LOCKED_OUT
     * </pre>
     *
     * <p>Each return to {@code NEW} moves the data aside. In {@code ENDED}, {@code COPY} and {@code LOCKED_OUT}, no
     * server starts until an operator runs {@code rollcall volume}.
     */
    enum Phase {
        /** No server has been started. */
        NEW,
        /** The node is creating the cluster, which the gateway has not confirmed yet. */
        BOOTSTRAPPING,
        /** The node is joining a confirmed cluster, and has never been ready. */
        JOINING,
        /**
         * The data is from a cluster that was formed without Rollcall, whose other members may still run unsupervised.
         */
        ADOPTING,
        /** An operator has run {@code rollcall volume recover} on this volume, and no check has passed since. */
        FORCING,
        MEMBER,
        /** Another process was running as this node, so either this volume or that process's volume is a copy. */
        COPY,
        /** The node's key was replaced or revoked. */
        LOCKED_OUT,
        /** A reset or a recovery has ended the epoch. */
        ENDED;

        /**
         * Returns whether the server's data may hold acknowledged writes in this phase. If so, the supervisor never
         * moves the data aside unless an operator requests it.
         */
        boolean keepsData() {
            return this != NEW && this != BOOTSTRAPPING && this != JOINING;
        }
    }

    enum Mark {
        /**
         * The node has published how recent its data is, for a {@link Recovery}. The recovery may since have formed the
         * cluster again on another member. Until this node is ready again, its server must therefore not form a quorum
         * with its former peers, because the result would be a second cluster.
         */
        OFFERED,
        /**
         * The server may start only while the gateway is reachable. This mark is set when the supervisor learns from
         * the gateway that the server must stay stopped, for example because another process is registered as this
         * node. It is also set when the node's address has changed, which could mean that the volume is a copy.
         */
        NEEDS_GATEWAY,
        /**
         * An operator has run {@code rollcall volume rejoin}, so the data directory is known to be empty on purpose.
         */
        EMPTIED,
        /**
         * The cluster was formed without Rollcall, so it has no {@link ClusterCa}. It uses its own certificates or
         * plain text.
         */
        WITHOUT_CA
    }

    VolumeState {
        marks = Set.copyOf(marks);
        peers = Map.copyOf(peers);
    }

    boolean isOwnedBy(String node) {
        return phase == Phase.NEW || owner.equals(node);
    }

    VolumeState in(Phase next) {
        return in(next, cluster);
    }

    VolumeState in(Phase next, Cluster of) {
        return new VolumeState(owner, next, of, marks, host, peers);
    }

    VolumeState usedBy(String node, String address) {
        return new VolumeState(node, phase, cluster, marks, address, peers);
    }

    VolumeState withPeers(Map<Integer, String> addresses) {
        return new VolumeState(owner, phase, cluster, marks, host, addresses);
    }

    boolean has(Mark mark) {
        return marks.contains(mark);
    }

    VolumeState with(Mark mark, boolean isSet) {
        Set<Mark> next = new HashSet<>(marks);
        boolean hasChanged = isSet ? next.add(mark) : next.remove(mark);
        return hasChanged ? new VolumeState(owner, phase, cluster, next, host, peers) : this;
    }
}
