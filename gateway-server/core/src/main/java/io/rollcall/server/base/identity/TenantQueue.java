package io.rollcall.server.base.identity;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * A queue that serves tenants in rotation, so that one tenant's items cannot delay those of the others for long (I4).
 * Not thread-safe.
 *
 * <p>The items of one tenant are served in the order in which they were added. To serve the namespaces of a team in
 * rotation as well, let each namespace have at most one item in the queue at a time.
 */
public final class TenantQueue<T> {
    /** The waiting items of each tenant that has any. The tenant whose turn is next comes first. */
    private final Map<Tenant, Deque<T>> queues = new LinkedHashMap<>();

    public void add(Tenant tenant, T item) {
        queues.computeIfAbsent(tenant, _ -> new ArrayDeque<>()).add(item);
    }

    public boolean isEmpty() {
        return queues.isEmpty();
    }

    /** Returns the number of tenants that are waiting. */
    public int tenants() {
        return queues.size();
    }

    /** Removes and returns between one and {@code max} items of the next tenant. The queue must not be empty. */
    public List<T> takeTurn(int max) {
        Tenant tenant = queues.keySet().iterator().next();
        Deque<T> queue = Objects.requireNonNull(queues.remove(tenant));
        List<T> taken = new ArrayList<>();
        while (taken.size() < max && !queue.isEmpty()) {
            taken.add(queue.remove());
        }
        if (!queue.isEmpty()) {
            queues.put(tenant, queue);
        }
        return taken;
    }
}
