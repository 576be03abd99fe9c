package io.rollcall.server.access.cert;

import io.rollcall.pem.CertificateChain;
import io.rollcall.server.base.config.GatewayConfig;
import io.rollcall.server.base.config.Setting;
import io.rollcall.server.base.system.Problems;
import java.nio.file.Path;
import java.security.PrivateKey;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A server's private key and certificate chain. The leaf comes first, and each certificate is issued by the next. */
public record ServerCertificate(List<X509Certificate> chain, PrivateKey key) {
    private static final Logger log = LoggerFactory.getLogger(ServerCertificate.class);
    private static final String CERTIFICATE = "server certificate";

    private static final Set<String> KEY_ALGORITHMS = Set.of("RSA", "EC");
    private static final int DIGITAL_SIGNATURE = 0; // Bit index in KeyUsage, RFC 5280 §4.2.1.3

    /** The OIDs of serverAuth and anyExtendedKeyUsage (RFC 5280 §4.2.1.12). */
    private static final Set<String> SERVER_PURPOSES = Set.of("1.3.6.1.5.5.7.3.1", "2.5.29.37.0");

    public ServerCertificate {
        chain = List.copyOf(chain);
    }

    /**
     * Loads the server certificate and its key from the files that the settings {@code tls-certificate} and
     * {@code tls-key-file} name.
     */
    public static ServerCertificate load(Path certificate, Path key, Instant now) {
        return load(certificate, key, Setting.TLS_KEY_FILE, now);
    }

    /**
     * Loads and validates a certificate chain and its key from PEM files.
     *
     * @param keySetting identifies the key in error messages
     * @throws IllegalArgumentException if clients would not accept the certificate at {@code now}; the message names
     *     the file
     */
    public static ServerCertificate load(Path certificate, Path privateKey, Setting<?> keySetting, Instant now) {
        List<X509Certificate> certificates = PemFile.certificates(CERTIFICATE, certificate);
        PrivateKey key = PemFile.privateKey(keySetting.name(), privateKey);
        if (!KEY_ALGORITHMS.contains(key.getAlgorithm())) {
            throw new IllegalArgumentException(keySetting + ": " + privateKey + " contains a key of type "
                    + key.getAlgorithm() + ", which is not supported (expected: RSA or EC)");
        }
        CertificateChain resolved = CertificateChain.of(certificates, key)
                .orElseThrow(() -> new IllegalArgumentException(
                        keySetting + ": " + privateKey + " does not belong to the certificate " + certificate
                                + "; use the key for which the certificate was issued"));
        List<X509Certificate> chain = resolved.path();
        requireValidAt(chain.getFirst(), certificate, now);
        requireServerUsage(chain.getFirst(), certificate);
        chain.forEach(cert -> requireStrong(cert, certificate));
        for (X509Certificate unrelated : resolved.skipped()) {
            if (!chain.contains(unrelated)) {
                log.warn(
                        "{}: {} contains the certificate '{}', which is not part of the chain of '{}' and will not be"
                                + " sent to clients; remove the unused certificate, or add the missing intermediate certificates",
                        CERTIFICATE,
                        certificate,
                        unrelated.getSubjectX500Principal(),
                        chain.getFirst().getSubjectX500Principal());
            }
        }
        return new ServerCertificate(chain, key);
    }

    /**
     * Checks whether {@link #load} would succeed, and adds any errors to {@code problems}. {@code load} stops at its
     * first error, so an error in the certificate file would hide one in the key file. After a failure, this method
     * therefore also checks the key file on its own.
     */
    public static void check(Path certificate, Path privateKey, Setting<?> keySetting, Instant now, Problems problems) {
        if (!problems.check(() -> load(certificate, privateKey, keySetting, now))) {
            problems.check(() -> PemFile.privateKey(keySetting.name(), privateKey));
        }
    }

    /**
     * Checks that the server certificate chains to the first CA in {@code tls-ca}. Does nothing if {@code tls-ca} is
     * not set. Join tokens contain that CA's fingerprint, so a node that enrolls accepts no other CA (E3).
     *
     * @throws IllegalArgumentException if a file cannot be used, or the certificate is from another CA
     */
    public static void requireIssuedByTlsCa(GatewayConfig config) {
        config.get(Setting.TLS_CA)
                .ifPresent(ca ->
                        requireIssuedBy(ca, config.get(Setting.TLS_CERTIFICATE), config.get(Setting.TLS_KEY_FILE)));
    }

