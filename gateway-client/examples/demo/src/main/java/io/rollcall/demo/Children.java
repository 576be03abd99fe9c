package io.rollcall.demo;

import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** The demo's processes and their temporary directory. None outlives the demo, even after kill -9. Thread-safe. */
final class Children implements AutoCloseable {
    /**
     * Runs a program under the shell's own process ID, and kills it when standard input ends, which is a pipe from this
     * JVM. The program ignores Ctrl-C, so that {@link #close} determines the order in which the processes stop.
     */
    private static final String TETHER =
            "trap '' INT; exec 3<&0; (read -r _ <&3; kill -9 $$) >/dev/null 2>&1 & exec \"$@\" </dev/null 3<&-";

    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(15);

    private final Path directory;
    private final Deque<Process> newestFirst = new ConcurrentLinkedDeque<>();
    private final Process cleaner;

    Children() throws IOException {
        String parent = Objects.requireNonNullElse(System.getenv("TMPDIR"), System.getProperty("java.io.tmpdir"));
        directory = Files.createTempDirectory(Path.of(parent), "rollcall-demo");
        String script = "trap '' INT; read -r stopped || sleep 2; rm -rf \"$0\"";
        cleaner = new ProcessBuilder(inOwnSession(List.of("sh", "-c", script, directory.toString()))).start();
    }

    /** Returns the first port from {@code port} on that is free on the loopback interface. */
    static int freePortFrom(int port) throws IOException {
        try (ServerSocket _ = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
            return port;
        } catch (BindException _) {
            return freePortFrom(port + 1);
        }
    }

    /** Keeps the terminal's signals from a command, where the system has {@code setsid}. */
    static List<String> inOwnSession(List<String> command) {
        Stream<String> setsid = Stream.of("/usr/bin/setsid").filter(file -> Files.isExecutable(Path.of(file)));
        return Stream.concat(setsid, command.stream()).toList();
    }

    static List<String> tethered(List<String> command) {
        return Stream.concat(Stream.of("sh", "-c", TETHER, "sh"), command.stream())
                .toList();
    }

    /** Stops processes at the same time, with SIGTERM, and with SIGKILL if that takes too long. */
    static void stop(List<Process> processes) {
        // Process.destroy() would also close standard input, which kills the process at once.
        processes.forEach(process -> process.toHandle().destroy());
        for (Process process : processes) {
            process.onExit()
                    .completeOnTimeout(process, STOP_TIMEOUT.toSeconds(), TimeUnit.SECONDS)
                    .join();
            process.toHandle().destroyForcibly();
        }
    }

    Path directory() {
        return directory;
    }

    /** Starts a process whose command is {@linkplain #tethered tethered}, with its errors in its standard output. */
    Process start(ProcessBuilder builder) throws IOException {
        Process process = builder.redirectErrorStream(true).start();
        newestFirst.removeIf(earlier -> !earlier.isAlive());
        newestFirst.addFirst(process);
        return process;
    }

    /** Stops the processes one by one, so that the gateways still have their etcd, and deletes the directory. */
    @Override
    public void close() throws IOException {
        newestFirst.forEach(process -> stop(List.of(process)));
        cleaner.outputWriter().append("stopped\n").close();
        cleaner.onExit().join();
    }
}
