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
 *
 * <p>An administrator can override a namespace's configured quotas. The resulting values are called the effective
 * quotas. For example:
 *
 * <pre>
 *                quota-nodes   quota-read-rate
 *   configured   10000         500
 *   override     200           none
 *   effective    200           500
 * </pre>
 */
public final class NamespaceQuotas {
    /** Supplies the overrides that take precedence over the configured quotas. Implementations must be thread-safe. */
    @FunctionalInterface
    public interface Overrides {
        /** Returns the configured quotas with the namespace's overrides applied. */
        Settings apply(NamespaceName namespace, Settings configured);
    }

    private final Overrides overrides;
    private final Map<NamespaceName, Settings> configured = new ConcurrentHashMap<>();
    private final Map<NamespaceName, Settings> effective = new ConcurrentHashMap<>();
    private final Map<NamespaceName, Quotas> typed = new ConcurrentHashMap<>();

    /** Creates an instance without overrides. */
    public NamespaceQuotas(Map<NamespaceName, Settings> configured) {
        this(configured, (namespace, quotas) -> quotas);
    }

    /** @param overrides the source of overrides; {@link #refresh} must be called whenever they change */
    public NamespaceQuotas(Map<NamespaceName, Settings> configured, Overrides overrides) {
        this.overrides = overrides;
        replace(configured);
    }

    /**
     * Replaces the configured quotas. The new values apply to subsequent gRPC calls. A namespace that is missing from
     * {@code newQuotas} keeps its previous quotas, because its clients may still have calls in flight.
     */
    public synchronized void replace(Map<NamespaceName, Settings> newQuotas) {
        newQuotas.forEach(this::put);
    }

    /**
     * Recomputes every namespace's effective quotas from the current overrides. Subsequent gRPC calls use the result.
     */
    public synchronized void refresh() {
        configured.forEach(this::put);
    }

    private void put(NamespaceName namespace, Settings quotas) {
        Settings overridden = overrides.apply(namespace, quotas);
        typed.put(namespace, Quotas.from(overridden));
        effective.put(namespace, overridden);
        configured.put(namespace, quotas); // This comes last, because it makes the namespace known.
    }

    /** Returns whether the namespace has been configured at any time since the gateway started. */
    public boolean isKnown(NamespaceName namespace) {
        return configured.containsKey(namespace);
    }

    /**
     * Returns the effective quotas, including overrides.
     *
     * @throws IllegalArgumentException if the namespace is unknown
     */
    public Quotas of(NamespaceName namespace) {
        return require(typed.get(namespace), namespace);
    }

    /** Returns the same values as {@link #of} by setting, for the console's quota editor. */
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

    /** Returns the namespace's effective limit on open connections. */
    public int maxConnections(NamespaceName namespace) {
        return of(namespace).connections();
    }

    /**
     * Returns the quotas from the configuration, without overrides.
     *
     * @throws IllegalArgumentException if the namespace is unknown
     */
    public Settings configured(NamespaceName namespace) {
        return require(configured.get(namespace), namespace);
    }

    private static <T> T require(@Nullable T found, NamespaceName namespace) {
        if (found == null) {
            throw new IllegalArgumentException("cannot look up quotas: unknown namespace " + namespace);
        }
        return found;
    }
}
