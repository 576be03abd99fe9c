package io.rollcall.cli.supervisor;

import io.rollcall.text.Durations;
import io.rollcall.text.Printable;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Starts and stops the server and the hooks. Values from other nodes reach them only as environment variables. */
final class Subprocess {
    private static final int MAX_OUTPUT_CHARS = 8192;
    private static final int MAX_REASON_CHARS = 300;
    private static final long POLL_MILLIS = 20;

    private final Process process;

    /** @param lines the end of the hook's standard output and standard error, without blank lines */
    record Result(int status, List<String> lines) {
        String lastLine() {
            return lines.isEmpty() ? "" : lines.get(lines.size() - 1);
        }

        String describe() {
            return "exit status " + status
                    + (lines.isEmpty() ? "" : ": " + Printable.line(lastLine(), MAX_REASON_CHARS));
        }
    }

    private Subprocess(ProcessBuilder builder, Map<String, String> variables) throws IOException {
        builder.environment().remove("ROLLCALL_JOIN_TOKEN");
        builder.environment().putAll(variables);
        process = builder.start();
    }

    static Subprocess startServer(List<String> command, Map<String, String> variables) {
        try {
            return new Subprocess(new ProcessBuilder(command).inheritIO(), variables);
        } catch (IOException e) {
            throw SupervisorException.failed("cannot start the server: " + e.getMessage());
        }
    }

    /** @throws IOException if the hook cannot be started, or was killed after the timeout */
    static Result runHook(String command, Map<String, String> variables, Duration timeout)
            throws IOException, InterruptedException {
        Subprocess hook =
                new Subprocess(new ProcessBuilder("/bin/sh", "-c", command).redirectErrorStream(true), variables);
        try {
            return hook.awaitResult(timeout);
        } finally {
            hook.kill();
        }
    }

    /** Never blocks in a read, because a process that the hook has left behind can keep the pipe open. */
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

    ProcessHandle handle() {
        return process.toHandle();
    }

    /** Waits for the given time, and fails if the server exits. A removed etcd member exits with status 0. */
    void requireRunningFor(Duration time) throws InterruptedException {
        if (process.waitFor(time.toMillis(), TimeUnit.MILLISECONDS)) {
            throw SupervisorException.failed("the server exited with status " + process.exitValue());
        }
    }

    /** Sends SIGTERM, and SIGKILL after the timeout. Ignores interrupts, so that the server never outlives the call. */
    void stop(Duration timeout, Consumer<String> log) {
        // If the command is a script that does not use exec, the server is among these processes.
        List<ProcessHandle> descendants =
                process.isAlive() ? process.descendants().toList() : List.of();
        process.destroy();
        process.onExit()
                .completeOnTimeout(process, timeout.toSeconds(), TimeUnit.SECONDS)
                .join();
        if (process.isAlive()) {
            log.accept("the server did not stop within " + Durations.format(timeout) + "; killing it");
            kill();
        }
        descendants.forEach(ProcessHandle::destroyForcibly);
        process.onExit().join();
    }

    /** Sends SIGKILL to the process and its descendants. May be called from any thread. */
    void kill() {
        List<ProcessHandle> descendants =
                process.isAlive() ? process.descendants().toList() : List.of();
        process.destroyForcibly();
        descendants.forEach(ProcessHandle::destroyForcibly);
    }
}
