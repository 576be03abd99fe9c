package io.rollcall.server.base.identity;

/**
 * A team, or a namespace without one. Shared resources are divided among the tenants first, and then among each
 * tenant's namespaces, so more namespaces give a team no larger share (I4).
 *
 * @param id the team's ID, or the namespace's name
 */
public record Tenant(String id, boolean isTeam) {
    public static Tenant team(String id) {
        return new Tenant(id, true);
    }

    /** Returns the tenant of a namespace without a team, or of another party that gets a share of its own. */
    public static Tenant single(String name) {
        return new Tenant(name, false);
    }
}
