package io.rollcall.server.access.auth;

import com.github.benmanes.caffeine.cache.Ticker;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.base.identity.TenantQueue;
import io.rollcall.server.base.threads.CatchAll;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Closes the connections and streams whose credentials are no longer valid (I2). One check of all connections of a
 * namespace is called a sweep.
 *
 * <p>Valid credentials stay valid until they expire or the namespace's trust policy changes. A namespace is therefore
 * swept only after one of these events, or after a connection or stream has opened.
 *
 * <p>A single thread sweeps all namespaces, and one tenant may have many connections that are expensive to check. Each
 * sweep is therefore split into tasks of about 5 ms, and the tenants take turns running one task each. If a tenant is a
 * team with several namespaces, those take turns too. A large tenant thus cannot delay the revocations of other tenants
 * (I4), or occupy the thread for so long that the gateway's watchdog considers it hung.
 *
 * <p>A namespace's next sweep starts on schedule, even if other namespaces are still being swept.
 */
public final class ConnectionSweeper {
    private static final Logger log = LoggerFactory.getLogger(ConnectionSweeper.class);
    private static final long TURN_NANOS = Duration.ofMillis(5).toNanos();

    private final Connections connections;
    private final Executor thread;
    private final Ticker ticker;
    private final AtomicBoolean isSweepDue = new AtomicBoolean();
    private final Set<NamespaceName> inProgress = new HashSet<>();
    private final Map<NamespaceName, Sweep> latest = new HashMap<>();
    private final TenantQueue<Runnable> turns = new TenantQueue<>();

    /** One sweep of a namespace. */
    private static final class Sweep {
        /** The generation of the trust policy when the sweep began; see {@link Connections#generationOf}. */
        final OptionalLong generation;

        /** The earliest expiry among the credentials checked so far, in milliseconds since the epoch. */
        long validUntil = Long.MAX_VALUE;

        Sweep(OptionalLong generation) {
            this.generation = generation;
        }

        boolean isOutdated(OptionalLong currentGeneration, long now) {
            return currentGeneration.isEmpty() || !currentGeneration.equals(generation) || now >= validUntil;
        }
    }

    /** @param thread a single thread that runs tasks in the order of their submission */
    public ConnectionSweeper(Connections connections, Executor thread, Ticker ticker) {
        this.connections = connections;
        this.thread = thread;
        this.ticker = ticker;
    }

    /** Schedules a {@link #sweep}, unless one is already waiting to start. Any thread may call this method. */
    public void sweepSoon() {
        if (isSweepDue.compareAndSet(false, true)) {
            thread.execute(() -> {
                isSweepDue.set(false);
                sweep();
            });
        }
    }

    /**
     * Starts to sweep each namespace whose latest sweep is complete and outdated. Call this method every second, on the
     * sweeper's thread.
     */
    public void sweep() {
        connections.drainSweepRequests(latest::remove);
        latest.keySet().retainAll(connections.byNamespace().keySet());
        long now = connections.now();
        connections.byNamespace().forEach((namespace, open) -> {
            OptionalLong generation = connections.generationOf(namespace);
            Sweep previous = latest.get(namespace);
            if ((previous == null || previous.isOutdated(generation, now)) && inProgress.add(namespace)) {
                Sweep sweep = new Sweep(generation);
                latest.put(namespace, sweep);
                scheduleTurn(namespace, sweep, open.iterator());
            }
        });
    }

    private void scheduleTurn(NamespaceName namespace, Sweep sweep, Iterator<Connection> remaining) {
        turns.add(connections.tenantOf(namespace), () -> runTurn(namespace, sweep, remaining));
        try {
            thread.execute(() -> turns.takeTurn(1).forEach(Runnable::run));
        } catch (RejectedExecutionException shuttingDown) {
            inProgress.remove(namespace);
        }
    }

    private void runTurn(NamespaceName namespace, Sweep sweep, Iterator<Connection> remaining) {
        long start = ticker.read();
        while (remaining.hasNext()) {
            check(remaining.next(), sweep);
            if (remaining.hasNext() && ticker.read() - start >= TURN_NANOS) {
                scheduleTurn(namespace, sweep, remaining);
                return;
            }
        }
        inProgress.remove(namespace);
    }

    private void check(Connection connection, Sweep sweep) {
        // One failure must not prevent the remaining connections from being checked.
        CatchAll.failureOf(() -> sweep.validUntil = Math.min(sweep.validUntil, connections.sweep(connection)))
                .ifPresent(e -> {
                    sweep.validUntil = Connections.NEXT_SWEEP;
                    connection
                            .caller()
                            .addTo(log.atError())
                            .setCause(e)
                            .log(
                                    "Failed to check a connection of {}; the next periodic check will retry",
                                    connection.caller());
                });
    }
}
