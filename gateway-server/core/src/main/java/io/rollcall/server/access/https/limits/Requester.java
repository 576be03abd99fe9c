package io.rollcall.server.access.https.limits;

import java.util.Set;

/**
 * The party that is charged for a request's use of a {@link FairPool}.
 *
 * @param user the name of the user or API token
 * @param namespaces the namespaces that may be charged; never empty. A caller who belongs to no particular namespace
 *     has a placeholder in parentheses, which cannot be the name of a real namespace.
 * @param isReserved whether the caller uses reserved capacity, which tenants cannot exhaust
 */
public record Requester(String user, Set<String> namespaces, boolean isReserved) {
    /** Stands for all clients without valid credentials. */
    public static final Requester ANONYMOUS = reserved("(anonymous)");

    /** Stands for all health probes. */
    public static final Requester PROBE = reserved("(probes)");

    /** Stands for all clients that are permitted to read the metrics. */
    public static final Requester METRICS = reserved("(metrics)");

    private static Requester reserved(String name) {
        return new Requester(name, Set.of(name), true);
    }

    /** Returns the caller for an administrator of the whole gateway, who uses reserved capacity. */
    public static Requester administrator(String user) {
        return new Requester(user, Set.of("(administrators)"), true);
    }

    /** Returns a caller who belongs to a single namespace. */
    public static Requester in(String namespace, String user) {
        return new Requester(user, Set.of(namespace), false);
    }

    /** Returns the caller's namespace, or an empty string if the caller has several or only a placeholder. */
    public String soleNamespace() {
        String first = namespaces.iterator().next();
        return namespaces.size() == 1 && !first.startsWith("(") ? first : "";
    }

    public boolean isAuthenticated() {
        return !equals(ANONYMOUS) && !equals(PROBE);
    }
}
