package io.rollcall.server.registry;

import io.rollcall.server.base.identity.Incarnation;
import io.rollcall.server.base.identity.NodeId;
import io.rollcall.server.registry.leader.LeaderClaim;
import io.rollcall.server.registry.leader.LeaderVerdict;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Handles a node's report of which node is the leader (L1 to L5). The first accepted report also confirms that the
 * cluster has been bootstrapped (B3). A report is refused if its sender registered in an earlier bootstrap epoch,
 * because such a report describes a previous cluster.
 *
 * @param incarnationNumber the incarnation (session id) of the reporting node, or 0 if the request had none
 * @param term the Raft term, 1 or more, or 0 if the report has none
 * @param now the wall-clock time, for display
 * @param isContested whether the reported leader and the registry's current leader both keep reporting themselves as
 *     the leader, in a cluster without terms. The value comes from {@link SplitDetector#record}
 */
public record ReportLeader(
        NodeId reporter, long incarnationNumber, NodeId leader, long term, Instant now, boolean isContested)
        implements Command<ReportLeader.Report> {

    /** @param message the reason why the report was refused, or empty if the report was accepted */
    public record Report(boolean accepted, String message, NamespaceState state) {}

    @Override
    public ChangeCause cause() {
        return ChangeCause.LEADER_REPORT;
    }

    @Override
    public Map<String, Object> parameters() {
        return Map.of("leader", leader.value(), "incarnation", Incarnation.unsigned(incarnationNumber), "term", term);
    }

    @Override
    public Optional<String> rejection(Report report) {
        return report.accepted() ? Optional.empty() : Optional.of(report.message());
    }

    @Override
    public Report decide(Draft draft) {
        NamespaceState before = draft.state();
        Optional<Node> reportingNode = before.live(reporter, incarnationNumber);
        if (reportingNode.isEmpty()) {
            return new Report(
                    false,
                    "node " + reporter
                            + " is not registered, or is registered with a different incarnation than the one in the request",
                    before);
        }
        Optional<Node> reportedLeader = before.live(leader);
        if (reportedLeader.isEmpty()) {
            return new Report(
                    false, "leader_id: node " + leader + " is not registered, so it cannot be the leader", before);
        }
        long epoch = before.bootstrap().epoch();
        if (reportingNode.get().epoch() != epoch || reportedLeader.get().epoch() != epoch) {
            return new Report(
                    false,
                    "either the reporting node or the reported leader registered in an earlier epoch;"
                            + " whichever node did so must register again in the current epoch (" + epoch + ")",
                    before);
        }
        for (Node node : List.of(reportingNode.get(), reportedLeader.get())) {
            if (!node.role().isLeaderEligible() || !before.isReady(node)) {
                String problem = node.role().isLeaderEligible() ? "is not ready" : "is not leader-eligible";
                return new Report(
                        false,
                        "node " + node.id() + " " + problem + ", so it can neither be nor report the leader",
                        before);
            }
        }
        LeaderVerdict verdict = before.leader()
                .evaluate(new LeaderClaim(reporter, reportedLeader.get().session(), term, now, isContested));
        draft.set(verdict.after());
        if (verdict.accepted()) {
            draft.set(before.bootstrap().asConfirmed(), now);
        }
        return new Report(verdict.accepted(), verdict.message(), draft.state());
    }
}
