package io.rollcall.cli;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The subcommands of {@code rollcall node}, which concern enrolled identities. {@link NodesCommand} lists members. */
@Command(
        name = "node",
        synopsisSubcommandLabel = "COMMAND",
        description = "Manages enrolled nodes, operators and readers.",
        subcommands = {NodeCommand.ListAll.class, NodeCommand.Revoke.class, NodeCommand.Forget.class},
        footer = "  rollcall node list alpha")
final class NodeCommand {

    private NodeCommand() {}

    @Command(
            name = "list",
            description = {
                "Lists a namespace's enrolled and revoked identities.",
                "To list the nodes that are running, use 'rollcall nodes'."
            },
            footer = "  rollcall node list alpha")
    static final class ListAll extends NamespacedCommand {
        @Override
        void run(AdminClient api) {
            printList(
                    api.get(path("identities")).path("identities"),
                    List.of("IDENTITY", "STATE", "LAST RENEWAL", "CA", "ENROLLED WITH"),
                    identity -> List.of(
                            text(identity, "identity"),
                            text(identity, "state"),
                            time(identity, "renewed_at"),
                            text(identity, "ca_generation")
                                    + (identity.path("outdated").asBoolean() ? " (outdated)" : ""),
                            identity.hasNonNull("pod")
                                    ? "pod " + text(identity, "pod")
                                    : "token " + text(identity, "join_token_id")));
        }
    }

    /** A command that changes one identity. */
    abstract static class Change extends NamespacedCommand {
        @Parameters(
                index = "1",
                paramLabel = "IDENTITY",
                description = "A node id, node/ID, operator/NAME or reader/NAME.")
        private String identity = "";

        @Option(names = "--reason", paramLabel = "TEXT", description = "Reason for the audit log.")
        private String reason = DEFAULT_REASON;

        final String identity() {
            return identity.contains("/") ? identity : "node/" + identity;
        }

        final JsonNode send(AdminClient api, String method, String suffix) {
            String[] kindAndId = identity().split("/", 2);
            return api.send(method, path("identities", kindAndId[0], kindAndId[1]) + suffix, Map.of("reason", reason));
        }
    }

    @Command(
            name = "revoke",
            description = {
                "Revokes an identity and closes its connections.",
                "The identity can neither renew its credentials nor enroll again, until you run 'rollcall node forget'."
            },
            footer = {
                "  rollcall node revoke alpha 3 --reason 'disk stolen'",
                "  rollcall node revoke alpha operator/ana"
            })
    static final class Revoke extends Change {
        @Override
        void run(AdminClient api) {
            JsonNode revoked = send(api, "POST", "/revoke");
            output.print(Json.fields(revoked), identity() + " revoked");
            if (revoked.hasNonNull("revoked_join_token_id")) {
                output.note("Join token " + text(revoked, "revoked_join_token_id")
                        + " was revoked too, because the node could use it to enroll under another id.");
            }
        }
    }

    @Command(
            name = "forget",
            description = {
                "Deletes an identity, so that its id or name can be enrolled again.",
                "The identity's credentials stop working. If it was revoked, its id or name is no longer blocked."
            },
            footer = "  rollcall node forget alpha 3")
    static final class Forget extends Change {
        @Override
        void run(AdminClient api) {
            send(api, "DELETE", "");
            output.print(Map.of("identity", identity(), "forgotten", true), identity() + " forgotten");
        }
    }
}
