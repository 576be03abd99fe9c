package io.rollcall.server.quota;

import io.rollcall.server.config.Settings;
import io.rollcall.server.namespace.NamespaceName;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The quotas of every namespace, replaceable while the gateway runs. {@code admission} enforces the rates and what calls
 * hold, {@code registry} the number of nodes and their metadata. Thread-safe.
 *
 * <pre>
 *   configured   alpha: nodes 10000, reads 500, …
 *   overrides    alpha: nodes 500                    what administrators have changed
 *   in force     alpha: nodes 500, reads 500, …
 * </pre>
 */
public final class NamespaceQuotas {
    /** What replaces configured quotas. Thread-safe. */
    @FunctionalInterface
    public interface Overrides {
        /** Returns the quotas of a namespace with its overrides. */
        Settings over(NamespaceName namespace, Settings configured);
    }

    private final Overrides overrides;
    private volatile Map<NamespaceName, Settings> configured;
    private volatile Map<NamespaceName, Settings> inForce = Map.of();

    /** Without overrides. */
    public NamespaceQuotas(Map<NamespaceName, Settings> configured) {
        this(configured, (namespace, quotas) -> quotas);
    }

    /** @param overrides whose owner calls {@link #refresh} after each change */
    public NamespaceQuotas(Map<NamespaceName, Settings> configured, Overrides overrides) {
        this.configured = Map.copyOf(configured);
        this.overrides = overrides;
        refresh();
    }

    /**
     * Applies a changed configuration from the next call on. A missing namespace keeps its quotas, since one of its
     * calls may be in flight.
     */
    public synchronized void replace(Map<NamespaceName, Settings> newQuotas) {
        Map<NamespaceName, Settings> all = new HashMap<>(configured);
        all.putAll(newQuotas);
        configured = Map.copyOf(all);
        refresh();
    }

    /** Applies changed overrides from the next call on. */
    public synchronized void refresh() {
        Map<NamespaceName, Settings> all = new HashMap<>();
        configured.forEach((namespace, quotas) -> all.put(namespace, overrides.over(namespace, quotas)));
        inForce = Map.copyOf(all);
    }

    /** Returns whether the namespace is or was configured since the start. */
    public boolean isKnown(NamespaceName namespace) {
        return configured.containsKey(namespace);
    }

    /**
     * Returns the quotas in force.
     *
     * @throws IllegalArgumentException if the namespace is unknown
     */
    public Settings of(NamespaceName namespace) {
        return require(inForce.get(namespace), namespace);
    }

    /**
     * Returns the configured quotas.
     *
     * @throws IllegalArgumentException if the namespace is unknown
     */
    public Settings configured(NamespaceName namespace) {
        return require(configured.get(namespace), namespace);
    }

    private static Settings require(@Nullable Settings found, NamespaceName namespace) {
        if (found == null) {
            throw new IllegalArgumentException("no quotas for " + namespace);
        }
        return found;
    }
}
