package io.rollcall.client.internal.enrollment;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import io.rollcall.client.CredentialsException;
import io.rollcall.client.NodeCredentials;
import io.rollcall.client.internal.credentials.BearerToken;
import io.rollcall.client.internal.credentials.CredentialFile;
import io.rollcall.client.internal.credentials.JsonFields;
import io.rollcall.file.OtherUserException;
import io.rollcall.file.OwnerGuard;
import io.rollcall.file.RootGuard;
import io.rollcall.file.UnsafeLinkException;
import io.rollcall.pem.KeyPairPem;
import io.rollcall.pem.PemException;
import io.rollcall.text.InputText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads an enrolled credentials directory, which {@link EnrollmentWriter} writes. The Python client shares the layout.
 *
 * <pre>
 *   key.pem                          never changes
 *   current  → issued-…/             replaced by each renewal, in one rename
 *   cert.pem → current/cert.pem      likewise token.jwt, ca.pem, bundle.pem and enrollment.json
 *   revoked.txt                      optional; see {@link RevocationFile}
 * </pre>
 *
 * <p>After a crash or an incomplete copy, any part of this layout can be missing. A renewal restores the layout.
 * Besides the key, it needs only two files: the gateway's CA ({@code ca.pem}) and the state ({@code enrollment.json}).
 * This class therefore looks for those two files in every place where they may have survived.
 */
public record EnrollmentDirectory(Path path) {
    static final String KEY = "key.pem";
    static final String CURRENT = "current";
    static final String ISSUED_PREFIX = "issued-";
    static final String CERTIFICATE = "cert.pem";
    static final String TOKEN = "token.jwt";
    public static final String GATEWAY_CA = "ca.pem";
    public static final String BUNDLE = "bundle.pem";
    static final String STATE = "enrollment.json";
    static final List<String> LINKS = List.of(CERTIFICATE, TOKEN, GATEWAY_CA, BUNDLE, STATE);
    static final Set<String> STATE_FIELDS = Set.of(
            "namespace",
            "identity",
            "targets",
            "enroll_addresses",
            "version",
            "renew_at",
            "join_token_id",
            "kubernetes_token_file");
    private static final Logger log = LoggerFactory.getLogger(EnrollmentDirectory.class);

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

    /**
     * Keeps this process from renewing a directory that another user controls. This method checks the owner of each file that
     * affects a renewal, because the files may have a different owner than the directory. For example, a volume that a
     * pod's containers share belongs to root, while its files belong to the sidecar's user.
     *
     * @throws OtherUserException if one of the files belongs to another user. An ordinary user may still use such a
     *     directory if it is read-only, or if its setgid bit shows that it is shared with its group
     */
    public void checkOwner() {
        RootGuard.check(path.resolve(KEY));
        sources(path, target(CURRENT)).forEach(source -> {
            RootGuard.check(source.resolve(STATE));
            RootGuard.check(source.resolve(GATEWAY_CA));
        });
        if (Files.isWritable(path)) {
            requireOwnOrShared();
        }
    }

    private void requireOwnOrShared() {
        if (!OwnerGuard.hasSetGroupId(path)) {
            requireOwn();
        }
    }

    /** @throws OtherUserException if the directory, or one of its files or links, belongs to another user */
    void requireOwn() {
        Stream<Path> entries = Stream.concat(Stream.of(KEY, CURRENT, RevocationFile.NAME), LINKS.stream())
                .map(path::resolve);
        Stream<Path> copies = sources(path, target(CURRENT))
                .flatMap(source -> Stream.of(source.resolve(STATE), source.resolve(GATEWAY_CA)));
        OwnerGuard.check(path, Stream.concat(entries, copies).toList());
    }

    /**
     * Returns whether the directory has been enrolled. The result is true even if {@code enrollment.json} is damaged or
     * is a dangling link, so that an enrolled node is not mistaken for a new one.
     */
    boolean isEnrolled() {
        return Files.exists(path.resolve(STATE), NOFOLLOW_LINKS) || findState().isPresent();
    }

