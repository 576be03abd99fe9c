package io.rollcall.server.tenant.deletion;

import io.rollcall.server.base.config.GatewayConfig;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.registry.Registry;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Finds out what uses a namespace name, apart from a managed namespace. Thread-safe. */
final class NameUses {
    private final Registry registry;
    private final Supplier<Stream<String>> withRecords;
    private volatile Set<NamespaceName> configured;

    /**
     * @param withRecords supplies the namespaces that have certificate blocks or quota overrides
     */
    NameUses(GatewayConfig config, Registry registry, Supplier<Stream<String>> withRecords) {
        this.registry = registry;
        this.withRecords = withRecords;
        this.configured = config.namespaceSettings().keySet();
    }

    void configure(GatewayConfig changed) {
        configured = changed.namespaceSettings().keySet();
    }

    boolean isConfigured(NamespaceName name) {
        return configured.contains(name);
    }

    /** Returns the names that have stored data, each with its number of nodes. */
    Map<NamespaceName, Integer> withData() {
        Map<NamespaceName, Integer> nodes = new HashMap<>();
        withRecords.get().forEach(name -> nodes.put(new NamespaceName(name), 0));
        registry.withData()
                .forEach((name, state) -> nodes.put(name, state.nodes().size()));
        registry.damaged().keySet().forEach(name -> nodes.put(name, 0));
        return nodes;
    }

    /**
     * Returns whether the name has registry data while this gateway is not known to be current. That data may belong
     * to a namespace that was deleted in the meantime, because the records arrive on separate watches.
     */
    boolean mayHaveMissedADeletion(NamespaceName name) {
        return !registry.freshness().age().isZero() && registry.withData().containsKey(name);
    }

    boolean isDamaged(NamespaceName name) {
        return registry.damaged().containsKey(name);
    }
}
