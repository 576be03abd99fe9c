package io.rollcall.bench;

import com.google.common.io.Closer;
import io.rollcall.bench.Comparison.Samples;
import io.rollcall.server.access.cert.PemFile;
import io.rollcall.tls.ServerTrust;
import java.io.BufferedReader;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/**
 * Measures how a flood of requests ({@link Flooder}) or of TLS handshakes ({@link HandshakeBurst}) affects the
 * gateway's other users. During the flood, the benchmark measures the latency of another tenant's heartbeats, of that
 * tenant's new connections, and of requests to the console's port.
 */
record FloodBenchmark(Testbed testbed) {
    private static final List<String> TIMEOUTS = List.of("--node-timeout", "6s", "--heartbeat-interval", "1s");

    /**
     * The pause between two latency measurements during a flood. It applies both to the requests to the console's port
     * and to the new connections.
     */
    private static final Duration POLL_INTERVAL = Duration.ofMillis(500);

    /**
     * The number of nodes in the flooding tenant's namespace. It equals the default quota, so that the gateway's
     * replies to the flood contain the largest possible node lists.
     */
    private static final int NODES = 10_000;

    private static final double MEBIBYTE = 1 << 20;

    /**
     * One kind of flood, and the program that generates it. The program prints an empty line when the flood starts.
     * When the flood is over, it prints the number of replies that it has received.
     */
    private record Flood(String name, Class<?> program, String argument) {
        boolean sendsRequests() {
            return program == Flooder.class;
        }
    }

    /** A gateway under test, with the node and the HTTP client that measure how the flood affects other users. */
    private record Gateway(ServerProcess server, Bystander node, HttpClient browser) {}

    void measure() throws Exception {
        measure(new Flood("lists and registrations", Flooder.class, "8"));
        for (HandshakeBurst.Kind kind : HandshakeBurst.Kind.values()) {
            String name = kind.connections + " " + kind.name().toLowerCase(Locale.ROOT) + " handshakes";
            measure(new Flood(name, HandshakeBurst.class, kind.name()));
        }
    }

    private void measure(Flood flood) throws Exception {
        try (Closer closer = Closer.create()) {
            Comparison comparison = new Comparison();
            Map<String, Gateway> targets = new LinkedHashMap<>();
            for (Build build : testbed.builds()) {
                Gateway target = start(build, flood, closer);
                comparison
                        .samplesOf(build.name())
                        .add("live heap before, MiB", target.server.liveHeapBytes() / MEBIBYTE);
                if (flood.sendsRequests()) {
                    run(flood, target, Samples.DISCARDED);
                }
                targets.put(build.name(), target);
                comparison.add(build.name(), samples -> run(flood, target, samples));
            }
            comparison.run();
            for (Map.Entry<String, Gateway> target : targets.entrySet()) {
                long heap = target.getValue().server.liveHeapBytes();
                comparison.samplesOf(target.getKey()).add("live heap after, MiB", heap / MEBIBYTE);
            }
            comparison.print("Another tenant during a flood of " + flood.name);
        }
    }

    private Gateway start(Build build, Flood flood, Closer closer) throws Exception {
        Path dataDir = flood.sendsRequests()
                ? testbed.createStore(NODES)
                : Files.createTempDirectory(testbed.scratch(), "floods");
        // A flood of requests runs against a store that is prefilled with nodes. Those nodes send no heartbeats, so
        // they need long timeouts to keep their leases.
        List<String> timeouts = flood.sendsRequests() ? Nodes.LONG_TIMEOUTS : TIMEOUTS;
        ServerProcess gateway = closer.register(ServerProcess.gateway(build, testbed.certs(), dataDir, timeouts));
        ServerTrust trust =
                PemFile.serverTrust("the gateway's CA", testbed.certs().resolve("gateway/ca.pem"));
        HttpClient browser =
                HttpClient.newBuilder().sslContext(trust.sslContext()).build();
        Bystander node = closer.register(new Bystander(testbed.certs(), gateway.port()));
        // Make the first requests before measuring. They load classes in the gateway, which must not count as delay or
        // as heap growth caused by the flood.
        node.register();
        requestConsoleAndProbe(gateway, browser);
        return new Gateway(gateway, node, browser);
    }

