package io.rollcall.server.access.limits;

import io.rollcall.server.base.alarm.Alarm.AlarmType;
import io.rollcall.server.base.alarm.Alarm.Subject;
import io.rollcall.server.base.alarm.Alarms;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.base.identity.Tenant;
import io.rollcall.server.base.identity.Tenants;
import io.rollcall.server.registry.LogEntry;
import io.rollcall.server.registry.NamespaceState;
import io.rollcall.server.registry.RegistryListener;
import io.rollcall.server.registry.RetainedHistory;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The memory and the connections that this gateway divides among its namespaces. The quotas limit each namespace, and
 * this budget limits their sum (I4). Thread-safe.
 *
 * <p>{@link SharedCapacity} describes how both resources are divided, and {@link NamespaceBudget} what is charged for
 * each item. For example, with 512 MiB and a few namespaces, a namespace may borrow from the reserve while it has up to
 * about 50 nodes. With {@code max-connections} at 20,000, the corresponding limit is about 300 connections.
 *
 * <p>The alarms {@code memory_budget} and {@code connection_budget} are active while the reserve is in use, and for a
 * minute after the budget has refused a request. Each names the namespace that held the most when the alarm began.
 */
public final class GatewayBudget implements RegistryListener {
    /**
     * The number of bytes that the memory budget is charged for each byte of direct (off-heap) memory. Direct memory
     * costs more than heap because the gateway has less of it.
     */
    public static final int DIRECT_FACTOR = 4;

    /**
     * The heap that is not divided among the namespaces. It holds the program itself, the console's caches, the token
     * caches, the audit queue and the watch histories.
     */
    private static final long BASE_HEAP_BYTES = (112 << 20) + RetainedHistory.SHARED_BYTES;

    /** The direct memory that is set aside for the buffers of the network event loops. */
    private static final long BASE_DIRECT_BYTES = 48 << 20;

    private final Tenants tenants;
    private final SharedCapacity memory;
    private final SharedCapacity connections;
    private final Map<NamespaceName, NamespaceBudget> namespaces = new ConcurrentHashMap<>();

    /**
     * The namespace budgets that were unused at the last call of {@link #dropUnused}. The next call of that method
     * drops them, except for those that have been looked up with {@link #of(NamespaceName)} in the meantime.
     */
    private final Map<NamespaceName, NamespaceBudget> unused = new ConcurrentHashMap<>();

    /** Creates a budget with its own {@link Tenants} map, in which no namespace belongs to a team yet. */
    public GatewayBudget(long heapBytes, int maxConnections) {
        this(heapBytes, maxConnections, new Tenants());
    }

    public GatewayBudget(long heapBytes, int maxConnections, Tenants tenants) {
        this.tenants = tenants;
        memory = new SharedCapacity(memoryFor(heapBytes));
        connections = new SharedCapacity(maxConnections);
    }

    private static long memoryFor(long heapBytes) {
        return Math.max(heapBytes / 4, heapBytes - BASE_HEAP_BYTES);
    }

    /**
     * Returns the direct memory, in bytes, that a gateway with this heap size needs if its whole budget is spent on
     * buffers.
     */
    public static long directMemoryFor(long heapBytes) {
        return BASE_DIRECT_BYTES + memoryFor(heapBytes) / DIRECT_FACTOR;
    }

    public NamespaceBudget of(NamespaceName namespace) {
        return namespaces.computeIfAbsent(
                namespace,
                name -> Objects.requireNonNullElseGet(
                        unused.remove(name), () -> new NamespaceBudget(memory, connections, () -> tenants.of(name))));
    }

    /**
     * Forgets the budgets of namespaces that are no longer served, and that have used no memory or connections since
     * the previous call of this method. Returns the names of those namespaces.
     *
     * <p>Leave several seconds between calls. A thread that has just looked up a budget may be about to charge it, and
     * the charge would be lost if the budget were dropped first.
     */
    public List<NamespaceName> dropUnused() {
        List<NamespaceName> dropped = new ArrayList<>();
        unused.forEach((name, budget) -> {
            if (budget.isUnused() && unused.remove(name, budget)) {
                dropped.add(name);
            }
        });
        for (NamespaceName name : namespaces.keySet()) {
            namespaces.computeIfPresent(name, (_, budget) -> {
                if (!budget.isUnused()) {
                    return budget;
                }
                unused.put(name, budget);
                return null;
            });
        }
        return dropped;
    }

