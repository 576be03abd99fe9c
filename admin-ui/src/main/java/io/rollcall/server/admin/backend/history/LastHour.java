package io.rollcall.server.admin.backend.history;

import io.rollcall.server.admin.view.GatewayHistory;
import io.rollcall.server.admin.view.NamespaceHistory;
import io.rollcall.server.admin.view.NamespaceHistory.LeaderSpan;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.registry.LogEntry;
import io.rollcall.server.registry.NamespaceState;
import io.rollcall.server.registry.RegistryListener;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.IntSupplier;

/**
 * Keeps one hour of history for each namespace, for display in the console. The history consists of a sample of each
 * metric every ten seconds, and every leader change. Total memory usage is limited. Namespaces that are added after the
 * memory limit is reached have no history.
 *
 * <p>The samples are lost on restart. The leader history is rebuilt from the recent changes that the registry retains.
 *
 * <p>The registry's writer thread reports changes, one timer thread takes samples, and any thread may read.
 */
public final class LastHour implements RegistryListener {
    /** The time between samples. */
    public static final Duration INTERVAL = Duration.ofSeconds(10);

    static final Duration HOUR = INTERVAL.multipliedBy(SampleRing.CAPACITY);

    /** The memory that the histories of all namespaces may use together. */
    private static final long MAX_BYTES = 64 << 20;

    private final Clock clock;
    private final Map<NamespaceName, NamespaceHour> hours = new ConcurrentHashMap<>();
    private final Set<NamespaceName> excluded = ConcurrentHashMap.newKeySet();
    /**
     * The gateway's p99 call latency in each sampling interval, in microseconds. Synchronize on this ring to access it.
     */
    private final SampleRing latencySamples = new SampleRing();

    public LastHour(Clock clock) {
        this.clock = clock;
    }

    @Override
    public void begin(NamespaceName namespace, NamespaceState state, List<LogEntry> history) {
        if (bytes() + NamespaceHour.BYTES > MAX_BYTES) {
            excluded.add(namespace);
        } else {
            hours.put(namespace, new NamespaceHour(state, history, clock.instant()));
        }
    }

    @Override
    public void end(NamespaceName namespace) {
        hours.remove(namespace);
        excluded.remove(namespace);
    }

    @Override
    public void committed(NamespaceName namespace, NamespaceState after, List<LogEntry> entries) {
        NamespaceHour hour = hours.get(namespace);
        if (hour != null) {
            hour.committed(after, entries);
        }
    }

    /**
     * Records one sample of each metric. Must be called every {@link #INTERVAL}, always from the same thread.
     *
     * @param latencyMicros returns the p99 call latency of this interval, as in {@link GatewayHistory#latencyMicros}
     */
    public void sample(IntSupplier latencyMicros) {
        Instant now = clock.instant();
        hours.values().forEach(hour -> hour.sample(now));
        synchronized (latencySamples) {
            latencySamples.add(latencyMicros.getAsInt());
        }
    }

    /**
     * Returns the history of a namespace. Returns empty if the gateway does not serve the namespace, or keeps no
     * history for it because the memory limit was reached.
     */
    public Optional<NamespaceHistory> of(NamespaceName namespace) {
        return Optional.ofNullable(hours.get(namespace)).map(NamespaceHour::history);
    }

    /** Returns the successive leaders of a namespace, oldest first, or an empty list if it has no history. */
    public List<LeaderSpan> leadersOf(NamespaceName namespace) {
        NamespaceHour hour = hours.get(namespace);
        return hour == null ? List.of() : hour.leaders();
    }

    public GatewayHistory ofGateway() {
        synchronized (latencySamples) {
            return new GatewayHistory(INTERVAL, latencySamples.samples(), bytes(), MAX_BYTES, excluded.size());
        }
    }

    private long bytes() {
        return (long) hours.size() * NamespaceHour.BYTES;
    }
}
