package io.rollcall.cli;

import io.rollcall.cli.account.ApiTokenCommand;
import io.rollcall.cli.cluster.ClusterCommand;
import io.rollcall.cli.doctor.DoctorCommand;
import io.rollcall.cli.jointoken.JoinTokenCommand;
import io.rollcall.cli.namespace.NamespaceCommand;
import io.rollcall.cli.node.NodeCommand;
import io.rollcall.cli.option.DurationConverter;
import io.rollcall.cli.option.OptionOrder;
import io.rollcall.cli.option.PathConverter;
import io.rollcall.cli.output.ExitCode;
import io.rollcall.cli.run.EnrollCommand;
import io.rollcall.cli.run.RegisterCommand;
import io.rollcall.cli.run.RunCommand;
import io.rollcall.cli.run.VolumeCommand;
import io.rollcall.cli.status.StatusCommand;
import io.rollcall.cli.team.TeamCommand;
import io.rollcall.cli.xds.XdsCommand;
import io.rollcall.file.FileErrors;
import io.rollcall.process.Build;
import io.rollcall.process.Terminal;
import io.rollcall.text.InputText;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Help;
import picocli.CommandLine.Help.Ansi;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.UsageMessageSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/** The entry point of {@code rollcall}, the command-line client for nodes, operators and readers. */
@Command(
        name = "rollcall",
        synopsisSubcommandLabel = "COMMAND",
        mixinStandardHelpOptions = true,
        description = "Command-line client for a Rollcall gateway.",
        exitCodeListHeading = "%nExit codes:%n",
        exitCodeList = {
            "0:success",
            "1:the gateway refused the call, or 'run' refused to continue",
            "2:invalid arguments, or a change was not confirmed",
            "3:no gateway is reachable",
            "4:the credentials are invalid or were refused",
            "5:the node, namespace, team or token was not found, or there is no leader",
            "6:doctor found a problem, or a checked cluster is not healthy",
            "7:the server that 'run' started has failed",
            "70:internal error",
            "74:standard output or a file cannot be written"
        },
        footerHeading = "%nEnvironment:%n",
        footer = {
            "  ROLLCALL_TARGET, ROLLCALL_CREDENTIALS, ROLLCALL_SERVER_NAME   defaults for --target, --credentials and"
                    + " --server-name",
            "  ROLLCALL_ADMIN   default for --admin",
            "  ROLLCALL_JOIN_TOKEN   the join token of 'run' and 'register', and the default for that of 'enroll'",
            "  https_proxy, no_proxy   the HTTP proxy for all connections, and the hosts that bypass it;"
                    + " also in uppercase",
            "  NO_COLOR   turns off color, which is used only on a terminal",
        })
public final class Main {
    // These are S_IFMT and S_IFIFO of POSIX's sys/stat.h.
    private static final int FILE_TYPE_MASK = 0xF000;
    private static final int FILE_TYPE_PIPE = 0x1000;

    /**
     * The subcommands by name, in the order in which {@code --help} lists them. The map holds classes instead of
     * constructor references, because the JVM would have to link each reference at startup, which is slow.
     */
    private static final Map<String, Class<?>> COMMANDS = new LinkedHashMap<>();

    static {
        COMMANDS.put("enroll", EnrollCommand.class);
        COMMANDS.put("run", RunCommand.class);
        COMMANDS.put("volume", VolumeCommand.class);
        COMMANDS.put("register", RegisterCommand.class);
        COMMANDS.put("doctor", DoctorCommand.class);
        COMMANDS.put("status", StatusCommand.class);
        COMMANDS.put("node", NodeCommand.class);
        COMMANDS.put("cluster", ClusterCommand.class);
        COMMANDS.put("xds", XdsCommand.class);
        COMMANDS.put("namespace", NamespaceCommand.class);
        COMMANDS.put("team", TeamCommand.class);
        COMMANDS.put("join-token", JoinTokenCommand.class);
        COMMANDS.put("api-token", ApiTokenCommand.class);
        COMMANDS.put("help", HelpCommand.class);
        COMMANDS.put("completion", CompletionCommand.class);
        COMMANDS.put("version", VersionCommand.class);
    }

