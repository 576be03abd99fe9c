package io.rollcall.cli.supervisor;

import io.rollcall.file.FileErrors;
import io.rollcall.text.Durations;
import io.rollcall.text.Printable;
import java.io.IOException;
import java.io.InputStream;
import java.lang.ProcessBuilder.Redirect;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Starts and stops the server and the hooks (the check and position commands). Values from other nodes are passed to
 * them only as environment variables, so that a shell never evaluates those values as code.
 */
final class Subprocess {
    private static final int MAX_OUTPUT_CHARS = 8192;
    private static final int MAX_REASON_CHARS = 300;
    private static final long POLL_MILLIS = 20;
    private static final int CANNOT_EXECUTE = 126;
    private static final int NOT_FOUND = 127;

    /**
     * How long the supervisor waits after the server has exited, before it treats the exit as a crash. Ctrl-C signals
     * the whole process group, so the server can exit just before the supervisor notices that it is being stopped too.
     */
    private static final long SIGNAL_DELAY_MILLIS = 250;

    /**
     * The launcher {@code bin/rollcall} changes some environment variables for the JVM. It saves each original under
     * this prefix, as "=VALUE", or as "" if the variable was unset.
     */
    private static final String SAVED = "ROLLCALL_SAVED_";

    /**
     * A script that copies the server's output to the supervisor's standard output. If the reader of that output goes
     * away, the script discards the rest. Without the script, the server's next write would kill it with SIGPIPE.
     */
    private static final String LOG_RELAY = "trap '' HUP INT QUIT PIPE TERM USR1 USR2 ALRM; cat || exec cat >/dev/null";

    private final Process process;

    /** @param lines the end of the hook's standard output and standard error, without blank lines */
    record Result(int status, List<String> lines) {
        boolean couldNotStart() {
            return status == CANNOT_EXECUTE || status == NOT_FOUND;
        }

        String lastLine() {
            return lines.isEmpty() ? "" : lines.getLast();
        }

        String describe() {
            return "exit status " + status
                    + (lines.isEmpty() ? "" : ": " + Printable.line(lastLine(), MAX_REASON_CHARS));
        }
    }

    private Subprocess(Process process) {
        this.process = process;
    }

    /**
     * Prepares a process with the environment and signal settings that the supervisor was started with, by undoing the
     * changes of the launcher {@code bin/rollcall} and of the JVM.
     */
    private static ProcessBuilder prepare(List<String> command, Map<String, String> variables) {
        Stream<String> wrapper =
                System.getenv().getOrDefault("ROLLCALL_WRAPPER", "").lines();
        var builder =
                new ProcessBuilder(Stream.concat(wrapper, command.stream()).toList());
        Map<String, String> environment = builder.environment();
        System.getenv().forEach((name, saved) -> {
            if (name.startsWith(SAVED)) {
                String original = saved.isEmpty() ? null : saved.substring(1);
                environment.compute(name.substring(SAVED.length()), (_, _) -> original);
                environment.remove(name);
            }
        });
        environment.keySet().removeAll(List.of("ROLLCALL_JOIN_TOKEN", "ROLLCALL_WRAPPER", "NOTIFY_SOCKET"));
        environment.putAll(variables);
        return builder.redirectErrorStream(true);
    }

    static Subprocess startServer(List<String> command, Map<String, String> variables) {
        List<ProcessBuilder> pipeline = List.of(
                prepare(command, variables).redirectInput(Redirect.INHERIT),
                prepare(List.of("/bin/sh", "-c", LOG_RELAY), Map.of()).redirectOutput(Redirect.INHERIT));
        try {
            return new Subprocess(ProcessBuilder.startPipeline(pipeline).getFirst());
        } catch (IOException e) {
            throw SupervisorException.failed("cannot start the server: " + e.getMessage());
        }
    }

    /**
     * Runs a shell command (a hook), and returns its exit status and output.
     *
     * @throws IOException if the hook does not finish within the timeout, in which case it is killed
     */
    static Result runHook(String command, Map<String, String> variables, Duration timeout)
            throws IOException, InterruptedException {
        Subprocess hook;
        try {
            hook = new Subprocess(
                    prepare(List.of("/bin/sh", "-c", command), variables).start());
        } catch (IOException | OutOfMemoryError e) { // The JVM throws the error if it cannot create a thread.
            return new Result(CANNOT_EXECUTE, List.of(FileErrors.describe(e)));
        }
        try {
            return hook.awaitResult(timeout);
        } finally {
            hook.kill();
        }
    }

    /**
     * Collects the hook's output until it exits. Reads only what is available, because a process that the hook has left
     * behind can keep the pipe open, and a blocking read would never return.
     */
    private Result awaitResult(Duration timeout) throws IOException, InterruptedException {
        process.getOutputStream().close();
        InputStream pipe = process.getInputStream();
        StringBuilder output = new StringBuilder();
        long start = System.nanoTime();
        while (Duration.ofNanos(System.nanoTime() - start).compareTo(timeout) < 0) {
            boolean hasExited = process.waitFor(POLL_MILLIS, TimeUnit.MILLISECONDS);
            output.append(new String(pipe.readNBytes(pipe.available()), StandardCharsets.UTF_8));
            output.delete(0, Math.max(0, output.length() - MAX_OUTPUT_CHARS));
            if (hasExited) {
                Stream<String> lines = output.toString().lines().map(String::strip);
                return new Result(
                        process.exitValue(),
                        lines.filter(line -> !line.isEmpty()).toList());
            }
        }
        throw new IOException("it did not finish within " + Durations.format(timeout) + ", and was killed");
    }

    boolean hasFinished() {
        return !process.isAlive() && process.exitValue() == 0;
    }

    ProcessHandle handle() {
        return process.toHandle();
    }

    /**
     * Waits for the given time, and throws if the server exits. Even status 0 is a failure, because etcd exits with 0
     * when its member is removed.
     */
    void requireRunningFor(Duration time) throws InterruptedException {
        if (process.waitFor(time)) {
            Thread.sleep(SIGNAL_DELAY_MILLIS);
            throw SupervisorException.exited(
                    process.exitValue(), "the server exited with status " + process.exitValue());
        }
    }

    /** Sends SIGTERM, and SIGKILL after the timeout. Ignores interrupts, so that the server never outlives the call. */
    void stop(Duration timeout, Consumer<String> log) {
        // If the command is a script that does not use exec, SIGTERM reaches only the script, and the real server is
        // one of its descendants. List them now, so that they can be killed after the script has exited.
        List<ProcessHandle> descendants =
                process.isAlive() ? process.descendants().toList() : List.of();
        process.destroy();
        awaitExit(timeout);
        if (process.isAlive()) {
            log.accept("the server did not stop within " + Durations.format(timeout) + "; killing it");
            kill();
        }
        descendants.forEach(ProcessHandle::destroyForcibly);
        process.onExit().join();
    }

    /** Waits until the process exits or the timeout has passed. Ignores interrupts. */
    void awaitExit(Duration timeout) {
        process.onExit()
                .completeOnTimeout(process, timeout.toMillis(), TimeUnit.MILLISECONDS)
                .join();
    }

    /** Sends SIGKILL to the process and its descendants. May be called from any thread. */
    void kill() {
        List<ProcessHandle> descendants =
                process.isAlive() ? process.descendants().toList() : List.of();
        process.destroyForcibly();
        descendants.forEach(ProcessHandle::destroyForcibly);
    }
}
