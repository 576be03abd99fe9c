package io.rollcall.server.admin.backend;

import io.rollcall.server.admin.ConsoleBackend;
import io.rollcall.server.admin.ConsoleBackend.Subscription;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.registry.LogEntry;
import io.rollcall.server.registry.NamespaceState;
import io.rollcall.server.registry.RegistryListener;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/**
 * Notifies the console when a namespace changes. This listener is separate from the console because it must be
 * registered with the registry before the console is created. The console subscribes to this listener later.
 * Thread-safe.
 */
public final class ConsoleChanges implements RegistryListener {
    private final Set<Consumer<String>> listeners = ConcurrentHashMap.newKeySet();

    @Override
    public void begin(NamespaceName namespace, NamespaceState state, List<LogEntry> history) {
        notifyListeners(namespace.value());
    }

    @Override
    public void end(NamespaceName namespace) {
        notifyListeners(namespace.value());
    }

    /**
     * Notifies the console of a new alarm, or of a new audit event other than a registry change. The {@code namespace}
     * argument is empty if the alarm or event concerns the whole gateway.
     */
    public void reported(Optional<NamespaceName> namespace) {
        notifyListeners(namespace.map(NamespaceName::value).orElse(ConsoleBackend.GATEWAY));
    }

    @Override
    public void committed(NamespaceName namespace, NamespaceState after, List<LogEntry> entries) {
        notifyListeners(namespace.value());
    }

    private void notifyListeners(String scope) {
        listeners.forEach(listener -> listener.accept(scope));
    }

    Subscription subscribe(Consumer<String> listener) {
        listeners.add(listener);
        return () -> listeners.remove(listener);
    }
}
