package io.rollcall.server.registry.watch;

import io.rollcall.server.registry.LogEntry;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A ring buffer of changes with consecutive revisions. It starts small and grows only when it is full, so a namespace
 * with few changes needs little memory. Not thread-safe.
 */
final class ChangeRing {
    private static final int INITIAL_SLOTS = 16;

    private @Nullable LogEntry[] slots = new LogEntry[INITIAL_SLOTS];
    private long compactedRevision;
    private int count;
    private long bytes;

    /** Creates an empty ring, whose first change will follow the given revision. */
    ChangeRing(long revision) {
        compactedRevision = revision;
    }

    /** Returns the revision before the oldest retained change. */
    long compactedRevision() {
        return compactedRevision;
    }

    long lastRevision() {
        return compactedRevision + count;
    }

    /** Adds the change that follows {@link #lastRevision}. */
    void add(LogEntry entry) {
        if (count == slots.length) {
            List<LogEntry> retained = after(compactedRevision, count);
            slots = new LogEntry[count + count / 2];
            retained.forEach(moved -> slots[slot(moved.revision())] = moved);
        }
        slots[slot(entry.revision())] = entry;
        count++;
        bytes += entry.estimatedBytes();
    }

    /** Drops the oldest changes until the remaining ones are within the limit. */
    void trimTo(HistorySize limit) {
        while (count > limit.entries() || bytes > limit.bytes()) {
            int oldest = slot(++compactedRevision);
            bytes -= Objects.requireNonNull(slots[oldest]).estimatedBytes();
            slots[oldest] = null;
            count--;
        }
    }

    /** Returns up to {@code limit} changes after a revision, which must be at least {@link #compactedRevision}. */
    List<LogEntry> after(long revision, int limit) {
        List<LogEntry> entries = new ArrayList<>();
        for (long next = revision + 1; next <= lastRevision() && entries.size() < limit; next++) {
            entries.add(Objects.requireNonNull(slots[slot(next)]));
        }
        return entries;
    }

    private int slot(long revision) {
        return (int) (revision % slots.length);
    }
}
