package io.rollcall.server.registry;

import io.rollcall.server.base.error.Refusal;
import io.rollcall.server.base.identity.Incarnation;
import io.rollcall.server.base.identity.NodeId;
import java.time.Duration;
import java.time.Instant;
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
     */
    public record Result(NamespaceState state, Optional<EpochWait> remaining, Duration untilProbe) {}

    @Override
    public Map<String, Object> parameters() {
        return Map.of("node", id.value(), "incarnation", Incarnation.unsigned(incarnationNumber));
    }

    @Override
    public Result decide(Draft draft) {
        NamespaceState state = draft.state();
        Node node = state.live(id, incarnationNumber)
                .orElseThrow(() ->
                        Refusal.SESSION_ENDED.because("incarnation: this session is not registered; register again"));
        if (!node.role().isLeaderEligible()) {
            throw Refusal.BAD_FIELD.because("node_id: only a leader-eligible node can request an epoch");
        }
        if (node.epoch() == state.bootstrap().epoch()) {
            Optional<EpochWait> wait = EpochWait.in(state, policy);
            if (wait.isPresent() && wait.get().kind() != EpochWait.Kind.PROBE) {
                return new Result(state, wait, Duration.ZERO);
            }
            Duration timeout = node.timing().nodeTimeout();
            if (wait.isPresent() && connected.compareTo(timeout) < 0) {
                return new Result(state, wait, timeout.minus(connected));
            }
            if (wait.isPresent() && !wait.get().toProbe().isEmpty() && !provesEnd(wait.get(), state)) {
                return new Result(state, wait, Duration.ZERO);
            }
            draft.openNextEpoch(now);
        }
        return new Result(draft.state(), Optional.empty(), Duration.ZERO);
    }

    private boolean provesEnd(EpochWait wait, NamespaceState state) {
        return wait.probeId() == probeId
                && wait.toProbe().stream()
                        .map(ExpiredMember::session)
                        .filter(state.bootstrap().precautions()::wasReached)
                        .allMatch(member -> refusing.contains(member.node()));
    }
}
