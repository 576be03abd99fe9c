package io.rollcall.cli;

import io.rollcall.cli.cluster.ReportLeaderCommand;
import io.rollcall.cli.connection.AdminCommand;
import io.rollcall.cli.connection.NamespacedCommand;
import io.rollcall.cli.output.AdminException;
import io.rollcall.cli.output.ExitCode;
import io.rollcall.cli.output.Output;
import io.rollcall.cli.supervisor.SupervisorException;
import io.rollcall.client.CredentialsException;
import io.rollcall.client.EnrollmentException;
import io.rollcall.client.GatewayException;
import io.rollcall.file.OtherUserException;
import io.rollcall.text.NearestName;
import io.rollcall.text.PastedSecrets;
import io.rollcall.text.RootCause;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.IExecutionExceptionHandler;
import picocli.CommandLine.IParameterExceptionHandler;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.UnmatchedArgumentException;

/**
 * Prints a one-line error message for a failed command to standard error, and selects the exit code. With
 * {@code --json}, the line is a JSON object.
 */
final class ErrorHandler implements IParameterExceptionHandler, IExecutionExceptionHandler {
    private static final List<String> NODE_OPTIONS = List.of("--credentials", "--target", "--server-name");

    private final boolean isJson;

    /** Searches the raw arguments for {@code --json}, because the error may be that the arguments cannot be parsed. */
    ErrorHandler(String... arguments) {
        isJson = hasJsonOption(arguments);
    }

    static boolean hasJsonOption(String... arguments) {
        return Stream.of(arguments)
                .takeWhile(argument -> !argument.equals("--"))
                .anyMatch("--json"::equals);
    }

    @Override
    public int handleParseException(ParameterException problem, String[] arguments) {
        CommandLine line = problem.getCommandLine();
        String unknown = problem instanceof UnmatchedArgumentException e
                        && !e.getUnmatched().isEmpty()
                ? e.getUnmatched().getFirst()
                : "";
        boolean isGroup = !line.getSubcommands().isEmpty();
        boolean isAlone = ("rollcall " + String.join(" ", arguments))
                .strip()
                .equals(line.getCommandSpec().qualifiedName());
        if (isGroup && (isAlone || unknown.equals("help"))) {
            line.usage(line.getOut());
            return ExitCode.OK;
        }
        boolean isUnknownCommand = isGroup && !unknown.isEmpty() && !unknown.startsWith("-");
        String message = new PastedSecrets(arguments)
                .maskQuoted(
                        isUnknownCommand ? "unknown command '" + unknown + "'" : String.valueOf(problem.getMessage()));
        String hint = isUnknownCommand ? commandHint(line, unknown) : hint(problem, List.of(arguments));
        if (hint.isEmpty() && unknown.startsWith("--")) {
            hint = NearestName.hint(
                    unknown.split("=", 2)[0], line.getCommandSpec().optionsMap().keySet());
        }
        return fail(line, message + hint + " (see --help)", ExitCode.USAGE);
    }

    /**
     * Suggests a command for a misspelled name, or for a name that lacks its group, such as "watch" for "node watch".
     */
    private static String commandHint(CommandLine group, String unknown) {
        Map<String, CommandLine> commands = group.getSubcommands();
        List<String> nested = commands.values().stream()
                .filter(command -> command.getSubcommands().containsKey(unknown))
                .map(command -> "'" + command.getCommandName() + " " + unknown + "'")
                .toList();
        if (!nested.isEmpty()) {
            return "; did you mean " + String.join(" or ", nested) + "?";
        }
        String nearest = NearestName.hint(unknown, commands.keySet());
        return nearest.isEmpty() ? "; the commands are " + String.join(", ", commands.keySet()) : nearest;
    }

