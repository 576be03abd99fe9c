package io.rollcall.server.registry.watch;

import com.google.common.collect.ConcurrentHashMultiset;
import com.google.common.collect.Multiset;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.base.identity.Tenant;
import io.rollcall.server.base.identity.Tenants;
import io.rollcall.server.registry.NamespaceState;
import io.rollcall.server.registry.RetainedHistory;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Divides the memory for the namespaces' {@linkplain History histories} among the tenants, so that a team with many
 * namespaces shrinks only its own histories (I4). Thread-safe.
 */
final class HistoryShares {
    private final Tenants tenants;
    private final Runnable trimAll;

    /**
     * Maps each namespace to the tenant that is charged for the memory of the namespace's {@link History}. Updates of
     * this field and of {@link #historiesByTenant} are guarded by {@code this}.
     */
    private final Map<NamespaceName, Tenant> charged = new ConcurrentHashMap<>();

    private final Multiset<Tenant> historiesByTenant = ConcurrentHashMultiset.create();

    /** @param trimAll trims each history to its limit; called whenever a limit may have been lowered */
    HistoryShares(Tenants tenants, Runnable trimAll) {
        this.tenants = tenants;
        this.trimAll = trimAll;
    }

    /** Returns the memory limit of a namespace's history. Takes no lock, because it is called for every commit. */
    long maxBytes(NamespaceName namespace, NamespaceState state) {
        Tenant tenant = charged.get(namespace);
        return RetainedHistory.maxBytes(
                historiesByTenant.elementSet().size(), tenant == null ? 1 : historiesByTenant.count(tenant), state);
    }

    /**
     * Looks up each namespace's tenant again, and charges that tenant for the memory of the namespace's
     * {@link History}. The tenant changes when a newly created team takes over an existing namespace.
     */
    synchronized void update() {
        charged.keySet().forEach(this::charge);
    }

    synchronized void charge(NamespaceName namespace) {
        Tenant tenant = tenants.of(namespace);
        Tenant before = charged.put(namespace, tenant);
        if (tenant.equals(before)) {
            return;
        }
        if (before != null) {
            historiesByTenant.remove(before);
        }
        int siblings = historiesByTenant.add(tenant, 1);
        int others = siblings > 0 ? siblings : historiesByTenant.elementSet().size() - 1;
        // RetainedHistory rounds the counts up to a power of two, so a new namespace lowers a limit only if it takes a
        // count past such a power.
        if (before != null || Integer.bitCount(others) == 1) {
            trimAll.run();
        }
    }

    synchronized void release(NamespaceName namespace) {
        Tenant tenant = charged.remove(namespace);
        if (tenant != null) {
            historiesByTenant.remove(tenant);
        }
    }
}
