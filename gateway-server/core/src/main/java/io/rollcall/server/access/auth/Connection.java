package io.rollcall.server.access.auth;

import io.rollcall.server.access.token.TokenPresenter;
import io.rollcall.server.access.token.VerifiedToken;
import io.rollcall.server.access.trust.ClientTrustManager.Validation;
import io.rollcall.server.base.error.RefusedException;
import io.rollcall.server.base.identity.CallIdentity;
import io.rollcall.server.base.identity.Caller;
import java.security.cert.CertificateEncodingException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The authentication state of an open connection. This includes the identity in the client certificate, the latest
 * result of validating that certificate, the most recently verified token, and the connection's open streams. An
 * instance is created after the TLS handshake and read by every call. Thread-safe.
 */
public final class Connection {
    private final Caller caller;
    private final CallIdentity identity;
    private final TokenPresenter presenter;
    private final Supplier<X509Certificate[]> chain;
    private final Runnable disconnect;
    private final Set<OpenStream> streams = ConcurrentHashMap.newKeySet();
    private final LastHeartbeat lastHeartbeat = new LastHeartbeat();
    private volatile Validation validation;
    private final Authentication certificateOnly;
    private volatile @Nullable Authentication last;
    private volatile boolean skipNextSweep;
    private volatile long presentedAtMillis;
    private volatile long streamEndedAtMillis;

    private final AtomicReference<@Nullable RefusedException> refusal = new AtomicReference<>();

    /**
     * @param leaf the client certificate
     * @param chain supplies the certificate chain; see {@link Authenticator#opened}
     * @param address the remote address
     * @param disconnect closes the connection after pending data is sent. This callback must not block and may run more
     *     than once.
     */
    Connection(
            Validation validation,
            X509Certificate leaf,
            Supplier<X509Certificate[]> chain,
            String address,
            Runnable disconnect)
            throws CertificateEncodingException {
        this.caller = validation.id().caller();
        this.identity = new CallIdentity(caller, validation.id().toString(), address, validation.serial(), "");
        this.presenter = new TokenPresenter(identity.id(), caller, leaf);
        this.chain = chain;
        this.validation = validation;
        this.disconnect = disconnect;
        this.certificateOnly = new Authentication(this, null, identity);
    }

    public Caller caller() {
        return caller;
    }

    LastHeartbeat lastHeartbeat() {
        return lastHeartbeat;
    }

    TokenPresenter presenter() {
        return presenter;
    }

    /** Returns the chain as the client sent it, leaf first. Each call returns new objects. */
    X509Certificate[] chain() {
        return chain.get();
    }

    /** Returns the result of the most recent validation of the client certificate. */
    Validation validation() {
        return validation;
    }

    void setValidation(Validation latest) {
        validation = latest;
    }

    /**
     * Returns the result of the last successful token authentication on this connection, or null if no token has been
     * accepted yet.
     */
    @Nullable
    Authentication lastAuthentication() {
        return last;
    }

    Authentication accept(VerifiedToken token) {
        Authentication accepted = new Authentication(this, token, identity.withToken(token.id()));
        last = accepted;
        return accepted;
    }

    /**
     * Returns the authentication result that is based only on the client certificate. It is used for calls that need no
     * token.
     */
    Authentication certificateOnly() {
        return certificateOnly;
    }

    /**
     * Returns the client's identity, as given by its certificate and by the last token that was accepted on this
     * connection, if any.
     */
    public CallIdentity identity() {
        Authentication accepted = last;
        return accepted == null ? identity : accepted.identity();
    }

    void recordTokenPresented(long now) {
        presentedAtMillis = now;
    }

    /** Records the end of a stream that needed a token. */
    void recordStreamEnded(long now) {
        streamEndedAtMillis = now;
    }

    private Instant activeAt(long now) {
        for (OpenStream stream : streams) {
            if (stream.showsActivity()) {
                return Instant.ofEpochMilli(now);
            }
        }
        return Instant.ofEpochMilli(Math.max(presentedAtMillis, streamEndedAtMillis));
    }

    /** Returns the credentials that were last used on this connection, or empty if no token has been accepted on it. */
    Optional<CredentialUse> credentialUse(long now) {
        return Optional.ofNullable(last)
                .map(Authentication::token)
                .map(token -> new CredentialUse(
                        validation.path().lifetime(),
                        token.lifetime(),
                        Instant.ofEpochMilli(presentedAtMillis),
                        activeAt(now)));
    }

    Set<OpenStream> streams() {
        return streams;
    }

    /** Returns the refusal that every call on this connection receives, or null while the connection is valid. */
    @Nullable
    RefusedException refusal() {
        return refusal.get();
    }

    /**
     * Refuses all further calls, but leaves the connection open so that the client has time to receive the refusal. The
     * next periodic check ({@link ConnectionSweeper}) skips this connection, and the following check closes it.
     */
    void refuse(RefusedException reason) {
        if (refusal.compareAndSet(null, reason)) {
            skipNextSweep = true;
        }
    }

    /**
     * Returns whether the periodic check ({@link ConnectionSweeper}) should leave this connection open for one more
     * round, so that the client has time to receive the refusal from {@link #refuse}. Returns true only once.
     */
    boolean consumeSweepSkip() {
        boolean skip = skipNextSweep;
        skipNextSweep = false;
        return skip;
    }

    /** Closes the connection after pending data is sent. */
    void disconnect() {
        disconnect.run();
    }

    /**
     * Closes all open streams with the given refusal, refuses further calls, and closes the connection.
     *
     * @return false if the connection was already refusing calls
     */
    boolean close(RefusedException reason) {
        boolean isFirst = refusal.compareAndSet(null, reason);
        streams.forEach(stream -> stream.abort(reason));
        disconnect.run();
        return isFirst;
    }
}
