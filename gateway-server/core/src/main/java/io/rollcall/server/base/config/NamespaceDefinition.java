package io.rollcall.server.base.config;

import com.fasterxml.jackson.databind.JsonNode;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.base.system.InputFile;
import io.rollcall.server.base.system.Problems;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The definition of one namespace, as given by its section under {@code namespaces:} in a YAML file, together with the
 * files that the section names.
 */
public sealed interface NamespaceDefinition {
    /**
     * The maximum length of a namespace's YAML section in characters. The gateway stores the section's values, and they
     * must fit into one etcd request.
     */
    int MAX_SECTION_LENGTH = 16 * 1024;

    NamespaceName name();

    /** A namespace with its own CA and token issuer. */
    record External(ExternalTrust trust, NamespaceSettings settings) implements NamespaceDefinition {
        @Override
        public NamespaceName name() {
            return trust.name();
        }
    }

    /**
     * A namespace whose credentials the gateway issues. An optional value is empty if the namespace's YAML section
     * omits it.
     *
     * @param kubernetes the rule that determines which Kubernetes pods may enroll, as the rule's YAML keys and their
     *     values. For the key {@code jwks-ca}, the map has the content of the file instead of its path. An empty map
     *     means that the namespace's existing rule is to be removed.
     */
    record Managed(
            NamespaceName name,
            NamespaceSettings settings,
            Optional<Lifetime> credentialLifetime,
            Optional<Boolean> certificateOnlyDiscovery,
            Optional<Map<String, String>> kubernetes)
            implements NamespaceDefinition {
        public static final String LIFETIME = "credential-lifetime";
        public static final String KUBERNETES = "kubernetes";

        /**
         * The value of {@code credential-lifetime}.
         *
         * @param value the lifetime, or null if the section sets the key to {@code default} to restore the default
         *     lifetimes
         */
        public record Lifetime(@Nullable Duration value) {}

        /**
         * Returns a copy with only the values that determine which callers are admitted: {@code discovery-credentials}
         * and the Kubernetes rule. The quotas, the other settings and the credential lifetime are omitted.
         */
        public Managed trustOnly() {
            return new Managed(name, NamespaceSettings.NONE, Optional.empty(), certificateOnlyDiscovery, kubernetes);
        }
    }

    /**
     * Parses a namespace's YAML section that an administrator has sent through the API. The files that the section
     * names must be sent with it, because this method never reads the gateway's own disk.
     *
     * @param files the content of each file, keyed by the path exactly as it appears in the section
     * @throws ConfigException if the section is invalid or names a file that was not sent
     */
    static NamespaceDefinition parse(String name, JsonNode section, Map<String, byte[]> files) {
        Problems problems = new Problems();
        if (section.toString().length() > MAX_SECTION_LENGTH) {
            throw new ConfigException(List.of("the definition has more than " + MAX_SECTION_LENGTH + " characters"));
        }
        NamespaceReader reader = new NamespaceReader(name, section, Path.of(""), problems);
        NamespaceSettings settings = reader.settings();
        if (reader.isManaged()) {
            Optional<Managed> managed = reader.managed(settings, path -> sent(path, files));
            ConfigException.throwIfAny(problems);
            return managed.orElseThrow();
        }
        Optional<NamespaceConfig> config = reader.trust();
        if (!section.has(ExternalTrust.BUNDLE) && !section.has(ExternalTrust.JWKS)) {
            problems.add("if the gateway should issue this namespace's credentials, set 'managed: true'");
        }
        ConfigException.throwIfAny(problems);
        return new External(
                config.orElseThrow().trust((key, path) -> sent(section.path(key).asText(), files)), settings);
    }

    private static InputFile sent(String path, Map<String, byte[]> files) {
        byte[] content = files.get(path);
        if (content == null) {
            throw new ConfigException(List.of("files: the request does not contain " + path));
        }
        return new InputFile(path, () -> content);
    }
}
