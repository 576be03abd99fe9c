package io.rollcall.tls;

import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertPathBuilderException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * The CAs to trust when verifying the certificate of an HTTPS server. These are either the CAs loaded from a file or
 * the JVM's default CAs, never both. Immutable and thread-safe.
 *
 * @param authorities the trusted CAs, or an empty list if the JVM's default trust store is used
 * @param context the context that trusts these CAs, or empty for the JVM's default context
 */
public record ServerTrust(String source, List<X509Certificate> authorities, Optional<SSLContext> context) {
    /** Trusts the CAs in the JVM's default trust store. */
    public static final ServerTrust JVM_DEFAULT =
            new ServerTrust("the trust store of the gateway's JVM", List.of(), Optional.empty());

    /**
     * Returns an instance that trusts only the given CAs.
     *
     * @param source a description of where the CAs were loaded from, for error messages
     * @throws GeneralSecurityException if the JDK cannot use one of the CAs
     */
    public static ServerTrust in(String source, List<X509Certificate> authorities) throws GeneralSecurityException {
        SSLContext sslContext = SSLContext.getInstance("TLS");
        sslContext.init(null, new TrustManager[] {trustManager(authorities)}, null);
        return new ServerTrust(source, List.copyOf(authorities), Optional.of(sslContext));
    }

    /**
     * Returns the JDK's trust manager for the given CAs.
     *
     * @throws GeneralSecurityException if the JDK cannot use one of the CAs
     */
    public static X509ExtendedTrustManager trustManager(List<X509Certificate> authorities)
            throws GeneralSecurityException {
        KeyStore store = KeyStore.getInstance("PKCS12");
        try {
            store.load(null, null);
        } catch (IOException e) {
            throw new IllegalStateException("cannot initialize an empty key store", e);
        }
        for (int i = 0; i < authorities.size(); i++) {
            store.setCertificateEntry("ca-" + i, authorities.get(i));
        }
        TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
        trust.init(store);
        return (X509ExtendedTrustManager) trust.getTrustManagers()[0];
    }

    /**
     * Returns the context for connecting to the server.
     *
     * @throws GeneralSecurityException if the JVM's default trust store is used and cannot be loaded
     */
    public SSLContext sslContext() throws GeneralSecurityException {
        return context.isPresent() ? context.get() : SSLContext.getDefault();
    }

    /**
     * Wraps a handshake failure in an exception whose message is suitable for operators.
     *
     * @param setting the name of the setting that specifies the CA file for this server
     */
    public IOException explain(SSLException failure, String setting) {
        Throwable cause = failure;
        while (cause.getCause() != null && !(cause instanceof CertPathBuilderException)) {
            cause = cause.getCause();
        }
        String message = cause instanceof CertPathBuilderException
                ? "no CA in " + source + " issued the server's certificate; set " + setting
                        + " to the file that contains the server's CA"
                : "TLS handshake with the server failed: " + cause.getMessage();
        return new IOException(message, failure);
    }
}
