package io.rollcall.server.registry;

import com.github.benmanes.caffeine.cache.Ticker;
import io.rollcall.server.base.identity.NamespaceName;
import java.io.IOException;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;

/** A registry without a writer thread. A test calls {@link #turn} to execute the queued commands on the test thread. */
public final class SteppedRegistry {
    private static final Duration READ_TIMEOUT = Duration.ofSeconds(1);

    private final Registry registry;
    private final Ticker ticker;
    private final Queue<WaitingRead> reads = new ArrayDeque<>();

    private record WaitingRead(CompletableFuture<?> result, long since) {}

    /** Takes the same parameters as {@link Registry#open}, except for the wall clock. */
    public SteppedRegistry(
            RegistryStore store,
            AuditSink audit,
            Collection<NamespaceName> names,
            List<RegistryListener> listeners,
            Ticker ticker)
            throws IOException {
        this.ticker = ticker;
        registry = new Registry(
                store,
                audit,
                names,
                listeners,
                Clock.systemUTC(),
                ticker,
                read -> reads.add(new WaitingRead(read, ticker.read())));
    }

    public Registry registry() {
        return registry;
    }

    /** Executes one round of queued commands, and times out the reads that have waited too long. */
    public void turn() {
        while (!reads.isEmpty() && ticker.read() - reads.element().since() > READ_TIMEOUT.toNanos()) {
            reads.remove().result().completeExceptionally(new TimeoutException());
        }
        try {
            registry.turn();
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }
}
