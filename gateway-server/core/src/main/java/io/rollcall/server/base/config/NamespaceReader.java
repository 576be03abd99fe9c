package io.rollcall.server.base.config;

import com.fasterxml.jackson.databind.JsonNode;
import io.rollcall.server.base.identity.NamespaceName;
import java.net.URI;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Builds a {@link NamespaceConfig} from one namespace's section of the configuration file. Each instance is used once,
 * by a single thread.
 */
final class NamespaceReader {
    private static final String ISSUER = "issuer";
    private static final String JWKS = "jwks";
    private static final String DISCOVERY_CREDENTIALS = "discovery-credentials";
    private static final String BOTH = "both";
    private static final String CERTIFICATE = "certificate";

    private final ConfigSection keys;

    NamespaceReader(ConfigSection keys) {
        this.keys = keys;
    }

    /**
     * Parses the namespace's section and reports every invalid configuration key. Returns empty if a required value is
     * missing or invalid.
     *
     * @throws IllegalArgumentException if the namespace name is invalid
     */
    Optional<NamespaceConfig> read(String name) {
        Optional<Path> bundle = keys.file("trust-bundle");
        Optional<KeySetConfig> jwks = keySet();
        Optional<Path> crl = keys.optionalFile("crl");
        JsonNode binding = keys.get("require-token-binding");
        if (!binding.isMissingNode() && !binding.isBoolean()) {
            keys.reportError("require-token-binding", binding.asText(), "expected true or false");
        }
        boolean requireBinding = binding.asBoolean(true);
        boolean isIssuerOmitted = !keys.has(ISSUER) && !requireBinding;
        Optional<String> issuer = isIssuerOmitted ? Optional.empty() : keys.required(ISSUER);
        String discoveryCredentials = keys.get(DISCOVERY_CREDENTIALS).asText(BOTH);
        if (!discoveryCredentials.equals(BOTH) && !discoveryCredentials.equals(CERTIFICATE)) {
            keys.reportError(DISCOVERY_CREDENTIALS, discoveryCredentials, "expected " + BOTH + " or " + CERTIFICATE);
        }
        keys.rejectUnknownKeys();
        NamespaceName valid = new NamespaceName(name);
        if (bundle.isEmpty() || jwks.isEmpty() || (issuer.isEmpty() && !isIssuerOmitted)) {
            return Optional.empty();
        }
        return Optional.of(new NamespaceConfig(
                valid,
                bundle.get(),
                crl,
                jwks.get(),
                issuer,
                requireBinding,
                discoveryCredentials.equals(CERTIFICATE)));
    }

    private Optional<KeySetConfig> keySet() {
        Optional<URI> address = keys.required(JWKS).flatMap(this::address);
        Optional<Path> authorities = keys.optionalFile("jwks-ca");
        String rsaAlgorithm = keys.get("jwks-rsa-algorithm").asText(KeySetConfig.DEFAULT_RSA_ALGORITHM);
        if (authorities.isPresent()
                && address.isPresent()
                && !"https".equals(address.get().getScheme())) {
            keys.reportError("jwks-ca", keys.get("jwks-ca").asText(), "allowed only if jwks is an https URL");
            return Optional.empty();
        }
        if (!KeySetConfig.RSA_ALGORITHMS.contains(rsaAlgorithm)) {
            keys.reportError("jwks-rsa-algorithm", rsaAlgorithm, "expected one of " + KeySetConfig.RSA_ALGORITHMS);
            return Optional.empty();
        }
        return address.map(uri -> new KeySetConfig(uri, authorities, rsaAlgorithm));
    }

    private Optional<URI> address(String value) {
        if (!value.contains("://")) {
            return keys.file(JWKS, value).map(Path::normalize).map(Path::toUri);
        }
        try {
            URI address = URI.create(value);
            HttpsHosts.requireVerifiable(address);
            if ("https".equals(address.getScheme()) && address.getHost() != null) {
                return Optional.of(address);
            }
        } catch (IllegalArgumentException e) {
            keys.reportError(JWKS, value, "expected a file or an https URL: " + e.getMessage());
            return Optional.empty();
        }
        keys.reportError(JWKS, value, "expected a file or an https URL");
        return Optional.empty();
    }
}
