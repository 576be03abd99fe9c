package io.rollcall.server.base.identity;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Maps each namespace to its {@link Tenant}. A team can adopt a namespace at any time, so callers must not cache the
 * result. This class only divides resources, and grants no access. Thread-safe; a lookup takes no lock.
 */
public final class Tenants {
    /**
     * The tenants of namespaces, by name. Deleted namespaces stay in the map until {@link #forgetDeleted}, because
     * their connections and audit records remain for a while and must still be charged to a tenant.
     */
    private final Map<String, Membership> memberships = new ConcurrentHashMap<>();

    private record Membership(Tenant tenant, boolean isDeleted) {}

    public Tenant of(NamespaceName namespace) {
        return of(namespace.value());
    }

    public Tenant of(String namespace) {
        Membership membership = memberships.get(namespace);
        return membership == null ? Tenant.single(namespace) : membership.tenant();
    }

    /** Returns whether the namespace with this name has been deleted, and has not been created again since. */
    public boolean isDeleted(String namespace) {
        Membership membership = memberships.get(namespace);
        return membership != null && membership.isDeleted();
    }

    /** Records which team an existing namespace belongs to. {@code teamId} is null if the namespace has no team. */
    public void put(String namespace, @Nullable String teamId) {
        if (teamId == null) {
            memberships.remove(namespace);
        } else {
            memberships.put(namespace, new Membership(Tenant.team(teamId), false));
        }
    }

    /**
     * Records that a namespace has been deleted, together with the ID of the team that it had, or null if it had none.
     */
    public void putDeleted(String namespace, @Nullable String teamId) {
        Tenant tenant = teamId == null ? Tenant.single(namespace) : Tenant.team(teamId);
        memberships.put(namespace, new Membership(tenant, true));
    }

    /** Forgets the deleted namespaces whose names pass the test. */
    public void forgetDeleted(Predicate<String> isGone) {
        memberships.forEach((namespace, membership) -> {
            if (membership.isDeleted() && isGone.test(namespace)) {
                memberships.remove(namespace, membership);
            }
        });
    }
}
