package io.rollcall.server.store;

import io.rollcall.server.registry.LogEntry;
import io.rollcall.server.registry.RegistryStore;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.function.ToIntFunction;

/**
 * Tracks which entries of a namespace's change log are retained in the store. The store keeps the latest
 * {@link RegistryStore#RETAINED_ENTRIES} entries, up to a total size of {@link RegistryStore#RETAINED_BYTES} bytes. Not
 * thread-safe.
 */
public final class RetainedEntries {
    private final Deque<Integer> sizes = new ArrayDeque<>();
    private long bytes;
    private long next = 1;

    /** Records an entry that is already in the store. Entries must be added oldest first. */
    public void addExisting(long revision, int size) {
        next = revision;
        add(size);
    }

    /**
     * Adds log entries, and drops the oldest entries that exceed the retention limits.
     *
     * @param entries the new entries; must not be empty
     * @return the revision of the oldest retained entry
     */
    public long add(List<LogEntry> entries, ToIntFunction<LogEntry> size) {
        next = entries.getFirst().revision();
        entries.forEach(entry -> add(size.applyAsInt(entry)));
        while (sizes.size() > RegistryStore.RETAINED_ENTRIES || bytes > RegistryStore.RETAINED_BYTES) {
            bytes -= sizes.removeFirst();
        }
        return next - sizes.size();
    }

    private void add(int size) {
        sizes.addLast(size);
        bytes += size;
        next++;
    }
}
