package io.rollcall.server.testing;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSSigner;
import com.nimbusds.jose.crypto.ECDSASigner;
import com.nimbusds.jose.crypto.RSASSASigner;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.JWK;
import com.nimbusds.jose.jwk.RSAKey;
import com.nimbusds.jose.jwk.gen.ECKeyGenerator;
import com.nimbusds.jose.util.JSONObjectUtils;
import io.rollcall.devcerts.DevCerts;
import io.rollcall.devcerts.TokenSpec;
import io.rollcall.issuer.CertificateAuthority;
import java.security.KeyPair;
import java.security.cert.CertificateEncodingException;
import java.security.cert.X509Certificate;
import java.security.interfaces.RSAPublicKey;
import java.time.Clock;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Test key sets (JWKS) that imitate those of real token issuers. The test sets have the same fields as the real sets,
 * but the keys are generated at run time. Besides signing keys, some sets contain keys for other purposes or of
 * unsupported types.
 */
public final class KeySets {
    /** Caches RSA keys by key ID, so that each key is generated only once per JVM. */
    private static final Map<String, RSAKey> RSA = new ConcurrentHashMap<>();

    private KeySets() {}

    /**
     * A key with which the issuer signs tokens.
     *
     * @param algorithm the signature algorithm that the issuer uses with this key
     */
    public record SigningKey(String kid, JWK pair, JWSAlgorithm algorithm) {
        public JWSSigner signer() {
            try {
                return pair instanceof RSAKey rsa ? new RSASSASigner(rsa) : new ECDSASigner((ECKey) pair);
            } catch (JOSEException e) {
                throw new IllegalStateException(e);
            }
        }

        /**
         * Returns a copy of {@code token}, signed with this key and with its {@code kid} header set to this key's ID.
         */
        public TokenSpec sign(TokenSpec token) {
            return token.header("kid", kid).signedWith(algorithm, signer());
        }
    }

    /**
     * The key set that an issuer publishes at its JWKS URL.
     *
     * @param signing the keys that sign tokens
     * @param otherKeyCount the number of keys in the set that are not usable signing keys
     */
    public record PublishedKeySet(String issuer, String json, List<SigningKey> signing, int otherKeyCount) {
        @Override
        public String toString() {
            return issuer;
        }
    }

    /** Returns the key sets of all real-world token issuers that the tests imitate. */
    public static List<PublishedKeySet> all() {
        return List.of(
                keycloak(), entra(), dex(), auth0(), okta(), spireBundle(), spireDiscovery(), withUnsupportedKeys());
    }

    /** Returns a key set like that of Keycloak 26, which has one signing key and one encryption key. */
    public static PublishedKeySet keycloak() {
        SigningKey signing = rsa("k-sig", JWSAlgorithm.RS256);
        return published(
                "Keycloak",
                List.of(signing),
                withCertificate(key(signing, "alg", "RS256", "use", "sig"), signing.pair),
                withCertificate(key(rsa("k-enc", JWSAlgorithm.RS256), "alg", "RSA-OAEP", "use", "enc"), signing.pair));
    }

    /**
     * Returns a key set like that of Microsoft Entra ID, which omits {@code alg} and adds nonstandard fields such as
     * {@code issuer}.
     */
    public static PublishedKeySet entra() {
        SigningKey first = rsa("e-1", JWSAlgorithm.RS256);
        SigningKey second = rsa("e-2", JWSAlgorithm.RS256);
        String[] fields = {
            "use",
            "sig",
            "x5t",
            "e-1",
            "cloud_instance_name",
            "microsoftonline.com",
            "issuer",
            "https://login.microsoftonline.com/{tenantid}/v2.0"
        };
        return published(
                "Entra ID",
                List.of(first, second),
                withCertificate(key(first, fields), first.pair),
                withCertificate(key(second, fields), second.pair));
    }

    /** Returns a key set like that of the Dex identity provider, which has the current and the previous signing key. */
    public static PublishedKeySet dex() {
        SigningKey current = rsa("d-now", JWSAlgorithm.RS256);
        SigningKey previous = rsa("d-before", JWSAlgorithm.RS256);
        return published(
                "Dex",
                List.of(current, previous),
                key(current, "alg", "RS256", "use", "sig"),
                key(previous, "alg", "RS256", "use", "sig"));
    }

    public static PublishedKeySet auth0() {
        SigningKey signing = rsa("a-1", JWSAlgorithm.RS256);
        return published(
                "Auth0",
                List.of(signing),
                withCertificate(key(signing, "alg", "RS256", "use", "sig", "x5t", "a-1"), signing.pair));
    }

    public static PublishedKeySet okta() {
        SigningKey signing = rsa("o-1", JWSAlgorithm.RS256);
        return published("Okta", List.of(signing), key(signing, "alg", "RS256", "use", "sig"));
    }

