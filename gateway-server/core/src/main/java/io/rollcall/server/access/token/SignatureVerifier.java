package io.rollcall.server.access.token;

import com.nimbusds.jose.JOSEObjectType;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.util.Base64URL;
import com.nimbusds.jwt.SignedJWT;
import io.rollcall.server.base.error.Refusal;
import io.rollcall.server.base.error.RefusedException;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Verifies a token's header and signature (RFC 7515 §4.1). The token must be signed by one of the namespace's keys,
 * using that key's algorithm. This class is immutable and thread-safe.
 *
 * @param requireKid whether tokens must have a {@code kid} header. If false, a token without {@code kid} is checked
 *     against every key for the token's algorithm (JWT-SVID §2.2), or refused if there are too many such keys.
 * @param onUnknownKey called when a token was signed with an unknown key. This callback must not block.
 */
record SignatureVerifier(boolean requireKid, Runnable onUnknownKey) {
    private static final Set<String> TYPES = Set.of("jwt", "jose", "at+jwt"); // RFC 9068 §2.1 defines at+jwt
    private static final String MEDIA_TYPE_PREFIX = "application/";

    /** @throws RefusedException TOKEN_MALFORMED if the header has an unsupported parameter or lacks a required one */
    void checkHeader(JWSHeader header) {
        if (header.getCriticalParams() != null) {
            throw TokenVerifier.malformed("the JWT header parameter crit is not supported");
        }
        JOSEObjectType type = header.getType();
        if (type != null && !TYPES.contains(normalize(type))) {
            throw TokenVerifier.malformed("the JWT header has an unsupported typ " + Quoted.of(type.getType())
                    + " (expected: JWT, JOSE or at+jwt)");
        }
        if (header.getKeyID() == null && requireKid) {
            throw TokenVerifier.malformed("the JWT header has no kid");
        }
    }

    /**
     * Converts the {@code typ} header to lowercase and removes the optional {@code application/} prefix (RFC 7515
     * §4.1.9).
     */
    private static String normalize(JOSEObjectType type) {
        String name = type.getType().toLowerCase(Locale.ROOT);
        return name.startsWith(MEDIA_TYPE_PREFIX) ? name.substring(MEDIA_TYPE_PREFIX.length()) : name;
    }

    /**
     * Returns the key that signed the token.
     *
     * @param beforeVerifying runs before any signature is verified, and may throw to prevent the verification. It does
     *     not run if the token names an unknown key.
     * @throws RefusedException TOKEN_INVALID if none of the keys signed the token, or TOKEN_MALFORMED if the signature
     *     is badly encoded or there are too many candidate keys
     */
    TokenKey check(SignedJWT token, TokenKeys keys, Runnable beforeVerifying) {
        Base64URL signature = token.getSignature();
        // Accept only the canonical encoding of the signature. The Nimbus JWT library ignores invalid base64url
        // characters and unused bits. Without this check, a client could encode one token in many ways, and each would
        // count as a different token in the caches and the audit log.
        if (!Base64URL.encode(signature.decode()).equals(signature)) {
            throw TokenVerifier.malformed(
                    "invalid signature encoding (expected: base64url without padding, RFC 7515 §2)");
        }
        JWSHeader header = token.getHeader();
        String kid = header.getKeyID();
        List<TokenKey> candidates = kid == null ? keys.forAlgorithm(header.getAlgorithm()) : keys.withKid(kid);
        if (candidates.size() > TokenKeys.MAX_CANDIDATES) {
            throw TokenVerifier.malformed("the JWT header has no kid (required because the namespace has more than "
                    + TokenKeys.MAX_CANDIDATES + " keys for this algorithm)");
        }
        if (!candidates.isEmpty()) {
            beforeVerifying.run();
        }
        for (TokenKey key : candidates) {
            if (key.verifies(token)) {
                return key;
            }
        }
        if (candidates.isEmpty() || kid == null) {
            onUnknownKey.run();
        }
        throw Refusal.TOKEN_INVALID.because(
                "token: the signature cannot be verified because" + describeMismatch(header, candidates, keys));
    }

    private static String describeMismatch(JWSHeader header, List<TokenKey> candidates, TokenKeys keys) {
        String kid = header.getKeyID();
        String algorithm = Quoted.of(header.getAlgorithm().getName());
        if (kid == null) {
            return " the token has no kid header, and its " + algorithm + " signature matches none of the "
                    + candidates.size() + " key(s) that the namespace has for that algorithm";
        }
        String ignoreReason = keys.ignoreReason(kid);
        if (candidates.isEmpty()) {
            return ignoreReason == null
                    ? " kid " + Quoted.of(kid) + " is not in the namespace's JWKS, which has " + keys.count()
                            + " usable key(s)"
                    : " the gateway ignores the key with kid " + Quoted.of(kid) + " (" + ignoreReason + ")";
        }
        if (candidates.stream().noneMatch(key -> key.algorithm().equals(header.getAlgorithm()))) {
            return " the token uses alg " + algorithm + ", but its kid refers to a key for another algorithm (expected "
                    + candidates.stream().map(key -> key.algorithm().getName()).collect(Collectors.joining(", ")) + ")";
        }
        return " the token was not signed with the key identified by its kid header";
    }
}
