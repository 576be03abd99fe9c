package io.rollcall.client.internal.credentials;

import io.rollcall.client.CredentialsException;
import java.net.Socket;
import java.nio.file.Path;
import java.security.KeyStore.PrivateKeyEntry;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.X509ExtendedKeyManager;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Presents the client's latest certificate to peers. The TLS library checks whether its key type is suitable. */
public final class PeerKeyManager extends X509ExtendedKeyManager {
    private static final Logger log = LoggerFactory.getLogger(PeerKeyManager.class);
    private static final String ALIAS = "rollcall";

    /** The extended key usage {@code serverAuth} (RFC 5280 §4.2.1.12). */
    private static final String SERVER_PURPOSE = "1.3.6.1.5.5.7.3.1";

    private final Supplier<PrivateKeyEntry> latest;
    private final AtomicBoolean hasLogged = new AtomicBoolean();

    public PeerKeyManager(Supplier<PrivateKeyEntry> latest) {
        this.latest = latest;
    }

    /**
     * Throws unless the certificate may be used by a TLS server. An external CA may issue client-only certificates,
     * which the gateway accepts, but with which no peer could connect to this node.
     */
    public static void requireServerPurpose(X509Certificate certificate, Path file) {
        try {
            List<String> purposes = certificate.getExtendedKeyUsage();
            if (purposes != null && !purposes.contains(SERVER_PURPOSE)) {
                throw new CredentialsException(file + " lacks the extended key usage serverAuth, which peer TLS needs");
            }
        } catch (CertificateParsingException e) {
            throw new CredentialsException(file + ": the extended key usage cannot be read", e);
        }
    }

    @Override
    public PrivateKey getPrivateKey(String alias) {
        return latest.get().getPrivateKey();
    }

    @Override
    public X509Certificate[] getCertificateChain(String alias) {
        return (X509Certificate[]) latest.get().getCertificateChain();
    }

    @Override
    public String chooseServerAlias(String keyType, Principal[] issuers, Socket socket) {
        return serverAlias(socket instanceof SSLSocket tls && !tls.getNeedClientAuth());
    }

    @Override
    public String chooseEngineServerAlias(String keyType, Principal[] issuers, SSLEngine engine) {
        return serverAlias(engine != null && !engine.getNeedClientAuth());
    }

    /**
     * Returns the alias of the server's key, or throws if the server does not require client certificates. This check
     * cannot be in the trust manager, because the TLS library never calls a trust manager for a client that sends no
     * certificate.
     */
    private String serverAlias(boolean admitsAnonymousClients) {
        if (admitsAnonymousClients) {
            String problem = "a server with peer TLS must require client certificates; call setNeedClientAuth(true)";
            // Log the problem too, because most servers discard a handshake's exception. Log it only once, because
            // anyone can start a handshake and so could fill the log.
            if (!hasLogged.getAndSet(true)) {
                log.error("Refusing all TLS handshakes: {}", problem);
            }
            throw new IllegalStateException(problem);
        }
        return ALIAS;
    }

    @Override
    public String chooseClientAlias(String[] keyTypes, Principal[] issuers, Socket socket) {
        return ALIAS;
    }

    @Override
    public String chooseEngineClientAlias(String[] keyTypes, Principal[] issuers, SSLEngine engine) {
        return ALIAS;
    }

    @Override
    public String[] getClientAliases(String keyType, Principal[] issuers) {
        return new String[] {ALIAS};
    }

    @Override
    public String[] getServerAliases(String keyType, Principal[] issuers) {
        return new String[] {ALIAS};
    }
}