    /**
     * Returns a credential file in this directory that does not come from an enrollment, or empty if there is none. A
     * node refuses to enroll in a directory that holds such a file.
     */
    public Optional<Path> foreignFile() {
        return Stream.concat(LINKS.stream(), Stream.of(CURRENT, "tls.crt", "tls.key"))
                .map(path::resolve)
                .filter(file -> Files.exists(file, NOFOLLOW_LINKS) && !isEnrolled())
                .findFirst();
    }

    /**
     * Returns the target of the symbolic link with the given name, or this directory if there is no such link. If the
     * target is absolute or contains {@code ..}, it may be outside this directory. This method then returns the path of
     * the link itself, so that {@link RootGuard} can decide later whether to follow it.
     */
    Path target(String link) {
        try {
            Path target = Files.readSymbolicLink(path.resolve(link));
            boolean mayLeave = target.isAbsolute() || target.toString().contains("..");
            return mayLeave ? path.resolve(link) : path.resolve(target);
        } catch (IOException notALink) {
            return path;
        }
    }

    boolean isLinked(String name) {
        return target(name).equals(path.resolve(CURRENT).resolve(name));
    }

    /**
     * Returns the directories in which to look for a credential file: the {@code preferred} ones, and then the
     * {@code issued-…} directories of earlier renewals, newest first, and {@code current}.
     */
    private Stream<Path> sources(Path... preferred) {
        Stream<String> others = Stream.ofNullable(path.toFile().list())
                .flatMap(Stream::of)
                .filter(name -> name.startsWith(ISSUED_PREFIX) || name.equals(CURRENT))
                .sorted(Comparator.reverseOrder());
        return Stream.concat(Stream.of(preferred), others.map(path::resolve));
    }

    /** Returns an empty stream if the source is missing or damaged. */
    private static <T> Stream<T> tryRead(Path source, Function<Path, T> reader) {
        try {
            return Stream.of(reader.apply(source));
        } catch (CredentialsException | IllegalArgumentException e) {
            log.trace("Cannot use {}: {}", source, e.getMessage());
            return Stream.empty();
        }
    }

    private CredentialsException lost(String name) {
        return new CredentialsException(path.resolve(name) + " is missing, unreadable or damaged; restore it, or"
                + " enroll an empty directory with a token from 'rollcall join-token create --node-id'");
    }

    /**
     * Returns the CA certificates that verify the gateway. The top-level {@code ca.pem} is preferred to the copies from
     * earlier renewals, because the client's connections use that file, and an operator may have replaced it.
     */
    List<X509Certificate> gatewayCas() {
        return sources(path, target(CURRENT))
                .flatMap(source -> tryRead(source.resolve(GATEWAY_CA), CredentialFile::certificates))
                .findFirst()
                .orElseThrow(() -> lost(GATEWAY_CA));
    }

    /**
     * Returns the key that signs an enrollment or renewal request. Throws if this process runs as root and the
     * directory's files belong to another user. {@code enrollment.json} names the server that receives the request, and
     * can name a file to send as a Kubernetes service account token. Its owner could therefore make root send any file
     * to any server.
     *
     * @throws CredentialsException if the key cannot be read, or must not be used
     */
    KeyPair signingKey() {
        try {
            checkOwner();
            requireOwnOrShared();
            if (!RootGuard.checkExists(path.resolve(KEY))) {
                throw lost(KEY);
            }
        } catch (OtherUserException e) {
            throw EnrollmentFailures.of(e);
        }
        return key();
    }

    /** @throws CredentialsException if the key cannot be read */
    KeyPair key() {
        Path file = Optional.of(path.resolve(KEY)).filter(Files::exists).orElseThrow(() -> lost(KEY));
        try {
            return KeyPairPem.parse(CredentialFile.read(file));
        } catch (PemException e) {
            throw new CredentialsException(file + " " + e.getMessage() + "; enroll in an empty directory", e);
        }
    }

