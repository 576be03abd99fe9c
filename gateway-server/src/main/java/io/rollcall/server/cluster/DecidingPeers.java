package io.rollcall.server.cluster;

import io.grpc.ManagedChannel;
import io.rollcall.peer.ActionOutcome;
import io.rollcall.peer.AdministratorAction;
import io.rollcall.peer.SilencesReply;
import io.rollcall.server.failure.RefusedException;
import io.rollcall.server.namespace.NamespaceName;
import io.rollcall.server.registry.NamespaceRegistry;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;

/**
 * The connections to the gateways that decide, one to each. A connection ends when it breaks, or when its gateway answers no
 * more. Thread-safe.
 */
public final class DecidingPeers implements AutoCloseable {
    private final Deciders deciders;
    private final Function<PeerAddress, ManagedChannel> connect;
    private final LongSupplier nanos;
    private final Map<PeerAddress, PeerLink> links = new HashMap<>(); // guarded by this, like the next
    private boolean isOver;

    /** When each gateway that decides was last found to answer, or else first seen. */
    private final Map<PeerAddress, Long> answeredAt = new ConcurrentHashMap<>();

    /** Who decides, by what this gateway knows. */
    public interface Deciders {
        /** Returns the gateway that decides for a namespace; empty: it is not known, or this one. */
        Optional<PeerAddress> of(NamespaceName namespace);

        /** Returns all other gateways that decide for any. */
        Set<PeerAddress> others();

        /** The connection to one of them has ended. Returns at once. */
        void broke(PeerAddress peer);
    }

    /** @param nanos the monotonic clock */
    public DecidingPeers(Deciders deciders, Function<PeerAddress, ManagedChannel> connect, LongSupplier nanos) {
        this.deciders = deciders;
        this.connect = connect;
        this.nanos = nanos;
    }

    /** @throws RefusedException if no other gateway decides for the namespace at the moment */
    PeerLink link(NamespaceName namespace) {
        return link(deciders.of(namespace).orElseThrow(NamespaceRegistry::decidedElsewhere));
    }

    /** Passes on what an administrator does; as {@link PeerLink#act}. */
    public CompletableFuture<ActionOutcome> act(AdministratorAction action) {
        try {
            return link(new NamespaceName(action.getNamespace())).act(action);
        } catch (RefusedException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    private synchronized PeerLink link(PeerAddress address) {
        if (isOver) {
            throw NamespaceRegistry.decidedElsewhere();
        }
        PeerLink link = links.get(address);
        if (link == null || link.isOver()) {
            if (link != null) {
                link.retire();
            }
            link = new PeerLink(connect.apply(address), nanos, () -> deciders.broke(address));
            links.put(address, link);
        }
        return link;
    }

    /**
     * Connects to each gateway that decides, so that its end is noticed at once, and closes connections on which nothing comes
     * back. Call it several times a second.
     */
    public void look() {
        Set<PeerAddress> present = deciders.others();
        synchronized (this) {
            if (isOver) {
                return;
            }
            links.entrySet().stream()
                    .filter(link -> !present.contains(link.getKey()))
                    .forEach(link -> link.getValue().close());
            links.keySet().retainAll(present);
        }
        answeredAt.keySet().retainAll(present);
        for (PeerAddress address : present) {
            PeerLink link = link(address);
            link.look();
            if (link.heartbeats().wasEverAnswered() || !answeredAt.containsKey(address)) {
                answeredAt.put(address, nanos.getAsLong());
            }
        }
    }

    /** Returns the addresses of the gateways that decide and have not answered this one for so long, sorted. */
    public List<String> silentFor(Duration time) {
        long now = nanos.getAsLong();
        return answeredAt.entrySet().stream()
                .filter(peer -> now - peer.getValue() > time.toNanos())
                .map(peer -> peer.getKey().address().toString())
                .sorted()
                .toList();
    }

    /** Asks all of them which nodes are silent. Call it every few seconds. */
    public void askForSilences(Consumer<SilencesReply> told) {
        List<PeerLink> open;
        synchronized (this) {
            open = List.copyOf(links.values());
        }
        open.forEach(link -> link.silences(told));
    }

    @Override
    public synchronized void close() {
        isOver = true;
        links.values().forEach(PeerLink::close);
    }
}