    private Main() {}

    /** Runs the command and exits the JVM. */
    public static void main(String... args) {
        // Start processes with fork instead of the JRE's helper program jspawnhelper. After an update of the JRE, the
        // new helper rejects a running JVM, so a supervisor could no longer run its health checks. This must come
        // first, because Java 25 reads the property at the first call of System.getenv.
        System.getProperties().putIfAbsent("jdk.lang.Process.launchMechanism", "FORK");
        FileErrors.warmUp();
        // Discard the client library's log, because the commands print their own messages. Without the second property,
        // SLF4J 2.0 would announce the provider.
        System.getProperties().putIfAbsent("slf4j.provider", "org.slf4j.helpers.NOP_FallbackServiceProvider");
        System.getProperties().putIfAbsent("slf4j.internal.verbosity", "WARN");
        // Netty would otherwise initialize Java Flight Recorder, which slows down each command.
        System.getProperties().putIfAbsent("io.netty.jfr.enabled", "false");
        try {
            ProxyVariables.install(System.getenv());
        } catch (IllegalArgumentException e) {
            // If the proxy's URL is unusable, continue without a proxy, as gRPC does. The environment variable may be
            // meant for other programs, which support more kinds of proxies.
            System.err.println("rollcall: ignoring the proxy in the environment (" + e.getMessage() + ")");
        }
        // Give picocli a writer that wraps System.out directly, so that checkError() detects a failed write to standard
        // output. With picocli's default writer, the failure would go unnoticed.
        PrintWriter out = new PrintWriter(System.out, true, Charset.defaultCharset());
        Ansi colors = !ErrorHandler.hasJsonOption(args) && Terminal.allowsColor() ? Ansi.ON : Ansi.OFF;
        CommandLine line = commandLine(args).setOut(out).setColorScheme(Help.defaultColorScheme(colors));
        int exitCode = run(line, Main::isOutputPiped, args);
        NetworkThreads.stop();
        System.exit(exitCode);
    }

    /**
     * Runs the command without exiting the JVM.
     *
     * @return the exit code, as listed by {@code --help}
     */
    public static int run(PrintWriter out, PrintWriter err, String... args) {
        return run(commandLine(args).setOut(out).setErr(err), () -> false, args);
    }

    private static int run(CommandLine line, BooleanSupplier isOutputPiped, String... args) {
        ErrorHandler errors = new ErrorHandler(args);
        line.setParameterExceptionHandler(errors).setExecutionExceptionHandler(errors);
        try {
            InputText.requireDecoded(args);
        } catch (IllegalArgumentException e) {
            return errors.fail(line, String.valueOf(e.getMessage()), ExitCode.USAGE);
        }
        try {
            int exitCode = line.execute(args);
            // If a write to standard output has failed, exit with WRITE_FAILED. "rollcall run" is exempt and keeps its
            // own exit code: its output is only a log, and the service manager uses the exit code to decide whether to
            // restart it.
            if (!line.getOut().checkError() || (args.length > 0 && args[0].equals("run"))) {
                return exitCode;
            }
            // A write to a pipe fails when its reader has exited, as "head" does on purpose. Like other Unix tools,
            // print no error message then.
            return isOutputPiped.getAsBoolean()
                    ? ExitCode.WRITE_FAILED
                    : errors.fail(line, "cannot write to standard output", ExitCode.WRITE_FAILED);
        } catch (RuntimeException | Error e) { // picocli handles exceptions but lets an Error propagate.
            return errors.failInternally(line, e);
        }
    }

    static Set<String> commandNames() {
        return COMMANDS.keySet();
    }

