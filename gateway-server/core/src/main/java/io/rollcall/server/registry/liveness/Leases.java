package io.rollcall.server.registry.liveness;

import com.github.benmanes.caffeine.cache.Ticker;
import com.google.common.collect.Comparators;
import io.rollcall.server.base.config.LeaseTiming;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.base.identity.NodeId;
import io.rollcall.server.base.identity.Session;
import io.rollcall.server.registry.Change;
import io.rollcall.server.registry.LogEntry;
import io.rollcall.server.registry.NamespaceState;
import io.rollcall.server.registry.Node;
import io.rollcall.server.registry.NodeStatus;
import io.rollcall.server.registry.Ownership;
import io.rollcall.server.registry.RegistryListener;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Holds the leases of all nodes, live or failed, in the namespaces that this gateway owns. As with etcd's lessor, a
 * gateway tracks a namespace's leases only from the time it becomes the owner until it loses ownership. A failed node
 * keeps its expired lease until the node is removed from the node list. For example:
 *
 * <pre>
 *   namespace   node   lease
 *   alpha       1      renewed at 81.2 s
 *   alpha       2      renewed at 12.0 s, expired at 27.3 s
 *   beta        9      renewed at 79.9 s
 * </pre>
 *
 * <p>The registry's writer thread adds and removes leases as it commits changes, before any caller receives a reply.
 * The {@link LeaseRenewer} and the {@link LeaseSweeper} only read the maps, so heartbeats of different nodes never
 * contend for a lock.
 */
public final class Leases implements RegistryListener {
    private final Ticker ticker;
    private final Map<NamespaceName, NamespaceLeases> namespaces = new ConcurrentHashMap<>();
    private final RemoteHeartbeatAges remoteAges;
    private volatile Predicate<LeaseTiming> excusesBrokenStream = _ -> false;

    public Leases(Ticker ticker) {
        this.ticker = ticker;
        this.remoteAges = new RemoteHeartbeatAges(ticker);
    }

    /**
     * Returns the cache of heartbeat ages (the time since each node's last heartbeat) for namespaces that other
     * gateways own. Those gateways report the values.
     */
    public RemoteHeartbeatAges remoteAges() {
        return remoteAges;
    }

    /**
     * Creates the leases of a namespace when this gateway becomes its owner. Each lease starts with the full timeout,
     * so that gateway downtime does not count against the lease (T4). The previous owner may keep acknowledging
     * heartbeats for a limited time after the takeover, so each lease is also extended by that time (T1).
     */
    @Override
    public void promoted(NamespaceName namespace, NamespaceState state, Ownership ownership) {
        long now = ticker.read();
        NamespaceLeases owned = new NamespaceLeases(
                new ConcurrentHashMap<>(state.nodes().size()),
                ownership,
                now,
                ConcurrentHashMap.newKeySet(),
                ConcurrentHashMap.newKeySet());
        long extendedStart = now + ownership.credit().toNanos();
        state.nodes().values().forEach(node -> update(owned, node, extendedStart, now));
        owned.byNode().values().forEach(lease -> lease.markReconnecting(now));
        namespaces.put(namespace, owned);
    }

    /**
     * Discards any cached heartbeat ages of a namespace when this gateway starts to serve it. Such values were reported
     * earlier by another gateway, and may describe a deleted namespace that had the same name.
     */
    @Override
    public void begin(NamespaceName namespace, NamespaceState state, List<LogEntry> history) {
        remoteAges.discard(namespace);
    }

    @Override
    public void end(NamespaceName namespace) {
        remoteAges.discard(namespace);
    }

    /** Discards the leases of a namespace when this gateway stops being its owner. The new owner creates new leases. */
    @Override
    public void demoted(NamespaceName namespace) {
        namespaces.remove(namespace);
    }

