package io.rollcall.client.internal.enrollment;

import io.rollcall.protocol.MachineName;
import java.nio.file.Path;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * The options of an enrollment.
 *
 * @param kubernetesToken the file with a pod's service account token, which each renewal reads again. If it is set, the
 *     join token must be the namespace's token for pods, which has no secret.
 * @param name the machine's name, or empty to use the host name. When the client enrolls with the join token, the
 *     gateway stores this name as a label, without verifying it.
 * @param replace whether to overwrite existing credentials that were issued by a gateway with another CA, as is needed
 *     after the gateway was reinstalled
 * @param nodeId the node ID to request if the credentials directory is not enrolled yet (E1), or empty to accept any
 * @param hasDisk whether the node is a member with a disk, which must never be ephemeral (E6)
 */
public record EnrollmentOptions(
        Optional<Path> kubernetesToken, Optional<String> name, boolean replace, OptionalInt nodeId, boolean hasDisk) {
    public static final EnrollmentOptions DEFAULT =
            new EnrollmentOptions(Optional.empty(), Optional.empty(), false, OptionalInt.empty(), false);

    /** @throws IllegalArgumentException if the name does not have the form of a host name */
    public EnrollmentOptions {
        if (!name.map(MachineName::isValid).orElse(true)) {
            throw new IllegalArgumentException("invalid name (expected: " + MachineName.EXPECTED + ")");
        }
        kubernetesToken = kubernetesToken.map(EnrollmentDirectory::absolute);
    }

    /** Returns the default options for a node with the given needs. */
    public static EnrollmentOptions of(OptionalInt nodeId, boolean hasDisk) {
        return new EnrollmentOptions(Optional.empty(), Optional.empty(), false, nodeId, hasDisk);
    }

    /** Returns whether the program works with any node ID, even with another than in its previous run. */
    boolean acceptsAnyId() {
        return nodeId.isEmpty() && !hasDisk;
    }
}