    private static String hint(ParameterException problem, List<String> given) {
        CommandLine line = problem.getCommandLine();
        if (line.getCommand() instanceof NamespacedCommand && hasOption(given, "--credentials")) {
            return "; this command needs a NAMESPACE and admin.json instead of --credentials";
        }
        boolean isInGroup = line.getParent() != null && line.getParent().getParent() != null;
        boolean hasExtraArgument = problem instanceof UnmatchedArgumentException extra && !extra.isUnknownOption();
        if (isInGroup
                && !(line.getCommand() instanceof AdminCommand)
                && (hasExtraArgument || hasOption(given, "--admin"))) {
            return "; this command needs --credentials, which determine the namespace"
                    + (line.getCommand() instanceof ReportLeaderCommand
                            ? ""
                            : ". For a reader's credentials, run 'rollcall join-token create NAMESPACE --reader NAME' and then 'rollcall enroll'");
        }
        return "";
    }

    private static boolean hasOption(List<String> arguments, String name) {
        return arguments.stream().anyMatch(argument -> argument.equals(name) || argument.startsWith(name + "="));
    }

    @Override
    public int handleExecutionException(Exception problem, CommandLine line, ParseResult parsed) {
        // When the gateway refuses a reset, its message suggests "reset with force". Reword that advice to name the
        // command-line option, --force.
        String message = String.valueOf(problem.getMessage()).replace("or reset with force", "or pass --force");
        if (problem instanceof OtherUserException e) {
            String advice = e.withCommand("rollcall", EchoedArguments.of(line.getParseResult()));
            return fail(line, advice, ExitCode.USAGE, Map.of("reason", "owned_by_other_user"));
        }
        if (problem instanceof GatewayException e) {
            Map<String, Object> details = new LinkedHashMap<>();
            details.put("code", e.code());
            e.reason().ifPresent(reason -> details.put("reason", reason));
            return fail(line, message + sources(line, ExitCode.of(e), NODE_OPTIONS), ExitCode.of(e), details);
        }
        if (problem instanceof EnrollmentException e) {
            return fail(line, message, ExitCode.of(e), Map.of("reason", e.reason()));
        }
        if (problem instanceof AdminException e) {
            String source = sources(line, e.exitCode(), List.of("--admin"));
            return fail(line, message + source, e.exitCode(), Map.of("reason", e.reason()));
        }
        if (problem instanceof SupervisorException e) {
            return fail(line, message, e.needsOperator() ? ExitCode.REFUSED : ExitCode.SERVER_FAILED);
        }
        if (problem instanceof CredentialsException) {
            return fail(line, message + sources(line, ExitCode.CREDENTIALS, NODE_OPTIONS), ExitCode.CREDENTIALS);
        }
        if (problem instanceof IllegalArgumentException || problem instanceof IllegalStateException) {
            return fail(line, message, ExitCode.USAGE);
        }
        return failInternally(line, problem);
    }

    int failInternally(CommandLine line, Throwable problem) {
        return fail(line, "internal error: " + RootCause.describe(problem), ExitCode.INTERNAL_ERROR);
    }

    /**
     * Returns a note to append to an error about an unreachable gateway or refused credentials. The note names the
     * environment variables from which any of {@code options} got its value, because a forgotten variable may be the
     * cause. Returns an empty string for other errors, or if no variable was used.
     *
     * <p>The note omits the variables' values, because a user may have put a secret there by mistake.
     */
    private static String sources(CommandLine line, int exitCode, List<String> options) {
        List<String> variables = options.stream()
                .filter(option -> line.getCommandSpec().findOption(option) != null)
                .filter(option -> !line.getParseResult().hasMatchedOption(option))
                .map(option ->
                        option.replace("--", "ROLLCALL_").replace('-', '_').toUpperCase(Locale.ROOT))
                .filter(variable -> !System.getenv().getOrDefault(variable, "").isEmpty())
                .toList();
        return variables.isEmpty() || (exitCode != ExitCode.UNREACHABLE && exitCode != ExitCode.CREDENTIALS)
                ? ""
                : " (this command used " + String.join(" and ", variables) + " from the environment)";
    }

    int fail(CommandLine line, String message, int exitCode) {
        return fail(line, message, exitCode, Map.of());
    }

    int fail(CommandLine line, String message, int exitCode, Map<String, Object> details) {
        Output.printError(line, isJson, message, exitCode, details);
        return exitCode;
    }
}
