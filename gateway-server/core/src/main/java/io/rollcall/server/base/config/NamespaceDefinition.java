package io.rollcall.server.base.config;

import com.fasterxml.jackson.databind.JsonNode;
import io.rollcall.server.base.system.InputFile;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** One section of {@code namespaces:}, with the files that it names. */
public record NamespaceDefinition(ExternalTrust trust, NamespaceSettings settings) {
    /** The section becomes part of a record, which must fit into one etcd request. */
    private static final int MAX_SECTION_LENGTH = 16 * 1024;

    /**
     * Parses a section that an administrator has sent. Never reads a file of this gateway.
     *
     * @param files the content of each file, by its path as the section writes it
     * @throws ConfigException if the section is invalid or names a file that was not sent
     */
    public static NamespaceDefinition parse(String name, JsonNode section, Map<String, byte[]> files) {
        ConfigErrors problems = new ConfigErrors();
        if (section.toString().length() > MAX_SECTION_LENGTH) {
            throw new ConfigException(List.of("the definition has more than " + MAX_SECTION_LENGTH + " characters"));
        }
        NamespaceReader reader = new NamespaceReader(name, section, Path.of(""), problems);
        NamespaceSettings settings = reader.settings();
        Optional<NamespaceConfig> config = reader.trust();
        problems.throwIfAny();
        return new NamespaceDefinition(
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
