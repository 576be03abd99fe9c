package io.rollcall.server.registry;

import io.rollcall.server.base.error.Refusal;
import io.rollcall.server.base.identity.Incarnation;
import io.rollcall.server.base.identity.NodeId;
import io.rollcall.server.base.identity.Session;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Starts a new epoch for a node that forms the cluster again from its own data (S4). The epoch is confirmed from the
 * start, so no empty node can receive a bootstrap grant in it.
 *
 * <p>If the current epoch is confirmed, a recovery stops all of its servers. The caller's ID must therefore have been a
 * member. If the epoch is unconfirmed, there is no cluster to protect, and any ID is accepted. This allows an operator
 * to adopt a stopped cluster that the gateway does not know yet.
 *
 * @param attempt identifies the request, so that a retry opens no further epoch
 * @param memberOfEpoch the epoch of the node's data, or 0. It exceeds the current epoch if the registry was restored
 * @param endedEpoch the epoch that the caller means to end
 * @param now the wall-clock time, for display
 */
public record RecoverCluster(NodeId id, long attempt, long memberOfEpoch, long endedEpoch, Instant now)
        implements Command<NamespaceState> {

    /** The first advice for a node that may not recover the cluster. */
    public static final String USE_A_MEMBERS_ID =
            "Recover on a member's volume, or delete this volume's credentials and"
                    + " enroll it as the member that it replaces ('rollcall join-token create NAMESPACE --node-id ID')";

    private static final String RESET_FIRST = "To keep this ID, as after a restore of the gateway, stop all nodes,"
            + " including empty ones, run 'rollcall cluster reset NAMESPACE --reason recovery', and repeat the recovery"
            + " before any node starts";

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
        // This refusal advises another recovery or a reset, which would harm a cluster that is running or has already
        // been recovered. The checks for those cases therefore come first.
        if (current.confirmed() && !isKnownTo(before)) {
            throw Refusal.NEVER_A_MEMBER.because("the gateway has no record that node " + id
                    + " has been a member, so this node may not end the cluster of epoch " + current.epoch() + ". "
                    + USE_A_MEMBERS_ID + ". " + RESET_FIRST);
        }
        long epoch = Math.max(current.epoch(), memberOfEpoch) + 1;
        draft.removeLegacyNodes(now);
        // The other members stay expected until they have rejoined, or have been replaced or retired (H1). With many
        // members, this command is split into several commits, of which only the first ones may succeed. The epoch
        // therefore changes last, so that a retry does not mistake a partial recovery for a complete one.
        endedMembers(draft.state()).forEach(member -> draft.expectIn(epoch, member, now));
        draft.set(new Bootstrap(epoch, bootstrapNode, true, true, null), now);
        return draft.state();
    }

    /**
     * Returns whether the caller has been a member, or has opened the current epoch. The second case lets a node repeat
     * a recovery that failed before the node could register.
     */
    private boolean isKnownTo(NamespaceState state) {
        Session creator = state.bootstrap().bootstrapNode();
        return state.hasEverBeenMember(id) || (creator != null && creator.node().equals(id));
    }

    private List<NodeId> endedMembers(NamespaceState state) {
        return Stream.concat(state.liveNodes().map(Node::id), state.endedSessions().byNode().keySet().stream())
                .distinct()
                .filter(node -> state.hasEverBeenMember(node) && isStillMember(node, state))
                .toList();
    }

    /**
     * Returns whether the recovered cluster should expect a member. It does not expect retired members, or those of
     * older clusters.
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
     * Returns the oldest epoch whose members the recovered cluster expects. That is the current epoch, or the previous
     * one if the current epoch has no cluster, as after a reset. If the caller's data is from an even older epoch, the
     * result is that epoch.
     */
    private long firstAffectedEpoch(Bootstrap current) {
        long lastCluster = current.confirmed() ? current.epoch() : current.epoch() - 1;
        return memberOfEpoch == 0 ? lastCluster : Math.min(memberOfEpoch, lastCluster);
    }
}
