package io.rollcall.server.base.config;

import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.base.system.InputFile;
import java.net.URI;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * The trust of a namespace that has its own CA and token issuer. Both maps have the keys of the namespace's section,
 * which {@link NamespaceConfig} describes. The key {@code jwks} is an option if it is a URL, and otherwise a file.
 */
public record ExternalTrust(NamespaceName name, Map<String, String> options, Map<String, InputFile> files) {
    public static final String JWKS = "jwks";

    static final String BUNDLE = "trust-bundle";
    static final String CRL = "crl";
    static final String JWKS_CA = "jwks-ca";
    static final String RSA_ALGORITHM = "jwks-rsa-algorithm";
    static final String ISSUER = "issuer";
    static final String BINDING = "require-token-binding";
    public static final String DISCOVERY = "discovery-credentials";

    public InputFile trustBundle() {
        return Objects.requireNonNull(files.get(BUNDLE));
    }

    public Optional<InputFile> crl() {
        return Optional.ofNullable(files.get(CRL));
    }

    public Optional<URI> jwksUrl() {
        return Optional.ofNullable(options.get(JWKS)).map(URI::create);
    }

    /** Requires that there is no {@link #jwksUrl}. */
    public InputFile jwks() {
        return Objects.requireNonNull(files.get(JWKS));
    }

    public Optional<InputFile> jwksCa() {
        return Optional.ofNullable(files.get(JWKS_CA));
    }

    public String rsaAlgorithm() {
        return options.getOrDefault(RSA_ALGORITHM, KeySetConfig.DEFAULT_RSA_ALGORITHM);
    }

    public Optional<String> issuer() {
        return Optional.ofNullable(options.get(ISSUER));
    }

    public boolean requireTokenBinding() {
        return !"false".equals(options.get(BINDING));
    }

    public boolean allowsCertificateOnlyDiscovery() {
        return NamespaceReader.CERTIFICATE.equals(options.get(DISCOVERY));
    }
}
