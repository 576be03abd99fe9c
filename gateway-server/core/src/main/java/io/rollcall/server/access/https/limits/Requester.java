package io.rollcall.server.access.https.limits;

import io.rollcall.server.base.identity.Tenant;
import io.rollcall.server.base.identity.Tenants;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/**
 * The party that is charged for a request's use of a {@link FairPool}.
 *
 * @param user the name of the user or API token
 * @param payers the parties that may be charged, one for each tenant; never empty
 * @param isReserved whether the caller uses reserved capacity, which tenants cannot exhaust
 */
public record Requester(String user, Set<Payer> payers, boolean isReserved) {
    /** Stands for all clients without valid credentials. */
    public static final Requester ANONYMOUS = reserved("(anonymous)");

    /** Stands for all health probes. */
    public static final Requester PROBE = reserved("(probes)");

    /** Stands for all clients that are permitted to read the metrics. */
    public static final Requester METRICS = reserved("(metrics)");

    /**
     * The account that is charged for a request: a tenant, and a namespace within that tenant.
     *
     * @param namespace a namespace's name, or a placeholder in parentheses, which cannot be the name of a real
     *     namespace
     */
    public record Payer(Tenant tenant, String namespace) {
        static Payer single(String namespace) {
            return new Payer(Tenant.single(namespace), namespace);
        }

        /** Returns the payer for everything that is charged to a team, but to none of its namespaces. */
        public static Payer common(Tenant team) {
            return new Payer(team, "(team)");
        }
    }

    /**
     * Returns a caller with roles in the given namespaces and teams.
     *
     * <p>A caller with roles in several namespaces of one team is charged to that team's common payer. If the
     * namespaces were charged instead, the caller could use up the share of each one in turn.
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

    /** Returns the caller for an administrator of the whole gateway, who uses reserved capacity. */
    public static Requester administrator(String user) {
        return new Requester(user, Set.of(Payer.single("(administrators)")), true);
    }

    /** Returns a caller who belongs to a single namespace without a team, or to a placeholder. */
    public static Requester in(String namespace, String user) {
        return new Requester(user, Set.of(Payer.single(namespace)), false);
    }

    /** Returns the caller's namespace, or an empty string if the caller has several or only a placeholder. */
    public String soleNamespace() {
        String first = payers.iterator().next().namespace();
        return payers.size() == 1 && !first.startsWith("(") ? first : "";
    }

    public boolean isAuthenticated() {
        return !equals(ANONYMOUS) && !equals(PROBE);
    }
}
