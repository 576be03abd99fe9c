package io.rollcall.cli.supervisor;

import io.rollcall.client.NodeDescription;
import io.rollcall.protocol.SupervisorStatus;
import io.rollcall.text.Printable;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The commands that adapt a server to the supervisor, and their time limits.
 *
 * @param command the server's program and arguments
 * @param check a shell command that exits with 0 while the server works
 * @param position a shell command that prints how recent the server's data is, and runs only while the server is
 *     stopped. After all members have stopped, the one with the most recent data starts first. Empty if the servers can
 *     form their cluster again by themselves.
 */
public record Recipe(
        List<String> command,
        String check,
        Optional<String> position,
        Duration checkInterval,
        Duration checkTimeout,
        Duration stopTimeout) {

    /**
     * Validates the recipe. It checks that the program exists before the node registers, so that a node whose server
     * cannot start never takes the bootstrap grant.
     */
    public Recipe {
        String program = command.getFirst();
        String directories = program.contains("/") ? "" : System.getenv().getOrDefault("PATH", "/bin:/usr/bin");
        if (Stream.of(directories.split(":", -1))
                .map(directory -> Path.of(directory).resolve(program))
                .noneMatch(file -> Files.isRegularFile(file) && Files.isExecutable(file))) {
            throw new IllegalArgumentException("cannot run " + program + ": not found, or not executable");
        }
        if (check.isBlank() || position.filter(String::isBlank).isPresent()) {
            throw new IllegalArgumentException("--check and --position must not be empty");
        }
        if (Stream.of(checkInterval, checkTimeout, stopTimeout).anyMatch(time -> time.toSeconds() < 1)) {
            throw new IllegalArgumentException(
                    "--check-interval, --check-timeout and --stop-timeout must be at least 1s");
        }
    }

    /**
     * Adds the name of the server's program to the node's metadata and, if the server has a volume, its recovery
     * method. The method says whether a fully stopped cluster restarts from the member with the most recent data, or
     * needs only a majority of its members. The gateway displays the name, and uses the method to choose its advice for
     * repairing a broken cluster.
     */
    public NodeDescription describe(NodeDescription node, boolean hasVolume) {
        Map<String, String> metadata = new HashMap<>(node.metadata());
        metadata.put(SupervisorStatus.PROGRAM_KEY, Printable.line(new File(command.getFirst()).getName()));
        if (hasVolume) {
            metadata.put(
                    SupervisorStatus.RECOVERY_KEY,
                    position.isPresent() ? SupervisorStatus.BY_POSITION : SupervisorStatus.BY_MAJORITY);
        }
        return node.metadata(metadata);
    }
}
