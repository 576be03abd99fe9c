package io.rollcall.client.internal.enrollment;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import io.rollcall.client.CredentialsException;
import io.rollcall.client.NodeCredentials;
import io.rollcall.client.internal.credentials.CredentialFile;
import io.rollcall.client.internal.credentials.JsonFields;
import io.rollcall.pem.KeyPairPem;
import io.rollcall.pem.PemException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Reads an enrolled credentials directory, which {@link EnrollmentWriter} writes. The Python client shares the layout.
 *
 * <pre>
 *   key.pem                          never changes
 *   current  → issued-…/             replaced by each renewal, in one rename
 *   cert.pem → current/cert.pem      likewise token.jwt, ca.pem, bundle.pem and enrollment.json
 * </pre>
 */
public record EnrollmentDirectory(Path path) {
    static final String KEY = "key.pem";
    static final String CURRENT = "current";
    static final String CERTIFICATE = "cert.pem";
    static final String TOKEN = "token.jwt";
    public static final String GATEWAY_CA = "ca.pem";
    public static final String BUNDLE = "bundle.pem";
    static final String STATE = "enrollment.json";
    static final List<String> LINKS = List.of(CERTIFICATE, TOKEN, GATEWAY_CA, BUNDLE, STATE);

    /** Returns the enrolled directory that contains the given certificate, key and token, if there is one. */
    public static Optional<EnrollmentDirectory> containing(NodeCredentials files) {
        return Optional.ofNullable(absolute(files.certificate()).getParent())
                .filter(parent -> absolute(files.certificate()).equals(parent.resolve(CERTIFICATE))
                        && absolute(files.key()).equals(parent.resolve(KEY))
                        && absolute(files.token()).equals(parent.resolve(TOKEN)))
                .map(EnrollmentDirectory::new)
                .filter(EnrollmentDirectory::isEnrolled);
    }

    public static Path absolute(Path file) {
        return file.toAbsolutePath().normalize();
    }

    /** Returns false if the directory was copied without its symbolic links, and so cannot be renewed atomically. */
    boolean isEnrolled() {
        return Files.isSymbolicLink(path.resolve(CURRENT))
                && Files.exists(path.resolve(CURRENT).resolve(STATE));
    }

    /** Returns a credential file that is not part of an intact enrollment, and that enrolling would replace. */
    Optional<Path> foreignFile() {
        return Stream.concat(LINKS.stream(), Stream.of(CURRENT, "tls.crt", "tls.key"))
                .map(path::resolve)
                .filter(file -> Files.exists(file, NOFOLLOW_LINKS) && !isOwnLink(file))
                .findFirst();
    }

    private static boolean isOwnLink(Path file) {
        try {
            Path target = Files.readSymbolicLink(file);
            return file.endsWith(CURRENT)
                    ? Files.exists(file.resolve(STATE)) // Otherwise the key was enrolled, but its state is lost.
                    : target.equals(Path.of(CURRENT).resolve(file.getFileName()));
        } catch (IOException notALink) {
            return false;
        }
    }

    /** @throws CredentialsException if the key cannot be read */
    KeyPair key() {
        Path file = path.resolve(KEY);
        try {
            return KeyPairPem.parse(CredentialFile.read(file));
        } catch (PemException e) {
            throw new CredentialsException(file + " " + e.getMessage() + "; enroll in an empty directory", e);
        }
    }

    /**
     * Reads the latest state. The link {@code current} is resolved once, so all files belong to the same renewal.
     *
     * @throws CredentialsException if a file cannot be read or is damaged
     */
    public EnrollmentState state() {
        try {
            Path issued = path.resolve(Files.readSymbolicLink(path.resolve(CURRENT)));
            JsonFields json = JsonFields.parse(CredentialFile.read(issued.resolve(STATE)));
            NodeCredentials files = NodeCredentials.of(
                    issued.resolve(CERTIFICATE), path.resolve(KEY), issued.resolve(GATEWAY_CA), issued.resolve(TOKEN));
            X509Certificate certificate =
                    CredentialFile.certificates(files.certificate()).get(0);
            return new EnrollmentState(
                    json.text("namespace"),
                    json.text("identity"),
                    json.addresses("targets"),
                    json.addresses("enroll_addresses"),
                    json.text("version"),
                    Instant.ofEpochSecond(json.seconds("renew_at")),
                    certificate.getNotBefore().toInstant(),
                    certificate.getNotAfter().toInstant(),
                    json.optionalText("join_token_id"),
                    json.optionalText("kubernetes_token_file").map(Path::of),
                    files);
        } catch (IOException e) {
            throw new CredentialsException(
                    "cannot read " + path.resolve(CURRENT) + ": " + e.getClass().getSimpleName(), e);
        } catch (IllegalArgumentException e) {
            throw new CredentialsException(
                    path.resolve(STATE) + " is damaged: " + e.getMessage()
                            + "; enroll with a new join token in an empty directory",
                    e);
        }
    }
}
