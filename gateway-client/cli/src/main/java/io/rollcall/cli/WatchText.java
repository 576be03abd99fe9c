package io.rollcall.cli;

import com.fasterxml.jackson.databind.JsonNode;
import io.rollcall.client.ClusterView;
import java.util.Optional;
import java.util.OptionalInt;

/** Formats the lines of {@code rollcall node watch}, which are the same with either kind of credentials. */
final class WatchText {
    private WatchText() {}

    static String node(JsonNode node) {
        return Formats.nodeName(node) + " " + node.path("state").asText()
                + (node.path("leader_eligible").asBoolean() ? "" : " (ineligible)") + " at "
                + node.path("address").asText()
                + (" " + String.join(",", Formats.capabilities(node))).stripTrailing()
                + Formats.quotation(node, ", and reports ");
    }

    static String removal(int id) {
        return "node " + id + " is no longer listed";
    }

    static String total(int liveNodes, long revision) {
        return liveNodes + " nodes at revision " + revision;
    }

    static String leader(ClusterView view) {
        return leader(view.leaderId(), view.term(), ClusterJson.conflict(view.conflict()));
    }

    static String leader(OptionalInt id, long term, JsonNode conflict) {
        return (id.isEmpty() ? "no leader" : "node " + id.getAsInt() + " is the leader")
                + (term == 0 ? "" : ", term " + term)
                + Formats.conflict(conflict).map(text -> "; conflict: " + text).orElse("");
    }

    static String bootstrap(ClusterView view) {
        return bootstrap(view.epoch(), view.run(), view.bootstrapNodeId(), view.bootstrapConfirmed());
    }

    static String bootstrap(long epoch, Optional<String> run, OptionalInt node, boolean isConfirmed) {
        String state = node.isPresent()
                ? (isConfirmed ? "bootstrapped by node " : "waiting to be bootstrapped by node ") + node.getAsInt()
                : isConfirmed ? "bootstrapped" : "not bootstrapped";
        return "epoch " + epoch + run.map(name -> " (run " + name + ")").orElse("") + ": " + state;
    }
}
