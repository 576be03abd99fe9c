package io.rollcall.cli.supervisor;

import io.rollcall.protocol.SupervisorStatus;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The result of {@link MemberRules#decide}. The supervisor first stores {@code state} on the volume, and only then
 * publishes {@code status} and performs the action.
 *
 * @param message explains the action in the log, or is empty
 * @param role the role in which the server is about to start or was started, or empty if it is not running or starting
 * @param peers the other nodes that the gateway listed when the decision was made, or empty if the supervisor had no
 *     usable node list, as during an outage of the gateway
 * @param recovery this node's part in a recovery, if one is in progress
 * @param missingCa the fingerprint of the CA to request from the other members, or empty
 * @param donorSeenAt the supervisor's uptime at the last moment when another member's server might have been running. A
 *     starting server needs a running member (a donor) to send it the data.
 * @param isStartComplete whether to report the start to the service manager, which lets a rolling restart continue with
 *     the next member
 */
record Decision(
        Action action,
        String message,
        VolumeState state,
        SupervisorStatus status,
        Optional<Role> role,
        Optional<Peers> peers,
        Optional<Recovery> recovery,
        String missingCa,
        Duration donorSeenAt,
        boolean isStartComplete) {

    enum Action {
        WAIT,
        REGISTER,
        READ_POSITION,
        START,
        /** Keep the server running, and report the outcome of its checks. */
        SERVE,
        /** Stop the server for a {@link Recovery}. */
        STOP,
        /**
         * Stop the server, end the session and move the data aside. The volume's state is reset to that of a new node
         * only after the data has been moved.
         */
        START_OVER,
        /** Kill the server and exit, so that the service manager starts the supervisor again. */
        ABORT,
        /** Stop the server and exit, because an operator must act. */
        REFUSE
    }

    /**
     * Returns the addresses through which the server may join: those of the ready members or, if none is known to be
     * ready, the member addresses that are stored on the volume.
     */
    SortedMap<Integer, String> seeds() {
        List<Peers.Peer> ready = peers.orElse(Peers.NONE).ready(state.cluster());
        return ready.isEmpty() ? new TreeMap<>(state.peers()) : Peers.addresses(ready.stream());
    }

    static Decision initial(VolumeState state) {
        SupervisorStatus status = SupervisorStatus.of(Map.of());
        return new Decision(
                Action.WAIT,
                "",
                state,
                status,
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                "",
                Duration.ZERO,
                false);
    }
}
