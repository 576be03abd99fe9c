package io.rollcall.bench;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import io.rollcall.server.store.SqliteLibrary;
import io.rollcall.server.transport.TlsLibrary;
import io.rollcall.server.watchdog.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.slf4j.LoggerFactory;

/** Runs the benchmarks, and prints each table as soon as it is complete. {@code scripts/bench} starts this program. */
public final class Main {
    private static final int FAILED = 1;
    private static final int BAD_ARGUMENTS = 2;

    private Main() {}

    /**
     * Must run in the root of the checkout.
     *
     * @param arguments the directory of certificates for bench:1-2000 and quiet:1-1, a directory for the servers' files,
     *     the names of the benchmarks separated by commas, and optionally a built checkout to compare with
     */
    public static void main(String[] arguments) {
        Program.run("bench: ", FAILED, () -> run(arguments));
    }

    private static void run(String[] arguments) throws Exception {
        if (arguments.length < 3) {
            Program.end("bench: arguments are missing. Run scripts/bench instead.", BAD_ARGUMENTS);
        }
        List<Build> builds = new ArrayList<>(List.of(Build.at(Build.GATEWAY, Path.of(""))));
        if (arguments.length > 3) {
            builds.add(Build.at(Build.BASELINE, Path.of(arguments[3])));
        }
        ((Logger) LoggerFactory.getLogger("io.rollcall")).setLevel(Level.WARN); // FilledStore runs the store here.
        TlsLibrary.require();
        SqliteLibrary.require();
        if (!Etcd.isInstalled()) {
            System.out.println("etcd is not installed, so the comparisons with etcd and the failover are skipped.");
        }
        for (String name : arguments[2].split(",", -1)) {
            System.out.printf(Locale.ROOT, "%n==> %s%n", name);
            long start = System.nanoTime();
            Path scratch = Files.createTempDirectory(Path.of(arguments[1]), name);
            try {
                System.out.print(measure(name, builds, Path.of(arguments[0]), scratch));
            } finally {
                delete(scratch);
            }
            System.out.printf(Locale.ROOT, "%s took %.0f s%n", name, (System.nanoTime() - start) / 1e9);
        }
    }

    private static Table measure(String name, List<Build> builds, Path certs, Path scratch) throws Exception {
        return switch (name) {
            case "heartbeats" -> new Heartbeats(builds, certs, scratch).measure();
            case "lists" -> new Lists(builds, certs, scratch).measure();
            case "registrations" -> new Registrations(builds, certs, scratch).measure();
            case "watches" -> new Watches(builds, certs, scratch).measure();
            case "starts" -> new Starts(builds, certs, scratch).measure();
            case "restarts" -> new Restarts(builds, certs, scratch).measure();
            case "memory" -> new Memory(builds, certs, scratch).measure();
            case "failover" -> new Takeovers(builds.get(0), certs, scratch).measure();
            case "floods" -> new Floods(builds, certs, scratch).measure();
            default -> throw new IllegalArgumentException("unknown benchmark " + name);
        };
    }

    private static void delete(Path directory) throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }
}
