package io.rollcall.server.console;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.rollcall.adminui.ConsoleReports.Heartbeats;
import io.rollcall.server.liveness.Ticker;
import io.rollcall.server.namespace.NamespaceName;
import io.rollcall.server.namespace.NodeId;
import io.rollcall.server.namespace.Session;
import io.rollcall.server.registry.LeaseKeeper;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/**
 * Records the heartbeats of nodes whose page was open within the last hour, at most {@value #MOST_NODES} nodes. It looks
 * at their leases a few times a second, so that heartbeats themselves cost nothing more; of several within {@link
 * #PERIOD} it sees the last.
 *
 * <p>Threads: one calls {@link #look}; any asks for recordings.
 */
public final class HeartbeatRecorder {
    /** How often {@link #look} should be called. */
    public static final Duration PERIOD = Duration.ofMillis(250);

    static final Duration KEPT = Duration.ofHours(1);
    private static final int MOST_NODES = 500;
    private static final int MOST_HEARTBEATS = 1_024;
    /** The clock is read twice for one heartbeat; two that are closer to each other are the same. */
    private static final long SAME_NANOS = Duration.ofMillis(20).toNanos();

    private final LeaseKeeper leases;
    private final BiFunction<NamespaceName, NodeId, @Nullable Session> sessions;
    private final Ticker ticker;
    private final Clock clock;
    private final Cache<Watched, Recording> recordings;

    private record Watched(NamespaceName namespace, NodeId node) {}

    /** Guarded by itself. */
    private static final class Recording {
        private final Instant since;
        private final Deque<Instant> times = new ArrayDeque<>();
        private long last;

        Recording(Instant since) {
            this.since = since;
        }

        synchronized void heard(long beat, Instant at) {
            if (times.isEmpty() || beat - last > SAME_NANOS) {
                last = beat;
                times.add(at);
            }
            while (times.size() > MOST_HEARTBEATS
                    || (!times.isEmpty() && times.getFirst().isBefore(at.minus(KEPT)))) {
                times.remove();
            }
        }

        synchronized Heartbeats heartbeats() {
            return new Heartbeats(since, List.copyOf(times));
        }
    }

    /** @param sessions returns a node's current session; null: it is not registered */
    public HeartbeatRecorder(
            LeaseKeeper leases,
            BiFunction<NamespaceName, NodeId, @Nullable Session> sessions,
            Ticker ticker,
            Clock clock) {
        this.leases = leases;
        this.sessions = sessions;
        this.ticker = ticker;
        this.clock = clock;
        this.recordings = Caffeine.newBuilder()
                .maximumSize(MOST_NODES)
                .expireAfterAccess(KEPT)
                .ticker(ticker::nanos)
                .build();
    }

    /** Returns what was recorded of a node, and goes on for another hour. */
    Heartbeats of(NamespaceName namespace, NodeId node) {
        Recording recording = recordings.get(new Watched(namespace, node), watched -> new Recording(clock.instant()));
        look(new Watched(namespace, node), recording);
        return recording.heartbeats();
    }

    /** Looks for new heartbeats. Returns at once. */
    public void look() {
        recordings.asMap().forEach(this::look); // a look at the map's entries does not prolong them
    }

    private void look(Watched watched, Recording recording) {
        Session session = sessions.apply(watched.namespace(), watched.node());
        if (session != null) {
            leases.silence(watched.namespace(), session)
                    .ifPresent(silence -> recording.heard(
                            ticker.nanos() - silence.toNanos(), clock.instant().minus(silence)));
        }
    }
}
