package io.rollcall.server.access.cert;

import java.security.Provider;
import java.security.Security;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.conscrypt.Conscrypt;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Selects the JCA provider for signature verification: Conscrypt if it is available and supports the algorithm, and the
 * JDK otherwise. Conscrypt's native code verifies an ES256 signature faster than the JDK does. The speed matters after
 * a gateway restart, when all nodes reconnect concurrently.
 */
public final class SignatureProviders {
    private static final Logger log = LoggerFactory.getLogger(SignatureProviders.class);
    private static final @Nullable Provider CONSCRYPT = load();

    private SignatureProviders() {}

    /**
     * Returns Conscrypt, or empty if it is unavailable. The first use of this class also makes Conscrypt the JVM's
     * default provider for the common signature algorithms.
     */
    public static Optional<Provider> conscrypt() {
        return Optional.ofNullable(CONSCRYPT);
    }

    /**
     * Returns the name of a JCA provider that supports every signature algorithm in the certificate chain, or null to
     * use the JDK's default.
     */
    static @Nullable String forChain(List<X509Certificate> chain) {
        boolean isSupported = chain.stream()
                .allMatch(certificate -> CertificateSignatureProvider.ALGORITHMS.contains(certificate.getSigAlgName()));
        return CONSCRYPT != null && isSupported ? CertificateSignatureProvider.NAME : null;
    }

    private static @Nullable Provider load() {
        try {
            Conscrypt.checkAvailability();
            Provider provider =
                    Conscrypt.newProviderBuilder().provideTrustManager(false).build();
            Security.insertProviderAt(new CertificateSignatureProvider(provider), 1);
            return provider;
        } catch (LinkageError | RuntimeException e) {
            log.warn("Conscrypt is unavailable; using the JDK's slower signature verification: {}", e.toString());
            return null;
        }
    }

    /**
     * A JCA provider that exposes only six of Conscrypt's signature algorithms. It is registered as the JVM's most
     * preferred provider. Besides verifying certificates, it therefore also signs tokens, certificates and HTTPS
     * handshakes.
     *
     * <p>Conscrypt as a whole is not registered, because the JVM would then also use Conscrypt's TLS engine. That
     * engine keeps the native memory of an abandoned handshake until the next garbage collection.
     */
    private static final class CertificateSignatureProvider extends Provider {
        static final String NAME = "RollcallSignatures";

        /**
         * The signature algorithms that are delegated to Conscrypt. The JDK handles all others, including Ed25519 and
         * RSASSA-PSS. RSASSA-PSS is left out because Conscrypt knows it under a different name.
         */
        static final Set<String> ALGORITHMS = Set.of(
                "SHA256withECDSA",
                "SHA384withECDSA",
                "SHA512withECDSA",
                "SHA256withRSA",
                "SHA384withRSA",
                "SHA512withRSA");

        CertificateSignatureProvider(Provider conscrypt) {
            super(NAME, "1", "Signatures backed by Conscrypt");
            for (String algorithm : ALGORITHMS) {
                put(
                        "Signature." + algorithm,
                        conscrypt.getService("Signature", algorithm).getClassName());
            }
        }
    }
}
