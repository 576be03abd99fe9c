package io.rollcall.server.cluster.peer;

import io.grpc.stub.StreamObserver;
import io.rollcall.peer.LatestChangesReply;
import io.rollcall.peer.LatestChangesRequest;
import io.rollcall.peer.PeerReplicaServiceGrpc;
import io.rollcall.server.store.etcd.ReplicaFreshness;

/**
 * Exchanges the revisions of the latest changes with the other gateways, so that a gateway that has lost etcd learns
 * whether it has missed a change (R2). Thread-safe; no method blocks.
 */
public final class ReplicaComparison extends PeerReplicaServiceGrpc.PeerReplicaServiceImplBase {
    private final String registryId;
    private final ReplicaFreshness freshness;

    public ReplicaComparison(String registryId, ReplicaFreshness freshness) {
        this.registryId = registryId;
        this.freshness = freshness;
    }

    @Override
    public void latestChanges(LatestChangesRequest request, StreamObserver<LatestChangesReply> reply) {
        reply.onNext(LatestChangesReply.newBuilder()
                .setRegistryId(registryId)
                .putAllRevisions(freshness.latestChanges())
                .build());
        reply.onCompleted();
    }

    /** Queries the peers if etcd has not confirmed this gateway's state recently. Call this method twice per second. */
    public void compareIfOverdue(PeerLinks links) {
        if (freshness.isOverdue()) {
            links.all().forEach(link -> link.latestChanges(this::compareWith));
        }
    }

    private void compareWith(LatestChangesReply peer) {
        if (peer.getRegistryId().equals(registryId)) {
            freshness.compareWith(peer.getRevisionsMap());
        }
    }
}
