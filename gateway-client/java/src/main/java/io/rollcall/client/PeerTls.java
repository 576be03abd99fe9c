package io.rollcall.client;

import io.rollcall.client.internal.connection.TlsDialer;
import io.rollcall.client.internal.credentials.CredentialFile;
import io.rollcall.client.internal.credentials.PeerKeyManager;
import io.rollcall.client.internal.credentials.PeerTrustManager;
import io.rollcall.client.internal.credentials.ReloadingSupplier;
import io.rollcall.client.internal.credentials.SpiffeId;
import io.rollcall.client.internal.enrollment.EnrollmentDirectory;
import io.rollcall.client.internal.enrollment.RevocationFile;
import io.rollcall.protocol.RevocationList;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509ExtendedKeyManager;
import javax.net.ssl.X509ExtendedTrustManager;
import javax.net.ssl.X509TrustManager;
import org.jspecify.annotations.Nullable;

/**
 * Configures mutual TLS between the nodes of one namespace, using the credentials of a {@link GatewayClient}. A peer is
 * identified by its SPIFFE ID (X509-SVID §2), so host names are not checked.
 *
 * <pre>{@code
 * PeerTls tls = client.peerTls();
 * SSLServerSocket server = (SSLServerSocket) tls.sslContext().getServerSocketFactory().createServerSocket(5000);
 * server.setNeedClientAuth(true);
 * var toNode3 = tls.onlyNode(3).sslContext().getSocketFactory().createSocket("10.0.0.3", 5000);
 * }</pre>
 *
 * <p>Each handshake uses the latest usable credential files, even after the client is closed. It refuses
 * the revoked and replaced keys of a managed namespace, whose list an open client keeps in the credentials directory. A
 * handshake never contacts the gateway, and a connection is not checked again after its handshake.
 *
 * <p>This class is immutable. It and the objects that it returns are thread-safe.
 */
public final class PeerTls {
    private final SpiffeId own;
    private final PeerKeyManager keys;
    private final Supplier<X509TrustManager> authorities;
    private final Supplier<RevocationList> revocations;
    private final Predicate<SpiffeId> isAllowed;

    private PeerTls(
            SpiffeId own,
            PeerKeyManager keys,
            Supplier<X509TrustManager> authorities,
            Supplier<RevocationList> revocations,
            Predicate<SpiffeId> isAllowed) {
        this.own = own;
        this.keys = keys;
        this.authorities = authorities;
        this.revocations = revocations;
        this.isAllowed = isAllowed;
    }

    /**
     * Creates the TLS configuration for a client. It trusts the CAs in the file {@code bundle.pem} next to
     * {@code certificate}.
     *
     * @param credentials returns the credentials that the client currently presents to the gateway
     */
    static PeerTls read(Path certificate, Supplier<TlsDialer> credentials) {
        requireServerPurpose(credentials.get(), certificate);
        Path bundle = certificate.resolveSibling(EnrollmentDirectory.BUNDLE);
        RevocationFile revoked = new RevocationFile(
                Objects.requireNonNull(bundle.toAbsolutePath().getParent()));
        return new PeerTls(
                credentials.get().identity(),
                new PeerKeyManager(() -> credentials.get().key()),
                new ReloadingSupplier<>(
                        List.of(bundle), () -> PeerTrustManager.trusting(() -> CredentialFile.certificates(bundle))),
                new ReloadingSupplier<>(List.of(revoked.path()), revoked::read),
                peer -> peer.nodeId().isPresent());
    }

    /** Creates the TLS configuration for a client whose credentials come from a key store. */
    static PeerTls of(KeyStoreCredentials credentials, TlsDialer dialer) {
        if (credentials.peerCas().isEmpty()) {
            throw new CredentialsException(
                    "peer TLS needs the namespace's CA certificates; pass them to KeyStoreCredentials.withPeerCas");
        }
        requireServerPurpose(dialer, credentials.material().certificateSource());
        X509TrustManager authorities = PeerTrustManager.trusting(credentials::peerCas);
        return new PeerTls(
                dialer.identity(),
                new PeerKeyManager(dialer::key),
                () -> authorities,
                () -> RevocationList.EMPTY,
                peer -> peer.nodeId().isPresent());
    }

