package io.rollcall.bench;

import java.util.List;

/**
 * Measures the wall time of the commands {@code rollcall node list} and {@code rollcall namespace list} in an installed
 * release. The first run of each command is not counted.
 */
record CommandBenchmark(Testbed testbed) {

    void measure() throws Exception {
        Comparison nodes = new Comparison();
        Comparison namespaces = new Comparison();
        for (Build build : testbed.builds()) {
            Installation installation = new Installation(build, testbed.scratch());
            testbed.closer().register(installation.start(List.of()));
            installation.createNamespace(Nodes.NAMESPACE);
            String credentials = "--credentials=" + installation.credentials(1);
            build.run("rollcall", "enroll", installation.createToken(Nodes.NAMESPACE, 1), credentials);
            nodes.add(build.name(), afterFirstRun(build, "node", "list", credentials));
            namespaces.add(
                    build.name(), afterFirstRun(build, "namespace", "list", "--admin=" + installation.adminFile()));
        }
        nodes.run().print("rollcall node list");
        namespaces.run().print("rollcall namespace list");
    }

    private static Comparison.Measurement afterFirstRun(Build build, String... arguments) throws Exception {
        build.run("rollcall", arguments);
        Thread.sleep(10_000); // After the first run, the launcher builds a JVM class archive in the background.
        return samples ->
                samples.add("wall time, ms", build.run("rollcall", arguments).toNanos() / 1e6);
    }
}
