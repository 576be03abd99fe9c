package io.rollcall.cli.team;

import io.rollcall.admin.Request;
import io.rollcall.admin.TeamTypes.NewTeam;
import io.rollcall.admin.TeamTypes.Team;
import io.rollcall.admin.TeamTypes.TeamDetails;
import io.rollcall.admin.TeamTypes.TeamList;
import io.rollcall.admin.TeamTypes.TeamSettings;
import io.rollcall.cli.connection.AdminClient;
import io.rollcall.cli.connection.AdminCommand;
import io.rollcall.cli.connection.NamespacedCommand;
import io.rollcall.cli.connection.Reply;
import io.rollcall.cli.output.Confirmation;
import io.rollcall.cli.output.Formats;
import io.rollcall.text.ActionWarnings;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The subcommands of {@code rollcall team}. */
@Command(
        name = "team",
        description = "Manages teams, which create and delete their own namespaces.",
        subcommands = {
            TeamCommand.Create.class,
            TeamCommand.ListAll.class,
            TeamCommand.Show.class,
            TeamCommand.Configure.class,
            TeamCommand.Delete.class
        },
        footer = "  rollcall team create ml")
public final class TeamCommand {
    abstract static class Named extends AdminCommand {
        @Parameters(paramLabel = "TEAM", description = "Name of the team.")
        String team = "";

        final String path() {
            return "/teams/" + NamespacedCommand.segment(team);
        }
    }

    @Command(
            name = "create",
            description = {
                "Creates a team, and reserves the namespace names that start with TEAM- for it.",
                "The name has only lowercase letters and digits. If the team exists with the given maximum, the command changes nothing."
            },
            footer = {"  rollcall team create ml --max-namespaces 20", "  rollcall team create orders --adopt"})
    static final class Create extends Named {
        @Option(
                names = "--max-namespaces",
                paramLabel = "N",
                description = "How many namespaces the team can have, 0 to 1000. Default: 10.")
        private @Nullable Integer maxNamespaces;

        @Option(
                names = "--adopt",
                description = "Gives the team the existing namespaces with its prefix, with their keys and history."
                        + " This cannot be undone.")
        private boolean adopt;

        @Override
        protected void run(AdminClient api) {
            Reply<Team> created = api.send("POST", "/teams", new NewTeam(team, maxNamespaces, adopt), Team.class);
            String result = Boolean.TRUE.equals(created.value().changed()) ? " created" : " unchanged";
            output.print(created, "team " + team + result + ", with " + usage(created.value()) + " namespaces");
        }
    }

    @Command(name = "list", description = "Lists the teams.", footer = "  rollcall team list")
    static final class ListAll extends AdminCommand {
        @Override
        protected void run(AdminClient api) {
            printList(
                    byName(api.get("/teams", TeamList.class).items("teams", Team.class), Team::name),
                    List.of("TEAM", "NAMESPACES"),
                    team -> List.of(team.name(), usage(team)));
        }
    }

    @Command(
            name = "show",
            description = {
                "Shows a team's usage, and who has deleted its namespaces.",
                "The team's administrators also see who has its roles."
            },
            footer = {"  rollcall team show ml", "  rollcall team show ml --deleted ml-db"})
    static final class Show extends Named {
        @Option(
                names = "--deleted",
                paramLabel = "NAMESPACE",
                description = "Lists the deletions of this namespace. Default: the team's latest 50 deletions.")
        private String deleted = "";

        @Override
        protected void run(AdminClient api) {
            Reply<TeamDetails> reply = api.get(
                    path() + (deleted.isEmpty() ? "" : "?deleted=" + NamespacedCommand.segment(deleted)),
                    TeamDetails.class);
            TeamDetails shown = reply.value();
            output.print(reply, "team " + team + " has " + usage(shown.team()) + " namespaces");
            printSection(
                    shown.usage(),
                    List.of("NAMESPACE", "HEALTH", "NODES", "CONNECTIONS"),
                    row -> List.of(
                            row.namespace(),
                            row.health(),
                            row.nodes() + " of " + row.maxNodes(),
                            row.connections() + " of " + row.maxConnections()));
            printSection(
                    Objects.requireNonNullElse(shown.roles(), List.of()),
                    List.of("NAME", "KIND", "ROLE", "NAMESPACE"),
                    row -> List.of(
                            row.name(),
                            row.kind(),
                            row.role(),
                            Objects.toString(row.namespace(), "(all of the team)")));
            printSection(
                    shown.deletions(),
                    List.of("DELETED", "BY", "TOKEN CREATOR", "AT"),
                    row -> List.of(
                            row.namespace(),
                            row.by() + (row.displayName() == null ? "" : " (" + row.displayName() + ")"),
                            Formats.text(row.tokenCreator()),
                            Formats.time(row.at())));
        }

        private <T> void printSection(List<T> rows, List<String> header, Function<T, List<String>> row) {
            if (!output.isJson() && !rows.isEmpty()) {
                output.line("");
                output.table(header, rows.stream().map(row).toList());
            }
        }
    }

    @Command(
            name = "configure",
            description = {
                "Changes a team's maximum number of namespaces.",
                "A team that already has more namespaces keeps them, but can create no further one."
            },
            footer = "  rollcall team configure ml --max-namespaces 50")
    static final class Configure extends Named {
        @Option(
                names = "--max-namespaces",
                required = true,
                paramLabel = "N",
                description = "How many namespaces the team can have, 0 to 1000.")
        private int maxNamespaces;

        @Override
        protected void run(AdminClient api) {
            Reply<Team> changed = api.send("PATCH", path(), new TeamSettings(maxNamespaces), Team.class);
            output.print(changed, "team " + team + " has " + usage(changed.value()) + " namespaces");
        }
    }

    @Command(
            name = "delete",
            description = "Deletes a team that has no namespaces, and that oidc-roles does not name.",
            footer = "  rollcall team delete ml")
    static final class Delete extends Named {
        @Mixin
        private Confirmation confirmation = new Confirmation();

        @Override
        protected void run(AdminClient api) {
            String path = path();
            confirmation.require(output, "Delete the team " + team + "?", ActionWarnings.OF_DELETING_A_TEAM);
            api.send("DELETE", path, new Request.Empty());
            output.print(Map.of("name", team, "deleted", true), "team " + team + " deleted");
        }
    }

    private static String usage(Team team) {
        return team.namespaces().size() + " of " + team.maxNamespaces();
    }
}
