package io.rollcall.server.transport;

import io.rollcall.adminui.ClientCertificates;
import io.rollcall.server.identity.Authenticator;
import io.rollcall.server.identity.CallIdentity;
import io.rollcall.server.identity.ClientTrust;
import io.rollcall.server.identity.Connection;
import io.rollcall.server.identity.IdentityListener;
import java.net.SocketAddress;
import java.security.cert.X509Certificate;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;

/**
 * Identifies the clients of an HTTPS port by the same trust policies as nodes. The JDK's TLS sends the same alert for
 * every certificate that is refused: {@code certificate_unknown}. Thread-safe.
 */
public final class HttpsClients implements ClientCertificates<Connection> {
    private final ClientTrust trust;
    private final Authenticator authenticator;
    private final HandshakeFailures failures;

    /**
     * @param listener notified of failed handshakes
     * @param nanos the monotonic clock, for the rate of log lines
     */
    public HttpsClients(ClientTrust trust, Authenticator authenticator, IdentityListener listener, LongSupplier nanos) {
        this.trust = trust;
        this.authenticator = authenticator;
        this.failures = new HandshakeFailures(listener, nanos);
    }

    @Override
    public X509ExtendedTrustManager trust() {
        return trust;
    }

    @Override
    public @Nullable Connection opened(Supplier<X509Certificate[]> chain, SocketAddress address, Runnable hangUp) {
        return authenticator.opened(chain, CallIdentity.address(address), hangUp);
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
