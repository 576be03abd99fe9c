package io.rollcall.server.registry;

import com.google.common.math.IntMath;
import java.util.List;

/**
 * Limits the memory for the recent changes that a namespace keeps so that its watchers can catch up. The limit is the
 * sum of two amounts. The first is the namespace's share of {@link #SHARED_BYTES}, which is divided equally among the
 * tenants. The second is about the size of a snapshot of the namespace. Keeping more would not help, because a watcher
 * that is further behind is cheaper to serve with a snapshot.
 */
public final class RetainedHistory {
    public static final long SHARED_BYTES = 32 << 20;

    private static final long BYTES_PER_NODE = 1 << 10;

    private RetainedHistory() {}

    /**
     * Returns a namespace's limit in bytes. The numbers of tenants and namespaces are rounded up to a power of two.
     * Otherwise each new namespace would lower the limit, and force the retained changes of all others to be trimmed.
     *
     * @param namespaces the number of namespaces that belong to the same tenant, including this one
     */
    public static long maxBytes(int tenants, int namespaces, NamespaceState state) {
        long share = SHARED_BYTES
                / IntMath.ceilingPowerOfTwo(Math.max(1, tenants))
                / IntMath.ceilingPowerOfTwo(Math.max(1, namespaces));
        return share + BYTES_PER_NODE * state.nodes().size() + state.detailBytes();
    }

    /**
     * Returns the latest log entries that fit into the namespace's memory limit. This method is used while the store is
     * being loaded. It is not known yet which namespaces belong to a team, so the limit is computed as if each
     * namespace were a separate tenant.
     */
    public static List<LogEntry> trim(List<LogEntry> history, int namespaces, NamespaceState state) {
        long left = maxBytes(namespaces, 1, state);
        int first = history.size();
        while (first > 0 && history.get(first - 1).estimatedBytes() <= left) {
            left -= history.get(--first).estimatedBytes();
        }
        return List.copyOf(history.subList(first, history.size()));
    }
}
