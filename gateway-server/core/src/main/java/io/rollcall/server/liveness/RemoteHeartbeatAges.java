package io.rollcall.server.liveness;

import com.github.benmanes.caffeine.cache.Ticker;
import io.rollcall.peer.HeartbeatAgesReply;
import io.rollcall.peer.NamespaceHeartbeatAges;
import io.rollcall.server.namespace.NamespaceName;
import io.rollcall.server.namespace.NodeId;
import java.time.Duration;
import java.util.HashMap;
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
     * @param secondsByNode the seconds since each node's last heartbeat, by node id
     * @param receivedAt the monotonic time at which the report arrived
     */
    private record Report(Map<Integer, Integer> secondsByNode, long receivedAt) {}

    RemoteHeartbeatAges(Ticker ticker) {
        this.ticker = ticker;
    }

    /** Stores the heartbeat ages that a peer gateway reported for the namespaces that it owns. */
    public void update(HeartbeatAgesReply reply) {
        long now = ticker.read();
        for (NamespaceHeartbeatAges ages : reply.getNamespacesList()) {
            Map<Integer, Integer> secondsByNode = new HashMap<>();
            for (int i = 0; i < Math.min(ages.getNodeIdsCount(), ages.getSecondsCount()); i++) {
                secondsByNode.put(ages.getNodeIds(i), ages.getSeconds(i));
            }
            namespaces.put(new NamespaceName(ages.getNamespace()), new Report(secondsByNode, now));
        }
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
                : Optional.ofNullable(report.secondsByNode().get(node.value()))
                        .map(seconds -> Duration.ofSeconds(seconds).plusNanos(age));
    }
}
