package io.rollcall.ratis;

import io.rollcall.client.Node;
import io.rollcall.client.NodeStatus;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.SetConfigurationRequest;
import org.apache.ratis.protocol.SetConfigurationRequest.Arguments;
import org.apache.ratis.protocol.TransferLeadershipRequest;
import org.apache.ratis.rpc.CallId;
import org.apache.ratis.server.RaftServer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Adds waiting nodes to the group, one at a time. Runs on the leader, and is not thread-safe. */
final class Admissions {
    private static final Logger log = LoggerFactory.getLogger(Admissions.class);
    private static final long RETRY_MILLIS = 500;
    private static final long STEP_DOWN_TIMEOUT_MILLIS = 3000;
    private static final int MAX_STALLED_POLLS = 30;

    private final ClientId clientId = ClientId.randomId();
    private CompletableFuture<?> pending = CompletableFuture.completedFuture(null);
    private int lastNodeId = -1;
    private int stalledPolls;
    private long lastIndex;

    /**
     * Returns the next node to add to the group, or empty if there is none or an addition is still in progress. The
     * waiting nodes are tried in rotation, so that an unreachable node does not block the others.
     */
    Optional<Node> next(List<Node> nodes, RaftGroup group) {
        if (!pending.isDone()) {
            return Optional.empty();
        }
        List<Node> waiting = nodes.stream()
                .filter(node -> Peers.isWaiting(node) && node.status() == NodeStatus.ACTIVE)
                .filter(node -> group.getPeer(Peers.of(node).getId()) == null)
                .toList();
        return waiting.stream()
                .filter(node -> node.id() > lastNodeId)
                .findFirst()
                .or(() -> waiting.stream().findFirst());
    }

    /**
     * Starts to add the node to the Raft group. A node that has lost its disk returns with a new peer id, so the same
     * configuration change also removes its old peer.
     */
    void add(Node node, RaftGroup group, RaftServer server) {
        lastNodeId = node.id();
        RaftPeer peer = Peers.of(node);
        log.info("Adding node {} to the Ratis group as {} at {}", node.id(), peer.getId(), peer.getAddress());
        SetConfigurationRequest request = new SetConfigurationRequest(
                clientId,
                server.getId(),
                group.getGroupId(),
                CallId.getAndIncrement(),
                replace(group, node.id(), List.of(peer)));
        CompletableFuture<RaftClientReply> change;
        try {
            change = server.setConfigurationAsync(request);
        } catch (IOException e) {
            change = CompletableFuture.failedFuture(e);
        }
        pending = change.handle((reply, failure) -> failure != null ? failure : reply.getException())
                .thenCompose(failure -> {
                    if (failure == null) {
                        return CompletableFuture.completedFuture(null);
                    }
                    log.warn(
                            "Node {} at {} was not added; retrying: {}",
                            node.id(),
                            peer.getAddress(),
                            failure.toString());
                    return new CompletableFuture<>().completeOnTimeout(null, RETRY_MILLIS, TimeUnit.MILLISECONDS);
                });
    }

    /**
     * Makes the leader step down if the addition of a peer is stuck.
     *
     * <p>Ratis adds a peer only after that peer has acknowledged a new log entry. If an earlier attempt delivered the
     * whole log and then timed out, there is no new entry, and the next attempt waits until the application writes
     * something. Stepping down causes an election, and the new leader appends an entry, which lets the addition
     * complete.
     */
    void stepDownIfStalled(RaftServer.Division division) {
        long index = division.getRaftLog().getNextIndex() - 1;
        boolean isStalled = !pending.isDone()
                && index == lastIndex
                && division.getCommitInfos().stream()
                        .anyMatch(info -> info.getCommitIndex() == index
                                && division.getGroup()
                                                .getPeer(RaftPeerId.valueOf(
                                                        info.getServer().getId()))
                                        == null);
        lastIndex = index;
        stalledPolls = isStalled ? stalledPolls + 1 : 0;
        if (stalledPolls == MAX_STALLED_POLLS) {
            log.info("Stepping down, because Ratis needs a new log entry to add node {}", lastNodeId);
            stalledPolls = 0;
            try {
                division.getRaftServer()
                        .transferLeadership(new TransferLeadershipRequest(
                                clientId,
                                division.getId(),
                                division.getMemberId().getGroupId(),
                                CallId.getAndIncrement(),
                                null,
                                STEP_DOWN_TIMEOUT_MILLIS));
            } catch (IOException e) {
                log.warn("The leader could not step down; retrying: {}", e.toString());
            }
        }
    }

    /**
     * Returns a configuration change that removes the node's current peer, if it has one, and adds the
     * {@code replacement} peers. Ratis refuses the change if the group's configuration no longer equals {@code group}.
     */
    static Arguments replace(RaftGroup group, int nodeId, List<RaftPeer> replacement) {
        List<RaftPeer> voters = withRole(group, RaftPeerRole.FOLLOWER);
        List<RaftPeer> listeners = withRole(group, RaftPeerRole.LISTENER);
        List<RaftPeer> newVoters = new ArrayList<>(voters);
        newVoters.removeIf(peer -> Peers.belongsTo(peer.getId(), nodeId));
        newVoters.addAll(replacement);
        return Arguments.newBuilder()
                .setMode(SetConfigurationRequest.Mode.COMPARE_AND_SET)
                .setServersInCurrentConf(voters)
                .setServersInNewConf(newVoters)
                .setListenersInCurrentConf(listeners)
                .setListenersInNewConf(listeners)
                .build();
    }

    private static List<RaftPeer> withRole(RaftGroup group, RaftPeerRole role) {
        return group.getPeers().stream()
                .filter(peer -> peer.getStartupRole() == role)
                .toList();
    }
}
