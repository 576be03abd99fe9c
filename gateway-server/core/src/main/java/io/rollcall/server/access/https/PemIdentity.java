package io.rollcall.server.access.https;

import io.rollcall.pem.CertificateChain;
import io.rollcall.server.access.cert.PemFile;
import io.rollcall.server.base.config.GatewayConfig;
import io.rollcall.server.base.config.Setting;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.function.Predicate;
import org.eclipse.jetty.util.ssl.X509;

/** Reads a server's certificate chain and private key from PEM files. */
public final class PemIdentity {

    /**
     * The type of the in-memory key store. JKS is used instead of PKCS12, which would spend 10,000 rounds of key
     * derivation on protecting a key that never leaves the process.
     */
    private static final String KEY_STORE_TYPE = "JKS";

    /**
     * The KeyStore API requires a password. This one need not be secret, because the key store exists only in memory.
     */
    static final String KEY_STORE_PASSWORD = "in-memory";

    private PemIdentity() {}

    /** Reads {@code tls-certificate} and {@code tls-key-file}. */
    public static KeyStore read(GatewayConfig config) throws IOException {
        return read(config.get(Setting.TLS_CERTIFICATE), config.get(Setting.TLS_KEY_FILE));
    }

    /**
     * Reads the files into an in-memory key store.
     *
     * @param chain a file of PEM certificates, in any order
     * @param key a file with the unencrypted PEM private key (EC or RSA) of one of the certificates
     * @throws IOException if a file is unreadable or invalid; the message names the file
     */
    public static KeyStore read(Path chain, Path key) throws IOException {
        List<X509Certificate> certificates;
        PrivateKey privateKey;
        try {
            certificates = PemFile.certificates("server certificate", chain);
            privateKey = PemFile.privateKey(Setting.TLS_KEY_FILE.name(), key);
        } catch (IllegalArgumentException e) {
            throw new IOException(e.getMessage(), e);
        }
        Certificate[] path = CertificateChain.of(certificates, privateKey)
                .orElseThrow(() -> new IOException(key + " is not the private key of any certificate in " + chain))
                .path()
                .toArray(Certificate[]::new);
        try {
            KeyStore store = KeyStore.getInstance(KEY_STORE_TYPE);
            store.load(null, null);
            store.setKeyEntry("console", privateKey, KEY_STORE_PASSWORD.toCharArray(), path);
            return store;
        } catch (GeneralSecurityException e) {
            throw new IOException(chain + " and " + key + " cannot be used for TLS: " + e.getMessage(), e);
        }
    }

    /**
     * Returns a predicate that takes a DNS name or an IP address, and tests whether the certificate is valid for it.
     */
    public static Predicate<String> hostsOf(X509Certificate certificate) {
        return new X509("server", certificate)::matches;
    }
}
