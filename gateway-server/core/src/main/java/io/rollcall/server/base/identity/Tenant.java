package io.rollcall.server.base.identity;

/**
 * A team, or a namespace that has no team. The gateway divides shared resources among the tenants first, and then
 * divides each tenant's share among that tenant's namespaces. A team therefore cannot get more resources by creating
 * more namespaces (I4).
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
