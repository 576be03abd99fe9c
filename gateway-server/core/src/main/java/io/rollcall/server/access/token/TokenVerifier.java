package io.rollcall.server.access.token;

import com.google.common.hash.Hashing;
import com.nimbusds.jose.Header;
import com.nimbusds.jose.JOSEObject;
import com.nimbusds.jose.util.Base64URL;
import com.nimbusds.jose.util.JSONObjectUtils;
import com.nimbusds.jwt.SignedJWT;
import io.rollcall.server.access.cert.CertificateLimits;
import io.rollcall.server.access.cert.Lifetime;
import io.rollcall.server.base.error.Refusal;
import io.rollcall.server.base.error.RefusedException;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.text.ParseException;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Verifies tokens for one namespace (RFC 7519 §4.1, RFC 8725 §3). A token must be signed with one of the namespace's
 * keys and must not have expired. The token's subject must be the client certificate's SPIFFE ID, and the token's
 * audience must include this gateway.
 *
 * <p>By default, the token must also be bound to the client certificate: its {@code cnf} claim must contain the
 * certificate's hash (RFC 8705 §3.1). Such a token needs the claims {@code sub}, {@code aud}, {@code exp}, {@code iss},
 * {@code iat}, {@code jti} and {@code cnf}, and the header {@code kid}.
 *
 * <p>A namespace can make the binding optional in order to accept plain SPIFFE JWT-SVIDs. A token then needs only
 * {@code sub}, {@code aud} and {@code exp}, plus {@code iss} if an issuer is configured, and {@code kid} if there are
 * too many keys to try them all. The claims {@code iat}, {@code jti} and {@code cnf} are checked if they are present.
 *
 * <p>A namespace can list {@linkplain TokenRules#claims claims} that identify its tokens among the issuer's others. For
 * nodes and readers, these replace the check of {@code sub}, unless that claim is a SPIFFE ID.
 *
 * <p>Error messages are returned to the caller that sent the token, and state the actual and the expected value, except
 * for the listed claims. A message never contains the whole token. Values that are quoted from the token are truncated and sanitized.
 */
public final class TokenVerifier {
    static final Duration MAX_SKEW = CertificateLimits.MAX_CLOCK_SKEW;
    private static final int DIGEST_BYTES = 16;
    private static final String SPIFFE_SCHEME = "spiffe://";

    /**
     * The header parameters that carry a verification key or its URL. A token with one of them is refused, because a
     * token must not choose the key that verifies it (RFC 8725 §3.10).
     */
    private static final List<String> KEY_PARAMETERS = List.of("jku", "x5u", "jwk");

    private final TokenRules rules;
    private final KeySource keys;
    private final SignatureVerifier signatures;
    private final SignatureBudget budget = new SignatureBudget();

    public TokenVerifier(TokenRules rules, KeySource keys) {
        this.rules = rules;
        this.keys = keys;
        this.signatures = new SignatureVerifier(rules.requireBinding(), keys::onUnknownKey);
    }

    /** Returns the source of the signing keys. */
    public TokenRules rules() {
        return rules;
    }

    public KeySource keys() {
        return keys;
    }

    /**
     * The result of a successful verification.
     *
     * @param id the token's {@code jti} claim, or {@code sha256:} followed by a hash of the token if it has no such
     *     claim
     * @param validUntilMillis the time until which this result may be cached, in milliseconds since the epoch. This is
     *     the token's expiry plus the allowed clock skew, or earlier if the fetched signing keys become too old to use
     *     before then.
     */
    record Result(String id, TokenKey signer, Lifetime lifetime, long validUntilMillis) {}

    /**
     * @param knownSigner the key that an earlier verification found to have signed this same token, or null. While that
     *     key remains in the key set, the signature is not verified again.
     * @throws RefusedException if the token is invalid, the signing keys are unavailable, or the {@link
     *     SignatureBudget} is exhausted
     */
    Result verify(String jwt, TokenPresenter presenter, @Nullable TokenKey knownSigner, Instant now) {
        SignedJWT token = parse(jwt);
        signatures.checkHeader(token.getHeader());
        KeySource.Keys current = keys.keys();
        TokenKey signer = knownSigner;
        if (signer == null || !current.keys().withKid(signer.kid()).contains(signer)) {
            signer = signatures.check(token, current.keys(), () -> budget.charge(presenter, now.toEpochMilli()));
        }
        TokenClaims claims = TokenClaims.of(token.getPayload());
        checkListedClaims(claims); // First, because later refusals state values that a listed claim may have too.
        checkIssuerSubjectAndAudience(claims, presenter);
        checkBinding(claims.object("cnf"), presenter);
        String id = id(claims, jwt);
        Lifetime lifetime = claims.checkTimes(rules.maxLifetime(), rules.requireBinding(), now);
        long validForMillis = Math.min(
                current.validForMillis(),
                Duration.between(now, lifetime.end().plus(MAX_SKEW)).toMillis());
        return new Result(id, signer, lifetime, now.toEpochMilli() + validForMillis);
    }

    /**
     * Verifies a token's header and signature, and returns its claims without checking them. Use this for tokens whose
     * claims follow other rules, such as Kubernetes service account tokens.
     *
     * @throws RefusedException if none of the keys has signed the token, or the keys are unavailable
     */
    public static TokenClaims signedClaims(String jwt, KeySource keys) {
        SignedJWT token = parse(jwt);
        SignatureVerifier signatures = new SignatureVerifier(true, keys::onUnknownKey);
        signatures.checkHeader(token.getHeader());
        signatures.check(token, keys.keys().keys(), () -> {});
        return TokenClaims.of(token.getPayload());
    }

    /**
     * Returns whether the token's {@code sub} claim equals {@code subject}. The token is not verified and may be
     * forged, so never grant access based on the result.
     */
    public static boolean claimsSubject(String jwt, String subject) {
        try {
            return TokenClaims.of(parse(jwt).getPayload()).requiredString("sub").equals(subject);
        } catch (RefusedException malformed) {
            return false;
        }
    }

    private static SignedJWT parse(String jwt) {
        try {
            // Check the header's parameter names before Nimbus parses the token. Nimbus would decode and validate a key
            // in the header, which lets a client make the gateway do expensive work (I4).
            Map<String, Object> header =
                    JSONObjectUtils.parse(JOSEObject.split(jwt)[0].decodeToString(), Header.MAX_HEADER_STRING_LENGTH);
            if (KEY_PARAMETERS.stream().allMatch(name -> header.get(name) == null)) {
                return SignedJWT.parse(jwt);
            }
        } catch (ParseException | RuntimeException _) {
            // Nimbus also reports some invalid headers with unchecked exceptions.
            throw malformed("not a signed JWT");
        }
        throw malformed("the JWT header parameters jku, x5u and jwk are not supported; remove them");
    }

    private void checkBinding(@Nullable Map<?, ?> confirmation, TokenPresenter presenter) {
        if (confirmation == null) {
            if (rules.requireBinding()) {
                throw Refusal.TOKEN_UNBOUND.because(
                        "token: not bound to a client certificate, because claim cnf.x5t#S256 is missing (RFC 8705)"
                                + "; if the issuer cannot bind tokens, set 'require-token-binding: false' for the namespace");
            }
            return;
        }
        byte[] expected = presenter.thumbprint().getBytes(StandardCharsets.US_ASCII);
        Object actual = confirmation.get("x5t#S256");
        if (!(actual instanceof String thumbprint)
                || !MessageDigest.isEqual(expected, thumbprint.getBytes(StandardCharsets.UTF_8))) {
            throw Refusal.TOKEN_UNBOUND.because("token: cnf.x5t#S256 "
                    + (actual instanceof String text ? Quoted.of(text) : "(missing or not a string)")
                    + " does not match this connection's certificate (expected: " + presenter.thumbprint() + ")");
        }
    }

    private void checkListedClaims(TokenClaims claims) {
        rules.claims().forEach((name, expected) -> {
            if (!claims.requiredString(name).equals(expected)) {
                throw Refusal.TOKEN_INVALID.because(
                        "token: claim " + name + " does not have the value that the namespace's token-claims requires");
            }
        });
    }

    private boolean mustName(TokenPresenter presenter, TokenClaims claims) {
        if (rules.claims().isEmpty() || presenter.isOperator()) {
            return true;
        }
        String subject = claims.string("sub");
        return subject != null && subject.regionMatches(true, 0, SPIFFE_SCHEME, 0, SPIFFE_SCHEME.length());
    }

    private void checkIssuerSubjectAndAudience(TokenClaims claims, TokenPresenter presenter) {
        rules.issuer().ifPresent(issuer -> requireEqual("iss", claims.requiredString("iss"), issuer));
        if (mustName(presenter, claims)) {
            requireEqual("sub", claims.requiredString("sub"), presenter.spiffeId());
        }
        List<String> audiences = claims.requiredStrings("aud");
        if (!audiences.contains(rules.audience())) {
            String first = Quoted.of(audiences.getFirst());
            throw Refusal.TOKEN_INVALID.because("token: claim aud is " + first
                    + (audiences.size() > 1 ? " and " + (audiences.size() - 1) + " more" : "") + " (expected: "
                    + rules.audience() + ")");
        }
    }

    private static void requireEqual(String name, String actual, String expected) {
        if (!actual.equals(expected)) {
            throw Refusal.TOKEN_INVALID.because(
                    "token: claim " + name + " is " + Quoted.of(actual) + " (expected: " + expected + ")");
        }
    }

    /**
     * Returns the token id for the audit log, which is the {@code jti} claim. If the token has no such claim, returns a
     * hash that identifies the token without revealing its contents.
     */
    private String id(TokenClaims claims, String jwt) {
        String id = rules.requireBinding() ? claims.requiredString("jti") : claims.string("jti");
        if (id != null && id.isEmpty()) {
            throw malformed("claim jti is empty");
        }
        return id == null ? "sha256:" + digest(jwt) : id;
    }

    private static String digest(String jwt) {
        byte[] hash = Hashing.sha256().hashString(jwt, StandardCharsets.UTF_8).asBytes();
        return Base64URL.encode(Arrays.copyOf(hash, DIGEST_BYTES)).toString();
    }

    /** Returns a TOKEN_MALFORMED refusal. The description is sent to the caller and must not contain the token. */
    public static RefusedException malformed(String problem) {
        return Refusal.TOKEN_MALFORMED.because("token: " + problem);
    }
}
