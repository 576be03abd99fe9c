package io.rollcall.server.access.limits;

import io.rollcall.server.access.limits.SharedCapacity.Purpose;
import io.rollcall.server.base.identity.Tenant;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Charges the memory of deleted names to their tenants, until the gateway forgets those names (I4). All names without
 * a team count as one tenant. Thread-safe.
 *
 * <p>A deletion cannot be refused, so the limit applies to the creation of namespaces. The names have accounts of their
 * own, and so take nothing from a namespace's guaranteed share, or from the memory that is prepaid for its live nodes.
 */
public final class DeletedNameBudget {
    /** The memory of one name: its deletion record, its empty registry, and the state of its audit hash chain. */
    public static final int NAME_BYTES = 3 << 10;

    /** One tenant's deleted names may take a quarter of the memory budget. */
    private static final int TENANT_PART = 4;

    private static final Tenant WITHOUT_TEAM = Tenant.single("(deleted)");

    private final SharedCapacity memory;
    private final Map<Tenant, SharedCapacity.Account> accounts = new HashMap<>();

    public DeletedNameBudget(GatewayBudget budget) {
        memory = budget.memory();
    }

    /** Charges for {@code count} more names, even if there is no room. A negative count releases memory. */
    public synchronized void add(@Nullable String teamId, int count) {
        Tenant tenant = tenantOf(teamId);
        SharedCapacity.Account account =
                accounts.computeIfAbsent(tenant, _ -> memory.new Account(() -> tenant, Purpose.RECORDS));
        account.add((long) NAME_BYTES * count, 0, 0);
        if (account.holdsOnly(0)) {
            accounts.remove(tenant);
        }
    }

    /**
     * Returns whether a tenant may use another name. A tenant whose deleted names take less than the share of one
     * namespace always may, so that another tenant's load does not stop it from creating a namespace.
     */
    public synchronized boolean hasRoom(@Nullable String teamId) {
        SharedCapacity.Account account = accounts.get(tenantOf(teamId));
        if (account == null || account.claimOn(memory) < NamespaceBudget.SHARE_BYTES) {
            return true;
        }
        return account.claimOn(memory) < memory.capacity() / TENANT_PART && account.hasRoom(NAME_BYTES);
    }

    private static Tenant tenantOf(@Nullable String teamId) {
        return teamId == null ? WITHOUT_TEAM : Tenant.team(teamId);
    }
}
