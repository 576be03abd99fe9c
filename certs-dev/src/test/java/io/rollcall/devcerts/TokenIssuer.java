package io.rollcall.devcerts;

import com.nimbusds.jose.Algorithm;
import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.JWSObject;
import com.nimbusds.jose.Payload;
import com.nimbusds.jose.PlainHeader;
import com.nimbusds.jose.PlainObject;
import com.nimbusds.jose.crypto.ECDSASigner;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.util.Base64URL;
import io.rollcall.issuer.CertificateAuthority;
import io.rollcall.issuer.Keys;
import io.rollcall.issuer.TokenSigner;
import java.nio.charset.StandardCharsets;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.security.interfaces.ECPrivateKey;
import java.text.ParseException;
import java.time.Clock;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;

/** Issues JSON Web Tokens (RFC 7519) for one namespace, and signs them with ES256. Thread-safe. */
public final class TokenIssuer {
    private static final int URI_NAME = 6; // The type code of a URI in getSubjectAlternativeNames().

    private final NamespaceName namespace;
    private final TokenSigner key;
    private final ECPrivateKey privateKey;
    private final Clock clock;

    TokenIssuer(NamespaceName namespace, ECPrivateKey key, Clock clock) {
        this.namespace = namespace;
        this.key = new TokenSigner(key);
        this.privateKey = key;
        this.clock = clock;
    }

    /** Creates a token issuer for {@code namespace} with a newly generated signing key, which no gateway trusts yet. */
    public static TokenIssuer create(NamespaceName namespace, Clock clock) {
        return new TokenIssuer(namespace, (ECPrivateKey) Keys.generate().getPrivate(), clock);
    }

    /**
     * Returns the public key that verifies this issuer's tokens. The returned key includes the key ID ({@code kid}).
     */
    public ECKey publicKey() {
        return key.publicKey();
    }

    /** Returns the JWKS to publish (RFC 7517), which contains only the public key. */
    public String jwks() {
        return new JWKSet(publicKey()).toString(true) + "\n";
    }

    /**
     * Returns the default token spec for a certificate. The token's subject is the certificate's first URI SAN, and the
     * token is bound to the certificate. The token has a random {@code jti} and is valid for 30 days from now, but not
     * beyond the expiry of the certificate.
     *
     * @throws IllegalArgumentException if the certificate has no URI SAN
     */
    public TokenSpec specFor(X509Certificate certificate) {
        Instant now = clock.instant().truncatedTo(ChronoUnit.SECONDS);
        Instant defaultExpiry = now.plus(CertificateAuthority.LIFETIME);
        Instant certificateExpiry = certificate.getNotAfter().toInstant();
        return TokenSpec.empty()
                .header("kid", publicKey().getKeyID())
                .claim("iss", namespace.issuer())
                .subject(uri(certificate))
                .audience(DevCerts.AUDIENCE)
                .issuedAt(now)
                .expiresAt(defaultExpiry.isBefore(certificateExpiry) ? defaultExpiry : certificateExpiry)
                .claim("jti", UUID.randomUUID().toString())
                .boundTo(certificate);
    }

    /** Signs the token that {@code spec} describes and returns its compact serialization. */
    public String token(TokenSpec spec) {
        Map<String, Object> header = new LinkedHashMap<>(spec.header); // Nimbus needs a mutable map to parse.
        Payload payload = new Payload(spec.claims);
        try {
            if (Algorithm.NONE.getName().equals(header.get("alg"))) {
                return new PlainObject(PlainHeader.parse(header), payload).serialize();
            }
            JWSObject token = new JWSObject(JWSHeader.parse(header), payload);
            token.sign(spec.signer == null ? new ECDSASigner(privateKey) : spec.signer);
            return token.serialize();
        } catch (JOSEException | ParseException e) {
            throw new IllegalArgumentException("Cannot create the token: " + e.getMessage(), e);
        }
    }

    /**
     * Signs the given header and claims verbatim with ES256, even if they are not valid JSON. Use this for tokens that
     * {@link TokenSpec} cannot express, such as a token with a duplicate claim.
     */
    public String signed(String header, String claims) {
        String input = Base64URL.encode(header) + "." + Base64URL.encode(claims);
        try {
            JWSHeader es256 = new JWSHeader(JWSAlgorithm.ES256);
            return input + "." + new ECDSASigner(privateKey).sign(es256, input.getBytes(StandardCharsets.US_ASCII));
        } catch (JOSEException e) {
            throw new IllegalArgumentException("Cannot sign the token: " + e.getMessage(), e);
        }
    }

    private static String uri(X509Certificate certificate) {
        try {
            var names = certificate.getSubjectAlternativeNames();
            if (names != null) {
                for (List<?> name : names) {
                    if (name.get(0).equals(URI_NAME)) {
                        return (String) name.get(1);
                    }
                }
            }
            throw new IllegalArgumentException("The certificate has no URI SAN to use as the token's subject");
        } catch (CertificateParsingException e) {
            throw new IllegalArgumentException("Cannot parse the certificate's subject alternative names", e);
        }
    }
}
