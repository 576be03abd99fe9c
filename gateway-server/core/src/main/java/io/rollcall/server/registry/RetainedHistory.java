package io.rollcall.server.registry;

import com.google.common.math.IntMath;
import java.util.List;

/**
 * Limits the changes that a namespace keeps in memory for watchers. All namespaces divide a fixed amount, and each also
 * gets about the size of its own state, beyond which a snapshot is cheaper than the changes.
 */
public final class RetainedHistory {
    public static final long SHARED_BYTES = 32 << 20;

    private static final long BYTES_PER_NODE = 1 << 10;

    private RetainedHistory() {}

    /** The result falls only when the number of namespaces passes a power of two, so that trimming is rare. */
    public static long maxBytes(int namespaces, NamespaceState state) {
        long share = SHARED_BYTES / IntMath.ceilingPowerOfTwo(Math.max(1, namespaces));
        return share + BYTES_PER_NODE * state.nodes().size() + state.detailBytes();
    }

    /** Returns the latest entries that fit. */
    public static List<LogEntry> trim(List<LogEntry> history, int namespaces, NamespaceState state) {
        long left = maxBytes(namespaces, state);
        int first = history.size();
        while (first > 0 && history.get(first - 1).estimatedBytes() <= left) {
            left -= history.get(--first).estimatedBytes();
        }
        return List.copyOf(history.subList(first, history.size()));
    }
}
