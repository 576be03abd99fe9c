package io.rollcall.cli;

import com.fasterxml.jackson.databind.JsonNode;
import io.rollcall.net.HostPort;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The subcommands of {@code rollcall node}. {@link NodesCommand} shows the members as a node discovers them. */
@Command(
        name = "node",
        synopsisSubcommandLabel = "COMMAND",
        description = "Lists, removes and revokes nodes.",
        subcommands = {NodeCommand.ListAll.class, NodeCommand.Remove.class, NodeCommand.Revoke.class},
        footer = "  rollcall node list alpha")
final class NodeCommand {

    private NodeCommand() {}

    @Command(
            name = "list",
            description = "Lists a namespace's running and offline nodes, and its enrolled operators and readers.",
            footer = {"  rollcall node list alpha", "  rollcall node list alpha --state offline --search gpu"})
    static final class ListAll extends NamespacedCommand {

        @Option(
                names = "--state",
                paramLabel = "STATE",
                description = "One of active, suspected, failed, offline, ephemeral, outdated, expired and revoked.")
        private String state = "";

        @Option(
                names = "--search",
                paramLabel = "TEXT",
                description = "An id, or part of a name, address or metadata entry.")
        private String search = "";

        @Override
        void run(AdminClient api) {
            String query = "?state=" + URLEncoder.encode(state, StandardCharsets.UTF_8) + "&text="
                    + URLEncoder.encode(search, StandardCharsets.UTF_8);
            printList(
                    api.get(path("nodes") + query).path("nodes"),
                    List.of("NODE", "NAME", "STATUS", "ADDRESS", "CREDENTIALS", "LAST RENEWAL"),
                    node -> List.of(
                            text(node, "identity"),
                            text(node, "name"),
                            text(node, "status") + flag(node, "leader"),
                            node.has("port")
                                    ? HostPort.text(
                                            text(node, "ip_address"),
                                            node.path("port").asInt())
                                    : "-",
                            credentials(node.path("enrollment")),
                            time(node.path("enrollment"), "renewed_at")));
        }

        private static String credentials(JsonNode enrollment) {
            return enrollment.path("state").asText("external")
                    + flag(enrollment, "ephemeral")
                    + flag(enrollment, "outdated");
        }

        private static String flag(JsonNode object, String field) {
            return object.path(field).asBoolean() ? "," + field : "";
        }
    }

    /** A command that changes a selection of nodes. */
    abstract static class Change extends NamespacedCommand {

        @Parameters(
                index = "1..*",
                arity = "1..*",
                paramLabel = "NODE",
                description = "Up to 100 of: a node id, node/ID, operator/NAME or reader/NAME.")
        private List<String> nodes = List.of();

        @Option(names = "--reason", paramLabel = "TEXT", description = "Reason for the audit log.")
        private String reason = DEFAULT_REASON;

        final void send(AdminClient api, String route, String outcome) {
            JsonNode changed = api.send("POST", path(route), Map.of("nodes", nodes, "reason", reason));
            for (JsonNode node : changed.path("nodes")) {
                output.print(Json.fields(node), text(node, "identity") + " " + outcome);
                if (node.hasNonNull("revoked_join_token_id")) {
                    output.note("Join token " + text(node, "revoked_join_token_id")
                            + " was revoked too, because the node could use it to enroll under another id.");
                }
            }
        }
    }

    @Command(
            name = "remove",
            description = {
                "Removes retired nodes and frees their ids, even revoked ones.",
                "An enrolled node loses its key. If it is running, it may stay in its cluster, so stop or revoke it first.",
                "A node with an external CA leaves its cluster, and can register again when it is restarted."
            },
            footer = "  rollcall node remove alpha 3 4 5")
    static final class Remove extends Change {

        @Override
        void run(AdminClient api) {
            send(api, "remove-nodes", "removed");
        }
    }

    @Command(
            name = "revoke",
            description = {
                "Locks out nodes. A running member leaves its cluster.",
                "An enrolled node's id stays blocked until you run 'rollcall node remove'.",
                "With an external CA, only the certificates that the node is using at this gateway are blocked."
            },
            footer = {
                "  rollcall node revoke alpha 3 --reason 'disk stolen'",
                "  rollcall node revoke alpha operator/ana"
            })
    static final class Revoke extends Change {

        @Override
        void run(AdminClient api) {
            send(api, "revoke-nodes", "revoked");
        }
    }
}
