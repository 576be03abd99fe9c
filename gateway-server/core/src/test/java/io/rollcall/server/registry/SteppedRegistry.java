package io.rollcall.server.registry;

import io.rollcall.server.namespace.NamespaceName;
import java.io.IOException;
import java.time.Clock;
import java.util.Collection;
import java.util.List;
import java.util.function.LongSupplier;

/** A registry without a thread of its own: the test takes the writer's turns, one after the other. */
public final class SteppedRegistry {
    private final Registry registry;

    /** As {@link Registry#open}. */
    public SteppedRegistry(
            RegistryStore store,
            AuditSink audit,
            Collection<NamespaceName> names,
            List<RegistryListener> listeners,
            LongSupplier nanos)
            throws IOException {
        registry = Registry.prepare(store, audit, names, listeners, Clock.systemUTC(), nanos);
    }

    public Registry registry() {
        return registry;
    }

    /** Executes what is waiting. */
    public void turn() {
        try {
            registry.turn();
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }
}
