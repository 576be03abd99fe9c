package io.rollcall.admin;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import com.fasterxml.jackson.annotation.JsonView;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/** The health and the state of a namespace's cluster, and the requests that correct them. */
public final class ClusterTypes {
    private ClusterTypes() {}

    /**
     * @param health Unknown while this gateway's state is stale or its store is unwritable.
     * @param since When the oldest present fault began. Null unless the cluster is down or degraded.
     * @param mute Null unless the cluster is muted now.
     * @param expected The number of nodes that should be ready.
     * @param software What the members run, such as etcd, or an empty string.
     * @param run The name of the epoch's run, or null if it has none.
     */
    public record Cluster(
            @Schema(values = {"down", "degraded", "unknown", "forming", "healthy", "empty"})
            String health,

            @Nullable Instant since,
            @JsonView(AdminPort.class) @Nullable Mute mute,
            int expected,
            String software,
            long revision,
            long epoch,
            @Nullable String run,

            @Schema(values = {"open", "granted", "confirmed"})
            String bootstrap,

            @Schema(ref = "BootstrapPolicy") String bootstrapPolicy,
            long term,
            @Nullable Leader leader,
            @Nullable LeaderConflict conflict,
            NodeCounts nodes,
            List<Issue> issues) {}

    /** @param registryId Revisions are comparable only if they have the same registry id. */
    public record Status(
            String namespace,
            @JsonUnwrapped Cluster cluster,
            String registryId,
            @Schema(ref = "Duration") String gatewayUptime) {}

    public record Leader(int nodeId, String host, int port) {}

    /**
     * Two nodes were reported as the leader of one term. In term 0, both keep reporting themselves.
     *
     * @param leaderId The node that remains the recorded leader.
     */
    public record LeaderConflict(long term, int leaderId, int claimantId, int reportedBy) {}

    /** Counts the registered nodes, and the members with a disk that are missing. */
    public record NodeCounts(int total, int ready, int joining, int unready, int suspected, int failed, int offline) {
        /** @param counts the total and the count of each state, by the names of this record's fields */
        public static NodeCounts of(Map<String, Integer> counts) {
            ToIntFunction<String> count = name -> counts.getOrDefault(name, 0);
            return new NodeCounts(
                    count.applyAsInt("total"),
                    count.applyAsInt("ready"),
                    count.applyAsInt("joining"),
                    count.applyAsInt("unready"),
                    count.applyAsInt("suspected"),
                    count.applyAsInt("failed"),
                    count.applyAsInt("offline"));
        }
    }

    /**
     * @param cause The reason of the affected nodes, an alarm's type, leader_conflict, no_leader, refused,
     *     loopback_address, address_lost, duplicate_address, awaiting_readmission, restart_loop, flapping, clock_skew or
     *     store_unwritable.
     * @param remedy The next step, which destroys nothing.
     * @param lastResort What to do if the remedy cannot work, and what that destroys. May be empty.
     * @param nodes The ids of the first affected nodes.
     * @param message The first node's own text, or an empty string. Show it only as a quotation.
     */
    public record Issue(
            @Schema(values = {"problem", "warning"}) String severity,
            String cause,
            String summary,
            Instant since,
            String consequence,
            String remedy,
            String lastResort,
            @Schema(max = 3) List<Integer> nodes,
            String message) {}

    /** @param by The user or API token that muted the cluster. */
    public record Mute(String by, String reason, Instant until) {}

    /** @param duration How long the mute lasts, from 1s to 7d. */
    public record NewMute(
            @Schema(ref = "Duration") String duration,
            @Schema(min = 1, max = 200) String reason) implements Request {}

    /**
     * @param epoch The current epoch, so that a repeated request cannot reset the namespace twice.
     * @param force Whether to reset even though nodes are running.
     */
    public record ClusterReset(
            @Schema(min = 1) long epoch,
            boolean force,
            @Schema(min = 1, max = 200) String reason) implements Request {}

    /**
     * @param interval The time between two samples.
     * @param sampledAt The time of the last sample in each list.
     * @param ready The number of ready nodes at each sample.
     * @param failed The number of failed nodes at each sample.
     */
    public record History(
            @Schema(ref = "Duration") String interval,
            Instant sampledAt,
            List<LeaderSpan> leaders,
            List<Integer> joined,
            List<Integer> left,
            List<Integer> ready,
            List<Integer> failed) {}

    public record LeaderSpan(Instant since, @Nullable Integer nodeId, long term) {}
}
