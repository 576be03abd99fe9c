package io.rollcall.cli;

import com.fasterxml.jackson.databind.JsonNode;
import io.rollcall.protocol.JoinToken;
import io.rollcall.text.Durations;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The subcommands of {@code rollcall join-token}. */
@Command(
        name = "join-token",
        description = "Manages join tokens, with which nodes enroll.",
        subcommands = {JoinTokenCommand.Create.class, JoinTokenCommand.ListAll.class, JoinTokenCommand.Revoke.class},
        footer = "  rollcall join-token create alpha")
final class JoinTokenCommand {

    @Command(
            name = "create",
            description = {
                "Creates a join token, and prints only the token to standard output.",
                "By default, the token enrolls one node with the lowest free id from 1. If --node-id, --operator or"
                        + " --reader names an identity that is already enrolled, a machine that enrolls with the token"
                        + " replaces that identity's key. Use this after you reinstall a machine."
            },
            footer = {
                "  rollcall join-token create alpha",
                "  rollcall join-token create alpha --uses 20 --lifetime 1d",
                "  rollcall join-token create alpha --reader prometheus"
            })
    static final class Create extends NamespacedCommand {
        @Option(
                names = "--lifetime",
                paramLabel = "DURATION",
                converter = DurationConverter.JoinTokenLifetime.class,
                description = "How long the token can be used, 1s to 366d. Default: 1h.")
        private @Nullable Duration lifetime;

        @Option(
                names = "--uses",
                paramLabel = "N",
                description = "Number of nodes that can enroll, 1 to 10000. Default: 1.")
        private @Nullable Integer uses;

        @Option(names = "--node-id", paramLabel = "ID", description = "Enrolls this node.")
        private @Nullable Integer nodeId;

        @Option(
                names = "--node-ids",
                paramLabel = "FIRST-LAST",
                description = "Gives each node the lowest free id of this range.")
        private @Nullable String nodeIds;

        @Option(
                names = "--operator",
                paramLabel = "NAME",
                description = "Enrolls an operator, who can also evict nodes and reset the cluster.")
        private @Nullable String operator;

        @Option(
                names = "--reader",
                paramLabel = "NAME",
                description = "Enrolls a reader, who can only list and watch nodes.")
        private @Nullable String reader;

        @Option(
                names = "--ephemeral",
                description = "Removes each node once it is gone and its certificate has expired, and then reuses its"
                        + " id. Not for members with disks.")
        private boolean ephemeral;

        @Option(names = "--description", paramLabel = "TEXT", description = "Purpose of the token, shown in lists.")
        private @Nullable String description;

        @Override
        void run(AdminClient api) {
            if (Stream.of(nodeId, nodeIds, operator, reader)
                            .filter(Objects::nonNull)
                            .count()
                    > 1) {
                throw new IllegalArgumentException("give only one of --node-id, --node-ids, --operator and --reader");
            }
            Map<String, @Nullable Object> body = new LinkedHashMap<>();
            body.put("identity", identity());
            body.put("node_ids", nodeIds);
            body.put("max_uses", uses);
            body.put("lifetime", lifetime == null ? null : Durations.format(lifetime));
            body.put("ephemeral", ephemeral);
            body.put("description", description);
            body.values().removeIf(Objects::isNull);
            JsonNode token = api.send("POST", path("join-tokens"), body);
            output.print(Json.fields(token), text(token, "token"));
            explain(output, namespace, token);
        }

        private @Nullable String identity() {
            if (nodeId != null) {
                return "node/" + nodeId;
            }
            if (operator != null) {
                return "operator/" + operator;
            }
            return reader == null ? null : "reader/" + reader;
        }
    }

    @Command(
            name = "list",
            description = "Lists a namespace's join tokens without their secrets, newest first.",
            footer = "  rollcall join-token list alpha")
    static final class ListAll extends NamespacedCommand {
        @Override
        void run(AdminClient api) {
            printList(
                    api.get(path("join-tokens")).path("join_tokens"),
                    List.of("ID", "STATE", "ENROLLS", "USES", "LAST ENROLLED", "EXPIRES", "CREATED BY", "DESCRIPTION"),
                    token -> List.of(
                            text(token, "id"),
                            text(token, "state"),
                            subject(token),
                            text(token, "uses") + "/" + text(token, "max_uses"),
                            text(token, "last_enrolled"),
                            time(token, "expires_at"),
                            text(token, "created_by"),
                            text(token, "description")));
        }
    }

    @Command(
            name = "revoke",
            description = "Revokes a join token. The nodes that it has enrolled are not affected.",
            footer = "  rollcall join-token revoke alpha ID --reason 'posted in a chat'")
    static final class Revoke extends NamespacedCommand.Destructive {
        /**
         * The maximum length of a join token's ID. The user may pass either the ID or the whole token, and the length
         * tells them apart. A whole token always exceeds this length, because it contains the hash of a CA.
         */
        private static final int MAX_ID_LENGTH = 40;

        @Parameters(index = "1", paramLabel = "ID", description = "ID of the join token, or the whole token.")
        private String token = "";

        @Override
        void run(AdminClient api) {
            String id = token.length() <= MAX_ID_LENGTH
                    ? token
                    : JoinToken.parse(token)
                            .secret()
                            .orElseThrow(
                                    () -> new IllegalArgumentException(
                                            "the join token for pods has no secret to revoke; change the namespace's Kubernetes rule instead"))
                            .id();
            String path = path("join-tokens", id, "revoke");
            confirmation.require(
                    output,
                    "Revoke join token " + id + " of " + namespace + "?",
                    List.of(
                            "The token can no longer enroll a node, including an ephemeral one that restarts. This cannot be undone.",
                            "Enrolled identities keep their access unless you also revoke them."));
            api.send("POST", path, Map.of("reason", reason));
            output.print(Map.of("id", id, "revoked", true), "join token " + id + " revoked");
        }
    }

    /** Describes a new token on standard error. */
    static void explain(Output output, String namespace, JsonNode token) {
        int maxUses = token.path("max_uses").asInt();
        String subject = token.hasNonNull("identity")
                ? AdminCommand.text(token, "identity")
                : (maxUses == 1 ? "one node" : "up to " + maxUses + " nodes") + " (ids " + nodeIds(token) + ")";
        output.note("Join token " + AdminCommand.text(token, "id") + " enrolls " + subject + " in " + namespace
                + ", and expires at " + AdminCommand.time(token, "expires_at") + ".");
        output.note(
                "Keep it secret. It is not shown again. To use it, run: ROLLCALL_JOIN_TOKEN=JOIN-TOKEN rollcall enroll --credentials DIR");
    }

    private static String subject(JsonNode token) {
        return token.hasNonNull("identity") ? AdminCommand.text(token, "identity") : "nodes " + nodeIds(token);
    }

    private static String nodeIds(JsonNode token) {
        return AdminCommand.text(token, "node_ids").replace("-" + Integer.MAX_VALUE, " and up")
                + (token.path("ephemeral").asBoolean() ? ", ephemeral" : "");
    }
}
