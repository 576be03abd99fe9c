package io.rollcall.server.base.config;

import static io.rollcall.server.base.config.ExternalTrust.BINDING;
import static io.rollcall.server.base.config.ExternalTrust.BUNDLE;
import static io.rollcall.server.base.config.ExternalTrust.CRL;
import static io.rollcall.server.base.config.ExternalTrust.DISCOVERY;
import static io.rollcall.server.base.config.ExternalTrust.FORCE;
import static io.rollcall.server.base.config.ExternalTrust.ISSUER;
import static io.rollcall.server.base.config.ExternalTrust.JWKS;
import static io.rollcall.server.base.config.ExternalTrust.JWKS_CA;
import static io.rollcall.server.base.config.ExternalTrust.RSA_ALGORITHM;

import com.fasterxml.jackson.databind.JsonNode;
import io.rollcall.server.base.config.NamespaceDefinition.Managed;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.base.system.InputFile;
import io.rollcall.server.base.system.Problems;
import io.rollcall.text.Durations;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Reads one namespace's section of a YAML file, which is either the gateway's configuration file or a file for
 * {@code rollcall namespace apply}. Each instance is used once, by a single thread.
 */
final class NamespaceReader {
    static final String BOTH = "both";
    static final String CERTIFICATE = "certificate";

    private final String name;
    private final ConfigSection keys;
    private final ConfigSection quotas;
    private final Problems problems;
    private final Map<String, String> options = new HashMap<>();
    private final Map<String, Path> paths = new LinkedHashMap<>();

    NamespaceReader(String name, JsonNode section, Path directory, Problems problems) {
        this.name = name;
        this.keys = new ConfigSection(section, "namespaces." + name + ".", directory, problems);
        this.quotas = keys.section("quotas");
        this.problems = problems;
    }

    /**
     * Returns the section's valid settings, and reports the invalid ones. Call this method before {@link #trust} or
     * {@link #managed}, which would otherwise report the settings' keys as unknown.
     */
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
     * Parses the section of a namespace that has its own CA and token issuer. If any key is missing or invalid, reports
     * every such error and returns empty.
     */
    Optional<NamespaceConfig> trust() {
        int earlierProblems = problems.all().size();
        return reportingErrors(this::read).filter(config -> problems.all().size() == earlierProblems);
    }

    /**
     * Returns whether the section has {@code managed: true}. This is never inferred from a missing
     * {@code trust-bundle}, because the gateway would then create a CA for a namespace whose author only forgot that
     * key.
     */
    boolean isManaged() {
        return flag("managed", false);
    }

    /**
     * Parses the section of a managed namespace, and reports errors as {@link #trust} does.
     *
     * @param files returns the file for a path that the section names
     */
    Optional<Managed> managed(NamespaceSettings settings, Function<String, InputFile> files) {
        return reportingErrors(() -> {
            Managed managed = new Managed(
                    new NamespaceName(name),
                    settings,
                    credentialLifetime(),
                    certificateOnlyDiscovery(),
                    kubernetesRule(files));
            for (String key : List.of(BUNDLE, CRL, JWKS, JWKS_CA, RSA_ALGORITHM, ISSUER, BINDING)) {
                if (keys.has(key)) {
                    keys.reportError(key, "not allowed with 'managed: true' (remove one of the two keys)");
                }
            }
            keys.rejectUnknownKeys();
            return managed;
        });
    }

    private Optional<Managed.Lifetime> credentialLifetime() {
        return keys.parsed(
                Managed.LIFETIME,
                text -> new Managed.Lifetime(text.equals(NamespaceSettings.DEFAULT) ? null : Durations.parse(text)));
    }

    private Optional<Boolean> certificateOnlyDiscovery() {
        return keys.parsed(DISCOVERY, text -> switch (text) {
            case BOTH, NamespaceSettings.DEFAULT -> false;
            case CERTIFICATE -> true;
            default -> throw new IllegalArgumentException("expected " + BOTH + " or " + CERTIFICATE);
        });
    }

