package io.rollcall.server.admin.backend;

import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.registry.LogEntry;
import io.rollcall.server.registry.NamespaceState;
import io.rollcall.server.registry.RegistryListener;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Notifies the console when a namespace changes. This listener is separate from the console because it must be
 * registered with the registry before the console is created. The console subscribes to this listener later.
 * Thread-safe.
 */
public final class ConsoleChanges implements RegistryListener {
    private volatile Consumer<String> listener = _ -> {};

    @Override
    public void begin(NamespaceName namespace, NamespaceState state, List<LogEntry> history) {
        listener.accept(namespace.value());
    }

    @Override
    public void end(NamespaceName namespace) {
        listener.accept(namespace.value());
    }

    /**
     * Notifies the console of a new alarm, or of a new audit event other than a registry change. The {@code namespace}
     * argument is empty if the alarm or event concerns the whole gateway.
     */
    public void reported(Optional<NamespaceName> namespace) {
        listener.accept(namespace.map(NamespaceName::value).orElse(NamespaceName.GATEWAY));
    }

    @Override
    public void committed(NamespaceName namespace, NamespaceState after, List<LogEntry> entries) {
        listener.accept(namespace.value());
    }

    /**
     * Sets the listener, which receives a namespace's name after each change to that namespace, and
     * {@link NamespaceName#GATEWAY} after a change to the gateway's own state. The listener runs on the thread that
     * made the change, so it must not block or throw.
     */
    public void onChange(Consumer<String> newListener) {
        listener = newListener;
    }
}
