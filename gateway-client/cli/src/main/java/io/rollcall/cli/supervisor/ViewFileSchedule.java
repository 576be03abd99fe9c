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
        boolean isUrgent = isServerStarting
                || view.epoch() != written.epoch()
                || !view.leaderId().equals(written.leaderId());
        return !view.revision().equals(written.revision()) && (isUrgent || uptime.compareTo(pauseEnd) >= 0);
    }

    void recordWrite(ClusterView view, Duration uptime) {
        written = view;
        pauseEnd = uptime.plus(PAUSE_PER_NODE.multipliedBy(view.nodes().size()));
    }
}
