package io.rollcall.client;

import io.grpc.CallCredentials;
import io.grpc.Metadata;
import io.grpc.SecurityLevel;
import io.grpc.Status;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.cert.CertificateEncodingException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.regex.Pattern;

/**
 * Sends the token file's content with each call, unless the token has ended. It appears in no message, log line or {@code
 * toString}.
 */
final class BearerToken extends CallCredentials {

    private static final Metadata.Key<String> AUTHORIZATION =
            Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER);
    /** RFC 6750 §2.1. */
    private static final Pattern FORM = Pattern.compile("[A-Za-z0-9._~+/-]+=*");

    /** What the gateway allows the clocks to differ. */
    private static final Duration SKEW = Duration.ofSeconds(30);

    private final Reloading<Header> header;

    /**
     * @param certificate the one that it is sent with; a token of another one is for the next connection (RFC 8705)
     * @throws CredentialsException if the file holds no token, or that of another certificate
     */
    BearerToken(Path file, X509Certificate certificate) {
        String thumbprint = thumbprint(certificate);
        this.header = new Reloading<>(List.of(file), () -> read(file, thumbprint));
    }

    private static Header read(Path file, String thumbprint) {
        String token = new String(CredentialFile.read(file), StandardCharsets.US_ASCII).strip();
        if (!FORM.matcher(token).matches()) {
            throw new CredentialsException(file + " holds no token (expected: one line, a signed JWT)");
        }
        JwtClaims claims = JwtClaims.of(token);
        if (!claims.boundTo().orElse(thumbprint).equals(thumbprint)) {
            throw new CredentialsException(
                    file + " is bound to another certificate (expected: cnf.x5t#S256 " + thumbprint + ")");
        }
        return new Header("Bearer " + token, claims.validity(file, Instant.now()));
    }

    private static String thumbprint(X509Certificate certificate) {
        try {
            byte[] hash = MessageDigest.getInstance("SHA-256").digest(certificate.getEncoded());
            return Base64.getUrlEncoder().withoutPadding().encodeToString(hash);
        } catch (NoSuchAlgorithmException | CertificateEncodingException e) {
            throw new IllegalStateException("every JDK has SHA-256, and the certificate was read from DER", e);
        }
    }

    /** Returns how long the token is valid, if it says so. */
    Optional<Validity> validity() {
        return header.get().validity;
    }

    @Override
    public void applyRequestMetadata(RequestInfo call, Executor executor, MetadataApplier applier) {
        if (call.getSecurityLevel() != SecurityLevel.PRIVACY_AND_INTEGRITY) {
            applier.fail(Status.UNAUTHENTICATED.withDescription("a token is never sent in the clear"));
            return;
        }
        Header now = header.get();
        Optional<Validity> ended =
                now.validity.filter(validity -> validity.end().plus(SKEW).isBefore(Instant.now()));
        if (ended.isPresent()) {
            applier.fail(Status.UNAUTHENTICATED.withDescription(ended.get().ended()));
            return;
        }
        Metadata headers = new Metadata();
        headers.put(AUTHORIZATION, now.value);
        applier.apply(headers);
    }

    /** Not a record, whose {@code toString} would print the token. */
    private static final class Header {
        private final String value;
        private final Optional<Validity> validity;

        private Header(String value, Optional<Validity> validity) {
            this.value = value;
            this.validity = validity;
        }
    }
}
