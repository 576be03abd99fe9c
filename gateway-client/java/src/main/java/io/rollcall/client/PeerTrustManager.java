package io.rollcall.client;

import io.rollcall.tls.ServerTrust;
import java.net.Socket;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.function.Predicate;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSession;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.X509ExtendedTrustManager;
import javax.net.ssl.X509TrustManager;

/** Validates a peer's chain with the JDK's trust manager, and then checks its SPIFFE ID in place of a host name. */
final class PeerTrustManager extends X509ExtendedTrustManager {
    static final String PROTOCOL = "TLSv1.3";

    private final Supplier<X509TrustManager> authorities;
    private final Predicate<SpiffeId> isAllowed;

    PeerTrustManager(Supplier<X509TrustManager> authorities, Predicate<SpiffeId> isAllowed) {
        this.authorities = authorities;
        this.isAllowed = isAllowed;
    }

    static X509TrustManager readAuthorities(Path bundle) {
        try {
            return ServerTrust.trustManager(CredentialFile.certificates(bundle));
        } catch (GeneralSecurityException | CredentialsException e) {
            throw new CredentialsException("peer TLS needs the namespace's CA certificates: " + e.getMessage(), e);
        }
    }

    static SpiffeId identityOf(X509Certificate certificate) {
        return SpiffeId.of(certificate, Path.of("the peer's certificate"));
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType) throws CertificateException {
        authorities.get().checkClientTrusted(chain, authType);
        checkIdentity(chain[0]);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType, Socket socket)
            throws CertificateException {
        checkClientTrusted(chain, authType);
        preventResumption(((SSLSocket) socket).getHandshakeSession());
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
            throws CertificateException {
        checkClientTrusted(chain, authType);
        preventResumption(engine.getHandshakeSession());
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType) throws CertificateException {
        authorities.get().checkServerTrusted(chain, authType);
        checkIdentity(chain[0]);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType, Socket socket)
            throws CertificateException {
        checkServerTrusted(chain, authType);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
            throws CertificateException {
        checkServerTrusted(chain, authType);
    }

    private void checkIdentity(X509Certificate certificate) throws CertificateException {
        try {
            SpiffeId peer = identityOf(certificate);
            if (!isAllowed.test(peer)) {
                throw new CertificateException(peer.uri() + " is not allowed as a peer");
            }
        } catch (CredentialsException e) {
            throw new CertificateException(e.getMessage(), e);
        }
    }

    /** Every client must present a certificate, and a resumed session presents none (RFC 8446 §2.2). */
    private static void preventResumption(SSLSession session) throws CertificateException {
        if (!session.getProtocol().equals(PROTOCOL)) {
            throw new CertificateException("the peer uses " + session.getProtocol() + " (expected: " + PROTOCOL + ")");
        }
        session.invalidate();
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return authorities.get().getAcceptedIssuers();
    }
}
