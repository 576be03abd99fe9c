package io.rollcall.server.registry.liveness;

import com.github.benmanes.caffeine.cache.Ticker;
import com.google.common.collect.Comparators;
import com.google.common.primitives.Longs;
import io.rollcall.server.base.config.LeaseSettings;
import io.rollcall.server.base.config.LeaseTiming;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.base.threads.SharedTimer;
import io.rollcall.server.base.threads.ThreadHeartbeat;
import io.rollcall.server.registry.NamespaceRegistry;
import io.rollcall.server.registry.Registry;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Periodically checks all leases and submits the resulting node status changes to the registry's writer thread. Each
 * such check is called a sweep.
 *
 * <p>A node is suspected when it misses heartbeats, or when its heartbeat stream closes and no heartbeat follows within
 * a grace period. The node becomes active again with its next heartbeat. The node's lease expires, and the node is
 * marked failed, when no heartbeat has arrived for longer than the session's node timeout, excluding the
 * gateway's own pauses ({@link GatewayPauses}). A failed node is removed from the node list after
 * {@link LeaseSettings#failedRetention}.
 *
 * <p>A dedicated thread checks the leases and seals those that have timed out. A sealed lease cannot be renewed while
 * its expiry is being committed. The registry's writer thread then commits the status changes and ends the sealed
 * leases.
 */
public final class LeaseSweeper implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(LeaseSweeper.class);
    private static final Duration MAX_PERIOD = Duration.ofSeconds(1);
    private static final Duration MIN_PERIOD = Duration.ofMillis(20);

    /**
     * The number of sweeps (checks of all leases) per node timeout. With 20 sweeps, a timed-out lease goes undetected
     * for at most 5% of the timeout.
     */
    private static final int SWEEPS_PER_TIMEOUT = 20;

    private final Registry registry;
    private final Leases leases;
    private final LeaseSettings settings;
    private final GatewayPauses pauses;
    private final PauseWarnings warnings;
    private final LeaseRules rules;
    private final Clock clock;
    private CompletableFuture<?> nextSweep = CompletableFuture.completedFuture(null);
    private volatile BooleanSupplier hasHandshakeBacklog = () -> false;
    private volatile Supplier<List<String>> gateways = List::of;
    private List<String> previousGateways = List.of();
    private volatile boolean isClosed;
    private final SharedTimer executor = new SharedTimer("lease-sweeper");

    public LeaseSweeper(Registry registry, Leases leases, LeaseSettings settings, Ticker ticker, Clock clock) {
        this.registry = registry;
        this.leases = leases;
        this.settings = settings;
        // One sweeper checks all namespaces, and a pause of the gateway affects them all. The interval between sweeps
        // is therefore derived from the gateway's default node timeout, and not from any namespace's own timeout.
        this.pauses = new GatewayPauses(ticker, period(settings.defaults().nodeTimeout()), LeaseTiming.MAX_TIMEOUT);
        this.warnings = new PauseWarnings(period(settings.defaults().nodeTimeout()));
        this.rules = new LeaseRules(settings, pauses);
        this.clock = clock;
    }

    /**
     * Returns the interval between two sweeps (checks of all leases). A timed-out lease can go undetected for at most
     * this long (T2).
     */
    public static Duration period(Duration nodeTimeout) {
        Duration period = nodeTimeout.dividedBy(SWEEPS_PER_TIMEOUT);
        return Comparators.max(MIN_PERIOD, Comparators.min(period, MAX_PERIOD));
    }

    /**
     * Starts the periodic sweeps (checks of all leases). Each sweep first waits until the network event loops have
     * handled their pending input, so that heartbeats that have already arrived can renew their leases. If the event
     * loops are overloaded, the sweep is late. That delay is recorded as a gateway pause, and does not count against
     * any lease (T4).
     *
     * @param eventLoopsCaughtUp returns a future that completes once the event loops have handled their pending input
     * @param hasHandshakeBacklog returns whether nodes have to wait for their TLS handshakes at any gateway
     * @param gateways returns the ids of the gateways to which nodes can connect
     */
    public void start(
            Supplier<CompletableFuture<?>> eventLoopsCaughtUp,
            BooleanSupplier hasHandshakeBacklog,
            Supplier<List<String>> gateways) {
        this.gateways = gateways;
        this.hasHandshakeBacklog = hasHandshakeBacklog;
        pauses.start();
        leases.excuseBrokenStreamsWhile(pauses::mayHaveBrokenStreams);
        long period = period(settings.defaults().nodeTimeout()).toNanos();
        executor.scheduleWithFixedDelay(() -> sweepAfter(eventLoopsCaughtUp), period, period, TimeUnit.NANOSECONDS);
    }

    /** Schedules a sweep, unless the previous one is still waiting for the event loops. */
    private void sweepAfter(Supplier<CompletableFuture<?>> eventLoopsCaughtUp) {
        if (nextSweep.isDone()) {
            nextSweep = eventLoopsCaughtUp.get().thenRun(() -> executor.execute(this::sweep));
        }
    }

    /**
     * Checks all leases immediately instead of waiting for the next period. Tests call this method after they have
     * advanced the clock. May be called from any thread.
     *
     * @return a future that completes when the resulting changes have been committed or have failed
     */
    public CompletableFuture<Void> sweepNow() {
        return CompletableFuture.runAsync(this::sweep, executor)
                .thenComposeAsync(
                        _ -> CompletableFuture.allOf(registry.all().stream()
                                .map(this::sweepOf)
                                .map(NamespaceSweep::whenCommitted)
                                .toArray(CompletableFuture<?>[]::new)),
                        executor);
    }

    /** Returns the sweeper thread's progress signal, which is used to detect that the thread has hung. */
    public ThreadHeartbeat threadHeartbeat() {
        return executor.heartbeat();
    }

    /**
     * Checks the leases of each namespace in turn. Does nothing while the store is unwritable, because no change could
     * be committed and an expired node could not register again. The time until the store recovers counts as a gateway
     * pause, and so does not count against any lease (T4).
     */
    void sweep() {
        if (!registry.storeHealth().isWritable()) {
            warnings.recordUnwritableStore();
            return;
        }
        warnings.recordSweep(pauses.tick(), pauses.now()).ifPresent(log::warn);
        boolean hasBacklog = hasHandshakeBacklog.getAsBoolean();
        if (hasBacklog) {
            pauses.recordHandshakeBacklog();
        }
        List<String> currentGateways = gateways.get();
        boolean isGatewayLost = !currentGateways.containsAll(previousGateways);
        previousGateways = currentGateways;
        for (NamespaceRegistry namespace : registry.all()) {
            if (namespace.state().revision() == 0 && !hasBacklog && !isGatewayLost) {
                continue; // No node has ever registered.
            }
            NamespaceSweep sweep = sweepOf(namespace);
            if (hasBacklog) {
                sweep.recordHandshakeBacklog();
            }
            if (isGatewayLost) {
                sweep.recordGatewayLoss();
            }
            sweep.sweep();
        }
    }

    private NamespaceSweep sweepOf(NamespaceRegistry namespace) {
        return namespace
                .runtime()
                .get(
                        NamespaceSweep.class,
                        () -> new NamespaceSweep(namespace, leases, settings, rules, clock, () -> isClosed));
    }

    /**
     * Returns whether every running node of the namespace has had time to contact this gateway. The node list is then
     * complete, even if the registry started empty.
     *
     * <p>This is true once the gateway has owned the namespace for a node timeout, not counting the gateway's own
     * pauses. If reconnecting nodes are queued for their TLS handshakes, the timeout is counted from when that queue is
     * gone. May be called from any thread.
     */
    public boolean hasCompleteNodeList(NamespaceName namespace) {
        Long promotedAt = leases.promotedAt(namespace);
        return promotedAt != null
                && registry.find(namespace)
                        .map(this::sweepOf)
                        .filter(sweep -> !sweep.mayNodesBeReconnecting(promotedAt))
                        .isPresent();
    }

    /**
     * Returns for how long nodes have been able to reach this owner of the namespace since a {@link Ticker} time. The
     * result omits the gateway's pauses, and everything before the latest restart, takeover or loss of a gateway. It is
     * zero if this gateway is not the owner. May be called from any thread.
     */
    public Duration serviceSince(NamespaceRegistry namespace, long time) {
        Long promotedAt = leases.promotedAt(namespace.name());
        if (promotedAt == null) {
            return Duration.ZERO;
        }
        long interruptedAt = sweepOf(namespace).lastBacklogOr(promotedAt);
        return Duration.ofNanos(Longs.min(pauses.since(time), pauses.since(promotedAt), pauses.since(interruptedAt)));
    }

    /** Stops sweeping. Status changes that have not yet been submitted to the registry's writer are discarded. */
    @Override
    public void close() {
        isClosed = true;
        executor.shutdownNow();
    }
}
