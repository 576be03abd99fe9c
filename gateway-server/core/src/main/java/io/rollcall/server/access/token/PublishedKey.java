package io.rollcall.server.access.token;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWEAlgorithm;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSVerifier;
import com.nimbusds.jose.crypto.ECDSAVerifier;
import com.nimbusds.jose.crypto.RSASSAVerifier;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.JWK;
import com.nimbusds.jose.jwk.RSAKey;
import io.rollcall.server.access.cert.CertificateLimits;
import io.rollcall.server.access.cert.SignatureProviders;
import io.rollcall.server.access.token.IgnoredKeys.Cause;
import java.math.BigInteger;
import java.text.ParseException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * An unvalidated JWK from the {@code keys} array of a JWKS (RFC 7517 §4, RFC 7518 §6). This class checks whether the
 * key may be used to verify tokens. Certificate parameters such as {@code x5c} and unknown parameters are ignored.
 *
 * @param inSpiffeBundle whether the JWKS is a SPIFFE bundle, in which a signing key must have {@code use: jwt-svid}
 */
record PublishedKey(JsonNode json, boolean inSpiffeBundle) {
    private static final Map<String, JWSAlgorithm> ALGORITHM_BY_CURVE =
            Map.of("P-256", JWSAlgorithm.ES256, "P-384", JWSAlgorithm.ES384, "P-521", JWSAlgorithm.ES512);
    private static final Set<String> SECRET_PARAMETERS = Set.of("d", "p", "q", "dp", "dq", "qi", "oth", "k");
    private static final int MIN_RSA_BITS = 2048; // RFC 7518 §3.3

    /**
     * The maximum size of an RSA key, in bits. With a larger key, verifying one token would take milliseconds. That
     * would delay other tenants, because verification runs on threads that all tenants share.
     */
    private static final int MAX_RSA_BITS = 4096;

    /** Returns the {@code kid}, or an empty string if the key has none. */
    String kid() {
        return json.path("kid").isString() ? json.path("kid").stringValue(null) : "";
    }

    /**
     * Validates this JWK and converts it to a key that verifies tokens.
     *
     * @param defaultRsaAlgorithm the algorithm for an RSA key that has no {@code alg} parameter
     * @throws UnusableKeyException if the key must not be used to verify tokens
     */
    TokenKey toTokenKey(JWSAlgorithm defaultRsaAlgorithm) throws UnusableKeyException {
        requirePublicSigningKey();
        if (kid().isEmpty()) {
            throw unusable("kid is missing or not a string, so tokens cannot refer to this key");
        }
        return convert(defaultRsaAlgorithm);
    }

    /** Like {@link #toTokenKey}, but requires no {@code kid}, and returns the parameters that were validated. */
    JsonNode toPublicJwk() throws UnusableKeyException {
        requirePublicSigningKey();
        convert(JWSAlgorithm.RS256);
        ObjectNode jwk = ((ObjectNode) json).deepCopy().retain("kty", "alg", "crv", "x", "y", "n", "e");
        return kid().isEmpty() ? jwk : jwk.put("kid", kid());
    }

    private void requirePublicSigningKey() throws UnusableKeyException {
        if (!json.isObject()) {
            throw unusable("the key is not a JSON object");
        }
        refuseSecrets();
        requireUse();
    }

    private TokenKey convert(JWSAlgorithm defaultRsaAlgorithm) throws UnusableKeyException {
        String type = text("kty");
        return switch (type) {
            case "EC" -> ellipticCurve();
            case "RSA" -> rsa(defaultRsaAlgorithm);
            default -> throw unusable("unsupported kty " + Quoted.of(type) + " (expected EC or RSA)");
        };
    }

    private void refuseSecrets() throws UnusableKeyException {
        for (String parameter : SECRET_PARAMETERS) {
            if (json.has(parameter)) {
                throw new UnusableKeyException(
                        Cause.SECRET,
                        "the published key contains the secret parameter '" + parameter + "'; replace the key"
                                + " and publish only its public part");
            }
        }
    }

    /**
     * Checks that the key's {@code use} and {@code key_ops} parameters allow it to verify tokens. In a SPIFFE bundle,
     * {@code use} is mandatory (SPIFFE Trust Domain and Bundle §4.2.2).
     */
    private void requireUse() throws UnusableKeyException {
        if (!json.has("use") && inSpiffeBundle) {
            throw unusable("the 'use' parameter is missing; in a SPIFFE bundle it must be 'jwt-svid'");
        }
        if (json.has("use")) {
            String use = text("use");
            if (use.equals("enc") || use.equals("x509-svid")) {
                throw new UnusableKeyException(
                        Cause.OTHER_USE,
                        "the key is not for verifying tokens: its 'use' parameter is " + Quoted.of(use));
            }
            if (!use.equals("jwt-svid") && (inSpiffeBundle || !use.equals("sig"))) {
                String expected = inSpiffeBundle ? "'jwt-svid'" : "'sig' or 'jwt-svid'";
                throw unusable("the 'use' parameter is " + Quoted.of(use) + " (expected " + expected + ")");
            }
        }
        JsonNode operations = json.get("key_ops");
        if (operations != null && !operations.isArray()) {
            throw unusable("key_ops is not an array");
        }
        if (operations != null
                && operations.valueStream().noneMatch(name -> name.asString("").equals("verify"))) {
            throw new UnusableKeyException(
                    Cause.OTHER_USE, "the key is not for verifying tokens: key_ops does not include 'verify'");
        }
    }

