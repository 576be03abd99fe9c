package io.rollcall.devcerts;

import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.source.ImmutableJWKSet;
import com.nimbusds.jose.proc.JWSVerificationKeySelector;
import com.nimbusds.jose.proc.SecurityContext;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.proc.DefaultJWTProcessor;
import java.io.ByteArrayInputStream;
import java.security.cert.CRL;
import java.security.cert.CertPathValidator;
import java.security.cert.CertStore;
import java.security.cert.CertificateFactory;
import java.security.cert.CollectionCertStoreParameters;
import java.security.cert.PKIXParameters;
import java.security.cert.TrustAnchor;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Date;
import java.util.List;
import java.util.Set;

/**
 * Verifies certificates using the JDK, and verifies tokens using the Nimbus library. Like a gateway, this class needs
 * only public data: the CA certificate or the JWKS.
 */
final class Verifiers {
    private Verifiers() {}

    /** Throws if the certification path is not valid at the given time. Revocation is not checked. */
    static void path(X509Certificate anchor, Instant time, X509Certificate... chain) throws Exception {
        PKIXParameters parameters = parameters(anchor, time);
        parameters.setRevocationEnabled(false);
        CertPathValidator.getInstance("PKIX").validate(path(chain), parameters);
    }

    /** Throws if the certification path is not valid at the given time, or if the CRL revokes a certificate in it. */
    static void pathWithCrl(X509Certificate anchor, Instant time, String crlPem, X509Certificate... chain)
            throws Exception {
        PKIXParameters parameters = parameters(anchor, time);
        CRL crl = CertificateFactory.getInstance("X.509").generateCRL(new ByteArrayInputStream(crlPem.getBytes()));
        parameters.addCertStore(CertStore.getInstance("Collection", new CollectionCertStoreParameters(List.of(crl))));
        CertPathValidator.getInstance("PKIX").validate(path(chain), parameters);
    }

    /** Verifies that a key in the JWKS signed the token with ES256, and returns the claims. Expiry is not checked. */
    static JWTClaimsSet token(String jwks, String token) throws Exception {
        DefaultJWTProcessor<SecurityContext> processor = new DefaultJWTProcessor<>();
        processor.setJWSKeySelector(
                new JWSVerificationKeySelector<>(JWSAlgorithm.ES256, new ImmutableJWKSet<>(JWKSet.parse(jwks))));
        processor.setJWTClaimsSetVerifier((_, _) -> {});
        return processor.process(token, null);
    }

    private static PKIXParameters parameters(X509Certificate anchor, Instant time) throws Exception {
        PKIXParameters parameters = new PKIXParameters(Set.of(new TrustAnchor(anchor, null)));
        parameters.setDate(Date.from(time));
        return parameters;
    }

    private static java.security.cert.CertPath path(X509Certificate... chain) throws Exception {
        return CertificateFactory.getInstance("X.509").generateCertPath(List.of(chain));
    }
}
