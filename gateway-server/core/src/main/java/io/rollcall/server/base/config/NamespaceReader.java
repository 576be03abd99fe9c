package io.rollcall.server.base.config;

import static io.rollcall.server.base.config.NamespaceKey.AUDIENCE;
import static io.rollcall.server.base.config.NamespaceKey.CRL;
import static io.rollcall.server.base.config.NamespaceKey.FORCE_REPLACE;
import static io.rollcall.server.base.config.NamespaceKey.ISSUER;
import static io.rollcall.server.base.config.NamespaceKey.IS_MANAGED;
import static io.rollcall.server.base.config.NamespaceKey.JWKS;
import static io.rollcall.server.base.config.NamespaceKey.JWKS_CA;
import static io.rollcall.server.base.config.NamespaceKey.JWKS_RSA_ALGORITHM;
import static io.rollcall.server.base.config.NamespaceKey.MAX_TOKEN_LIFETIME;
import static io.rollcall.server.base.config.NamespaceKey.REQUIRE_TOKEN_BINDING;
import static io.rollcall.server.base.config.NamespaceKey.TOKEN_CLAIMS;
import static io.rollcall.server.base.config.NamespaceKey.TRUST_BUNDLE;

import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.base.system.Problems;
import io.rollcall.server.base.system.UserPath;
import io.rollcall.text.Durations;
import io.rollcall.text.InputText;
import java.net.URI;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * Reads the keys of a {@link NamespaceDocument}, from the gateway's configuration file or from a request. Reading
 * continues after an error, so that all errors are reported together. Each instance is used once, by a single thread.
 */
final class NamespaceReader {
    private final String name;
    private final JsonNode section;
    private final String keyPrefix;
    private final Path directory;
    private final Problems problems;
    private final Map<String, String> options = new HashMap<>();
    private final Map<String, Path> paths = new LinkedHashMap<>();

    /**
     * @param keyPrefix the prefix of the keys in error messages, such as {@code namespaces.alpha.}
     * @param directory the directory against which relative paths are resolved
     */
    NamespaceReader(String name, JsonNode section, String keyPrefix, Path directory, Problems problems) {
        this.name = name;
        this.section = section;
        this.keyPrefix = keyPrefix;
        this.directory = directory;
        this.problems = problems;
    }

    /**
     * Returns the kind that the section declares, or null if it declares none. A missing {@code trust-bundle} never
     * implies a managed namespace, because the gateway would then create a CA for an author who only forgot that key.
     */
    @Nullable
    NamespaceKind declaredKind() {
        if (value(IS_MANAGED).orElse(false)) {
            return NamespaceKind.MANAGED;
        }
        boolean isExternal =
                has(IS_MANAGED) || NamespaceKey.trustKeys().stream().anyMatch(this::has);
        return isExternal ? NamespaceKind.EXTERNAL : null;
    }

    /**
     * Returns a document with only the valid settings, or empty if the namespace's name is invalid. Also reports the
     * keys that are unknown, or that a namespace of this kind does not have.
     */
    Optional<NamespaceDocument> settings(@Nullable NamespaceKind kind) {
        List<String> known =
                NamespaceKey.all().stream().<String>map(NamespaceKey::name).toList();
        ConfigReader.rejectUnknownKeys(section, keyPrefix, known, problems);
        for (NamespaceKey<?> key : NamespaceKey.all()) {
            if (kind != null && has(key) && !key.existsIn(kind)) {
                report(key, (kind == NamespaceKind.MANAGED ? "not allowed" : "allowed only") + " with 'managed: true'");
            }
        }
        Map<NamespaceKey<?>, Object> values = new HashMap<>();
        Set<NamespaceKey<?>> resets = new HashSet<>();
        for (NamespaceKey<?> key : NamespaceKey.settings()) {
            if (text(key).equals(NamespaceKey.DEFAULT)) {
                resets.add(key);
            } else {
                value(key).ifPresent(value -> values.put(key, value));
            }
        }
        try {
            return Optional.of(
                    new NamespaceDocument(new NamespaceName(name), null, new NamespaceSettings(values), resets, null));
        } catch (IllegalArgumentException e) {
            problems.add((keyPrefix.isEmpty() ? "name" : "namespaces." + name) + ": " + e.getMessage());
            return Optional.empty();
        }
    }

