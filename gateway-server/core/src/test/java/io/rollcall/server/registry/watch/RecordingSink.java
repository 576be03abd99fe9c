package io.rollcall.server.registry.watch;

import io.rollcall.server.access.auth.LastHeartbeat;
import io.rollcall.server.base.error.RefusedException;
import io.rollcall.server.registry.LogEntry;
import io.rollcall.server.registry.NamespaceState;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import org.jspecify.annotations.Nullable;

/**
 * A sink that records a text summary of each message. Each message holds only a few nodes or changes. The sink stops
 * being ready after it has accepted {@code capacity} messages.
 */
final class RecordingSink implements WatchSink {
    private static final int NODES_PER_PART = 3;
    private static final int CHANGES_PER_MESSAGE = 4;

    final List<String> messages = new ArrayList<>();
    /** The revisions of the received changes. */
    final List<Long> revisions = new ArrayList<>();

    final List<Long> epochs = new ArrayList<>();
    Runnable duringSend = () -> {};
    final LastHeartbeat lastHeartbeat = new LastHeartbeat();
    int capacity = Integer.MAX_VALUE;

    @Nullable
    Error failure;

    /** If true, the sink simulates a call that is already closed: an attempt to close the sink throws an exception. */
    boolean isClosed;

    @Override
    public boolean isReady() {
        return capacity > 0;
    }

    @Override
    public long nanosSinceHeartbeat(long now) {
        return lastHeartbeat.age(now);
    }

    private void recordMessage(String summary, long epoch) {
        if (failure != null) {
            throw failure;
        }
        if (capacity-- <= 0) {
            throw new AssertionError("message sent while the sink was not ready: " + summary);
        }
        duringSend.run();
        messages.add(summary);
        epochs.add(epoch);
    }

    @Override
    public void resync(String reason, NamespaceState next) {
        recordMessage(
                "resync at " + next.revision() + ": " + reason, next.bootstrap().epoch());
    }

    @Override
    public OptionalInt snapshot(NamespaceState state, int after) {
        List<Integer> rest = new ArrayList<>();
        state.nodes().values().stream()
                .map(node -> node.id().value())
                .filter(id -> id > after)
                .forEach(rest::add);
        List<Integer> sent = rest.subList(0, Math.min(rest.size(), NODES_PER_PART));
        boolean isComplete = sent.size() == rest.size();
        recordMessage(
                "snapshot at " + state.revision() + ": " + sent.size() + " nodes, "
                        + (isComplete ? "complete" : "part"),
                state.bootstrap().epoch());
        return isComplete ? OptionalInt.empty() : OptionalInt.of(sent.getLast());
    }

    @Override
    public LogEntry changes(List<LogEntry> entries) {
        List<LogEntry> sent = entries.subList(0, Math.min(entries.size(), CHANGES_PER_MESSAGE));
        LogEntry last = sent.getLast();
        sent.forEach(entry -> revisions.add(entry.revision()));
        recordMessage("changes to " + last.revision(), last.epoch());
        return last;
    }

    @Override
    public void progress(NamespaceState now) {
        recordMessage("progress to " + now.revision(), now.bootstrap().epoch());
    }

    @Override
    public void refuse(RefusedException refusal) {
        if (isClosed) {
            throw new IllegalStateException("call already closed");
        }
        messages.add("refused " + refusal.refusal());
    }
}
