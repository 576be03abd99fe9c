package io.rollcall.server.cluster.peer;

import com.github.benmanes.caffeine.cache.Ticker;
import io.grpc.ClientInterceptor;
import io.grpc.ManagedChannel;
import io.rollcall.peer.ActionOutcome;
import io.rollcall.peer.AdministratorAction;
import io.rollcall.server.base.error.RefusedException;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.registry.NamespaceRegistry;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

/**
 * Maintains one connection to each of the other gateways. A connection is closed when it breaks or when the peer stops
 * responding. Thread-safe.
 */
public final class PeerLinks implements AutoCloseable {
    private final Peers directory;
    private final Function<PeerAddress, ManagedChannel> connect;
    private final Ticker ticker;
    private final Map<PeerAddress, PeerLink> links = new HashMap<>(); // this object's lock guards links and isClosed
    private boolean isClosed;

    /**
     * The time in nanoseconds at which each peer was last known to be responsive. For a peer that has never replied,
     * this is the time at which the peer was discovered.
     */
    private final Map<PeerAddress, Long> lastResponseAt = new ConcurrentHashMap<>();

    /** This gateway's view of which gateways are running and which one owns each namespace. */
    public interface Peers {
        /** Returns the owner of a namespace, or empty if the owner is unknown or is this gateway. */
        Optional<PeerAddress> ownerOf(NamespaceName namespace);

        /** Returns the other gateways that accept connections from peers. */
        Set<PeerAddress> others();

        /** Called when a connection on which the peer has replied is lost. Must not block. */
        void onDisconnect(PeerAddress peer);
    }

    public PeerLinks(Peers directory, Function<PeerAddress, ManagedChannel> connect, Ticker ticker) {
        this.directory = directory;
        this.connect = connect;
        this.ticker = ticker;
    }

    /**
     * Returns the connection to the gateway that owns the namespace.
     *
     * @throws RefusedException if no other gateway currently owns the namespace
     */
    public PeerLink link(NamespaceName namespace) {
        return link(directory.ownerOf(namespace).orElseThrow(NamespaceRegistry::notOwner));
    }

    /** Returns the existing connection to the namespace's owner, or empty if there is none. */
    public Optional<PeerLink> findOwner(NamespaceName namespace) {
        Optional<PeerAddress> owner = directory.ownerOf(namespace);
        synchronized (this) {
            return owner.map(links::get);
        }
    }

    /** Forwards an administrator's console action to the namespace's owner. See {@link PeerLink#act}. */
    public CompletableFuture<ActionOutcome> act(AdministratorAction action, ClientInterceptor interceptor) {
        try {
            return link(new NamespaceName(action.getNamespace())).act(action, interceptor);
        } catch (RefusedException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    private synchronized PeerLink link(PeerAddress address) {
        if (isClosed) {
            throw NamespaceRegistry.notOwner();
        }
        PeerLink link = links.get(address);
        if (link == null || link.isClosed()) {
            if (link != null) {
                link.closeGracefully();
            }
            link = new PeerLink(connect.apply(address), ticker, () -> directory.onDisconnect(address));
            links.put(address, link);
        }
        return link;
    }

    /**
     * Keeps a connection open to every peer, so that a peer's exit is detected immediately, and closes connections to
     * unresponsive peers. Call this method several times per second.
     */
    public void checkPeers() {
        Set<PeerAddress> peers = directory.others();
        synchronized (this) {
            if (isClosed) {
                return;
            }
            links.entrySet().stream()
                    .filter(link -> !peers.contains(link.getKey()))
                    .forEach(link -> link.getValue().close());
            links.keySet().retainAll(peers);
        }
        lastResponseAt.keySet().retainAll(peers);
        for (PeerAddress address : peers) {
            PeerLink link = link(address);
            link.checkLiveness();
            if (link.heartbeats().hasEverReplied() || !lastResponseAt.containsKey(address)) {
                lastResponseAt.put(address, ticker.read());
            }
        }
    }

    /**
     * Returns the number of peers that currently respond on an open link. If {@code isReachable} is false, returns the
     * number of peers that do not.
     */
    public long count(boolean isReachable) {
        Set<PeerAddress> peers = directory.others();
        synchronized (this) {
            return peers.stream()
                    .map(links::get)
                    .filter(link -> isReachable
                            == (link != null
                                    && !link.isClosed()
                                    && link.heartbeats().hasEverReplied()))
                    .count();
        }
    }

    /** Returns, in sorted order, the addresses of the peers whose last response was more than {@code time} ago. */
    public List<String> unresponsiveFor(Duration time) {
        long now = ticker.read();
        return lastResponseAt.entrySet().stream()
                .filter(peer -> now - peer.getValue() > time.toNanos())
                .map(peer -> peer.getKey().address().toString())
                .sorted()
                .toList();
    }

    /** Returns the current links to all peers, including peers that are not responding. */
    public synchronized List<PeerLink> all() {
        return List.copyOf(links.values());
    }

    @Override
    public synchronized void close() {
        isClosed = true;
        links.values().forEach(PeerLink::close);
    }
}
