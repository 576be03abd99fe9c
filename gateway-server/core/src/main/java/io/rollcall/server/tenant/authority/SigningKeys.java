package io.rollcall.server.tenant.authority;

import com.google.common.collect.Comparators;
import io.rollcall.issuer.CertificateAuthority;
import io.rollcall.issuer.CertificateSpec;
import io.rollcall.issuer.PemText;
import io.rollcall.issuer.TokenSigner;
import io.rollcall.server.base.config.IdentityConfig;
import io.rollcall.server.base.identity.IdentityName;
import java.security.PublicKey;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;

/** Signs the certificates and tokens of one managed namespace with one CA. Thread-safe. */
public final class SigningKeys {
    /**
     * The maximum difference between a node's clock and the gateway's clock. A node whose clock is further off cannot
     * enroll.
     */
    public static final Duration MAX_CLOCK_SKEW = Duration.ofMinutes(5);

    private final CertificateAuthority certificates;
    private final TokenSigner tokens;

    SigningKeys(CertificateAuthority certificates, TokenSigner tokens) {
        this.certificates = certificates;
        this.tokens = tokens;
    }

    /** The identity for which credentials are signed, with its public key. */
    public record Holder(String namespace, IdentityName identity, boolean isEphemeral, PublicKey key) {}

    /** @param certificate an X.509-SVID in PEM format, to which {@code token} is bound */
    public record Signed(String certificate, String token) {
        @Override
        public String toString() {
            return "Signed[]";
        }
    }

    /** Returns the {@code iss} claim of a managed namespace's tokens. */
    public static String issuer(IdentityConfig config, String namespace) {
        return "spiffe://" + config.trustDomain() + "/ns/" + namespace;
    }

    /** Signs a certificate and a token that both expire at {@code expiry}. */
    public Signed sign(IdentityConfig config, Holder holder, Instant now, Instant expiry) {
        String namespace = holder.namespace();
        IdentityName identity = holder.identity();
        String unit = holder.isEphemeral() ? "ephemeral-node" : identity.kind().label();
        String spiffeId = issuer(config, namespace) + "/" + identity;
        CertificateSpec spec = CertificateSpec.client(
                        "O=" + namespace + ",OU=" + unit + ",CN=" + identity.name(), spiffeId)
                .validity(now.minus(backdating(Duration.between(now, expiry))), expiry);
        if (identity.kind() == IdentityName.Kind.NODE) {
            spec = spec.asPeer(namespace, identity.nodeId().orElseThrow());
        }
        X509Certificate certificate = certificates.certify(spec, holder.key());
        String token = tokens.sign(issuer(config, namespace), spiffeId, config.audience(), certificate, now, expiry);
        return new Signed(PemText.of(certificate), token);
    }

    /**
     * Returns how far in the past a certificate's validity starts, so that nodes whose clock is behind accept it.
     *
     * <p>A short-lived certificate is backdated by at most twice its lifetime, to avoid a false warning. The gateway
     * warns when a certificate enters the last tenth of its validity period, and backdating makes that period longer.
     * With too much backdating, the last tenth would begin before the certificate is due for renewal.
     */
    private static Duration backdating(Duration lifetime) {
        return Comparators.min(MAX_CLOCK_SKEW, lifetime.multipliedBy(2));
    }
}