    @Override
    public void committed(NamespaceName namespace, NamespaceState after, List<LogEntry> entries) {
        NamespaceLeases owned = namespaces.get(namespace);
        if (owned == null) {
            return; // this gateway does not own the namespace, or no longer serves it
        }
        long now = ticker.read();
        for (LogEntry entry : entries) {
            switch (entry.change()) {
                case Change.NodeChanged(var node, var _) -> update(owned, node, now, now);
                case Change.NodeRemoved(var _, var node, var _) -> {
                    Optional.ofNullable(owned.byNode().remove(node)).ifPresent(lease -> lease.end(now));
                    owned.absent().remove(node);
                }
                case Change.LeaderChanged _, Change.BootstrapChanged _ -> {}
            }
        }
    }

    /**
     * Brings a node's lease up to date with the node's session and status, creating a lease if the session is new.
     *
     * @param renewedAt the initial renewal time, used only if a lease is created
     */
    private static void update(NamespaceLeases owned, Node node, long renewedAt, long now) {
        Map<NodeId, Lease> leases = owned.byNode();
        Lease lease = leases.get(node.id());
        if (lease == null || !lease.session().equals(node.session())) {
            Lease fresh = new Lease(node.session(), renewedAt, node.timing(), owned.disconnected());
            Optional.ofNullable(leases.put(node.id(), fresh)).ifPresent(replaced -> replaced.end(now));
            lease = fresh;
        }
        lease.setTiming(node.timing());
        lease.setSuspected(node.status() == NodeStatus.SUSPECTED);
        if (!node.isLive()) {
            lease.end(now);
        }
        if (node.status() == NodeStatus.ACTIVE || node.hasSuccessor()) {
            owned.absent().remove(node.id());
        } else {
            owned.absent().add(node.id());
        }
    }

    /**
     * Returns the active sessions whose heartbeat streams have broken at this owner. The caller may suspect any of them
     * without waiting for {@code stream-grace}, and a later heartbeat then makes the node active again (T1).
     */
    public Stream<Session> disconnected(NamespaceName namespace) {
        NamespaceLeases owned = namespaces.get(namespace);
        return owned == null
                ? Stream.empty()
                : owned.disconnected().stream()
                        .filter(lease -> lease.suspectIf(_ -> lease.isDisconnected()))
                        .map(Lease::session);
    }

    /** Returns the sessions that are suspected, or whose heartbeat streams have broken. Scans the namespace's leases. */
    public Stream<Session> unreachable(NamespaceName namespace) {
        return all(namespace).stream()
                .filter(lease -> !lease.hasEnded() && (lease.isSuspected() || lease.isDisconnected()))
                .map(Lease::session);
    }

    /**
     * Returns the wall-clock times at which the heartbeat streams of the given nodes broke. A restart, a takeover and
     * the loss of a gateway count as a break. Omits a node that has sent a heartbeat since.
     */
    public Map<Session, Instant> brokenStreams(NamespaceName namespace, Collection<NodeId> nodes, Instant now) {
        NamespaceLeases owned = namespaces.get(namespace);
        Map<Session, Instant> times = new HashMap<>();
        for (NodeId node : nodes) {
            Lease lease = owned == null ? null : owned.byNode().get(node);
            if (lease != null) {
                lease.withoutStreamSince()
                        .ifPresent(since -> times.put(lease.session(), now.minusNanos(ticker.read() - since)));
            }
        }
        return times;
    }

    /**
     * Returns whether the node's latest session has sent no heartbeat since a restart, a takeover or a gateway's loss.
     */
    public boolean hasNotReconnected(NamespaceName namespace, NodeId node) {
        NamespaceLeases owned = namespaces.get(namespace);
        Lease lease = owned == null ? null : owned.byNode().get(node);
        return lease != null && lease.awaitsFirstHeartbeat();
    }

    /** Returns the suspected and failed nodes that have no successor, if this gateway owns the namespace. */
    public Stream<NodeId> absent(NamespaceName namespace) {
        NamespaceLeases owned = namespaces.get(namespace);
        return owned == null ? Stream.empty() : owned.absent().stream();
    }

