package io.rollcall.demo;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A demo node that runs in a child process, which can be killed and restarted. Thread-safe.
 */
final class NodeProcess {

    private static final List<String> JVM_OPTIONS = List.of(
            "-Xmx96m",
            "-XX:+UseSerialGC",
            "-XX:TieredStopAtLevel=1",
            "-Xshare:auto",
            "--enable-native-access=ALL-UNNAMED",
            "--sun-misc-unsafe-memory-access=allow");

    private final String namespace;
    private final int id;
    private final List<String> command;
    private volatile @Nullable Process process;
    private volatile boolean isStopping;

    NodeProcess(Framework framework, int id, int port, List<String> targets, Path certs, Path storage) {
        this.namespace = framework.namespace();
        this.id = id;
        this.command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(JVM_OPTIONS);
        command.addAll(List.of("-cp", System.getProperty("java.class.path"), DemoNode.class.getName()));
        command.addAll(List.of("--target", String.join(",", targets)));
        command.addAll(List.of("--framework", framework.name(), "--port", Integer.toString(port)));
        command.addAll(List.of("--certs", directory(certs, namespace, id).toString()));
        command.addAll(List.of("--storage", directory(storage, namespace, id).toString(), "--stop-with-stdin"));
    }

    static Path directory(Path root, String namespace, int id) {
        return root.resolve(namespace).resolve("node-" + id);
    }

    String namespace() {
        return namespace;
    }

    int id() {
        return id;
    }

    void start() {
        try {
            Process started =
                    new ProcessBuilder(command).redirectErrorStream(true).start();
            process = started;
            Thread output = new Thread(() -> copyOutput(started), this + "-output");
            output.setDaemon(true);
            output.start();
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

    void requestStop() {
        isStopping = true;
        Process running = process;
        if (running != null) {
            try {
                running.getOutputStream().close();
            } catch (IOException e) {
                System.err.println(this + ": could not be stopped gracefully: " + e.getMessage());
            }
        }
    }

    void awaitExit() {
        Process running = process;
        if (running == null) {
            return;
        }
        try {
            if (!running.waitFor(5, TimeUnit.SECONDS)) {
                running.toHandle().destroyForcibly();
            }
        } catch (InterruptedException _) {
            running.toHandle().destroyForcibly();
            Thread.currentThread().interrupt();
        }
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
