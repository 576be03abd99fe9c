package io.rollcall.server.registry.watch;

import com.github.benmanes.caffeine.cache.Ticker;
import io.rollcall.server.base.error.RefusedException;
import io.rollcall.server.base.identity.NodeId;
import io.rollcall.server.registry.LogEntry;
import io.rollcall.server.registry.NamespaceState;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * The state of one WatchNodes stream. It consists of a cursor into the namespace's shared {@link History} of changes,
 * and the snapshot that is currently being sent, if any. There is no per-stream queue, so the gateway buffers only one
 * message for a watcher that stops reading (W2). If the history drops changes that the watcher still needs, the watcher
 * must resync: it discards its state and receives a new snapshot (W1).
 */
public final class Subscription extends Watcher {
    private static final int MAX_BATCH_SIZE = 256;

    private final WatchSink sink;
    private final Ticker ticker;

    /** The last revision sent to the watcher, or -1 until its snapshot is complete. */
    private long cursor;

    private @Nullable String resyncReason;
    private @Nullable NamespaceState snapshot;
    private int lastNode;

    private final AtomicBoolean isProgressDue = new AtomicBoolean();
    private volatile long lastSent;
    private volatile boolean awaitsReady;

    Subscription(History history, ResumePoint from, WatchSink sink, Ticker ticker) {
        super(history);
        this.sink = sink;
        this.ticker = ticker;
        this.lastSent = ticker.read();
        this.cursor = from.after().orElse(-1);
        this.resyncReason = from.resyncReason().orElse(null);
        isProgressDue.set(from.after().isPresent()); // a resumed watch gets a message even if nothing has changed
    }

    @Override
    void notifyProgress(long now, long idleNanos) {
        if (Math.min(now - lastSent, sink.nanosSinceHeartbeat(now)) >= idleNanos) {
            isProgressDue.set(true);
            wake();
        }
    }

    /**
     * Called when the stream can accept another message. Schedules a send only if a message is waiting, because this
     * callback fires after every message and there is usually nothing left to send.
     */
    public void onReady() {
        if (awaitsReady) {
            wake();
        }
    }

    @Override
    protected void refuse(RefusedException refusal) {
        sink.refuse(refusal);
    }

    @Override
    protected boolean sendNext() {
        dropOutdatedSnapshot();
        if (!hasPending() || !isSinkReady()) {
            return false;
        }
        // Each message tells the watcher the age of the gateway's state (R2). When that age changes, another thread
        // sets isProgressDue to request a message. Clear the flag before building the message, and not afterward. If
        // the age changes while the message is being built, the flag then stays set, and another message follows.
        boolean wasProgressDue = isProgressDue.getAndSet(false);
        if (!sendPending(wasProgressDue)) {
            isProgressDue.compareAndSet(false, wasProgressDue);
            return false;
        }
        lastSent = ticker.read();
        return true;
    }

    private boolean hasPending() {
        return isProgressDue.get() || cursor != history.state().revision();
    }

    private boolean isSinkReady() {
        awaitsReady = true; // set before calling isReady(), so that a concurrent onReady() is not missed
        if (!sink.isReady()) {
            return false;
        }
        awaitsReady = false;
        return true;
    }

    /** Sends the next pending message, and returns whether there was one to send. */
    private boolean sendPending(boolean includesProgress) {
        if (snapshot != null) {
            sendPart(snapshot);
            return true;
        }
        if (cursor < 0) {
            beginSnapshot();
            return true;
        }
        Optional<List<LogEntry>> entries = history.after(cursor, MAX_BATCH_SIZE);
        if (entries.isEmpty()) {
            resync(cursor);
            return sendPending(includesProgress);
        }
        if (!entries.get().isEmpty()) {
            cursor = sink.changes(entries.get()).revision();
            return true;
        }
        NamespaceState now = history.state();
        if (includesProgress && now.revision() == cursor) {
            sink.progress(now);
            return true;
        }
        return false;
    }

    /**
     * Abandons the snapshot that is being sent if the changes made after that snapshot are no longer in the history.
     * The watcher would need another snapshot anyway, and starting over now avoids keeping an outdated state in memory.
     */
    private void dropOutdatedSnapshot() {
        NamespaceState inProgress = snapshot;
        if (inProgress != null && !history.retainsChangesAfter(inProgress.revision())) {
            snapshot = null;
            resync(inProgress.revision());
        }
    }

    /**
     * Returns whether a snapshot is held in memory. Intended for tests. Must not be called while messages are being
     * sent.
     */
    boolean holdsSnapshot() {
        return snapshot != null;
    }

    private void resync(long after) {
        resyncReason = "the changes after revision " + after + " have been compacted";
        cursor = -1;
    }

    /**
     * Starts sending a snapshot of the current state. If the watcher must first discard its own state, this method
     * sends only a resync message. The snapshot then starts the next time this method is called.
     */
    private void beginSnapshot() {
        NamespaceState state = history.state();
        String reason = resyncReason;
        if (reason == null) {
            snapshot = state;
            lastNode = NodeId.NONE;
            sendPart(state);
        } else {
            sink.resync(reason, state);
            resyncReason = null;
        }
    }

    /** Sends the next part of a snapshot. After the last part, moves the cursor to the snapshot's revision. */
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
