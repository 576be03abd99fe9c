package io.rollcall.client.internal.enrollment;

import io.rollcall.client.NodeCredentials;
import io.rollcall.client.internal.credentials.CredentialFile;
import io.rollcall.client.internal.credentials.SpiffeId;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * The result of the latest enrollment or renewal of a credentials directory.
 *
 * @param identity such as {@code node/3}, {@code operator/ana} or {@code reader/prometheus}
 * @param targets the {@code host:port} addresses of the gateways' node ports
 * @param enrollAddresses the {@code host:port} addresses for the next renewal
 * @param version an opaque value that changes with the gateways' addresses and CAs
 * @param renewAt the time of the next renewal, on this machine's clock
 * @param notBefore the start of the certificate's validity
 * @param expiresAt the time at which the certificate and the token expire, or {@link Instant#EPOCH} if they are
 *     unusable
 * @param joinTokenId the id of the join token that enrolled the key, or empty for a Kubernetes pod
 * @param kubernetesToken the service account token that each renewal presents, or empty outside Kubernetes
 * @param files the files of this renewal. The next renewal writes other files, and a later renewal deletes these.
 * @param damage describes a missing or corrupt file or link, which the next renewal repairs. Empty if there is none.
 */
public record EnrollmentState(
        String namespace,
        String identity,
        List<String> targets,
        List<String> enrollAddresses,
        String version,
        Instant renewAt,
        Instant notBefore,
        Instant expiresAt,
        Optional<String> joinTokenId,
        Optional<Path> kubernetesToken,
        NodeCredentials files,
        Optional<String> damage) {

    public EnrollmentState {
        targets = List.copyOf(targets);
        enrollAddresses = List.copyOf(enrollAddresses);
    }

    /** Returns whether a client can load the credentials, which may have expired. */
    public boolean isUsable() {
        return expiresAt.isAfter(Instant.EPOCH);
    }

    /** Returns whether the certificate and the token are valid at the given time. */
    public boolean isValidAt(Instant time) {
        return !time.isBefore(notBefore) && time.isBefore(expiresAt);
    }

    /** Returns whether the node has enrolled as an ephemeral one. Reads its certificate. */
    boolean isEphemeral() {
        Path file = files.certificate();
        return isUsable()
                && SpiffeId.of(CredentialFile.certificates(file).getFirst(), file)
                        .isEphemeral();
    }
}
