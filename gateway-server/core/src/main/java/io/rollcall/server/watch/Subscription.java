package io.rollcall.server.watch;

import io.rollcall.server.failure.RefusedException;
import io.rollcall.server.registry.LogEntry;
import io.rollcall.server.registry.NamespaceState;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * One watcher: a cursor into the shared history, and at most one snapshot under way. It has no queue, so a watcher that
 * does not read costs only one message (W2); when the history has moved past its cursor or its snapshot, it must resync
 * (W1).
 */
final class Subscription extends Watcher {
    private static final int BATCH = 256;

    private final History history;
    private final WatchSink sink;
    private final LongSupplier nanos;

    /** The revision that the watcher has; -1 until its snapshot is complete. */
    private long cursor;

    private @Nullable String resyncBecause;
    private @Nullable NamespaceState snapshot;
    private int lastNode;

    private volatile boolean isProgressDue;
    private volatile long lastSent;
    private volatile boolean awaitsReady;

    Subscription(History history, ResumePoint from, WatchSink sink, LongSupplier nanos) {
        super(history);
        this.history = history;
        this.sink = sink;
        this.nanos = nanos;
        this.lastSent = nanos.getAsLong();
        this.cursor = from.after().orElse(-1);
        this.resyncBecause = from.resyncBecause().orElse(null);
        this.isProgressDue = from.after().isPresent(); // a watcher that resumes without a gap is told so at once
    }

    @Override
    void markProgress(long now, long idleNanos) {
        if (now - lastSent >= idleNanos) {
            isProgressDue = true;
            wake();
        }
    }

    /** Goes on if a message had to wait. The sink becomes ready after each message, mostly with nothing left to send. */
    void ready() {
        if (awaitsReady) {
            wake();
        }
    }

    @Override
    protected void refuse(RefusedException why) {
        sink.refuse(why);
    }

    @Override
    protected boolean sendNext() {
        dropOutdatedSnapshot();
        if (!isAnythingDue() || !isSinkReady() || !sendWhatIsDue()) {
            return false;
        }
        isProgressDue = false;
        lastSent = nanos.getAsLong();
        return true;
    }

    private boolean isAnythingDue() {
        return isProgressDue || cursor != history.state().revision();
    }

    private boolean isSinkReady() {
        awaitsReady = true; // before the question: the sink may become ready right after its answer
        if (!sink.isReady()) {
            return false;
        }
        awaitsReady = false;
        return true;
    }

    /** @return whether there was anything to send */
    private boolean sendWhatIsDue() {
        if (snapshot != null) {
            sendPart(snapshot);
            return true;
        }
        if (cursor < 0) {
            beginSnapshot();
            return true;
        }
        Optional<List<LogEntry>> entries = history.after(cursor, BATCH);
        if (entries.isEmpty()) {
            resync(cursor);
            return sendWhatIsDue();
        }
        if (!entries.get().isEmpty()) {
            cursor = sink.changes(entries.get()).revision();
            return true;
        }
        NamespaceState now = history.state();
        if (isProgressDue && now.revision() == cursor) {
            sink.progress(now);
            return true;
        }
        return false;
    }

    /**
     * Drops a snapshot whose following changes are no longer held: the watcher would have to resync after it anyway. So
     * it is told at once, and no outdated state is kept in memory.
     */
    private void dropOutdatedSnapshot() {
        NamespaceState under = snapshot;
        if (under != null && !history.holdsAfter(under.revision())) {
            snapshot = null;
            resync(under.revision());
        }
    }

    /** Returns whether it keeps a whole state in memory. For tests, while nothing runs. */
    boolean holdsState() {
        return snapshot != null;
    }

    private void resync(long after) {
        resyncBecause = "the changes after revision " + after + " are not held any more";
        cursor = -1;
    }

    /** Begins a snapshot of the current state. An announced snapshot begins once the announcement has been sent. */
    private void beginSnapshot() {
        NamespaceState state = history.state();
        String reason = resyncBecause;
        if (reason == null) {
            snapshot = state;
            lastNode = 0;
            sendPart(state);
        } else {
            sink.resync(reason, state);
            resyncBecause = null;
        }
    }

    /** Sends a part of the snapshot. After the last part, sets the cursor to the revision of this state. */
    private void sendPart(NamespaceState state) {
        OptionalInt last = sink.snapshot(state, lastNode);
        if (last.isPresent()) {
            lastNode = last.getAsInt();
        } else {
            cursor = state.revision();
            snapshot = null;
        }
    }
}
