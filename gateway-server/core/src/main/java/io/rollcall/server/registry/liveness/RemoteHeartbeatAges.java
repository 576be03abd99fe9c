package io.rollcall.server.registry.liveness;

import com.github.benmanes.caffeine.cache.Ticker;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.base.identity.NodeId;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Caches heartbeat ages (the time since each node's last heartbeat) for namespaces that other gateways own. The values
 * come from each owner's latest report. They are approximate and are used only for display. Thread-safe.
 */
public final class RemoteHeartbeatAges {
    /** Reports older than this are ignored, because the gateway that sent them may no longer own the namespace. */
    private static final Duration MAX_REPORT_AGE = Duration.ofMinutes(1);

    private final Ticker ticker;
    private final Map<NamespaceName, Report> namespaces = new ConcurrentHashMap<>();

    /**
     * An owner's report on the unresponsive nodes of one namespace.
     *
     * @param ages the time since each node's last heartbeat
     * @param receivedAt the monotonic time at which the report arrived
     */
    private record Report(Map<NodeId, Duration> ages, long receivedAt) {}

    RemoteHeartbeatAges(Ticker ticker) {
        this.ticker = ticker;
    }

    /** Stores the heartbeat ages that a namespace's owner has just reported. */
    public void update(NamespaceName namespace, Map<NodeId, Duration> ages) {
        namespaces.put(namespace, new Report(ages, ticker.read()));
    }

    /** Discards the report on a namespace. */
    void discard(NamespaceName namespace) {
        namespaces.remove(namespace);
    }

    /**
     * Returns the time since a node's last heartbeat, according to the namespace's owner. Returns empty if there is no
     * recent report or the report does not list the node. Owners report only nodes that have missed heartbeats.
     */
    Optional<Duration> heartbeatAge(NamespaceName namespace, NodeId node) {
        Report report = namespaces.get(namespace);
        long age = report == null ? 0 : ticker.read() - report.receivedAt();
        return report == null || age > MAX_REPORT_AGE.toNanos()
                ? Optional.empty()
                : Optional.ofNullable(report.ages().get(node)).map(reported -> reported.plusNanos(age));
    }
}
