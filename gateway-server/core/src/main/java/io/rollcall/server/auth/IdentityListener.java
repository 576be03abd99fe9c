package io.rollcall.server.auth;

import io.rollcall.server.auth.cert.HandshakeFailure;
import io.rollcall.server.auth.identity.CallIdentity;
import io.rollcall.server.auth.trust.KeySetListener;
import io.rollcall.server.error.RefusedException;
import io.rollcall.server.namespace.NamespaceName;
import java.util.List;

/**
 * Receives authentication events for connections, tokens and signing keys. Methods may be called on event loops, so
 * they must not block or throw.
 */
public interface IdentityListener extends KeySetListener {
    /** A listener that ignores all events. */
    IdentityListener NOOP = new IdentityListener() {
        @Override
        public void connected(CallIdentity identity) {}

        @Override
        public void tokenAccepted(CallIdentity identity) {}

        @Override
        public void disconnected(CallIdentity identity, RefusedException reason) {}

        @Override
        public void keysFetched(NamespaceName namespace) {}

        @Override
        public void keysIgnored(NamespaceName namespace, int used, int ignored, List<String> reasons) {}

        @Override
        public void connectionLimitReached(String port, String address) {}

        @Override
        public void handshakeFailed(HandshakeFailure failure) {}
    };

    /** Called when a handshake has completed and the client certificate was accepted. */
    void connected(CallIdentity identity);

    /**
     * Called when a connection's first token is accepted, and whenever a different token is accepted on that
     * connection.
     */
    void tokenAccepted(CallIdentity identity);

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
