package io.rollcall.bench;

import com.google.common.io.Closer;
import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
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
import java.util.concurrent.TimeUnit;

/**
 * Measures how a flood of requests ({@link Flooder}) or of TLS handshakes ({@link HandshakeBurst}) affects another
 * tenant: its heartbeats, a connection that it opens during the flood, and the console's port.
 */
final class FloodBenchmark {
    private static final List<String> TIMEOUTS = List.of("--node-timeout", "6s", "--heartbeat-interval", "1s");

    /** The time between two requests to the console's port, and between two new connections. */
    private static final Duration POLL_INTERVAL = Duration.ofMillis(500);

    /** The default node quota, so that the lists of the flooding tenant are as large as possible. */
    private static final int NODES = 10_000;

    private final List<Build> builds;
    private final Path certs;
    private final Path scratch;
    private final Comparison quietP99 = new Comparison();
    private final Comparison p50 = new Comparison();
    private final Comparison p99 = new Comparison();
    private final Comparison connection = new Comparison();
    private final Comparison console = new Comparison();
    private final Comparison seconds = new Comparison();
    private final Comparison answered = new Comparison();
    private final Map<String, Integer> suspicions = new LinkedHashMap<>();

    /** A program that prints an empty line when its flood starts, and the number of replies when it is over. */
    private record Flood(String name, Class<?> program, String argument) {
        boolean sendsRequests() {
            return program == Flooder.class;
        }
    }

    /** A gateway under test, with the clients of the other tenant. */
    private record Target(ServerProcess gateway, Bystander node, HttpClient browser, long initialHeapBytes) {}

    FloodBenchmark(List<Build> builds, Path certs, Path scratch) {
        this.builds = builds;
        this.certs = certs;
        this.scratch = scratch;
    }

    Table measure() throws Exception {
        Table table = new Table(
                "Another tenant during a flood" + Comparison.TITLE_SUFFIX,
                "server and flood",
                "answered",
                "duration, s",
                "heartbeat p50, ms",
                "heartbeat p99, ms",
                "p99 without the flood, ms",
                "slowest heartbeat, ms",
                "ratio (gateway / row)",
                "slowest new connection, ms",
                "slowest console or probe, ms",
                "rounds with a suspected node",
                "live heap before and after, MiB");
        measure(new Flood("lists and registrations", Flooder.class, "8"), table);
        for (HandshakeBurst.Kind kind : HandshakeBurst.Kind.values()) {
            String name = kind.connections + " " + kind.name().toLowerCase(Locale.ROOT) + " handshakes";
            measure(new Flood(name, HandshakeBurst.class, kind.name()), table);
        }
        return table;
    }

    private void measure(Flood flood, Table table) throws Exception {
        try (Closer closer = Closer.create()) {
            Map<String, Target> targets = new LinkedHashMap<>();
            Map<String, Comparison.Measurement> measurements = new LinkedHashMap<>();
            for (Build build : builds) {
                Target target = start(build, flood, closer);
                if (flood.sendsRequests()) {
                    run(flood, target, "warm-up");
                }
                targets.put(build.name(), target);
                measurements.put(build.name(), () -> run(flood, target, build.name() + ", " + flood.name));
            }
            Comparison slowest = Comparison.of(measurements);
            for (Map.Entry<String, Target> target : targets.entrySet()) {
                String name = target.getKey();
                String label = name + ", " + flood.name;
                table.row(
                        label,
                        Math.round(answered.median(label)),
                        seconds.median(label),
                        p50.median(label),
                        p99.median(label),
                        quietP99.median(label),
                        slowest.median(name),
                        slowest.gatewayRatio(name),
                        connection.median(label),
                        console.median(label),
                        suspicions.getOrDefault(label, 0),
                        (target.getValue().initialHeapBytes >> 20) + ", "
                                + (target.getValue().gateway.liveHeapBytes() >> 20));
            }
        }
    }