    /**
     * Reads the result of the latest renewal. The link {@code current} is resolved only once, so all files belong to
     * the same renewal.
     *
     * @throws CredentialsException if {@code enrollment.json} is missing or damaged, or has an unknown field
     */
    public EnrollmentState state() {
        return findState().orElseThrow(this::explainUnreadableState);
    }

    /**
     * Returns the error for an {@code enrollment.json} that cannot be read. When this process runs as root,
     * {@link RootGuard} refuses to follow some symbolic links that another user controls. The file itself may then be
     * intact, so the error names the link instead of reporting the file as lost.
     */
    private CredentialsException explainUnreadableState() {
        try {
            CredentialFile.read(path.resolve(STATE));
        } catch (CredentialsException e) {
            if (e.getCause() instanceof UnsafeLinkException) {
                return e;
            }
        }
        return lost(STATE);
    }

    private Optional<EnrollmentState> findState() {
        Path current = target(CURRENT);
        boolean hasLinks = !current.equals(path) && LINKS.stream().allMatch(this::isLinked);
        return sources(current, path)
                .flatMap(issued -> tryReadState(issued, hasLinks && issued.equals(current)))
                .findFirst();
    }

    /**
     * Reads {@code enrollment.json}, or returns an empty stream if it is damaged. An unknown field causes an exception
     * instead. Another release may have written that field, and treating the file as damaged would lead to a renewal
     * that rewrites the file without it.
     */
    private Stream<EnrollmentState> tryReadState(Path issued, boolean isLinked) {
        Stream<JsonFields> parsed = tryRead(issued.resolve(STATE), file -> JsonFields.parse(CredentialFile.read(file)));
        return parsed.flatMap(json -> {
            if (!STATE_FIELDS.containsAll(json.names())) {
                throw new CredentialsException(issued.resolve(STATE)
                        + " has an unknown field; use the release that wrote the file, or enroll an empty directory");
            }
            return tryRead(issued, source -> read(source, json, isLinked));
        });
    }

    private EnrollmentState read(Path issued, JsonFields json, boolean isLinked) {
        NodeCredentials files = NodeCredentials.of(
                issued.resolve(CERTIFICATE), path.resolve(KEY), path.resolve(GATEWAY_CA), issued.resolve(TOKEN));
        X509Certificate usable = null;
        String damage = isLinked ? null : "its links are missing or were replaced";
        try {
            usable = validate(files);
            CredentialFile.certificates(issued.resolve(BUNDLE));
        } catch (CredentialsException e) {
            damage = e.getMessage();
        }
        return new EnrollmentState(
                json.text("namespace"),
                json.text("identity"),
                json.addresses("targets"),
                json.addresses("enroll_addresses"),
                json.text("version"),
                Instant.ofEpochSecond(json.seconds("renew_at")),
                usable == null ? Instant.EPOCH : usable.getNotBefore().toInstant(),
                usable == null ? Instant.EPOCH : usable.getNotAfter().toInstant(),
                json.optionalText("join_token_id"),
                json.optionalText("kubernetes_token_file").map(Path::of),
                files,
                Optional.ofNullable(damage));
    }

    /** Returns the certificate, or throws unless a client can connect with these files. */
    private X509Certificate validate(NodeCredentials files) {
        X509Certificate certificate =
                CredentialFile.certificates(files.certificate()).getFirst();
        String token = CredentialFile.text(files.token());
        BearerToken.validate(InputText.unquote(token), certificate, files.token());
        if (!token.endsWith("\n") || !certificate.getPublicKey().equals(key().getPublic())) {
            throw new CredentialsException("the key, the certificate and the token are incomplete or do not match");
        }
        CredentialFile.certificates(files.caCertificates());
        return certificate;
    }
}
