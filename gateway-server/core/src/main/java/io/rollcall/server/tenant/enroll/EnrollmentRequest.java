package io.rollcall.server.tenant.enroll;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JOSEObjectType;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.JWSObject;
import com.nimbusds.jose.crypto.ECDSAVerifier;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.ECKey;
import io.rollcall.protocol.JoinToken;
import io.rollcall.protocol.MachineName;
import io.rollcall.server.access.cert.SignatureProviders;
import io.rollcall.server.base.identity.IdentityName;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.tenant.authority.SigningKeys;
import io.rollcall.server.tenant.enroll.EnrollmentRefusedException.Reason;
import java.security.PublicKey;
import java.security.interfaces.ECPublicKey;
import java.text.ParseException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A request for credentials. Its signature shows that the sender has the private key. Its {@link Proof}, such as a join
 * token, determines which identity that key can get (E1).
 *
 * @param namespace a valid namespace name, which need not exist
 * @param secondsAhead how far the request's time is ahead of the gateway's clock; negative if it is behind
 * @param machineName a valid {@link MachineName}, or null if the request has none
 * @param installedVersion the {@linkplain Rollout version} of the gateway addresses and CA certificates that the client
 *     has installed. If this is null, the gateway assumes that the client will install the version in the reply.
 */
public record EnrollmentRequest(
        PublicKey key,
        String namespace,
        Proof proof,
        double secondsAhead,
        @Nullable String machineName,
        @Nullable String installedVersion) {
    private static final JOSEObjectType TYPE = new JOSEObjectType("rollcall-enroll+jwt");
    private static final String AUDIENCE = "rollcall-enrollment";
    private static final List<String> PROOFS = List.of("join_token", "kubernetes_token", "identity");
    private static final Pattern TOKEN_ID = Pattern.compile("[a-z0-9]{12}");

    /** The maximum length of the request's encoded JWS header. This is four times what the required parameters need. */
    private static final int MAX_HEADER_LENGTH = 1_024;

    /**
     * The evidence that the request's key is entitled to credentials: a join token, a pod's token, or an earlier
     * enrollment of the same key.
     */
    public sealed interface Proof {}

    /**
     * @param identity the identity that the sender already has and needs to keep, such as {@code node/3}, or null if
     *     the join token may assign one
     * @param acceptsAnyId whether the sender takes another ID, as an ephemeral node, if it cannot keep its identity
     * @param ephemeral whether the identity must be ephemeral or must not be, or null if the join token decides
     */
    public record JoinProof(
            JoinToken.Secret secret,
            @Nullable IdentityName identity,
            boolean acceptsAnyId,
            @Nullable Boolean ephemeral) implements Proof {}

    /** @param token a pod's service account token, which {@code toString} omits */
    public record PodProof(String token) implements Proof {
        @Override
        public String toString() {
            return "PodProof[]";
        }
    }

    /** The claim that the key is already enrolled as this identity. */
    public record RenewalProof(IdentityName identity) implements Proof {}

    /**
     * Parses and verifies a request from an unauthenticated client. The caller must check {@link #isRecent}.
     *
     * @throws EnrollmentRefusedException if the request is malformed; the message never quotes the request
     */
    public static EnrollmentRequest parse(String body, Instant now) throws EnrollmentRefusedException {
        JWSObject signed = parseJws(body.strip());
        PublicKey key = verify(signed);
        Map<String, Object> claims = signed.getPayload().toJSONObject();
        if (claims == null) {
            throw malformed("the payload is not a JSON object without duplicate claims");
        }
        if (!AUDIENCE.equals(claims.get("aud"))) {
            throw malformed("claim aud is not " + AUDIENCE);
        }
        if (!(claims.get("namespace") instanceof String namespace)
                || NamespaceName.parse(namespace).isEmpty()) {
            throw malformed("claim namespace is not the name of a namespace");
        }
        Proof proof = proof(claims);
        if (!(claims.get("iat") instanceof Number issuedAt)) {
            throw malformed("claim iat is not a number of seconds since 1970");
        }
        double ahead = issuedAt.doubleValue() - now.getEpochSecond();
        String installed = claims.get("installed_version") instanceof String version ? version : null;
        return new EnrollmentRequest(key, namespace, proof, ahead, machineName(claims.get("name")), installed);
    }

    private static @Nullable String machineName(@Nullable Object claim) throws EnrollmentRefusedException {
        if (claim == null || (claim instanceof String name && MachineName.isValid(name))) {
            return (String) claim;
        }
        throw malformed("claim name is invalid (expected: " + MachineName.EXPECTED + ")");
    }

    private static JWSObject parseJws(String body) throws EnrollmentRefusedException {
        // Check the length first. Parsing the header also validates the key in it, so a sender could waste CPU time
        // with a huge key (I4).
        if (body.indexOf('.') > MAX_HEADER_LENGTH) {
            throw malformed("the encoded header is longer than " + MAX_HEADER_LENGTH + " characters");
        }
        try {
            return JWSObject.parse(body);
        } catch (ParseException | RuntimeException _) {
            // Nimbus also reports some invalid headers with unchecked exceptions.
            throw malformed("the body is not a compact JWS with a valid header");
        }
    }

    private static PublicKey verify(JWSObject signed) throws EnrollmentRefusedException {
        JWSHeader header = signed.getHeader();
        if (!JWSAlgorithm.ES256.equals(header.getAlgorithm())
                || !TYPE.equals(header.getType())
                || !(header.getJWK() instanceof ECKey jwk)
                || !Curve.P_256.equals(jwk.getCurve())) {
            throw malformed("the header must have alg ES256, typ " + TYPE + " and a public P-256 key as jwk");
        }
        try {
            ECPublicKey key = jwk.toECPublicKey();
            ECDSAVerifier verifier = new ECDSAVerifier(key);
            SignatureProviders.conscrypt().ifPresent(verifier.getJCAContext()::setProvider);
            if (signed.verify(verifier)) {
                return key;
            }
        } catch (JOSEException | RuntimeException _) {
            throw malformed("the key in the header cannot verify signatures");
        }
        throw malformed("the signature does not match the key in the header");
    }

    private static Proof proof(Map<String, Object> claims) throws EnrollmentRefusedException {
        if (PROOFS.stream().filter(claims::containsKey).count() != 1) {
            throw malformed("the payload must have exactly one of the claims " + String.join(", ", PROOFS));
        }
        if (claims.get("join_token") instanceof Map<?, ?> token
                && token.get("id") instanceof String id
                && TOKEN_ID.matcher(id).matches()
                && token.get("secret") instanceof String secret) {
            Object kept = token.get("identity");
            return new JoinProof(
                    new JoinToken.Secret(id, secret),
                    kept == null ? null : identity(kept),
                    Boolean.TRUE.equals(flag(token, "any_id")),
                    flag(token, "ephemeral"));
        }
        if (claims.get("kubernetes_token") instanceof String token) {
            return new PodProof(token);
        }
        if (claims.get("identity") instanceof String identity) {
            return new RenewalProof(identity(identity));
        }
        throw malformed("the proof has the wrong form (expected: join_token as an object with id and secret, or"
                + " kubernetes_token or identity as a string)");
    }

    private static @Nullable Boolean flag(Map<?, ?> token, String name) throws EnrollmentRefusedException {
        Object value = token.get(name);
        if (value == null || value instanceof Boolean) {
            return (Boolean) value;
        }
        throw malformed("join_token." + name + " is neither true nor false");
    }

    private static IdentityName identity(Object claim) throws EnrollmentRefusedException {
        try {
            return IdentityName.parse(claim instanceof String text ? text : "");
        } catch (IllegalArgumentException e) {
            throw malformed(String.valueOf(e.getMessage()));
        }
    }

    boolean isRecent() {
        return Math.abs(secondsAhead) <= SigningKeys.MAX_CLOCK_SKEW.toSeconds();
    }

    EnrollmentRefusedException clockSkew(Instant now) {
        return Reason.CLOCK_SKEW.because("the node's clock is " + Math.round(Math.abs(secondsAhead)) + " s "
                + (secondsAhead > 0 ? "ahead of" : "behind") + " the gateway's, which shows "
                + now.truncatedTo(ChronoUnit.SECONDS) + "; synchronize the clocks, for example with NTP");
    }

    private static EnrollmentRefusedException malformed(String problem) {
        return Reason.MALFORMED_REQUEST.because("invalid enrollment request: " + problem);
    }
}
