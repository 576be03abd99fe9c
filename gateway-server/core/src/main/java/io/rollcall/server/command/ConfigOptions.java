package io.rollcall.server.command;

import io.rollcall.server.config.ConfigException;
import io.rollcall.server.config.ConfigSource;
import io.rollcall.server.config.GatewayConfig;
import io.rollcall.server.config.Setting;
import io.rollcall.server.config.SettingGroup;
import io.rollcall.server.ops.system.UserPath;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.ArgGroupSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** A picocli mixin that accepts {@code --config FILE} and one option for each {@link Setting}. */
final class ConfigOptions {
    private final boolean listsAllSettings;
    private final Map<String, OptionSpec> settings = new TreeMap<>();

    @Option(
            names = "--config",
            paramLabel = "FILE",
            description = "Path to the gateway's YAML configuration file. Every setting in the file is also an option,"
                    + " such as --data-dir, which overrides the file.")
    private @Nullable Path file;

    /** Accepts all settings, but lists only {@code --config} and {@code --data-dir} in the help. */
    ConfigOptions() {
        this(false);
    }

    private ConfigOptions(boolean listsAllSettings) {
        this.listsAllSettings = listsAllSettings;
    }

    static ConfigOptions listingAllSettings() {
        return new ConfigOptions(true);
    }

    /** Called by picocli when it adds this mixin to a command. */
    @Spec(Spec.Target.MIXEE)
    void addSettingsTo(CommandSpec command) {
        if (!listsAllSettings) {
            for (Setting<?> setting : Setting.all()) {
                command.addOption(option(setting));
            }
            return;
        }
        for (SettingGroup group : SettingGroup.values()) {
            ArgGroupSpec.Builder section =
                    ArgGroupSpec.builder().heading("%n" + group.title() + ":%n").validate(false);
            for (Setting<?> setting : group.settings()) {
                section.addArg(option(setting));
            }
            command.addArgGroup(section.build());
        }
    }

    ConfigSource source() {
        Map<String, String> options = new TreeMap<>();
        for (Map.Entry<String, OptionSpec> setting : settings.entrySet()) {
            String value = setting.getValue().getValue();
            if (value != null) {
                options.put(setting.getKey(), value);
            }
        }
        return new ConfigSource(file, options);
    }

    /** @throws ConfigException if the configuration is invalid; the message lists all errors */
    GatewayConfig read() {
        return source().read();
    }

    /** Returns whether the arguments specify neither a file nor a setting. */
    boolean isEmpty() {
        return file == null && source().options().isEmpty();
    }

    /** Returns whether the arguments specify at most a data directory, which is not a complete configuration. */
    boolean isDataDirOnly() {
        return file == null
                && Set.of(Setting.DATA_DIR.name())
                        .containsAll(source().options().keySet());
    }

    /** Returns the data directory. Unlike {@link #read}, this method accepts {@code --data-dir} on its own. */
    Path dataDir() {
        if (!isDataDirOnly()) {
            return read().get(Setting.DATA_DIR);
        }
        String text = source().options()
                .getOrDefault(Setting.DATA_DIR.name(), Objects.requireNonNull(Setting.DATA_DIR.defaultValue()));
        try {
            return UserPath.of(text);
        } catch (IllegalArgumentException e) {
            throw new ConfigException(List.of("data-dir: '" + text + "' (" + e.getMessage() + ")"));
        }
    }

    private OptionSpec option(Setting<?> setting) {
        String defaultValue = setting.defaultValue();
        String defaultHint =
                defaultValue == null ? " Required." : defaultValue.isEmpty() ? "" : " Default: " + defaultValue + ".";
        OptionSpec option = OptionSpec.builder("--" + setting.name())
                .type(String.class)
                .paramLabel(setting.valueLabel())
                .arity(setting.isFlag() ? "0..1" : "1")
                .fallbackValue(setting.isFlag() ? "true" : "")
                .description(setting.help() + defaultHint)
                .hidden(!listsAllSettings && !setting.equals(Setting.DATA_DIR))
                .build();
        settings.put(setting.name(), option);
        return option;
    }
}
