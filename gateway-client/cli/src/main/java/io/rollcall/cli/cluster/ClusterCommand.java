package io.rollcall.cli.cluster;

import io.rollcall.admin.ClusterTypes;
import io.rollcall.admin.ClusterTypes.NewMute;
import io.rollcall.admin.ClusterTypes.Status;
import io.rollcall.admin.Request;
import io.rollcall.cli.connection.AdminClient;
import io.rollcall.cli.connection.NamespacedCommand;
import io.rollcall.cli.connection.Reply;
import io.rollcall.cli.option.DurationConverter;
import io.rollcall.cli.output.Json;
import io.rollcall.text.ActionWarnings;
import io.rollcall.text.Durations;
import java.time.Duration;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The subcommands of {@code rollcall cluster}. */
@Command(
        name = "cluster",
        description = "Shows and corrects a cluster's leader, and mutes or resets the cluster.",
        subcommands = {
            LeaderCommand.class,
            ReportLeaderCommand.class,
            ClusterCommand.ClearLeader.class,
            ClusterCommand.Mute.class,
            ClusterCommand.Unmute.class,
            ResetCommand.class
        },
        footer = "  rollcall cluster leader alpha")
public final class ClusterCommand {

    @Command(
            name = "clear-leader",
            description = {
                "Clears the recorded leader and term, and keeps the cluster running.",
                "Use this command if a wrong term blocks the real leader's reports. First stop or revoke the node that reported that term."
            },
            footer = "  rollcall cluster clear-leader alpha --reason 'wrong term'")
    static final class ClearLeader extends NamespacedCommand.Destructive {

        @Override
        protected void run(AdminClient api) {
            api.get(path("status"), Status.class); // Fails for an unknown namespace before the user is asked.
            confirmation.require(
                    output, "Clear the leader and term of " + namespace + "?", ActionWarnings.OF_CLEARING_THE_LEADER);
            boolean isChanged = api.perform(path("clear-leader"), new Request.Reason(reason));
            output.print(
                    Map.of("namespace", namespace, "cleared", true, "changed", isChanged),
                    isChanged
                            ? "leader and term of " + namespace + " cleared"
                            : namespace + " has no leader or term, so nothing was changed");
        }
    }

    @Command(
            name = "mute",
            description = {
                "Suppresses a cluster's health alerts during planned work.",
                "The cluster keeps its true health, and alarms still raise alerts. The mute replaces any earlier one, and ends automatically."
            },
            footer = "  rollcall cluster mute alpha --for 2h --reason 'kernel upgrade'")
    static final class Mute extends NamespacedCommand {
        @Option(
                names = "--for",
                required = true,
                paramLabel = "DURATION",
                converter = DurationConverter.MuteDuration.class,
                description = "How long the mute lasts, up to 7d.")
        private Duration duration = Duration.ZERO;

        @Option(
                names = "--reason",
                required = true,
                paramLabel = "TEXT",
                description = "Reason, which the console, 'rollcall status' and the audit log show.")
        private String reason = "";

        @Override
        protected void run(AdminClient api) {
            Reply<ClusterTypes.Mute> mute = api.send(
                    "POST", path("mute"), new NewMute(Durations.format(duration), reason), ClusterTypes.Mute.class);
            output.print(
                    Json.object().put("namespace", namespace).putPOJO("mute", mute),
                    namespace + " is " + ClusterText.mute(mute.value()));
        }
    }

    @Command(
            name = "unmute",
            description = {"Ends a cluster's mute early.", "Also succeeds if the cluster is not muted."},
            footer = "  rollcall cluster unmute alpha")
    static final class Unmute extends NamespacedCommand {
        @Option(names = "--reason", paramLabel = "TEXT", description = "Reason for the audit log.")
        private String reason = DEFAULT_REASON;

        @Override
        protected void run(AdminClient api) {
            boolean isChanged = api.perform(path("unmute"), new Request.Reason(reason));
            output.print(
                    Json.object().put("namespace", namespace).putNull("mute").put("changed", isChanged),
                    namespace + (isChanged ? " is now unmuted" : " is not muted, so nothing was changed"));
        }
    }
}