    /**
     * Checks that the server certificate in {@code file} chains to the first CA in {@code caFile}, and returns that CA.
     */
    public static X509Certificate requireIssuedBy(Path caFile, Path file, Path key) {
        X509Certificate ca = PemFile.certificates(Setting.TLS_CA.name(), caFile).getFirst();
        // Collect the certificates from which the chain can be built. The server's certificate file may contain a
        // cross-signed version of the CA in caFile. Put the CA from caFile first, so that the chain uses it instead of
        // the cross-signed version.
        List<X509Certificate> candidates = Stream.concat(
                        Stream.of(ca), PemFile.certificates(CERTIFICATE, file).stream())
                .toList();
        if (CertificateChain.of(candidates, PemFile.privateKey(Setting.TLS_KEY_FILE.name(), key))
                .filter(chain -> !chain.path().contains(ca))
                .isPresent()) {
            throw new IllegalArgumentException(
                    "tls-ca: the first certificate in " + caFile + ", '"
                            + ca.getSubjectX500Principal() + "', does not verify the server certificate " + file
                            + ", so enrolled nodes could not connect. If the certificate is meant for browsers, set console-certificate"
                            + " and console-key-file instead. Otherwise, add any intermediate CAs to tls-certificate, or rotate the gateway's CA");
        }
        return ca;
    }

    private static void requireValidAt(X509Certificate leaf, Path certificate, Instant now) {
        Instant notAfter = leaf.getNotAfter().toInstant();
        if (notAfter.isBefore(now)) {
            throw new IllegalArgumentException(
                    CERTIFICATE + ": " + certificate + " expired on " + notAfter + "; renew it");
        }
        Instant notBefore = leaf.getNotBefore().toInstant();
        if (notBefore.isAfter(now)) {
            throw new IllegalArgumentException(
                    CERTIFICATE + ": " + certificate + " is not valid until " + notBefore + "; check the system clock");
        }
    }

    /**
     * Checks that the certificate is usable by a TLS server. The keyUsage extension, if present, must allow digital
     * signatures, because the server signs the handshake (RFC 8446 §4.4.2.2). The extendedKeyUsage extension, if
     * present, must allow server authentication, because clients require that usage.
     */
    private static void requireServerUsage(X509Certificate leaf, Path certificate) {
        boolean @Nullable [] usage = leaf.getKeyUsage();
        if (usage != null && !usage[DIGITAL_SIGNATURE]) {
            throw unsuitable(
                    certificate,
                    "has a keyUsage extension that lacks digitalSignature, which a TLS server needs",
                    null);
        }
        List<String> purposes;
        try {
            purposes = leaf.getExtendedKeyUsage();
        } catch (CertificateParsingException e) {
            throw unsuitable(certificate, "has an extendedKeyUsage extension that cannot be parsed", e);
        }
        if (purposes != null && purposes.stream().noneMatch(SERVER_PURPOSES::contains)) {
            throw unsuitable(
                    certificate,
                    "has an extendedKeyUsage extension that lacks serverAuth, which clients require",
                    null);
        }
    }

    private static IllegalArgumentException unsuitable(Path certificate, String problem, @Nullable Exception cause) {
        return new IllegalArgumentException(
                CERTIFICATE + ": " + certificate + " " + problem + "; use a TLS server certificate", cause);
    }

    private static void requireStrong(X509Certificate cert, Path certificate) {
        boolean isSelfSigned = cert.getSubjectX500Principal().equals(cert.getIssuerX500Principal());
        Optional<String> weakness = CertificateStrength.weakness(cert.getPublicKey())
                .or(() -> isSelfSigned ? Optional.empty() : CertificateStrength.weakSignature(cert));
        if (weakness.isPresent()) {
            throw new IllegalArgumentException(
                    CERTIFICATE + ": in " + certificate + ", the certificate '" + cert.getSubjectX500Principal() + "' "
                            + weakness.get() + "; replace it with a stronger certificate");
        }
    }

    /** Returns a summary of each certificate, in chain order. */
    public List<CertificateInfo> chainInfo() {
        return chain.stream().map(CertificateInfo::of).toList();
    }
}
