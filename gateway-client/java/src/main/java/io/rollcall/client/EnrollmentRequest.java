package io.rollcall.client;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JOSEObjectType;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.JWSObject;
import com.nimbusds.jose.Payload;
import com.nimbusds.jose.crypto.ECDSASigner;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.ECKey;
import io.rollcall.join.JoinToken;
import io.rollcall.join.MachineName;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.interfaces.ECPrivateKey;
import java.security.interfaces.ECPublicKey;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** The body of {@code POST /v1/enroll}. This class is not a record, so that {@code toString} omits the proof. */
final class EnrollmentRequest {
    private final KeyPair key;
    private final String namespace;
    private final Map.Entry<String, Object> proof;
    private final Map<String, Object> optionalClaims = new HashMap<>();

    private EnrollmentRequest(KeyPair key, String namespace, Map.Entry<String, Object> proof) {
        this.key = key;
        this.namespace = namespace;
        this.proof = proof;
    }

    /** @param identity the identity that the directory must keep, if it has one */
    static EnrollmentRequest enrollment(
            KeyPair key, JoinToken token, EnrollmentOptions options, Optional<String> identity) {
        Map.Entry<String, Object> proof = options.kubernetesToken()
                .map(EnrollmentRequest::podProof)
                .orElseGet(() -> joinProof(token.secret().orElseThrow(), identity));
        EnrollmentRequest request = new EnrollmentRequest(key, token.namespace(), proof);
        options.name().or(EnrollmentRequest::hostName).ifPresent(name -> request.optionalClaims.put("name", name));
        return request;
    }

    private static Map.Entry<String, Object> joinProof(JoinToken.Secret secret, Optional<String> identity) {
        Map<String, String> proof = new HashMap<>(Map.of("id", secret.id(), "secret", secret.value()));
        identity.ifPresent(kept -> proof.put("identity", kept));
        return Map.entry("join_token", proof);
    }

    /** Prefers Linux's file, because the JDK returns the host name only if it can resolve that name. */
    private static Optional<String> hostName() {
        Path file = Path.of("/proc/sys/kernel/hostname");
        try {
            String name = Files.isReadable(file)
                    ? Files.readString(file).strip()
                    : InetAddress.getLocalHost().getHostName();
            return Optional.of(name).filter(MachineName::isValid);
        } catch (IOException e) {
            return Optional.empty(); // A missing label must not prevent the enrollment.
        }
    }

    static EnrollmentRequest renewal(KeyPair key, EnrollmentState state, Optional<Path> kubernetesToken) {
        return new EnrollmentRequest(
                key,
                state.namespace(),
                kubernetesToken
                        .map(EnrollmentRequest::podProof)
                        .orElseGet(() -> Map.entry("identity", state.identity())));
    }

    /** Keeps the gateway from assuming that its reply will be installed. */
    void reportInstalled(String version) {
        optionalClaims.put("installed_version", version);
    }

    /** Reads the file for each request, because the kubelet replaces the token before it expires. */
    private static Map.Entry<String, Object> podProof(Path file) {
        return Map.entry("kubernetes_token", new String(CredentialFile.read(file), StandardCharsets.US_ASCII).strip());
    }

    /** Returns the request as a compact JWS (RFC 7515). */
    String sign(Instant now) {
        JWSHeader header = new JWSHeader.Builder(JWSAlgorithm.ES256)
                .type(new JOSEObjectType("rollcall-enroll+jwt"))
                .jwk(new ECKey.Builder(Curve.P_256, (ECPublicKey) key.getPublic()).build())
                .build();
        Map<String, Object> claims = new HashMap<>(optionalClaims);
        claims.putAll(Map.ofEntries(
                Map.entry("aud", "rollcall-enrollment"),
                Map.entry("namespace", namespace),
                Map.entry("iat", now.getEpochSecond()),
                proof));
        JWSObject request = new JWSObject(header, new Payload(claims));
        try {
            request.sign(new ECDSASigner((ECPrivateKey) key.getPrivate()));
        } catch (JOSEException e) {
            throw new CredentialsException("cannot sign with the node's key: " + e.getMessage(), e);
        }
        return request.serialize();
    }

    KeyPair key() {
        return key;
    }

    String namespace() {
        return namespace;
    }
}
