package io.rollcall.server.admin.backend;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import com.github.benmanes.caffeine.cache.Ticker;
import io.rollcall.server.admin.view.Heartbeats;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.base.identity.NodeId;
import io.rollcall.server.base.identity.Session;
import io.rollcall.server.registry.NamespaceRuntime;
import io.rollcall.server.registry.liveness.Leases;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Records the heartbeat times of up to {@value #MAX_NODES} nodes. A node is recorded only if someone has viewed its
 * console page within the last hour. Instead of intercepting heartbeats, this class periodically reads the nodes'
 * leases, so it adds no cost to heartbeat processing. If a node sends several heartbeats within one {@link #PERIOD},
 * only the last is recorded.
 *
 * <p>One thread calls {@link #poll}, and any thread may read the recordings.
 */
public final class HeartbeatRecorder {
    /** The interval at which {@link #poll} should be called. */
    public static final Duration PERIOD = Duration.ofMillis(250);

    static final Duration RETENTION = Duration.ofHours(1);
    private static final int MAX_NODES = 500;
    private static final int MAX_HEARTBEATS = 1_024;

    private final Leases leases;
    private final Function<NamespaceName, NamespaceRuntime> runtimes;
    private final BiFunction<NamespaceName, NodeId, @Nullable Session> sessions;
    private final Ticker ticker;
    private final Clock clock;
    private final Cache<Watched, Recording> recordings;

    /** @param runtime distinguishes the namespace from a deleted one of the same name */
    private record Watched(NamespaceName namespace, NamespaceRuntime runtime, NodeId node) {}

    /** The recorded heartbeats of one node, guarded by the instance's monitor. */
    private static final class Recording {
        private final Instant since;
        private final Deque<Instant> times = new ArrayDeque<>();
        private long last;

        Recording(Instant since) {
            this.since = since;
        }

        synchronized void add(long heartbeatNanos, Instant at) {
            if (times.isEmpty() || heartbeatNanos - last > 0) {
                last = heartbeatNanos;
                times.add(at);
            }
            while (times.size() > MAX_HEARTBEATS
                    || (!times.isEmpty() && times.getFirst().isBefore(at.minus(RETENTION)))) {
                times.remove();
            }
        }

        synchronized Heartbeats heartbeats() {
            return new Heartbeats(since, List.copyOf(times));
        }
    }

    /** @param sessions returns a node's current session, or null if the node is not registered */
    public HeartbeatRecorder(
            Leases leases,
            Function<NamespaceName, NamespaceRuntime> runtimes,
            BiFunction<NamespaceName, NodeId, @Nullable Session> sessions,
            Ticker ticker,
            Clock clock) {
        this.leases = leases;
        this.runtimes = runtimes;
        this.sessions = sessions;
        this.ticker = ticker;
        this.clock = clock;
        this.recordings = Caffeine.newBuilder()
                .maximumSize(MAX_NODES)
                .expireAfterAccess(RETENTION)
                .ticker(ticker)
                .build();
    }

    /**
     * Returns the recorded heartbeats of a node. Calling this method starts recording the node if necessary, and
     * recording continues until one hour after the last call.
     */
    Heartbeats of(NamespaceName namespace, NodeId node) {
        Watched watched = new Watched(namespace, runtimes.apply(namespace), node);
        Recording recording = recordings.get(watched, absent -> new Recording(clock.instant()));
        poll(watched, recording);
        return recording.heartbeats();
    }

    /** Polls for new heartbeats. Does not block. */
    public void poll() {
        recordings.asMap().forEach(this::poll); // iterating does not reset the entries' one-hour expiry
    }

    private void poll(Watched watched, Recording recording) {
        Session session = sessions.apply(watched.namespace(), watched.node());
        if (session != null) {
            long now = ticker.read();
            leases.timeSinceHeartbeat(watched.namespace(), session, now)
                    .filter(elapsed -> !elapsed.isZero()) // A lease has no age while a takeover extends it.
                    .ifPresent(elapsed -> recording.add(
                            now - elapsed.toNanos(), clock.instant().minus(elapsed)));
        }
    }
}
