package io.rollcall.server.base.config;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;

/** Provides settings for tests that have no configuration file. */
public final class TestSettings {
    /** The default values of all settings. Required settings have no default and are absent. */
    public static final Settings DEFAULTS = defaults();

    /** The timing of the sessions that the test fixtures register. */
    public static final LeaseTiming TIMING = new LeaseTiming(10_000, 60_000);

    private TestSettings() {}

    private static Settings defaults() {
        Map<Setting<?>, Object> values = new HashMap<>();
        for (Setting<?> setting : Setting.all()) {
            String text = setting.defaultValue();
            if (text != null) {
                values.put(setting, setting.parse(text, Path.of("").toAbsolutePath()));
            }
        }
        return new Settings(values);
    }

    /** Writes a copy of a development configuration that imports no namespace, as etcd requires. */
    public static Path withoutNamespaces(Path file) {
        try {
            String text = Files.readString(file).replaceAll("(?s)\nnamespaces:.*", "\nnamespaces: {}\n");
            return Files.writeString(file.resolveSibling("no-namespaces.yaml"), text);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
