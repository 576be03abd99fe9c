package io.rollcall.systemtests.distribution;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.systemtests.harness.ChildProcess;
import io.rollcall.systemtests.harness.Script.Result;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Runs a line of shell code, as a user would type it. The line refers to its arguments as $1, $2 and so on. */
final class ShellCommand {
    private ShellCommand() {}

    /** Starts the command in the directory, with the test's own Java in {@code JAVA_HOME}. */
    static ChildProcess start(Path directory, String command, Object... arguments) throws IOException {
        List<String> shell = List.of("bash", "-euo", "pipefail", "-c", "cd \"$0\"; " + command, directory.toString());
        return ChildProcess.command(
                Stream.concat(shell.stream(), Stream.of(arguments).map(Object::toString))
                        .toList(),
                Map.of("JAVA_HOME", System.getProperty("java.home"), "JAVA_OPTS", ""));
    }

    /** Runs the command until it exits. The output includes standard error. */
    static Result run(Path directory, String command, Object... arguments) throws IOException, InterruptedException {
        try (ChildProcess process = start(directory, command, arguments)) {
            return new Result(process.exitCode(), String.join("\n", process.lines()));
        }
    }

    /** Runs the command, fails unless its exit code is 0, and returns the lines of its output. */
    static List<String> lines(Path directory, String command, Object... arguments)
            throws IOException, InterruptedException {
        Result result = run(directory, command, arguments);
        assertThat(result.exit()).as("%s printed: %s", command, result.output()).isZero();
        return result.output().lines().toList();
    }
}
