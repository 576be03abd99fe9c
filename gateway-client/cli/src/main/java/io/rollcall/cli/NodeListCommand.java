package io.rollcall.cli;

import com.fasterxml.jackson.databind.JsonNode;
import io.rollcall.client.ClusterView;
import io.rollcall.client.GatewayClient;
import io.rollcall.client.Node;
import io.rollcall.client.Stats;
import io.rollcall.text.Consequences;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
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
            "If a node is not ready, the column PROGRESS shows what it waits for. With admin.json, the list also has"
                    + " names, credentials, offline nodes, operators and readers."
        },
        footer = {
            "  rollcall node list alpha --state offline --search gpu",
            "  rollcall node list --credentials node --format '{node_id}={address}'"
        })
final class NodeListCommand extends EitherPortCommand.OnCluster {

    private static final List<String> REGISTERED_STATES = List.of("active", "suspected", "failed");

    @Option(
            names = "--state",
            paramLabel = "STATE",
            description =
                    "Lists only nodes that are active, suspected or failed. With admin.json, also offline, ephemeral, outdated, expired or revoked.")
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
            names = "--format",
            paramLabel = "TEMPLATE",
            description =
                    "Prints each node with this template. The placeholders are {node_id}, {host}, {port}, {address},"
                            + " {status} and {metadata.KEY}. Skips the nodes that lack a value and, without --state, those that hold no lease.")
    private @Nullable String format;

    private @Nullable NodeFormat template;

    @Override
    public Integer call() throws InterruptedException {
        if (format != null && output.isJson()) {
            throw new IllegalArgumentException("--format and --json are mutually exclusive");
        }
        template = format == null ? null : new NodeFormat(format);
        return super.call();
    }

    @Override
    void run(AdminClient api) {
        String query = "?state=" + URLEncoder.encode(state, StandardCharsets.UTF_8) + "&text="
                + URLEncoder.encode(search, StandardCharsets.UTF_8);
        JsonNode status = api.get(path("status"));
        JsonNode nodes = api.get(path("nodes") + query).path("nodes");
        print(nodes.valueStream(), status, api.age());
    }

    @Override
    void run(GatewayClient client) throws InterruptedException {
        if (!state.isEmpty() && !REGISTERED_STATES.contains(state)) {
            throw new IllegalArgumentException("--state: " + state + " (expected: one of " + REGISTERED_STATES
                    + "; the other states require NAMESPACE and admin.json)");
        }
        Stats stats = stats(client);
        ClusterView view = snapshot(client);
        Stream<JsonNode> nodes = view.allNodes().values().stream()
                .filter(node -> state.isEmpty() || state.equals(Formats.status(node)))
                .filter(this::matchesSearch)
                .map(new NodeJson(view)::of);
        print(nodes, ClusterJson.status(client.namespace(), view, stats), stats.age());
    }

    /** Follows the rules of the API's parameter {@code text}. */
    private boolean matchesSearch(Node node) {
        String text = search.strip();
        List<String> details = new ArrayList<>(node.capabilities());
        details.add(node.address());
        node.metadata().forEach((key, value) -> details.add(key + "=" + value));
        return Integer.toString(node.id()).startsWith(text)
                || text.equals("node/" + node.id())
                || details.stream().anyMatch(it -> it.toLowerCase(Locale.ROOT).contains(text.toLowerCase(Locale.ROOT)));
    }

    private void print(Stream<JsonNode> found, JsonNode status, Duration age) {
        List<JsonNode> nodes = found.filter(node -> Formats.capabilities(node).containsAll(capabilities))
                .toList();
        if (output.isJson()) {
            nodes.forEach(node -> output.json(Formats.withAge(node, age)));
        } else if (template != null) {
            // Templates produce peer lists and hosts files, which must not contain dead nodes.
            nodes.stream()
                    .filter(node -> !state.isEmpty() || Formats.holdsLease(node))
                    .map(template::line)
                    .forEach(line -> line.ifPresent(output::formatted));
        } else {
            NodeTable.print(output, nodes, namespace().isPresent());
            Formats.conflict(status.path("conflict")).ifPresent(conflict -> output.note("conflict: " + conflict));
            if (nodes.stream()
                    .anyMatch(node -> node.at("/waiting/reason").asText().equals(NodeJson.NO_READY_MEMBER))) {
                output.note("No ready member is left. " + remedy(status));
            }
        }
    }

    /** Never advises a reset, because only the gateway knows whether members have disks. */
    private static String remedy(JsonNode status) {
        return text(status, "bootstrap_policy").equals("once")
                ? "First " + Consequences.INSTEAD_OF_A_RESET
                        + ". If the cluster keeps its state only in memory, set its bootstrap policy to when-empty."
                        + " The console lists any further options."
                : "A waiting node creates a new cluster, unless the members have disks or are still running."
                        + " Its log states the time left, and how to end the wait.";
    }
}
