package io.rollcall.bench;

/**
 * Measures the gateway's CPU time for the first 3,000 certificate renewals after it has started. Each renewal uses a
 * new connection.
 */
record RenewalBenchmark(Testbed testbed) {
    private static final int NODES = 500;

    void measure() throws Exception {
        Comparison comparison = new Comparison();
        for (Build build : testbed.builds()) {
            Installation installation = new Installation(build, testbed.scratch());
            ServerProcess first = testbed.closer().register(installation.start(Nodes.UNLIMITED_RATES));
            installation.createNamespace(Nodes.NAMESPACE);
            installation.enroll(Nodes.NAMESPACE, NODES);
            first.close();
            ServerProcess gateway = testbed.closer().register(installation.start(Nodes.UNLIMITED_RATES));
            comparison.add(build.name(), samples -> {
                long before = gateway.cpuMicros();
                for (int node = 1; node <= NODES; node++) {
                    installation.renew(Nodes.NAMESPACE, node);
                }
                samples.add("CPU per renewal, ms", (gateway.cpuMicros() - before) / 1e3 / NODES);
            });
        }
        comparison.run().print("Renewals");
    }
}
