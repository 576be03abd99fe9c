package io.rollcall.cli.cluster;

import io.rollcall.admin.ClusterTypes.Leader;
import io.rollcall.cli.connection.AdminClient;
import io.rollcall.cli.connection.ClusterJson;
import io.rollcall.cli.connection.ClusterJson.LeaderState;
import io.rollcall.cli.connection.EitherPortCommand;
import io.rollcall.cli.output.ExitCode;
import io.rollcall.cli.output.Formats;
import io.rollcall.client.GatewayClient;
import io.rollcall.client.Leadership;
import io.rollcall.net.HostPort;
import java.time.Duration;
import picocli.CommandLine.Command;

@Command(
        name = "leader",
        description = "Shows the leader that the nodes reported. Exits with 5 if there is none.",
        footer = {"  rollcall cluster leader alpha", "  rollcall cluster leader --credentials node --json"})
final class LeaderCommand extends EitherPortCommand.OnCluster {

    @Override
    protected void run(AdminClient api) {
        print(api.get(path("status"), LeaderState.class).value(), api.age());
    }

    @Override
    protected void run(GatewayClient client) {
        Leadership leadership = client.leader();
        output.warnIfStale(leadership.age());
        print(ClusterJson.leadership(client.namespace(), leadership), leadership.age());
    }

    private void print(LeaderState state, Duration age) {
        Leader leader = state.leader();
        String text = leader == null
                ? "no leader"
                : "node " + leader.nodeId() + " at " + HostPort.text(leader.host(), leader.port());
        output.print(Formats.withAge(state, age), text + (state.term() == 0 ? "" : ", term " + state.term()));
        ClusterText.conflict(state.conflict()).ifPresent(conflict -> output.note("conflict: " + conflict));
        exitCode = leader == null ? ExitCode.NOT_FOUND : ExitCode.OK;
    }
}
