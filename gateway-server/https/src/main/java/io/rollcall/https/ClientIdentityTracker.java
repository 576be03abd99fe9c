package io.rollcall.https;

import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.eclipse.jetty.io.Connection;
import org.eclipse.jetty.io.ssl.SslConnection;
import org.eclipse.jetty.io.ssl.SslHandshakeListener;
import org.eclipse.jetty.server.Request;
import org.jspecify.annotations.Nullable;

/**
 * Maps each TLS connection to the client that its certificate identifies. Notifies {@link ClientCertificates} when a
 * connection completes its handshake and when it closes. Thread-safe.
 *
 * @param <C> the type that represents an authenticated connection
 */
public final class ClientIdentityTracker<C> implements Connection.Listener {
    /**
     * The executor that delays a forced disconnect by one second, so that the client has time to read the error
     * response that explains the disconnect.
     */
    private static final Executor DELAYED_EXECUTOR = CompletableFuture.delayedExecutor(1, TimeUnit.SECONDS);

    private final ClientCertificates<C> certificates;
    private final Map<Connection, C> identified = new ConcurrentHashMap<>();

    public ClientIdentityTracker(ClientCertificates<C> certificates) {
        this.certificates = certificates;
    }

    /**
     * Returns the client that sent the request, or null if the client's certificate was revoked during the TLS
     * handshake.
     */
    public @Nullable C of(Request request) {
        return identified.get(BufferingHandler.connectionOf(request));
    }

    @Override
    public void onOpened(Connection connection) {
        if (connection instanceof SslConnection tls) {
            tls.addHandshakeListener(new HandshakeListener(tls));
        }
    }

    @Override
    public void onClosed(Connection connection) {
        C client = identified.remove(connection);
        if (client != null) {
            certificates.closed(client);
        }
    }

    private final class HandshakeListener implements SslHandshakeListener {
        private final SslConnection connection;

        HandshakeListener(SslConnection connection) {
            this.connection = connection;
        }

        @Override
        public void handshakeSucceeded(Event event) throws SSLPeerUnverifiedException {
            SSLSession session = event.getSSLEngine().getSession();
            Certificate[] peerCertificates = session.getPeerCertificates();
            // Prevent TLS session resumption, which would let a client reconnect without proving that it holds the
            // private key.
            session.invalidate();
            X509Certificate[] chain = Arrays.copyOf(peerCertificates, peerCertificates.length, X509Certificate[].class);
            var endPoint = connection.getEndPoint();
            C client = certificates.opened(
                    () -> chain, endPoint.getRemoteSocketAddress(), () -> DELAYED_EXECUTOR.execute(endPoint::close));
            if (client != null) {
                identified.put(connection, client);
                if (!endPoint.isOpen()) {
                    // The connection closed in the meantime. Jetty may have called onClosed() before the entry was
                    // added to the map, so call onClosed() again to avoid leaking the entry.
                    onClosed(connection);
                }
            }
        }

        @Override
        public void handshakeFailed(Event event, Throwable failure) {
            certificates.handshakeFailed(connection.getEndPoint().getRemoteSocketAddress(), failure);
        }
    }
}
