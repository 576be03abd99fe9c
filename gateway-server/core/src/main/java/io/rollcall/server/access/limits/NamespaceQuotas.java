package io.rollcall.server.access.limits;

import io.rollcall.server.base.config.LeaseTiming;
import io.rollcall.server.base.config.Setting;
import io.rollcall.server.base.config.Settings;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.registry.BootstrapPolicy;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Holds the quotas of every namespace, which can be changed at runtime. The {@code admission} package enforces the
 * limits on rates and calls, and the {@code registry} package enforces the limits on nodes and metadata. Thread-safe.
 */
public final class NamespaceQuotas {

    private final Map<NamespaceName, Settings> effective = new ConcurrentHashMap<>();
    private final Map<NamespaceName, Quotas> typed = new ConcurrentHashMap<>();

    private final GatewayBudget budget;

    public NamespaceQuotas(Map<NamespaceName, Settings> configured, GatewayBudget budget) {
        this.budget = budget;
        replace(configured);
    }

    /** Returns the limit on what all namespaces use together. */
    public GatewayBudget budget() {
        return budget;
    }

    /**
     * Replaces the quotas. The new values apply to subsequent gRPC calls. A namespace that is missing from
     * {@code newQuotas} keeps its previous quotas, because its clients may still have calls in flight.
     */
    public synchronized void replace(Map<NamespaceName, Settings> newQuotas) {
        newQuotas.forEach(this::put);
    }

    private void put(NamespaceName namespace, Settings quotas) {
        typed.put(namespace, Quotas.from(quotas));
        // Update "effective" last, because it makes isKnown() return true. Another thread may then call of(), which
        // needs the entry in "typed".
        effective.put(namespace, quotas);
    }

    /** Forgets a deleted namespace, which must have no calls in flight. */
    public synchronized void remove(NamespaceName namespace) {
        effective.remove(namespace);
        typed.remove(namespace);
    }

    /** Returns whether the namespace has been served since the gateway started, and has not been removed. */
    public boolean isKnown(NamespaceName namespace) {
        return effective.containsKey(namespace);
    }

    /**
     * Returns the namespace's quotas.
     *
     * @throws IllegalArgumentException if the namespace is unknown
     */
    public Quotas of(NamespaceName namespace) {
        return require(typed.get(namespace), namespace);
    }

    /** Returns the namespace's settings, with the gateway-wide value for each quota that the namespace does not set. */
    public Settings effective(NamespaceName namespace) {
        return require(effective.get(namespace), namespace);
    }

    /** Returns the namespace's own lease timing, or empty if it has none or is unknown. */
    public Optional<LeaseTiming> leaseTiming(NamespaceName namespace) {
        return Optional.ofNullable(effective.get(namespace)).flatMap(Settings::leaseTiming);
    }

    /** Returns the namespace's bootstrap policy. */
    public BootstrapPolicy bootstrapPolicy(NamespaceName namespace) {
        return BootstrapPolicy.fromWireName(effective(namespace).get(Setting.BOOTSTRAP_POLICY));
    }

    private static <T> T require(@Nullable T found, NamespaceName namespace) {
        if (found == null) {
            throw new IllegalArgumentException("cannot look up quotas: unknown namespace " + namespace);
        }
        return found;
    }
}
