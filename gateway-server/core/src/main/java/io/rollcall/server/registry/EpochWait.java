package io.rollcall.server.registry;

import com.google.common.hash.Hasher;
import com.google.common.hash.Hashing;
import io.rollcall.server.base.identity.Session;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The reason why a joining node must keep waiting instead of starting a new cluster in the next epoch (B3, B4).
 *
 * @param waitingFor a description for messages, worded to follow the phrase "The node is waiting for"
 * @param leaseHolder the node whose lease must end before the next epoch can start. Null unless the kind is
 *     {@code LEASE}
 * @param toProbe the expired members that the waiting node must try to connect to, in order to check that they have
 *     stopped. Ordered by node id, and empty unless the kind is {@code PROBE}
 */
public record EpochWait(
        Kind kind, String waitingFor, @Nullable Node leaseHolder, List<ExpiredMember> toProbe) {

    /** The maximum number of members to probe, which bounds the size of a response and the duration of the probes. */
    public static final int MAX_PROBED = 1_024;

    public enum Kind {
        /** The bootstrap node or a member still holds a lease, so the current cluster may be running. */
        LEASE,
        /**
         * No member holds a lease, but members may still be running and merely be cut off from the gateway. To give
         * them time to return, the waiting node must stay connected to the gateway for one node timeout. It must then
         * try to connect to each expired member, and may start the next epoch only if none of them is reachable.
         */
        PROBE,
        /** The namespace was restored, and a cluster that the backup does not show may be running (B11). */
        RESTORE,
        /** A waiting node cannot end the epoch, however long it waits. An operator can reset the cluster. */
        RESET,
        /**
         * As with {@code RESET}, the epoch ends only when an operator resets the cluster. In addition, all members have
         * left permanently, so none is expected to return with the cluster's data.
         */
        RETIRED
    }

    /**
     * Returns what a joining node must wait for, or empty if the next epoch may start immediately. Scans the
     * namespace's nodes.
     */
    public static Optional<EpochWait> in(NamespaceState state, BootstrapPolicy policy) {
        Bootstrap bootstrap = state.bootstrap();
        if (!bootstrap.confirmed()) {
            return state.joiningBootstrapNode()
                    .map(node -> forLease(node, " to bootstrap the cluster"))
                    .or(() -> Optional.of(forReset("a node to bootstrap the cluster")));
        }
        Optional<Node> member = state.liveMembers()
                .max(Comparator.comparing(Node::revision)); // The member that was suspected last usually expires last.
        if (policy == BootstrapPolicy.ONCE || bootstrap.hasDisks()) {
            Kind kind = haveAllMembersRetired(state) ? Kind.RETIRED : Kind.RESET;
            String example = member.map(Node::session)
                    .or(() -> expiredMembers(state).stream().findFirst().map(ExpiredMember::session))
                    .map(session -> ", such as node " + session.node())
                    .orElse("");
            String waitingFor = "a ready member of epoch " + bootstrap.epoch() + example
                    + ", with no time limit because "
                    + (bootstrap.hasDisks()
                            ? "the members have disks"
                            : "the bootstrap policy is once, not when-empty");
            return Optional.of(new EpochWait(kind, waitingFor, null, List.of()));
        }
        return member.map(node -> forLease(node, " to become ready or lose its lease"))
                .or(() -> bootstrap
                        .restored()
                        .filter(Restored::preventsGrant)
                        .map(restored -> new EpochWait(Kind.RESTORE, restored.waitingFor(), null, List.of())))
                .or(() -> forExpired(state));
    }

    /**
     * Returns whether every member has left permanently. A member with a disk must have been retired (H1). For a member
     * without a disk, it is enough to have deregistered.
     */
    private static boolean haveAllMembersRetired(NamespaceState state) {
        Bootstrap bootstrap = state.bootstrap();
        Session creator = bootstrap.bootstrapNode();
        // Finding no remaining member does not prove that all have retired, because the registry may not know the
        // members yet. That happens if it has just learned of the cluster from a returning node (B7), or if a recovery
        // has just begun (S4). To exclude those cases, require that the node that created the cluster has registered as
        // a member at some point.
        if (!state.isClusterGone() || creator == null || !state.hasEverBeenMember(creator.node())) {
            return false;
        }
        return bootstrap.hasDisks()
                ? state.endedSessions().byNode().keySet().stream()
                        .flatMap(id -> state.endedSessions().departureOf(id).stream())
                        .noneMatch(departure -> departure.isMissingFrom(bootstrap))
                : expiredMembers(state).isEmpty();
    }

    private static Optional<EpochWait> forExpired(NamespaceState state) {
        List<ExpiredMember> expired = expiredMembers(state);
        // Without expired members, there is normally nothing to wait for. The exception is a cluster that the registry
        // learned of from a returning member (B7), and for which it therefore has no bootstrap node. That cluster may
        // have other members that the registry has never seen.
        if (expired.isEmpty() && state.bootstrap().bootstrapNode() != null) {
            return Optional.empty();
        }
        // Do not probe an address that now belongs to an active, joining node, because the expired member cannot be
        // running there too. If the joining node is suspected, the address is still probed: that node may have stopped,
        // and the expired member may have taken over its address.
        Set<String> takenOver = state.liveNodes()
                .filter(node -> node.role().isJoining() && node.status() == NodeStatus.ACTIVE)
                .map(node -> node.details().probeAddress())
                .collect(Collectors.toSet());
        List<ExpiredMember> toProbe = expired.stream()
                .filter(member -> !takenOver.contains(member.address()))
                .toList();
        if (toProbe.size() > MAX_PROBED) {
            return Optional.of(forReset("one of " + toProbe.size() + " expired members, which are too many to probe"));
        }
        // The message says "the process that last served as node 3" instead of just "node 3". If node 3 has restarted
        // at another address, it may be waiting for its own previous process. The shorter message would then say that
        // node 3 is waiting for node 3.
        Optional<Session> reached = toProbe.stream()
                .map(ExpiredMember::session)
                .filter(state.bootstrap().precautions()::wasReached)
                .findFirst();
        String member = reached.or(() -> toProbe.stream().findFirst().map(ExpiredMember::session))
                .map(session -> "the process that last served as node " + session.node())
                .orElse("a member");
        String alternative =
                reached.isPresent() ? ", or to refuse connections, because it has accepted one, and may be paused" : "";
        return Optional.of(
                new EpochWait(Kind.PROBE, member + " to reconnect to the gateway" + alternative, null, toProbe));
    }

    static List<ExpiredMember> expiredMembers(NamespaceState state) {
        return state.endedSessions().byNode().keySet().stream()
                .flatMap(id -> ExpiredMember.find(state, id).stream())
                .sorted(Comparator.comparingInt(
                        member -> member.session().node().value()))
                .toList();
    }

    private static EpochWait forLease(Node node, String event) {
        return new EpochWait(Kind.LEASE, "node " + node.id() + event, node, List.of());
    }

    private static EpochWait forReset(String waitingFor) {
        return new EpochWait(Kind.RESET, waitingFor, null, List.of());
    }

    /**
     * Returns a hash of the sessions to probe, which the waiting node sends back after its probes have failed. If a
     * member returns and expires again in the meantime, the hash changes, and the node must probe again.
     */
    public long probeId() {
        Hasher hasher = Hashing.sha256().newHasher();
        for (ExpiredMember member : toProbe) {
            hasher.putInt(member.session().node().value())
                    .putLong(member.session().incarnation().number());
        }
        return hasher.hash().asLong();
    }
}
