package io.rollcall.server.config;

import java.nio.file.Path;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The source of the configuration, kept so that the configuration can be reloaded. The file may change at runtime. The
 * command-line options are fixed and take precedence.
 *
 * @param file the configuration file, or null if there is none
 * @param options the command-line options, keyed by setting name
 */
public record ConfigSource(@Nullable Path file, Map<String, String> options) {
    public ConfigSource {
        options = Map.copyOf(options);
    }

    /** @throws ConfigException if the configuration is invalid; the message lists all errors */
    public GatewayConfig read() {
        return ConfigReader.read(file, options);
    }
}
