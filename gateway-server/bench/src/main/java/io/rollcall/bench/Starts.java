package io.rollcall.bench;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;

/**
 * Measures a start, from that of the JVM until the gateway is ready, for a number of registered nodes: on disk beside the
 * baseline, and in an etcd of one member.
 */
final class Starts {
    private static final String ON_ETCD = "gateway, on etcd";

    /** @param target of the ratios to the baseline */
    private record Case(int nodes, int rounds, double target) {}

    private static final List<Case> CASES =
            List.of(new Case(0, 8, 0.5), new Case(100_000, 6, 0.5), new Case(1_000_000, 3, 0.6));

    private final List<Build> builds;
    private final Path certs;
    private final Path scratch;

    /** @param scratch the directory of the gateways' files */
    Starts(Build build, Path certs, Path scratch, @Nullable Build baseline) {
        this.builds = build.and(baseline);
        this.certs = certs;
        this.scratch = scratch;
    }

    Table measure() throws Exception {
        Table table = new Table(
                "Starts as scripts/run does them; medians of the rounds, and of their ratios with their range",
                "server",
                "nodes",
                "rounds",
                "until ready s",
                "CPU s",
                "gateway's time to it",
                "gateway's CPU to it",
                "target");
        for (Case start : CASES) {
            measure(start, table);
        }
        return Etcd.isInstalled() ? table : table.row(ON_ETCD, "not installed");
    }

    private void measure(Case start, Table table) throws Exception {
        Path filled = Files.createTempDirectory(scratch, "starts");
        FilledStore.make(filled, start.nodes);
        Map<String, Callable<ServerProcess>> servers = new LinkedHashMap<>();
        for (Build build : builds) {
            Path dataDir = FilledStore.forAnyBuild(filled, scratch);
            servers.put(build.name(), () -> ServerProcess.gateway(build, certs, dataDir, FilledStore.OPTIONS));
        }
        if (!Etcd.isInstalled()) {
            compare(servers, start, table);
            return;
        }
        try (ServerProcess etcd = Etcd.start(certs, Files.createTempDirectory(scratch, "etcd"))) {
            FilledStore.copy(filled, Etcd.address(certs, etcd.port()));
            Path dataDir = Files.createTempDirectory(scratch, "starts");
            List<String> options = new ArrayList<>(FilledStore.OPTIONS);
            options.addAll(Etcd.asStore(certs, etcd.port()));
            servers.put(ON_ETCD, () -> ServerProcess.gateway(builds.get(0), certs, dataDir, options));
            compare(servers, start, table);
        }
    }

    private static void compare(Map<String, Callable<ServerProcess>> servers, Case start, Table table)
            throws Exception {
        Comparison time = new Comparison();
        Comparison cpu = new Comparison();
        Map<String, Comparison.Figure> figures = new LinkedHashMap<>();
        servers.forEach((name, starting) -> figures.put(name, () -> {
            try (ServerProcess gateway = starting.call()) {
                cpu.add(name, gateway.cpuMicros() / 1e6);
                return gateway.untilReady().toMillis() / 1e3;
            }
        }));
        for (int round = 0; round < start.rounds; round++) {
            time.round(figures);
        }
        for (String name : servers.keySet()) {
            boolean isBaseline = name.equals(Build.BASELINE);
            table.row(
                    name,
                    start.nodes,
                    start.rounds,
                    time.median(name),
                    cpu.median(name),
                    isBaseline ? time.ratio(Build.THIS.name(), name) : "",
                    isBaseline ? cpu.ratio(Build.THIS.name(), name) : "",
                    isBaseline ? start.target : "");
        }
    }
}
