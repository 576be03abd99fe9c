package io.rollcall.adminui.https;

import jakarta.servlet.ServletRequest;
import java.util.ArrayDeque;
import java.util.Deque;
import org.eclipse.jetty.io.Connection;
import org.eclipse.jetty.server.Request;

/**
 * The state of one TCP connection and its pending requests. All methods except {@code of} and {@link #trust} are called
 * under the lock of the owning {@link ConnectionLimiter}.
 */
public final class ClientConnection {
    static final String ATTRIBUTE = "rollcall.connection";

    private static final int MANY_REQUESTS = 8;

    private final ConnectionLimiter limiter;
    private final Connection connection;
    private final String network;
    private final String address;
    private final Deque<PendingRequest> pending = new ArrayDeque<>();
    private boolean isOpen = true;
    private boolean isTrusted;
    private boolean hasSentRequest;
    private long lastActivity;

    ClientConnection(ConnectionLimiter limiter, Connection connection, String network, long now) {
        this.limiter = limiter;
        this.connection = connection;
        this.network = network;
        this.address = String.valueOf(connection.getEndPoint().getRemoteSocketAddress());
        this.lastActivity = now;
    }

    /** Returns the connection on which the request arrived. */
    public static ClientConnection of(ServletRequest request) {
        return (ClientConnection) request.getAttribute(ATTRIBUTE);
    }

    /** Same as {@link #of(ServletRequest)}, for handlers that are not servlets. */
    public static ClientConnection of(Request request) {
        return (ClientConnection) request.getAttribute(ATTRIBUTE);
    }

    /**
     * Marks the client as authenticated. Its connection then no longer counts against the connection limits and is not
     * evicted to make room for other clients. Has no effect if {@link ClientLimits#maxTrusted} connections are already
     * exempt.
     */
    public void trust() {
        limiter.trust(this);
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

    void markTrusted() {
        isTrusted = true;
    }

    void markClosed() {
        isOpen = false;
    }

    boolean isOpen() {
        return isOpen;
    }

    Connection connection() {
        return connection;
    }

    boolean isTrusted() {
        return isTrusted;
    }

    String network() {
        return network;
    }

    /** Returns the time at which a request last began or completed, in nanoseconds on the monotonic clock. */
    long lastActivity() {
        return lastActivity;
    }

    /**
     * Returns the number of units that this connection uses toward the connection limits: one for the connection itself
     * and one for each pending request.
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
     * Returns whether the connection has more pending requests than a browser needs to load a page. Such connections
     * are evicted first.
     */
    boolean hasManyRequests() {
        return pending.size() > MANY_REQUESTS;
    }

    /** Returns whether the client has exceeded one of the timeouts. */
    boolean isTimedOut(ClientLimits limits, long now) {
        if (pending.isEmpty()) {
            return now - lastActivity
                    > (hasSentRequest ? limits.nextRequestTimeout() : limits.firstRequestTimeout()).toNanos();
        }
        return pending.stream().anyMatch(request -> request.isTimedOut(limits, isTrusted, now));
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
