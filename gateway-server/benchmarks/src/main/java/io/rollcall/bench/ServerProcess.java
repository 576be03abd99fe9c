package io.rollcall.bench;

import java.io.BufferedReader;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Pattern;

/**
 * A server under test that runs in its own process. It may be a gateway with development certificates, the minimal gRPC
 * server ({@link CeilingServer}), or another server for comparison. Closing this object terminates the process.
 */
final class ServerProcess implements Closeable {
    static final String JAVA =
            Path.of(System.getProperty("java.home"), "bin", "java").toString();

    // The unit of CPU time in /proc is 1/100 s (USER_HZ), regardless of the kernel's tick rate.
    private static final long CLOCK_TICKS = 100;
    private static final Duration IDLE_PERIOD = Duration.ofMillis(600);
    private static final long MAX_IDLE_CPU_MICROS = 30_000;
    private static final Duration MAX_BACKGROUND_TIME = Duration.ofMinutes(2);

    private static final Pattern NUMBER = Pattern.compile("\\d+");

    private final Process process;
    private final List<Integer> ports;
    private final Duration startupTime;

    /** Waits until a server is ready, and returns the ports on which it listens, starting with the port for nodes. */
    private interface Readiness {
        List<Integer> await(Process process) throws IOException;
    }

    /** Starts a server. */
    interface Launcher {
        ServerProcess launch() throws IOException;
    }

