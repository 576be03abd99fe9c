package io.rollcall.bench;

import io.rollcall.bench.Comparison.Samples;
import java.io.BufferedReader;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.FutureTask;

/**
 * Runs a {@link Bystander} in its own JVM. While the benchmark's JVM reconnects 10,000 nodes, its garbage collections
 * take hundreds of milliseconds, which would count as the gateway's latency.
 */
final class BystanderProcess implements Closeable {
    private final Process process;
    private final BufferedReader replies;

    BystanderProcess(Path certs, int port) throws IOException {
        process = new ProcessBuilder(
                        ServerProcess.JAVA,
                        "@gateway-server/app/jvm.options",
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        System.getProperty("java.class.path"),
                        BystanderProcess.class.getName(),
                        certs.toString(),
                        Integer.toString(port))
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        replies = process.inputReader();
    }

    /** Makes the node connect and register, and returns when it begins to send heartbeats. */
    void start() throws IOException {
        var _ = request();
    }

    /** Ends the heartbeats, and records their latencies under names that begin with the phase. */
    void stop(String phase, Samples samples) throws IOException {
        String[] millis = request().split(" ", -1);
        samples.add(phase + ": another tenant's p50, ms", Double.parseDouble(millis[0]));
        samples.add(phase + ": another tenant's p99, ms", Double.parseDouble(millis[1]));
    }

    private String request() throws IOException {
        process.getOutputStream().write('\n');
        process.getOutputStream().flush();
        String reply = replies.readLine();
        if (reply == null) {
            throw new IOException("the other tenant's node has exited (see its output above)");
        }
        return reply;
    }

    @Override
    public void close() {
        process.destroyForcibly();
    }

    /**
     * Starts a measurement at one byte of the standard input, and ends it at the next. Prints a line for each.
     *
     * @param arguments the certificate directory and the gateway's port
     */
    public static void main(String[] arguments) throws IOException {
        while (System.in.read() >= 0) {
            try (Bystander bystander = new Bystander(Path.of(arguments[0]), Integer.parseInt(arguments[1]))) {
                bystander.register();
                IO.println();
                FutureTask<Integer> end = new FutureTask<>(System.in::read);
                Thread.ofPlatform().daemon().start(end);
                List<Double> millis = bystander.sendHeartbeatsWhile(() -> !end.isDone());
                IO.println(Bystander.percentile(millis, 50) + " " + Bystander.percentile(millis, 99));
            }
        }
    }
}
