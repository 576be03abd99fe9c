package io.rollcall.server.config;

import io.rollcall.server.ops.system.UserPath;
import io.rollcall.server.ops.system.Version;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgGroupSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.TypeConversionException;
import picocli.CommandLine.UnmatchedArgumentException;

/** Parses the command line, which accepts {@code --config FILE} and one option for each {@link Setting}. */
public final class Arguments {
    private static final String CONFIG = "--config";
    private static final int HELP_WIDTH = 100;
    private static final int OPTION_COLUMN_WIDTH = 36;

    private Arguments() {}

    /**
     * @return the source of the configuration, or empty if help or the version was requested and has been printed
     * @throws ConfigException if the command line is invalid
     */
    public static Optional<ConfigSource> parse(String[] arguments) {
        CommandLine commandLine =
                new CommandLine(spec()).setExpandAtFiles(false).setOverwrittenOptionsAllowed(true);
        try {
            ParseResult parsed = commandLine.parseArgs(arguments);
            if (CommandLine.printHelpIfRequested(parsed)) {
                return Optional.empty();
            }
            Map<String, String> options = new TreeMap<>();
            for (Setting<?> setting : Setting.all()) {
                String value = parsed.matchedOptionValue("--" + setting.name(), null);
                if (value != null) {
                    options.put(setting.name(), value);
                }
            }
            Path file = parsed.matchedOptionValue(CONFIG, null);
            return Optional.of(new ConfigSource(file, options));
        } catch (UnmatchedArgumentException e) {
            throw new ConfigException(describeUnknown(e.getUnmatched()));
        } catch (ParameterException e) {
            throw new ConfigException(List.of(e.getMessage()));
        }
    }

    private static List<String> describeUnknown(List<String> arguments) {
        List<String> problems = new ArrayList<>();
        boolean mayBeValue = false;
        for (String argument : arguments) {
            if (argument.startsWith("-")) {
                String option = argument.split("=", 2)[0];
                problems.add(option + ": unknown option" + NearestName.hint(option, optionNames()));
            } else if (!mayBeValue) {
                problems.add(argument + ": unexpected argument; options start with two dashes");
            }
            // The argument after an unknown option is probably that option's value, so do not report the argument as a
            // separate error.
            mayBeValue = argument.startsWith("-") && !argument.contains("=");
        }
        return problems;
    }

    private static CommandSpec spec() {
        CommandSpec spec = CommandSpec.create()
                .name("gateway")
                .version(Version.current())
                .addOption(OptionSpec.builder(CONFIG)
                        .type(Path.class)
                        .converters(Arguments::path)
                        .paramLabel("PATH")
                        .description(
                                "Path to a YAML configuration file. Its keys are the option names without the leading"
                                        + " dashes. Command-line options override the file.")
                        .build())
                .mixinStandardHelpOptions(true);
        spec.usageMessage()
                .customSynopsis("gateway [--config=PATH] [OPTIONS]")
                .description(
                        "Rollcall: a secure multi-tenant gateway for node discovery.",
                        "Write a DURATION like 500ms, 30s, 5m, 1h or 30d, and a SIZE like 64KiB or 2GiB.",
                        "")
                .sortOptions(false)
                .width(HELP_WIDTH)
                .longOptionsMaxWidth(OPTION_COLUMN_WIDTH);
        for (SettingGroup group : SettingGroup.values()) {
            ArgGroupSpec.Builder section =
                    ArgGroupSpec.builder().heading("%n" + group.title() + ":%n").validate(false);
            group.settings().forEach(setting -> section.addArg(option(setting)));
            spec.addArgGroup(section.build());
        }
        return spec;
    }

    private static Path path(String text) {
        try {
            return UserPath.of(text);
        } catch (IllegalArgumentException e) {
            throw new TypeConversionException("'" + text + "' (" + e.getMessage() + ")");
        }
    }

    private static OptionSpec option(Setting<?> setting) {
        String defaultValue = setting.defaultValue();
        String defaultHint =
                defaultValue == null ? " Required." : defaultValue.isEmpty() ? "" : " Default: " + defaultValue + ".";
        return OptionSpec.builder("--" + setting.name())
                .type(String.class)
                .paramLabel(setting.valueLabel())
                .arity(setting.isFlag() ? "0..1" : "1")
                .fallbackValue(setting.isFlag() ? "true" : "")
                .description(setting.help() + defaultHint)
                .build();
    }

    private static List<String> optionNames() {
        return Setting.all().stream().map(setting -> "--" + setting.name()).toList();
    }
}
