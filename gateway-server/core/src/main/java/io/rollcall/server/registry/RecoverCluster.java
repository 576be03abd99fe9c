package io.rollcall.server.registry;

import io.rollcall.server.base.error.Refusal;
import io.rollcall.server.base.error.RefusedException;
import io.rollcall.server.base.identity.Incarnation;
import io.rollcall.server.base.identity.NodeId;
import io.rollcall.server.base.identity.Session;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Recovers a cluster: starts a new epoch for a node that forms the cluster again from its own data (S4). The epoch is
 * confirmed from the start, so that a node without data cannot receive a bootstrap grant in it.
 *
 * <p>If the current epoch has a confirmed cluster, a recovery stops all servers of that cluster. To protect the cluster
 * from outsiders, only a node ID that has been a member may request the recovery. Any node can claim to be a member, so
 * if the cluster has {@linkplain ListedMembers listed its members}, the ID must also be among them. If the epoch is
 * unconfirmed, there is no cluster to protect, and any ID is accepted. This lets an operator recover a stopped cluster
 * that the gateway does not know yet.
 *
 * @param attempt a random number that identifies the request, so that a retry does not start another epoch
 * @param memberOfEpoch the epoch of the cluster that the node's data comes from, or 0. It can exceed the current epoch
 *     if the registry was restored from a backup
 * @param endedEpoch the epoch that the caller intends to end. If a confirmed cluster has a different epoch, the request
 *     is refused
 * @param now the wall-clock time, for display
 */
public record RecoverCluster(NodeId id, long attempt, long memberOfEpoch, long endedEpoch, Instant now)
        implements Command<NamespaceState> {

    /** The advice for a node that is not allowed to recover the cluster: repeat the recovery under a member's ID. */
    public static final String USE_A_MEMBERS_ID =
            "Recover on a member's volume, or delete this volume's credentials and"
                    + " enroll it as the member that it replaces ('rollcall join-token create NAMESPACE --node-id ID')";

    private static final String RESET_FIRST = "To keep this ID, as after a restore of the gateway, stop all nodes,"
            + " including empty ones, run 'rollcall cluster reset NAMESPACE --reason recovery', and repeat the recovery"
            + " before any node starts";

    @Override
    public ChangeCause cause() {
        return ChangeCause.RECOVERY;
    }

    @Override
    public Map<String, Object> parameters() {
        return Map.of("node", id.value(), "member_of_epoch", memberOfEpoch, "epoch", endedEpoch);
    }

    @Override
    public NamespaceState decide(Draft draft) {
        NamespaceState before = draft.state();
        Bootstrap current = before.bootstrap();
        if (attempt == 0) {
            throw Refusal.BAD_FIELD.because("attempt: 0 (expected: a random number)");
        }
        Session bootstrapNode = new Session(id, new Incarnation(attempt, false));
        if (current.confirmed() && bootstrapNode.equals(current.bootstrapNode())) {
            return before;
        }
        BootstrapDecision.checkRange(memberOfEpoch, current);
        Optional<Node> ready = before.activeMembers().findFirst();
        if (ready.isPresent()) {
            throw Refusal.NODES_RUNNING.because("node " + ready.get().id() + " is listed as ready, so the cluster is"
                    + " running; a machine that has just failed stays listed until it is suspected");
        }
        if (current.confirmed() && endedEpoch != current.epoch()) {
            throw Refusal.EPOCH_MISMATCH.because(
                    "epoch " + current.epoch() + " has a cluster that this data is not known to belong to");
        }
        // Keep this check last. Its error message advises the operator to recover on another volume, or to reset the
        // cluster. Following that advice would harm a cluster that is still running or has already been recovered, so
        // the checks above must refuse those two cases first.
        if (current.confirmed()) {
            requireMember(before);
        }

        long epoch = Math.max(current.epoch(), memberOfEpoch) + 1;
        draft.removeLegacyNodes(now);
        // Record the members, including the caller, as missing, so that the cluster expects them until they rejoin or
        // are replaced or retired (H1).
        //
        // Change the epoch last. With many members, this command is split into several commits, and the later ones may
        // fail. If an early commit had already changed the epoch, a retry would conclude that the recovery was
        // complete, and the remaining members would never be recorded.
        endedMembers(draft.state()).forEach(member -> draft.expectIn(epoch, member, now));
        // The list of an unconfirmed epoch comes from a node that has formed no cluster, so it is not carried over.
        String listed = current.confirmed() ? current.listedMembers() : null;
        draft.set(new Bootstrap(epoch, bootstrapNode, true, true, null, listed, null), now);
        return draft.state();
    }

    /**
     * Refuses a caller that does not belong to the cluster. The ID that started the current epoch is always accepted,
     * so that a node can repeat its own recovery if the first attempt failed before the node could register.
     */
    private void requireMember(NamespaceState state) {
        Bootstrap current = state.bootstrap();
        if (current.wasStartedBy(id)) {
            return;
        }
        if (!state.hasEverBeenMember(id)) {
            throw notAMember("the gateway has no record that node " + id + " has been a member", current);
        }
        if (ListedMembers.omit(current, id)) {
            throw notAMember(
                    "the gateway has no record that a member has listed node " + id + " in --members", current);
        }
    }

    private static RefusedException notAMember(String finding, Bootstrap current) {
        return Refusal.NEVER_A_MEMBER.because(finding + ", so this node may not end the cluster of epoch "
                + current.epoch() + ". " + USE_A_MEMBERS_ID + ". " + RESET_FIRST);
    }

    private List<NodeId> endedMembers(NamespaceState state) {
        return Stream.concat(state.liveNodes().map(Node::id), state.endedSessions().byNode().keySet().stream())
                .distinct()
                .filter(node -> state.hasEverBeenMember(node) && isStillMember(node, state))
                .toList();
    }

    /**
     * Returns whether the recovered cluster should expect the given member to rejoin. Retired members are not expected.
     * Neither are members of clusters older than the one that is being recovered.
     */
    private boolean isStillMember(NodeId member, NamespaceState state) {
        return state.live(member).filter(node -> node.role().isMember()).isPresent()
                || state.endedSessions()
                        .departureOf(member)
                        .filter(last -> last.kind() != Departure.Kind.RETIRED)
                        .filter(last -> member.equals(id) || last.epoch() >= firstAffectedEpoch(state.bootstrap()))
                        .isPresent();
    }

    /**
     * Returns the oldest epoch whose members the recovered cluster still expects. This is normally the epoch of the
     * last cluster: the current epoch, or the previous one if no cluster has formed in the current epoch, as after a
     * reset. If the caller's data comes from an even older epoch, that older epoch is returned.
     */
    private long firstAffectedEpoch(Bootstrap current) {
        long lastCluster = current.confirmed() ? current.epoch() : current.epoch() - 1;
        return memberOfEpoch == 0 ? lastCluster : Math.min(memberOfEpoch, lastCluster);
    }
}
