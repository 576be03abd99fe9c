package io.rollcall.server.app.command;

import io.rollcall.file.FileErrors;
import io.rollcall.process.Terminal;
import io.rollcall.server.access.transport.NettyDiagnostics;
import io.rollcall.server.access.transport.TlsDefaults;
import io.rollcall.server.app.Gateway;
import io.rollcall.server.base.logging.LogFormat;
import io.rollcall.server.base.system.UserPath;
import io.rollcall.server.base.threads.OutOfMemory;
import io.rollcall.server.base.threads.Program;
import io.rollcall.server.store.audit.AuditSource;
import io.rollcall.text.InputText;
import io.rollcall.text.Printable;
import java.io.PrintWriter;
import java.nio.charset.Charset;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Help;
import picocli.CommandLine.Help.Ansi;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.TypeConversionException;

/** The entry point of {@code rollcall-gateway}. */
@Command(
        name = Main.NAME,
        synopsisSubcommandLabel = "COMMAND",
        mixinStandardHelpOptions = true,
        versionProvider = VersionCommand.class,
        descriptionHeading = "%n",
        description = {
            "Runs and maintains a Rollcall gateway.",
            "",
            "Rollcall is a multi-tenant gateway for node discovery. Run 'rollcall-gateway help COMMAND' for a"
                    + " command's options. To query a running gateway, use the client, 'rollcall'."
        },
        optionListHeading = "%nOptions:%n",
        commandListHeading = "%nCommands:%n",
        exitCodeListHeading = "%nExit codes:%n",
        exitCodeList = {
            "0:success",
            "1:the command failed",
            "2:the arguments or the configuration are invalid",
            "74:standard output cannot be written"
        },
        footerHeading = "%nExamples:%n",
        footer = {
            "  rollcall-gateway serve --dev",
            "  rollcall-gateway init --dns-name gateway.example.org",
            "  rollcall-gateway serve"
        })
public final class Main {
    static final String NAME = "rollcall-gateway";
    private static final String SERVE = "serve";
    private static final int HELP_WIDTH = 100;
    private static final int OPTION_COLUMN_WIDTH = 36;

    /** The subcommands by name, in the order in which {@code --help} lists them. */
    private static final Map<String, Class<?>> COMMANDS = new LinkedHashMap<>();

    static {
        COMMANDS.put("init", InitCommand.class);
        COMMANDS.put(SERVE, ServeCommand.class);
        COMMANDS.put("check-config", CheckConfigCommand.class);
        COMMANDS.put("backup", BackupCommand.class);
        COMMANDS.put("restore", RestoreCommand.class);
        COMMANDS.put("adopt-restore", AdoptRestoreCommand.class);
        COMMANDS.put("audit", AuditCommand.class);
        COMMANDS.put("reset-admin-password", ResetAdminPasswordCommand.class);
        COMMANDS.put("reset-admin-token", ResetAdminTokenCommand.class);
        COMMANDS.put("help", HelpCommand.class);
        COMMANDS.put("completion", CompletionCommand.class);
        COMMANDS.put("version", VersionCommand.class);
    }

    /**
     * Computes the default configuration and data directories on demand. The computation fails if the name of the home
     * directory is unusable, and that must not break the commands that need neither directory.
     */
    private final Supplier<Optional<DefaultPaths>> defaultPaths;

    private Main(Supplier<Optional<DefaultPaths>> defaultPaths) {
        this.defaultPaths = defaultPaths;
    }

    /**
     * Returns the default configuration and data directories that the given subcommand should use. Returns empty if the
     * program runs without default directories, as it does in tests.
     */
    static Optional<DefaultPaths> defaultPaths(CommandSpec command) {
        return command.root().userObject() instanceof Main main ? main.defaultPaths.get() : Optional.empty();
    }

    /** Runs the command and exits the JVM. */
    public static void main(String... arguments) {
        FileErrors.warmUp();
        launch(Gateway::start, arguments);
    }

