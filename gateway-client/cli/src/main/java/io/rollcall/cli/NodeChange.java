package io.rollcall.cli;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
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
        JsonNode preview = api.preview(path, Map.of("nodes", nodes, "reason", reason, "dry_run", true));
        confirmation.require(
                output,
                preview.path("question").asText(),
                preview.path("consequences").valueStream().map(JsonNode::asText).toList());
        Map<String, Object> request = new HashMap<>(Map.of("nodes", nodes, "reason", reason));
        if (confirmation.isInteractive()) {
            request.put("version", preview.path("version"));
        }
        api.send("POST", path, request).path("nodes").forEach(node -> print(output, node, outcome));
    }

    static void print(Output output, JsonNode node, String outcome) {
        output.print(Json.fields(node), node.path("identity").asText() + " " + outcome);
        if (node.hasNonNull("revoked_join_token_id")) {
            output.note("Join token " + node.path("revoked_join_token_id").asText()
                    + " was revoked too, because the node could use it to enroll under another id.");
        }
    }
}
