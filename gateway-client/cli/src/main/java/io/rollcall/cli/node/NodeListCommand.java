package io.rollcall.cli.node;

import io.rollcall.admin.ClusterTypes.Cluster;
import io.rollcall.admin.ClusterTypes.Status;
import io.rollcall.admin.NodeTypes.Node;
import io.rollcall.admin.NodeTypes.NodeList;
import io.rollcall.cli.cluster.ClusterText;
import io.rollcall.cli.connection.AdminClient;
import io.rollcall.cli.connection.ClusterJson;
import io.rollcall.cli.connection.EitherPortCommand;
import io.rollcall.cli.connection.NodeJson;
import io.rollcall.cli.connection.Reply;
import io.rollcall.cli.output.Formats;
import io.rollcall.client.ClusterView;
import io.rollcall.client.GatewayClient;
import io.rollcall.client.Stats;
import io.rollcall.protocol.NodeState;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        name = "list",
        description = {
            "Lists a namespace's nodes.",
            "If a node is not ready, the column REASON shows why, with the node's own words in quotes. With admin.json, the list also has"
                    + " names, credentials, all enrolled nodes, operators and readers."
        },
        footer = {
            "  rollcall node list alpha --state offline --search gpu",
            "  rollcall node list --credentials node --format '{node_id}={address}'"
        })
final class NodeListCommand extends EitherPortCommand.OnCluster {

    private static final List<String> NODE_STATES =
            Stream.of(NodeState.values()).map(NodeState::label).toList();

    @Option(
            names = "--state",
            paramLabel = "STATE",
            completionCandidates = States.class,
            description =
                    "Lists only nodes that are ready, joining, unready, suspected, failed or offline. With admin.json, also ephemeral, outdated, expired or revoked.")
    private String state = "";

    @Option(
            names = "--search",
            paramLabel = "TEXT",
            description = "The start of an ID, or part of a name, address, capability or metadata entry.")
    private String search = "";

    @Option(
            names = "--capability",
            paramLabel = "NAME",
            split = ",",
            description = "Lists only nodes that have all of these capabilities.")
    private List<String> capabilities = new ArrayList<>();

    @Option(
            names = "--metadata",
            description = "Adds a column with each node's metadata, except for Rollcall's own keys.")
    private boolean showsMetadata;

    @Option(
            names = "--format",
            paramLabel = "TEMPLATE",
            description =
                    "Prints each node with this template. The placeholders are {node_id}, {host}, {port}, {address},"
                            + " {state} and {metadata.KEY}. Skips the nodes that lack a value and, without --state, those that hold no lease.")
    private @Nullable String format;

    private @Nullable NodeFormat template;

    @Override
    public Integer call() throws Exception {
        if (format != null && output.isJson()) {
            throw new IllegalArgumentException("--format and --json are mutually exclusive");
        }
        template = format == null ? null : new NodeFormat(format);
        return super.call();
    }

    @Override
    protected void run(AdminClient api) {
        String query = "?state=" + URLEncoder.encode(state, StandardCharsets.UTF_8) + "&text="
                + URLEncoder.encode(search, StandardCharsets.UTF_8);
        Cluster cluster = api.get(path("status"), Status.class).value().cluster();
        print(api.get(path("nodes") + query, NodeList.class).items("nodes", Node.class).stream(), cluster, api.age());
    }

    @Override
    protected void run(GatewayClient client) throws InterruptedException {
        if (!state.isEmpty() && !NODE_STATES.contains(state)) {
            throw new IllegalArgumentException("--state: " + state + " (expected: one of " + NODE_STATES
                    + "; the other states require NAMESPACE and admin.json)");
        }
        Stats stats = stats(client);
        ClusterView view = snapshot(client);
        ClusterJson.Summary summary = ClusterJson.summary(client);
        Stream<Reply<Node>> nodes = NodeJson.all(view, summary).stream()
                .filter(node -> state.isEmpty() || state.equals(node.state()))
                .filter(this::matchesSearch)
                .map(node -> new Reply<>(node, Node.class));
        print(
                nodes,
                ClusterJson.status(client.namespace(), view, stats, summary).cluster(),
                stats.age());
    }

    /** Applies {@code --search} with the same rules as the administration API's parameter {@code text}. */
    private boolean matchesSearch(Node node) {
        String text = search.strip();
        List<String> details = new ArrayList<>(NodeText.capabilities(node));
        details.add(Formats.text(node.address()));
        NodeText.metadata(node).forEach((key, value) -> details.add(key + "=" + value));
        return Formats.text(node.nodeId()).startsWith(text)
                || text.equals(node.identity())
                || details.stream().anyMatch(it -> it.toLowerCase(Locale.ROOT).contains(text.toLowerCase(Locale.ROOT)));
    }

    private void print(Stream<Reply<Node>> found, Cluster cluster, Duration age) {
        Stream<Reply<Node>> nodes = found.filter(node ->
                capabilities.isEmpty() || NodeText.capabilities(node.value()).containsAll(capabilities));
        if (output.isJson()) {
            nodes.forEach(node -> output.json(Formats.withAge(node, age)));
        } else if (template != null) {
            // A --format template usually produces a peer list or a hosts file, so omit the nodes that hold no lease,
            // unless --state selects them.
            nodes.map(Reply::value)
                    .filter(node -> !state.isEmpty() || NodeText.holdsLease(node))
                    .map(template::line)
                    .forEach(line -> line.ifPresent(output::formatted));
        } else {
            NodeTable.print(
                    output,
                    nodes.map(Reply::value).toList(),
                    namespace().isPresent(),
                    showsMetadata ? NodeTable.Form.WITH_METADATA : NodeTable.Form.FULL);
            ClusterText.conflict(cluster.conflict()).ifPresent(conflict -> output.note("conflict: " + conflict));
            if (cluster.since() != null) {
                output.note("The cluster is " + cluster.health()
                        + ". 'rollcall status' with the same namespace or credentials shows the next step.");
            }
        }
    }

    static final class States implements Iterable<String> {
        @Override
        public Iterator<String> iterator() {
            return Stream.concat(NODE_STATES.stream(), Stream.of("ephemeral", "outdated", "expired", "revoked"))
                    .iterator();
        }
    }
}
