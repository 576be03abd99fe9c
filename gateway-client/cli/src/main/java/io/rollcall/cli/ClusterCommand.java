package io.rollcall.cli;

import io.rollcall.text.Consequences;
import java.util.Map;
import picocli.CommandLine.Command;

/** The subcommands of {@code rollcall cluster}. */
@Command(
        name = "cluster",
        description = "Shows and corrects a cluster's leader, and resets the cluster.",
        subcommands = {
            LeaderCommand.class,
            ReportLeaderCommand.class,
            ClusterCommand.ClearLeader.class,
            ResetCommand.class
        },
        footer = "  rollcall cluster leader alpha")
final class ClusterCommand {

    @Command(
            name = "clear-leader",
            description = {
                "Clears the recorded leader and term, and keeps the cluster running.",
                "Use this command if a wrong term blocks the real leader's reports. First stop or revoke the node that reported that term."
            },
            footer = "  rollcall cluster clear-leader alpha --reason 'wrong term'")
    static final class ClearLeader extends NamespacedCommand.Destructive {

        @Override
        void run(AdminClient api) {
            api.get(path("status")); // Fails for an unknown namespace before the user is asked.
            confirmation.require(
                    output, "Clear the leader and term of " + namespace + "?", Consequences.OF_CLEARING_THE_LEADER);
            api.send("POST", path("clear-leader"), Map.of("reason", reason));
            output.print(
                    Map.of("namespace", namespace, "cleared", true), "leader and term of " + namespace + " cleared");
        }
    }
}
