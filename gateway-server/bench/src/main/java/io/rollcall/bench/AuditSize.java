package io.rollcall.bench;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Measures the bytes on disk that the audit log takes for a change, beside the baseline. */
final class AuditSize {
    private static final int NODES = 32;
    private static final int SESSIONS_EACH = 1_500;

    private final List<Build> builds;
    private final Path certs;
    private final Path scratch;

    AuditSize(Path certs, Path scratch, @Nullable Build baseline) {
        this.builds = Build.THIS.and(baseline);
        this.certs = certs;
        this.scratch = scratch;
    }

    Table measure() throws Exception {
        Table table = new Table(
                "Audit log in files of 2 MiB, the open one included",
                "server",
                "registrations",
                "bytes each",
                "target");
        int changes = NODES * SESSIONS_EACH;
        for (Build build : builds) {
            table.row(
                    build.name(),
                    changes,
                    bytes(build) / changes,
                    build.equals(Build.THIS) ? "half of the baseline's" : "");
        }
        return table;
    }

    private long bytes(Build build) throws IOException, InterruptedException {
        Path dataDir = Files.createTempDirectory(scratch, "audit");
        List<String> options = new ArrayList<>(build.unlimitedChanges());
        options.addAll(List.of("--audit-file-size", "2MiB"));
        try (ServerProcess gateway = ServerProcess.gateway(build, certs, dataDir, options);
                Nodes nodes = new Nodes(certs, gateway.port(), NODES)) {
            for (int session = 0; session < SESSIONS_EACH; session++) {
                nodes.register(Registrations.IN_GATEWAY);
            }
        }
        try (Stream<Path> files = Files.walk(dataDir.resolve("audit"))) {
            return files.filter(Files::isRegularFile)
                    .mapToLong(file -> file.toFile().length())
                    .sum();
        }
    }
}
