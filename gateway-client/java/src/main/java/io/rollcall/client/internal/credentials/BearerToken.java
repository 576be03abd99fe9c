package io.rollcall.client.internal.credentials;

import com.nimbusds.jose.util.X509CertUtils;
import io.grpc.CallCredentials;
import io.grpc.Metadata;
import io.grpc.SecurityLevel;
import io.grpc.Status;
import io.rollcall.client.CredentialsException;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/**
 * Call credentials that send the current token, from a file or the application, with each call. Only the gateway decides whether the
 * token has expired, because this machine's clock may be wrong.
 *
 * <p>The token never appears in a message, a log line or {@code toString}.
 */
public final class BearerToken extends CallCredentials {

    private static final Metadata.Key<String> AUTHORIZATION =
            Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER);
    /** The syntax of a signed JWT (RFC 7515 §7.1). */
    private static final Pattern TOKEN_PATTERN = Pattern.compile("[\\w-]++\\.[\\w-]++\\.[\\w-]++");
    /** The gateway's limit. For a much longer token, it would close the connection without an error message. */
    private static final int MAX_LENGTH = 4096;

    private final Path source;
    private final Supplier<Header> header;
    private final Runnable onRefused;

    BearerToken(Path source, Supplier<Header> header, Runnable onRefused) {
        this.source = source;
        this.header = header;
        this.onRefused = onRefused;
    }

    /**
     * Loads the token from the given file.
     *
     * @param certificate the client certificate of the connections that will carry the token. The gateway refuses a
     *     token that is bound to any other certificate (RFC 8705). If such a token is later written to the file, the
     *     new token is ignored and the previous token stays in use.
     * @throws CredentialsException if the file contains no token, or a token that is bound to a different certificate
     */
    public static BearerToken read(Path file, X509Certificate certificate) {
        return new BearerToken(
                file,
                new ReloadingSupplier<>(List.of(file), () -> parse(CredentialFile.token(file), file, certificate)),
                () -> {});
    }

    /**
     * Checks that the text is a token that can be used with the given certificate.
     *
     * @throws CredentialsException if the text is not a token, or the token is bound to a different certificate
     */
    public static void validate(String token, X509Certificate certificate, Path source) {
        parse(token, source, certificate);
    }

    static Header parse(String token, Path file) {
        if (!TOKEN_PATTERN.matcher(token).matches()) {
            throw new CredentialsException(file + " does not contain a token (expected: one line, a signed JWT)");
        }
        if (token.length() > MAX_LENGTH) {
            throw new CredentialsException(
                    file + " has a token of " + token.length() + " characters (expected: at most " + MAX_LENGTH + ")");
        }
        return new Header("Bearer " + token, JwtClaims.of(token).validity(file, Instant.now()));
    }

    private static Header parse(String token, Path file, X509Certificate certificate) {
        Header parsed = parse(token, file);
        String thumbprint = X509CertUtils.computeSHA256Thumbprint(certificate).toString();
        if (!JwtClaims.of(token).boundTo().orElse(thumbprint).equals(thumbprint)) {
            throw new CredentialsException(
                    file + " is bound to another certificate (expected: a token issued for this client's certificate;"
                            + " the token's cnf.x5t#S256 claim must be " + thumbprint + ")");
        }
        return parsed;
    }

    /** Returns the token's file, or else the words with which messages name the token. */
    public Path source() {
        return source;
    }

    /** Notes that a gateway has refused the token. Never blocks. */
    public void onRefused() {
        onRefused.run();
    }

    /** Returns the token's validity period, or empty if the token has no readable expiry. */
    public Optional<Validity> validity() {
        return header.get().validity();
    }

    @Override
    public void applyRequestMetadata(RequestInfo call, Executor executor, MetadataApplier applier) {
        if (call.getSecurityLevel() != SecurityLevel.PRIVACY_AND_INTEGRITY) {
            applier.fail(
                    Status.UNAUTHENTICATED.withDescription("refusing to send a token over an unencrypted connection"));
            return;
        }
        Metadata headers = new Metadata();
        headers.put(AUTHORIZATION, header.get().value());
        applier.apply(headers);
    }

    /** The value of the authorization header. It contains the token, so {@code toString} omits it. */
    record Header(String value, Optional<Validity> validity) {
        @Override
        public String toString() {
            return "Header";
        }
    }
}
