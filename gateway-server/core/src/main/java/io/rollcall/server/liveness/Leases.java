package io.rollcall.server.liveness;

import io.rollcall.server.namespace.NamespaceName;
import io.rollcall.server.namespace.NodeId;
import io.rollcall.server.namespace.Session;
import io.rollcall.server.registry.Change;
import io.rollcall.server.registry.LeaseKeeper;
import io.rollcall.server.registry.LogEntry;
import io.rollcall.server.registry.NamespaceRegistry;
import io.rollcall.server.registry.NamespaceState;
import io.rollcall.server.registry.Node;
import io.rollcall.server.registry.NodeStatus;
import io.rollcall.server.registry.RegistryListener;
import io.rollcall.server.registry.Tenure;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;

/**
 * The leases of all listed nodes of the namespaces for which this gateway decides; a failed node's lease has ended.
 *
 * <pre>
 *   alpha → { 1 → last beat 81.2 s,  2 → last beat 12.0 s, ended 27.3 s,  3 → last beat 80.9 s }
 *   beta  → { 9 → last beat 79.9 s }
 * </pre>
 *
 * <p>Threads: the writer adds and removes leases when changes are committed, before any caller is answered; heartbeats
 * and the sweep only look up. No lock is shared between nodes.
 */
public final class Leases implements RegistryListener, LeaseKeeper {
    private final Ticker ticker;
    private final Map<NamespaceName, NamespaceLeases> namespaces = new ConcurrentHashMap<>();
    private final DistantSilences distant;

    public Leases(Ticker ticker) {
        this.ticker = ticker;
        this.distant = new DistantSilences(ticker);
    }

    /** Returns what other gateways tell of the nodes that they hear. */
    public DistantSilences distant() {
        return distant;
    }

    /**
     * Gives every node of a namespace its full time after a restart, or after the namespace was not served for a while
     * (T4), and the time for which another gateway may have heard it (T1).
     */
    @Override
    public void decides(NamespaceName namespace, NamespaceState state, Tenure tenure) {
        long now = ticker.nanos();
        Map<NodeId, Lease> leases = new ConcurrentHashMap<>(state.nodes().size());
        long heardElsewhere = now + tenure.credit().toNanos();
        state.nodes().values().forEach(node -> update(leases, node, heardElsewhere, now));
        namespaces.put(namespace, new NamespaceLeases(leases, tenure, ticker, now));
    }

    /** Forgets them: another gateway has its own. */
    @Override
    public void standsBy(NamespaceName namespace) {
        namespaces.remove(namespace);
    }

    @Override
    public void committed(NamespaceName namespace, NamespaceState after, List<LogEntry> entries) {
        NamespaceLeases running = namespaces.get(namespace);
        if (running == null) {
            return; // another gateway decides, or it is not served any more
        }
        Map<NodeId, Lease> leases = running.byNode();
        long now = ticker.nanos();
        for (LogEntry entry : entries) {
            Change change = entry.change();
            if (change instanceof Change.NodeChanged changed) {
                update(leases, changed.node(), now, now);
            } else if (change instanceof Change.NodeGone gone) {
                Optional.ofNullable(leases.remove(gone.node())).ifPresent(lease -> lease.end(now));
            }
        }
    }

    /** @param heard the last beat of a lease that begins */
    private static void update(Map<NodeId, Lease> leases, Node node, long heard, long now) {
        Lease lease = leases.get(node.id());
        if (lease == null || !lease.session().equals(node.session())) {
            Lease fresh = new Lease(node.session(), heard);
            Optional.ofNullable(leases.put(node.id(), fresh)).ifPresent(replaced -> replaced.end(now));
            lease = fresh;
        }
        lease.suspected(node.status() == NodeStatus.SUSPECTED);
        if (!node.isLive()) {
            lease.end(now);
        }
    }

    @Override
    public CompletableFuture<Boolean> beat(NamespaceName namespace, NodeId node, long incarnationNumber) {
        NamespaceLeases leases = namespaces.get(namespace);
        return leases == null
                ? CompletableFuture.failedFuture(NamespaceRegistry.decidedElsewhere())
                : leases.outcome(leases.find(node, incarnationNumber), ticker.nanos());
    }

    /** Returns the leases of a namespace; null: another gateway decides for it. */
    @Nullable
    NamespaceLeases find(NamespaceName namespace) {
        return namespaces.get(namespace);
    }

    /** Returns when the leases of a namespace began, on the clock of the beats; null: they do not run here. */
    @Nullable
    Long runningSince(NamespaceName namespace) {
        NamespaceLeases running = namespaces.get(namespace);
        return running == null ? null : running.since();
    }

    /** Returns the current time on the clock of the beats. */
    long now() {
        return ticker.nanos();
    }

    @Override
    public Optional<Duration> silence(NamespaceName namespace, Session session) {
        return Optional.ofNullable(namespaces.get(namespace))
                .map(running -> running.byNode().get(session.node()))
                .filter(lease -> lease.session().equals(session))
                .map(lease -> Duration.ofNanos(lease.silence(ticker.nanos())));
    }

    @Override
    public Instant lastSeen(NamespaceName namespace, Node node, Instant now) {
        NamespaceLeases running = namespaces.get(namespace);
        Lease lease = running == null ? null : running.byNode().get(node.id());
        if (lease != null && lease.session().equals(node.session())) {
            return now.minusNanos(lease.silence(ticker.nanos()));
        }
        Optional<Duration> silence = running == null ? distant.of(namespace, node.id()) : Optional.empty();
        if (silence.isPresent() && node.isLive()) {
            return now.minus(silence.get());
        }
        return node.status() == NodeStatus.ACTIVE ? now : node.statusSince();
    }

    /**
     * Returns within how many milliseconds 99 of 100 live nodes of a namespace were last heard from; -1: there is none.
     * Looks at all of its leases, which takes some milliseconds for 10,000 nodes.
     */
    public int silenceMillis99(NamespaceName namespace) {
        long now = ticker.nanos();
        long[] silences = StreamSupport.stream(all(namespace).spliterator(), false)
                .filter(lease -> !lease.hasEnded())
                .mapToLong(lease -> lease.silence(now))
                .sorted()
                .toArray();
        int quieter = silences.length / 100;
        return silences.length == 0
                ? -1
                : (int) Duration.ofNanos(silences[silences.length - 1 - quieter])
                        .toMillis();
    }

    /** Returns the leases of a namespace that run here; leases may end or appear during iteration. */
    Iterable<Lease> all(NamespaceName namespace) {
        NamespaceLeases running = namespaces.get(namespace);
        return running == null ? List.of() : running.byNode().values();
    }
}
