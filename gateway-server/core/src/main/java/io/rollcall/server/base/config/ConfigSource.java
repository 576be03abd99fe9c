package io.rollcall.server.base.config;

import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The source of the configuration, kept so that the configuration can be reloaded. The file may change at runtime. The
 * command-line options are fixed and take precedence.
 *
 * @param file the configuration file, or null if there is none
 * @param options the command-line options, keyed by setting name
 * @param isGenerated whether {@code serve --dev} has generated the file. Its namespaces then get the short timeouts of a
 *     managed namespace, and are ignored if the store is etcd.
 */
public record ConfigSource(@Nullable Path file, Map<String, String> options, boolean isGenerated) {
    public ConfigSource {
        options = Map.copyOf(options);
    }

    /** Describes a configuration that the user maintains. */
    public ConfigSource(@Nullable Path file, Map<String, String> options) {
        this(file, options, false);
    }

    /** @throws ConfigException if the configuration is invalid; the message lists all errors */
    public GatewayConfig read() {
        return ConfigReader.read(this);
    }

    /** Returns the unvalidated value of {@code log-format}, which applies even if other settings are invalid. */
    public Optional<String> logFormat() {
        String name = Setting.LOG_FORMAT.name();
        try {
            return Optional.ofNullable(options.get(name))
                    .or(() -> Optional.ofNullable(file)
                            .map(path -> ConfigFile.read(path).root().path(name).stringValue(null)));
        } catch (ConfigException unreadable) {
            return Optional.empty(); // read() reports this error.
        }
    }
}
