package io.rollcall.cli.cluster;

import io.rollcall.cli.connection.GatewayCommand;
import io.rollcall.cli.output.ExitCode;
import io.rollcall.cli.output.Formats;
import io.rollcall.client.GatewayClient;
import io.rollcall.client.LeaderReport;
import io.rollcall.client.internal.session.LeaderReports;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "report-leader",
        description = "Reports the cluster's leader. Requires the credentials of a ready member.",
        footer = "  rollcall cluster report-leader 2 --term 5 --credentials alpha/node-2")
public final class ReportLeaderCommand extends GatewayCommand {

    @Parameters(paramLabel = "NODE", description = "Node ID of the leader.")
    private int leader;

    @Option(
            names = "--term",
            paramLabel = "TERM",
            description = "Raft term in which the leader was elected, 1 or higher.")
    private @Nullable Long term;

    @Override
    public Integer call() {
        try (GatewayClient client = gateway.open()) {
            LeaderReport report = LeaderReports.sendInListedSession(
                    client, leader, term == null ? OptionalLong.empty() : OptionalLong.of(term));
            output.print(json(report), text(report));
            return report.accepted() ? ExitCode.OK : ExitCode.REFUSED;
        }
    }

    private static Map<String, Object> json(LeaderReport report) {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("accepted", report.accepted());
        json.put("leader_id", Formats.idOrNull(report.leaderId()));
        json.put("term", report.term());
        json.put("message", report.message());
        return json;
    }

    private static String text(LeaderReport report) {
        String currentLeader = Formats.nodeOr(report.leaderId(), "none");
        return (report.accepted() ? "accepted" : "refused: " + report.message()) + "; current leader: " + currentLeader
                + ", term " + report.term();
    }
}