    public NamespaceBudget of(String namespace) {
        return of(new NamespaceName(namespace));
    }

    /** Raises or clears the alarms about this budget. Call this once a second. */
    public void checkAlarms(Alarms alarms) {
        check(alarms, Subject.of(AlarmType.MEMORY_BUDGET), memory, "memory", "the memory limit or -Xmx");
        check(alarms, Subject.of(AlarmType.CONNECTION_BUDGET), connections, "connection", "max-connections");
    }

    private void check(Alarms alarms, Subject alarm, SharedCapacity capacity, String resource, String limit) {
        if (!capacity.pollExhausted()) {
            alarms.clear(alarm);
        } else if (!alarms.isActive(alarm)) {
            String largest = namespaces.keySet().stream()
                    .max(Comparator.comparingLong(name -> of(name).claimOn(capacity)))
                    .map(name -> ", and " + name + " held the most when that began")
                    .orElse("");
            alarms.raise(
                    alarm,
                    "the " + resource + " budget is exhausted for a team or for all tenants" + largest,
                    "large namespaces cannot grow, and small ones borrow from a limited reserve",
                    "raise " + limit + ", or lower the quotas of the largest namespaces on their Settings tab");
        }
    }

    /** Charges what a namespace holds to its current tenant. Call this after a change of {@link #tenants}. */
    public void updateTenant(String namespace) {
        NamespaceBudget budget = namespaces.get(new NamespaceName(namespace));
        if (budget != null) {
            budget.updateTenant();
        }
    }

    public Tenants tenants() {
        return tenants;
    }

    /**
     * Returns whether a team may create another namespace without taking too much of the budget.
     *
     * <p>Each namespace is guaranteed a minimum of memory and connections. The last part of the budget is a reserve for
     * tenants that use little (see {@link SharedCapacity}). When the rest of the budget is exhausted, a new namespace's
     * minimum comes out of that reserve. Without this check, one team could use up the reserve by creating many
     * namespaces.
     */
    public boolean hasRoomForNamespace(Tenant team) {
        return memory.hasRoomForShare(team, NamespaceBudget.SHARE_BYTES)
                && connections.hasRoomForShare(team, NamespaceBudget.SHARE_CONNECTIONS);
    }

    /** Returns the memory budget, whose amounts are in bytes. */
    public SharedCapacity memory() {
        return memory;
    }

    /**
     * Each namespace is guaranteed a minimum of memory and connections. Returns an error message if the budget has no
     * room for the minimums of {@code newNamespaces} more namespaces, and otherwise empty.
     */
    public Optional<String> findShortage(int newNamespaces) {
        if (connections.claimed() + (long) newNamespaces * NamespaceBudget.SHARE_CONNECTIONS > connections.capacity()) {
            return Optional.of(
                    "the namespaces claim all of max-connections, so no share is left; raise it, and the limit on open files");
        }
        if (memory.claimed() + (long) newNamespaces * NamespaceBudget.SHARE_BYTES <= memory.capacity()) {
            return Optional.empty();
        }
        return Optional.of("the namespaces claim " + (memory.claimed() >> 20)
                + " MiB of the gateway's memory budget of " + (memory.capacity() >> 20)
                + " MiB, so no share is left; raise its memory limit or -Xmx, or delete a namespace");
    }

    @Override
    public void begin(NamespaceName namespace, NamespaceState state, List<LogEntry> history) {
        of(namespace).setServed(true);
        of(namespace).setState(state);
    }

    @Override
    public void committed(NamespaceName namespace, NamespaceState after, List<LogEntry> entries) {
        of(namespace).setState(after);
    }

    @Override
    public void end(NamespaceName namespace) {
        of(namespace).setServed(false);
    }
}
