package io.rollcall.client.internal.connection;

import io.rollcall.client.Revision;
import io.rollcall.v1.Position;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;

/**
 * The highest revision that a client has seen in any reply. The client sends this position with each read, so that its
 * reads never go back in time (R1). Thread-safe.
 *
 * <p>A reply with a lower revision does not reset the position, even if it is from another branch. That need not mean a
 * restored backup: every change of the namespace's owner starts a new branch, and a lagging gateway still replies from
 * the previous one. Only a gateway can distinguish the two cases.
 */
public final class ReadPosition {
    private final AtomicReference<Position> highest = new AtomicReference<>(Position.getDefaultInstance());

    /** Returns the position. Its registry id is empty before the first reply, and for a legacy gateway. */
    public Position get() {
        return Objects.requireNonNull(highest.get());
    }

    /** Records a reply's revision, and returns the previous position. A different registry replaces the position. */
    public Position advance(Revision revision) {
        return highest.getAndUpdate(position -> isBefore(revision, position) ? position : positionOf(revision));
    }

    /**
     * Moves the position back to {@code revision} after the registry was restored. Does nothing if another reply has
     * already moved the position away from {@code lost}.
     */
    void rewind(Position lost, Revision revision) {
        highest.updateAndGet(position -> position.equals(lost) ? positionOf(revision) : position);
    }

    static boolean isBefore(Revision revision, Position position) {
        return revision.registryId().equals(position.getRegistryId()) && revision.number() < position.getRevision();
    }

    private static Position positionOf(Revision revision) {
        return Position.newBuilder()
                .setRevision(revision.number())
                .setRegistryId(revision.registryId())
                .setBranch(revision.branch())
                .build();
    }
}
