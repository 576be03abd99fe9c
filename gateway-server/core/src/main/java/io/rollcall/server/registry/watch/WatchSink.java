package io.rollcall.server.registry.watch;

import io.rollcall.server.base.error.RefusedException;
import io.rollcall.server.base.identity.NodeId;
import io.rollcall.server.registry.LogEntry;
import io.rollcall.server.registry.NamespaceState;
import java.util.List;
import java.util.OptionalInt;

/** The outbound side of a watch stream. Methods never block, and must be called by one thread at a time. */
public interface WatchSink {

    /**
     * Returns whether all previous messages have been written. Callers should not build another message until this is
     * true.
     */
    boolean isReady();

    /**
     * Returns the nanoseconds since the reply to a heartbeat last told the watcher's client the namespace's revision,
     * or {@link Long#MAX_VALUE} if none has. Unlike the other methods, this one may be called from any thread.
     */
    long nanosSinceHeartbeat(long now);

    /** Notifies the watcher that it must discard its state. The gateway then sends a snapshot of {@code next}. */
    void resync(String reason, NamespaceState next);

    /**
     * Sends the next part of a snapshot, with as many nodes as fit in one message, ordered by id. The first message of
     * a stream has a lower size limit than the others, and contains no nodes if the first node does not fit.
     *
     * @param after the id of the last node that was already sent, or {@link NodeId#NONE} for the first part
     * @return the id of the last node in this part, or empty if the snapshot is complete
     */
    OptionalInt snapshot(NamespaceState state, int after);

    /**
     * Sends as many changes as fit in one message, starting with the first.
     *
     * @param entries the changes to send; must not be empty
     * @return the last entry sent
     */
    LogEntry changes(List<LogEntry> entries);

    /** Notifies the watcher that it has received all changes up to the revision of the given state. */
    void progress(NamespaceState now);

    /** Closes the stream with the given refusal. */
    void refuse(RefusedException refusal);
}
