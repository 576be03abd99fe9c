package io.rollcall.server.base.config;

import static io.rollcall.server.base.config.ExternalTrust.BINDING;
import static io.rollcall.server.base.config.ExternalTrust.BUNDLE;
import static io.rollcall.server.base.config.ExternalTrust.CRL;
import static io.rollcall.server.base.config.ExternalTrust.DISCOVERY;
import static io.rollcall.server.base.config.ExternalTrust.ISSUER;
import static io.rollcall.server.base.config.ExternalTrust.JWKS;
import static io.rollcall.server.base.config.ExternalTrust.JWKS_CA;
import static io.rollcall.server.base.config.ExternalTrust.RSA_ALGORITHM;

import com.fasterxml.jackson.databind.JsonNode;
import io.rollcall.server.base.identity.NamespaceName;
import java.net.URI;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;

/**
 * Builds a {@link NamespaceConfig} from one namespace's section of the configuration file. Each instance is used once,
 * by a single thread.
 */
final class NamespaceReader {
    static final String BOTH = "both";
    static final String CERTIFICATE = "certificate";

    private final String name;
    private final ConfigSection keys;
    private final ConfigSection quotas;
    private final ConfigErrors problems;

    NamespaceReader(String name, JsonNode section, Path directory, ConfigErrors problems) {
        this.name = name;
        this.keys = new ConfigSection(section, "namespaces." + name + ".", directory, problems);
        this.quotas = new ConfigSection(keys.get("quotas"), "namespaces." + name + ".quotas.", directory, problems);
        this.problems = problems;
    }

    /** Returns the valid settings, and reports the others. Call this method first, so that their keys are known. */
    NamespaceSettings settings() {
        NamespaceSettings own = NamespaceSettings.NONE;
        for (Setting<?> setting : Setting.ofNamespaces()) {
            JsonNode value = setting.isQuota() ? quotas.get(setting.quotaKey()) : keys.get(setting.name());
            try {
                own = value.isMissingNode() ? own : own.with(setting, value.asText());
            } catch (IllegalArgumentException e) {
                keys.reportError(setting.sectionKey(), value.asText(), String.valueOf(e.getMessage()));
            }
        }
        quotas.rejectUnknownKeys();
        return own;
    }

    /**
     * Parses the namespace's section and reports every invalid configuration key. Returns empty if a required value is
     * missing or invalid.
     */
    Optional<NamespaceConfig> trust() {
        try {
            return read();
        } catch (IllegalArgumentException e) {
            problems.add("namespaces." + name + ": " + e.getMessage());
            return Optional.empty();
        }
    }

    private Optional<NamespaceConfig> read() {
        Optional<Path> bundle = keys.file(BUNDLE);
        Optional<KeySetConfig> jwks = keySet();
        Optional<Path> crl = keys.optionalFile(CRL);
        JsonNode binding = keys.get(BINDING);
        if (!binding.isMissingNode() && !binding.isBoolean()) {
            keys.reportError(BINDING, binding.asText(), "expected true or false");
        }
        boolean requireBinding = binding.asBoolean(true);
        boolean isIssuerOmitted = !keys.has(ISSUER) && !requireBinding;
        Optional<String> issuer = isIssuerOmitted ? Optional.empty() : keys.required(ISSUER);
        String discoveryCredentials = keys.get(DISCOVERY).asText(BOTH);
        if (!discoveryCredentials.equals(BOTH) && !discoveryCredentials.equals(CERTIFICATE)) {
            keys.reportError(DISCOVERY, discoveryCredentials, "expected " + BOTH + " or " + CERTIFICATE);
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
        Optional<Path> authorities = keys.optionalFile(JWKS_CA);
        String rsaAlgorithm = keys.get(RSA_ALGORITHM).asText(KeySetConfig.DEFAULT_RSA_ALGORITHM);
        if (authorities.isPresent()
                && address.isPresent()
                && !"https".equals(address.get().getScheme())) {
            keys.reportError(JWKS_CA, keys.get(JWKS_CA).asText(), "allowed only if jwks is an https URL");
            return Optional.empty();
        }
        if (!KeySetConfig.RSA_ALGORITHMS.contains(rsaAlgorithm)) {
            keys.reportError(RSA_ALGORITHM, rsaAlgorithm, "expected one of " + KeySetConfig.RSA_ALGORITHMS);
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

    Set<String> knownKeys() {
        return keys.knownKeys();
    }
}
