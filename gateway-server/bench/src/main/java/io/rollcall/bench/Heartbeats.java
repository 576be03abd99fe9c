package io.rollcall.bench;

import com.google.common.io.Closer;
import io.grpc.ManagedChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Measures heartbeats, as calls and on streams, against a ceiling and the baseline.
 *
 * <p>What the JIT compiles differs from process to process and scatters the figure by a fifth, so the processes are
 * started anew several times.
 */
final class Heartbeats {
    private static final int STARTS = 4;
    private static final int ROUNDS_A_START = 6;
    private static final int HEARTBEAT_BYTES = 18;

    private static final Duration WARM_UP = Duration.ofMillis(300);
    private static final Duration TIME = Duration.ofSeconds(2);

    /** Ways to send heartbeats. */
    private enum Way {
        CALLS("Heartbeat, 4 × 16 in flight", "GatewayService/Heartbeat", 4, 16, "1.05"),
        STREAM("KeepAlive, 4 × 16 in flight", "rollcall.v1.GatewayService/KeepAlive", 4, 16, "1.05"),
        PACED("Heartbeat, 2,000 a second, 16 connections", "GatewayService/Heartbeat", 16, 0, "1.15");

        private static final int PER_SECOND = 2_000;

        private final String title;
        private final String method;
        private final int connections;
        private final int inFlight;
        private final String target;

        Way(String title, String method, int connections, int inFlight, String target) {
            this.title = title;
            this.method = method;
            this.connections = connections;
            this.inFlight = inFlight;
            this.target = target;
        }

        /** Calls come first, and have most of the code compiled for the other ways, too. */
        Duration mostWarmUp() {
            return Duration.ofSeconds(this == CALLS ? 60 : 10);
        }

        Load load(Nodes nodes) {
            List<ManagedChannel> channels = nodes.channels().subList(0, connections);
            return inFlight == 0
                    ? Load.paced(channels, method, Nodes::heartbeat, PER_SECOND)
                    : Load.closedLoop(channels, method, Nodes::heartbeat, inFlight);
        }
    }

    private final Path certs;
    private final Path scratch;
    private final @Nullable Build baseline;

    Heartbeats(Path certs, Path scratch, @Nullable Build baseline) {
        this.certs = certs;
        this.scratch = scratch;
        this.baseline = baseline;
    }

    Table measure() throws Exception {
        Table table = new Table(
                "Heartbeats; CPU of the server, and the median of " + STARTS * ROUNDS_A_START
                        + " ratios with their range",
                "",
                "gateway µs",
                "ceiling µs",
                "ratio to the ceiling",
                "target",
                "ratio to the baseline (1.03)");
        Map<Way, Comparison> comparisons = new EnumMap<>(Way.class);
        for (int start = 0; start < STARTS; start++) {
            compare(comparisons);
        }
        comparisons.forEach((way, comparison) -> table.row(
                way.title,
                comparison.median(Build.THIS.name()),
                comparison.median("ceiling"),
                comparison.ratio(Build.THIS.name(), "ceiling"),
                way.target,
                baseline == null ? "" : comparison.ratio(Build.THIS.name(), Build.BASELINE)));
        return table;
    }

    /** Starts all servers, and measures each way with them. */
    private void compare(Map<Way, Comparison> comparisons) throws Exception {
        Map<String, ServerProcess> servers = new LinkedHashMap<>();
        try (Closer closer = Closer.create()) {
            servers.put("ceiling", closer.register(ServerProcess.ceiling(certs, HEARTBEAT_BYTES)));
            for (Build build : Build.THIS.and(baseline)) {
                servers.put(build.name(), closer.register(gateway(build)));
            }
            for (Way way : Way.values()) {
                compare(way, servers, comparisons.computeIfAbsent(way, first -> new Comparison()));
            }
        }
    }

    private void compare(Way way, Map<String, ServerProcess> servers, Comparison comparison) throws Exception {
        Map<String, Comparison.Figure> figures = new LinkedHashMap<>();
        try (Closer closer = Closer.create()) {
            for (Map.Entry<String, ServerProcess> server : servers.entrySet()) {
                Nodes callers =
                        closer.register(new Nodes(certs, server.getValue().port(), way.connections));
                if (!server.getKey().equals("ceiling")) {
                    callers.register();
                }
                try (Load load = way.load(callers)) {
                    WarmUp.run(server.getValue(), load::run, way.mostWarmUp());
                }
                figures.put(server.getKey(), () -> {
                    try (Load load = way.load(callers)) {
                        return load.cpuMicros(server.getValue(), WARM_UP, TIME);
                    }
                });
            }
            for (int round = 0; round < ROUNDS_A_START; round++) {
                comparison.round(figures);
            }
        }
    }

    private ServerProcess gateway(Build build) throws Exception {
        return ServerProcess.gateway(
                build, certs, Files.createTempDirectory(scratch, "heartbeats"), Nodes.MAY_BE_SILENT);
    }
}
