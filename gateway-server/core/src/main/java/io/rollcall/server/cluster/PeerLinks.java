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
 * The connections to the other gateways, one to each. A connection ends when it breaks, or when its gateway answers no
 * more. Thread-safe.
 */
public final class PeerLinks implements AutoCloseable {
    private final Membership membership;
    private final Function<PeerAddress, ManagedChannel> connect;
    private final LongSupplier nanos;
    private final Map<PeerAddress, PeerLink> links = new HashMap<>(); // guarded by this, like the next
    private boolean isOver;

    /** When each gateway was last found to answer, or else first seen. */
    private final Map<PeerAddress, Long> answeredAt = new ConcurrentHashMap<>();

    /** Who runs and who decides, by what this gateway knows. */
    public interface Membership {
        /** Returns the gateway that decides for a namespace; empty: it is not known, or this one. */
        Optional<PeerAddress> of(NamespaceName namespace);

        /** Returns all other gateways that have a port for peers. */
        Set<PeerAddress> others();

        /** The connection to one of them has ended. Returns at once. */
        void broke(PeerAddress peer);
    }

    /** @param nanos the monotonic clock */
    public PeerLinks(Membership membership, Function<PeerAddress, ManagedChannel> connect, LongSupplier nanos) {
        this.membership = membership;
        this.connect = connect;
        this.nanos = nanos;
    }

    /** @throws RefusedException if no other gateway decides for the namespace at the moment */
    PeerLink link(NamespaceName namespace) {
        return link(membership.of(namespace).orElseThrow(NamespaceRegistry::decidedElsewhere));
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
            link = new PeerLink(connect.apply(address), nanos, () -> membership.broke(address));
            links.put(address, link);
        }
        return link;
    }

    /**
     * Connects to each gateway, so that its end is noticed at once, and closes connections on which nothing comes
     * back. Call it several times a second.
     */
    public void look() {
        Set<PeerAddress> present = membership.others();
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

    /** Returns the addresses of the gateways that have not answered this one for so long, sorted. */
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
