package io.rollcall.server.access.grpc;

import io.grpc.Attributes;
import io.grpc.Grpc;
import io.grpc.ServerTransportFilter;
import io.netty.handler.ssl.util.LazyX509Certificate;
import io.rollcall.server.access.auth.Authenticator;
import io.rollcall.server.access.auth.Connection;
import io.rollcall.server.base.error.RefusalInterceptor;
import io.rollcall.server.base.error.RefusedException;
import io.rollcall.server.base.identity.CallIdentity;
import java.security.cert.Certificate;
import java.security.cert.CertificateEncodingException;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/**
 * Registers each connection and its client's identity after the TLS handshake, and unregisters the connection when it
 * closes. This filter runs on the event loop.
 *
 * <p>If a client resumes an earlier TLS session, it sends no certificate, and the trust manager is not called. The
 * gateway treats such a connection as unauthenticated: it refuses the connection's calls, and closes it.
 */
public final class ConnectionIdentifier extends ServerTransportFilter {
    private static final Attributes.Key<Connection> KEY = Attributes.Key.create("rollcall-connection");
    private static final Attributes.Key<RefusedException> REFUSAL = Attributes.Key.create("rollcall-refusal");

    /** Gives a client the time to read its refusal. If it were disconnected at once, it would reconnect in a loop. */
    private static final Executor AFTER_REFUSAL = CompletableFuture.delayedExecutor(2, TimeUnit.SECONDS, Runnable::run);

    private final Authenticator authenticator;
    private final Function<Attributes, Runnable> disconnectors;

    /**
     * @param disconnectors a function that takes a connection's attributes and returns an action to close that
     *     connection. The action does not block, and pending data is sent before the connection closes.
     */
    public ConnectionIdentifier(Authenticator authenticator, Function<Attributes, Runnable> disconnectors) {
        this.authenticator = authenticator;
        this.disconnectors = disconnectors;
    }

    /**
     * Returns a connection's identity, including the most recently accepted token. For an unauthenticated connection,
     * the result contains only the address.
     *
     * @param connection the attributes of a connection or of one of its calls
     */
    public static CallIdentity identityOf(Attributes connection) {
        Connection identified = connectionOf(connection);
        return identified == null ? CallIdentity.unknown(address(connection)) : identified.identity();
    }

    /** Returns the {@link Connection} stored in the given gRPC attributes, or null if the client is unauthenticated. */
    static @Nullable Connection connectionOf(Attributes connection) {
        return connection.get(KEY);
    }

    /** Throws the refusal, if any, that {@link Authenticator#opened} has thrown for this connection. */
    static void requireNotRefused(Attributes connection) {
        RefusedException refusal = connection.get(REFUSAL);
        if (refusal != null) {
            throw refusal;
        }
    }

    /**
     * Checks that a call's credentials are still valid before the gateway retries the call.
     *
     * <p>In a gateway cluster, only the gateway that owns a namespace can commit a write. While that owner is
     * unreachable, this gateway keeps the call waiting and retries it. The caller's credentials may be revoked during
     * that time.
     *
     * @param connection the attributes of the call or of its connection
     * @throws io.rollcall.server.base.error.RefusedException if the credentials are no longer valid
     */
    public void requireStillValid(Attributes connection, CallIdentity identity) {
        authenticator.requireStillValid(connectionOf(connection), identity);
    }

    @Override
    public Attributes transportReady(Attributes transport) {
        Runnable disconnect = disconnectors.apply(transport);
        Connection connection;
        try {
            connection = authenticator.opened(
                    chain(transport.get(Grpc.TRANSPORT_ATTR_SSL_SESSION)), address(transport), disconnect);
        } catch (RefusedException refusal) {
            AFTER_REFUSAL.execute(disconnect);
            return transport.toBuilder().set(REFUSAL, refusal).build();
        }
        if (connection == null) {
            disconnect.run(); // No call can succeed on an unauthenticated connection.
            return transport;
        }
        return transport.toBuilder()
                .set(KEY, connection)
                .set(RefusalInterceptor.CALLER, connection.caller())
                .build();
    }

    /** @param transport the connection's attributes, or null if the connection closed before its handshake completed */
    @Override
    public void transportTerminated(@Nullable Attributes transport) {
        Connection connection = transport == null ? null : connectionOf(transport);
        if (connection != null) {
            authenticator.closed(connection);
        }
    }

    private static String address(Attributes connection) {
        return CallIdentity.address(connection.get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR));
    }

    /**
     * Returns a supplier of the certificates that the client sent, or of an empty array if it sent none. Each call of
     * the supplier creates new certificate objects, which are parsed only on first use.
     */
    private static Supplier<X509Certificate[]> chain(@Nullable SSLSession session) {
        Certificate[] sent = sent(session);
        return () -> Arrays.stream(sent).map(ConnectionIdentifier::unparsed).toArray(X509Certificate[]::new);
    }

    private static Certificate[] sent(@Nullable SSLSession session) {
        try {
            return session == null ? new Certificate[0] : session.getPeerCertificates();
        } catch (SSLPeerUnverifiedException none) {
            return new Certificate[0];
        }
    }

    /**
     * Returns a temporary copy of the certificate. The copy is parsed only on first use. Using a copy saves memory,
     * because the TLS session's own certificate object would keep its parsed data until the connection closes.
     */
    private static X509Certificate unparsed(Certificate sent) {
        try {
            return new LazyX509Certificate(sent.getEncoded());
        } catch (CertificateEncodingException e) {
            throw new IllegalStateException("cannot encode a certificate that was just received", e);
        }
    }
}
