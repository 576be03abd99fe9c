package io.rollcall.cli.jointoken;

import io.rollcall.admin.JoinTokenTypes;
import io.rollcall.admin.JoinTokenTypes.CreatedJoinToken;
import io.rollcall.admin.JoinTokenTypes.JoinTokenList;
import io.rollcall.admin.JoinTokenTypes.NewJoinToken;
import io.rollcall.admin.Request;
import io.rollcall.cli.connection.AdminClient;
import io.rollcall.cli.connection.NamespacedCommand;
import io.rollcall.cli.connection.Reply;
import io.rollcall.cli.option.DurationConverter;
import io.rollcall.cli.output.Formats;
import io.rollcall.cli.output.Output;
import io.rollcall.protocol.JoinToken;
import io.rollcall.text.Durations;
import java.time.Duration;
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
public final class JoinTokenCommand {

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
        protected void run(AdminClient api) {
            if (Stream.of(nodeId, nodeIds, operator, reader)
                            .filter(Objects::nonNull)
                            .count()
                    > 1) {
                throw new IllegalArgumentException("give only one of --node-id, --node-ids, --operator and --reader");
            }
            NewJoinToken request = new NewJoinToken(
                    identity(),
                    nodeIds,
                    uses,
                    lifetime == null ? null : Durations.format(lifetime),
                    ephemeral,
                    description);
            Reply<CreatedJoinToken> token = api.send("POST", path("join-tokens"), request, CreatedJoinToken.class);
            output.print(token, token.value().token());
            explain(output, namespace, token.value().details());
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
        protected void run(AdminClient api) {
            printList(
                    api.get(path("join-tokens"), JoinTokenList.class)
                            .items("join_tokens", JoinTokenTypes.JoinToken.class),
                    List.of("ID", "STATE", "ENROLLS", "USES", "LAST ENROLLED", "EXPIRES", "CREATED BY", "DESCRIPTION"),
                    token -> List.of(
                            token.id(),
                            token.state(),
                            token.identity() != null ? token.identity() : "nodes " + nodeIds(token),
                            token.uses() + "/" + token.maxUses(),
                            Formats.text(token.lastEnrolled()),
                            Formats.time(token.expiresAt()),
                            token.createdBy(),
                            token.description()));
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
        protected void run(AdminClient api) {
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
            api.send("POST", path, new Request.Reason(reason));
            output.print(Map.of("id", id, "revoked", true), "join token " + id + " revoked");
        }
    }

    /** Describes a new token on standard error. */
    public static void explain(Output output, String namespace, JoinTokenTypes.JoinToken token) {
        String subject = token.identity() != null
                ? token.identity()
                : (token.maxUses() == 1 ? "one node" : "up to " + token.maxUses() + " nodes") + " (ids "
                        + nodeIds(token) + ")";
        output.note("Join token " + token.id() + " enrolls " + subject + " in " + namespace + ", and expires at "
                + Formats.time(token.expiresAt()) + ".");
        output.note(
                "Keep it secret. It is not shown again. To use it, run: ROLLCALL_JOIN_TOKEN=JOIN-TOKEN rollcall enroll --credentials DIR");
    }

    private static String nodeIds(JoinTokenTypes.JoinToken token) {
        return Formats.text(token.nodeIds()).replace("-" + Integer.MAX_VALUE, " and up")
                + (token.ephemeral() ? ", ephemeral" : "");
    }
}
