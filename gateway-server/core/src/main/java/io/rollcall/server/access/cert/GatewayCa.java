package io.rollcall.server.access.cert;

import com.google.common.collect.Comparators;
import io.rollcall.issuer.CertificateAuthority;
import io.rollcall.issuer.CertificateSpec;
import io.rollcall.issuer.Credential;
import io.rollcall.net.Host;
import io.rollcall.pem.CertificateChain;
import io.rollcall.server.base.config.Setting;
import java.nio.file.Path;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import org.bouncycastle.asn1.x509.KeyPurposeId;

/**
 * The gateway's own CA, which issues the gateway's certificates. The settings {@code tls-ca} and
 * {@code tls-ca-key-file} name the files with the CA's certificate and key.
 */
public final class GatewayCa {
    public static final int LIFETIME_YEARS = 10;
    private static final Duration CERTIFICATE_LIFETIME = Duration.ofDays(90);

    /**
     * How far a new certificate's validity period starts in the past, so that a client whose clock is behind does not
     * refuse the certificate as not valid yet.
     */
    private static final Duration BACKDATE = CertificateAuthority.CA_BACKDATE;

    private static final int KEY_CERT_SIGN = 5; // Bit index in KeyUsage, RFC 5280 §4.2.1.3

    private final CertificateAuthority issuer;
    private final Clock clock;

    private GatewayCa(Credential credential, Clock clock) {
        this.issuer = new CertificateAuthority(credential, clock);
        this.clock = clock;
    }

    /**
     * Creates a self-signed CA. Its name includes the current time, so that the old and the new CA have different names
     * when the CA is rotated.
     */
    public static Credential generate(Clock clock) {
        Instant now = clock.instant().truncatedTo(ChronoUnit.SECONDS);
        Instant end = now.atOffset(ZoneOffset.UTC).plusYears(LIFETIME_YEARS).toInstant();
        CertificateSpec spec = CertificateSpec.authority("O=Rollcall,CN=Rollcall gateway CA " + now);
        return CertificateAuthority.selfSigned(spec.validity(now.minus(BACKDATE), end), clock)
                .credential();
    }

    /**
     * Loads the CA from its certificate file and its key file.
     *
     * @throws IllegalArgumentException if the CA cannot be used to issue a certificate now; the message names the file
     *     that is at fault
     */
    public static GatewayCa load(Path certificateFile, Path keyFile, Clock clock) {
        X509Certificate ca =
                PemFile.certificates(Setting.TLS_CA.name(), certificateFile).getFirst();
        PrivateKey key = PemFile.privateKey(Setting.TLS_CA_KEY_FILE.name(), keyFile);
        if (CertificateChain.of(List.of(ca), key).isEmpty()) {
            throw new IllegalArgumentException(
                    "tls-ca-key-file: " + keyFile + " does not belong to the first certificate in " + certificateFile
                            + "; put the certificate of that key first");
        }
        Optional<String> problem = problem(ca, clock.instant());
        if (problem.isPresent()) {
            throw new IllegalArgumentException(
                    "tls-ca: the first certificate in " + certificateFile + " " + problem.get());
        }
        return new GatewayCa(new Credential(key, ca), clock);
    }

    private static Optional<String> problem(X509Certificate ca, Instant now) {
        if (ca.getBasicConstraints() < 0 || (ca.getKeyUsage() != null && !ca.getKeyUsage()[KEY_CERT_SIGN])) {
            return Optional.of("may not issue certificates; use a CA certificate");
        }
        if (now.isAfter(ca.getNotAfter().toInstant())) {
            return Optional.of("expired on " + ca.getNotAfter().toInstant() + "; replace the CA");
        }
        if (now.isBefore(ca.getNotBefore().toInstant())) {
            return Optional.of("is not valid until " + ca.getNotBefore().toInstant() + "; check the system clock");
        }
        return CertificateStrength.weakness(ca.getPublicKey()).map(weakness -> weakness + "; replace the CA");
    }

    /** Returns a new key and a server certificate for the given DNS names and IP addresses, in PEM format. */
    public String serverPem(Collection<String> hosts) {
        CertificateSpec spec =
                CertificateSpec.server("O=Rollcall,CN=Rollcall gateway").withoutNames();
        for (String host : hosts) {
            spec = Host.isIpAddress(host) ? spec.address(host) : spec.host(host);
        }
        return issue(spec);
    }

    /**
     * Returns a new key and certificate, in PEM format, for the connections between gateways. The certificate is valid
     * for both TLS clients and TLS servers.
     */
    public String peerPem(String spiffeId) {
        return issue(CertificateSpec.client("O=Rollcall,CN=Rollcall peer", spiffeId)
                .purposes(KeyPurposeId.id_kp_clientAuth, KeyPurposeId.id_kp_serverAuth));
    }

    private String issue(CertificateSpec spec) {
        Instant now = clock.instant();
        Instant end = Comparators.min(
                now.plus(CERTIFICATE_LIFETIME), issuer.authority().getNotAfter().toInstant());
        Credential issued = issuer.certificate(spec.validity(now.minus(BACKDATE), end));
        return issued.certificatePem() + issued.keyPem();
    }

    /**
     * Returns whether the gateway should replace a certificate that it has issued. That is the case when half of the
     * certificate's lifetime has passed, or when the clock was set back so far that the certificate is not valid yet.
     */
    public static boolean isRenewalDue(Instant issuedAt, Instant now) {
        return now.isAfter(issuedAt.plus(CERTIFICATE_LIFETIME.dividedBy(2))) || now.isBefore(issuedAt.minus(BACKDATE));
    }
}
