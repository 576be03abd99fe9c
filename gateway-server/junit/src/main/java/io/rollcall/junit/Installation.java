package io.rollcall.junit;

import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.io.UncheckedIOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.jar.Attributes;
import java.util.jar.JarFile;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** A copy of the gateway in a temporary directory, and its process. Thread-safe. */
final class Installation implements AutoCloseable {
    private static final String JAR = "lib/rollcall-gateway.jar";
    private static final String JVM_OPTIONS = "conf/jvm.options";
    private static final Pattern READY = Pattern.compile("Gateway ready: nodes \\S+:(\\d+),");
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final long POLL_MILLIS = 20;

    private final Path home;
    private final Thread cleanup = new Thread(this::delete, "rollcall-test-gateway");
    private @Nullable Process process;
    private int port;

    Installation() {
        try {
            home = Files.createTempDirectory("rollcall-test-");
            Runtime.getRuntime().addShutdownHook(cleanup);
            extract("ChildMain.class", ChildMain.class.getName().replace('.', '/') + ".class");
            extract("gateway/" + JVM_OPTIONS, JVM_OPTIONS);
            try (JarFile jar = new JarFile(extract("gateway/" + JAR, JAR).toFile())) {
                String libraries = jar.getManifest().getMainAttributes().getValue(Attributes.Name.CLASS_PATH);
                for (String library : libraries.split(" ", -1)) {
                    extract("gateway/lib/" + library, "lib/" + library);
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException("cannot unpack the gateway", e);
        }
    }

    private Path extract(String resource, String name) throws IOException {
        Path file = home.resolve(name);
        Files.createDirectories(file.resolveSibling(""));
        try (InputStream content = Installation.class.getResourceAsStream(resource)) {
            Files.copy(Objects.requireNonNull(content, resource), file);
        }
        return file;
    }

    Path devDirectory() {
        return home.resolve("dev-certs");
    }

    synchronized String target() {
        return "localhost:" + port;
    }

    /** Creates the credentials for ranges such as {@code red:1-5}. */
    synchronized void issue(List<String> ranges) {
        if (ranges.isEmpty()) {
            return;
        }
        List<String> arguments = new ArrayList<>(
                List.of("io.rollcall.devcerts.Main", devDirectory().toString()));
        ranges.forEach(range -> arguments.add("--namespace=" + range));
        Path log = home.resolve("dev-certs.log");
        try {
            Process generator = launch(arguments, log);
            if (!awaitExit(generator) || generator.exitValue() != 0) {
                throw new IOException("cannot create the credentials: " + read(log));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    synchronized void start() {
        if (process != null && process.isAlive()) {
            return;
        }
        Path log = home.resolve("gateway.log");
        try {
            process = launch(
                    List.of(
                            ChildMain.class.getName(),
                            "serve",
                            "--dev=" + devDirectory(),
                            "--port=" + port,
                            "--console-port=0"),
                    log);
            long deadline = System.nanoTime() + TIMEOUT.toNanos();
            Matcher ready = READY.matcher("");
            while (!ready.reset(read(log)).find()) {
                if (process.waitFor(POLL_MILLIS, TimeUnit.MILLISECONDS) || System.nanoTime() - deadline > 0) {
                    throw new IOException("the gateway did not start: " + read(log));
                }
            }
            port = Integer.parseInt(ready.group(1));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new UncheckedIOException(new InterruptedIOException("interrupted while the gateway was starting"));
        }
    }

    private Process launch(List<String> arguments, Path log) throws IOException {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "@" + JVM_OPTIONS,
                "-XX:TieredStopAtLevel=1", // A test needs a quick start more than peak speed.
                "-Djava.io.tmpdir=" + home,
                "-cp",
                JAR + ":."));
        command.addAll(arguments);
        ProcessBuilder builder = new ProcessBuilder(command)
                .directory(home.toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile());
        // These variables belong to the test, and may hold settings, an agent or a debugger's port.
        builder.environment().keySet().removeIf(name -> name.matches("ROLLCALL_.*|(JDK_|_)?JAVA_(TOOL_)?OPTIONS"));
        return builder.start();
    }

    private static String read(Path log) throws IOException {
        return new String(Files.readAllBytes(log), Charset.defaultCharset());
    }

    synchronized void stop() {
        if (process != null) {
            process.toHandle().destroy(); // Process.destroy would also close the pipe that ChildMain watches.
            awaitExit(process);
            process = null;
        }
    }

    /** Returns whether the process has exited by itself. After a timeout or an interrupt, it is killed. */
    private static boolean awaitExit(Process child) {
        try {
            if (child.waitFor(TIMEOUT)) {
                return true;
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
        child.toHandle().destroyForcibly();
        child.onExit().join();
        return false;
    }

    private synchronized void delete() {
        stop();
        ChildMain.delete(home);
    }

    @Override
    public void close() {
        delete();
        try {
            Runtime.getRuntime().removeShutdownHook(cleanup);
        } catch (IllegalStateException shuttingDown) {
            // The hook is running, and finds nothing left to delete.
        }
    }
}
