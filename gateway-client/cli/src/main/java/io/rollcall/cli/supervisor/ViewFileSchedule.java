package io.rollcall.cli.supervisor;

import io.rollcall.client.ClusterView;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Decides when to rewrite {@code rollcall-view.json}. The file lists every node, so a large cluster would cause many
 * large writes. The pause between two writes therefore grows with the number of nodes. Not thread-safe.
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

    /**
     * Returns whether a live node has disappeared from the view. If that node was revoked, the server must learn of the
     * removal at once (W3). A view does not show why a node is gone, so every removal causes an immediate rewrite of
     * the file.
     */
    private static boolean hasRemoval(ClusterView before, ClusterView after) {
        return !after.allNodes().keySet().containsAll(before.nodes().keySet());
    }

    void recordWrite(ClusterView view, Duration uptime) {
        written = view;
        pauseEnd = uptime.plus(PAUSE_PER_NODE.multipliedBy(view.nodes().size()));
    }
}
