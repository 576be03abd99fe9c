package io.rollcall.bench;

import static io.rollcall.bench.Bystander.percentile;

import com.google.common.io.Closer;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Measures the heartbeat latency of one tenant while another tenant floods the gateway with requests. Phases with and
 * without the flood alternate within one run.
 *
 * <p>A real flood would come from another machine and would not compete with the gateway for CPU time. To approximate
 * such a flood, the flooding process ({@link Flooder}) runs under the scheduler's idle policy (see chrt(1)). That
 * policy gives the process only the CPU time that other processes leave unused.
 */
final class FloodBenchmark {
    private static final Duration WARM_UP = Duration.ofSeconds(15);
    private static final Duration MEASUREMENT_TIME = Duration.ofSeconds(4);

    /**
     * The time allowed for the flooding process to open its connections. Heartbeat latency is not measured during this
     * time.
     */
    private static final Duration CONNECT_TIME = Duration.ofSeconds(5);

    /**
     * The number of nodes in the flooding tenant's namespace. The number equals the default node quota, so that the
     * node lists are as large as possible.
     */
    private static final int NODES = 10_000;

    /** The suffix that is added to a server's name in the results to mark measurements taken without a flood. */
    private static final String QUIET = ", no flood";

    private final List<Build> builds;
    private final Path certs;
    private final Path scratch;

    FloodBenchmark(List<Build> builds, Path certs, Path scratch) {
        this.builds = builds;
        this.certs = certs;
        this.scratch = scratch;
    }

    Table measure() throws Exception {
        Path filled = Files.createTempDirectory(scratch, "floods");
        PrefilledStore.create(filled, NODES);
        Comparison p50 = new Comparison();
        Comparison p99 = new Comparison();
        try (Closer closer = Closer.create()) {
            Map<String, Comparison.Measurement> measurements = new LinkedHashMap<>();
            for (Build build : builds) {
                Path dataDir = PrefilledStore.copyAsSchemaV1(filled, scratch);
                ServerProcess gateway =
                        closer.register(ServerProcess.gateway(build, certs, dataDir, Nodes.LONG_TIMEOUTS));
                Bystander node = closer.register(new Bystander(certs, gateway.port()));
                node.register();
                runFlood(gateway, node, WARM_UP);
                measurements.put(build.name(), () -> {
                    List<Double> quiet = node.sendHeartbeats(MEASUREMENT_TIME);
                    p50.add(build.name() + QUIET, percentile(quiet, 50));
                    p99.add(build.name() + QUIET, percentile(quiet, 99));
                    FloodResult flooded = runFlood(gateway, node, MEASUREMENT_TIME);
                    p50.add(build.name(), percentile(flooded.millis, 50));
                    p99.add(build.name(), percentile(flooded.millis, 99));
                    return flooded.repliesPerSecond;
                });
            }
            return table(Comparison.of(measurements), p50, p99);
        }
    }

    private Table table(Comparison replies, Comparison p50, Comparison p99) {
        Table table = new Table(
                "Heartbeat latency in one namespace while " + NODES + " nodes in another namespace flood the gateway"
                        + Comparison.TITLE_SUFFIX,
                "server",
                "replies per second to the flooding nodes",
                "p50 latency, ms",
                "p99 latency, ms",
                "p99 with flood / p99 without flood",
                "p99 ratio (gateway / row)");
        for (Build build : builds) {
            String name = build.name();
            table.row(name + QUIET, "", p50.median(name + QUIET), p99.median(name + QUIET));
            table.row(
                    name,
                    Math.round(replies.median(name)),
                    p50.median(name),
                    p99.median(name),
                    p99.ratio(name, name + QUIET),
                    p99.gatewayRatio(name));
        }
        return table;
    }

    private record FloodResult(List<Double> millis, double repliesPerSecond) {}

    private FloodResult runFlood(ServerProcess gateway, Bystander node, Duration time)
            throws IOException, InterruptedException {
        long seconds = CONNECT_TIME.plus(time).toSeconds();
        Process flooder = new ProcessBuilder(
                        "chrt",
                        "--idle",
                        "0",
                        ServerProcess.JAVA,
                        "-cp",
                        System.getProperty("java.class.path"),
                        Flooder.class.getName(),
                        certs.toString(),
                        Integer.toString(gateway.port()),
                        Long.toString(seconds))
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        try (BufferedReader output = flooder.inputReader()) {
            node.sendHeartbeats(CONNECT_TIME);
            List<Double> millis = node.sendHeartbeats(time);
            String replyCount = output.readLine();
            flooder.waitFor();
            if (replyCount == null) {
                throw new IOException("the process that floods the gateway failed (see its output above)");
            }
            if (node.hasExpired()) {
                throw new IOException("a heartbeat was not acknowledged, so the node has lost its lease");
            }
            return new FloodResult(millis, Double.parseDouble(replyCount) / seconds);
        } finally {
            flooder.destroyForcibly();
        }
    }
}