    /** Returns whether standard output is a pipe, or false if the operating system does not tell. */
    private static boolean isOutputPiped() {
        try {
            int mode = (Integer) Files.getAttribute(Path.of("/dev/stdout"), "unix:mode");
            return (mode & FILE_TYPE_MASK) == FILE_TYPE_PIPE;
        } catch (IOException | UnsupportedOperationException _) {
            return false;
        }
    }

    /**
     * Builds the command-line parser. If the arguments name a subcommand, only that subcommand is added to the parser.
     * Adding all subcommands is slow enough to dominate the run time of a short command.
     */
    public static CommandLine commandLine(String... args) {
        CommandLine line = new CommandLine(new Main());
        line.getCommandSpec().versionProvider(() -> new String[] {"rollcall " + Build.current()});
        String first = args.length == 0 ? "" : args[0];
        boolean needsOneCommand = COMMANDS.containsKey(first) && !first.equals("completion") && !first.equals("help");
        boolean needsNoCommand = first.equals("--version") || first.equals("-V");
        for (Map.Entry<String, Class<?>> command : COMMANDS.entrySet()) {
            if (needsOneCommand ? command.getKey().equals(first) : !needsNoCommand) {
                line.addSubcommand(command.getValue());
            }
        }
        addCommonHelp(line);
        line.getHelpSectionMap().remove(UsageMessageSpec.SECTION_KEY_COMMAND_LIST_HEADING);
        line.getHelpSectionMap().put(UsageMessageSpec.SECTION_KEY_COMMAND_LIST, new GroupedCommandList());
        // By default, picocli would replace an argument such as "@ops" with the content of the file "ops".
        return line.setExpandAtFiles(false)
                // Let 'run' accept an option twice, and use the last value. The recipes' systemd units append the
                // user's $OPTIONS to their own arguments, so that the user can override them.
                .setOverwrittenOptionsAllowed(first.equals("run"))
                .setUsageHelpAutoWidth(true)
                .setColorScheme(Help.defaultColorScheme(Ansi.OFF))
                .setDefaultValueProvider(Main::readVariable)
                .registerConverter(Path.class, new PathConverter())
                .registerConverter(Duration.class, new DurationConverter());
    }

    /**
     * Reads a default that comes from an environment variable as the clients do. In particular, an empty variable counts
     * as not set, because an empty path would name the working directory. Returning null keeps the declared default.
     */
    private static @Nullable String readVariable(ArgSpec option) {
        String declared = option.defaultValue();
        if (declared == null) {
            return null;
        }
        try {
            String value = InputText.variable("the variable for " + option.paramLabel(), declared)
                    .orElse(Option.NULL_VALUE);
            return value.equals(declared) ? null : value;
        } catch (IllegalArgumentException e) {
            throw new ParameterException(option.command().commandLine(), e.getMessage());
        }
    }

    private static void addCommonHelp(CommandLine parent) {
        UsageMessageSpec help = parent.getCommandSpec().usageMessage();
        for (CommandLine command : parent.getSubcommands().values()) {
            command.getCommandSpec()
                    .addOption(OptionSpec.builder("-h", "--help")
                            .usageHelp(true)
                            .order(OptionOrder.HELP)
                            .description("Shows this help.")
                            .build())
                    .usageMessage()
                    .sortOptions(false)
                    .sortSynopsis(false)
                    .synopsisSubcommandLabel(help.synopsisSubcommandLabel())
                    .footerHeading("%nExamples:%n");
            // picocli would wrap a long example at the terminal's width, which makes two commands of it.
            command.getHelpSectionMap().put(UsageMessageSpec.SECTION_KEY_FOOTER, Main::unwrappedFooter);
            addCommonHelp(command);
        }
    }

    private static String unwrappedFooter(Help help) {
        return Stream.of(help.commandSpec().usageMessage().footer())
                .map(line -> line + System.lineSeparator())
                .collect(Collectors.joining());
    }
}
