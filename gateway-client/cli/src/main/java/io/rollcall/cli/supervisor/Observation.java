package io.rollcall.cli.supervisor;

import io.rollcall.client.ClusterView;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;

/**
 * What the supervisor knows at one moment, in addition to its previous {@link Decision}.
 *
 * @param hasData whether the server's directory holds anything
 * @param ca the fingerprint of the volume's {@link ClusterCa}, or empty
 * @param namespace the namespace's epoch and bootstrap policy. Only a new node reads them, before it registers.
 * @param view the gateway's view of the namespace, if the session is {@code REGISTERED} and the view lists this node
 * @param server present while the server runs
 * @param position how recent the stopped server's data is, as printed by the {@code --position} command. Present only
 *     if the previous decision was to run that command.
 * @param uptime the time since the supervisor started
 * @param random a new value each time, for cluster IDs and for the random numbers of a {@link Recovery}
 */
record Observation(
        boolean hasData,
        String ca,
        Session session,
        Optional<Namespace> namespace,
        Optional<ClusterView> view,
        Optional<Server> server,
        OptionalLong position,
        Duration uptime,
        UUID random) {

    enum Session {
        NONE,
        /**
         * The gateway has not responded yet, to the registration or to a renewal of refused credentials. That need not
         * be an outage, because either machine may just be slow.
         */
        CONNECTING,
        /**
         * The gateway is unreachable, or has refused the node for a reason that is not final. For example, a gateway
         * that has lost its data may not know the node.
         */
        UNAVAILABLE,
        /**
         * The gateway lists another active session for this node ID. That does not prove that a second process is
         * running, because the session may be left over from a crash of this node.
         */
        CONTESTED,
        /** Another session of this node keeps sending heartbeats, so a second process is running as this node. */
        DUPLICATE,
        REGISTERED,
        EPOCH_ENDED,
        EVICTED,
        LOCKED_OUT
    }

    record Namespace(long epoch, String bootstrapPolicy) {}

    /** @param role the role in which the server was started */
    record Server(Role role, Health health) {}

    /**
     * The outcome of the checks during one run of the server.
     *
     * @param cluster the server's own ID for its cluster, or empty if no check has printed it
     * @param leaderTerm the term in which this server leads its cluster, if it does
     * @param failure why the check keeps failing, or empty
     */
    record Health(
            boolean hasPassed,
            boolean isReady,
            boolean hasLostQuorum,
            String cluster,
            OptionalLong leaderTerm,
            String failure) {}
}
