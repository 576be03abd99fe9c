package io.rollcall.systemtests.distribution;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.server.testing.Tool;
import io.rollcall.systemtests.harness.ChildProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * A root file system in a private mount namespace, in which a test can run commands without altering the machine. The
 * kernel discards the mounts when the last process in the namespace exits. Requires root.
 */
final class MountNamespace implements AutoCloseable {
    private final Path root;
    private final ChildProcess holder;

    /**
     * Creates the namespace.
     *
     * @param dir an empty directory, on which a tmpfs is mounted
     * @param setUp shell commands that run in that tmpfs, and that populate its subdirectory {@code root}
     */
    MountNamespace(Path dir, String setUp) throws IOException {
        Tool.requireRoot("creating a mount namespace");
        root = Files.createDirectories(dir).resolve("root");
        // The final cat keeps the namespace alive. It exits with this JVM, which holds its standard input.
        String script = """
                mount -t tmpfs -o mode=755 tmpfs "$0"
                cd "$0"
                mkdir root
                %s
                mount -t proc proc root/proc
                mount --rbind /dev root/dev
                echo mounted
                exec cat
                """.formatted(setUp);
        holder = ChildProcess.command(
                List.of(Tool.UNSHARE.path(), "--mount", "--propagation=private", "sh", "-ec", script, dir.toString()),
                Map.of());
        holder.awaitLine("mounted");
    }

    /** Returns a path through which this JVM can access a file of the root file system. */
    Path path(String absolute) {
        return Path.of("/proc/" + holder.pid() + "/root" + root + absolute);
    }

    /**
     * Starts a command under chroot. The returned process is the command itself, so signals reach it directly.
     *
     * @param user the user and group, as {@code USER:GROUP}
     * @param environment the complete environment, as {@code NAME=VALUE}
     */
    ChildProcess start(String user, List<String> environment, List<String> command) throws IOException {
        List<String> line = new ArrayList<>(List.of(Tool.NSENTER.path(), "--mount", "--target=" + holder.pid()));
        line.addAll(List.of("env", "-i"));
        line.addAll(environment);
        line.addAll(List.of(Tool.CHROOT.path(), "--userspec=" + user, root.toString()));
        line.addAll(command);
        return ChildProcess.command(line, Map.of());
    }

    /** Runs a command like {@link #start}, fails unless its exit code is 0, and returns its output. */
    String run(String user, List<String> environment, String... command) throws IOException, InterruptedException {
        try (ChildProcess process = start(user, environment, List.of(command))) {
            int exit = process.exitCode();
            String output = String.join("\n", process.lines());
            assertThat(exit)
                    .as("the exit code of %s, which printed:%n%s%n", List.of(command), output)
                    .isZero();
            return output;
        }
    }

    @Override
    public void close() {
        holder.close();
    }
}
