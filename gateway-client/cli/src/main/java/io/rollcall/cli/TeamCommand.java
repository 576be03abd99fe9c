package io.rollcall.cli;

import com.fasterxml.jackson.databind.JsonNode;
import io.rollcall.text.ActionWarnings;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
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
final class TeamCommand {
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
        void run(AdminClient api) {
            Map<String, @Nullable Object> body = new HashMap<>(Map.of("name", team, "adopt", adopt));
            if (maxNamespaces != null) {
                body.put("max_namespaces", maxNamespaces);
            }
            JsonNode created = api.send("POST", "/teams", body);
            output.print(
                    Json.fields(created),
                    "team " + team + (created.path("changed").asBoolean() ? " created" : " unchanged") + ", with "
                            + usage(created) + " namespaces");
        }
    }

    @Command(name = "list", description = "Lists the teams.", footer = "  rollcall team list")
    static final class ListAll extends AdminCommand {
        @Override
        void run(AdminClient api) {
            printList(
                    api.get("/teams").path("teams"),
                    List.of("TEAM", "NAMESPACES"),
                    team -> List.of(text(team, "name"), usage(team)));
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
        void run(AdminClient api) {
            JsonNode shown =
                    api.get(path() + (deleted.isEmpty() ? "" : "?deleted=" + NamespacedCommand.segment(deleted)));
            output.print(Json.fields(shown), "team " + team + " has " + usage(shown) + " namespaces");
            printSection(
                    shown.path("usage"),
                    List.of("NAMESPACE", "HEALTH", "NODES", "CONNECTIONS"),
                    row -> List.of(
                            text(row, "namespace"),
                            text(row, "health"),
                            text(row, "nodes") + " of " + text(row, "max_nodes"),
                            text(row, "connections") + " of " + text(row, "max_connections")));
            printSection(
                    shown.path("roles"),
                    List.of("NAME", "KIND", "ROLE", "NAMESPACE"),
                    row -> List.of(
                            text(row, "name"),
                            text(row, "kind"),
                            text(row, "role"),
                            row.path("namespace").asText("(all of the team)")));
            printSection(
                    shown.path("deletions"),
                    List.of("DELETED", "BY", "TOKEN CREATOR", "AT"),
                    row -> List.of(
                            text(row, "namespace"),
                            text(row, "by")
                                    + (row.hasNonNull("display_name") ? " (" + text(row, "display_name") + ")" : ""),
                            text(row, "token_creator"),
                            time(row, "at")));
        }

        private void printSection(JsonNode rows, List<String> header, Function<JsonNode, List<String>> row) {
            if (!output.isJson() && !rows.isEmpty()) {
                output.print(Map.of(), "");
                printList(rows, header, row);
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
        void run(AdminClient api) {
            JsonNode changed = api.send("PATCH", path(), Map.of("max_namespaces", maxNamespaces));
            output.print(Json.fields(changed), "team " + team + " has " + usage(changed) + " namespaces");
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
        void run(AdminClient api) {
            String path = path();
            confirmation.require(output, "Delete the team " + team + "?", ActionWarnings.OF_DELETING_A_TEAM);
            api.send("DELETE", path, Map.of());
            output.print(Map.of("name", team, "deleted", true), "team " + team + " deleted");
        }
    }

    private static String usage(JsonNode team) {
        return team.path("namespaces").size() + " of "
                + team.path("max_namespaces").asInt();
    }
}
