package io.rollcall.cli.cluster;

import io.rollcall.admin.ClusterTypes.Cluster;
import io.rollcall.admin.ClusterTypes.LeaderConflict;
import io.rollcall.admin.ClusterTypes.Mute;
import io.rollcall.cli.output.Formats;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Describes parts of a cluster's state in words. */
public final class ClusterText {
    private ClusterText() {}

    /** Returns a text such as "2 of 3". */
    public static String readyCount(Cluster cluster) {
        return cluster.nodes().ready() + " of " + cluster.expected();
    }

    /** Returns the leader's node ID, or a hyphen if there is no leader. */
    public static String leaderId(Cluster cluster) {
        return cluster.leader() == null
                ? "-"
                : Integer.toString(cluster.leader().nodeId());
    }

    /** Returns a text such as "muted by anna until 2026-11-23T14:00:00Z: kernel upgrade". */
    public static String mute(Mute mute) {
        return "muted by " + mute.by() + " until " + Formats.time(mute.until()) + ": " + mute.reason();
    }

    /** Describes a conflict between leader reports, if there is one. */
    public static Optional<String> conflict(@Nullable LeaderConflict conflict) {
        return Optional.ofNullable(conflict)
                .map(it -> it.term() == 0
                        ? "nodes " + it.leaderId() + " and " + it.claimantId()
                                + " both keep reporting themselves as the leader; the cluster has probably split"
                        : "node " + it.reportedBy() + " reported node " + it.claimantId() + " as the leader of term "
                                + it.term() + ", but the recorded leader is node " + it.leaderId());
    }
}
