package io.rollcall.cli.output;

import io.rollcall.cli.option.OptionOrder;
import io.rollcall.text.Printable;
import java.io.Console;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Option;

/**
 * Asks the user to confirm a destructive change, after describing its consequences. The change proceeds only if the
 * user confirms it on a terminal, or has passed {@code --yes}.
 */
public final class Confirmation {

    @Option(
            names = "--yes",
            order = OptionOrder.COMMON,
            description = "Makes the change without asking. Required without a terminal.")
    private boolean isConfirmed;

    /**
     * Returns whether the command prompts the user, which it does without {@code --yes}. The cluster may change while
     * the prompt waits, so the caller must not rely on what it read before the prompt.
     */
    public boolean isInteractive() {
        return !isConfirmed;
    }

    /** @throws AdminException unless the change is confirmed */
    public void require(Output output, String question, List<String> consequences) {
        require(output, question, consequences, "yes");
    }

    /**
     * Lists the consequences of a change, and throws unless the user confirms the change or has passed {@code --yes}.
     *
     * @param answer the text that the user must type to confirm
     */
    @SuppressWarnings("SystemConsoleNull") // By default, the JDK has a console only on a terminal.
    public void require(Output output, String question, List<String> consequences, String answer) {
        Console terminal = isConfirmed ? null : System.console();
        if (terminal == null) {
            consequences.forEach(sentence -> output.warn(sentence, Map.of()));
            if (!isConfirmed) {
                throw notConfirmed("the input or output is not a terminal, so pass --yes to confirm the change");
            }
            return;
        }
        // The text goes to the terminal, so that a redirected standard error cannot hide it.
        terminal.printf("%s%n", Printable.line(question));
        consequences.forEach(sentence -> terminal.printf("  - %s%n", Printable.line(sentence)));
        String typed = terminal.readLine("Type '%s' to confirm: ", answer);
        if (typed == null || !typed.strip().equals(answer)) {
            throw notConfirmed("the answer was not '" + answer + "'");
        }
    }

    private static AdminException notConfirmed(String cause) {
        return new AdminException(ExitCode.USAGE, "not_confirmed", "nothing was changed: " + cause);
    }
}
