package io.rollcall.server.access.https;

import io.rollcall.server.access.https.limits.FairPool.Permit;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.stream.Stream;
import org.eclipse.jetty.io.Connection;
import org.jspecify.annotations.Nullable;

/** The state of one TCP connection and its pending requests. Guarded by the lock of {@link ConnectionLimiter}. */
final class ClientConnection {
    private static final int MANY_REQUESTS = 8;

    private final Connection connection;
    private final String network;
    private final String address;
    private final Deque<PendingRequest> pending = new ArrayDeque<>();
    private @Nullable Permit trust;
    private boolean hasSentRequest;
    private long lastActivity;

    ClientConnection(Connection connection, String network, long now) {
        this.connection = connection;
        this.network = network;
        this.address = String.valueOf(connection.getEndPoint().getRemoteSocketAddress());
        this.lastActivity = now;
    }

    void begin(PendingRequest request, long now) {
        hasSentRequest = true;
        pending.add(request);
        lastActivity = now;
    }

    void end(PendingRequest request, long now) {
        pending.remove(request);
        lastActivity = now;
    }

    /**
     * Marks the connection as trusted, which exempts it from the limits on unauthenticated connections.
     *
     * @param permit counts this connection against the number of trusted connections that its user may have. It is
     *     released by {@link #distrust}.
     */
    void trust(Permit permit) {
        trust = permit;
    }

    void distrust() {
        if (trust != null) {
            trust.close();
            trust = null;
        }
    }

    Connection connection() {
        return connection;
    }

    boolean isTrusted() {
        return trust != null;
    }

    String network() {
        return network;
    }

    /**
     * Returns how much this connection counts toward the connection limits. The connection itself counts as one, and
     * each of its pending requests counts as one more.
     */
    int weight() {
        return 1 + pending.size();
    }

    /**
     * Returns whether the server is processing one of this connection's requests, as opposed to waiting for the client.
     */
    boolean isBeingServed() {
        return pending.stream().anyMatch(PendingRequest::isBeingHandled);
    }

    /**
     * Returns whether the connection has more pending requests than a browser needs to load a page. When a connection
     * limit is exceeded, such connections are the first to be closed.
     */
    boolean hasManyRequests() {
        return pending.size() > MANY_REQUESTS;
    }

    /**
     * Returns whether the connection has more pending unauthenticated requests than a browser needs to load a page.
     *
     * <p>Once a client has authenticated, its connection is exempt from the connection limits, because its requests
     * count against its user's limits instead. Unauthenticated requests count against no user, so a connection with
     * many of them must lose that exemption.
     */
    boolean hasManyUnauthenticatedRequests() {
        return pending.stream()
                        .filter(request -> !request.caller().isAuthenticated())
                        .count()
                > MANY_REQUESTS;
    }

    Stream<PendingRequest> requests() {
        return pending.stream();
    }

    /** Returns whether the client has exceeded one of the timeouts. */
    boolean isTimedOut(ClientLimits limits, long now) {
        if (pending.isEmpty()) {
            return now - lastActivity
                    > (hasSentRequest ? limits.nextRequestTimeout() : limits.firstRequestTimeout()).toNanos();
        }
        return pending.stream().anyMatch(request -> request.isTimedOut(limits, now));
    }

    /**
     * Notifies the pending requests that their connection has closed. Call this without holding the lock of
     * {@link ConnectionLimiter}, and only after the limiter has removed this connection, so that the list of requests
     * can no longer change.
     */
    void abandonRequests() {
        pending.forEach(PendingRequest::abandon);
    }

    /** Closes the socket without sending a response and without blocking. */
    void close() {
        connection.getEndPoint().close();
    }

    @Override
    public String toString() {
        return address;
    }
}
