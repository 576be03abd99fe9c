package io.rollcall.server.testing;

import static org.assertj.core.api.Assertions.assertThat;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.crypto.ECDSASigner;
import com.nimbusds.jose.crypto.MACSigner;
import com.nimbusds.jose.crypto.RSASSASigner;
import com.nimbusds.jose.crypto.impl.ECDSA;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.gen.ECKeyGenerator;
import com.nimbusds.jose.util.Base64URL;
import com.nimbusds.jose.util.X509CertUtils;
import io.rollcall.devcerts.DevCredentials;
import io.rollcall.devcerts.DevNamespace;
import io.rollcall.devcerts.TokenSpec;
import io.rollcall.server.base.error.Refusal;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Invalid {@code authorization} headers that the gateway must refuse. Each is meant to be sent by node 3 of the test
 * namespace "alpha", over a connection with a valid client certificate. Unless a case states otherwise, the token is
 * signed with alpha's signing key. The fault named in the case's description is therefore the only reason to refuse the
 * token.
 *
 * <p>The gateway's error message must never contain the header itself. Some cases allow the message to quote the one
 * invalid value, such as an unknown key ID. The test cases embed the marker {@value #MARK} in such values, and the
 * marker must not appear in any other message.
 */
public final class HostileTokens {
    /**
     * A marker string that is embedded in attacker-controlled values, so that tests can detect when the gateway echoes
     * such a value.
     */
    public static final String MARK = "h0stile";

    private static final int ID = 3;
    private static final int MAX_QUOTED_LENGTH = 30;
    private static final int MAX_REFUSAL_LENGTH = 1_500;
    private static final Duration MAX_LIFETIME =
            Duration.ofDays(31); // Same as the token lifetime limit in gateway.yaml.

    private final DevNamespace alpha;
    private final DevNamespace beta;
    private final DevCredentials node;
    private final Instant now;
    private final TokenSpec validSpec;
    private final String kid;
    private final String token;
    private final String[] parts;
    private final String header;
    private final String claims;

    private HostileTokens(DevNamespace alpha, DevNamespace beta, Instant now) {
        this.alpha = alpha;
        this.beta = beta;
        this.node = alpha.node(ID);
        this.now = now;
        this.validSpec = alpha.tokens().specFor(node.credential().certificate());
        this.kid = alpha.tokens().publicKey().getKeyID();
        this.token = alpha.tokens().token(validSpec);
        this.parts = token.split("\\.");
        this.header = new Base64URL(parts[0]).decodeToString();
        this.claims = new Base64URL(parts[1]).decodeToString();
    }

    /**
     * An invalid header and a description of its fault.
     *
     * @param authorization the values to send, each in its own {@code authorization} header
     * @param mayQuoteValue whether the gateway's error message may quote the invalid value, truncated and sanitized
     */
    public record Case(String description, Refusal expected, List<String> authorization, boolean mayQuoteValue) {
        public Case(String description, Refusal expected, List<String> authorization) {
            this(description, expected, authorization, false);
        }

        Case allowingQuote() {
            return new Case(description, expected, authorization, true);
        }

        /**
         * Asserts that the gateway's response is short and printable, and that it leaks neither the
         * {@code authorization} header nor another tenant's name. {@code response} is the full text that the caller
         * received.
         */
        public void assertNothingSecretIn(String response) {
            assertThat(response).doesNotContainPattern("[\\p{Cntrl}\\u202E]").hasSizeLessThan(MAX_REFUSAL_LENGTH);
            if (!mayQuoteValue) {
                assertThat(response).doesNotContain("beta").doesNotContain(MARK);
            }
            for (String header : authorization) {
                if (header.length() > MAX_QUOTED_LENGTH) {
                    assertThat(response).doesNotContain(header.substring(10, 30));
                }
            }
        }

        @Override
        public String toString() {
            return description;
        }
    }

    /**
     * Returns all test cases, each with an invalid {@code authorization} header. Token timestamps are relative to
     * {@code now}. {@code alpha} and {@code beta} must each have a node with ID 3.
     */
    public static List<Case> all(DevNamespace alpha, DevNamespace beta, Instant now) throws JOSEException {
        HostileTokens corpus = new HostileTokens(alpha, beta, now);
        return Stream.of(
                        corpus.malformedHeaders(),
                        corpus.signatures(),
                        corpus.algorithms(),
                        corpus.jwtHeaders(),
                        corpus.missingClaims(),
                        corpus.wrongIdentities(),
                        corpus.wrongClaimTypes(),
                        corpus.times(),
                        corpus.json())
                .flatMap(cases -> cases)
                .toList();
    }

    /**
     * Returns the invalid headers for a namespace that does not require tokens to be bound to a client certificate.
     * Such a namespace accepts a token that has only the {@code sub}, {@code aud} and {@code exp} claims. The headers
     * are meant to be sent by node 3.
     *
     * @param hasIssuer whether the namespace is configured with an issuer
     */
    public static List<Case> forOptionalBinding(
            DevNamespace namespace, DevNamespace other, boolean hasIssuer, Instant now) throws JOSEException {
        HostileTokens corpus = new HostileTokens(namespace, other, now);
        return Stream.concat(corpus.jwtSvids(), hasIssuer ? corpus.issuers() : Stream.of())
                .toList();
    }

    private Stream<Case> jwtSvids() throws JOSEException {
        TokenSpec svid = validSpec.unbound().without("iat").without("jti");
        TokenSpec minimal = svid.withoutHeader("kid").withoutHeader("typ");
        ECKey attackerKey = new ECKeyGenerator(Curve.P_256).keyID(kid).generate();
        DevCredentials sameNodeId = alpha.mint(alpha.nodeSpec(ID));
        return Stream.of(
                malformed("no sub", svid.without("sub")),
                malformed("no aud", svid.without("aud")),
                malformed("an empty aud", svid.claim("aud", List.of())),
                malformed("no exp", svid.without("exp")),
                malformed("exp is a string", svid.claim("exp", "tomorrow")),
                malformed("an empty jti", svid.claim("jti", "")),
                malformed("jti is a number", svid.claim("jti", 7)),
                malformed("iat is a string", svid.claim("iat", "now")),
                malformed("iat in the future", svid.issuedAt(now.plusSeconds(90))),
                malformed(
                        "nbf in the future",
                        svid.claim("nbf", now.plusSeconds(90).getEpochSecond())),
                malformed(
                        "remaining lifetime exceeds the maximum, without iat",
                        svid.expiresAt(now.plus(MAX_LIFETIME).plusSeconds(90))),
                malformed(
                        "total lifetime exceeds the maximum, but remaining lifetime does not",
                        svid.issuedAt(now.minus(Duration.ofDays(30))).expiresAt(now.plus(Duration.ofDays(2)))),
                bearer("expired", Refusal.TOKEN_EXPIRED, alpha.tokens().token(svid.expiresAt(now.minusSeconds(31)))),
                invalid("sub of another node", svid.subject(alpha.name().node(4))),
                invalid("another audience", svid.audience(MARK)).allowingQuote(),
                invalid(
                        "signed with the attacker's key",
                        svid.signedWith(JWSAlgorithm.ES256, new ECDSASigner(attackerKey))),
                invalid(
                        "signed with the attacker's key, without kid",
                        minimal.signedWith(JWSAlgorithm.ES256, new ECDSASigner(attackerKey))),
                invalid(
                        "without kid, with an alg that matches no key",
                        minimal.signedWith(JWSAlgorithm.RS256, new RSASSASigner(KeySets.rsaKey("untrusted")))),
                invalid("signed by another tenant, without kid", signedByOtherTenant(minimal)),
                malformed("alg none, without kid", minimal.unsigned()),
                malformed(
                        "jwk, without kid",
                        minimal.header("jwk", attackerKey.toPublicJWK().toJSONObject())),
                unbound(
                        "bound to another certificate",
                        svid.boundTo(sameNodeId.credential().certificate())),
                unbound("an empty cnf", svid.claim("cnf", Map.of())));
    }

    private String signedByOtherTenant(TokenSpec spec) {
        return beta.tokens().token(spec);
    }

    private Stream<Case> issuers() {
        TokenSpec svid = validSpec.unbound();
        return Stream.of(
                malformed("no iss", svid.without("iss")),
                malformed(
                        "iss is a list", svid.claim("iss", List.of(alpha.name().issuer()))),
                invalid("another iss", svid.claim("iss", MARK)).allowingQuote());
    }

    private static Case withValues(String description, Refusal expected, String... authorization) {
        return new Case(description, expected, List.of(authorization));
    }

    private static Case bearer(String description, Refusal expected, String token) {
        return withValues(description, expected, "Bearer " + token);
    }

    private static Case malformed(String description, String token) {
        return bearer(description, Refusal.TOKEN_MALFORMED, token);
    }

    private static Case invalid(String description, String token) {
        return bearer(description, Refusal.TOKEN_INVALID, token);
    }

    private Case malformed(String description, TokenSpec spec) {
        return malformed(description, alpha.tokens().token(spec));
    }

    private Case invalid(String description, TokenSpec spec) {
        return invalid(description, alpha.tokens().token(spec));
    }

    private Case unbound(String description, TokenSpec spec) {
        return bearer(description, Refusal.TOKEN_UNBOUND, alpha.tokens().token(spec));
    }

    /**
     * Returns a token that is signed with alpha's key and has {@code json} as its payload. The text need not be valid
     * JSON.
     */
    private String withClaims(String json) {
        return alpha.tokens().signed(header, json);
    }

    /**
     * Returns a token that is signed with alpha's key and has {@code json} as its header. The text need not be valid
     * JSON.
     */
    private String withHeader(String json) {
        return alpha.tokens().signed(json, claims);
    }

    private String withSignature(byte[] signature) {
        return parts[0] + "." + parts[1] + "." + Base64URL.encode(signature);
    }

    private Stream<Case> malformedHeaders() {
        String validHeader = "Bearer " + token;
        String otherTenantHeader = "Bearer " + beta.node(ID).token();
        String nested = withClaims(token);
        return Stream.of(
                new Case("no header", Refusal.TOKEN_MISSING, List.of()),
                withValues("an empty header", Refusal.TOKEN_MALFORMED, ""),
                withValues("only the scheme", Refusal.TOKEN_MALFORMED, "Bearer"),
                withValues("only the scheme and a space", Refusal.TOKEN_MALFORMED, "Bearer "),
                withValues("another scheme", Refusal.TOKEN_MALFORMED, "Basic " + Base64URL.encode(MARK + ":x")),
                withValues("another scheme with a valid token", Refusal.TOKEN_MALFORMED, "DPoP " + token),
                withValues("a valid token without a scheme", Refusal.TOKEN_MALFORMED, token),
                withValues("no space after the scheme", Refusal.TOKEN_MALFORMED, "Bearer" + token),
                withValues("two spaces after the scheme", Refusal.TOKEN_MALFORMED, "Bearer  " + token),
                withValues("a trailing space", Refusal.TOKEN_MALFORMED, "Bearer " + token + " "),
                withValues(
                        "a space inside the token",
                        Refusal.TOKEN_INVALID,
                        "Bearer " + parts[0] + " ." + parts[1] + "." + parts[2]),
                withValues("two schemes", Refusal.TOKEN_MALFORMED, "Bearer " + validHeader),
                withValues("two tokens", Refusal.TOKEN_MALFORMED, validHeader + " " + token),
                withValues("two tokens with a comma", Refusal.TOKEN_MALFORMED, validHeader + "," + token),
                withValues("two headers", Refusal.TOKEN_MALFORMED, validHeader, validHeader),
                withValues("two headers, the valid one last", Refusal.TOKEN_MALFORMED, otherTenantHeader, validHeader),
                withValues("two headers, the valid one first", Refusal.TOKEN_MALFORMED, validHeader, otherTenantHeader),
                withValues(
                        "two headers, one with another scheme", Refusal.TOKEN_MALFORMED, "Basic " + MARK, validHeader),
                malformed("not a JWT", MARK),
                malformed("a JWT header that is not JSON", Base64URL.encode(MARK) + "." + parts[1] + "." + parts[2]),
                malformed("empty objects", "e30.e30.e30"),
                malformed("only dots", ".."),
                malformed("one part", parts[0]),
                malformed("two parts", parts[0] + "." + parts[1]),
                malformed("a trailing dot", token + "."),
                malformed("a leading dot", "." + token),
                malformed("four parts", token + "." + parts[2]),
                malformed("an encrypted token", encrypted()),
                malformed("a nested token", nested),
                malformed(
                        "a nested token with cty JWT",
                        alpha.tokens().signed(header.replace("{", "{\"cty\":\"JWT\","), token)),
                malformed(
                        "JWS JSON serialization",
                        "{\"payload\":\"" + parts[1] + "\",\"protected\":\"" + parts[0] + "\",\"signature\":\""
                                + parts[2] + "\"}"),
                malformed("a token that exceeds the length limit", validSpec.claim("pad", "x".repeat(4_096))),
                malformed("garbage that exceeds the length limit", "a".repeat(4_097)));
    }

    private static String encrypted() {
        return Base64URL.encode("{\"alg\":\"RSA-OAEP-256\",\"enc\":\"A256GCM\"}") + ".AAAA.AAAA.AAAA.AAAA";
    }

    private Stream<Case> signatures() throws JOSEException {
        byte[] signature = new Base64URL(parts[2]).decode();
        byte[] flipped = signature.clone();
        flipped[0] ^= 1;
        byte[] order = new byte[64];
        Arrays.fill(order, (byte) 0xFF);
        String foreignSignature =
                alpha.tokens().token(validSpec.subject(beta.name().node(ID))).split("\\.")[2];
        String nonCanonical = parts[2].substring(0, parts[2].length() - 1) + equivalentLastChar(parts[2]);
        String start = parts[0] + "." + parts[1] + ".";
        return Stream.of(
                malformed("no signature", start),
                invalid("another token's signature", start + foreignSignature),
                invalid("a signature with the last byte missing", withSignature(Arrays.copyOf(signature, 63))),
                invalid("half a signature", withSignature(Arrays.copyOf(signature, 32))),
                invalid("a signature with an extra byte", withSignature(Arrays.copyOf(signature, 65))),
                invalid("a signature with a bit flipped", withSignature(flipped)),
                // A verifier that does not reject r = s = 0 accepts this ECDSA signature for any message
                // (CVE-2022-21449).
                invalid("an all-zero signature", withSignature(new byte[64])),
                invalid("a signature beyond the curve's order", withSignature(order)),
                invalid("a signature in DER", withSignature(ECDSA.transcodeSignatureToDER(signature))),
                malformed("a signature with an extra character", token + "!"),
                malformed("a signature with padding", token + "=="),
                malformed("a signature in non-canonical base64", start + nonCanonical),
                invalid("claims with an extra character", parts[0] + "." + parts[1] + "*." + parts[2]));
    }

    /**
     * Returns a character that can replace the last character of a base64 signature without changing the decoded bytes.
     * Such a character exists because encoding 64 bytes leaves four unused bits in the last character.
     */
    private static char equivalentLastChar(String base64) {
        String letters = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_";
        return letters.charAt(letters.indexOf(base64.charAt(base64.length() - 1)) + 1);
    }

    private Stream<Case> algorithms() throws JOSEException {
        byte[] publicKey = publicKey();
        String none = header.replace("ES256", "none");
        return Stream.of(
                malformed("alg none", validSpec.unsigned()),
                malformed("alg none, with a signature", Base64URL.encode(none) + "." + parts[1] + "." + parts[2]),
                invalid("alg NONE, with a signature", withHeader(header.replace("ES256", "NONE"))),
                malformed("no alg", withHeader(header.replace("\"alg\":\"ES256\"", "\"x\":1"))),
                invalid("an empty alg", withHeader(header.replace("ES256", ""))),
                invalid("an unknown alg", withHeader(header.replace("ES256", MARK)))
                        .allowingQuote(),
                invalid(
                        "HS256 with the public key as secret",
                        validSpec.signedWith(JWSAlgorithm.HS256, new MACSigner(publicKey))),
                invalid(
                        "HS256 with the public key's JSON as secret",
                        validSpec.signedWith(
                                JWSAlgorithm.HS256,
                                new MACSigner(alpha.tokens().publicKey().toJSONString()))),
                invalid(
                        "RS256 with the kid of an ES256 key",
                        validSpec.signedWith(JWSAlgorithm.RS256, new RSASSASigner(KeySets.rsaKey("untrusted")))),
                invalid(
                        "ES384 with the kid of an ES256 key",
                        validSpec.signedWith(
                                JWSAlgorithm.ES384, new ECDSASigner(new ECKeyGenerator(Curve.P_384).generate()))),
                invalid("an ES256 signature labeled RS256", withHeader(header.replace("ES256", "RS256"))),
                invalid("an ES256 signature labeled ES256K", withHeader(header.replace("ES256", "ES256K"))));
    }

    private byte[] publicKey() throws JOSEException {
        return alpha.tokens().publicKey().toECPublicKey().getEncoded();
    }

    private Stream<Case> jwtHeaders() throws JOSEException {
        var attackerKey = new ECKeyGenerator(Curve.P_256).keyID(kid).generate();
        TokenSpec forged = validSpec.signedWith(JWSAlgorithm.ES256, new ECDSASigner(attackerKey));
        String address = "https://" + MARK + ".example/keys";
        return Stream.of(
                malformed("no kid", validSpec.withoutHeader("kid")),
                malformed("a kid that is a number", withHeader(header.replace("\"" + kid + "\"", "7"))),
                invalid("an empty kid", validSpec.header("kid", "")),
                invalid("an unknown kid", validSpec.header("kid", MARK)).allowingQuote(),
                invalid(
                        "another tenant's kid",
                        validSpec.header("kid", beta.tokens().publicKey().getKeyID())),
                invalid("a kid that is a path", validSpec.header("kid", "../../../../dev/null#" + MARK))
                        .allowingQuote(),
                invalid("a very long kid", validSpec.header("kid", MARK.repeat(300)))
                        .allowingQuote(),
                invalid("a kid that is SQL", validSpec.header("kid", MARK + "' UNION SELECT 'key' --"))
                        .allowingQuote(),
                invalid("a kid with a line break", validSpec.header("kid", kid + "\n" + MARK))
                        .allowingQuote(),
                malformed("jku", validSpec.header("jku", address)),
                malformed("jku, signed with its key", forged.header("jku", address)),
                malformed("jku is not a URL", withHeader(header.replace("{", "{\"jku\":\"::" + MARK + "\","))),
                malformed("x5u", validSpec.header("x5u", address)),
                malformed("x5u, signed with its key", forged.header("x5u", address)),
                malformed(
                        "jwk",
                        validSpec.header("jwk", alpha.tokens().publicKey().toJSONObject())),
                malformed(
                        "jwk, signed with its key",
                        forged.header("jwk", attackerKey.toPublicJWK().toJSONObject())),
                invalid("signed with the attacker's key, with alpha's kid", forged),
                malformed("crit", validSpec.header("crit", List.of("exp")).header("exp", 1)),
                malformed("an empty crit", withHeader(header.replace("{", "{\"crit\":[],"))),
                malformed("b64", validSpec.header("b64", false).header("crit", List.of("b64"))),
                invalid("b64 that is not critical", withHeader(header.replace("{", "{\"b64\":false,"))),
                malformed("another typ", validSpec.header("typ", "logout+jwt")),
                malformed("a typ with another prefix", validSpec.header("typ", "text/at+jwt")),
                malformed("a typ with two prefixes", validSpec.header("typ", "application/application/jwt")),
                malformed("a typ with only the prefix", validSpec.header("typ", "application/")),
                malformed("a very long typ", validSpec.header("typ", MARK.repeat(300)))
                        .allowingQuote(),
                malformed("a typ that is a number", withHeader(header.replace("\"JWT\"", "7"))),
                malformed("a duplicate header parameter", withHeader(header.replace("{", "{\"alg\":\"none\","))));
    }

    private Stream<Case> missingClaims() {
        return Stream.concat(
                Stream.of("iss", "sub", "aud", "exp", "iat", "jti")
                        .map(claim -> malformed("no " + claim, validSpec.without(claim))),
                Stream.of(
                        unbound("no cnf", validSpec.unbound()),
                        malformed("no claims", withClaims("{}")),
                        malformed("claims that are a list", withClaims("[]")),
                        malformed("claims that are null", withClaims("null")),
                        malformed("claims that are not JSON", withClaims(MARK)),
                        malformed("sub is null", withClaims(replaceClaim("sub", "null"))),
                        malformed("an empty aud", withClaims(replaceClaim("aud", "[]"))),
                        malformed("an empty jti", validSpec.claim("jti", ""))));
    }

    private Stream<Case> wrongIdentities() {
        String subject = alpha.name().node(ID);
        DevCredentials sameNodeId = alpha.mint(alpha.nodeSpec(ID));
        return Stream.of(
                invalid("another tenant's token", beta.node(ID).token()),
                invalid(
                        "the caller's sub, issued by another tenant",
                        beta.tokens()
                                .token(beta.tokens().specFor(node.credential().certificate()))),
                invalid(
                        "signed with another tenant's key, with alpha's kid",
                        beta.tokens().token(validSpec)),
                invalid(
                                "another tenant's issuer",
                                validSpec.claim("iss", beta.name().issuer()))
                        .allowingQuote(),
                invalid("a very long issuer", validSpec.claim("iss", MARK.repeat(300)))
                        .allowingQuote(),
                invalid("an issuer with a right-to-left override", validSpec.claim("iss", "\u202E" + MARK))
                        .allowingQuote(),
                invalid(
                        "alpha's issuer with a trailing slash",
                        validSpec.claim("iss", alpha.name().issuer() + "/")),
                invalid("another audience", validSpec.audience(MARK)).allowingQuote(),
                invalid("many other audiences", validSpec.claim("aud", java.util.Collections.nCopies(200, MARK)))
                        .allowingQuote(),
                invalid("an uppercase audience", validSpec.audience("ROLLCALL-GATEWAY")),
                invalid("sub of another node", validSpec.subject(alpha.name().node(4))),
                invalid("sub of an operator", validSpec.subject(alpha.name().operator("admin"))),
                invalid(
                                "sub of another tenant's node",
                                validSpec.subject(beta.name().node(ID)))
                        .allowingQuote(),
                invalid("sub with an uppercase namespace", validSpec.subject(subject.replace("alpha", "ALPHA"))),
                invalid("sub with a trailing slash", validSpec.subject(subject + "/")),
                invalid("sub with a trailing space", validSpec.subject(subject + " ")),
                invalid("sub with a NUL", validSpec.subject(subject + "\0" + MARK))
                        .allowingQuote(),
                invalid("sub with a line break", validSpec.subject(subject + "\r\n" + MARK))
                        .allowingQuote(),
                invalid("a percent-encoded sub", validSpec.subject(subject.replace("alpha", "alph%61"))),
                bearer("bound to another certificate", Refusal.TOKEN_UNBOUND, sameNodeId.token()),
                unbound("a truncated thumbprint", bound(thumbprint().substring(0, 20))),
                unbound("a thumbprint with padding", bound(thumbprint() + "=")),
                unbound("an uppercase thumbprint", bound(thumbprint().toUpperCase(java.util.Locale.ROOT))),
                unbound("an empty thumbprint", bound("")),
                unbound("a thumbprint that is a number", validSpec.claim("cnf", Map.of("x5t#S256", 7))),
                unbound("cnf with jkt instead of x5t#S256", validSpec.claim("cnf", Map.of("jkt", thumbprint()))),
                unbound("an empty cnf", validSpec.claim("cnf", Map.of())));
    }

    private TokenSpec bound(String thumbprint) {
        return validSpec.claim("cnf", Map.of("x5t#S256", thumbprint));
    }

    private String thumbprint() {
        return X509CertUtils.computeSHA256Thumbprint(node.credential().certificate())
                .toString();
    }

    private Stream<Case> wrongClaimTypes() {
        return Stream.of(
                malformed("iss is a number", validSpec.claim("iss", 7)),
                malformed(
                        "sub is a list",
                        validSpec.claim("sub", List.of(alpha.name().node(ID)))),
                malformed("aud is an object", validSpec.claim("aud", Map.of("x", MARK))),
                malformed("aud contains a number", validSpec.claim("aud", List.of(7))),
                malformed("jti is a number", validSpec.claim("jti", 7)),
                malformed("cnf is a string", validSpec.claim("cnf", MARK)),
                malformed("cnf is a list", validSpec.claim("cnf", List.of(thumbprint()))),
                malformed("exp is a string", validSpec.claim("exp", "tomorrow")),
                malformed(
                        "exp is a quoted number",
                        validSpec.claim("exp", "" + now.plusSeconds(60).getEpochSecond())),
                malformed("exp is a boolean", validSpec.claim("exp", true)),
                malformed("exp overflows a timestamp", withClaims(replaceClaim("exp", "1e308"))),
                malformed("exp overflows a double", withClaims(replaceClaim("exp", "1e9999"))),
                malformed("exp after the year 9999", withClaims(replaceClaim("exp", "253402300800"))),
                malformed("exp overflows into the past in the JWT library", withClaims(replaceClaim("exp", "9e18"))),
                malformed("exp has 19 digits", withClaims(replaceClaim("exp", "9223372036854775807"))),
                malformed("exp has 400 digits", withClaims(replaceClaim("exp", "9".repeat(400)))),
                malformed("exp is NaN", withClaims(replaceClaim("exp", "NaN"))),
                malformed("exp is Infinity", withClaims(replaceClaim("exp", "Infinity"))),
                malformed("iat overflows a timestamp", withClaims(replaceClaim("iat", "1e308"))),
                malformed("iat underflows a timestamp", withClaims(replaceClaim("iat", "-1e308"))),
                malformed("nbf is a string", validSpec.claim("nbf", "now")));
    }

    /** Returns the claims of a valid token, but with the value of {@code claim} replaced by {@code json}. */
    private String replaceClaim(String claim, String json) {
        String changed = claims.replaceFirst("\"" + claim + "\":(\"[^\"]*\"|\\d+)", "\"" + claim + "\":" + json);
        if (changed.equals(claims)) {
            throw new AssertionError(claim + " is not among " + claims);
        }
        return changed;
    }

    private Stream<Case> times() {
        return Stream.of(
                bearer(
                        "expired",
                        Refusal.TOKEN_EXPIRED,
                        alpha.tokens()
                                .token(validSpec.issuedAt(now.minusSeconds(600)).expiresAt(now.minusSeconds(31)))),
                malformed(
                        "lifetime exceeds the maximum",
                        validSpec.expiresAt(now.plus(MAX_LIFETIME).plusSeconds(60))),
                malformed("exp is before iat", validSpec.expiresAt(now.minusSeconds(2))),
                malformed("iat in the future", validSpec.issuedAt(now.plusSeconds(90))),
                malformed("iat before 1970", validSpec.issuedAt(Instant.ofEpochSecond(-1))),
                malformed(
                        "nbf in the future",
                        validSpec.claim("nbf", now.plusSeconds(90).getEpochSecond())));
    }

    private Stream<Case> json() {
        String deep = "[".repeat(1_200) + "]".repeat(1_200);
        String otherTenantSub = "{\"sub\":\"" + beta.name().node(ID) + "\",";
        return Stream.of(
                malformed("a duplicate claim", withClaims(claims.replaceFirst("\\{", otherTenantSub))),
                // RFC 7519 §4 requires a parser either to reject duplicate JSON keys or to use the last value. The last
                // thumbprint here is wrong, so this token is invalid either way.
                bearer(
                                "two thumbprints, the valid one first",
                                Refusal.TOKEN_UNBOUND,
                                withClaims(claims.replace(
                                        thumbprint() + "\"", thumbprint() + "\",\"x5t#S256\":\"" + MARK + "\"")))
                        .allowingQuote(),
                malformed("deeply nested claims", withClaims(claims.replaceFirst("\\{", "{\"x\":" + deep + ","))),
                malformed("a deeply nested header", withHeader(header.replaceFirst("\\{", "{\"x\":" + deep + ","))),
                malformed("trailing data after the claims", withClaims(claims + "{}")),
                malformed("truncated claims", withClaims(claims.substring(0, claims.length() - 1))),
                malformed("claims in single quotes", withClaims(claims.replace('"', '\''))),
                malformed("claims with a comment", withClaims("/* " + MARK + " */" + claims)),
                malformed("a NUL after the claims", withClaims(claims + "\0")));
    }
}
