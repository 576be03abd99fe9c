package io.rollcall.server.registry.health;

import io.rollcall.protocol.NodeState;
import io.rollcall.protocol.SupervisorStatus;
import io.rollcall.server.base.identity.NodeId;
import io.rollcall.server.registry.Bootstrap;
import io.rollcall.server.registry.Departure;
import io.rollcall.server.registry.NamespaceState;
import io.rollcall.server.registry.Node;
import io.rollcall.server.registry.NodeStatus;
import java.time.Instant;
import java.util.Locale;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The state of one node, and the reason for it.
 *
 * @param since the wall-clock time since which the node has not been ready. It has no meaning for a ready node
 * @param address the node's last address
 * @param message the explanation that the node has sent, limited in length, or empty. A node can send any text, so show
 *     it only as a quotation.
 */
public record NodeHealth(int id, NodeState state, Reason reason, Instant since, String address, String message) {

    /** Why a node is not ready. */
    public enum Reason {
        NONE,
        CREATING_THE_CLUSTER,
        WAITING_FOR_THE_BOOTSTRAP,
        WAITING_FOR_ANOTHER_RUN,
        STARTING,
        EARLIER_EPOCH,
        // The remaining reasons are faults.
        REPORTED_FAILURE,
        NO_HEARTBEATS,
        STOPPED,
        CLUSTER_RESET,
        CANNOT_START,
        CANNOT_SERVE,
        REJOINING,
        NO_READY_MEMBER;

        /** Returns the name in lower case, or an empty string for a ready node. */
        public String code() {
            return this == NONE ? "" : name().toLowerCase(Locale.ROOT);
        }

        public String label() {
            return code().replace('_', ' ');
        }

        /** Returns whether the reason is a fault, as opposed to a normal step of joining. */
        public boolean isFault() {
            return compareTo(REPORTED_FAILURE) >= 0;
        }

        private boolean awaitsOtherNodes() {
            return this == WAITING_FOR_THE_BOOTSTRAP || this == WAITING_FOR_ANOTHER_RUN || this == NO_READY_MEMBER;
        }

        /**
         * Returns whether this reason means that the node's server may not be running, because it has failed, has
         * stopped, or sends no heartbeats.
         */
        public boolean isAbsence() {
            return this == REPORTED_FAILURE || this == NO_HEARTBEATS || this == STOPPED;
        }
    }

    /** Returns the listed nodes that are not ready and the missing members, by node ID. */
    static SortedMap<Integer, NodeHealth> notReadyIn(NamespaceState namespace, boolean hasReadyMember) {
        SortedMap<Integer, NodeHealth> notReady = new TreeMap<>();
        for (NodeId id : namespace.endedSessions().byNode().keySet()) {
            missingMember(namespace, id).ifPresent(departure -> notReady.put(id.value(), of(id, departure)));
        }
        for (Node node : namespace.nodes().values()) {
            if (stateOf(node, namespace) != NodeState.READY) {
                notReady.computeIfAbsent(node.id().value(), _ -> of(node, namespace, hasReadyMember));
            }
        }
        return notReady;
    }

    /**
     * Returns how a missing member left, or empty if the node is not one. Only a leader-eligible session counts as its
     * return. A service could register with the member's credentials, and the member itself would still be missing.
     */
    static Optional<Departure> missingMember(NamespaceState namespace, NodeId id) {
        return namespace
                .endedSessions()
                .departureOf(id)
                .filter(departure -> departure.isMissingFrom(namespace.bootstrap()))
                .filter(_ -> namespace
                        .live(id)
                        .filter(node -> node.role().isLeaderEligible())
                        .isEmpty());
    }

    private static NodeState stateOf(Node node, NamespaceState namespace) {
        return NodeState.of(node.status().wireName(), node.role().isUnready(), !namespace.isReady(node));
    }

    /** Describes a node that holds no lease. */
    static NodeHealth of(NodeId id, Departure departure) {
        Reason reason = switch (departure.kind()) {
            case FAILED -> Reason.REPORTED_FAILURE;
            case SILENT -> Reason.NO_HEARTBEATS;
            case RESET -> Reason.CLUSTER_RESET;
            case STOPPED, RETIRED -> Reason.STOPPED;
        };
        NodeState state =
                reason == Reason.STOPPED || reason == Reason.CLUSTER_RESET ? NodeState.OFFLINE : NodeState.FAILED;
        return new NodeHealth(id.value(), state, reason, departure.since(), departure.address(), departure.failure());
    }

