package io.rollcall.server.admin.nodes;

import com.google.common.collect.Comparators;
import io.rollcall.server.admin.view.Heartbeats;
import io.rollcall.server.admin.view.NodeReport;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/**
 * A timeline of a node's heartbeats, up to the time at which its lease would expire without another heartbeat.
 *
 * <pre>
 *   /////| | | | | |       | | | |░░░░░░░░░░░░░┃
 *
 *   /   the time before recording began
 *   |   a heartbeat; a wide gap between two heartbeats is a pause
 *   ░   the lease that the last heartbeat renewed
 *   ┃   the expiry of that lease
 * </pre>
 *
 * <p>Positions are in thousandths of the timeline's length.
 *
 * @param recordingStart the position at which recording began
 * @param ticks the positions of the heartbeats
 * @param pauses the periods in which a heartbeat was overdue
 * @param now the position of the current time
 * @param lastTick the position of the last heartbeat
 * @param deadline the position of the lease expiry, one node timeout after the last heartbeat
 * @param window how far the timeline reaches into the past
 */
public record HeartbeatStrip(
        long recordingStart,
        List<Long> ticks,
        List<Pause> pauses,
        long now,
        long lastTick,
        long deadline,
        Duration window) {
    public static final int LENGTH = 1_000;

    /** How far the timeline reaches into the past, in heartbeat intervals. */
    private static final int INTERVALS = 40;

    /** A heartbeat counts as late if the time since the previous heartbeat exceeds this many heartbeat intervals. */
    private static final double LATE_FACTOR = 1.5;

    public record Pause(long from, long until) {}

    static HeartbeatStrip of(NodeReport node, Instant now) {
        Heartbeats heartbeats = node.heartbeats();
        Duration past = Comparators.max(node.heartbeatInterval().multipliedBy(INTERVALS), node.nodeTimeout());
        Instant lastSeen = now.minus(node.node().heartbeatAge());
        Instant from = now.minus(past);
        Line line = new Line(from, past.plus(node.nodeTimeout()));
        List<Long> ticks = new ArrayList<>();
        List<Pause> pauses = new ArrayList<>();
        Instant previous = heartbeats.since();
        for (Instant time : heartbeats.times()) {
            if (time.isAfter(from)) {
                ticks.add(line.at(time));
                if (isLate(previous, time, node.heartbeatInterval()) && previous.isAfter(heartbeats.since())) {
                    pauses.add(new Pause(line.at(previous), line.at(time)));
                }
            }
            previous = time;
        }
        return new HeartbeatStrip(
                line.at(heartbeats.since()),
                ticks,
                pauses,
                line.at(now),
                line.at(lastSeen),
                line.at(lastSeen.plus(node.nodeTimeout())),
                past);
    }

    private static boolean isLate(Instant previous, Instant time, Duration interval) {
        return Duration.between(previous, time).toMillis() > interval.toMillis() * LATE_FACTOR;
    }

    private record Line(Instant from, Duration length) {
        long at(Instant time) {
            long position = Duration.between(from, time).toMillis() * LENGTH / Math.max(1, length.toMillis());
            return Math.max(0, Math.min(LENGTH, position));
        }
    }
}
