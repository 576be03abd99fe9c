package io.rollcall.cli.node;

import io.rollcall.admin.NodeTypes.ChangedNode;
import io.rollcall.admin.NodeTypes.ChangedNodes;
import io.rollcall.admin.NodeTypes.NodeSelection;
import io.rollcall.cli.connection.AdminClient;
import io.rollcall.cli.connection.NamespacedCommand;
import io.rollcall.cli.connection.Reply;
import io.rollcall.cli.output.Confirmation;
import io.rollcall.cli.output.Output;
import java.util.List;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options and the API requests that {@code node evict}, {@code node revoke} and {@code node remove} share. */
final class NodeChange {

    @Option(names = "--reason", paramLabel = "TEXT", description = "Reason for the audit log.")
    private String reason = NamespacedCommand.DEFAULT_REASON;

    @Mixin
    Confirmation confirmation = new Confirmation();

    /**
     * Changes the nodes in three steps: a dry run returns the consequences, the user confirms them, and the real
     * request follows.
     *
     * @param outcome the word that is printed after each changed node, such as "revoked"
     */
    void send(AdminClient api, Output output, String path, List<String> nodes, String outcome) {
        ChangedNodes preview = api.preview(path, new NodeSelection(nodes, reason, true, null), ChangedNodes.class);
        confirmation.require(output, preview.question(), preview.consequences());
        NodeSelection request =
                new NodeSelection(nodes, reason, false, confirmation.isInteractive() ? preview.version() : null);
        api.send("POST", path, request, ChangedNodes.class)
                .items("nodes", ChangedNode.class)
                .forEach(node -> print(output, node, outcome));
    }

    static void print(Output output, Reply<ChangedNode> node, String outcome) {
        output.print(node, node.value().identity() + " " + outcome);
        if (node.value().revokedJoinTokenId() != null) {
            output.note("Join token " + node.value().revokedJoinTokenId()
                    + " was revoked too, because the node could use it to enroll under another id.");
        }
    }
}
