package io.rollcall.bench;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import com.google.common.io.Closer;
import com.google.common.io.MoreFiles;
import io.rollcall.server.access.transport.TlsLibrary;
import io.rollcall.server.base.threads.Program;
import io.rollcall.server.store.sqlite.SqliteLibrary;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.slf4j.LoggerFactory;

/** Runs the benchmarks, and prints each table as soon as it is complete. {@code scripts/bench} starts this program. */
public final class Main {
    private static final int FAILED = 1;
    private static final int BAD_ARGUMENTS = 2;

    private Main() {}

    /**
     * Runs the selected benchmarks. The working directory must be the root of the checkout. The arguments are:
     *
     * <ol>
     * <li>a directory with certificates for nodes 1 to 10,000 of the namespace "bench", and for nodes 1 to 5 of the
     *     namespace "quiet"
     * <li>a scratch directory for the servers' files
     * <li>a comma-separated list of benchmark names
     * <li>optionally, the path of another checkout to compare with, which must already be built
     * </ol>
     */
    public static void main(String[] arguments) {
        try {
            run(arguments);
        } catch (Exception | Error e) {
            exit(Program.describe(e), FAILED);
        }
    }

    /** Exits explicitly, because any remaining thread would keep the process running. */
    private static void exit(String message, int exitCode) {
        System.err.println("bench: " + message);
        System.exit(exitCode);
    }

    private static void run(String[] arguments) throws Exception {
        if (arguments.length < 3) {
            exit("arguments are missing. Start the benchmarks with scripts/bench, which supplies them.", BAD_ARGUMENTS);
        }
        List<Build> builds = new ArrayList<>(List.of(Build.at(Build.GATEWAY, Path.of(""))));
        if (arguments.length > 3) {
            builds.add(Build.at(Build.BASELINE, Path.of(arguments[3])));
        }
        // PrefilledStore runs the gateway's store code in this process. Suppress its log output, which would be mixed
        // with the results.
        ((Logger) LoggerFactory.getLogger("io.rollcall")).setLevel(Level.WARN);
        // Turn off TLS session resumption in the client. The gateway never resumes sessions but etcd does, so
        // resumption would give etcd an unfair advantage.
        System.setProperty("io.netty.handler.ssl.openssl.sessionCacheClient", "false");
        TlsLibrary.require();
        SqliteLibrary.require();
        if (!Etcd.isInstalled()) {
            System.out.println(
                    "etcd is not installed, so the etcd comparisons and the failover benchmark are skipped.");
        }
        for (String name : arguments[2].split(",", -1)) {
            System.out.printf(Locale.ROOT, "%n==> %s%n", name);
            long start = System.nanoTime();
            Path scratch = Files.createTempDirectory(Path.of(arguments[1]), name);
            try (Closer closer = Closer.create()) {
                measure(name, new Testbed(builds, Path.of(arguments[0]), scratch, closer));
            } finally {
                MoreFiles.deleteRecursively(scratch);
            }
            System.out.printf(Locale.ROOT, "%s took %.0f s%n", name, (System.nanoTime() - start) / 1e9);
        }
    }

    private static void measure(String name, Testbed testbed) throws Exception {
        switch (name) {
            case "heartbeats" -> new HeartbeatBenchmark(testbed).measure();
            case "lists" -> new ListBenchmark(testbed).measure();
            case "registrations" -> new RegistrationBenchmark(testbed).measure();
            case "watches" -> new WatchBenchmark(testbed).measure();
            case "watchers" -> new WatchBenchmark(testbed).measureManyWatchers();
            case "starts" -> new StartupBenchmark(testbed).measure();
            case "connections" -> new ConnectionBenchmark(testbed).measure();
            case "memory" -> new MemoryBenchmark(testbed).measure();
            case "fleet" -> new FleetBenchmark(testbed).measure();
            case "scale" -> new ScaleBenchmark(testbed).measure();
            case "limit" -> LimitBenchmark.measure(testbed);
            case "failover" ->
                new FailoverBenchmark(testbed.builds().getFirst(), testbed.certs(), testbed.scratch()).measure();
            case "floods" -> new FloodBenchmark(testbed).measure();
            case "renewals" -> new RenewalBenchmark(testbed).measure();
            case "namespaces" -> new NamespaceBenchmark(testbed).measure();
            default -> throw new IllegalArgumentException("unknown benchmark " + name);
        }
    }
}
