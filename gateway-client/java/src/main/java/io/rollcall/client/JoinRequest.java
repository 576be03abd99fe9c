package io.rollcall.client;

import io.rollcall.join.JoinToken;
import io.rollcall.join.KeyFingerprint;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The arguments of {@link GatewayClientBuilder#enroll}. */
record JoinRequest(JoinToken token, Path directory, Optional<Path> kubernetesToken) {
    private static final Logger log = LoggerFactory.getLogger(JoinRequest.class);

    static JoinRequest of(String joinToken, Path directory, Optional<Path> kubernetesToken) {
        return new JoinRequest(Enrollment.parse(joinToken, kubernetesToken), directory, kubernetesToken);
    }

    /**
     * Unlike {@link Enrollment#enroll}, this method accepts a directory that another token of the same namespace has
     * enrolled. A fleet that is given a new token for new machines must still be able to restart the existing ones.
     */
    void enrollIfNeeded(Duration timeout) {
        Enrollment enrollment = Enrollment.in(directory, timeout);
        boolean isEnrolled = token.secret().isPresent()
                && enrollment.state().filter(this::isInTokensNamespace).isPresent();
        if (isEnrolled) {
            log.info("{} is already enrolled, so the join token is not used", directory);
        } else {
            enrollment.enroll(token, kubernetesToken);
        }
    }

    /** A namespace of the same name at a gateway with another CA is a different namespace. */
    private boolean isInTokensNamespace(EnrollmentState state) {
        return state.namespace().equals(token.namespace())
                && CredentialFile.certificates(state.files().caCertificates()).stream()
                        .anyMatch(ca -> KeyFingerprint.of(ca.getPublicKey()).equals(token.pin()));
    }
}
