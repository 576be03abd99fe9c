package io.rollcall.server.base.config;

import com.fasterxml.jackson.core.JacksonException;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import io.rollcall.server.base.system.FileFailure;
import io.rollcall.server.base.system.SmallFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;

/** A parsed YAML configuration file, and the base directory for relative paths in the file. */
record ConfigFile(ObjectNode root, Path directory) {
    private static final YAMLMapper YAML = YAMLMapper.builder()
            .enable(JsonParser.Feature.STRICT_DUPLICATE_DETECTION)
            .build();

    /**
     * Returns an empty configuration, for use when the gateway is started without a configuration file. Relative paths
     * are resolved against the working directory.
     */
    static ConfigFile none() {
        return new ConfigFile(YAML.createObjectNode(), Path.of("").toAbsolutePath());
    }

    /** @throws ConfigException if the file cannot be read or is not a YAML mapping */
    static ConfigFile read(Path file) {
        try {
            JsonNode tree = YAML.readTree(new String(SmallFile.bytes(file), StandardCharsets.UTF_8));
            if (tree instanceof ObjectNode root) {
                return new ConfigFile(root, file.toAbsolutePath().normalize().resolveSibling(""));
            }
            throw problem(file, "expected a YAML mapping with lines of the form 'key: value'");
        } catch (JacksonException e) {
            throw problem(
                    file,
                    "line " + e.getLocation().getLineNr() + ", column "
                            + e.getLocation().getColumnNr() + ": invalid YAML or duplicate key");
        } catch (IOException e) {
            String remedy = "check that the file exists and is readable"
                    + (e instanceof NoSuchFileException
                            ? ", or create a configuration with 'rollcall-gateway init'"
                            : "");
            throw new ConfigException(List.of(file + ": " + FileFailure.describe("cannot be read", e, remedy)), e);
        }
    }

    private static ConfigException problem(Path file, String description) {
        return new ConfigException(List.of(file + ": " + description));
    }
}
