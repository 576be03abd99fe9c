package io.rollcall.ratis;

import java.io.Closeable;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.ratis.client.RaftClient;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.retry.RetryPolicies;
import org.apache.ratis.retry.RetryPolicy;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.storage.RaftStorage.StartupOption;
import org.apache.ratis.util.TimeDuration;
import org.jspecify.annotations.Nullable;

/**
 * A Ratis server from its start to its stop, together with a client for its group. Ratis servers and clients keep
 * connecting to the first address that they were given for a peer ID, even if the group's configuration changes later.
 * When a peer's address changes, this object must therefore be closed and replaced with a new one.
 */
final class LocalServer implements Closeable {
    private static final RetryPolicy RETRIES =
            RetryPolicies.retryUpToMaximumCountWithFixedSleep(100, TimeDuration.valueOf(200, TimeUnit.MILLISECONDS));

    private final RaftServer server;
    private final RaftServer.Division division;
    private final RaftClient client;
    private final Map<RaftPeerId, String> dialed;

    /**
     * Starts the Ratis server, and creates its client.
     *
     * @param initial the group configuration that Ratis uses until its storage contains one. On the bootstrap node, it
     *     lists only this peer. On every other node, it lists no peers.
     * @param addresses the peers' last known addresses, which take precedence over the addresses in the Raft log
     */
    LocalServer(ServerSettings settings, RaftPeer self, RaftGroup initial, Map<RaftPeerId, String> addresses)
            throws IOException {
        dialed = new ConcurrentHashMap<>(addresses);
        dialed.put(self.getId(), self.getAddress());
        List<RaftPeer> known = dialed.entrySet().stream()
                .map(entry -> Peers.of(entry.getKey(), entry.getValue()))
                .toList();
        server = RaftServer.newBuilder()
                .setServerId(self.getId())
                .setGroup(initial)
                .setOption(StartupOption.RECOVER)
                .setProperties(settings.properties())
                .setParameters(new RecipientCheck(self.getId()).addTo(settings))
                .setStateMachineRegistry(settings.stateMachines())
                .build();
        try {
            server.getServerRpc().addRaftPeers(known);
            server.start();
            division = server.getDivision(initial.getGroupId());
            client = RaftClient.newBuilder()
                    .setRaftGroup(RaftGroup.valueOf(initial.getGroupId(), known))
                    .setLeaderId(self.getId())
                    .setProperties(settings.properties())
                    .setParameters(settings.parameters())
                    .setRetryPolicy(RETRIES)
                    .build();
        } catch (Throwable e) {
            server.close();
            throw e;
        }
    }

    RaftServer.Division division() {
        return division;
    }

    RaftClient client() {
        return client;
    }

    boolean isAlive() {
        return division.getInfo().isAlive();
    }

    /** Returns whether this peer is in its latest configuration, which may not be committed yet. */
    boolean isConfigured() {
        return configured(server.getId()) != null;
    }

    /**
     * Returns whether this peer has been removed from the group, or is being removed. An unfinished removal counts too,
     * because a removed peer never sees the removal finish: the leader does not send it the final configuration.
     */
    boolean isRemoved() {
        return Stream.of(RaftPeerRole.FOLLOWER, RaftPeerRole.LISTENER)
                .flatMap(role -> division.getRaftConf().getCurrentPeers(role).stream())
                .noneMatch(peer -> peer.getId().equals(server.getId()));
    }

    private @Nullable RaftPeer configured(RaftPeerId id) {
        return division.getRaftConf().getPeer(id, RaftPeerRole.FOLLOWER, RaftPeerRole.LISTENER);
    }

    /** Returns whether this peer is in a committed configuration that is not being changed. */
    boolean isAdmitted() {
        RaftConfiguration configuration = division.getRaftConf();
        long index = configuration.getLogEntryIndex();
        return configuration.getPeer(server.getId()) != null
                && configuration.getPreviousPeers().isEmpty()
                && index >= 0
                && index <= division.getRaftLog().getLastCommittedIndex();
    }

    /**
     * Returns the current term if this peer is the leader and Ratis considers it ready to serve. Otherwise returns
     * empty.
     */
    OptionalLong leaderTerm() {
        DivisionInfo info = division.getInfo();
        long term = info.getCurrentTerm();
        // The role and the term cannot be read atomically. Read the term before and after the role, so that an election
        // in between cannot pair the leader's role with the wrong term.
        return info.isLeaderReady() && info.getCurrentTerm() == term ? OptionalLong.of(term) : OptionalLong.empty();
    }

    /**
     * Returns whether the peer's address differs from the one to which the local Ratis server connects. If no address
     * has been recorded for this peer yet, this call first records the one that the server will use.
     */
    boolean hasMoved(RaftPeer peer) {
        RaftPeer configured = configured(peer.getId());
        String first = dialed.computeIfAbsent(peer.getId(), _ -> (configured == null ? peer : configured).getAddress());
        return !first.equals(peer.getAddress());
    }

    @Override
    public void close() throws IOException {
        try (server) {
            client.close();
        }
    }
}
