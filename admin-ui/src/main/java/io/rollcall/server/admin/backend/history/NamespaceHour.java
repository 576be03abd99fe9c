package io.rollcall.server.admin.backend.history;

import io.rollcall.protocol.NodeState;
import io.rollcall.server.admin.view.NamespaceHistory;
import io.rollcall.server.admin.view.NamespaceHistory.LeaderSpan;
import io.rollcall.server.base.identity.NodeId;
import io.rollcall.server.registry.Change;
import io.rollcall.server.registry.LogEntry;
import io.rollcall.server.registry.NamespaceState;
import io.rollcall.server.registry.health.ClusterHealth;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/**
 * One namespace's history for the last hour. The registry's writer thread adds changes, a timer thread takes samples,
 * and console threads read the history. All of these threads synchronize on this object, but hold the lock for
 * microseconds at most.
 */
final class NamespaceHour {
    private static final int RINGS = 5;

    /** The approximate memory usage of one instance, in bytes, of which 1,024 cover object overhead. */
    static final int BYTES = RINGS * SampleRing.BYTES + LeaderSpans.MAX_SPANS * LeaderSpans.SPAN_BYTES + 1_024;

    private final LeaderSpans leaders = new LeaderSpans();
    private final SampleRing joined = new SampleRing();
    private final SampleRing left = new SampleRing();
    private final SampleRing ready = new SampleRing();
    private final SampleRing failed = new SampleRing();
    private final SampleRing ageMillis = new SampleRing();

    /** Only the timer thread uses this field. */
    private Counts counts = new Counts(-1, 0, 0);

    private NamespaceState state;
    /** The number of nodes that joined since the last sample. */
    private int joinedSinceSample;

    private int leftSinceSample;
    private Instant sampledAt;
    /** The time of the last change that may have affected the counts. */
    private Instant changedAt;

    private record Counts(long revision, int ready, int failed) {}

    /**
     * @param entries the recent changes that the registry has retained. They are used to rebuild the leader history
     *     after a restart.
     * @param now the time at which recording starts
     */
    NamespaceHour(NamespaceState state, List<LogEntry> entries, Instant now) {
        this.state = state;
        this.sampledAt = now;
        this.changedAt = now;
        addLeaders(entries);
        leaders.add(state.leader());
    }

    synchronized void committed(NamespaceState after, List<LogEntry> entries) {
        int ended = (int) entries.stream()
                .filter(entry -> entry.change().ended().isPresent() && !isAmendment(entry.change()))
                .count();
        leftSinceSample += ended;
        // The number of joins is the net change in the live node count, plus the number of sessions that ended. A node
        // that registers again therefore counts as one departure and one join.
        joinedSinceSample += after.liveCount() - state.liveCount() + ended;
        state = after;
        for (LogEntry entry : entries) {
            if (entry.time() != null && !entry.isUpdate()) {
                changedAt = entry.time();
            }
        }
        addLeaders(entries);
    }

    /**
     * Returns whether the change only amends the record of a session that had already ended. That node was counted as a
     * departure when its session ended, and must not be counted again.
     */
    private boolean isAmendment(Change change) {
        NodeId node = change.nodeId().orElseThrow();
        return state.endedSessions().of(node).stream()
                .anyMatch(end ->
                        end.incarnation().equals(change.ended().orElseThrow().incarnation()));
    }

    private void addLeaders(List<LogEntry> entries) {
        for (LogEntry entry : entries) {
            if (entry.change() instanceof Change.LeaderChanged changed) {
                leaders.add(changed.leader());
            }
        }
    }

    /** Counts the nodes without holding the lock, because the scan of a large namespace must not delay the registry. */
    void sample(Instant now) {
        NamespaceState latest = latestState();
        if (latest.revision() != counts.revision()) {
            ClusterHealth cluster = new ClusterHealth(latest, true, now);
            counts = new Counts(latest.revision(), cluster.ready(), cluster.count(NodeState.FAILED));
        }
        add(counts, now);
    }

    private synchronized NamespaceState latestState() {
        return state;
    }

    private synchronized void add(Counts sampled, Instant now) {
        ready.add(sampled.ready());
        failed.add(sampled.failed());
        ageMillis.add(Math.clamp(Duration.between(changedAt, now).toMillis(), 0, Integer.MAX_VALUE));
        joined.add(joinedSinceSample);
        left.add(leftSinceSample);
        joinedSinceSample = 0;
        leftSinceSample = 0;
        leaders.removeBefore(now.minus(LastHour.HOUR));
        sampledAt = now;
    }

    synchronized List<LeaderSpan> leaders() {
        return leaders.all();
    }

    synchronized NamespaceHistory history() {
        return new NamespaceHistory(
                sampledAt,
                leaders.all(),
                joined.samples(),
                left.samples(),
                new NamespaceHistory.Counts(ready.samples(), failed.samples(), ageMillis.samples(), changedAt));
    }
}
