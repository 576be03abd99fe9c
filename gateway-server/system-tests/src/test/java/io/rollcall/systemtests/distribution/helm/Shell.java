package io.rollcall.systemtests.distribution.helm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.rollcall.server.testing.Tool;
import io.rollcall.systemtests.distribution.Distribution;
import io.rollcall.systemtests.harness.ChildProcess;
import io.rollcall.systemtests.harness.Script.Result;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** An operator's shell, with Helm and kubectl in its path, and the chart at {@code ./chart}. */
final class Shell {
    static final Path PROGRAMS = Tool.UNPACKED.resolve("kubernetes/bin");

    /** Detects a hang. A rolling update starts several JVMs, one after another. */
    static final Duration TIMEOUT = Duration.ofMinutes(10);

    private final Path directory;
    private List<String> wrapper = List.of();

    /** Skips the calling test if Helm and Kubernetes are not installed. */
    Shell(Path directory) throws IOException {
        assumeTrue(
                Files.isExecutable(PROGRAMS.resolve("helm")),
                "Helm and Kubernetes are missing (install micromamba, with which scripts/test --all installs them)");
        this.directory = directory;
        Files.createSymbolicLink(directory.resolve("chart"), Distribution.MODULE.resolve("helm/rollcall"));
    }

    Path directory() {
        return directory;
    }

    /** Moves the shell into a process's network namespace, where the guide's port on localhost is free. */
    void enterNetworkOf(String pid) {
        wrapper = List.of(Tool.NSENTER.path(), "--net", "--target", pid);
    }

    /** Starts a script, which runs until its first failed command. */
    ChildProcess start(String script) throws IOException {
        List<String> command = new ArrayList<>(wrapper);
        command.addAll(List.of("bash", "-euo", "pipefail", "-c", "cd \"$HOME\"\n" + script));
        return ChildProcess.command(
                command,
                Map.of(
                        "PATH", PROGRAMS + ":" + System.getenv("PATH"),
                        "HOME", directory.toString(),
                        "KUBECONFIG", directory.resolve("kubeconfig").toString()));
    }

    /** Runs a script until its first failed command. */
    Result attempt(String script) throws IOException, InterruptedException {
        try (ChildProcess bash = start(script)) {
            await(script).atMost(TIMEOUT).until(() -> !bash.isAlive());
            int exit = bash.exitCode();
            // Helm reports that the chart's directory is a symbolic link.
            List<String> lines = bash.lines().stream()
                    .filter(line -> !line.contains("found symbolic link"))
                    .toList();
            return new Result(exit, String.join("\n", lines));
        }
    }

    /** Runs a script that must succeed, and returns its output. */
    String run(String script) throws IOException, InterruptedException {
        Result result = attempt(script);
        assertThat(result.exit()).as("%s%n%s", script, result.output()).isZero();
        return result.output();
    }
}
