package io.rollcall.devcerts;

import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSSigner;
import io.rollcall.issuer.TokenSigner;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Describes a token to issue and how to sign it. Start with {@link TokenIssuer#specFor} and adjust the result; every
 * method returns a modified copy. Nothing is validated, so that tests can create tokens that the gateway must refuse.
 */
public final class TokenSpec {
    final Map<String, Object> header;
    final Map<String, Object> claims;
    /** The signer to use, or null to sign with the issuer's key. */
    final @Nullable JWSSigner signer;

    private TokenSpec(Map<String, Object> header, Map<String, Object> claims, @Nullable JWSSigner signer) {
        this.header = header;
        this.claims = claims;
        this.signer = signer;
    }

    /**
     * Returns a spec for a token with no claims and no {@code kid} header. The token is signed with the issuer's key,
     * using ES256.
     */
    public static TokenSpec empty() {
        return new TokenSpec(Map.of("alg", "ES256", "typ", "JWT"), Map.of(), null);
    }

    /** Sets the subject claim ({@code sub}). */
    public TokenSpec subject(String spiffeId) {
        return claim("sub", spiffeId);
    }

    /** Sets the audience claim ({@code aud}). */
    public TokenSpec audience(String audience) {
        return claim("aud", audience);
    }

    /** Sets the issued-at claim ({@code iat}), truncated to seconds. */
    public TokenSpec issuedAt(Instant time) {
        return claim("iat", time.getEpochSecond());
    }

    /** Sets the expiration claim ({@code exp}), truncated to seconds. */
    public TokenSpec expiresAt(Instant time) {
        return claim("exp", time.getEpochSecond());
    }

    /**
     * Sets the confirmation claim ({@code cnf}), so that the token is valid only on connections that use this
     * certificate (RFC 8705 §3.1).
     */
    public TokenSpec boundTo(X509Certificate certificate) {
        return claim("cnf", TokenSigner.confirmation(certificate));
    }

    /** Removes the confirmation claim ({@code cnf}), so that the token is not bound to a certificate. */
    public TokenSpec unbound() {
        return without("cnf");
    }

    /** Sets a claim to any JSON value, such as a string, number, list or map. */
    public TokenSpec claim(String name, Object value) {
        return new TokenSpec(header, with(claims, name, value), signer);
    }

    /** Removes a claim. */
    public TokenSpec without(String claim) {
        return new TokenSpec(header, with(claims, claim, null), signer);
    }

    /** Sets a header parameter, such as {@code kid} or {@code jku}. To set {@code alg}, use {@link #signedWith}. */
    public TokenSpec header(String name, Object value) {
        return new TokenSpec(with(header, name, value), claims, signer);
    }

    /** Removes a header parameter, such as {@code kid} or {@code typ}. */
    public TokenSpec withoutHeader(String name) {
        return new TokenSpec(with(header, name, null), claims, signer);
    }

    /**
     * Signs the token with the given algorithm and signer, instead of using the issuer's key. The {@code kid} header is
     * left unchanged.
     */
    public TokenSpec signedWith(JWSAlgorithm algorithm, JWSSigner signer) {
        return new TokenSpec(with(header, "alg", algorithm.getName()), claims, signer);
    }

    /** Makes the token unsigned: {@code alg: none} (RFC 7519 §6). */
    public TokenSpec unsigned() {
        return new TokenSpec(with(header, "alg", "none"), claims, null);
    }

    private static Map<String, Object> with(Map<String, Object> map, String name, @Nullable Object value) {
        Map<String, Object> copy = new LinkedHashMap<>(map);
        if (value == null) {
            copy.remove(name);
        } else {
            copy.put(name, value);
        }
        return copy;
    }
}
