package io.rollcall.server.base.config;

import com.fasterxml.jackson.databind.JsonNode;
import io.rollcall.server.base.system.Problems;
import io.rollcall.server.base.system.UserPath;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/**
 * Reads the keys of one section of the configuration file. Tracks which keys are read, so that all others can be
 * reported as unknown.
 */
final class ConfigSection {
    private final JsonNode tree;
    private final String keyPrefix;
    private final Path directory;
    private final Problems problems;
    private final List<String> knownKeys = new ArrayList<>();

    /**
     * @param keyPrefix the prefix of this section's keys in error messages, such as {@code namespaces.alpha.}
     * @param directory the directory against which relative paths are resolved
     */
    ConfigSection(JsonNode tree, String keyPrefix, Path directory, Problems problems) {
        this.tree = tree;
        this.keyPrefix = keyPrefix;
        this.directory = directory;
        this.problems = problems;
    }

    /** Returns the value of a key, or a Jackson missing node if the key is absent. */
    JsonNode get(String key) {
        knownKeys.add(key);
        return tree.path(key);
    }

    boolean has(String key) {
        knownKeys.add(key);
        return tree.has(key);
    }

    /** Returns a nested section, which is empty if the key is absent. */
    ConfigSection section(String key) {
        return new ConfigSection(get(key), keyPrefix + key + ".", directory, problems);
    }

    /**
     * Parses the value of an optional key. Returns empty if the key is absent. If the parser throws an
     * {@link IllegalArgumentException}, reports it as a configuration error and returns empty.
     */
    <T> Optional<T> parsed(String key, Function<String, T> parser) {
        try {
            return has(key) ? Optional.of(parser.apply(get(key).asText())) : Optional.empty();
        } catch (IllegalArgumentException e) {
            reportError(key, get(key).asText(), String.valueOf(e.getMessage()));
            return Optional.empty();
        }
    }

    /** Returns a required value. If the value is missing, reports an error and returns empty. */
    Optional<String> required(String key) {
        String value = get(key).asText("");
        if (value.isBlank()) {
            reportError(key, "missing");
            return Optional.empty();
        }
        return Optional.of(value);
    }

    /**
     * Returns the value of a required key as a file path. If the key is missing or the path is invalid, reports an
     * error and returns empty.
     */
    Optional<Path> file(String key) {
        return required(key).flatMap(text -> file(key, text));
    }

    /**
     * Returns the value of an optional key as a file path, or empty if the key is absent. Reports an error if the value
     * is blank or invalid.
     */
    Optional<Path> optionalFile(String key) {
        Optional<String> configured = Optional.of(get(key).asText("")).filter(value -> !value.isBlank());
        if (has(key) && configured.isEmpty()) {
            reportError(key, "expected a file path; omit the key if there is no file");
        }
        return configured.flatMap(text -> file(key, text));
    }

    /** Resolves the value of a key as a path. If the path is invalid, reports an error and returns empty. */
    Optional<Path> file(String key, String text) {
        try {
            return Optional.of(UserPath.in(directory, text));
        } catch (IllegalArgumentException e) {
            reportError(key, text, String.valueOf(e.getMessage()));
            return Optional.empty();
        }
    }

    void reportError(String key, String message) {
        problems.add(keyPrefix + key + ": " + message);
    }

    void reportError(String key, String value, String expected) {
        reportError(key, "'" + value + "' (" + expected + ")");
    }

    /** Returns the keys that have been looked up so far, whether or not they are present in the file. */
    Set<String> knownKeys() {
        return Set.copyOf(knownKeys);
    }

    /** Reports all unread keys as unknown. Call this method after reading the known keys. */
    void rejectUnknownKeys() {
        rejectUnknownKeys(tree, keyPrefix, knownKeys, problems);
    }

    static void rejectUnknownKeys(JsonNode tree, String keyPrefix, List<String> known, Problems problems) {
        for (Map.Entry<String, JsonNode> entry : tree.properties()) {
            if (!known.contains(entry.getKey())) {
                problems.add(keyPrefix + entry.getKey() + ": unknown key" + NearestName.hint(entry.getKey(), known));
            }
        }
    }
}
