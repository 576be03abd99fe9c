package io.rollcall.issuer;

import java.security.KeyPair;
import java.security.PublicKey;
import java.security.cert.X509Certificate;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Collections;
import java.util.List;
import java.util.Objects;

/**
 * A certificate authority (CA). Unless the {@link CertificateSpec} sets a validity period, an issued certificate is
 * valid for 30 days, but never beyond the expiry of the CA. The default validity period starts one minute in the past
 * to allow for clock skew. Thread-safe.
 */
public record CertificateAuthority(Credential credential, Clock clock) {
    /** The default lifetime of certificates. */
    public static final Duration LIFETIME = Duration.ofDays(30);

    /**
     * How far a long-lived CA certificate is backdated. The machine's clock may be ahead when the CA is created.
     * Without backdating, the CA would not be valid yet once the clock is corrected, and nothing would replace it
     * automatically. One day covers any error that a wrong time zone can cause.
     */
    public static final Duration CA_BACKDATE = Duration.ofDays(1);

    private static final Duration BACKDATE = Duration.ofMinutes(1);

    /** Creates a self-signed CA. The spec usually comes from {@link CertificateSpec#authority}. */
    public static CertificateAuthority selfSigned(CertificateSpec spec, Clock clock) {
        KeyPair keys = spec.keys == null ? Keys.generate() : spec.keys;
        X509Certificate certificate =
                sign(X509Builder.selfSigned(spec, keys), spec, keys.getPublic(), now(clock), Instant.MAX);
        return new CertificateAuthority(new Credential(keys.getPrivate(), certificate), clock);
    }

    /** Returns the CA's own certificate, which is the certificate to put in a trust bundle. */
    public X509Certificate authority() {
        return credential.certificate();
    }

    /** Issues a certificate for {@code spec}. Generates a new key pair unless the spec provides one. */
    public Credential certificate(CertificateSpec spec) {
        KeyPair keys = spec.keys == null ? Keys.generate() : spec.keys;
        return new Credential(keys.getPrivate(), certify(spec, keys.getPublic()));
    }

    /**
     * Issues a certificate for the given public key. Unlike {@code certificate}, this method does not need or return
     * the private key.
     */
    public X509Certificate certify(CertificateSpec spec, PublicKey key) {
        Instant maxExpiry = authority().getNotAfter().toInstant();
        return sign(X509Builder.of(credential), spec, key, now(clock), maxExpiry);
    }

    /**
     * @param maxExpiry the latest expiry for a certificate with the default lifetime. Ignored if {@code spec} sets a
     *     validity period.
     */
    private static X509Certificate sign(
            X509Builder issuer, CertificateSpec spec, PublicKey key, Instant now, Instant maxExpiry) {
        Instant defaultExpiry = Collections.min(List.of(now.plus(LIFETIME), maxExpiry));
        Instant notBefore = Objects.requireNonNullElse(spec.notBefore, now.minus(BACKDATE));
        return issuer.sign(spec, key, notBefore, Objects.requireNonNullElse(spec.notAfter, defaultExpiry));
    }

    /** Returns the current time truncated to seconds, which is the precision of certificates and tokens. */
    private static Instant now(Clock clock) {
        return clock.instant().truncatedTo(ChronoUnit.SECONDS);
    }
}
