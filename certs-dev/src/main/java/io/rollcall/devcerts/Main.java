package io.rollcall.devcerts;

import io.rollcall.net.BadAddressException;
import io.rollcall.net.Host;
import java.io.PrintWriter;
import java.nio.charset.Charset;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;
import picocli.CommandLine.TypeConversionException;

/**
 * The entry point of {@code scripts/dev-certs}. Exits with 0 on success, 1 if a file cannot be used, and 2 for invalid
 * arguments.
 */
@Command(
        name = "dev-certs",
        description = "Creates development certificates and tokens in DIR. Later runs add missing files and renew"
                + " any certificate or token that expires within a day.")
public final class Main implements Callable<Integer> {
    private static final int FAILED = 1;
    private static final int BAD_ARGUMENTS = 2;

    private final Clock clock;

    @Parameters(paramLabel = "DIR", description = "Output directory. Created if it does not exist.")
    private Path dir = Path.of("");

    @Option(
            names = "--namespace",
            paramLabel = "NAME:[FIRST-]LAST",
            description = "Namespace and node IDs to create credentials for. Repeatable. Credentials from earlier"
                    + " runs are kept. Default: alpha:1-5 and beta:1-5.")
    private List<NodeRange> namespaces = new ArrayList<>();

    @Option(
            names = "--gateway-name",
            paramLabel = "HOST",
            description =
                    "Further host name or IP address at which nodes reach the gateway. Repeatable. Names from earlier runs are kept.")
    private List<String> gatewayNames = new ArrayList<>();

    @Spec
    private CommandSpec command = CommandSpec.create();

    private Main(Clock clock) {
        this.clock = clock;
    }

    /** Runs the command and exits the JVM, even if the command throws. */
    public static void main(String... args) {
        // Wrap System.out directly, so that checkError() detects a failed write to standard output. Picocli's default
        // writer would hide that failure.
        PrintWriter out = new PrintWriter(System.out, true, Charset.defaultCharset());
        System.exit(run(commandLine(Clock.systemUTC()).setOut(out), args));
    }

    static int run(CommandLine line, String... args) {
        try {
            int exitCode = line.execute(args);
            return line.getOut().checkError() ? fail(line, "cannot write to standard output", FAILED) : exitCode;
        } catch (RuntimeException | Error e) { // picocli handles exceptions but lets an Error propagate.
            return fail(line, unexpected(e), FAILED);
        }
    }

    static CommandLine commandLine(Clock clock) {
        CommandSpec spec = CommandSpec.forAnnotatedObject(new Main(clock));
        spec.addOption(OptionSpec.builder("-h", "--help")
                .usageHelp(true)
                .description("Shows this help.")
                .build());
        return new CommandLine(spec)
                .setExpandAtFiles(false)
                .registerConverter(NodeRange.class, Main::range)
                .registerConverter(Path.class, Main::path)
                .setParameterExceptionHandler((problem, _) ->
                        fail(problem.getCommandLine(), problem.getMessage() + " (see --help)", BAD_ARGUMENTS))
                .setExecutionExceptionHandler((problem, line, _) -> {
                    if (problem instanceof IllegalArgumentException) {
                        return fail(line, String.valueOf(problem.getMessage()), BAD_ARGUMENTS);
                    }
                    if (problem instanceof DevCertsException) {
                        return fail(line, String.valueOf(problem.getMessage()), FAILED);
                    }
                    return fail(line, unexpected(problem), FAILED);
                });
    }

    @Override
    public Integer call() {
        DevDirectory certs = new DevDirectory(dir, clock);
        List<Path> written = certs.issue(
                namespaces.isEmpty() ? DevDirectory.DEFAULT_NODES : namespaces,
                gatewayNames.stream().map(Main::host).toList());
        PrintWriter out = command.commandLine().getOut();
        out.println(
                written.isEmpty()
                        ? "Nothing to do: all certificates and tokens in " + certs.dir()
                                + " are valid for more than a day."
                        : "Wrote " + written.size() + (written.size() == 1 ? " file in " : " files in ") + certs.dir()
                                + ".");
        out.println("Namespaces: "
                + certs.namespaces().stream()
                        .map(name -> name + " (nodes: " + certs.nodes(name) + ")")
                        .collect(Collectors.joining(", ")));
        out.println("Configuration: " + certs.configuration());
        out.println();
        out.println("Next, start a development gateway with these certificates. It prints how to start a node.");
        out.println("  " + System.getProperty("rollcall.bin", "scripts") + "/run --dev '" + certs.dir() + "'");
        return 0;
    }

    private static NodeRange range(String text) {
        try {
            return NodeRange.parse(text);
        } catch (IllegalArgumentException e) {
            throw new TypeConversionException(e.getMessage());
        }
    }

    private static String host(String text) {
        try {
            return Host.connectable(text);
        } catch (BadAddressException e) {
            throw new IllegalArgumentException("--gateway-name: " + e.getMessage(), e);
        }
    }

    private static Path path(String text) {
        try {
            return Path.of(text);
        } catch (InvalidPathException _) {
            throw new TypeConversionException("'" + text + "' is not a valid file name in the locale's encoding, "
                    + System.getProperty("sun.jnu.encoding") + "; set LC_ALL=C.UTF-8");
        }
    }

    /**
     * Formats an unexpected throwable, which indicates a bug or a broken installation, as a one-line message without a
     * stack trace.
     */
    private static String unexpected(Throwable thrown) {
        String location = thrown.getStackTrace().length == 0 ? "" : " at " + thrown.getStackTrace()[0];
        return ("unexpected " + thrown + location + "; this is a bug or a broken installation, please report it")
                .replaceAll("[\\r\\n]+", " | ");
    }

    private static int fail(CommandLine line, String message, int code) {
        line.getErr().println("dev-certs: " + message);
        return code;
    }
}
