package io.rollcall.demo;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import org.jspecify.annotations.Nullable;

/**
 * A demo node that runs in a child process, which can be killed and restarted. Thread-safe.
 */
final class NodeProcess {

    private static final List<String> JVM_OPTIONS = List.of(
            "-Xmx96m",
            "-XX:+UseSerialGC",
            "-XX:TieredStopAtLevel=1",
            "--enable-native-access=ALL-UNNAMED",
            "--sun-misc-unsafe-memory-access=allow");

    private final String namespace;
    private final int id;
    private final Children children;
    private final List<String> command;
    private volatile @Nullable Process process;
    private volatile boolean isStopping;

    NodeProcess(Framework framework, int id, int port, List<String> targets, Path certs, Children children) {
        this.namespace = framework.namespace();
        this.id = id;
        this.children = children;
        this.command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(JVM_OPTIONS);
        command.addAll(List.of("-cp", System.getProperty("java.class.path"), DemoNode.class.getName()));
        command.addAll(List.of("--target=" + String.join(",", targets), "--framework=" + framework, "--port=" + port));
        command.add("--certs=" + certs.resolve(toString()));
        command.add("--storage=" + children.directory().resolve(toString()));
    }

    String namespace() {
        return namespace;
    }

    int id() {
        return id;
    }

    void start() {
        try {
            Process started = children.start(new ProcessBuilder(Children.tethered(command)));
            process = started;
            Thread.ofVirtual().start(() -> copyOutput(started));
        } catch (IOException e) {
            throw new UncheckedIOException("cannot start node " + id + " of " + namespace, e);
        }
    }

    /**
     * Copies the process's output to standard output, with the node's name in front of each line. Output is dropped
     * once the node has been asked to stop, because the frameworks log errors when all members stop together.
     */
    private void copyOutput(Process running) {
        String label = this + ": ";
        running.inputReader()
                .lines()
                .filter(_ -> !isStopping)
                .forEach(line -> System.out.println(line.startsWith(label) ? line : label + line));
    }

    /** Kills the process without letting it deregister, to simulate a power failure. */
    void kill() {
        Process running = process;
        if (running != null) {
            // Kill the process through its handle. Process.destroyForcibly() would also close the output stream, which
            // another thread is still reading.
            running.toHandle().destroyForcibly();
            process = null;
        }
    }

    /** Stops showing the node's output, and returns its process for the caller to stop. */
    Optional<Process> silence() {
        isStopping = true;
        return Optional.ofNullable(process);
    }

    boolean isRunning() {
        Process running = process;
        return running != null && running.isAlive();
    }

    /** Returns the exit code, or empty if the process is still running or was stopped by {@link #kill}. */
    OptionalInt exitCode() {
        Process running = process;
        return running == null || running.isAlive() ? OptionalInt.empty() : OptionalInt.of(running.exitValue());
    }

    @Override
    public String toString() {
        return namespace + "/node-" + id;
    }
}
