package io.rollcall.server.console.history;

import io.rollcall.adminui.GatewayHistory;
import io.rollcall.adminui.NamespaceHistory;
import io.rollcall.server.namespace.NamespaceName;
import io.rollcall.server.registry.LogEntry;
import io.rollcall.server.registry.NamespaceState;
import io.rollcall.server.registry.RegistryListener;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.IntSupplier;
import java.util.function.ToIntFunction;
import java.util.function.ToLongFunction;

/**
 * The last hour of all namespaces, for the console: samples every ten seconds, and each leader. Kept in memory of a fixed
 * size; when that is used up, nothing is kept of further namespaces.
 *
 * <p>A restart loses the samples. The leaders come back from the registry's stored history, as far as it reaches.
 *
 * <p>Threads: the registry's writer reports changes, one timer samples, any thread reads.
 */
public final class LastHour implements RegistryListener {
    /** Between two samples. */
    public static final Duration INTERVAL = Duration.ofSeconds(10);

    static final Duration HOUR = INTERVAL.multipliedBy(SampleRing.MOST);

    private final long mostBytes;
    private final Clock clock;
    private final Map<NamespaceName, NamespaceHour> hours = new ConcurrentHashMap<>();
    private final Set<NamespaceName> leftOut = ConcurrentHashMap.newKeySet();
    /** Heartbeats counted up to the last sample; used by the timer alone. */
    private final Map<NamespaceName, Long> counted = new HashMap<>();
    /** Guarded by itself. */
    private final SampleRing handlingMicros = new SampleRing();

    /** @param mostBytes how much memory all of it may take */
    public LastHour(long mostBytes, Clock clock) {
        this.mostBytes = mostBytes;
        this.clock = clock;
    }

    @Override
    public void begin(NamespaceName namespace, NamespaceState state, List<LogEntry> history) {
        if (bytes() + NamespaceHour.BYTES > mostBytes) {
            leftOut.add(namespace);
        } else {
            hours.put(namespace, new NamespaceHour(state, history, clock.instant()));
        }
    }

    @Override
    public void end(NamespaceName namespace) {
        hours.remove(namespace);
        leftOut.remove(namespace);
    }

    @Override
    public void committed(NamespaceName namespace, NamespaceState after, List<LogEntry> entries) {
        NamespaceHour hour = hours.get(namespace);
        if (hour != null) {
            hour.committed(after, entries);
        }
    }

    /**
     * Takes the samples of one interval. Called by one thread, every {@link #INTERVAL}.
     *
     * @param heartbeats accepted of a namespace since the start
     * @param silenceMillis of its nodes now, as in {@link NamespaceHistory#silenceMillis}
     * @param handling how fast calls were answered in this interval, as in {@link GatewayHistory#handlingMicros}
     */
    public void sample(
            ToLongFunction<NamespaceName> heartbeats,
            ToIntFunction<NamespaceName> silenceMillis,
            IntSupplier handling) {
        Instant now = clock.instant();
        hours.forEach((name, hour) -> {
            long total = heartbeats.applyAsLong(name);
            Long before = counted.put(name, total);
            hour.sample((int) (total - (before == null ? 0 : before)), silenceMillis.applyAsInt(name), now);
        });
        synchronized (handlingMicros) {
            handlingMicros.add(handling.getAsInt());
        }
    }

    /** Returns the last hour of a namespace; empty if it is not served, or there was no memory left for it. */
    public Optional<NamespaceHistory> of(NamespaceName namespace) {
        return Optional.ofNullable(hours.get(namespace)).map(NamespaceHour::history);
    }

    public GatewayHistory ofGateway() {
        synchronized (handlingMicros) {
            return new GatewayHistory(INTERVAL, handlingMicros.samples(), bytes(), mostBytes, leftOut.size());
        }
    }

    private long bytes() {
        return (long) hours.size() * NamespaceHour.BYTES;
    }
}
