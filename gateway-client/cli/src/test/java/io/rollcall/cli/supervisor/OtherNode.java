package io.rollcall.cli.supervisor;

import io.rollcall.client.ClusterView;
import io.rollcall.client.Node;
import io.rollcall.client.NodeStatus;
import io.rollcall.protocol.SupervisorStatus;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Builds another node for a test. By default, node N is active at {@code dbN:1}, in the cluster "a" with the CA "ca".
 */
final class OtherNode {
    private final int id;
    private final Map<String, String> metadata = new HashMap<>();
    private String host;
    private NodeStatus status = NodeStatus.ACTIVE;
    private long epoch = 1;
    private final boolean isJoining;
    private boolean isUnready;
    private boolean isLeaderEligible = true;

    private OtherNode(int id, boolean isJoining) {
        this.id = id;
        this.isJoining = isJoining;
        this.host = "db" + id;
        cluster("a").ca("ca").lists("1,2,3");
    }

    static OtherNode ready(int id) {
        return new OtherNode(id, false);
    }

    static OtherNode stopped(int id) {
        return new OtherNode(id, true);
    }

    static OtherNode starting(int id) {
        return stopped(id).publishes("role", "restart");
    }

    /**
     * Returns a node that takes part in a recovery. Like all three members it has the ticket 1, so their round is 3.
     */
    static OtherNode offering(int id, long position) {
        return stopped(id).publishes("offer", "position " + position + ", ticket 1, round 3");
    }

    OtherNode cluster(String clusterId) {
        return publishes("cluster", clusterId);
    }

    OtherNode serverCluster(String clusterId) {
        return publishes("server-cluster", clusterId);
    }

    OtherNode ca(String fingerprint) {
        return publishes("ca", fingerprint);
    }

    OtherNode lists(String members) {
        return publishes("members", members);
    }

    private OtherNode publishes(String key, String value) {
        metadata.put(SupervisorStatus.PREFIX + key, value);
        return this;
    }

    OtherNode at(String otherHost) {
        host = otherHost;
        return this;
    }

    OtherNode suspected() {
        status = NodeStatus.SUSPECTED;
        return this;
    }

    OtherNode failed() {
        status = NodeStatus.FAILED;
        return this;
    }

    OtherNode unready() {
        isUnready = true;
        return this;
    }

    OtherNode inEpoch(long otherEpoch) {
        epoch = otherEpoch;
        return this;
    }

    OtherNode notLeaderEligible() {
        isLeaderEligible = false;
        return this;
    }

    private Node build() {
        return new Node(
                id,
                host,
                1,
                List.of(),
                metadata,
                status,
                Instant.EPOCH,
                Instant.EPOCH,
                1,
                1,
                epoch,
                isJoining,
                isUnready,
                isLeaderEligible,
                Optional.empty(),
                Optional.empty());
    }

    static ClusterView view(List<OtherNode> others, long epoch, int bootstrapNode, boolean isConfirmed) {
        SortedMap<Integer, Node> nodes = new TreeMap<>();
        others.forEach(other -> nodes.put(other.id, other.build()));
        return new ClusterView(
                nodes,
                OptionalInt.empty(),
                0,
                Optional.empty(),
                epoch,
                OptionalInt.of(bootstrapNode),
                isConfirmed,
                null,
                Optional.empty());
    }
}
