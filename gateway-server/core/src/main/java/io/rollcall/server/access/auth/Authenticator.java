package io.rollcall.server.access.auth;

import io.rollcall.server.access.cert.CertificateRefusedException;
import io.rollcall.server.access.cert.HandshakeFailure;
import io.rollcall.server.access.token.TokenCache;
import io.rollcall.server.access.token.TokenVerifier;
import io.rollcall.server.access.token.VerifiedToken;
import io.rollcall.server.access.trust.ClientTrustManager;
import io.rollcall.server.access.trust.TrustPolicy;
import io.rollcall.server.base.error.Refusal;
import io.rollcall.server.base.error.RefusedException;
import io.rollcall.server.base.identity.CallIdentity;
import io.rollcall.server.base.identity.RequiredCredentials;
import java.security.cert.CertificateEncodingException;
import java.security.cert.X509Certificate;
import java.util.Iterator;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Authenticates callers by their certificate chain and {@code authorization} header. This class does not depend on gRPC
 * or any other protocol. A server calls this class at the following points:
 *
 * <pre>
 *   when                method to call               what the method does
 *   connection opened   {@link #opened}              validates the chain; returns null if the chain is refused
 *   call started        {@link #identify}            identifies the caller by its client certificate
 *   call started        {@link #requireNotBehind}    refuses the call if the gateway may have missed a revocation
 *   call started        {@link #needsToken}          returns whether the call also needs a token
 *   token is needed     {@link #authenticate}        verifies the token in the header
 *   request received    {@link #requireStillValid}   checks that the certificate and token are still valid
 *   stream opened       {@link #registerStream}      closes the stream later if its credentials become invalid
 *   connection closed   {@link #closed}              unregisters the connection
 * </pre>
 *
 * Open connections are registered with {@link Connections}, which periodically closes any connection whose credentials
 * have been revoked. All methods are thread-safe and non-blocking, and may be called on event loops.
 *
 * <p>The namespace in the verified client certificate selects the token's issuer and signing keys. If the token's
 * {@code iss} claim selected them, an unverified token could choose its own verifier.
 *
 * @param connections the open connections, used to check that each call's connection is still valid
 * @param listener notified when a connection is accepted or refused, and when a token is accepted
 */
public record Authenticator(
        ClientTrustManager trust, Connections connections, TokenCache tokens, IdentityListener listener) {

    /**
     * Registers a connection after its TLS handshake has completed.
     *
     * @param chain supplies the certificates as the client sent them, leaf first, or an empty array if the client sent
     *     none. The connection keeps the supplier, to validate the chain again when the trust policy changes. The
     *     supplier should return new certificate objects each time, because a reused object would keep its parsed data,
     *     which costs about 5 kB per connection.
     * @param address the remote address, in the format of {@link CallIdentity#address()}
     * @param disconnect closes the connection after pending data is sent. This callback must not block and may run more
     *     than once.
     * @return the connection, or null if the certificate is refused. In that case, every call on the connection must be
     *     refused, which {@link #identify} does when it is given null.
     * @throws RefusedException if the certificate cannot be checked, because its namespace is damaged. Every call on
     *     the connection must then get this refusal.
     */
    public @Nullable Connection opened(Supplier<X509Certificate[]> chain, String address, Runnable disconnect) {
        Connection connection;
        try {
            X509Certificate[] sent = chain.get();
            connection = new Connection(trust.validate(sent), sent[0], chain, address, disconnect);
        } catch (CertificateRefusedException e) {
            // The handshake has already checked the certificate, so this happens only if the client presented none, if
            // its certificate was revoked just after the handshake, or if its namespace is damaged.
            listener.handshakeFailed(e.toHandshakeFailure(address));
            if (e.reason() == HandshakeFailure.Reason.NAMESPACE_DAMAGED) {
                throw RefusedException.namespaceDamaged();
            }
            return null;
        } catch (CertificateEncodingException e) {
            throw new IllegalStateException("cannot encode a certificate that was just decoded", e);
        }
        listener.connected(connection.identity());
        connections.opened(connection);
        return connection;
    }

    /** Unregisters a connection after it has closed. */
    public void closed(Connection connection) {
        connections.closed(connection);
    }

    /**
     * Identifies the caller by its certificate only.
     *
     * @param connection the call's connection, or null if the connection is unauthenticated
     * @throws RefusedException if the connection is unauthenticated or its certificate is no longer valid. In both
     *     cases the gateway closes the connection.
     */
    public Authentication identify(@Nullable Connection connection) {
        if (connection == null) {
            throw Refusal.CERTIFICATE_REQUIRED.because("this connection has no client certificate; reconnect with one");
        }
        connections.requireValid(connection, connections.now());
        return connection.certificateOnly();
    }

    /**
     * Refuses a call if this gateway is behind, which means that it lacks a change that another gateway has (R2). The
     * missing change may have revoked the caller's credentials (I2). Health checks are never refused.
     *
     * @param identified the result of {@link #identify}
     * @throws RefusedException if the gateway is behind
     */
    public void requireNotBehind(Authentication identified, RequiredCredentials required) {
        connections.requireNotBehind(identified.connection(), required);
    }

    /**
     * Returns whether a call must present a token in addition to the certificate.
     *
     * @param identified the result of {@link #identify}
     * @throws RefusedException for the same reasons as {@link #identify}
     */
    public boolean needsToken(Authentication identified, RequiredCredentials required) {
        // Most calls, including heartbeats, always require a token. Test for that first to avoid looking up the trust
        // policy.
        return required == RequiredCredentials.CERTIFICATE_AND_TOKEN
                || connections
                        .requireValid(identified.connection(), connections.now())
                        .needsToken(required);
    }

    /**
     * Authenticates the caller using both its certificate and its token. The token must match the certificate.
     *
     * @param identified the result of {@link #identify}
     * @param authorization all values of the {@code authorization} header, or null or empty if there are none
     * @throws RefusedException if the certificate or the token is invalid, or if they do not match
     */
    public Authentication authenticate(Authentication identified, @Nullable Iterable<String> authorization) {
        Connection connection = identified.connection();
        long now = connections.now();
        TrustPolicy policy = connections.requireValid(connection, now);
        Authentication last = connection.lastAuthentication();
        VerifiedToken lastToken = last == null ? null : last.token();
        try {
            VerifiedToken verified =
                    tokens.verify(connection.presenter(), policy, singleValue(authorization), lastToken, now);
            if (last != null && verified.equals(lastToken)) {
                connection.recordTokenPresented(now);
                return last;
            }
            Authentication accepted = connection.accept(verified);
            connection.recordTokenPresented(now);
            if (lastToken == null || !lastToken.header().equals(verified.header())) {
                listener.tokenAccepted(accepted.identity());
            }
            return accepted;
        } catch (RefusedException e) {
            listener.tokenRefused(connection.identity(), e);
            connections.closeIfRevoked(connection, e);
            throw e;
        }
    }

    /**
     * Returns the value of the {@code authorization} header, or null if the header is absent. A repeated header is
     * refused, because a proxy in front of the gateway might check one value while the gateway uses another.
     */
    private static @Nullable String singleValue(@Nullable Iterable<String> authorization) {
        Iterator<String> values = authorization == null ? null : authorization.iterator();
        if (values == null || !values.hasNext()) {
            return null;
        }
        String value = values.next();
        if (values.hasNext()) {
            throw TokenVerifier.malformed("expected one 'authorization' header, found several");
        }
        return value;
    }

    /**
     * Checks that the credentials of a call are still valid.
     *
     * @throws RefusedException if the certificate or the token is no longer valid
     */
    public void requireStillValid(Authentication authentication) {
        connections.requireStillValid(authentication.connection(), authentication.token());
    }

    /**
     * Checks that a call's credentials are still valid before the gateway retries the call.
     *
     * <p>In a gateway cluster, only the gateway that owns a namespace can commit a write. While that owner is
     * unreachable, this gateway keeps the call waiting and retries it. The caller's credentials may be revoked during
     * that time.
     *
     * @param connection the call's connection, or null if the connection is unauthenticated
     * @throws RefusedException if the credentials are no longer valid, or if a different token has been accepted on the
     *     connection since the call began
     */
    public void requireStillValid(@Nullable Connection connection, CallIdentity identity) {
        Authentication last = connection == null ? null : connection.lastAuthentication();
        if (last == null || !last.identity().equals(identity)) {
            throw Refusal.NOT_READY.because(
                    "the connection's credentials changed while this call was waiting for a gateway to take over the"
                            + " namespace; retry the call");
        }
        requireStillValid(last);
    }

    /**
     * Registers a stream so that it is closed when its credentials become invalid.
     *
     * @param required the credentials that the stream's method requires
     * @param closeCall closes the call with the given refusal. This callback may be invoked from any thread and more
     *     than once.
     */
    public OpenStream registerStream(
            Authentication authentication, RequiredCredentials required, Consumer<RefusedException> closeCall) {
        OpenStream stream = new OpenStream(authentication, required, closeCall, connections::now);
        authentication.connection().streams().add(stream);
        connections.requestSweep(authentication.connection());
        return stream;
    }
}
