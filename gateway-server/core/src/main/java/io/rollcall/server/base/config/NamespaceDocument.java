package io.rollcall.server.base.config;

import com.google.common.collect.Sets;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.base.system.InputFile;
import io.rollcall.server.base.system.Problems;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * A description of one namespace, with the keys of {@link NamespaceKey}. A section under {@code namespaces:} in a YAML
 * file, a request to the API and the console's form all become a document.
 *
 * @param kind null if the document has neither {@code managed} nor a key of the trust
 * @param resets the keys that have the value {@code default}
 * @param trust present if and only if the kind is {@code EXTERNAL}
 */
public record NamespaceDocument(
        NamespaceName name,
        @Nullable NamespaceKind kind,
        NamespaceSettings settings,
        Set<NamespaceKey<?>> resets,
        @Nullable ExternalTrust trust) {
    /** The maximum length in characters, without files. The namespace's record must fit into one etcd request. */
    static final int MAX_LENGTH = 32 * 1024;

    /** Creates a document that only sets the given settings. */
    public NamespaceDocument(NamespaceName name, NamespaceSettings settings) {
        this(name, null, settings, Set.of(), null);
    }

    /**
     * Parses a document that an administrator has sent. The files that it names must be sent with it, because this
     * method never reads the gateway's own disk.
     *
     * @param files the content of each file, keyed by the path exactly as it appears in the document
     * @throws ConfigException if the document is invalid or names a file that was not sent
     */
    public static NamespaceDocument parse(String name, JsonNode section, Map<String, byte[]> files) {
        if (section.toString().length() > MAX_LENGTH) {
            throw new ConfigException(List.of("the document has more than " + MAX_LENGTH + " characters"));
        }
        Problems problems = new Problems();
        NamespaceReader reader = new NamespaceReader(name, section, "", Path.of(""), problems);
        NamespaceKind kind = reader.declaredKind();
        Optional<NamespaceDocument> settings = reader.settings(kind);
        Optional<NamespaceConfig> trust = kind == NamespaceKind.EXTERNAL ? reader.trust() : Optional.empty();
        ConfigException.throwIfAny(problems);
        NamespaceDocument parsed = settings.orElseThrow();
        return new NamespaceDocument(
                parsed.name,
                kind,
                parsed.settings,
                parsed.resets,
                trust.map(config ->
                                config.trust((key, _) -> sent(section.path(key).asString(""), files)))
                        .orElse(null));
    }

    private static InputFile sent(String path, Map<String, byte[]> files) {
        byte[] content = files.get(path);
        if (content == null) {
            throw new ConfigException(List.of("files: the request does not contain " + path));
        }
        return new InputFile(path, () -> content);
    }

    /**
     * Returns the keys that the document sets or resets, with {@code trust-bundle} standing for the whole trust. A
     * permission must cover them all, even those whose value the namespace already has. Otherwise, a team could write
     * a value back just after an administrator of all namespaces has changed it.
     */
    public List<NamespaceKey<?>> keys() {
        return NamespaceKey.all().stream()
                .filter(key -> settings.keys().contains(key)
                        || resets.contains(key)
                        || (trust != null && key.equals(NamespaceKey.TRUST_BUNDLE)))
                .toList();
    }

    /** Returns a copy without the settings that are not applied by {@code rollcall namespace apply --watch}. */
    public NamespaceDocument onlyWatched() {
        return new NamespaceDocument(
                name,
                kind,
                settings.only(NamespaceKey::isWatched),
                Sets.filter(resets, NamespaceKey::isWatched),
                trust);
    }

    /** Returns whether the document describes an external CA, and no setting. */
    public boolean hasOnlyTrust() {
        return trust != null && settings.keys().isEmpty() && resets.isEmpty();
    }

    /** Returns a copy that also resets the given keys. */
    public NamespaceDocument resetting(Set<NamespaceKey<?>> keys) {
        return new NamespaceDocument(name, kind, settings, Sets.union(resets, keys), trust);
    }

    /** Returns {@code current} with this document's settings and resets applied. Omitted keys keep their values. */
    public NamespaceSettings appliedTo(NamespaceSettings current) {
        return current.only(key -> !resets.contains(key)).withAll(settings);
    }
}
