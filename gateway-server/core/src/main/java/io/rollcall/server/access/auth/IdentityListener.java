package io.rollcall.server.access.auth;

import io.rollcall.server.access.cert.HandshakeFailure;
import io.rollcall.server.access.trust.KeySetListener;
import io.rollcall.server.base.error.RefusedException;
import io.rollcall.server.base.identity.CallIdentity;

/**
 * Receives authentication events for connections, tokens and signing keys. Methods may be called on event loops, so
 * they must not block or throw.
 */
public interface IdentityListener extends KeySetListener {
    /** Called when a handshake has completed and the client certificate was accepted. */
    void connected(CallIdentity identity);

    /**
     * Called when a connection's first token is accepted, and whenever a different token is accepted on that
     * connection.
     */
    void tokenAccepted(CallIdentity identity);

    /**
     * Called when the token of a new call is refused.
     *
     * <p>This method is not called when the token of an open stream expires. A stream keeps the token with which it was
     * opened, so the client may already have a newer token that is valid.
     */
    default void tokenRefused(CallIdentity identity, RefusedException reason) {}

    /**
     * Called when the gateway closes a connection, either because the connection's certificate, token or namespace is
     * no longer valid, or because the namespace has too many connections.
     */
    void disconnected(CallIdentity identity, RefusedException reason);

    /**
     * Called when a socket is closed before the end of its handshake because too many connections are open.
     *
     * @param port the name of the port, such as "node port"
     */
    void connectionLimitReached(String port, String address);

    /** Called once for each failed handshake. */
    void handshakeFailed(HandshakeFailure failure);
}
