package io.rollcall.cli.supervisor;

import io.rollcall.client.ClusterView;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Decides when to rewrite the view file. The file lists every node, so the pause between two writes grows with the
 * cluster, which keeps the bytes per second constant. Not thread-safe.
 */
final class ViewFileSchedule {
    private static final Duration PAUSE_PER_NODE = Duration.ofMillis(5);

    private @Nullable ClusterView written;
    private Duration pauseEnd = Duration.ZERO;

    boolean isDue(ClusterView view, Duration uptime, boolean isServerStarting) {
        if (written == null) {
            return true;
        }
        if (view.revision().equals(written.revision())) {
            return false;
        }
        return uptime.compareTo(pauseEnd) >= 0
                || isServerStarting
                || view.epoch() != written.epoch()
                || !view.leaderId().equals(written.leaderId())
                || hasRemoval(written, view);
    }

    /** A revocation must not wait (W3), and a view does not distinguish it from other removals of a live node. */
    private static boolean hasRemoval(ClusterView before, ClusterView after) {
        return !after.allNodes().keySet().containsAll(before.nodes().keySet());
    }

    void recordWrite(ClusterView view, Duration uptime) {
        written = view;
        pauseEnd = uptime.plus(PAUSE_PER_NODE.multipliedBy(view.nodes().size()));
    }
}
