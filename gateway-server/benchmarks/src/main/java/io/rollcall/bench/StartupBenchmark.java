package io.rollcall.bench;

import java.nio.file.Path;

/** Measures how long a gateway takes from JVM launch to readiness when its store holds many registered nodes. */
record StartupBenchmark(Testbed testbed) {
    private static final int NODES = 100_000;

    void measure() throws Exception {
        Path filled = testbed.createStore(NODES);
        Comparison comparison = new Comparison();
        for (Build build : testbed.builds()) {
            Path dataDir = PrefilledStore.copy(filled, testbed.scratch());
            comparison.add(build.name(), samples -> {
                try (ServerProcess gateway =
                        ServerProcess.gateway(build, testbed.certs(), dataDir, PrefilledStore.OPTIONS)) {
                    samples.add("CPU time, s", gateway.cpuMicros() / 1e6);
                    samples.add("time until ready, s", gateway.startupTime().toMillis() / 1e3);
                }
            });
        }
        comparison.run().print("Startup with " + NODES + " nodes");
    }
}