    /**
     * Returns a key set that imitates a SPIFFE bundle. It contains X.509 CAs, which have no {@code kid} field, and JWT
     * signing keys, which have no {@code alg} field.
     */
    public static PublishedKeySet spireBundle() {
        SigningKey first = ec("s-1", Curve.P_256, JWSAlgorithm.ES256);
        SigningKey second = rsa("s-2", JWSAlgorithm.RS256);
        Map<String, Object> ca = withCertificate(key(ec("ca", Curve.P_384, JWSAlgorithm.ES384)), first.pair);
        ca.put("use", "x509-svid");
        ca.remove("kid");
        Map<String, Object> withoutUse = key(ec("no-use", Curve.P_256, JWSAlgorithm.ES256));
        return new PublishedKeySet(
                "SPIRE bundle",
                "{\"spiffe_sequence\":7,\"spiffe_refresh_hint\":300,\"keys\":"
                        + array(ca, key(first, "use", "jwt-svid"), key(second, "use", "jwt-svid"), withoutUse) + "}",
                List.of(first, second),
                2);
    }

    /** Returns a key set like the one that SPIRE's OIDC discovery provider publishes. */
    public static PublishedKeySet spireDiscovery() {
        SigningKey first = ec("p-1", Curve.P_256, JWSAlgorithm.ES256);
        SigningKey second = ec("p-2", Curve.P_384, JWSAlgorithm.ES384);
        return published(
                "SPIRE discovery", List.of(first, second), key(first, "alg", "ES256", "use", "sig"), key(second));
    }

    /** Returns a key set that contains one usable key and several keys whose type, curve or purpose is unsupported. */
    public static PublishedKeySet withUnsupportedKeys() {
        SigningKey good = ec("good", Curve.P_521, JWSAlgorithm.ES512);
        Map<String, Object> forEncryption = key(ec("agree", Curve.P_256, JWSAlgorithm.ES256));
        forEncryption.put("key_ops", List.of("deriveKey"));
        Map<String, Object> toVerify = key(good);
        toVerify.put("key_ops", List.of("verify", "wonder"));
        return published(
                "unsupported key types",
                List.of(good),
                Map.of("kty", "AKP", "kid", "pq", "alg", "ML-DSA-44", "pub", "AAAA"),
                Map.of("kty", "OKP", "kid", "ed", "crv", "Ed25519", "alg", "EdDSA", "use", "sig", "x", "AAAA"),
                Map.of("kty", "EC", "kid", "bitcoin", "crv", "secp256k1", "alg", "ES256K", "x", "AAAA", "y", "AAAA"),
                Map.of("kty", "EC", "kid", "future", "crv", "P-1024", "x", "AAAA", "y", "AAAA"),
                forEncryption,
                toVerify);
    }

    private static SigningKey rsa(String kid, JWSAlgorithm algorithm) {
        return new SigningKey(kid, rsaKey(kid), algorithm);
    }

    /** Returns the 2048-bit RSA key with this ID. All tests in the JVM share the key. */
    public static RSAKey rsaKey(String kid) {
        return RSA.computeIfAbsent(kid, KeySets::newRsa);
    }

    private static RSAKey newRsa(String kid) {
        KeyPair pair = RsaKeys.generate(2048);
        return new RSAKey.Builder((RSAPublicKey) pair.getPublic())
                .privateKey(pair.getPrivate())
                .keyID(kid)
                .build();
    }

    private static SigningKey ec(String kid, Curve curve, JWSAlgorithm algorithm) {
        try {
            return new SigningKey(kid, new ECKeyGenerator(curve).keyID(kid).generate(), algorithm);
        } catch (JOSEException e) {
            throw new IllegalStateException(e);
        }
    }

    /**
     * Returns the signing key's public JWK with extra fields added. {@code fields} holds alternating field names and
     * values.
     */
    private static Map<String, Object> key(SigningKey signing, String... fields) {
        Map<String, Object> key = new LinkedHashMap<>(signing.pair.toPublicJWK().toJSONObject());
        for (int i = 0; i < fields.length; i += 2) {
            key.put(fields[i], fields[i + 1]);
        }
        return key;
    }

    /** Adds a self-signed certificate to the JWK's {@code x5c} (certificate chain) field, as real issuers do. */
    private static Map<String, Object> withCertificate(Map<String, Object> key, JWK pair) {
        try {
            KeyPair keys = pair instanceof RSAKey rsa ? rsa.toKeyPair() : ((ECKey) pair).toKeyPair();
            X509Certificate certificate = CertificateAuthority.selfSigned(
                            DevCerts.authoritySpec("tokens").keys(keys), Clock.systemUTC())
                    .authority();
            key.put("x5c", List.of(Base64.getEncoder().encodeToString(certificate.getEncoded())));
            return key;
        } catch (JOSEException | CertificateEncodingException e) {
            throw new IllegalStateException(e);
        }
    }

    @SafeVarargs
    private static PublishedKeySet published(String issuer, List<SigningKey> signing, Map<String, Object>... keys) {
        return new PublishedKeySet(issuer, "{\"keys\":" + array(keys) + "}", signing, keys.length - signing.size());
    }

    @SafeVarargs
    @SuppressWarnings("varargs")
    private static String array(Map<String, Object>... keys) {
        return Stream.of(keys).map(JSONObjectUtils::toJSONString).collect(Collectors.joining(",", "[", "]"));
    }
}
