package io.rollcall.server.api.registry;

import io.grpc.stub.StreamObserver;
import io.rollcall.server.access.grpc.CurrentCall;
import io.rollcall.server.base.error.DeferredRefusal;
import io.rollcall.server.base.error.Replies;
import io.rollcall.server.base.identity.Caller;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.base.identity.NodeId;
import io.rollcall.server.registry.Command;
import io.rollcall.server.registry.ExpiredMember;
import io.rollcall.server.registry.LeaderClaims;
import io.rollcall.server.registry.NamespaceRegistry;
import io.rollcall.server.registry.NamespaceState;
import io.rollcall.server.registry.RateLimitedCommand;
import io.rollcall.server.registry.Registry;
import io.rollcall.server.registry.ReportLeader;
import io.rollcall.server.registry.SplitDetector;
import io.rollcall.server.registry.WithdrawLeader;
import io.rollcall.v1.GetLeaderRequest;
import io.rollcall.v1.GetLeaderResponse;
import io.rollcall.v1.UpdateLeaderRequest;
import io.rollcall.v1.UpdateLeaderResponse;
import java.time.Clock;
import java.util.concurrent.Executor;

/**
 * Implements GetLeader and UpdateLeader. The caller's identity comes from the current gRPC context. Thread-safe.
 *
 * @param claims records each node's most recent leader report
 * @param deferredExecutor sends the reply to a read that had to wait until this gateway reached the revision that the
 *     caller required
 */
public record LeaderService(
        Registry registry,
        LeaderClaims claims,
        SplitDetector splits,
        RegistryMessages messages,
        ReplyEnvelope envelope,
        Executor deferredExecutor,
        Clock clock) {

    public void getLeader(GetLeaderRequest request, StreamObserver<GetLeaderResponse> reply) {
        NamespaceName namespace = CurrentCall.caller().namespace();
        ReadService.reply(registry, request.getNotBefore(), reply, state -> leader(namespace, state), deferredExecutor);
    }

    private GetLeaderResponse leader(NamespaceName namespace, NamespaceState state) {
        GetLeaderResponse.Builder response = envelope.stamp(GetLeaderResponse.newBuilder(), state);
        RegistryMessages.conflict(state.leader()).ifPresent(response::setConflict);
        ExpiredMember.ofElected(state).map(RegistryMessages::probeTarget).ifPresent(response::setElected);
        messages.leader(namespace, state)
                .ifPresentOrElse(response::setLeader, () -> response.setMessage("no leader is known"));
        return response.build();
    }

    public void updateLeader(UpdateLeaderRequest request, StreamObserver<UpdateLeaderResponse> reply) {
        Caller.NodeCaller caller = CurrentCall.node();
        NodeId leader = NodeFields.nodeId("leader_id", request.getLeaderId());
        long term = request.hasTerm() ? NodeFields.atLeast("term", request.getTerm(), 1) : 0;
        NamespaceRegistry namespace = registry.of(caller.namespace());
        if (request.getWithdraw()) {
            withdraw(
                    namespace,
                    new WithdrawLeader(caller.node(), request.getIncarnation(), term, clock.instant()),
                    reply);
            return;
        }
        boolean isContested = splits.record(namespace, caller.node(), request.getIncarnation(), leader, term);
        ReportLeader report =
                new ReportLeader(caller.node(), request.getIncarnation(), leader, term, clock.instant(), isContested);
        Command<ReportLeader.Report> command =
                RateLimitedCommand.wrapIfLimited(DeferredRefusal.current(), report, _ -> false);
        Replies.send(reply, namespace.submit(CurrentCall.identity(), command), result -> {
            claims.recordReport(namespace, report, result);
            return toResponse(result);
        });
    }

    private void withdraw(
            NamespaceRegistry namespace, WithdrawLeader withdrawal, StreamObserver<UpdateLeaderResponse> reply) {
        Command<NamespaceState> command =
                RateLimitedCommand.wrapIfLimited(DeferredRefusal.current(), withdrawal, _ -> false);
        Replies.send(reply, namespace.submit(CurrentCall.identity(), command), state -> {
            if (state.live(withdrawal.id(), withdrawal.incarnationNumber()).isPresent()) {
                claims.forget(namespace.name(), withdrawal.id());
                splits.forget(namespace.name(), withdrawal.id());
            }
            return toResponse(new ReportLeader.Report(true, "", state));
        });
    }

    private UpdateLeaderResponse toResponse(ReportLeader.Report report) {
        UpdateLeaderResponse.Builder response = envelope.stamp(UpdateLeaderResponse.newBuilder(), report.state())
                .setStatus(report.accepted() ? "updated" : "failed")
                .setMessage(report.message());
        RegistryMessages.leaderId(report.state())
                .ifPresent(id -> response.setLeaderId(id).setLeaderNodeId(id));
        return response.build();
    }
}