    /** Describes a node that is in the node list. */
    static NodeHealth of(Node node, NamespaceState namespace, boolean hasReadyMember) {
        NodeState state = stateOf(node, namespace);
        if (state == NodeState.READY) {
            return new NodeHealth(
                    node.id().value(),
                    state,
                    Reason.NONE,
                    node.statusSince(),
                    node.details().address(),
                    "");
        }
        Optional<Departure> last = namespace.endedSessions().departureOf(node.id());
        if (state == NodeState.FAILED && last.isPresent()) {
            return of(node.id(), last.get());
        }
        Optional<Departure> unresolved = last.filter(
                it -> node.role().isJoining() && (it.isFailureBefore(node) || it.isMissingFrom(namespace.bootstrap())));
        SupervisorStatus status = SupervisorStatus.of(node.details().metadata());
        String message = status.message();
        Reason step = stepOf(node, namespace, hasReadyMember);
        Reason reason;
        if (node.status() != NodeStatus.ACTIVE) {
            reason = Reason.NO_HEARTBEATS;
            message = "";
        } else if (unresolved.isEmpty()
                && step == Reason.STARTING
                && status.waitingFor().equals(SupervisorStatus.CLUSTER_CA)) {
            reason = step;
        } else if (!status.waitingFor().isEmpty()) {
            reason = Reason.CANNOT_START;
        } else if (state == NodeState.UNREADY) {
            reason = Reason.CANNOT_SERVE;
        } else if (unresolved.isEmpty()
                || (step.awaitsOtherNodes() && !namespace.bootstrap().hasDisks())) {
            // Normally, a node that has crashed before gets one of the reasons below, and any other node gets the step
            // that it has reached in joining the cluster. In a cluster without disks, a crashed node also gets its step
            // if it is back and waiting for other nodes, because the crash is no longer what delays it.
            reason = step;
        } else if (message.isEmpty()
                && unresolved.get().kind() == Departure.Kind.FAILED
                && unresolved.get().isFailureBefore(node)) {
            // A node that restarts after a failure keeps that failure as its reason until it is ready. Otherwise a node
            // in a restart loop would keep switching between "reported failure" and "rejoining".
            reason = Reason.REPORTED_FAILURE;
            message = unresolved.get().failure();
        } else {
            reason = Reason.REJOINING;
        }
        Instant since =
                unresolved.filter(_ -> reason.isFault()).map(Departure::since).orElse(node.statusSince());
        return new NodeHealth(
                node.id().value(), state, reason, since, node.details().address(), message);
    }

    /**
     * Returns the reason that describes how far a node has come in joining its cluster, such as waiting for the
     * bootstrap. Ignores whether the node has crashed before.
     */
    private static Reason stepOf(Node node, NamespaceState namespace, boolean hasReadyMember) {
        Bootstrap bootstrap = namespace.bootstrap();
        if (node.role().isJoining() && bootstrap.excludes(node)) {
            return Reason.WAITING_FOR_ANOTHER_RUN;
        } else if (!node.role().isLeaderEligible()) {
            return Reason.STARTING;
        } else if (node.epoch() != bootstrap.epoch()) {
            return Reason.EARLIER_EPOCH;
        } else if (bootstrap.confirmed() && hasReadyMember) {
            return Reason.STARTING;
        } else if (bootstrap.confirmed()) {
            // The wait after a restore is no fault if it ends by itself.
            boolean awaitsRestore = !bootstrap.hasDisks()
                    && bootstrap
                            .restored()
                            .filter(restored -> restored.isWaiting() || restored.forgetAt() != null)
                            .isPresent();
            return awaitsRestore ? Reason.WAITING_FOR_THE_BOOTSTRAP : Reason.NO_READY_MEMBER;
        }
        return node.session().equals(bootstrap.bootstrapNode())
                ? Reason.CREATING_THE_CLUSTER
                : Reason.WAITING_FOR_THE_BOOTSTRAP;
    }
}
