package io.rollcall.server.base.config;

import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.base.system.InputFile;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiFunction;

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
        return List.copyOf(filesByKey().values());
    }

    private Map<String, Path> filesByKey() {
        Map<String, Path> files = new LinkedHashMap<>(Map.of(ExternalTrust.BUNDLE, trustBundle));
        crl.ifPresent(file -> files.put(ExternalTrust.CRL, file));
        jwks.authorities().ifPresent(file -> files.put(ExternalTrust.JWKS_CA, file));
        if (!jwks.isFetched()) {
            files.put(ExternalTrust.JWKS, Path.of(jwks.address()));
        }
        return files;
    }

    /** Returns the trust with the files on this gateway's disk. */
    public ExternalTrust trustOnDisk() {
        return trust((key, path) -> InputFile.onDisk(path));
    }

    /** @param lookup returns the file for a key of the section and its path */
    ExternalTrust trust(BiFunction<String, Path, InputFile> lookup) {
        Map<String, String> options = new TreeMap<>();
        issuer.ifPresent(value -> options.put(ExternalTrust.ISSUER, value));
        options.put(ExternalTrust.RSA_ALGORITHM, jwks.rsaAlgorithm());
        options.put(ExternalTrust.BINDING, String.valueOf(requireTokenBinding));
        options.put(
                ExternalTrust.DISCOVERY,
                allowsCertificateOnlyDiscovery ? NamespaceReader.CERTIFICATE : NamespaceReader.BOTH);
        if (jwks.isFetched()) {
            options.put(ExternalTrust.JWKS, jwks.address().toString());
        }
        Map<String, InputFile> files = new TreeMap<>();
        filesByKey().forEach((key, path) -> files.put(key, lookup.apply(key, path)));
        return new ExternalTrust(name, options, files);
    }
}