    private static void requireServerPurpose(TlsDialer own, Path source) {
        if (own.identity().nodeId().isPresent()) {
            PeerKeyManager.requireServerPurpose((X509Certificate) own.key().getCertificate(), source);
        }
    }

    /**
     * Returns a copy that also accepts these identities of the namespace.
     *
     * @param identities such as {@code reader/prometheus} or {@code operator/ana}
     * @throws IllegalArgumentException if an identity has another form
     */
    public PeerTls allowing(String... identities) {
        List<String> uris = Stream.of(identities).map(own::uriOf).toList();
        return new PeerTls(own, keys, authorities, revocations, isAllowed.or(peer -> uris.contains(peer.uri())));
    }

    /**
     * Returns a copy that accepts only the node with this ID. Use it for outgoing connections, so that the handshake
     * fails if a different node has taken over the address.
     */
    public PeerTls onlyNode(int nodeId) {
        return new PeerTls(
                own, keys, authorities, revocations, peer -> peer.nodeId().equals(OptionalInt.of(nodeId)));
    }

    /**
     * Returns a key manager that presents this client's certificate to peers. A server that uses it must require client
     * certificates. If the server does not, the key manager logs an error, and refuses every handshake.
     */
    public X509ExtendedKeyManager keyManager() {
        return keys;
    }

    /** Returns a trust manager that verifies peers, for both TLS clients and servers. It accepts only TLS 1.3. */
    public X509ExtendedTrustManager trustManager() {
        return verifier();
    }

    private PeerTrustManager verifier() {
        return new PeerTrustManager(authorities, revocations, isAllowed.and(own::sharesNamespaceWith));
    }

    /**
     * Returns a new context that uses {@link #keyManager} and {@link #trustManager}. A server must call
     * {@code setNeedClientAuth(true)} on its socket or engine.
     */
    public SSLContext sslContext() {
        try {
            SSLContext context = SSLContext.getInstance(PeerTrustManager.PROTOCOL);
            context.init(new KeyManager[] {keys}, new TrustManager[] {trustManager()}, null);
            // A resumed TLS session skips the check of the peer's certificate, so the trust manager invalidates each
            // session to prevent resumption. The JDK's client stores a session ticket anyway, so make tickets expire
            // after one second. A timeout of zero would mean that they never expire.
            context.getClientSessionContext().setSessionTimeout(1);
            return context;
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this JVM does not support TLS 1.3", e);
        }
    }

    /**
     * Returns the peer's node id, or empty for an operator or a reader.
     *
     * @param session a session that {@link #trustManager} has verified
     * @throws SSLPeerUnverifiedException if the handshake has failed
     */
    public OptionalInt nodeId(SSLSession session) throws SSLPeerUnverifiedException {
        return PeerTrustManager.identityOf((X509Certificate) session.getPeerCertificates()[0])
                .nodeId();
    }

    /**
     * Returns the peer's node id like {@link #nodeId(SSLSession)}, for a server framework that exposes the peer's
     * certificates but not the TLS session. This method checks that the peer's identity is allowed, but does not verify
     * the certificates' signatures. Every TLS port of the server must therefore use {@link #trustManager}, which does.
     *
     * @param chain the peer's certificates, such as the request attribute
     *     {@code jakarta.servlet.request.X509Certificate}
     * @throws SSLPeerUnverifiedException if the chain is null or empty, as on a connection without TLS, or if the
     *     peer's identity is not allowed, or its key is revoked
     * @throws CredentialsException if the first certificate has no valid SPIFFE ID
     */
    public OptionalInt nodeId(X509Certificate @Nullable [] chain) throws SSLPeerUnverifiedException {
        if (chain == null || chain.length == 0) {
            throw new SSLPeerUnverifiedException("the peer has not presented a certificate");
        }
        SpiffeId peer = PeerTrustManager.identityOf(chain[0]);
        try {
            verifier().checkIdentity(chain[0]);
        } catch (CertificateException e) {
            throw new SSLPeerUnverifiedException(e.getMessage());
        }
        return peer.nodeId();
    }
}
