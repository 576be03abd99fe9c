package io.rollcall.bench;

import com.google.common.io.Closer;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Measures the CPU time of the first 3,000 renewals after a start, each on a new connection. */
record RenewalBenchmark(List<Build> builds, Path scratch) {
    private static final int NODES = 500;

    Table measure() throws Exception {
        try (Closer closer = Closer.create()) {
            Map<String, Comparison.Measurement> measurements = new LinkedHashMap<>();
            for (Build build : builds) {
                Installation installation = new Installation(build, scratch);
                ServerProcess first = closer.register(installation.start(Nodes.UNLIMITED_RATES));
                installation.createNamespace(Nodes.NAMESPACE);
                installation.enroll(Nodes.NAMESPACE, NODES);
                first.close();
                ServerProcess gateway = closer.register(installation.start(Nodes.UNLIMITED_RATES));
                measurements.put(build.name(), () -> {
                    long before = gateway.cpuMicros();
                    for (int node = 1; node <= NODES; node++) {
                        installation.renew(Nodes.NAMESPACE, node);
                    }
                    return (gateway.cpuMicros() - before) / 1e3 / NODES;
                });
            }
            return Table.of("Renewals").rows("CPU per renewal, ms", Comparison.of(measurements));
        }
    }
}
