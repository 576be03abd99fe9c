package io.rollcall.server.registry;

import com.google.common.collect.Comparators;
import io.rollcall.server.base.error.Refusal;
import io.rollcall.server.base.identity.Incarnation;
import io.rollcall.server.base.identity.NodeId;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Starts the next epoch at the request of a joining node that has found no cluster to join. An {@link EpochWait}
 * prevents this while the current cluster may still exist (B4). Once the new epoch has begun, the waiting nodes
 * register again, and the first one receives the bootstrap grant.
 *
 * @param connected how long the node has been connected to the gateway without interruption. Members whose leases have
 *     expired may only have been cut off by a network outage. To give them time to reconnect, the next epoch starts
 *     only after this node has been connected for a whole node timeout
 * @param probeId 0 if the node has not yet probed (tried to connect to) the members whose leases have expired. If it
 *     has reached none of them, it sends the {@link EpochWait.Probes#id} that identifies those members
 * @param refusing the IDs of the members that have refused the connection, as opposed to not answering
 * @param now the wall-clock time, for display
 */
public record RequestEpoch(
        NodeId id,
        long incarnationNumber,
        Duration connected,
        long probeId,
        Set<NodeId> refusing,
        BootstrapPolicy policy,
        Instant now)
        implements Command<RequestEpoch.Result> {

    /**
     * The result of a node's request to start the next epoch.
     *
     * @param remaining what the node must still wait for, or empty if the next epoch has begun
     * @param untilProbe how much longer the node must stay connected to the gateway before it may probe (try to connect
     *     to) the members whose leases have expired. Zero if the node is not waiting for that time to pass
     * @param toCheck the processes that the node must look up on its machine
     */
    public record Result(
            NamespaceState state, Optional<EpochWait> remaining, Duration untilProbe, List<MemberProcess> toCheck) {}

    @Override
    public ChangeCause cause() {
        return ChangeCause.EPOCH_REQUEST;
    }

    @Override
    public Map<String, Object> parameters() {
        return Map.of("node", id.value(), "incarnation", Incarnation.unsigned(incarnationNumber));
    }

    @Override
    public Result decide(Draft draft) {
        Node node = requireCaller(draft.state(), id, incarnationNumber);
        if (node.epoch() == draft.state().bootstrap().epoch()) {
            EpochWait.in(draft.state(), policy)
                    .ifPresentOrElse(wait -> advance(draft, wait, node), () -> draft.openNextEpoch(now));
        }
        NamespaceState state = draft.state();
        if (node.epoch() != state.bootstrap().epoch()) {
            return new Result(state, Optional.empty(), Duration.ZERO, List.of());
        }
        EpochWait wait = EpochWait.in(state, policy).orElseThrow();
        Duration untilProbe = wait instanceof EpochWait.Return ? untilTimeout(node) : Duration.ZERO;
        return new Result(state, Optional.of(wait), untilProbe, MemberProcess.toCheckBy(node, state, policy));
    }

    /** Makes the change, if any, that this request allows. */
    private void advance(Draft draft, EpochWait wait, Node node) {
        boolean hasWaited = untilTimeout(node).isZero();
        switch (wait) {
            case EpochWait.Adoption(LaterEpoch later) -> draft.adopt(later, now);
            case EpochWait.Return probes -> {
                if (hasWaited) {
                    applyProbes(draft, probes, true);
                }
            }
            case EpochWait.ServerStop probes -> applyProbes(draft, probes, hasWaited);
            case EpochWait.Grant _,
                    EpochWait.Lease _,
                    EpochWait.Reset _,
                    EpochWait.Retired _,
                    EpochWait.Restore _,
                    EpochWait.ProcessEnd _ -> {}
        }
    }

    private void applyProbes(Draft draft, EpochWait.Probes probes, boolean hasWaited) {
        List<FormerMember> members = probes.members();
        boolean areGone = (members.isEmpty() || probes.id() == probeId)
                && members.stream()
                        .allMatch(member -> member.isGoneAfterProbe(refusing.contains(idOf(member)), hasWaited));
        if (areGone && probes.hasMore()) {
            members.forEach(member -> draft.replaceExpiredMember(idOf(member), null));
        } else if (areGone) {
            Optional.ofNullable(draft.state().bootstrap().precautions().laterEpoch())
                    .ifPresentOrElse(later -> draft.adopt(later, now), () -> draft.openNextEpoch(now));
        }
    }

    private static NodeId idOf(FormerMember member) {
        return member.stored().session().node();
    }

    static Node requireCaller(NamespaceState state, NodeId id, long incarnationNumber) {
        Node node = state.live(id, incarnationNumber)
                .orElseThrow(() ->
                        Refusal.SESSION_ENDED.because("incarnation: this session is not registered; register again"));
        if (!node.role().isLeaderEligible()) {
            throw Refusal.BAD_FIELD.because("node_id: only a leader-eligible node can request an epoch");
        }
        return node;
    }

    private Duration untilTimeout(Node node) {
        return Comparators.max(Duration.ZERO, node.timing().nodeTimeout().minus(connected));
    }
}
