package io.rollcall.ratis;

import io.rollcall.client.Node;
import io.rollcall.client.NodeDescription;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.random.RandomGenerator;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;

/**
 * Maps Rollcall's nodes to Ratis's peers. A peer ID, such as {@code n3-5f0c81d2}, consists of the node ID and a random
 * suffix that is stored on the node's disk. A node that loses its disk therefore returns as a new peer. That is
 * necessary because it has also lost its Raft log and the record of its votes.
 */
final class Peers {
    private static final String CAPABILITY = "ratis";
    private static final String PEER_ID = "ratis.peer";
    private static final String ADMIT = "ratis.admit";

    private Peers() {}

    static RaftGroupId groupId(String namespace, long epoch) {
        String name = "rollcall/" + namespace + "/" + epoch;
        return RaftGroupId.valueOf(UUID.nameUUIDFromBytes(name.getBytes(StandardCharsets.UTF_8)));
    }

    static RaftPeerId newId(int nodeId, RandomGenerator random) {
        return RaftPeerId.valueOf("n" + nodeId + "-" + HexFormat.of().toHexDigits(random.nextInt()));
    }

    static boolean belongsTo(RaftPeerId id, int nodeId) {
        return id.toString().startsWith("n" + nodeId + "-");
    }

    /**
     * Returns the description with which the node registers: its address, this adapter's capability and its Ratis peer
     * id.
     *
     * @param wantsAdmission whether the leader should add the node to its Raft group. Pass true only for a node that
     *     has no Raft log yet. An existing log may come from a different group, because two groups can have the same
     *     group id after the gateway has lost its data. Adding the node would then mix the logs of the two groups.
     */
    static NodeDescription describe(NodeDescription address, RaftPeerId id, boolean wantsAdmission) {
        return address.capabilities(CAPABILITY)
                .metadata(
                        wantsAdmission
                                ? Map.of(PEER_ID, id.toString(), ADMIT, "true")
                                : Map.of(PEER_ID, id.toString()));
    }

    /** Returns the live nodes that run this adapter in the given epoch. */
    static List<Node> among(Collection<Node> nodes, long epoch) {
        return nodes.stream()
                .filter(node -> node.isLive()
                        && node.epoch() == epoch
                        && node.capabilities().contains(CAPABILITY)
                        && node.metadata().getOrDefault(PEER_ID, "").matches("n" + node.id() + "-[0-9a-f]{8}"))
                .toList();
    }

    /** Returns whether the node is waiting to be added to the group. */
    static boolean isWaiting(Node node) {
        return node.joining() && node.metadata().containsKey(ADMIT);
    }

    /** Converts a node that {@link #among} has returned. */
    static RaftPeer of(Node node) {
        return of(RaftPeerId.valueOf(node.metadata().get(PEER_ID)), node.host(), node.port());
    }

    static RaftPeer of(RaftPeerId id, String host, int port) {
        return of(id, (host.contains(":") ? "[" + host + "]" : host) + ":" + port);
    }

    static RaftPeer of(RaftPeerId id, String address) {
        return RaftPeer.newBuilder().setId(id).setAddress(address).build();
    }
}
