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
 *     has reached none of them, it sends the {@link EpochWait#probeId} that identifies those members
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
    public Map<String, Object> parameters() {
        return Map.of("node", id.value(), "incarnation", Incarnation.unsigned(incarnationNumber));
    }

    @Override
    public Result decide(Draft draft) {
        NamespaceState state = draft.state();
        Node node = requireCaller(state, id, incarnationNumber);
        if (node.epoch() == state.bootstrap().epoch()) {
            Optional<EpochWait> wait = EpochWait.in(state, policy);
            if (wait.isPresent() && !isOver(wait.get(), node, state)) {
                return waiting(node, state, wait.get());
            } else if (wait.isPresent() && wait.get().kind() == EpochWait.Kind.EXITED_BATCH) {
                wait.get()
                        .toProbe()
                        .forEach(member ->
                                draft.replaceExpiredMember(member.session().node(), null));
                return waiting(
                        node, draft.state(), EpochWait.in(draft.state(), policy).orElseThrow());
            }
            draft.openNextEpoch(now);
        }
        return new Result(draft.state(), Optional.empty(), Duration.ZERO, List.of());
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

    private Result waiting(Node node, NamespaceState state, EpochWait wait) {
        Duration untilProbe = wait.kind() == EpochWait.Kind.PROBE ? untilTimeout(node) : Duration.ZERO;
        return new Result(state, Optional.of(wait), untilProbe, MemberProcess.toCheckBy(node, state, policy));
    }

    private Duration untilTimeout(Node node) {
        return Comparators.max(Duration.ZERO, node.timing().nodeTimeout().minus(connected));
    }

    private boolean isOver(EpochWait wait, Node node, NamespaceState state) {
        boolean hasWaited = untilTimeout(node).isZero();
        return switch (wait.kind()) {
            case PROBE -> hasWaited && (wait.toProbe().isEmpty() || provesEnd(wait, state, true));
            case EXITED, EXITED_BATCH -> provesEnd(wait, state, hasWaited);
            case LEASE, PROCESS, RESTORE, RESET, RETIRED -> false;
        };
    }

    private boolean provesEnd(EpochWait wait, NamespaceState state, boolean hasWaited) {
        return wait.probeId() == probeId
                && wait.toProbe().stream()
                        .filter(member -> state.bootstrap().precautions().wasReached(member.session()))
                        .allMatch(member ->
                                refusing.contains(member.session().node()) || (member.hasExited() && hasWaited));
    }
}
