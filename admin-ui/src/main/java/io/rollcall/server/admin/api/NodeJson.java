package io.rollcall.server.admin.api;

import io.rollcall.server.admin.ConsoleBackend.CauseView;
import io.rollcall.server.admin.ConsoleBackend.LeaderClaim;
import io.rollcall.server.admin.ConsoleBackend.NodeView;
import io.rollcall.server.admin.page.Parameters;
import io.rollcall.server.admin.view.NodeReadiness;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A node, with the field names of the proto message {@code NodeInfo}.
 *
 * @param heartbeatAge the time since the last heartbeat, in seconds
 * @param leaderClaim the node's last report of which node is the leader, or null if the node has sent no report since
 *     the gateway started
 * @param likelyCause an error reason such as {@code TOKEN_EXPIRED} if the node's credentials explain why it is not
 *     active, and null otherwise
 */
record NodeJson(
        int nodeId,
        String ipAddress,
        int port,
        List<String> capabilities,
        String status,
        Instant lastSeen,
        Instant joinTimestamp,
        Map<String, String> metadata,
        boolean leader,
        boolean bootstrapNode,
        double heartbeatAge,
        long revision,
        @Nullable Claim leaderClaim,
        @Nullable String likelyCause,
        boolean ready,
        boolean joining,
        boolean leaderIneligible,
        @Nullable Waiting waiting) {

    static NodeJson of(NodeView node) {
        return new NodeJson(
                node.id(),
                node.host(),
                node.port(),
                node.capabilities(),
                Parameters.enumValue(node.state()),
                node.lastSeen(),
                node.joinedAt(),
                new TreeMap<>(node.metadata()),
                node.leader(),
                node.bootstrapNode(),
                node.heartbeatAge().toMillis() / 1_000.0,
                node.revision(),
                node.claim().map(Claim::of).orElse(null),
                node.likelyCause().map(CauseView::code).orElse(null),
                node.readiness().ready(),
                node.readiness().joining(),
                !node.readiness().leaderEligible(),
                node.readiness().waiting().map(Waiting::of).orElse(null));
    }

    record Waiting(String reason, String summary, String advice) {
        static Waiting of(NodeReadiness.Wait wait) {
            return new Waiting(Parameters.enumValue(wait.reason()), wait.label(), wait.advice());
        }
    }

    /**
     * @param term the reported term, or 0 if the report had none
     * @param matchesRegistry whether the report matches the leader and term that the gateway currently has recorded
     * @param refusal the error that the node received if the report was refused, or empty if the report was accepted
     */
    record Claim(int leaderId, long term, Instant at, boolean matchesRegistry, String refusal, boolean superseded) {
        static Claim of(LeaderClaim claim) {
            return new Claim(
                    claim.leader(),
                    claim.term(),
                    claim.at(),
                    claim.matchesRegistry(),
                    claim.refusal(),
                    claim.superseded());
        }
    }
}
