package io.rollcall.cli;

import io.rollcall.cli.run.RunCommand;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.ParseResult;

/**
 * Removes secrets from a command's arguments, so that an error message can repeat the command. Such a message may end
 * up in a log.
 */
final class EchoedArguments {
    /**
     * The placeholders that {@code --help} shows for arguments that may hold a secret. The list includes the
     * placeholders of the shell commands that are passed to {@code rollcall run} (the server, check and position
     * commands), because those commands may contain a password.
     */
    private static final Set<String> SECRET_LABELS = Set.of("JOIN-TOKEN", "CMD", "COMMAND");

    private EchoedArguments() {}

    /**
     * Returns the command's arguments, with each possible secret replaced by its placeholder from {@code --help}, such
     * as {@code JOIN-TOKEN}.
     */
    static List<String> of(ParseResult command) {
        List<String> arguments = new ArrayList<>(command.originalArgs());
        int endOfOptions = arguments.indexOf("--");
        boolean endsWithServer = command.commandSpec().userObject() instanceof RunCommand && endOfOptions >= 0;
        if (endsWithServer) {
            arguments.subList(endOfOptions + 1, arguments.size()).clear();
            arguments.add("COMMAND");
        }
        for (ArgSpec spec : command.matchedArgs()) {
            if (SECRET_LABELS.contains(spec.paramLabel()) && (spec.isOption() || !endsWithServer)) {
                for (String value : spec.originalStringValues()) {
                    arguments.replaceAll(argument -> hide(argument, value, spec.paramLabel()));
                }
            }
        }
        // Also hide a join token that the user has passed in the wrong place, for example instead of a token's ID.
        arguments.replaceAll(argument -> argument.replaceAll("rollcall1\\.\\S*\\.[\\w-]{43}\\S*", "JOIN-TOKEN"));
        return arguments;
    }

    private static String hide(String argument, String value, String label) {
        boolean hasValue = argument.equals(value) || argument.endsWith("=" + value);
        boolean isStandardInput = value.equals("-");
        return hasValue && !isStandardInput
                ? argument.substring(0, argument.length() - value.length()) + label
                : argument;
    }
}
