package io.rollcall.server.registry;

import com.google.common.math.IntMath;
import java.util.List;

/**
 * Limits the changes that a namespace keeps in memory for watchers. All tenants divide a fixed amount, and each
 * namespace also gets about the size of its own state, beyond which a snapshot is cheaper than the changes.
 */
public final class RetainedHistory {
    public static final long SHARED_BYTES = 32 << 20;

    private static final long BYTES_PER_NODE = 1 << 10;

    private RetainedHistory() {}

    /**
     * The result falls only when one of the numbers passes a power of two, so that trimming is rare.
     *
     * @param namespaces the number of namespaces that divide the share of this namespace's tenant
     */
    public static long maxBytes(int tenants, int namespaces, NamespaceState state) {
        long share = SHARED_BYTES
                / IntMath.ceilingPowerOfTwo(Math.max(1, tenants))
                / IntMath.ceilingPowerOfTwo(Math.max(1, namespaces));
        return share + BYTES_PER_NODE * state.nodes().size() + state.detailBytes();
    }

    /** Returns the latest entries that fit while the store is loaded, when the teams are not known. */
    public static List<LogEntry> trim(List<LogEntry> history, int namespaces, NamespaceState state) {
        long left = maxBytes(namespaces, 1, state);
        int first = history.size();
        while (first > 0 && history.get(first - 1).estimatedBytes() <= left) {
            left -= history.get(--first).estimatedBytes();
        }
        return List.copyOf(history.subList(first, history.size()));
    }
}