    void forgetReconnected(NamespaceName namespace) {
        NamespaceLeases owned = namespaces.get(namespace);
        if (owned != null) {
            owned.disconnected().removeIf(lease -> !lease.isDisconnected());
        }
    }

    /** Returns the leases of a namespace, or null if this gateway is not its owner. */
    @Nullable
    NamespaceLeases find(NamespaceName namespace) {
        return namespaces.get(namespace);
    }

    /**
     * Returns the {@link Ticker} time at which this gateway became the namespace's owner, or null if this gateway is
     * not the owner.
     */
    @Nullable
    Long promotedAt(NamespaceName namespace) {
        NamespaceLeases owned = namespaces.get(namespace);
        return owned == null ? null : owned.promotedAt();
    }

    /** Sets the test of whether the gateway itself may have caused a stream of a node with that timing to break. */
    void excuseBrokenStreamsWhile(Predicate<LeaseTiming> isExcused) {
        excusesBrokenStream = isExcused;
    }

    boolean excusesBrokenStream(LeaseTiming timing) {
        return excusesBrokenStream.test(timing);
    }

    /** Returns the current {@link Ticker} time. */
    long now() {
        return ticker.read();
    }

    /**
     * Returns the time of the node's last heartbeat, for display. If that time is not available, it is estimated from
     * the node's status: an active node is assumed to have just sent a heartbeat.
     */
    public Instant lastSeen(NamespaceName namespace, Node node, Instant now) {
        if (node.silence() != null) {
            return node.silence().lastSeen();
        }
        Instant renewal = renewedAt(namespace, node, now);
        // A renewal of a silent node's lease comes from a restart or a failover, and is no heartbeat.
        return node.status() == NodeStatus.ACTIVE ? renewal : Comparators.min(renewal, node.statusSince());
    }

    /**
     * Returns the time from which the node's lease runs, or an estimate like that of {@link #lastSeen}. Heartbeats are
     * not stored (D1), so after a restart or a failover, every lease dates from that moment.
     */
    public Instant renewedAt(NamespaceName namespace, Node node, Instant now) {
        NamespaceLeases owned = namespaces.get(namespace);
        Lease lease = owned == null ? null : owned.byNode().get(node.id());
        if (lease != null && lease.session().equals(node.session())) {
            return now.minusNanos(lease.heartbeatAge(ticker.read()));
        }
        Optional<Duration> remoteAge = owned == null ? remoteAges.heartbeatAge(namespace, node.id()) : Optional.empty();
        if (remoteAge.isPresent() && node.isLive()) {
            return now.minus(remoteAge.get());
        }
        return node.status() == NodeStatus.ACTIVE ? now : node.statusSince();
    }

    /**
     * Returns the live nodes whose last heartbeat is more than two intervals old, with that age, for each namespace
     * that this gateway owns. Lists at most {@code maxNodes} nodes per namespace. Scans all leases, which can take
     * several milliseconds.
     */
    public Map<NamespaceName, Map<NodeId, Duration>> lateHeartbeatAges(int maxNodes) {
        Map<NamespaceName, Map<NodeId, Duration>> byNamespace = new HashMap<>();
        namespaces.forEach((namespace, owned) -> {
            Map<NodeId, Duration> ages = new HashMap<>();
            long now = ticker.read();
            owned.byNode().forEach((node, lease) -> {
                long age = lease.heartbeatAge(now);
                if (!lease.hasEnded()
                        && age > 2 * lease.timing().heartbeatInterval().toNanos()
                        && ages.size() < maxNodes) {
                    ages.put(node, Duration.ofNanos(age));
                }
            });
            byNamespace.put(namespace, ages);
        });
        return byNamespace;
    }

    /**
     * Returns a live view of a namespace's leases, which is empty unless this gateway is the owner. Leases may change
     * during iteration.
     */
    Collection<Lease> all(NamespaceName namespace) {
        NamespaceLeases owned = namespaces.get(namespace);
        return owned == null ? List.of() : owned.byNode().values();
    }
}
