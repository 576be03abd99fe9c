package io.rollcall.cli;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.NullNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.rollcall.client.ClusterChange;
import io.rollcall.client.ClusterView;
import io.rollcall.client.Leadership;
import io.rollcall.client.Node;
import io.rollcall.client.Stats;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/** Converts the replies of the node port to the administration API's schema {@code Status}, and to parts of it. */
final class ClusterJson {

    private ClusterJson() {}

    static ObjectNode status(String namespace, ClusterView view, Stats stats) {
        Leadership leadership = new Leadership(
                view.leaderNode(), view.leader().term(), view.leader().conflict(), view.revision(), stats.age());
        ObjectNode json = leadership(namespace, leadership)
                .put("bootstrap", phase(view.bootstrap()))
                .put("bootstrap_policy", stats.bootstrapPolicy())
                .put("gateway_uptime", stats.uptime().toSeconds());
        List<String> statuses =
                view.allNodes().values().stream().map(Formats::status).toList();
        ObjectNode counts = json.putObject("nodes").put("total", statuses.size());
        for (String status : List.of("active", "suspected", "failed")) {
            counts.put(status, Collections.frequency(statuses, status));
        }
        return json;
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

    static JsonNode conflict(Optional<Leadership.Conflict> conflict) {
        return conflict.<JsonNode>map(it -> Json.object()
                        .put("term", it.term())
                        .put("leader_id", it.leaderId())
                        .put("claimant_id", it.claimantId())
                        .put("reported_by", it.reportedBy()))
                .orElse(NullNode.getInstance());
    }

    static String phase(ClusterChange.BootstrapState bootstrap) {
        if (bootstrap.confirmed()) {
            return "confirmed";
        }
        return bootstrap.nodeId().isPresent() ? "granted" : "open";
    }
}
