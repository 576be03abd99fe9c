package io.rollcall.cli.node;

import io.rollcall.cli.connection.AdminClient;
import io.rollcall.cli.connection.NamespacedCommand;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** The subcommands of {@code rollcall node}. */
@Command(
        name = "node",
        description = "Lists, watches, evicts, revokes and removes nodes.",
        subcommands = {
            NodeListCommand.class,
            WatchCommand.class,
            EvictCommand.class,
            NodeCommand.Revoke.class,
            NodeCommand.Remove.class
        },
        footer = "  rollcall node list alpha")
public final class NodeCommand {

    /** A command that changes a selection of nodes. */
    abstract static class Change extends NamespacedCommand {

        @Parameters(
                index = "1..*",
                arity = "1..*",
                paramLabel = "NODE",
                description = "Up to 100 of: a node id, node/ID, operator/NAME or reader/NAME.")
        List<String> nodes = List.of();

        @Mixin
        NodeChange change = new NodeChange();
    }

    @Command(
            name = "remove",
            description = {
                "Deletes the credentials of stopped nodes, and frees their IDs, even revoked ones.",
                "Refuses a node that holds a lease, so stop or revoke it first. The machine of a member with a disk could return with its old data, so revoke such a member instead.",
                "A failed node with an external CA is only dropped from the list."
            },
            footer = "  rollcall node remove alpha 3 4 5")
    static final class Remove extends Change {

        @Override
        protected void run(AdminClient api) {
            change.send(api, output, path("remove-nodes"), nodes, "removed");
        }
    }

    @Command(
            name = "revoke",
            description = {
                "Locks out nodes, which stops running members.",
                "To retire a member, also delete it from the cluster's own membership, or it can still count toward the quorum.",
                "An enrolled node's id stays blocked until you run 'rollcall node remove'.",
                "With an external CA, only the certificates that the node is using at this gateway are blocked."
            },
            footer = {
                "  rollcall node revoke alpha 3 --reason 'disk stolen'",
                "  rollcall node revoke alpha operator/ana"
            })
    static final class Revoke extends Change {

        @Override
        protected void run(AdminClient api) {
            change.send(api, output, path("revoke-nodes"), nodes, "revoked");
        }
    }
}
