package io.rollcall.server.app.command;

import io.rollcall.text.NearestName;
import io.rollcall.text.PastedSecrets;
import io.rollcall.text.Printable;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import picocli.CommandLine;
import picocli.CommandLine.IParameterExceptionHandler;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.TypeConversionException;
import picocli.CommandLine.UnmatchedArgumentException;

/** Reports an invalid command line briefly, and suggests a correction. */
final class UsageErrorHandler implements IParameterExceptionHandler {
    /** Maps words that users often try as a subcommand to the argument that the error message suggests instead. */
    private static final Map<String, String> REPLACEMENTS = Map.of("run", "serve", "start", "serve");

    @Override
    public int handleParseException(ParameterException error, String[] arguments) {
        CommandLine line = error.getCommandLine();
        CommandSpec spec = line.getCommandSpec();
        PastedSecrets secrets = new PastedSecrets(arguments);
        List<String> unmatched = error instanceof UnmatchedArgumentException unknown
                ? unknown.getUnmatched().stream().map(secrets::mask).toList()
                : List.of();
        boolean isGroup = !spec.subcommands().isEmpty();
        boolean isAlone =
                (Main.NAME + " " + String.join(" ", arguments)).strip().equals(spec.qualifiedName());
        if (isGroup && (isAlone || unmatched.equals(List.of("help")))) {
            line.usage(line.getOut());
            // Without any argument, still fail. A service whose command lacks "serve" must not appear to have
            // succeeded.
            if (arguments.length > 0) {
                return ExitCode.OK;
            }
        }
        String message;
        if (!isGroup) {
            String reason =
                    unmatched.isEmpty() ? secrets.maskQuoted(describe(error)) : describeUnknown(unmatched, spec);
            message = spec.userObject() instanceof Subcommand command
                    ? command.failureMessage(reason)
                    : spec.qualifiedName() + ": " + reason;
        } else {
            message = spec.qualifiedName() + ": " + describeMissingCommand(unmatched, spec) + "\nThe commands are "
                    + String.join(", ", spec.subcommands().keySet()) + ". See '" + spec.qualifiedName() + " --help'.";
        }
        line.getErr().println(Printable.lines(message));
        return ExitCode.USAGE;
    }

    private static String describe(ParameterException error) {
        // Write a custom message for a positional argument with an invalid value. picocli's own message would refer to
        // it as a "positional parameter at index 0..*", which means nothing to a user.
        return error.getArgSpec() != null
                        && error.getArgSpec().isPositional()
                        && error.getCause() instanceof TypeConversionException cause
                ? error.getArgSpec().paramLabel() + ": " + cause.getMessage()
                : String.valueOf(error.getMessage());
    }

    private static String describeMissingCommand(List<String> unmatched, CommandSpec group) {
        if (unmatched.isEmpty() || unmatched.getFirst().startsWith("-")) {
            return "the first argument must be a command"
                    + (group.parent() == null ? "; to start a gateway, run '" + Main.NAME + " serve [OPTIONS]'" : "");
        }
        String name = unmatched.getFirst();
        if (group.parent() == null && REPLACEMENTS.containsKey(name)) {
            return name + ": unknown command; use '" + REPLACEMENTS.get(name) + "' instead";
        }
        return name + ": unknown command"
                + NearestName.hint(name, group.subcommands().keySet());
    }

    private static String describeUnknown(List<String> arguments, CommandSpec command) {
        Set<String> options = command.optionsMap().keySet();
        Set<String> problems = new LinkedHashSet<>();
        boolean mayBeValue = false;
        for (String argument : arguments) {
            if (argument.startsWith("-")) {
                String option = argument.split("=", 2)[0];
                problems.add(option + ": unknown option" + NearestName.hint(option, options));
            } else if (!mayBeValue) {
                problems.add(argument + ": unexpected argument; options start with two dashes");
            }
            // The argument after an unknown option is probably that option's value, so do not report the argument as a
            // separate error.
            mayBeValue = argument.startsWith("-") && !argument.contains("=");
        }
        return String.join("\n", problems);
    }
}
