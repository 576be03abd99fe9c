package io.rollcall.cli.node;

import io.rollcall.admin.NodeTypes.ChangedNode;
import io.rollcall.cli.connection.AdminClient;
import io.rollcall.cli.connection.EitherPortCommand;
import io.rollcall.cli.connection.Reply;
import io.rollcall.cli.output.AdminException;
import io.rollcall.cli.output.ExitCode;
import io.rollcall.client.ClusterView;
import io.rollcall.client.GatewayClient;
import io.rollcall.client.Node;
import io.rollcall.protocol.SupervisorStatus;
import io.rollcall.text.ActionWarnings;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

@Command(
        name = "evict",
        customSynopsis = "rollcall node evict [OPTIONS] [NAMESPACE] NODE...",
        description = {
            "Ends the sessions of nodes, which stops running members.",
            "An evicted node keeps its credentials, and registers again when it is restarted. With --credentials, an"
                    + " operator can evict any node, and a node only itself."
        },
        footer = {"  rollcall node evict alpha 7", "  rollcall node evict 7 --credentials operator --yes"})
final class EvictCommand extends EitherPortCommand {

    private static final Pattern NODE = Pattern.compile("(?:node/)?(\\d{1,10})");

    @Parameters(
            arity = "1..*",
            paramLabel = "NODE",
            description =
                    "Node IDs. If a NAMESPACE precedes them, the command uses admin.json instead of --credentials.")
    private List<String> arguments = new ArrayList<>();

    @Mixin
    private NodeChange change = new NodeChange();

    /**
     * Returns the first argument if it names a namespace. If the first of several arguments is a number such as "7", it
     * could be either a node ID or a namespace's name. The first of these rules that applies decides:
     *
     * <ol>
     * <li>With an option for the node port, such as {@code --credentials}, the number is a node ID.
     * <li>With {@code --admin}, or without any credentials for the node port, it is a namespace.
     * <li>Otherwise, the credentials come only from the environment, and the command is refused as ambiguous.
     * </ol>
     */
    @Override
    protected Optional<String> namespace() {
        String first = arguments.getFirst();
        if (!NODE.matcher(first).matches()) {
            return Optional.of(first);
        }
        if (arguments.size() == 1
                || first.startsWith("node/")
                || nodePortOption().isPresent()) {
            return Optional.empty();
        }
        if (gateway.hasCredentials() && !isGiven("--admin")) {
            throw new IllegalArgumentException(first + " can be a node or a namespace; write node/" + first
                    + " for the node, or pass --admin for the namespace");
        }
        return Optional.of(first);
    }

    @Override
    protected void run(AdminClient api) {
        if (arguments.size() == 1) {
            throw new IllegalArgumentException("missing NODE; give the IDs of the nodes after the namespace");
        }
        change.send(api, output, path("evict-nodes"), arguments.subList(1, arguments.size()), "evicted");
    }

    @Override
    protected void run(GatewayClient client) throws InterruptedException {
        if (isGiven("--reason")) {
            throw new IllegalArgumentException(
                    "--reason requires NAMESPACE, because the node port records no reason for an eviction");
        }
        stats(client);
        ClusterView view = snapshot(client);
        List<Node> nodes = select(client, view);
        String subject = nodes.size() == 1 ? "node/" + nodes.getFirst().id() : nodes.size() + " nodes";
        change.confirmation.require(
                output, "Evict " + subject + " of " + client.namespace() + "?", consequences(nodes, view));
        if (change.confirmation.isInteractive()
                && !sessions(select(client, snapshot(client))).equals(sessions(nodes))) {
            throw new AdminException(
                    ExitCode.REFUSED,
                    "conflict",
                    "nothing was changed: a node has restarted in the meantime; check it, and try again");
        }
        for (Node node : nodes) {
            if (!client.evict(node.id())) {
                throw notRegistered(client, node.id());
            }
            NodeChange.print(
                    output, new Reply<>(new ChangedNode("node/" + node.id(), null), ChangedNode.class), "evicted");
        }
    }

    private List<Node> select(GatewayClient client, ClusterView view) {
        return arguments.stream()
                .map(EvictCommand::nodeId)
                .distinct()
                .map(id -> Optional.ofNullable(view.allNodes().get(id)).orElseThrow(() -> notRegistered(client, id)))
                .toList();
    }

    private static int nodeId(String argument) {
        Matcher node = NODE.matcher(argument);
        if (!node.matches() || Long.parseLong(node.group(1)) > Integer.MAX_VALUE) {
            throw new IllegalArgumentException("'" + argument + "' is not a node ID");
        }
        return Integer.parseInt(node.group(1));
    }

    private static List<Long> sessions(List<Node> nodes) {
        return nodes.stream().map(Node::incarnation).toList();
    }

    private static List<String> consequences(List<Node> nodes, ClusterView view) {
        List<ActionWarnings.RunningNode> running = nodes.stream()
                .filter(Node::isLive)
                .map(node -> new ActionWarnings.RunningNode(
                        "node/" + node.id(),
                        view.leader().equals(Optional.of(node)),
                        node.metadata().containsKey(SupervisorStatus.ROLE_KEY)))
                .toList();
        return Stream.concat(ActionWarnings.ofStopping(running).stream(), Stream.of(ActionWarnings.OF_EVICTION))
                .toList();
    }

    private static AdminException notRegistered(GatewayClient client, int id) {
        return new AdminException(
                ExitCode.NOT_FOUND, "node/" + id + " is not registered in " + client.namespace() + ".");
    }
}