    /** Returns the trust of a namespace with its own CA and token issuer, or empty if it is invalid. */
    Optional<NamespaceConfig> trust() {
        int earlierProblems = problems.all().size();
        required(TRUST_BUNDLE).ifPresent(file -> addPath(TRUST_BUNDLE, file));
        required(JWKS).ifPresent(this::addKeySet);
        value(JWKS_CA).ifPresent(file -> addPath(JWKS_CA, file));
        if (paths.containsKey(JWKS_CA.name()) && paths.containsKey(JWKS.name())) {
            reportValue(JWKS_CA, "allowed only if jwks is an https URL");
        }
        value(CRL).ifPresent(file -> addPath(CRL, file));
        options.put(JWKS_RSA_ALGORITHM.name(), valueOrDefault(JWKS_RSA_ALGORITHM));
        boolean requireBinding = valueOrDefault(REQUIRE_TOKEN_BINDING);
        options.put(REQUIRE_TOKEN_BINDING.name(), String.valueOf(requireBinding));
        (requireBinding || has(TOKEN_CLAIMS) ? required(ISSUER) : value(ISSUER))
                .ifPresent(issuer -> options.put(ISSUER.name(), issuer));
        value(TOKEN_CLAIMS).ifPresent(claims -> options.put(TOKEN_CLAIMS.name(), ListedClaims.toStored(claims)));
        value(AUDIENCE).ifPresent(audience -> options.put(AUDIENCE.name(), audience));
        value(MAX_TOKEN_LIFETIME).ifPresent(limit -> options.put(MAX_TOKEN_LIFETIME.name(), Durations.format(limit)));
        value(FORCE_REPLACE).ifPresent(id -> options.put(FORCE_REPLACE.name(), id.strip()));
        return NamespaceName.parse(name)
                .filter(_ -> problems.all().size() == earlierProblems)
                .map(valid -> new NamespaceConfig(valid, options, paths));
    }

    private void addKeySet(String value) {
        if (!value.contains("://")) {
            addPath(JWKS, value);
            paths.computeIfPresent(JWKS.name(), (_, file) -> file.normalize());
            return;
        }
        try {
            URI address = URI.create(value);
            HttpsHosts.requireVerifiable(address);
            if ("https".equals(address.getScheme()) && address.getHost() != null) {
                options.put(JWKS.name(), value);
            } else {
                reportValue(JWKS, "expected a file or an https URL");
            }
        } catch (IllegalArgumentException e) {
            reportValue(JWKS, "expected a file or an https URL: " + e.getMessage());
        }
    }

    private void addPath(NamespaceKey<?> key, String file) {
        try {
            paths.put(key.name(), UserPath.in(directory, file));
        } catch (IllegalArgumentException e) {
            reportValue(key, String.valueOf(e.getMessage()));
        }
    }

    private <T> Optional<T> required(NamespaceKey<T> key) {
        if (!has(key)) {
            report(key, "missing");
        }
        return value(key);
    }

    private <T> T valueOrDefault(NamespaceKey<T> key) {
        return value(key).or(key::ownDefault).orElseThrow();
    }

    /** Returns empty if the key is absent, or after reporting that its value is invalid. */
    private <T> Optional<T> value(NamespaceKey<T> key) {
        try {
            return Optional.ofNullable(section.get(key.name())).map(key::parse);
        } catch (IllegalArgumentException e) {
            reportValue(key, String.valueOf(e.getMessage()));
            return Optional.empty();
        }
    }

    private boolean has(NamespaceKey<?> key) {
        return section.has(key.name());
    }

    private String text(NamespaceKey<?> key) {
        return InputText.trim(section.path(key.name()).asString(""));
    }

    private void reportValue(NamespaceKey<?> key, String expected) {
        report(
                key,
                text(key).isEmpty() || key.equals(TOKEN_CLAIMS) ? expected : "'" + text(key) + "' (" + expected + ")");
    }

    private void report(NamespaceKey<?> key, String message) {
        problems.add(keyPrefix + key + ": " + message);
    }
}
