package io.rollcall.server.registry.watch;

import io.rollcall.server.registry.LogEntry;
import java.util.List;

/** The size of a list of changes, as a count and in bytes. A {@link History} is limited in both. */
record HistorySize(int entries, long bytes) {
    static final HistorySize ZERO = new HistorySize(0, 0);

    static HistorySize of(List<LogEntry> entries) {
        return new HistorySize(
                entries.size(),
                entries.stream().mapToLong(LogEntry::estimatedBytes).sum());
    }

    HistorySize plus(HistorySize other) {
        return new HistorySize(entries + other.entries, bytes + other.bytes);
    }

    HistorySize max(HistorySize other) {
        return new HistorySize(Math.max(entries, other.entries), Math.max(bytes, other.bytes));
    }

    boolean reachesHalfOf(HistorySize limit) {
        return entries >= limit.entries / 2 || bytes >= limit.bytes / 2;
    }
}