    private Optional<Map<String, String>> kubernetesRule(Function<String, InputFile> files) {
        if (!keys.get(Managed.KUBERNETES).isObject()) {
            return keys.parsed(Managed.KUBERNETES, text -> switch (text) {
                case "none", NamespaceSettings.DEFAULT -> Map.of();
                default -> throw new IllegalArgumentException("expected a map, or none to remove the rule");
            });
        }
        ConfigSection section = keys.section(Managed.KUBERNETES);
        Map<String, String> rule = new HashMap<>();
        Stream.concat(
                        Stream.of("namespace", "service-account", "stateful-set", "node-ids"),
                        Stream.of(ISSUER, JWKS, JWKS_CA).filter(section::has))
                .forEach(key -> section.required(key).ifPresent(value -> rule.put(key, value)));
        section.rejectUnknownKeys();
        rule.computeIfPresent(
                JWKS_CA,
                (key, path) -> new String(
                        files.apply(path).read(key, NamespaceDefinition.MAX_SECTION_LENGTH), StandardCharsets.UTF_8));
        return Optional.of(Map.copyOf(rule));
    }

    private boolean flag(String key, boolean defaultValue) {
        JsonNode value = keys.get(key);
        if (!value.isMissingNode() && !value.isBoolean()) {
            keys.reportError(key, value.asText(), "expected true or false");
        }
        return value.asBoolean(defaultValue);
    }

    private <T> Optional<T> reportingErrors(Supplier<T> reader) {
        try {
            return Optional.of(reader.get());
        } catch (IllegalArgumentException e) {
            problems.add("namespaces." + name + ": " + e.getMessage());
            return Optional.empty();
        }
    }

    /** Reads the keys of a namespace with its own CA. The result is incomplete if an error was reported. */
    private NamespaceConfig read() {
        keys.file(BUNDLE).ifPresent(file -> paths.put(BUNDLE, file));
        readKeySet();
        keys.optionalFile(CRL).ifPresent(file -> paths.put(CRL, file));
        boolean requireBinding = flag(BINDING, true);
        options.put(BINDING, String.valueOf(requireBinding));
        if (keys.has(ISSUER) || requireBinding) {
            keys.required(ISSUER).ifPresent(issuer -> options.put(ISSUER, issuer));
        }
        keys.parsed(FORCE, String::strip).ifPresent(id -> options.put(FORCE, id));
        options.put(DISCOVERY, certificateOnlyDiscovery().orElse(false) ? CERTIFICATE : BOTH);
        keys.rejectUnknownKeys();
        return new NamespaceConfig(new NamespaceName(name), options, paths);
    }

    private void readKeySet() {
        keys.required(JWKS).ifPresent(this::readKeySetAddress);
        keys.optionalFile(JWKS_CA).ifPresent(file -> paths.put(JWKS_CA, file));
        String rsaAlgorithm = keys.get(RSA_ALGORITHM).asText(ExternalTrust.DEFAULT_RSA_ALGORITHM);
        options.put(RSA_ALGORITHM, rsaAlgorithm);
        if (paths.containsKey(JWKS_CA) && paths.containsKey(JWKS)) {
            keys.reportError(JWKS_CA, keys.get(JWKS_CA).asText(), "allowed only if jwks is an https URL");
        } else if (!ExternalTrust.RSA_ALGORITHMS.contains(rsaAlgorithm)) {
            keys.reportError(RSA_ALGORITHM, rsaAlgorithm, "expected one of " + ExternalTrust.RSA_ALGORITHMS);
        }
    }

    private void readKeySetAddress(String value) {
        if (!value.contains("://")) {
            keys.file(JWKS, value).ifPresent(file -> paths.put(JWKS, file.normalize()));
            return;
        }
        try {
            URI address = URI.create(value);
            HttpsHosts.requireVerifiable(address);
            if ("https".equals(address.getScheme()) && address.getHost() != null) {
                options.put(JWKS, value);
            } else {
                keys.reportError(JWKS, value, "expected a file or an https URL");
            }
        } catch (IllegalArgumentException e) {
            keys.reportError(JWKS, value, "expected a file or an https URL: " + e.getMessage());
        }
    }

    Set<String> knownKeys() {
        return keys.knownKeys();
    }
}
