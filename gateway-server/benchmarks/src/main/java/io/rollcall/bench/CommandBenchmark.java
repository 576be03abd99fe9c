package io.rollcall.bench;

import com.google.common.io.Closer;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Measures the wall time of two commands of the installed client, from their second run on. */
record CommandBenchmark(List<Build> builds, Path scratch) {

    Table measure() throws Exception {
        try (Closer closer = Closer.create()) {
            Map<String, Comparison.Measurement> nodes = new LinkedHashMap<>();
            Map<String, Comparison.Measurement> namespaces = new LinkedHashMap<>();
            for (Build build : builds) {
                Installation installation = new Installation(build, scratch);
                closer.register(installation.start(List.of()));
                installation.createNamespace(Nodes.NAMESPACE);
                String credentials = "--credentials=" + installation.credentials(1);
                build.run("rollcall", "enroll", installation.createToken(Nodes.NAMESPACE, 1), credentials);
                nodes.put(build.name(), afterFirstRun(build, "nodes", credentials));
                namespaces.put(
                        build.name(), afterFirstRun(build, "namespace", "list", "--admin=" + installation.adminFile()));
            }
            return Table.of("Commands")
                    .rows("rollcall nodes, ms", Comparison.of(nodes))
                    .rows("rollcall namespace list, ms", Comparison.of(namespaces));
        }
    }

    private static Comparison.Measurement afterFirstRun(Build build, String... arguments) throws Exception {
        build.run("rollcall", arguments);
        Thread.sleep(10_000); // The launcher fills its cache in the background.
        return () -> build.run("rollcall", arguments).toNanos() / 1e6;
    }
}
