package io.rollcall.systemtests.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rollcall.devcerts.testing.TestCrls;
import io.rollcall.issuer.CertificateSpec;
import io.rollcall.systemtests.harness.ConsoleHttp;
import io.rollcall.systemtests.harness.GatewayJvm;
import io.rollcall.systemtests.harness.GatewayProcess;
import io.rollcall.systemtests.harness.ProcessMemory;
import io.rollcall.systemtests.harness.TenantFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Looks for resource leaks in a gateway process. For 30 minutes, 2,000 nodes join and leave, and the gateway reloads
 * its files every minute. The property {@code rollcall.minutes} changes the duration. The test needs Linux, and an open
 * file limit of at least 4,096.
 *
 * <p>Use an idle machine. On a busy one, the nodes join at a varying rate, the gateway's memory use varies with that
 * rate, and the test can report a leak that does not exist.
 */
@Tag("release")
class SoakIT {
    private static final int MINUTES = Integer.getInteger("rollcall.minutes", 30);
    private static final int NODES = 2_000;
    private static final int REPLACEMENTS_PER_SECOND = 20;
    private static final long MIB = 1 << 20;
    private static final String RELOADED = "reloaded the configuration file";

    private record Sample(long heap, long direct, long threads, long files) {
        static Sample of(GatewayProcess gateway) throws Exception {
            ProcessMemory memory = ProcessMemory.of(gateway);
            return new Sample(memory.heap(), memory.direct(), count(gateway, "task"), count(gateway, "fd"));
        }

        private static long count(GatewayProcess gateway, String directory) throws IOException {
            try (Stream<Path> entries =
                    Files.list(Path.of("/proc/" + gateway.process().pid(), directory))) {
                return entries.count();
            }
        }
    }

    @Test
    void memoryThreadsAndFileDescriptors_stayFlat(@TempDir Path dir) throws Exception {
        TenantFiles files = new TenantFiles(dir);
        List<Sample> samples = new ArrayList<>();
        try (GatewayProcess gateway = files.gateway(dir)
                        .options("--heartbeat-interval=10s", "--node-timeout=40s", "--failed-retention=20s")
                        .startProcess(productionJvm());
                ChurningNodes nodes = new ChurningNodes(gateway, dir.resolve("nodes"), NODES)) {
            ConsoleHttp console = new ConsoleHttp(gateway);
            console.signIn("admin", gateway.consolePassword());
            for (int minute = 1; minute <= MINUTES; minute++) {
                reload(gateway, files, minute);
                nodes.churn(Duration.ofMinutes(1), REPLACEMENTS_PER_SECOND);
                console.page("/");
                Sample sample = Sample.of(gateway);
                samples.add(sample);
                System.out.printf("minute %d: %s, %d joins so far%n", minute, sample, nodes.joins());
            }
            assertThat(nodes.lostSessions())
                    .as("sessions that running nodes lost")
                    .isZero();
            assertThat(gateway.log()).noneMatch(line -> line.contains(" ERROR "));
        }
        SoftAssertions softly = new SoftAssertions();
        softly.assertThat(growth(samples, Sample::heap)).as("heap growth").isLessThan(2 * MIB);
        softly.assertThat(growth(samples, Sample::direct))
                .as("direct memory growth")
                .isLessThan(4 * MIB);
        softly.assertThat(growth(samples, Sample::threads))
                .as("additional threads")
                .isLessThan(5);
        softly.assertThat(growth(samples, Sample::files))
                .as("additional file descriptors")
                .isLessThan(8);
        softly.assertAll();
    }

    /** Overrides the options with which other tests save CPU time. */
    private static GatewayJvm productionJvm() {
        List<String> options = new ArrayList<>(GatewayJvm.shippedOptions());
        options.addAll(List.of("-Xmx2g", "-XX:-UseSerialGC", "-XX:+UseG1GC", "-XX:TieredStopAtLevel=4"));
        return new GatewayJvm().options(options);
    }

    /** Replaces the server certificate, a CRL and a quota, and waits until the gateway has read the configuration. */
    private static void reload(GatewayProcess gateway, TenantFiles files, int minute) throws Exception {
        long before = reloads(gateway);
        files.renew(files.certs.serverIssuer().certificate(CertificateSpec.server("CN=gateway " + minute)));
        TenantFiles.write(files.crl, TestCrls.of(files.alpha.issuer()));
        TenantFiles.write(files.yaml, files.withAlphaSetting("quota-nodes: " + (NODES + minute)));
        gateway.sendSighup();
        await("the reload").until(() -> reloads(gateway) > before);
    }

    private static long reloads(GatewayProcess gateway) {
        return gateway.log().stream().filter(line -> line.contains(RELOADED)).count();
    }

    /**
     * Returns the median of the last third of the samples minus the median of the middle third. The first third is
     * ignored, because bounded caches and histories are still filling.
     */
    private static long growth(List<Sample> samples, ToLongFunction<Sample> value) {
        int third = samples.size() / 3;
        return median(samples.subList(2 * third, samples.size()), value)
                - median(samples.subList(third, 2 * third), value);
    }

    private static long median(List<Sample> samples, ToLongFunction<Sample> value) {
        return samples.stream().mapToLong(value).sorted().toArray()[samples.size() / 2];
    }
}