    private Target start(Build build, Flood flood, Closer closer) throws IOException, InterruptedException {
        Path dataDir = Files.createTempDirectory(scratch, "floods");
        if (flood.sendsRequests()) {
            PrefilledStore.create(dataDir, NODES);
        }
        // The prefilled nodes send no heartbeats, and must not expire.
        List<String> timeouts = flood.sendsRequests() ? Nodes.LONG_TIMEOUTS : TIMEOUTS;
        ServerProcess gateway = closer.register(ServerProcess.gateway(build, certs, dataDir, timeouts));
        JdkSslContext tls = (JdkSslContext) SslContextBuilder.forClient()
                .sslProvider(SslProvider.JDK)
                .trustManager(certs.resolve("gateway/ca.pem").toFile())
                .build();
        HttpClient browser = HttpClient.newBuilder().sslContext(tls.context()).build();
        Bystander node = closer.register(new Bystander(certs, gateway.port()));
        // The first requests load classes, which must not count as delay or as growth of the heap.
        node.register();
        requestConsoleAndProbe(gateway, browser);
        return new Target(gateway, node, browser, gateway.liveHeapBytes());
    }

    /** Returns the latency of the slowest heartbeat in milliseconds. */
    private double run(Flood flood, Target target, String label) throws Exception {
        target.node.register();
        quietP99.add(label, Bystander.percentile(target.node.sendHeartbeats(Duration.ofSeconds(4)), 99));
        Process process = launch(flood, target.gateway);
        ExecutorService pollers = Executors.newFixedThreadPool(2);
        try (BufferedReader output = process.inputReader()) {
            long revision = target.node.revision();
            // The flood takes seconds to prepare, and a node that is silent for so long would be suspected.
            Future<String> started = pollers.submit(output::readLine);
            target.node.sendHeartbeatsWhile(() -> !started.isDone());
            started.get();
            long start = System.nanoTime();
            Future<Double> slowestConnection = pollers.submit(() -> slowest(process, () -> connect(target)));
            Future<Double> slowestConsole = pollers.submit(
                    () -> slowest(process, () -> requestConsoleAndProbe(target.gateway, target.browser)));
            List<Double> millis = new ArrayList<>(target.node.sendHeartbeatsWhile(process::isAlive));
            seconds.add(label, (System.nanoTime() - start) / 1e9);
            // All sockets of the flood close when its process exits, which also causes work.
            millis.addAll(target.node.sendHeartbeats(Duration.ofSeconds(2)));
            millis.sort(null);
            if (process.waitFor() != 0) {
                throw new IOException("the process that floods the gateway failed (see its output above)");
            }
            suspicions.merge(label, target.node.revision() == revision ? 0 : 1, Integer::sum);
            answered.add(label, Double.parseDouble(output.readLine()));
            connection.add(label, slowestConnection.get());
            console.add(label, slowestConsole.get());
            p50.add(label, Bystander.percentile(millis, 50));
            p99.add(label, Bystander.percentile(millis, 99));
            return Bystander.percentile(millis, 100);
        } finally {
            pollers.shutdownNow();
            process.destroyForcibly();
        }
    }

    private Process launch(Flood flood, ServerProcess gateway) throws IOException {
        List<String> command = new ArrayList<>();
        if (flood.sendsRequests()) {
            // A real flood comes from another machine, so this one gets only unused CPU time (see chrt(1)).
            command.addAll(List.of("chrt", "--idle", "0"));
        }
        command.addAll(List.of(ServerProcess.JAVA, "-cp", System.getProperty("java.class.path")));
        command.addAll(
                List.of(flood.program.getName(), certs.toString(), Integer.toString(gateway.port()), flood.argument));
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
        } while (!process.waitFor(POLL_INTERVAL.toMillis(), TimeUnit.MILLISECONDS));
        return slowest;
    }

    private void connect(Target target) throws IOException {
        try (Bystander newcomer = new Bystander(certs, target.gateway.port())) {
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