    /** Runs the command and exits the JVM. If the command is {@code serve}, {@code starter} starts the gateway. */
    static void launch(ServeCommand.Starter starter, String... arguments) {
        // Wrap System.out directly, so that checkError() on the writer reveals a failed write to that stream. picocli's
        // default writer would hide the failure.
        PrintWriter out = new PrintWriter(System.out, true, Charset.defaultCharset());
        PrintWriter err = new PrintWriter(System.err, true, Charset.defaultCharset());
        int exitCode =
                Arrays.asList(arguments).indexOf("verify") == 1 ? AuditVerifyCommand.NOT_CHECKED : ExitCode.FAILED;
        try {
            // Prepare "serve" before anything else, because that installs the SIGHUP handler. A SIGHUP that arrives
            // before the handler is installed terminates the process.
            Collection<?> commands = arguments.length > 0 && arguments[0].equals(SERVE)
                    ? List.of(ServeCommand.prepare(starter))
                    : commandsFor(arguments);
            LogFormat.includeJavaLogging();
            configureJvm();
            exitCode = execute(
                    commandLine(commands, () -> Optional.of(DefaultPaths.ofThisProcess()))
                            .setColorScheme(Help.defaultColorScheme(Terminal.allowsColor() ? Ansi.ON : Ansi.OFF))
                            .setOut(out)
                            .setErr(err),
                    arguments);
        } catch (RuntimeException | Error e) {
            OutOfMemory.exitIfOutOfMemory(e);
            err.println(Printable.lines(NAME + ": " + Program.describe(e)));
        } finally {
            // Exit explicitly, because any remaining thread would keep the process running with its file locks.
            System.exit(exitCode);
        }
    }

    /**
     * Runs a command other than {@code serve} without exiting the JVM. The command reads no default configuration
     * file, so a test cannot touch a gateway that is installed on its machine.
     *
     * @return the exit code, as listed by the command's {@code --help}
     */
    public static int run(PrintWriter out, PrintWriter err, String... arguments) {
        return run(Optional.empty(), out, err, arguments);
    }

    static int run(Optional<DefaultPaths> defaults, PrintWriter out, PrintWriter err, String... arguments) {
        return execute(
                commandLine(commandsFor(arguments), () -> defaults).setOut(out).setErr(err), arguments);
    }

    /** Returns the parser with all subcommands, from which completion scripts and man pages are generated. */
    public static CommandLine commandLine() {
        return commandLine(COMMANDS.values(), Optional::empty);
    }

    static Set<String> commandNames() {
        return COMMANDS.keySet();
    }

    /** Applies process-wide settings. Must be called before any Netty or TLS class is loaded. */
    static void configureJvm() {
        // Use the root locale, because some libraries convert case with the default locale. In a Turkish locale, for
        // example, Conscrypt 2.5.2 fails to recognize "linux".
        Locale.setDefault(Locale.ROOT);
        TlsDefaults.apply();
        NettyDiagnostics.disable();
    }

    /**
     * Returns the subcommands to register with picocli. If the arguments name a subcommand, only that one is returned,
     * because building the parsers for all of them slows down the start.
     */
    private static Collection<Class<?>> commandsFor(String... arguments) {
        Class<?> named = arguments.length == 0 ? null : COMMANDS.get(arguments[0]);
        return named == null || named == HelpCommand.class ? COMMANDS.values() : List.of(named);
    }

    private static CommandLine commandLine(Collection<?> commands, Supplier<Optional<DefaultPaths>> defaultPaths) {
        CommandLine line = new CommandLine(new Main(defaultPaths));
        for (Object command : commands) {
            line.addSubcommand(command);
        }
        // By default, picocli would replace an argument such as "@ops" with the content of the file "ops".
        return line.setExpandAtFiles(false)
                .setOverwrittenOptionsAllowed(true)
                .setColorScheme(Help.defaultColorScheme(Ansi.OFF))
                .setUsageHelpWidth(HELP_WIDTH)
                .setUsageHelpLongOptionsMaxWidth(OPTION_COLUMN_WIDTH)
                .setParameterExceptionHandler(new UsageErrorHandler())
                .registerConverter(Path.class, new Converter<>(UserPath::of))
                .registerConverter(AuditSource.class, new Converter<>(AuditSource::of));
    }

    private static int execute(CommandLine line, String... arguments) {
        try {
            InputText.requireDecoded(arguments);
        } catch (IllegalArgumentException e) {
            line.getErr().println(NAME + ": " + e.getMessage());
            return ExitCode.USAGE;
        }
        int exitCode = line.execute(arguments);
        if (line.getOut().checkError() && exitCode == ExitCode.OK) {
            line.getErr().println("The operation succeeded, but its result cannot be written to standard output");
            return ExitCode.WRITE_FAILED;
        }
        return exitCode;
    }

    /**
     * Converts a command-line argument. If the argument is invalid, the error message omits the exception's class name,
     * which picocli would otherwise print.
     */
    private record Converter<T>(Function<String, T> parser) implements ITypeConverter<T> {
        @Override
        public T convert(String text) {
            try {
                return parser.apply(text);
            } catch (IllegalArgumentException e) {
                throw new TypeConversionException("'" + text + "' (" + e.getMessage() + ")");
            }
        }
    }
}
