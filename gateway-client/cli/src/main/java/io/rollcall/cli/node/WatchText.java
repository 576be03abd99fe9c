package io.rollcall.cli.node;

import io.rollcall.admin.ClusterTypes.LeaderConflict;
import io.rollcall.admin.NodeTypes.Node;
import io.rollcall.admin.NodeTypes.Registration;
import io.rollcall.cli.cluster.ClusterText;
import io.rollcall.cli.connection.ClusterJson;
import io.rollcall.cli.output.Formats;
import io.rollcall.client.ClusterView;
import java.util.Optional;
import java.util.OptionalInt;
import org.jspecify.annotations.Nullable;

/** Formats the lines of {@code rollcall node watch}, which are the same with either kind of credentials. */
final class WatchText {
    private WatchText() {}

    static String node(Node node) {
        return NodeText.name(node) + " " + node.state()
                + (NodeText.registration(node)
                                .filter(Registration::leaderEligible)
                                .isPresent()
                        ? ""
                        : " (ineligible)")
                + " at " + node.address()
                + (" " + String.join(",", NodeText.capabilities(node))).stripTrailing()
                + Formats.quotation(", and reports ", node.message());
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

    static String leader(OptionalInt id, long term, @Nullable LeaderConflict conflict) {
        return (id.isEmpty() ? "no leader" : "node " + id.getAsInt() + " is the leader")
                + (term == 0 ? "" : ", term " + term)
                + ClusterText.conflict(conflict)
                        .map(text -> "; conflict: " + text)
                        .orElse("");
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
