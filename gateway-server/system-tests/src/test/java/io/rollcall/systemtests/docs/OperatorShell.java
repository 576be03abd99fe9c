package io.rollcall.systemtests.docs;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.security.auth.module.UnixSystem;
import io.rollcall.systemtests.harness.ChildProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The shell of an operator on a minimal host. The operator is not root, and has a Java runtime and a few POSIX
 * utilities, but no compiler, Maven, bash or OpenSSL. Exported variables and the working directory carry over from one
 * script to the next.
 */
final class OperatorShell {
    private static final List<String> UTILITIES = List.of(
            "sh", "cat", "date", "gzip", "install", "ln", "mkdir", "mv", "readlink", "rm", "rmdir", "sed", "tar", "tr");
    private static final boolean IS_ROOT = new UnixSystem().getUid() == 0;
    private static final String NOBODY = "65534";

    private final Path root;
    private final Path home;
    private final Path bin;
    private final Path state;
    private final Path hosts;

    /**
     * @param root a directory that the operator will own
     * @param hostName a name that the operator's Java programs resolve to the loopback address
     */
    OperatorShell(Path root, String hostName) throws IOException {
        this.root = root;
        home = Files.createDirectories(root.resolve("home"));
        bin = Files.createDirectories(root.resolve("bin"));
        state = Files.writeString(root.resolve("shell-state"), "cd\n");
        hosts = Files.writeString(root.resolve("hosts"), "127.0.0.1 " + hostName + "\n");
        Files.createSymbolicLink(bin.resolve("java"), Path.of(System.getProperty("java.home"), "bin", "java"));
        for (String utility : UTILITIES) {
            Files.createSymbolicLink(bin.resolve(utility), find(utility));
        }
    }

    Path home() {
        return home;
    }

    /** Runs the script, fails unless all of its commands succeed, and returns the output. */
    String run(String script) throws IOException, InterruptedException {
        String saveState = "{ export -p; echo \"cd '$PWD'; umask $(umask)\"; } > " + state;
        try (ChildProcess shell = start(script + "\n" + saveState)) {
            int exit = shell.exitCode();
            String output = String.join("\n", shell.lines());
            assertThat(exit)
                    .as("the exit code of:%n%s%nwhich printed:%n%s", script, output)
                    .isZero();
            return output;
        }
    }

    /** Starts the script without waiting for it. */
    ChildProcess start(String script) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>();
        if (IS_ROOT) {
            giveFilesToOperator();
            command.addAll(List.of("setpriv", "--reuid=" + NOBODY, "--regid=" + NOBODY, "--clear-groups"));
        }
        command.addAll(List.of(
                "env",
                "-i",
                "HOME=" + home,
                "PATH=" + bin,
                "JAVA_OPTS=-XX:TieredStopAtLevel=1 -Djdk.net.hosts.file=" + hosts,
                "sh",
                "-ec",
                ". " + state + "\n" + script));
        return ChildProcess.command(command, Map.of());
    }

    /** Gives the operator the files that the test has written. Links are not followed. */
    private void giveFilesToOperator() throws IOException, InterruptedException {
        List<String> chown = List.of("chown", "-hR", NOBODY + ":" + NOBODY, root.toString());
        try (ChildProcess process = ChildProcess.command(chown, Map.of())) {
            // The exit code is not checked, because a running gateway may delete a file while chown lists it.
            process.exitCode();
        }
    }

    private static Path find(String utility) {
        return Stream.of(System.getenv("PATH").split(":"))
                .map(directory -> Path.of(directory, utility))
                .filter(Files::isExecutable)
                .findFirst()
                .orElseThrow(() -> new AssertionError(utility + " is not in PATH"));
    }
}