    private void run(Flood flood, Gateway target, Samples samples) throws Exception {
        target.node.register();
        List<Double> quiet = target.node.sendHeartbeats(Duration.ofSeconds(4));
        samples.add("heartbeat p99 without the flood, ms", Bystander.percentile(quiet, 99));
        Process process = launch(flood, target.server);
        ExecutorService pollers = Executors.newFixedThreadPool(2);
        try (BufferedReader output = process.inputReader()) {
            long revision = target.node.revision();
            // The flooding program needs several seconds to start. Keep sending heartbeats meanwhile, or the gateway
            // would suspect the measuring node.
            Future<String> started = pollers.submit(output::readLine);
            target.node.sendHeartbeatsWhile(() -> !started.isDone());
            started.get();
            long start = System.nanoTime();
            Future<Double> slowestConnection = pollers.submit(() -> slowest(process, () -> connect(target)));
            Future<Double> slowestConsole =
                    pollers.submit(() -> slowest(process, () -> requestConsoleAndProbe(target.server, target.browser)));
            List<Double> millis = new ArrayList<>(target.node.sendHeartbeatsWhile(process::isAlive));
            samples.add("duration, s", (System.nanoTime() - start) / 1e9);
            // Keep measuring after the flood. All of its sockets close when its process exits, which also causes work
            // for the gateway.
            millis.addAll(target.node.sendHeartbeats(Duration.ofSeconds(2)));
            millis.sort(null);
            if (process.waitFor() != 0) {
                throw new IOException("the process that floods the gateway failed (see its output above)");
            }
            samples.add("rounds with a suspected node, % (see the mean)", target.node.revision() == revision ? 0 : 100);
            samples.add("answered", Double.parseDouble(output.readLine()));
            samples.add("slowest new connection, ms", slowestConnection.get());
            samples.add("slowest console or probe, ms", slowestConsole.get());
            samples.add("heartbeat p50, ms", Bystander.percentile(millis, 50));
            samples.add("heartbeat p99, ms", Bystander.percentile(millis, 99));
            samples.add("slowest heartbeat, ms", Bystander.percentile(millis, 100));
        } finally {
            pollers.shutdownNow();
            process.destroyForcibly();
        }
    }

    private Process launch(Flood flood, ServerProcess gateway) throws IOException {
        List<String> command = new ArrayList<>();
        if (flood.sendsRequests()) {
            // A real flood comes from another machine, and does not compete with the gateway for the CPU. Give the
            // flooding process only CPU time that is otherwise idle (see chrt(1)).
            command.addAll(List.of("chrt", "--idle", "0"));
        }
        command.addAll(List.of(ServerProcess.JAVA, "-cp", System.getProperty("java.class.path")));
        command.addAll(List.of(
                flood.program.getName(), testbed.certs().toString(), Integer.toString(gateway.port()), flood.argument));
        return new ProcessBuilder(command)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
    }

    private interface Request {
        void send() throws IOException, InterruptedException;
    }

    /** Repeats a request until the flood is over, and returns the longest latency in milliseconds. */
    private static double slowest(Process process, Request request) throws IOException, InterruptedException {
        double slowest = 0;
        do {
            long start = System.nanoTime();
            request.send();
            slowest = Math.max(slowest, (System.nanoTime() - start) / 1e6);
        } while (!process.waitFor(POLL_INTERVAL));
        return slowest;
    }

    private void connect(Gateway target) throws IOException {
        try (Bystander newcomer = new Bystander(testbed.certs(), target.server.port())) {
            newcomer.revision();
        }
    }

    private static void requestConsoleAndProbe(ServerProcess gateway, HttpClient browser)
            throws IOException, InterruptedException {
        for (String path : List.of("/", "/readyz")) {
            URI uri = URI.create("https://localhost:" + gateway.consolePort() + path);
            int status = browser.send(HttpRequest.newBuilder(uri).build(), BodyHandlers.discarding())
                    .statusCode();
            if (status != 200 && status != 401) { // The console's pages require a sign-in.
                throw new IOException(uri + " returned the status " + status);
            }
        }
    }
}
