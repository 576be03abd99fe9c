package io.rollcall.server.base.config;

import io.rollcall.server.base.system.FileFailure;
import io.rollcall.server.base.system.SmallFile;
import io.rollcall.yaml.YamlException;
import io.rollcall.yaml.YamlReader;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** A parsed YAML configuration file, and the base directory for relative paths in the file. */
record ConfigFile(ObjectNode root, Path directory) {
    /**
     * Returns an empty configuration, for use when the gateway is started without a configuration file. Relative paths
     * are resolved against the working directory.
     */
    static ConfigFile none() {
        return new ConfigFile(JsonNodeFactory.instance.objectNode(), Path.of("").toAbsolutePath());
    }

    /** @throws ConfigException if the file cannot be read or is not a YAML mapping */
    static ConfigFile read(Path file) {
        try {
            ObjectNode root = YamlReader.read(SmallFile.bytes(file, YamlReader.LIMIT));
            if (root.isEmpty()) {
                throw problem(file, "expected a YAML mapping with lines of the form 'key: value'");
            }
            return new ConfigFile(root, file.toAbsolutePath().normalize().resolveSibling(""));
        } catch (YamlException e) {
            throw problem(file, String.valueOf(e.getMessage()));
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
