package io.rollcall.server.cluster.peer;

import io.grpc.stub.StreamObserver;
import io.rollcall.peer.LatestChangesReply;
import io.rollcall.peer.LatestChangesRequest;
import io.rollcall.peer.PeerReplicaServiceGrpc;
import io.rollcall.server.store.etcd.ReplicaFreshness;

/**
 * Lets a gateway that cannot reach etcd find out whether it has missed a change (R2). That gateway asks the other
 * gateways for the revisions of the latest changes that they have received from etcd, and compares them with its own.
 * This class both sends and answers those requests. Thread-safe; no method blocks.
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

    /**
     * Asks the other gateways for their latest revisions, if no recent read of etcd has shown that this gateway's copy
     * of the state is current. Call this method twice per second.
     */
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
