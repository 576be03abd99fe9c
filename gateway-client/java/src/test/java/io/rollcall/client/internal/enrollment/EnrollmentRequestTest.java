package io.rollcall.client.internal.enrollment;

import static org.assertj.core.api.Assertions.assertThat;

import com.nimbusds.jose.JWSObject;
import io.rollcall.client.NodeCredentials;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class EnrollmentRequestTest {
    @Test
    void eachRenewalOfAPod_presentsItsCurrentServiceAccountToken_asTheOnlyProof(@TempDir Path dir) throws Exception {
        new EnrollmentWriter(dir).createKey();
        KeyPair key = new EnrollmentDirectory(dir).key();
        Path file = dir.resolve("token");
        EnrollmentState state = new EnrollmentState(
                "alpha",
                "node/0",
                List.of(),
                List.of(),
                "1",
                Instant.EPOCH,
                Instant.EPOCH,
                Instant.EPOCH,
                Optional.empty(),
                Optional.of(file),
                NodeCredentials.fromDirectory(dir),
                Optional.empty());
        for (String token : List.of("first", "second")) {
            Files.writeString(file, token + "\n");
            JWSObject request = JWSObject.parse(EnrollmentRequest.renewal(key, state, state.kubernetesToken())
                    .sign(Instant.EPOCH));
            assertThat(request.getPayload().toJSONObject())
                    .containsOnlyKeys("aud", "namespace", "iat", "kubernetes_token")
                    .containsEntry("kubernetes_token", token);
        }
    }
}
