package io.rollcall.client.testing;

import io.grpc.Status;
import io.rollcall.v1.BootstrapState;
import io.rollcall.v1.NodeInfo;
import io.rollcall.v1.ReportReadyRequest;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The bootstrap state of the fake gateway's namespace.
 *
 * @param holder the node that received the bootstrap grant, identified by the ID and incarnation with which it
 *     registered, or null if there is none
 * @param expired the members whose leases have expired, and whose nodes have not started a new session since (B4)
 * @param run the run that the epoch belongs to, or an empty string (B10)
 */
record FakeBootstrap(
        long epoch,
        @Nullable NodeInfo holder,
        boolean isConfirmed,
        boolean hasDisks,
        List<NodeInfo> expired,
        String run) {

    FakeBootstrap(long epoch, @Nullable NodeInfo holder, boolean isConfirmed, String run) {
        this(epoch, holder, isConfirmed, false, List.of(), run);
    }

    static FakeBootstrap open(long epoch) {
        return new FakeBootstrap(epoch, null, false, "");
    }

    FakeBootstrap withMember(boolean hasDisk) {
        return new FakeBootstrap(epoch, holder, isConfirmed, hasDisks || hasDisk, expired, run);
    }

    FakeBootstrap withExpired(Stream<NodeInfo> members) {
        return new FakeBootstrap(epoch, holder, isConfirmed, hasDisks, members.toList(), run);
    }

    boolean isOpen() {
        return holder == null && !isConfirmed;
    }

    boolean isHeldBy(long incarnation) {
        return holder != null && holder.getIncarnation() == incarnation;
    }

    /**
     * Refuses a node that claims to be a member of an earlier epoch, or of a later epoch than that of the confirmed
     * cluster (B7).
     */
    void checkMembership(long memberOfEpoch) {
        if (memberOfEpoch != 0 && memberOfEpoch < epoch) {
            throw FaultInjection.refusal(Status.Code.FAILED_PRECONDITION, "EPOCH_ENDED");
        }
        if (isConfirmed && memberOfEpoch > epoch) {
            throw FaultInjection.refusal(Status.Code.FAILED_PRECONDITION, "EPOCH_UNKNOWN");
        }
    }

    /** Returns the state after the node's ready report, or refuses the report (B3). */
    FakeBootstrap afterReadyReport(NodeInfo node, ReportReadyRequest report) {
        boolean isGrantVoid = report.getBootstrapped() && (holder == null || holder.getNodeId() != node.getNodeId());
        if (report.getEpoch() != epoch || node.getEpoch() != epoch || isGrantVoid) {
            throw FaultInjection.refusal(Status.Code.FAILED_PRECONDITION, "EPOCH_ENDED");
        }
        if (isHeldBy(node.getIncarnation())) {
            return new FakeBootstrap(epoch, holder, true, hasDisks, expired, run);
        }
        if (!isConfirmed && !node.getLeaderIneligible()) {
            throw FaultInjection.refusal(Status.Code.FAILED_PRECONDITION, "BOOTSTRAP_PENDING");
        }
        return this;
    }

    BootstrapState toMessage() {
        BootstrapState.Builder state = BootstrapState.newBuilder()
                .setEpoch(epoch)
                .setConfirmed(isConfirmed)
                .setRun(run);
        return (holder == null ? state : state.setBootstrapNodeId(holder.getNodeId())).build();
    }
}
