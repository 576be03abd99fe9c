package io.rollcall.client.internal.connection;

import io.rollcall.client.Revision;
import io.rollcall.v1.Position;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;

/**
 * The highest revision that a client has seen in any reply, which is called its position. The client sends the position
 * with each read, so that no gateway answers with older state (R1). Thread-safe.
 *
 * <p>A reply with a lower revision does not lower the position, even if its branch differs. A different branch can mean
 * that the registry was restored from a backup. But it can also come from a lagging gateway, because every change of
 * the namespace's owner starts a new branch. Only a gateway can distinguish the two cases.
 */
public final class ReadPosition {
    private final AtomicReference<Position> highest = new AtomicReference<>(Position.getDefaultInstance());

    /** Returns the highest revision seen. Its registry id is empty before the first reply, and for a legacy gateway. */
    public Position get() {
        return Objects.requireNonNull(highest.get());
    }

    /**
     * Records a reply's revision unless a higher one is known, and returns the previous position. A revision with a
     * different registry id is always recorded, because the numbers of two registries are not comparable.
     */
    public Position advance(Revision revision) {
        return highest.getAndUpdate(position -> isBefore(revision, position) ? position : positionOf(revision));
    }

    /**
     * Moves the position back to {@code revision}, because a restore of the registry has discarded the revision
     * {@code lost}. Does nothing if another reply has changed the position in the meantime.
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
