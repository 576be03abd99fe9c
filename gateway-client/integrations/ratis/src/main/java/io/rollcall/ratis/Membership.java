package io.rollcall.ratis;

import io.rollcall.client.ClusterMember;
import io.rollcall.client.ClusterStart;
import io.rollcall.client.ClusterView;
import io.rollcall.client.GatewayClient;
import io.rollcall.client.GatewayException;
import io.rollcall.client.Node;
import io.rollcall.client.NodeDescription;
import io.rollcall.client.NodeStatus;
import io.rollcall.client.SessionListener;
import io.rollcall.client.SessionState;
import io.rollcall.client.internal.session.SessionEnds;
import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A node's membership in the group of one epoch: its session and its Ratis server. This class polls the server for
 * changes such as a new leader, because Ratis sends events only to the state machine, which belongs to the application.
 * Only {@link #server} and {@link #group} may be called concurrently with other methods.
 */
final class Membership implements Closeable {
    static final Duration POLL_INTERVAL = Duration.ofMillis(100);

    private static final Logger log = LoggerFactory.getLogger(Membership.class);
    private static final Duration GATEWAY_TIMEOUT = Duration.ofSeconds(10);

    private final GatewayClient gateway;
    private final ServerSettings settings;
    private final MemberStorage storage;
    private final RaftPeer self;
    private final ClusterStart start;
    private final RaftGroupId groupId;
    private final SessionListener listener = new SessionListener() {
        @Override
        public void outage(GatewayException cause) {
            isGatewayDown = true;
        }
    };

    private ClusterMember member;
    private boolean isReady;
    private @Nullable Throwable failure;
    private Admissions admissions = new Admissions();
    private volatile LocalServer server;
    private volatile boolean isGatewayDown;

    /** Registers the node, waits until it may create, join or return to a group, and starts its server. */
    Membership(GatewayClient gateway, ServerSettings settings, MemberStorage storage)
            throws IOException, InterruptedException {
        this.gateway = gateway;
        this.settings = settings;
        this.storage = storage;
        NodeDescription address = settings.address();
        this.self = Peers.of(storage.self(), address.host(), address.port());
        this.member = gateway.join(Peers.describe(address, self.getId(), false), storage.epochFile(), listener);
        try {
            awaitGatewayBriefly();
            this.start = member.awaitStart();
            if (!storage.epochFile().hasBeenReady()) {
                requirePolicyOnce();
            }
            this.groupId = Peers.groupId(gateway.namespace(), start.epoch());
            storage.remember(nodes());
            this.server = startServer();
        } catch (Throwable e) {
            member.fail(e);
            throw e;
        }
    }

    /**
     * Waits up to ten seconds for the gateway before the Ratis server starts. If the member's epoch has ended, this
     * gives the gateway a chance to refuse the member before Ratis opens the storage (B7). The gateway also supplies
     * the peers' current addresses.
     */
    private void awaitGatewayBriefly() throws InterruptedException {
        for (long polls = GATEWAY_TIMEOUT.dividedBy(POLL_INTERVAL); polls > 0; polls--) {
            SessionState state = member.state();
            if (isGatewayDown
                    || state.isTerminal()
                    || (state != SessionState.REJOINING && member.view().isPresent())) {
                return;
            }
            Thread.sleep(POLL_INTERVAL);
        }
    }

    /**
     * Refuses the bootstrap policy {@code when-empty}, which is meant for clusters that keep their state in memory. A
     * Ratis group keeps its log on disk.
     */
    private void requirePolicyOnce() {
        try {
            String policy = gateway.stats().bootstrapPolicy();
            if (!policy.equals("once")) {
                throw new IllegalStateException("namespace " + gateway.namespace() + " has bootstrap-policy " + policy
                        + ", which is for clusters that keep their state only in memory; set the policy to once");
            }
        } catch (GatewayException e) {
            // Start without checking the bootstrap policy. The group may already need this peer's vote, so a gateway
            // outage must not prevent the start.
            log.warn(
                    "Cannot check that namespace {} has bootstrap-policy once: {}",
                    gateway.namespace(),
                    e.getMessage());
        }
    }

    private LocalServer startServer() throws IOException {
        List<RaftPeer> initialPeers = start.bootstrap() ? List.of(self) : List.of();
        return new LocalServer(settings, self, RaftGroup.valueOf(groupId, initialPeers), storage.addresses());
    }

    /**
     * Waits until the group has admitted this peer, and then reports to the gateway that the node is ready. A member
     * that has been ready before waits for neither the group nor the gateway.
     */
    void awaitReady() throws IOException, InterruptedException {
        boolean isNew = !storage.epochFile().hasBeenReady();
        if (isNew && !start.bootstrap()) {
            // Register again, now with metadata that asks the leader to add this node to the Raft group. At its first
            // registration, the node did not know yet whether it would create a group or join one.
            member.close();
            member =
                    gateway.join(Peers.describe(settings.address(), self.getId(), true), storage.epochFile(), listener);
        }
        while (isNew && !server.isAdmitted() && !member.hasEnded(start)) {
            requireAlive();
            followAddresses();
            Thread.sleep(POLL_INTERVAL);
        }
        if (!member.hasEnded(start)) {
            requireConfigured();
        }
        member.reportReady(start);
        isReady = true;
        log.info(
                "Node {} is ready as {} in the Ratis group {} of epoch {}",
                member.nodeId(),
                self.getId(),
                groupId,
                start.epoch());
    }

    /**
     * Does the periodic work of a ready member.
     *
     * @throws IOException if the member must stop
     */
    void maintain() throws IOException {
        switch (member.state()) {
            case EPOCH_ENDED ->
                throw new IOException("epoch " + start.epoch() + " has ended, because the namespace was reset");
            case REPLACED -> throw new IOException(SessionEnds.REPLACED);
            case EVICTED -> throw new IOException("node " + member.nodeId() + " was evicted or revoked");
            default -> requireConfigured();
        }
        requireAlive();
        followAddresses();
        OptionalLong term = server.leaderTerm();
        if (term.isEmpty()) {
            member.clearLeaderReport();
            return;
        }
        member.reportLeader(member.nodeId(), term);
        // Add nodes only if the gateway records this node as the leader. If the namespace has ended up with two Raft
        // groups, only the group whose leader the gateway has accepted gets new members.
        if (member.view().map(view -> view.leaderId()).equals(Optional.of(OptionalInt.of(member.nodeId())))) {
            admitNextNode();
        }
    }

    private void requireConfigured() throws IOException {
        // Stop if this peer is no longer in the group's configuration. A leader that is removing itself keeps running,
        // because it must still commit that change.
        if (!server.isConfigured() && !server.division().getInfo().isLeader()) {
            throw new IOException("the peer " + self.getId()
                    + " was removed from the group; use an empty storage directory to join again");
        }
    }

    private void requireAlive() throws IOException {
        if (!server.isAlive()) {
            throw new IOException("Ratis has closed the peer " + self.getId()
                    + ", because it has failed or was removed from the group; see Ratis's log");
        }
    }

    private void followAddresses() throws IOException {
        storage.remember(nodes());
        Optional<RaftPeer> moved =
                group().getPeers().stream().filter(server::hasMoved).findFirst();
        if (moved.isPresent()) {
            restartFor(moved.get());
        }
    }

    private void admitNextNode() throws IOException {
        admissions.stepDownIfStalled(server.division());
        RaftGroup group = group();
        Node node = admissions.next(nodes(), group).orElse(null);
        if (node == null) {
            return;
        }
        if (server.hasMoved(Peers.of(node))) {
            restartFor(Peers.of(node));
        } else {
            warnAboutAbsentVoters(node, group);
            admissions.add(node, group, server.division().getRaftServer());
        }
    }

    /**
     * Logs a warning about the group's voters that the gateway does not list as active. Such voters are not removed
     * from the group automatically, because they may only have lost their connection to the gateway.
     */
    private void warnAboutAbsentVoters(Node admitted, RaftGroup group) {
        List<RaftPeer> absent = new ArrayList<>(
                Admissions.replace(group, admitted.id(), List.of()).getServersInNewConf());
        absent.remove(self);
        nodes().stream()
                .filter(node -> node.status() == NodeStatus.ACTIVE)
                .map(Peers::of)
                .forEach(absent::remove);
        if (!absent.isEmpty()) {
            log.warn(
                    "Node {} is being added while the voters {} are unregistered or suspected. They still count toward"
                            + " the majority, so call RatisMember.removeMember for each node that will not return",
                    admitted.id(),
                    absent.stream().map(RaftPeer::getId).toList());
        }
    }

    private void restartFor(RaftPeer moved) throws IOException {
        log.info(
                "Restarting the Ratis server {}, because {} has moved to {}",
                self.getId(),
                moved.getId(),
                moved.getAddress());
        member.clearLeaderReport();
        server.close();
        storage.remember(nodes());
        admissions = new Admissions();
        server = startServer();
    }

    /**
     * Returns the other nodes of this epoch. This node is left out, because the gateway may still list it with its
     * previous address.
     */
    private List<Node> nodes() {
        return member.view().map(ClusterView::nodes).stream()
                .flatMap(nodes -> Peers.among(nodes.values(), start.epoch()).stream())
                .filter(node -> node.id() != member.nodeId())
                .toList();
    }

    LocalServer server() {
        return server;
    }

    /** Returns the configured peers with their last known addresses. */
    RaftGroup group() {
        Map<RaftPeerId, String> addresses = storage.addresses();
        List<RaftPeer> peers = server.division().getGroup().getPeers().stream()
                .map(peer -> RaftPeer.newBuilder(peer)
                        .setAddress(
                                peer.equals(self)
                                        ? self.getAddress()
                                        : addresses.getOrDefault(peer.getId(), peer.getAddress()))
                        .build())
                .toList();
        return RaftGroup.valueOf(groupId, peers);
    }

    /**
     * Remembers the exception, so that {@link #close} reports the node to the gateway as failed once the server has
     * stopped (H2).
     */
    void recordFailure(Throwable cause) {
        failure = cause;
    }

    @Override
    public void close() throws IOException {
        try {
            server.close();
        } finally {
            if (isReady && server.isRemoved()) {
                member.retire();
            } else if (failure != null) {
                member.fail(failure);
            } else {
                member.close();
            }
        }
    }
}
