package io.rollcall.server.admin.api;

import io.rollcall.server.admin.view.NamespaceHistory;
import io.rollcall.server.admin.view.NamespaceHistory.LeaderSpan;
import io.rollcall.server.admin.view.Samples;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The history of a namespace over the last hour.
 *
 * @param interval the time between two samples, in seconds
 * @param sampledAt the time of the last sample in each list
 * @param heartbeats the number of heartbeats accepted in each interval
 * @param heartbeatAge the 99th percentile of the nodes' heartbeat ages (the time since the last heartbeat), in seconds.
 *     Failed nodes are excluded. A sample is null if there was no node to measure.
 * @param joined the number of nodes that joined in each interval
 * @param left the number of nodes that left in each interval
 */
record HistoryJson(
        double interval,
        Instant sampledAt,
        List<Leader> leaders,
        List<Integer> heartbeats,
        List<@Nullable Double> heartbeatAge,
        List<Integer> active,
        List<Integer> suspected,
        List<Integer> failed,
        List<Integer> joined,
        List<Integer> left) {

    static HistoryJson of(NamespaceHistory history, Duration interval) {
        return new HistoryJson(
                interval.toMillis() / 1_000.0,
                history.sampledAt(),
                history.leaders().stream().map(Leader::of).toList(),
                list(history.heartbeats()),
                seconds(history.heartbeatAgeMillis()),
                list(history.active()),
                list(history.suspected()),
                list(history.failed()),
                list(history.joined()),
                list(history.left()));
    }

    private static List<Integer> list(Samples samples) {
        return samples.stream().boxed().toList();
    }

    private static List<@Nullable Double> seconds(Samples millis) {
        List<@Nullable Double> seconds = new ArrayList<>();
        for (int i = 0; i < millis.size(); i++) {
            seconds.add(millis.get(i) < 0 ? null : millis.get(i) / 1_000.0);
        }
        return seconds;
    }

    /** @param nodeId the leader's id, or null if there was no leader */
    record Leader(Instant since, @Nullable Integer nodeId, long term) {
        static Leader of(LeaderSpan span) {
            return new Leader(
                    span.since(), span.node().isPresent() ? span.node().getAsInt() : null, span.term());
        }
    }
}
