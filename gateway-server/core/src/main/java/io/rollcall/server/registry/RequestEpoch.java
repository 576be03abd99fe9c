package io.rollcall.server.registry;

import io.rollcall.server.base.error.Refusal;
import io.rollcall.server.base.identity.Incarnation;
import io.rollcall.server.base.identity.NodeId;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;

/**
 * Opens the next epoch at the request of a joining node, unless an {@link EpochWait} prevents that (B4). The waiting
 * nodes then register again, and the first one receives the grant.
 *
 * @param connected how long the node has been connected to the gateway without interruption. It must be connected for a
 *     whole node timeout, so that members that were cut off by the same outage have had time to return
 * @param probeId the {@link EpochWait#probeId} of the members that the node could not reach, or 0 if the node has not
 *     tried to reach them yet
 * @param now the wall-clock time, for display
 */
public record RequestEpoch(
        NodeId id, long incarnationNumber, Duration connected, long probeId, BootstrapPolicy policy, Instant now)
        implements Command<RequestEpoch.Result> {

    /**
     * @param remaining what the node must still wait for, or empty if the next epoch has begun
     * @param untilProbe how much longer the node must stay connected before it may probe the expired members, or zero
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
            if (wait.isPresent()
                    && !wait.get().toProbe().isEmpty()
                    && wait.get().probeId() != probeId) {
                return new Result(state, wait, Duration.ZERO);
            }
            draft.openNextEpoch(now);
        }
        return new Result(draft.state(), Optional.empty(), Duration.ZERO);
    }
}