    private ServerProcess(List<String> command, Readiness readiness) throws IOException {
        long start = System.nanoTime();
        ProcessBuilder builder = new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.INHERIT);
        builder.environment().remove("JAVA_OPTS"); // These options are meant for the benchmark's own JVM.
        process = builder.start();
        ports = readiness.await(process);
        startupTime = Duration.ofNanos(System.nanoTime() - start);
    }

    /**
     * Starts the gateway from the given build.
     *
     * @param options additional command-line options
     */
    static ServerProcess gateway(Build build, Path certs, Path dataDir, List<String> options) throws IOException {
        List<String> command = new ArrayList<>(build.command("rollcall-gateway", "serve"));
        command.addAll(List.of("--config=" + certs.resolve("gateway.yaml"), "--data-dir=" + dataDir));
        command.addAll(List.of("--port=0", "--console-port=0", "--log-level=error"));
        command.addAll(options);
        return new ServerProcess(command, started -> awaitReady(started, "Gateway ready: nodes localhost:"));
    }

    /**
     * Starts a {@link CeilingServer} with the gateway's JVM options.
     *
     * @param replyBytes the length of the server's unary replies
     */
    static ServerProcess ceiling(Path certs, int replyBytes) throws IOException {
        List<String> command = List.of(
                JAVA,
                "@gateway-server/app/jvm.options",
                "-cp",
                System.getProperty("java.class.path"),
                CeilingServer.class.getName(),
                certs.toString(),
                Integer.toString(replyBytes));
        return new ServerProcess(command, started -> awaitReady(started, CeilingServer.READY));
    }

    /**
     * Starts a server from an arbitrary command line.
     *
     * @param port the port on which the server accepts connections after starting up
     */
    static ServerProcess of(List<String> command, int port) throws IOException {
        return new ServerProcess(command, started -> List.of(awaitPort(started, port)));
    }

    static int freePort() throws IOException {
        try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            return socket.getLocalPort();
        }
    }

    private static int awaitPort(Process process, int port) throws IOException {
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(30);
        while (process.isAlive() && System.nanoTime() < end) {
            try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
                return socket.getPort();
            } catch (ConnectException notYet) {
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(50));
            }
        }
        throw new IOException("the server did not start (see its output above)");
    }

    private static List<Integer> awaitReady(Process process, String ready) throws IOException {
        // Leave the reader open, so that the server can keep writing to its standard output.
        BufferedReader output = process.inputReader();
        for (String line = output.readLine(); line != null; line = output.readLine()) {
            if (line.startsWith(ready)) {
                return NUMBER.matcher(line.substring(ready.length()))
                        .results()
                        .map(port -> Integer.valueOf(port.group()))
                        .toList();
            }
        }
        throw new IOException("the server did not start (see its output above)");
    }

    int port() {
        return ports.getFirst();
    }

    int consolePort() {
        return ports.get(1);
    }

    /** Returns the time from launching the process until the server was ready. */
    Duration startupTime() {
        return startupTime;
    }

    /**
     * Returns the server's CPU time in microseconds, with a resolution of 10 ms. It includes the JIT compiler, the
     * garbage collector, and child processes that have exited, such as the commands in the gateway's start script.
     */
    long cpuMicros() throws IOException {
        String stat = Files.readString(proc().resolve("stat"));
        String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1);
        // utime, stime, cutime and cstime in proc_pid_stat(5)
        return Arrays.stream(fields, 11, 15).mapToLong(Long::parseLong).sum() * 1_000_000 / CLOCK_TICKS;
    }

    /**
     * Like {@link #cpuMicros}, but first waits until the server has finished the work that it does in the background,
     * such as processing its audit log. Without the wait, that work would go uncounted, and would slow down the server
     * that the benchmark measures next.
     */
    long cpuMicrosWhenIdle() throws IOException, InterruptedException {
        long deadline = System.nanoTime() + MAX_BACKGROUND_TIME.toNanos();
        long before = cpuMicros();
        while (System.nanoTime() - deadline < 0) {
            Thread.sleep(IDLE_PERIOD);
            long after = cpuMicros();
            if (after - before <= MAX_IDLE_CPU_MICROS) {
                return after;
            }
            before = after;
        }
        throw new IOException(
                "the server is still busy " + MAX_BACKGROUND_TIME.toSeconds() + " s after the load ended");
    }

    double cpuPercentDuring(Duration time) throws IOException, InterruptedException {
        long before = cpuMicros();
        Thread.sleep(time);
        return (cpuMicros() - before) / 10.0 / time.toMillis();
    }

    private Path proc() {
        return Path.of("/proc/" + process.pid());
    }

    /** Returns the server's resident memory in MiB. */
    double residentMebibytes() throws IOException {
        return Files.readAllLines(proc().resolve("status")).stream()
                .filter(line -> line.startsWith("VmRSS:"))
                .mapToDouble(line -> Long.parseLong(line.replaceAll("\\D", "")) / 1024.0)
                .findFirst()
                .orElseThrow(() -> new IOException("the server has exited"));
    }

    /** Returns the number of heap bytes that are in use after full garbage collections. */
    long liveHeapBytes() throws IOException {
        // Run the garbage collector twice. Objects with finalizers, such as the TLS engines of closed connections,
        // survive the first collection.
        jcmd("GC.run");
        jcmd("GC.run");
        return jcmd("GC.class_histogram")
                .lines()
                .filter(line -> line.startsWith("Total"))
                .map(line -> line.trim().split("\\s+", -1))
                .mapToLong(fields -> Long.parseLong(fields[2]))
                .findFirst()
                .orElseThrow(() -> new IOException("jcmd printed no histogram (see its output above)"));
    }

    /** Runs a jcmd command against the server and returns its output. */
    private String jcmd(String command) throws IOException {
        Process jcmd = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "jcmd").toString(),
                        Long.toString(process.pid()),
                        command)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        try (InputStream printed = jcmd.getInputStream()) {
            return new String(printed.readAllBytes(), StandardCharsets.US_ASCII);
        }
    }

    /** Simulates a crash with kill -9, and waits for the process to exit. */
    void kill() throws InterruptedException {
        process.destroyForcibly().waitFor();
    }

    @Override
    public void close() throws IOException {
        process.destroy();
        try {
            if (!process.waitFor(60, TimeUnit.SECONDS)) {
                process.destroyForcibly();
                throw new IOException("the server did not exit within a minute");
            }
        } catch (InterruptedException _) {
            process.destroyForcibly();
            Thread.currentThread().interrupt();
        }
    }
}
