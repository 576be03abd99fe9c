package io.rollcall.client.internal.enrollment;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JOSEObjectType;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.JWSObject;
import com.nimbusds.jose.Payload;
import com.nimbusds.jose.crypto.ECDSASigner;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.ECKey;
import io.rollcall.client.CredentialsException;
import io.rollcall.client.internal.credentials.CredentialFile;
import io.rollcall.net.LocalMachine;
import io.rollcall.protocol.JoinToken;
import io.rollcall.protocol.MachineName;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.interfaces.ECPrivateKey;
import java.security.interfaces.ECPublicKey;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * The body of {@code POST /v1/enroll}. This class is not a record, because a record's {@code toString} would print the
 * join token's secret.
 */
final class EnrollmentRequest {
    private final KeyPair key;
    private final String namespace;
    private final Map<String, Object> claims = new HashMap<>();

    private EnrollmentRequest(KeyPair key, String namespace, Optional<Path> kubernetesToken) {
        this.key = key;
        this.namespace = namespace;
        // Read the pod's service account token from its file for each request, because the kubelet regularly replaces
        // it.
        kubernetesToken.ifPresent(file -> claims.put("kubernetes_token", readPodToken(file)));
    }

    private static String readPodToken(Path file) {
        String token = CredentialFile.token(file);
        if (token.isEmpty()) {
            throw EnrollmentFailures.permanent(
                    EnrollmentFailures.KUBERNETES_TOKEN_REFUSED, "the service account token in " + file + " is empty");
        }
        return token;
    }

    /** Builds a request that enrolls the key with a join token. */
    static EnrollmentRequest enrollment(KeyPair key, JoinToken token, EnrollmentOptions options, IdentityClaim claim) {
        EnrollmentRequest request = new EnrollmentRequest(key, token.namespace(), options.kubernetesToken());
        token.secret().ifPresent(secret -> {
            Map<String, Object> proof = new HashMap<>(Map.of("id", secret.id(), "secret", secret.value()));
            claim.identity().ifPresent(identity -> proof.put("identity", identity));
            claim.ephemeral().ifPresent(isEphemeral -> proof.put("ephemeral", isEphemeral));
            if (claim.acceptsAnyId()) {
                proof.put("any_id", true);
            }
            request.claims.put("join_token", proof);
        });
        options.name()
                .or(() -> LocalMachine.name().filter(MachineName::isValid))
                .ifPresent(name -> request.claims.put("name", name));
        return request;
    }

    static EnrollmentRequest renewal(KeyPair key, EnrollmentState state, Optional<Path> kubernetesToken) {
        EnrollmentRequest request = new EnrollmentRequest(key, state.namespace(), kubernetesToken);
        if (kubernetesToken.isEmpty()) {
            request.claims.put("identity", state.identity());
        }
        return request;
    }

    /**
     * Adds to the request the {@linkplain EnrollmentState#version() version} of the gateway addresses and CAs that the
     * node's credentials directory holds now. If a request has no version, the gateway assumes that the node will use
     * the addresses and CAs in the reply from then on. Call this method if the node might not do so, for example
     * because the directory is read-only, or because the request only tests whether a renewal would succeed.
     */
    void reportInstalled(String version) {
        claims.put("installed_version", version);
    }

    /** Returns the request as a compact JWS (RFC 7515). */
    String sign(Instant now) {
        JWSHeader header = new JWSHeader.Builder(JWSAlgorithm.ES256)
                .type(new JOSEObjectType("rollcall-enroll+jwt"))
                .jwk(new ECKey.Builder(Curve.P_256, (ECPublicKey) key.getPublic()).build())
                .build();
        claims.putAll(Map.of("aud", "rollcall-enrollment", "namespace", namespace, "iat", now.getEpochSecond()));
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
