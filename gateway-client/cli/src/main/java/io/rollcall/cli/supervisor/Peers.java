package io.rollcall.cli.supervisor;

import io.rollcall.client.ClusterView;
import io.rollcall.client.Node;
import io.rollcall.client.NodeStatus;
import io.rollcall.net.Host;
import io.rollcall.net.HostPort;
import io.rollcall.protocol.SupervisorStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The other nodes of the current epoch that hold a lease and are leader-eligible. The supervisor passes such a node's
 * address to its server only if {@code --members} includes the node, and the node has not published the ID of a cluster
 * other than the supervisor's own.
 */
record Peers(List<Peer> all) {
    static final Peers NONE = new Peers(List.of());

    /**
     * The maximum number of peer addresses that the supervisor passes to the server. It passes them in one environment
     * variable, which Linux limits to 128 KiB.
     */
    private static final int MAX_LISTED = 256;

    /** @param isAdmitted whether {@code --members} includes the node, or is not set */
    record Peer(Node node, SupervisorStatus status, Cluster cluster, boolean isAdmitted) {
        int id() {
            return node.id();
        }

        boolean isActive() {
            return node.status() == NodeStatus.ACTIVE;
        }

        boolean isReady() {
            return isActive() && !node.joining() && !node.unready();
        }

        /**
         * Returns whether the node's server runs. A node normally publishes a role when it starts its server. A member
         * that has started without the gateway can report ready before it publishes the role, so readiness counts too.
         */
        boolean hasStarted() {
            return isReady() || !status.role().isEmpty();
        }

        boolean omits(int other) {
            return MemberList.omits(status.members(), other);
        }

        /**
         * Returns the reason why node {@code other} is waiting, for the case that this peer's {@code --members} omits
         * that node. The text is worded to follow "waiting for" in a message.
         */
        String describeOmission(int other) {
            return "node " + id() + " to include node " + other + " in its --members; add the ID on each member, and"
                    + " restart them one at a time";
        }

        boolean belongsTo(Cluster own) {
            return !cluster.id().isEmpty() && !cluster.contradicts(own);
        }

        /**
         * Returns {@code HOST:PORT}. The gateway already refuses hosts with special characters, but the address is
         * passed to shell scripts, so the host is validated again.
         */
        String address() {
            return HostPort.text(Host.canonical(node.host()), node.port());
        }
    }

    static Peers in(ClusterView view, int self, MemberList members) {
        List<Peer> all = new ArrayList<>();
        for (Node node : view.allNodes().values()) {
            if (node.id() != self && node.isLive() && node.leaderEligible() && node.epoch() == view.epoch()) {
                SupervisorStatus status = SupervisorStatus.of(node.metadata());
                boolean isValid = Cluster.ID.matcher(status.cluster()).matches()
                        && Cluster.ID.matcher(status.serverCluster()).matches();
                Cluster cluster =
                        isValid ? new Cluster(node.epoch(), status.cluster(), status.serverCluster()) : Cluster.NONE;
                all.add(new Peer(node, status, cluster, members.admits(node.id())));
            }
        }
        return new Peers(all);
    }

    /**
     * Returns the peers that are members of the cluster {@code own}. If {@code own} is {@link Cluster#NONE}, returns
     * the peers that are members of any cluster.
     */
    Stream<Peer> members(Cluster own) {
        return all.stream().filter(peer -> peer.isAdmitted() && peer.belongsTo(own));
    }

    List<Peer> ready(Cluster own) {
        return members(own).filter(Peer::isReady).toList();
    }

    /**
     * Groups the IDs of the ready members by the CA fingerprint that each has published. If no member is ready, the
     * active members count instead.
     */
    Map<String, List<Integer>> idsByCa(Cluster own) {
        return members(own)
                .filter(ready(own).isEmpty() ? Peer::isActive : Peer::isReady)
                .filter(peer -> !peer.status().ca().isEmpty())
                .collect(Collectors.groupingBy(
                        peer -> peer.status().ca(), TreeMap::new, Collectors.mapping(Peer::id, Collectors.toList())));
    }

    List<Peer> supervisedAt(String address) {
        return all.stream()
                .filter(peer ->
                        !peer.cluster().id().isEmpty() && peer.node().address().equals(address))
                .toList();
    }

    /**
     * Returns the nodes to list in {@code ROLLCALL_NODES}: the cluster's members, and the joining nodes that have not
     * published a cluster ID yet. The server of such a node may already have begun to join. If the node were not
     * listed, the etcd recipe would consider it gone, and remove its server from the cluster.
     */
    Stream<Peer> membersAndCandidates(Cluster own) {
        return Stream.concat(
                members(own),
                all.stream()
                        .filter(peer -> peer.isAdmitted()
                                && peer.node().joining()
                                && peer.cluster().id().isEmpty()));
    }

    /**
     * Returns the active nodes that run their server, or take part in restarting a stopped cluster ({@link Recovery}).
     * This node delays its start if one of them belongs to another cluster, or omits this node from its
     * {@code --members}. Nodes that are merely waiting are left out, so that a node with another cluster's data cannot
     * keep the real members from starting.
     */
    Stream<Peer> participants() {
        return all.stream()
                .filter(peer -> peer.isAdmitted() && peer.isActive())
                .filter(peer -> peer.hasStarted() || !peer.status().offer().isEmpty());
    }

    /**
     * Returns the published statuses of the active nodes, by node ID. A {@link Recovery} uses them to choose the member
     * from which a stopped cluster restarts. A node of the cluster {@code own} is included even if {@code --members}
     * omits it, because it may have the latest writes.
     */
    Map<Integer, SupervisorStatus> statuses(Cluster own) {
        return all.stream()
                .filter(peer ->
                        peer.isActive() && (peer.isAdmitted() || (!own.id().isEmpty() && peer.belongsTo(own))))
                .collect(Collectors.toMap(Peer::id, Peer::status));
    }

    static SortedMap<Integer, String> addresses(Stream<Peer> peers) {
        return new TreeMap<>(peers.limit(MAX_LISTED).collect(Collectors.toMap(Peer::id, Peer::address)));
    }
}
