package io.rollcall.bench;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Measures the time from the launch of the JVM until the gateway is ready, with many registered nodes on disk. */
final class Starts {
    private static final int NODES = 100_000;

    private final List<Build> builds;
    private final Path certs;
    private final Path scratch;

    Starts(List<Build> builds, Path certs, Path scratch) {
        this.builds = builds;
        this.certs = certs;
        this.scratch = scratch;
    }

    Table measure() throws Exception {
        Path filled = Files.createTempDirectory(scratch, "starts");
        FilledStore.make(filled, NODES);
        Comparison cpu = new Comparison();
        Map<String, Comparison.Figure> figures = new LinkedHashMap<>();
        for (Build build : builds) {
            Path dataDir = FilledStore.forAnyBuild(filled, scratch);
            figures.put(build.name(), () -> {
                try (ServerProcess gateway = ServerProcess.gateway(build, certs, dataDir, FilledStore.OPTIONS)) {
                    cpu.add(build.name(), gateway.cpuMicros() / 1e6);
                    return gateway.untilReady().toMillis() / 1e3;
                }
            });
        }
        Comparison time = Comparison.of(figures);
        Table table = new Table(
                "Starts with " + NODES + " nodes" + Comparison.MEDIANS,
                "server",
                "until ready s",
                "gateway / server",
                "CPU s",
                "gateway / server");
        for (String name : figures.keySet()) {
            table.row(name, time.median(name), time.gatewayTo(name), cpu.median(name), cpu.gatewayTo(name));
        }
        return table;
    }
}
