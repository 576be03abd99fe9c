package io.rollcall.server.transport;

import com.github.benmanes.caffeine.cache.Ticker;
import io.rollcall.https.ClientCertificates;
import io.rollcall.server.auth.Authenticator;
import io.rollcall.server.auth.Connection;
import io.rollcall.server.auth.IdentityListener;
import io.rollcall.server.auth.identity.CallIdentity;
import io.rollcall.server.auth.trust.ClientTrustManager;
import java.net.SocketAddress;
import java.security.cert.X509Certificate;
import java.util.function.Supplier;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;

/**
 * Authenticates the clients of an HTTPS port by their certificates, applying the same rules as the gRPC port for nodes.
 * Only the TLS alert for a refused certificate differs. HTTPS ports use the JDK's TLS implementation, which always
 * sends {@code certificate_unknown}, whereas the gRPC port's alert depends on the reason. This class is thread-safe.
 */
public final class HttpsClientAuthenticator implements ClientCertificates<Connection> {
    private final ClientTrustManager trust;
    private final Authenticator authenticator;
    private final HandshakeFailureReporter failures;

    /**
     * @param listener the listener for failed handshakes
     * @param ticker the monotonic clock, used to rate-limit logging
     */
    public HttpsClientAuthenticator(
            ClientTrustManager trust, Authenticator authenticator, IdentityListener listener, Ticker ticker) {
        this.trust = trust;
        this.authenticator = authenticator;
        this.failures = new HandshakeFailureReporter("", listener, ticker);
    }

    @Override
    public X509ExtendedTrustManager trustManager() {
        return trust;
    }

    @Override
    public @Nullable Connection opened(Supplier<X509Certificate[]> chain, SocketAddress address, Runnable disconnect) {
        return authenticator.opened(chain, CallIdentity.address(address), disconnect);
    }

    @Override
    public void closed(Connection connection) {
        authenticator.closed(connection);
    }

    @Override
    public void handshakeFailed(SocketAddress address, Throwable cause) {
        failures.failed(CallIdentity.address(address), cause, false, false);
    }
}
