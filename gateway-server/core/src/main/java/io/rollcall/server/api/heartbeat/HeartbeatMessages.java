package io.rollcall.server.api.heartbeat;

import io.rollcall.server.api.registry.ReplyEnvelope;
import io.rollcall.server.base.config.LeaseTiming;
import io.rollcall.server.base.identity.Caller;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.base.identity.NodeId;
import io.rollcall.server.registry.NamespaceRegistry;
import io.rollcall.server.registry.NamespaceState;
import io.rollcall.server.registry.Registry;
import io.rollcall.server.registry.SessionEnd.Reason;
import io.rollcall.server.registry.liveness.DuplicateNodeDetector;
import io.rollcall.server.registry.liveness.RenewableSession;
import io.rollcall.server.tenant.enroll.Rollout;
import io.rollcall.v1.HeartbeatRequest;
import io.rollcall.v1.HeartbeatResponse;
import io.rollcall.v1.SessionEnd;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Builds the replies to heartbeats. The reply that acknowledges a heartbeat normally depends only on the namespace's
 * revision, and on the session's heartbeat interval and timeout. One cached reply can therefore be sent to many nodes
 * until the revision changes, so a heartbeat allocates almost nothing. Thread-safe.
 *
 * @param duplicates the detector that is notified when a heartbeat arrives for a session that has been replaced
 * @param rollout answers the update checks that heartbeats carry, or empty if the gateway issues no credentials
 */
public record HeartbeatMessages(
        Registry registry, DuplicateNodeDetector duplicates, Optional<Rollout> rollout, ReplyEnvelope envelope) {

    /** The cached acknowledgments of one namespace. */
    private static final class Acknowledgements {
        private volatile @Nullable HeartbeatResponse latest;

        /**
         * The reply that was cached before {@code latest}. A reply contains the heartbeat interval and timeout, which
         * can differ between legacy clients and other nodes. With only one cached reply, each kind of node would keep
         * evicting the reply that the other kind needs.
         */
        private volatile @Nullable HeartbeatResponse previous;
    }

    /**
     * Returns the node ID in the request. If the caller is that same node, reuses the {@code NodeId} object from the
     * caller's identity, which avoids an allocation.
     */
    static NodeId nodeId(HeartbeatRequest request, Caller caller) {
        return caller instanceof Caller.NodeCaller self && self.node().value() == request.getNodeId()
                ? self.node()
                : NodeId.of(request.getNodeId());
    }

    /** Returns the acknowledgment of a heartbeat, with the answer to the update check if the heartbeat carries one. */
    HeartbeatResponse acknowledged(Caller caller, HeartbeatRequest request, RenewableSession session) {
        HeartbeatResponse reply = cachedAcknowledgment(caller.namespace(), session.announcedTiming());
        if (request.getEnrollmentVersion().isEmpty() || rollout.isEmpty()) {
            return reply;
        }
        HeartbeatResponse.Builder answer =
                reply.toBuilder().addAllRenewalAddresses(rollout.get().check(caller, request.getEnrollmentVersion()));
        rollout.get().changedRevocations(caller, request.getRevocationsSha256()).ifPresent(answer::setRevocations);
        return answer.build();
    }

    private HeartbeatResponse cachedAcknowledgment(NamespaceName namespace, LeaseTiming timing) {
        NamespaceRegistry served = registry.of(namespace);
        NamespaceState state = served.state();
        Acknowledgements entry = served.runtime().get(Acknowledgements.class, Acknowledgements::new);
        HeartbeatResponse latest = entry.latest;
        if (latest != null && matches(latest, state, timing)) {
            return latest;
        }
        HeartbeatResponse cached = entry.previous;
        if (cached == null || !matches(cached, state, timing)) {
            cached = encoded(response(state)
                    .setStatus("acknowledged")
                    .setHeartbeatIntervalMs(timing.intervalMillis())
                    .setNodeTimeoutMs(timing.timeoutMillis())
                    .build());
            entry.previous = latest;
            entry.latest = cached;
        }
        return cached;
    }

    private boolean matches(HeartbeatResponse cached, NamespaceState state, LeaseTiming timing) {
        return cached.getRevision() == state.revision()
                && cached.getStateAgeMs() == envelope.freshness().age().toMillis()
                && cached.getHeartbeatIntervalMs() == timing.intervalMillis()
                && cached.getNodeTimeoutMs() == timing.timeoutMillis();
    }

    /**
     * Returns a copy of the response in which the strings are already encoded as UTF-8. Protobuf then does not have to
     * encode them each time the cached response is sent.
     */
    private static HeartbeatResponse encoded(HeartbeatResponse response) {
        return response.toBuilder()
                .setStatusBytes(response.getStatusBytes())
                .setRegistryIdBytes(response.getRegistryIdBytes())
                .build();
    }

    HeartbeatResponse notFound(NamespaceName namespace, NodeId id, long incarnationNumber) {
        NamespaceState state = registry.of(namespace).state();
        Optional<Reason> reason = state.endedSessions().of(id, incarnationNumber);
        if (reason.filter(Reason.REPLACED::equals).isPresent()) {
            duplicates.recordStaleHeartbeat(namespace, id);
        }
        SessionEnd ended = reason.map(it -> it.isRemoval()
                        ? SessionEnd.SESSION_END_REMOVED
                        : SessionEnd.valueOf("SESSION_END_" + it.name()))
                .orElse(SessionEnd.SESSION_END_UNKNOWN);
        return response(state).setStatus("not_found").setEnded(ended).build();
    }

    private HeartbeatResponse.Builder response(NamespaceState state) {
        return envelope.stamp(HeartbeatResponse.newBuilder(), state);
    }
}