    private TokenKey ellipticCurve() throws UnusableKeyException {
        String curve = text("crv");
        JWSAlgorithm algorithm = ALGORITHM_BY_CURVE.get(curve);
        if (algorithm == null) {
            throw unusable("unsupported crv " + Quoted.of(curve) + " (expected one of "
                    + new TreeSet<>(ALGORITHM_BY_CURVE.keySet()) + ")");
        }
        requireAlgorithm(Set.of(algorithm), "a key on curve " + curve);
        try {
            ECKey key = ECKey.parse(parameters("kty", "crv", "x", "y"));
            return key(key, algorithm, new ECDSAVerifier(key));
        } catch (ParseException | JOSEException | IllegalArgumentException | IllegalStateException _) {
            throw unusable("the coordinates are malformed or not a point on curve " + curve);
        }
    }

    private TokenKey rsa(JWSAlgorithm defaultRsaAlgorithm) throws UnusableKeyException {
        requireAlgorithm(JWSAlgorithm.Family.RSA, "an RSA key");
        JWSAlgorithm algorithm = json.has("alg") ? JWSAlgorithm.parse(text("alg")) : defaultRsaAlgorithm;
        try {
            RSAKey key = RSAKey.parse(parameters("kty", "n", "e"));
            requireSize(
                    key.getModulus().decodeToBigInteger(),
                    key.getPublicExponent().decodeToBigInteger());
            return key(key, algorithm, new RSASSAVerifier(key));
        } catch (ParseException | JOSEException | IllegalArgumentException | IllegalStateException _) {
            throw unusable("the modulus or exponent is malformed");
        }
    }

    private static void requireSize(BigInteger modulus, BigInteger exponent) throws UnusableKeyException {
        int bits = modulus.bitLength();
        if (bits < MIN_RSA_BITS || bits > MAX_RSA_BITS) {
            throw unusable("unsupported RSA key size of " + bits + " bits (expected " + MIN_RSA_BITS + " to "
                    + MAX_RSA_BITS + " bits)");
        }
        // With an exponent of 1, the signature equals the padded hash, so anyone could forge a signature.
        if (!exponent.testBit(0) || exponent.compareTo(BigInteger.TWO) < 0) {
            throw unusable("the RSA exponent must be odd and at least 3");
        }
        if (exponent.bitLength() > CertificateLimits.MAX_RSA_EXPONENT_BITS) {
            throw unusable("the RSA exponent has " + exponent.bitLength() + " bits, but the maximum is "
                    + CertificateLimits.MAX_RSA_EXPONENT_BITS);
        }
    }

    private void requireAlgorithm(Set<JWSAlgorithm> allowed, String keyDescription) throws UnusableKeyException {
        if (!json.has("alg")) {
            return;
        }
        String algorithm = text("alg");
        if (JWEAlgorithm.Family.ASYMMETRIC.contains(JWEAlgorithm.parse(algorithm))) {
            throw new UnusableKeyException(
                    Cause.OTHER_USE, "alg " + Quoted.of(algorithm) + " is for encryption, not for verifying tokens");
        }
        if (!allowed.contains(JWSAlgorithm.parse(algorithm))) {
            List<String> names =
                    allowed.stream().map(JWSAlgorithm::getName).sorted().toList();
            throw unusable("alg " + Quoted.of(algorithm) + " is not valid for " + keyDescription + " (expected "
                    + String.join(", ", names) + ", or no alg parameter)");
        }
    }

    private TokenKey key(JWK key, JWSAlgorithm algorithm, JWSVerifier verifier) throws JOSEException {
        SignatureProviders.conscrypt().ifPresent(verifier.getJCAContext()::setProvider);
        return new TokenKey(kid(), algorithm, key.computeThumbprint().toString(), verifier);
    }

    private String text(String parameter) throws UnusableKeyException {
        JsonNode value = json.path(parameter);
        if (!value.isString()) {
            throw unusable(parameter + " is missing or not a string");
        }
        return value.stringValue(null);
    }

    private Map<String, Object> parameters(String... names) throws UnusableKeyException {
        Map<String, Object> found = new HashMap<>();
        for (String name : names) {
            found.put(name, text(name));
        }
        return found;
    }

    private static UnusableKeyException unusable(String reason) {
        return new UnusableKeyException(Cause.UNUSABLE, reason);
    }
}
