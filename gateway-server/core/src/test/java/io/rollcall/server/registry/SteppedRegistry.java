package io.rollcall.server.registry;

import com.github.benmanes.caffeine.cache.Ticker;
import io.rollcall.server.namespace.NamespaceName;
import java.io.IOException;
import java.time.Clock;
import java.util.Collection;
import java.util.List;

/** A registry without a writer thread. A test calls {@link #turn} to execute the queued commands on the test thread. */
public final class SteppedRegistry {
    private final Registry registry;

    /** Takes the same parameters as {@link Registry#open}, except for the wall clock. */
    public SteppedRegistry(
            RegistryStore store,
            AuditSink audit,
            Collection<NamespaceName> names,
            List<RegistryListener> listeners,
            Ticker ticker)
            throws IOException {
        registry = Registry.prepare(store, audit, names, listeners, Clock.systemUTC(), ticker);
    }

    public Registry registry() {
        return registry;
    }

    /** Executes one round of queued commands. */
    public void turn() {
        try {
            registry.turn();
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }
}
