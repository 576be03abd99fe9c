package io.rollcall.server.app.command;

import io.rollcall.file.RootGuard;
import io.rollcall.server.base.config.ConfigException;
import io.rollcall.server.base.config.ConfigSource;
import io.rollcall.server.base.config.GatewayConfig;
import io.rollcall.server.base.config.Setting;
import io.rollcall.server.base.config.SettingGroup;
import io.rollcall.server.base.system.UserPath;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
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

    private CommandSpec command = CommandSpec.create();

    @Option(
            names = "--config",
            paramLabel = "FILE",
            description =
                    "Path to the gateway's YAML configuration file. The settings in the file are also options,"
                            + " such as --data-dir, which override the file. Default: gateway.yaml in ~/.config/rollcall (except for root) or in /etc/rollcall.")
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
        this.command = command;
        if (!listsAllSettings) {
            options(Setting.all()).forEach(command::addOption);
            return;
        }
        for (SettingGroup group : SettingGroup.values()) {
            ArgGroupSpec.Builder section =
                    ArgGroupSpec.builder().heading("%n" + group.title() + ":%n").validate(false);
            options(group.settings()).forEach(section::addArg);
            command.addArgGroup(section.build());
        }
    }

    /**
     * Returns the sources of the configuration: the settings on the command line, and the configuration file. If
     * neither {@code --config} nor {@code --trust-domain} is given, the default configuration file is used, if it
     * exists.
     */
    ConfigSource source() {
        Map<String, String> options = values();
        // A configuration file would contain the trust domain. A user who passes --trust-domain therefore intends to
        // configure everything with options, so do not look for the default file.
        boolean usesDefault = file == null && !options.containsKey(Setting.TRUST_DOMAIN.name());
        return new ConfigSource(usesDefault ? defaultFile().orElse(null) : file, options);
    }

    private Optional<Path> defaultFile() {
        return Main.defaultPaths(command).flatMap(DefaultPaths::configFile);
    }

    boolean hasFile() {
        return file != null;
    }

    /** Returns the settings on the command line, by name. */
    Map<String, String> values() {
        Map<String, String> options = new TreeMap<>();
        for (Map.Entry<String, OptionSpec> setting : settings.entrySet()) {
            String value = setting.getValue().getValue();
            if (value != null) {
                options.put(setting.getKey(), value);
            }
        }
        return options;
    }

    /** @throws ConfigException if the configuration is invalid; the message lists all errors */
    GatewayConfig read() {
        ConfigSource source = source();
        // If the command runs as root, refuse a configuration file that another user controls. The configuration names
        // the files that the command reads and writes, so that user could direct root to any file.
        Optional.ofNullable(source.file()).ifPresent(RootGuard::check);
        if (file == null && source.file() != null) {
            command.commandLine().getErr().println("Using the configuration in " + source.file());
        }
        return read(source);
    }

    /** Like {@link ConfigSource#read}, but also explains how to get a configuration file if there is none. */
    static GatewayConfig read(ConfigSource source) {
        try {
            return source.read();
        } catch (ConfigException e) {
            if (source.file() != null) {
                throw e;
            }
            String hint =
                    "no configuration file was found; name one with --config, or create one with 'rollcall-gateway init'."
                            + " To try Rollcall without one, run 'rollcall-gateway serve --dev'";
            throw new ConfigException(
                    source.options().isEmpty() ? List.of(hint) : List.of(String.valueOf(e.getMessage()), hint), e);
        }
    }

    /**
     * Returns whether there is no configuration at all: no setting on the command line, no {@code --config}, and no
     * default configuration file.
     */
    boolean isEmpty() {
        return values().isEmpty() && source().file() == null;
    }

    /** Returns whether the arguments specify at most a data directory, which is not a complete configuration. */
    boolean isDataDirOnly() {
        return isEmpty() || (file == null && values().keySet().equals(Set.of(Setting.DATA_DIR.name())));
    }

    /** Returns the data directory. Unlike {@link #read}, this method accepts {@code --data-dir} on its own. */
    Path dataDir() {
        if (!isDataDirOnly()) {
            return read().get(Setting.DATA_DIR);
        }
        String text =
                values().getOrDefault(Setting.DATA_DIR.name(), Objects.requireNonNull(Setting.DATA_DIR.defaultValue()));
        try {
            return UserPath.of(text);
        } catch (IllegalArgumentException e) {
            throw new ConfigException(List.of("data-dir: '" + text + "' (" + e.getMessage() + ")"));
        }
    }

    private List<OptionSpec> options(List<Setting<?>> group) {
        return group.stream().filter(Setting::hasOption).map(this::option).toList();
    }

    private OptionSpec option(Setting<?> setting) {
        String defaultValue = setting.defaultValue();
        String defaultHint =
                defaultValue == null ? " Required." : defaultValue.isEmpty() ? "" : " Default: " + defaultValue + ".";
        OptionSpec option = OptionSpec.builder("--" + setting.name())
                .type(String.class)
                .paramLabel(label(setting))
                .completionCandidates(setting.choices().isEmpty() ? null : setting.choices())
                .arity(setting.isFlag() ? "0..1" : "1")
                .fallbackValue(setting.isFlag() ? "true" : "")
                .description(setting.help() + defaultHint)
                .hidden(!listsAllSettings && !setting.equals(Setting.DATA_DIR))
                .build();
        settings.put(setting.name(), option);
        return option;
    }

    /**
     * Returns the placeholder for an option's value. picocli's completion script stores an option's choices under that
     * placeholder, so options with different choices need different ones, such as LEVEL for {@code --log-level}.
     */
    private static String label(Setting<?> setting) {
        return setting.choices().isEmpty() || setting.isFlag()
                ? setting.valueLabel()
                : setting.name().replaceFirst(".*-", "").toUpperCase(Locale.ROOT);
    }
}
