package io.rollcall.server.console.history;

import io.rollcall.adminui.NamespaceHistory;
import io.rollcall.server.leader.LeaderRegister;
import io.rollcall.server.registry.Change;
import io.rollcall.server.registry.LogEntry;
import io.rollcall.server.registry.NamespaceState;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The last hour of one namespace. The registry's writer adds changes, a timer samples, and viewers read; each holds the
 * lock for microseconds at most.
 */
final class NamespaceHour {
    private static final int RINGS = 7;

    /** Twice, since the history given to viewers is kept until it changes; and the objects around. */
    static final int BYTES = 2 * RINGS * SampleRing.BYTES + LeaderSpans.MOST * LeaderSpans.SPAN_BYTES + 1_024;

    private final LeaderSpans leaders = new LeaderSpans();
    private final SampleRing heartbeats = new SampleRing();
    private final SampleRing silence = new SampleRing();
    private final SampleRing active = new SampleRing();
    private final SampleRing suspected = new SampleRing();
    private final SampleRing failed = new SampleRing();
    private final SampleRing joined = new SampleRing();
    private final SampleRing left = new SampleRing();
    private NamespaceState state;
    /** Since the last sample; so is {@link #leftLately}. */
    private int joinedLately;

    private int leftLately;
    private Instant sampledAt;
    private @Nullable NamespaceHistory shown;

    /**
     * @param entries the changes that are still known, so that leaders outlive a restart
     * @param now when the recording begins
     */
    NamespaceHour(NamespaceState state, List<LogEntry> entries, Instant now) {
        this.state = state;
        this.sampledAt = now;
        addLeaders(entries);
        leaders.add(state.leader());
    }

    synchronized void committed(NamespaceState after, List<LogEntry> entries) {
        int ended = (int) entries.stream()
                .filter(entry -> entry.change().ended().isPresent())
                .count();
        leftLately += ended;
        // A node that registers again leaves and joins: the number of live nodes stays.
        joinedLately += after.liveCount() - state.liveCount() + ended;
        state = after;
        addLeaders(entries);
    }

    private void addLeaders(List<LogEntry> entries) {
        for (LogEntry entry : entries) {
            if (entry.change() instanceof Change.LeaderChanged changed) {
                add(changed.leader());
            }
        }
    }

    private void add(LeaderRegister register) {
        leaders.add(register);
        shown = null;
    }

    /**
     * @param beats heartbeats since the last sample
     * @param silenceMillis as in {@link NamespaceHistory#silenceMillis}
     */
    synchronized void sample(int beats, int silenceMillis, Instant now) {
        heartbeats.add(beats);
        silence.add(silenceMillis);
        active.add(state.liveCount() - state.suspected());
        suspected.add(state.suspected());
        failed.add(state.failed());
        joined.add(joinedLately);
        left.add(leftLately);
        joinedLately = 0;
        leftLately = 0;
        leaders.forgetBefore(now.minus(LastHour.HOUR));
        sampledAt = now;
        shown = null;
    }

    synchronized NamespaceHistory history() {
        NamespaceHistory history = shown;
        if (history == null) {
            history = new NamespaceHistory(
                    sampledAt,
                    leaders.all(),
                    heartbeats.samples(),
                    silence.samples(),
                    active.samples(),
                    suspected.samples(),
                    failed.samples(),
                    joined.samples(),
                    left.samples());
            shown = history;
        }
        return history;
    }
}
