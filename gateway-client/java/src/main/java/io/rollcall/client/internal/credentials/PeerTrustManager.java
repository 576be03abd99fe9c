package io.rollcall.client.internal.credentials;

import io.rollcall.client.CredentialsException;
import io.rollcall.protocol.RevocationList;
import io.rollcall.tls.ServerTrust;
import java.net.Socket;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSession;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.X509ExtendedTrustManager;
import javax.net.ssl.X509TrustManager;

/**
 * Validates a peer's chain with the JDK's trust manager, and then checks its SPIFFE ID in place of a host name, and its
 * key against the revocation list.
 */
public final class PeerTrustManager extends X509ExtendedTrustManager {
    public static final String PROTOCOL = "TLSv1.3";

    private final Supplier<X509TrustManager> authorities;
    private final Supplier<RevocationList> revocations;
    private final Predicate<SpiffeId> isAllowed;

    public PeerTrustManager(
            Supplier<X509TrustManager> authorities,
            Supplier<RevocationList> revocations,
            Predicate<SpiffeId> isAllowed) {
        this.authorities = authorities;
        this.revocations = revocations;
        this.isAllowed = isAllowed;
    }

    public static X509TrustManager trusting(Supplier<List<X509Certificate>> cas) {
        try {
            return ServerTrust.trustManager(cas.get());
        } catch (GeneralSecurityException | CredentialsException e) {
            throw new CredentialsException("peer TLS needs the namespace's CA certificates: " + e.getMessage(), e);
        }
    }

    public static SpiffeId identityOf(X509Certificate certificate) {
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
        preventResumption(engine);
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
        preventResumption(((SSLSocket) socket).getHandshakeSession());
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
            throws CertificateException {
        checkServerTrusted(chain, authType);
        preventResumption(engine);
    }

    /** Checks that the identity is allowed and its key is not revoked, but does not verify the certificate. */
    public void checkIdentity(X509Certificate certificate) throws CertificateException {
        try {
            SpiffeId peer = identityOf(certificate);
            if (!isAllowed.test(peer)) {
                throw new CertificateException(peer.uri() + " is not allowed as a peer");
            }
            if (revocations.get().contains(certificate.getPublicKey())) {
                throw new CertificateException(peer.uri() + " has presented a key that was revoked or replaced");
            }
        } catch (CredentialsException e) {
            throw new CertificateException(e.getMessage(), e);
        }
    }

    /**
     * Requires TLS 1.3, and keeps the session from being resumed. A peer presents no certificate in a resumed session
     * (RFC 8446 §2.2), so it would skip this trust manager.
     */
    private static void preventResumption(SSLSession session) throws CertificateException {
        if (!session.getProtocol().equals(PROTOCOL)) {
            throw new CertificateException("the peer uses " + session.getProtocol() + " (expected: " + PROTOCOL + ")");
        }
        session.invalidate();
    }

    /**
     * Prevents resumption like {@link #preventResumption(SSLSession)}, and also turns off session tickets if the engine
     * is Netty's native one. That engine issues and stores tickets even for an invalidated session. This method uses
     * reflection, because Ratis and gRPC each have their own copy of Netty in a different package.
     */
    private static void preventResumption(SSLEngine engine) throws CertificateException {
        SSLSession session = engine.getHandshakeSession();
        preventResumption(session);
        Class<?> type = engine.getClass();
        if (!type.getName().endsWith("OpenSslEngine")) {
            return;
        }
        String netty = type.getPackageName().replace(".handler.ssl", "");
        try {
            if (engine.getUseClientMode()) {
                Class.forName(netty + ".handler.ssl.OpenSslSessionContext", true, type.getClassLoader())
                        .getMethod("setSessionCacheEnabled", boolean.class)
                        .invoke(session.getSessionContext(), false);
                return;
            }
            Class<?> ssl = Class.forName(netty + ".internal.tcnative.SSL", true, type.getClassLoader());
            Object noTicket = ssl.getField("SSL_OP_NO_TICKET").get(null);
            synchronized (engine) { // Netty frees the pointer under this lock.
                Object pointer = type.getMethod("sslPointer").invoke(engine);
                ssl.getMethod("setOptions", long.class, int.class).invoke(null, pointer, noTicket);
            }
        } catch (ReflectiveOperationException e) {
            throw new CertificateException("cannot disable session resumption in " + type.getName(), e);
        }
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return authorities.get().getAcceptedIssuers();
    }
}
