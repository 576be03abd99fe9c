package io.rollcall.cli.connection;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.rollcall.admin.ClusterTypes.Cluster;
import io.rollcall.admin.ClusterTypes.Issue;
import io.rollcall.admin.ClusterTypes.Leader;
import io.rollcall.admin.ClusterTypes.LeaderConflict;
import io.rollcall.admin.ClusterTypes.NodeCounts;
import io.rollcall.admin.ClusterTypes.Status;
import io.rollcall.cli.output.Json;
import io.rollcall.client.ClusterView;
import io.rollcall.client.GatewayClient;
import io.rollcall.client.Leadership;
import io.rollcall.client.Node;
import io.rollcall.client.Stats;
import io.rollcall.client.internal.session.HealthCalls;
import io.rollcall.text.Durations;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Builds the administration API's records of a cluster from the replies of the node port. */
public final class ClusterJson {

    private ClusterJson() {}

    /** The gRPC message {@code ClusterSummary}. */
    public record Summary(
            String health,
            @Nullable Instant since,
            int expected,
            String software,
            NodeCounts nodes,
            List<NodeSummary> notReady,
            List<Issue> issues) {}

    /** The gRPC message {@code NodeSummary}. */
    record NodeSummary(
            int nodeId,
            String state,
            String reason,
            @Nullable Instant since,
            String address,
            String message) {}

    /** The fields of a {@link Status} that {@code rollcall cluster leader} prints. */
    public record LeaderState(
            String namespace,
            long revision,
            long epoch,
            long term,
            @Nullable Leader leader,
            @Nullable LeaderConflict conflict,
            String registryId) {}

    /** The fields of a {@link Status} that {@code rollcall node watch} prints. */
    public record WatchedState(
            @JsonUnwrapped LeaderState leadership, @Nullable String run, String bootstrap) {
        /** Returns the JSON line for a view with these live nodes. */
        public JsonNode withNodes(Stream<?> nodes) {
            ObjectNode json = Json.object().put("event", "view").setAll(Json.object(this));
            // These two fields can change without a new revision, so a watch does not report them.
            nodes.map(node -> Json.object(node).remove(List.of("reason", "since")))
                    .forEach(json.putArray("nodes")::add);
            return json;
        }
    }

    /** Asks the gateway for the cluster's health. */
    public static Summary summary(GatewayClient client) {
        return Json.bind(HealthCalls.summary(client), Summary.class);
    }

    public static Status status(String namespace, ClusterView view, Stats stats, Summary summary) {
        Cluster cluster = new Cluster(
                summary.health(),
                summary.since(),
                null,
                summary.expected(),
                summary.software(),
                view.revision().number(),
                view.revision().epoch(),
                view.run().orElse(null),
                phase(view),
                stats.bootstrapPolicy(),
                view.term(),
                view.leader().map(ClusterJson::leader).orElse(null),
                conflict(view.conflict()),
                summary.nodes(),
                summary.issues());
        String uptime = Durations.format(stats.uptime().truncatedTo(ChronoUnit.SECONDS));
        return new Status(namespace, cluster, view.revision().registryId(), uptime);
    }

    /** Returns the JSON line that {@code rollcall node watch} prints for a view. */
    public static JsonNode view(String namespace, ClusterView view) {
        Leadership leadership =
                new Leadership(view.leader(), view.term(), view.conflict(), view.revision(), Duration.ZERO);
        return new WatchedState(leadership(namespace, leadership), view.run().orElse(null), phase(view))
                .withNodes(view.nodes().values().stream().map(node -> NodeJson.of(view, node)));
    }

    public static LeaderState leadership(String namespace, Leadership leadership) {
        return new LeaderState(
                namespace,
                leadership.revision().number(),
                leadership.revision().epoch(),
                leadership.term(),
                leadership.leader().map(ClusterJson::leader).orElse(null),
                conflict(leadership.conflict()),
                leadership.revision().registryId());
    }

    private static Leader leader(Node node) {
        return new Leader(node.id(), node.host(), node.port());
    }

    public static @Nullable LeaderConflict conflict(Optional<io.rollcall.client.LeaderConflict> conflict) {
        return conflict.map(it -> new LeaderConflict(it.term(), it.leaderId(), it.claimantId(), it.reportedBy()))
                .orElse(null);
    }

    private static String phase(ClusterView view) {
        if (view.bootstrapConfirmed()) {
            return "confirmed";
        }
        return view.bootstrapNodeId().isPresent() ? "granted" : "open";
    }
}
