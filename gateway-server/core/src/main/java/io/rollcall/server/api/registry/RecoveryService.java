package io.rollcall.server.api.registry;

import io.grpc.stub.StreamObserver;
import io.rollcall.server.access.grpc.CurrentCall;
import io.rollcall.server.base.error.Refusal;
import io.rollcall.server.base.error.Replies;
import io.rollcall.server.base.identity.Caller;
import io.rollcall.server.base.identity.IdentityName;
import io.rollcall.server.registry.RecoverCluster;
import io.rollcall.server.registry.Registry;
import io.rollcall.server.tenant.identity.EnrolledIdentity;
import io.rollcall.server.tenant.identity.EnrollmentState;
import io.rollcall.v1.RecoverClusterRequest;
import io.rollcall.v1.RecoverClusterResponse;
import java.time.Clock;

/**
 * Implements the RecoverCluster method, with which a node recovers its cluster from the node's own data (S4). This
 * class checks that the node is not ephemeral. The {@link RecoverCluster} command checks that the node has been a
 * member of the cluster. Thread-safe.
 */
public final class RecoveryService {
    private final Registry registry;
    private final EnrollmentState enrollment;
    private final ReplyEnvelope envelope;
    private final Clock clock;

    public RecoveryService(Registry registry, EnrollmentState enrollment, ReplyEnvelope envelope, Clock clock) {
        this.registry = registry;
        this.enrollment = enrollment;
        this.envelope = envelope;
        this.clock = clock;
    }

    public void recoverCluster(RecoverClusterRequest request, StreamObserver<RecoverClusterResponse> reply) {
        Caller.NodeCaller caller = CurrentCall.node();
        long memberOfEpoch = NodeFields.atLeast("member_of_epoch", request.getMemberOfEpoch(), 0);
        RegistryService.requireWithinRate();
        requireNotEphemeral(caller);
        var command = new RecoverCluster(
                caller.node(), request.getAttempt(), memberOfEpoch, request.getEpoch(), clock.instant());
        var recovered = registry.of(caller.namespace()).submit(CurrentCall.identity(), command);
        Replies.send(
                reply,
                recovered,
                state -> envelope.stamp(RecoverClusterResponse.newBuilder(), state)
                        .build());
    }

    /**
     * Refuses the call if the node that asks to recover the cluster is ephemeral. A recovered cluster keeps its data on
     * disk, and an ephemeral node cannot be a member with a disk. The node would therefore be unable to join the
     * cluster that it had recovered.
     */
    private void requireNotEphemeral(Caller.NodeCaller caller) {
        String namespace = caller.namespace().value();
        if (enrollment.namespaces().find(namespace).isEmpty()) {
            return; // Only managed namespaces have ephemeral identities.
        }
        // The identity may be missing here although the node is enrolled. Another gateway may have enrolled the node
        // and forwarded this call before the identity's record reached this gateway, so ask the caller to retry.
        EnrolledIdentity identity = enrollment
                .identity(namespace, IdentityName.node(caller.node().value()))
                .orElseThrow(() -> Refusal.GATEWAY_BEHIND.because(
                        "the namespace's owner has not received this node's enrollment yet; repeat the call"));
        if (identity.ephemeral()) {
            throw Refusal.EPHEMERAL_NODE.because("node " + caller.node() + " is ephemeral, so it may not recover a"
                    + " cluster. " + RecoverCluster.USE_A_MEMBERS_ID);
        }
    }
}
