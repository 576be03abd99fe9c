package io.rollcall.server.access.https;

import com.github.benmanes.caffeine.cache.Ticker;
import io.github.bucket4j.Bucket;
import io.rollcall.server.access.https.limits.FairPool;
import io.rollcall.server.access.https.limits.Requester;
import io.rollcall.server.base.error.TokenBuckets;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.eclipse.jetty.io.Connection;
import org.eclipse.jetty.io.ssl.SslConnection;
import org.eclipse.jetty.server.NetworkConnectionLimit;
import org.eclipse.jetty.server.ServerConnector;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Limits the connections of unauthenticated clients, so that they cannot crowd out other clients. Every second, it also
 * closes the connections that are too slow to send a request or read a response. Thread-safe.
 *
 * <p>Each new connection counts against two limits: one for the client's network (an IPv4 address or an IPv6 /64
 * prefix), and one for all clients together. When a limit is exceeded, the new connection is not refused. Instead, the
 * connection that has been idle longest is evicted (closed), so a client that completes its request promptly is served
 * regardless of how many others stall. The evicted connection belongs to the network that has exceeded its limit. If
 * the total limit was exceeded, it usually belongs to the busiest network.
 *
 * <p>A connection is normally not evicted while the server is processing one of its requests. The exception is a
 * connection with many pending requests, which is evicted before all others.
 *
 * <p>When a client authenticates, its connection becomes trusted: it no longer counts against these limits, and is
 * never evicted. The number of trusted connections is limited per user and per tenant, and {@link RequestLimiter}
 * limits each user's requests. Requests without credentials count against no user, so a client could evade the request
 * limits by authenticating once and then omitting its credentials. A connection therefore stops being trusted when it
 * has many such requests pending.
 */
final class ConnectionLimiter implements Connection.Listener {
    private static final Logger log = LoggerFactory.getLogger(ConnectionLimiter.class);
    private static final Duration LOG_INTERVAL = Duration.ofMinutes(1);

    private static final int MAX_TRUSTED_PER_USER = 32;
    private static final int MAX_TRUSTED_PER_TENANT = 64;

    private final ClientLimits limits;
    private final FairPool trusted;
    private final Ticker ticker;
    private final Map<Connection, ClientConnection> open = new HashMap<>();
    private final UntrustedConnections untrusted;

    private final AtomicLong closedCount = new AtomicLong();
    private final Bucket logLines;

    ConnectionLimiter(ClientLimits limits, Ticker ticker) {
        this.limits = limits;
        this.trusted = new FairPool("connections", MAX_TRUSTED_PER_USER, MAX_TRUSTED_PER_TENANT, limits.maxTrusted());
        this.untrusted = new UntrustedConnections(limits);
        this.ticker = ticker;
        this.logLines = TokenBuckets.oncePer(LOG_INTERVAL, ticker);
    }

    /**
     * Makes the connector report its connections to this limiter. Also gives the connector a hard limit, at which it
     * stops accepting connections. Without that limit, sockets would accumulate if a flood opened them faster than this
     * limiter evicts them.
     */
    void attachTo(ServerConnector connector) {
        connector.addBean(this);
        int maxTracked = limits.maxTotal() + limits.maxTrusted();
        // Set the hard limit 20% above the sum of maxTotal and maxTrusted, because some connections can exceed those
        // two limits. These are the connections of administrators and metrics scrapers, and connections that cannot be
        // evicted because their request is being processed.
        connector.addBean(new NetworkConnectionLimit(maxTracked + maxTracked / 5, connector));
    }

    /**
     * Starts tracking a new connection. For each socket, Jetty reports a TLS connection and then the HTTP connections
     * on top of it. This method ignores the HTTP connections, so that the socket is counted once.
     *
     * <p>Each socket counts against the limit for its client's network. Behind a load balancer, the client's real
     * address arrives in a PROXY protocol header. Until it does, the socket counts against the limit for the load
     * balancer's own address.
     */
    @Override
    public void onOpened(Connection connection) {
        if (!(connection.getEndPoint() instanceof SslConnection.SslEndPoint)) {
            String network = ClientNetwork.of(connection.getEndPoint().getRemoteSocketAddress());
            ClientConnection client = new ClientConnection(connection, network, ticker.read());
            synchronized (this) {
                open.put(connection, client);
                untrusted.add(client);
            }
            evictIfOverLimit(client);
        }
    }

    @Override
    public void onClosed(Connection connection) {
        ClientConnection client;
        synchronized (this) {
            client = open.get(connection);
            if (client == null) {
                return;
            }
            remove(client);
        }
        client.abandonRequests();
    }

    /** Records that a request's headers have arrived. Returns empty if the connection has already been closed. */
    Optional<ClientConnection> begin(Connection connection, PendingRequest pending) {
        ClientConnection client;
        synchronized (this) {
            client = open.get(connection);
            if (client == null) {
                return Optional.empty();
            }
            untrusted.remove(client);
            client.begin(pending, ticker.read());
            updateTrust(client, pending.caller());
            untrusted.add(client);
        }
        evictIfOverLimit(client);
        return Optional.of(client);
    }

    private void updateTrust(ClientConnection client, Requester caller) {
        if (client.hasManyUnauthenticatedRequests()) {
            client.distrust();
        } else if (caller.isAuthenticated() && !client.isTrusted()) {
            trusted.tryAcquire(caller).ifPresent(client::trust);
        }
    }

    /** Records that the request has moved to another stage. */
    synchronized void enter(PendingRequest pending, PendingRequest.Stage stage) {
        pending.enter(stage, ticker.read());
    }

    /** Records that the request has completed, successfully or not. */
    synchronized void end(ClientConnection client, PendingRequest pending) {
        if (open.containsKey(client.connection())) {
            untrusted.remove(client);
            client.end(pending, ticker.read());
            untrusted.add(client);
        }
    }

    /** Closes all connections that have exceeded a timeout, and refuses authenticated requests with too slow a body. */
    void closeTimedOut() {
        List<ClientConnection> timedOut;
        List<PendingRequest> tooSlow;
        synchronized (this) {
            long now = ticker.read();
            timedOut = open.values().stream()
                    .filter(client -> client.isTimedOut(limits, now))
                    .toList();
            timedOut.forEach(this::remove);
            tooSlow = open.values().stream()
                    .flatMap(ClientConnection::requests)
                    .filter(request -> request.isTooSlow(limits, now))
                    .toList();
        }
        tooSlow.forEach(PendingRequest::refuseAsTooSlow);
        timedOut.forEach(this::close);
    }

    private void remove(ClientConnection client) {
        open.remove(client.connection());
        untrusted.remove(client);
        client.distrust();
    }

    private void evictIfOverLimit(ClientConnection newest) {
        Optional<ClientConnection> victim;
        synchronized (this) {
            victim = untrusted.evictionCandidate(newest.network());
            // Remove the evicted connection from the count now, without waiting for Jetty to call onClosed(), so that
            // the next connection can be admitted immediately.
            victim.ifPresent(this::remove);
        }
        victim.ifPresent(this::close);
    }

    /**
     * Closes the connection. Also logs a warning, unless one was logged in the last minute. Must be called without
     * holding this object's lock, because Jetty may call {@link #onClosed} synchronously.
     */
    private void close(ClientConnection client) {
        client.close();
        client.abandonRequests();
        long closedSoFar = closedCount.incrementAndGet();
        if (!logLines.tryConsume(1)) {
            return;
        }
        log.warn(
                "Closed an HTTPS connection from {} because it timed out or exceeded the connection limit"
                        + " ({} such connections closed since startup)",
                client,
                closedSoFar);
    }
}
