package io.rollcall.systemtests.harness;

import io.rollcall.server.testing.Checkout;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Runs a script from the repository's {@code scripts} directory. The script's build step is disabled, because
 * rebuilding would replace the jars under test.
 */
public final class Script {
    private Script() {}

    /**
     * The exit code and output of a script. The output combines standard output and standard error, and each line ends
     * with a line feed.
     */
    public record Result(int exit, String output) {}

    /**
     * Runs {@code scripts/NAME} and waits until it has exited. The name may be followed by a subcommand, as in
     * {@code "rollcall-gateway backup"}.
     */
    public static Result run(String name, Object... arguments) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of(name.split(" ")));
        command.set(0, Checkout.path("scripts/" + command.getFirst()).toString());
        for (Object argument : arguments) {
            command.add(argument.toString());
        }
        try (ChildProcess script = ChildProcess.command(command, Map.of("ROLLCALL_SKIP_BUILD", "true"))) {
            int exit = script.exitCode();
            return new Result(exit, String.join("\n", script.lines()) + "\n");
        }
    }

    /** Runs {@code scripts/NAME}, fails unless its exit code is 0, and returns its output. */
    public static String output(String name, Object... arguments) throws IOException, InterruptedException {
        Result result = run(name, arguments);
        if (result.exit() != 0) {
            throw new AssertionError(name + " exited with " + result.exit() + ":\n" + result.output());
        }
        return result.output();
    }
}
