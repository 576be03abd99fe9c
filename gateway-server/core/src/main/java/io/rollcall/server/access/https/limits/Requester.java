package io.rollcall.server.access.https.limits;

import io.rollcall.server.base.identity.Tenant;
import io.rollcall.server.base.identity.Tenants;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/**
 * The sender of an HTTP request. It consists of a user, and of the tenants whose limits in a {@link FairPool} apply to
 * that user's requests.
 *
 * @param user the name of the user or API token
 * @param payers one entry for each tenant in which the user has a role; never empty. Each use of a resource is charged
 *     to one of them.
 * @param isReserved whether the caller uses reserved capacity, which tenants cannot exhaust
 */
public record Requester(String user, Set<Payer> payers, boolean isReserved) {
    /** Stands for all clients without valid credentials. */
    public static final Requester ANONYMOUS = reserved("(anonymous)");

    /** Stands for all health probes. */
    public static final Requester PROBE = reserved("(probes)");

    /** The {@code Requester} that all clients with permission to read the metrics share, so they have common limits. */
    public static final Requester METRICS = reserved("(metrics)");

    /**
     * The tenant, and the namespace within that tenant, whose limits a request counts against.
     *
     * @param namespace a namespace's name. For requests that belong to no single namespace, a placeholder in
     *     parentheses such as {@code (team)}, which cannot be the name of a real namespace.
     */
    public record Payer(Tenant tenant, String namespace) {
        static Payer single(String namespace) {
            return new Payer(Tenant.single(namespace), namespace);
        }

        /**
         * Returns the payer for requests that count against a team as a whole, and not against one of its namespaces.
         */
        public static Payer common(Tenant team) {
            return new Payer(team, "(team)");
        }
    }

    /**
     * Returns the {@code Requester} for a user who has roles in the given namespaces and teams.
     *
     * <p>If the user has roles in several namespaces of one team, the user's requests count against the team as a whole
     * ({@link Payer#common}). If they counted against the individual namespaces, this one user could exhaust the limits
     * of all those namespaces.
     */
    public static Requester of(
            String user, Collection<String> namespaces, Collection<String> teamIds, Tenants tenants) {
        Map<Tenant, Payer> payers = new HashMap<>();
        teamIds.stream().map(Tenant::team).forEach(team -> payers.put(team, Payer.common(team)));
        for (String namespace : namespaces) {
            Tenant tenant = tenants.of(namespace);
            payers.put(tenant, payers.containsKey(tenant) ? Payer.common(tenant) : new Payer(tenant, namespace));
        }
        return payers.isEmpty() ? in("(no namespace)", user) : new Requester(user, Set.copyOf(payers.values()), false);
    }

    private static Requester reserved(String name) {
        return new Requester(name, Set.of(Payer.single(name)), true);
    }

    /**
     * Returns the {@code Requester} for an administrator of the whole gateway. Administrators use reserved capacity,
     * which tenants cannot exhaust.
     */
    public static Requester administrator(String user) {
        return new Requester(user, Set.of(Payer.single("(administrators)")), true);
    }

    /**
     * Returns a {@code Requester} whose requests count against a single tenant that is not a team.
     *
     * @param namespace the name of a namespace that has no team. It may instead be any other key that should get its
     *     own limits as if it were a tenant, such as the network of an unauthenticated client.
     */
    public static Requester in(String namespace, String user) {
        return new Requester(user, Set.of(Payer.single(namespace)), false);
    }

    /**
     * Returns the one namespace that the caller's requests count against. Returns an empty string if there are several,
     * or if the requests count against a placeholder such as {@code (administrators)}.
     */
    public String soleNamespace() {
        String first = payers.iterator().next().namespace();
        return payers.size() == 1 && !first.startsWith("(") ? first : "";
    }

    public boolean isAuthenticated() {
        return !equals(ANONYMOUS) && !equals(PROBE);
    }
}
