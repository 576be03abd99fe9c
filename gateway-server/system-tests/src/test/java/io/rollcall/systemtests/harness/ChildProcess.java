package io.rollcall.systemtests.harness;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.server.testing.Checkout;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.awaitility.Awaitility;

/** A process started by a test, with its captured output. Closing this object kills the process. */
public final class ChildProcess implements AutoCloseable {
    private final Process process;
    private final List<String> lines = new CopyOnWriteArrayList<>();
    private final Thread reader;

    private ChildProcess(Process process) {
        this.process = process;
        reader = new Thread(this::readOutput, "output of " + process.pid());
        reader.setDaemon(true);
        reader.start();
    }

    /** Starts a JVM that runs {@code main}. The class path has the format of {@code java -cp}. */
    public static ChildProcess java(String classPath, String main, List<String> arguments) {
        return java(List.of(), classPath, main, arguments, Map.of());
    }

    /**
     * Like {@link #java(String, String, List)}, with a wrapper command and environment variables.
     *
     * @param wrapper a command that launches the JVM, or an empty list to launch the JVM directly
     * @param environment variables to add to the inherited environment
     */
    public static ChildProcess java(
            List<String> wrapper,
            String classPath,
            String main,
            List<String> arguments,
            Map<String, String> environment) {
        return java(wrapper, List.of("-XX:+ExitOnOutOfMemoryError"), classPath, main, arguments, environment);
    }

    /** Like {@link #java(List, String, String, List, Map)}, with additional JVM options. */
    public static ChildProcess java(
            List<String> wrapper,
            List<String> jvmOptions,
            String classPath,
            String main,
            List<String> arguments,
            Map<String, String> environment) {
        List<String> command = new ArrayList<>(wrapper);
        command.addAll(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx256m",
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "--enable-native-access=ALL-UNNAMED",
                "--add-opens=java.base/jdk.internal.misc=ALL-UNNAMED", // For Pekko 2
                "--sun-misc-unsafe-memory-access=allow"));
        command.addAll(jvmOptions);
        command.addAll(List.of("-cp", classPath, main));
        command.addAll(arguments);
        try {
            return command(command, environment);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Starts the packaged {@code rollcall} command. */
    public static ChildProcess rollcall(
            List<String> wrapper, List<String> jvmOptions, Map<String, String> environment, String... arguments) {
        return java(
                wrapper,
                jvmOptions,
                Checkout.classPath("gateway-client/cli", "rollcall-cli"),
                "io.rollcall.cli.Main",
                List.of(arguments),
                environment);
    }

    /** Starts an arbitrary command, with additional environment variables. */
    public static ChildProcess command(List<String> command, Map<String, String> environment) throws IOException {
        ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
        builder.environment().putAll(environment);
        return new ChildProcess(builder.start());
    }

    private void readOutput() {
        try (BufferedReader reader = process.inputReader()) {
            for (String line = reader.readLine(); line != null; line = reader.readLine()) {
                lines.add(line);
                System.out.println("[" + process.pid() + "] " + line); // Surefire writes this to the test's log.
            }
        } catch (IOException e) {
            lines.add("(cannot read further output: " + e.getMessage() + ")");
        }
    }

    /** Waits until the process prints a line with the given prefix, and returns that line. */
    public String awaitLine(String prefix) {
        Awaitility.await("a line starting with '" + prefix + "'")
                // Give up only when the output reader thread has finished. The process may exit before its last lines
                // have been read.
                .failFast("the process exited; its output: " + lines, () -> !reader.isAlive() && find(prefix) == null)
                .until(() -> find(prefix) != null);
        return find(prefix);
    }

    /** Waits until the process prints a line that contains the text. */
    public void awaitText(String text) {
        Awaitility.await("a line with '" + text + "'").untilAsserted(() -> {
            if (reader.isAlive()) {
                assertThat(lines).anyMatch(line -> line.contains(text));
            }
        });
        assertThat(lines).anyMatch(line -> line.contains(text));
    }

    private String find(String prefix) {
        return lines.stream()
                .filter(line -> line.startsWith(prefix))
                .findFirst()
                .orElse(null);
    }

    public List<String> lines() {
        return lines;
    }

    /** Writes a line to the standard input of the process. */
    public void type(String line) throws IOException {
        process.getOutputStream().write((line + "\n").getBytes(StandardCharsets.UTF_8));
        process.getOutputStream().flush();
    }

    public long pid() {
        return process.pid();
    }

    public boolean isAlive() {
        return process.isAlive();
    }

    /** Sends SIGTERM, waits until the process exits, and returns its exit code. */
    public int terminate() throws IOException, InterruptedException {
        // Do not use Process.destroy(), which also closes the output pipe and would lose the last lines.
        signal("-TERM");
        return exitCode();
    }

    /** Like {@link #terminate}, but does not fail if the process has already exited. */
    public void terminateIfAlive() throws InterruptedException {
        process.toHandle().destroy(); // Unlike Process.destroy(), this leaves the output pipe open.
        exitCode();
    }

    /** Sends SIGINT like Ctrl-C, waits until the process exits, and returns its exit code. */
    public int interrupt() throws IOException, InterruptedException {
        signal("-INT");
        return exitCode();
    }

    /** Pauses the process (SIGSTOP) until {@link #resume} is called. */
    public void pause() throws IOException, InterruptedException {
        signal("-STOP");
    }

    /** Resumes a paused process (SIGCONT). */
    public void resume() throws IOException, InterruptedException {
        signal("-CONT");
    }

    /** Sends SIGHUP, which makes a gateway reload its files. */
    public void sendSighup() throws IOException, InterruptedException {
        signal("-HUP");
    }

    private void signal(String signal) throws IOException, InterruptedException {
        // A minimal system has kill only as a builtin of its shell.
        int exit = new ProcessBuilder("sh", "-c", "kill " + signal + " " + process.pid())
                .inheritIO()
                .start()
                .waitFor();
        if (exit != 0) {
            throw new AssertionError("kill " + signal + " " + process.pid() + " exited with code " + exit);
        }
    }

    /** Kills the process (SIGKILL), and waits until it has released its ports and file locks. */
    public void kill() {
        // Process.destroyForcibly() would close the output pipe, and lose the lines that are still in it.
        process.toHandle().destroyForcibly();
        awaitExit();
    }

    /** In a long test, the ID of an exited process can be reused, and {@code onExit} would wait for its new owner. */
    private void awaitExit() {
        if (process.isAlive()) {
            process.onExit().join();
        }
    }

    public int exitCode() throws InterruptedException {
        if (!process.waitFor(JvmSetup.TIMEOUT)) {
            process.destroyForcibly();
            throw new AssertionError("the process did not exit within " + JvmSetup.TIMEOUT + "; its output: " + lines);
        }
        reader.join(JvmSetup.TIMEOUT.toMillis()); // Wait until all output has been read.
        return process.exitValue();
    }

    /** Kills the process and waits until it has exited and released its ports and files. */
    @Override
    public void close() {
        process.destroyForcibly();
        awaitExit();
    }
}
