package io.rollcall.bench;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Measures how long a gateway takes from JVM launch to readiness when its store holds many registered nodes. */
final class StartupBenchmark {
    private static final int NODES = 100_000;

    private final List<Build> builds;
    private final Path certs;
    private final Path scratch;

    StartupBenchmark(List<Build> builds, Path certs, Path scratch) {
        this.builds = builds;
        this.certs = certs;
        this.scratch = scratch;
    }

    Table measure() throws Exception {
        Path filled = Files.createTempDirectory(scratch, "starts");
        PrefilledStore.create(filled, NODES);
        Comparison cpu = new Comparison();
        Map<String, Comparison.Measurement> measurements = new LinkedHashMap<>();
        for (Build build : builds) {
            Path dataDir = PrefilledStore.copy(filled, scratch);
            measurements.put(build.name(), () -> {
                try (ServerProcess gateway = ServerProcess.gateway(build, certs, dataDir, PrefilledStore.OPTIONS)) {
                    cpu.add(build.name(), gateway.cpuMicros() / 1e6);
                    return gateway.startupTime().toMillis() / 1e3;
                }
            });
        }
        Comparison time = Comparison.of(measurements);
        return Table.of("Startup with " + NODES + " nodes")
                .rows("time until ready, s", time)
                .rows("CPU time, s", cpu);
    }
}
