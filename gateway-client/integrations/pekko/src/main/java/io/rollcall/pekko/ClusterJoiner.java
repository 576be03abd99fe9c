package io.rollcall.pekko;

import io.rollcall.client.ClusterMember;
import io.rollcall.client.ClusterStart;
import io.rollcall.client.EpochEndedException;
import io.rollcall.client.Node;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.apache.pekko.actor.Address;
import org.apache.pekko.cluster.Cluster;
import org.apache.pekko.cluster.UniqueAddress;
import org.apache.pekko.event.LoggingAdapter;
import org.jspecify.annotations.Nullable;

/**
 * Creates or joins the Pekko cluster, and reports to the gateway that the node is ready. The ready report does not wait
 * until the node has Pekko's status {@code Up}. With {@code min-nr-of-members}, waiting would be a deadlock: the first
 * node is not {@code Up} until others have joined, and the others do not join until it is ready.
 */
final class ClusterJoiner {
    private static final long POLL_MILLIS = 100;

    private final Cluster cluster;
    private final ClusterMember member;
    private final LoggingAdapter log;

    /** Every ready member that the gateway has listed so far, with its epoch. */
    private final Map<UniqueAddress, Long> epochs = new HashMap<>();

    private @Nullable List<Address> seeds;

    ClusterJoiner(Cluster cluster, ClusterMember member, LoggingAdapter log) {
        this.cluster = cluster;
        this.member = member;
        this.log = log;
    }

    /** Blocks until the node is a member and the gateway has acknowledged its ready report. */
    void join() throws InterruptedException {
        while (true) {
            boolean isMember = isMember();
            ClusterStart start = member.awaitStart();
            List<UniqueAddress> members = start.members().stream()
                    .flatMap(node -> SeedNode.addressOf(node).stream())
                    .toList();
            members.forEach(address -> epochs.put(address, start.epoch()));
            if (isMember) {
                requireCurrentCluster(epochsOfCluster().anyMatch(epoch -> epoch == start.epoch()));
                member.reportReady(start);
                return;
            }
            if (!start.bootstrap()) {
                contact(members.stream().map(UniqueAddress::address).toList(), start);
            } else if (confirmGrant(start)) {
                createCluster(start);
                return;
            }
            Thread.sleep(POLL_MILLIS);
        }
    }

    private void contact(List<Address> addresses, ClusterStart start) {
        if (addresses.equals(seeds)) {
            // Pekko is still retrying these seed nodes, and passing them again would restart its attempt to join.
            return;
        }
        seeds = addresses;
        if (addresses.isEmpty()) {
            log.warning(
                    "Waiting for a Pekko member, because the ready nodes {} belong to other services. Those services"
                            + " must register as not leader-eligible.",
                    start.members().stream().map(Node::id).toList());
        }
        // Omit this node's own address, at which a crashed node may still be listed. If a node is its own first seed
        // node, Pekko creates a new cluster.
        List<Address> others = addresses.stream()
                .filter(address -> !address.equals(cluster.selfAddress()))
                .toList();
        if (!others.isEmpty()) {
            log.info("Joining the cluster of epoch {} through {}", start.epoch(), others);
            cluster.joinSeedNodes(others);
        }
    }

    /**
     * Confirms the bootstrap grant by reporting the node as ready, and returns false if the node has lost the grant.
     *
     * <p>This report is sent before the Pekko cluster is created. That is safe, because the creation cannot fail. It is
     * also necessary, because the creation starts the cluster singletons and cannot be undone. A node that has lost the
     * grant thus finds out while it can still join the cluster that another node creates (B3).
     */
    private boolean confirmGrant(ClusterStart start) throws InterruptedException {
        try {
            member.reportReady(start);
            return true;
        } catch (EpochEndedException _) {
            log.info("Epoch {} has ended before this node could create its cluster", start.epoch());
            return false;
        }
    }

    private void createCluster(ClusterStart start) throws InterruptedException {
        log.info("Creating the cluster of epoch {}", start.epoch());
        cluster.joinSeedNodes(List.of(cluster.selfAddress()));
        while (!isMember() && !cluster.isTerminated()) {
            Thread.sleep(POLL_MILLIS);
        }
        requireCurrentCluster(epochsOfCluster().findAny().isEmpty());
    }

    /**
     * Returns whether this node has joined a cluster, and knows its members. The test is whether there is a leader,
     * because Pekko publishes the leader only after it has published all members.
     */
    private boolean isMember() {
        return cluster.state().getLeader() != null;
    }

    private Stream<Long> epochsOfCluster() {
        return StreamSupport.stream(cluster.state().getMembers().spliterator(), false)
                .map(peer -> epochs.get(peer.uniqueAddress()))
                .filter(Objects::nonNull);
    }

    /**
     * Throws if the node has ended up in the wrong cluster. Pekko cannot cancel an attempt to join, so an attempt may
     * succeed after its epoch has ended, or reach another cluster that has taken over a lost member's address.
     */
    private static void requireCurrentCluster(boolean isCurrent) {
        if (!isCurrent) {
            throw new IllegalStateException(
                    "Pekko has joined a cluster that is not the namespace's current cluster; restart the node");
        }
    }
}
