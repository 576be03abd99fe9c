package io.rollcall.cli;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.NullNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.rollcall.client.ClusterView;
import io.rollcall.client.GatewayClient;
import io.rollcall.client.LeaderConflict;
import io.rollcall.client.Leadership;
import io.rollcall.client.Node;
import io.rollcall.client.Stats;
import io.rollcall.client.internal.session.HealthCalls;
import io.rollcall.text.Durations;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Optional;

/**
 * Converts the responses of the gateway's gRPC API for nodes to JSON. The JSON follows the administration API's
 * {@code Status} schema, or a part of that schema.
 */
final class ClusterJson {

    private ClusterJson() {}

    /** Asks the gateway for the cluster's health, and returns the gRPC message {@code ClusterSummary} as JSON. */
    static ObjectNode summary(GatewayClient client) {
        return Json.object(HealthCalls.summary(client));
    }

    static ObjectNode status(String namespace, ClusterView view, Stats stats, ObjectNode summary) {
        ObjectNode json = cluster(namespace, view)
                .put("bootstrap_policy", stats.bootstrapPolicy())
                .put("gateway_uptime", Durations.format(stats.uptime().truncatedTo(ChronoUnit.SECONDS)));
        json.setAll(summary);
        return json.without("not_ready");
    }

    /**
     * Returns the JSON line that {@code rollcall node watch} prints for a view. It has the cluster's leader and epoch
     * as in {@link #status}, and the live nodes in the format of {@code rollcall node list}.
     */
    static ObjectNode view(String namespace, ClusterView view) {
        ObjectNode json = Json.object().put("event", "view").setAll(cluster(namespace, view));
        view.nodes().values().stream().map(node -> NodeJson.of(view, node)).forEach(json.putArray("nodes")::add);
        return json;
    }

    private static ObjectNode cluster(String namespace, ClusterView view) {
        Leadership leadership =
                new Leadership(view.leader(), view.term(), view.conflict(), view.revision(), Duration.ZERO);
        return leadership(namespace, leadership)
                .put("run", view.run().orElse(null))
                .put("bootstrap", phase(view));
    }

    static ObjectNode leadership(String namespace, Leadership leadership) {
        ObjectNode json = Json.object()
                .put("namespace", namespace)
                .put("revision", leadership.revision().number())
                .put("epoch", leadership.revision().epoch())
                .put("term", leadership.term());
        json.set("leader", leadership.leader().map(ClusterJson::leader).orElse(null));
        json.set("conflict", conflict(leadership.conflict()));
        return json.put("registry_id", leadership.revision().registryId());
    }

    private static JsonNode leader(Node node) {
        return Json.object().put("node_id", node.id()).put("host", node.host()).put("port", node.port());
    }

    static JsonNode conflict(Optional<LeaderConflict> conflict) {
        return conflict.<JsonNode>map(it -> Json.object()
                        .put("term", it.term())
                        .put("leader_id", it.leaderId())
                        .put("claimant_id", it.claimantId())
                        .put("reported_by", it.reportedBy()))
                .orElse(NullNode.getInstance());
    }

    private static String phase(ClusterView view) {
        if (view.bootstrapConfirmed()) {
            return "confirmed";
        }
        return view.bootstrapNodeId().isPresent() ? "granted" : "open";
    }
}
