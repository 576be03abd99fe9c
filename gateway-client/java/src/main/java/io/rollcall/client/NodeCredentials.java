package io.rollcall.client;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The paths of a client's credential files. The client reloads the files whenever they change. To renew a credential,
 * write the new file under a temporary name and rename it into place.
 */
public final class NodeCredentials {
    private final Path certificate;
    private final Path key;
    private final Path caCertificates;
    private final Path token;

    private NodeCredentials(Path certificate, Path key, Path caCertificates, Path token) {
        this.certificate = certificate;
        this.key = key;
        this.caCertificates = caCertificates;
        this.token = token;
    }

    /** Returns credentials that consist of the four given files. The files are not read until the client is built. */
    public static NodeCredentials of(Path certificate, Path key, Path caCertificates, Path token) {
        return new NodeCredentials(certificate, key, caCertificates, token);
    }

    /**
     * Uses {@code cert.pem}, {@code key.pem}, {@code token.jwt} and {@code ca.pem} from the given directory, which may
     * belong to a node or an operator. If a PEM file is missing, its name in a Kubernetes TLS secret is tried:
     * {@code tls.crt}, {@code tls.key} or {@code ca.crt}. If the directory has no CA file, this method falls back to
     * {@code ../../gateway/ca.pem}, where development credentials have the gateway's CA certificate.
     */
    public static NodeCredentials fromDirectory(Path directory) {
        Path shared = directory
                .toAbsolutePath()
                .normalize()
                .resolve("../../gateway/ca.pem")
                .normalize();
        return fromDirectory(
                directory, firstExisting(directory.resolve("ca.pem"), directory.resolve("ca.crt"), shared));
    }

    /** Like {@link #fromDirectory(Path)}, but with a separate file of CA certificates. */
    public static NodeCredentials fromDirectory(Path directory, Path caCertificates) {
        return NodeCredentials.of(
                firstExisting(directory.resolve("cert.pem"), directory.resolve("tls.crt")),
                firstExisting(directory.resolve("key.pem"), directory.resolve("tls.key")),
                caCertificates,
                directory.resolve("token.jwt"));
    }

    /** Returns the first file that exists. If none does, returns the first file, so that the error names that file. */
    private static Path firstExisting(Path... files) {
        return Stream.of(files).filter(Files::exists).findFirst().orElse(files[0]);
    }

    /** Returns the PEM file with the client's certificate and any intermediate CA certificates, in any order. */
    public Path certificate() {
        return certificate;
    }

    /** Returns the PEM file with the unencrypted private key (PKCS#8, SEC1 or PKCS#1). */
    public Path key() {
        return key;
    }

    /** Returns the PEM file with the CA certificates that are used to verify the gateway. */
    public Path caCertificates() {
        return caCertificates;
    }

    /** Returns the file with the signed JWT on a single line. */
    public Path token() {
        return token;
    }

    private List<Object> values() {
        return List.of(certificate, key, caCertificates, token);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof NodeCredentials that && values().equals(that.values());
    }

    @Override
    public int hashCode() {
        return values().hashCode();
    }

    @Override
    public String toString() {
        return "NodeCredentials" + values();
    }
}
