package io.rollcall.server.registry;

import com.google.common.hash.Hasher;
import com.google.common.hash.Hashing;
import io.rollcall.server.base.identity.Session;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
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
 *     stopped. Ordered by node id, and empty unless the kind is {@code PROBE}, {@code EXITED} or {@code EXITED_BATCH}
 */
public record EpochWait(
        Kind kind, String waitingFor, @Nullable Node leaseHolder, List<ExpiredMember> toProbe) {

    /** The maximum number of members to probe, which bounds the size of a response and the duration of the probes. */
    public static final int MAX_PROBED = 1_024;

    private static final String BECAUSE_OF_THE_POLICY = "the bootstrap policy is once, not when-empty";

    public enum Kind {
        /** The bootstrap node or a member still holds a lease, so the current cluster may be running. */
        LEASE,
        /**
         * No member holds a lease, but members may still be running and merely be cut off from the gateway. To give
         * them time to return, the waiting node must stay connected to the gateway for one node timeout. It must then
         * try to connect to each expired member, and may start the next epoch only if none of them is reachable.
         */
        PROBE,
        /** Like {@code PROBE}, but the processes of all members have ended, so none needs time to return. */
        EXITED,
        /**
         * Too many members have exited to probe them at once. Those that a waiting node has found to be gone are
         * forgotten, and the epoch continues.
         */
        EXITED_BATCH,
        /**
         * An expired member has run on the machine of a waiting node, which has not reported the end of its process. The
         * process may be paused, and need not have a port that a probe would find.
         */
        PROCESS,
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
                .max(Comparator.comparingLong(
                        Node::revision)); // The member that was suspected last usually expires last.
        if (policy == BootstrapPolicy.ONCE || bootstrap.hasDisks()) {
            Kind kind = haveAllMembersRetired(state) ? Kind.RETIRED : Kind.RESET;
            String example = member.map(Node::session)
                    .or(() -> expiredMembers(state).stream().findFirst().map(ExpiredMember::session))
                    .map(session -> ", such as node " + session.node())
                    .orElse("");
            String waitingFor = "a ready member of epoch " + bootstrap.epoch() + example
                    + ", with no time limit because "
                    + (bootstrap.hasDisks() ? "the members have disks" : BECAUSE_OF_THE_POLICY);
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
        // A cluster that the registry learned of from a returning member (B7) has no bootstrap node. It may have other
        // members that the registry has never seen, and that need time to return.
        boolean mayReturn =
                state.bootstrap().bootstrapNode() == null || !expired.stream().allMatch(ExpiredMember::hasExited);
        if (expired.isEmpty() && !mayReturn) {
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
        if (toProbe.isEmpty() && !mayReturn) {
            return Optional.empty();
        }
        return forProcess(state, expired).or(() -> Optional.of(forProbes(state, toProbe, mayReturn)));
    }

    private static Optional<EpochWait> forProcess(NamespaceState state, List<ExpiredMember> expired) {
        // Only the leader-eligible nodes request epochs, and so look up processes.
        Map<Long, List<NodeProcess>> checkers = state.liveNodes()
                .filter(node -> node.role() == NodeRole.JOINING && node.status() == NodeStatus.ACTIVE)
                .flatMap(node -> Optional.ofNullable(node.details().process()).stream())
                .distinct()
                .collect(Collectors.groupingBy(NodeProcess::scope));
        for (ExpiredMember member : expired) {
            NodeProcess process = member.process();
            if (process != null
                    && checkers.getOrDefault(process.scope(), List.of()).stream()
                            .anyMatch(it -> it.canCheck(process))) {
                String waitingFor = describe(member) + " to reconnect to the gateway, or to end";
                return Optional.of(new EpochWait(Kind.PROCESS, waitingFor, null, List.of()));
            }
        }
        return Optional.empty();
    }

    private static EpochWait forProbes(NamespaceState state, List<ExpiredMember> toProbe, boolean mayReturn) {
        List<ExpiredMember> exited =
                toProbe.stream().filter(ExpiredMember::hasExited).toList();
        List<ExpiredMember> silent =
                toProbe.stream().filter(member -> !member.hasExited()).toList();
        if (silent.size() > MAX_PROBED) {
            return forReset("one of " + silent.size() + " expired members, which are too many to probe");
        } else if (toProbe.size() > MAX_PROBED) {
            return forExited(Kind.EXITED_BATCH, exited.subList(0, Math.min(exited.size(), MAX_PROBED)));
        } else if (!mayReturn) {
            return forExited(Kind.EXITED, exited);
        }
        Optional<ExpiredMember> reached = silent.stream()
                .filter(member -> state.bootstrap().precautions().wasReached(member.session()))
                .findFirst();
        String member = reached.or(() -> silent.stream().findFirst())
                .map(EpochWait::describe)
                .orElse("a member");
        String alternative =
                reached.isPresent() ? ", or to refuse connections, because it has accepted one, and may be paused" : "";
        return new EpochWait(Kind.PROBE, member + " to reconnect to the gateway" + alternative, null, toProbe);
    }

    private static EpochWait forExited(Kind kind, List<ExpiredMember> members) {
        return new EpochWait(kind, "the servers of the members that have exited to stop", null, members);
    }

    /**
     * If node 3 has restarted at another address, it may be waiting for its own previous process. A shorter text would
     * then say that node 3 is waiting for node 3.
     */
    private static String describe(ExpiredMember member) {
        return "the process that last served as node " + member.session().node();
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

    /** Returns whether the wait has no time limit only because of the policy, and not because members have disks. */
    public boolean isDueToPolicy() {
        return waitingFor.endsWith(BECAUSE_OF_THE_POLICY);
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
