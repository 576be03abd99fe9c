package io.rollcall.server.base.config;

import io.rollcall.server.base.identity.NamespaceName;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The configuration of one namespace (tenant).
 *
 * @param trustBundle a PEM file with the CA certificates that may issue the namespace's client certificates
 * @param crl an optional PEM or DER file with the revocation lists of these CAs (RFC 5280 §5)
 * @param jwks the source of the token signing keys
 * @param issuer the value that a token's {@code iss} claim must have, or empty to skip this check. The issuer may be
 *     empty only if token binding is not required.
 * @param requireTokenBinding whether a token must be bound to the client certificate of the connection that carries the
 *     token (RFC 8705 §3.1)
 * @param allowsCertificateOnlyDiscovery whether discovery clients, such as xDS clients, may authenticate with only a
 *     certificate
 */
public record NamespaceConfig(
        NamespaceName name,
        Path trustBundle,
        Optional<Path> crl,
        KeySetConfig jwks,
        Optional<String> issuer,
        boolean requireTokenBinding,
        boolean allowsCertificateOnlyDiscovery) {
    public NamespaceConfig {
        if (issuer.isEmpty() && requireTokenBinding) {
            throw new IllegalArgumentException("issuer: missing");
        }
    }

    /**
     * Returns the files that the gateway uses to validate the namespace's certificates and tokens. These files are
     * always reloaded together.
     */
    public List<Path> files() {
        return Stream.of(Stream.of(trustBundle), crl.stream(), jwks.files())
                .flatMap(files -> files)
                .toList();
    }
}
