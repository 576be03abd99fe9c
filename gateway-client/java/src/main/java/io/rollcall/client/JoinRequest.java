package io.rollcall.client;

import io.rollcall.join.JoinToken;
import java.nio.file.Path;
import java.util.Optional;

/** The arguments of {@link GatewayClientBuilder#enroll}. */
record JoinRequest(JoinToken token, Path directory, EnrollmentOptions options) {
    static JoinRequest of(String joinToken, Path directory, Optional<Path> kubernetesToken) {
        EnrollmentOptions options = new EnrollmentOptions(kubernetesToken, Optional.empty(), false);
        return new JoinRequest(Enrollment.parse(joinToken, kubernetesToken), directory, options);
    }
}
