package io.rollcall.https;

import java.net.SocketAddress;
import java.security.cert.X509Certificate;
import java.util.function.Supplier;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;

/**
 * Verifies TLS client certificates on a port that requires them, and tracks the authenticated connections. Thread-safe;
 * no method blocks.
 *
 * @param <C> the type of an authenticated connection
 */
public interface ClientCertificates<C> {
    /** Returns the trust manager that verifies client certificates during the handshake. */
    X509ExtendedTrustManager trustManager();

    /**
     * Authenticates a connection whose handshake has completed.
     *
     * @param chain supplies the client's certificate chain, leaf first; the supplier is called again to re-verify the
     *     client whenever the trusted certificates change
     * @param closeConnection closes the connection after a short delay, so that a final response can still be sent.
     *     This callback does not block and may be run more than once.
     * @return the authenticated connection, or null if the client's certificate has been revoked since the handshake
     */
    @Nullable
    C opened(Supplier<X509Certificate[]> chain, SocketAddress address, Runnable closeConnection);

    /** Called once when an authenticated connection closes. */
    void closed(C connection);

    void handshakeFailed(SocketAddress address, Throwable cause);
}
