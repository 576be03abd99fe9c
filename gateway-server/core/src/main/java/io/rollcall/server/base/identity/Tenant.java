package io.rollcall.server.base.identity;

/**
 * The unit among which the gateway divides shared resources: a team, or a namespace that has no team. Resources are
 * divided among the tenants first, and then among each tenant's namespaces, so a team cannot get more by creating more
 * namespaces (I4).
 *
 * @param id the team's ID, or the namespace's name
 */
public record Tenant(String id, boolean isTeam) {
    public static Tenant team(String id) {
        return new Tenant(id, true);
    }

    /**
     * Returns the tenant for a namespace that has no team. Also used for other groups of callers that are limited as
     * one tenant, such as the gateway's administrators.
     */
    public static Tenant single(String name) {
        return new Tenant(name, false);
    }
}
