package io.rollcall.systemtests.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rollcall.server.admin.StalledClient;
import io.rollcall.systemtests.harness.ConsoleHttp;
import io.rollcall.systemtests.harness.ConsoleProbes;
import io.rollcall.systemtests.harness.GatewayBuilder;
import io.rollcall.systemtests.harness.GatewayJvm;
import io.rollcall.systemtests.harness.GatewayProcess;
import io.rollcall.systemtests.harness.MemberNode;
import io.rollcall.systemtests.harness.ProcessMemory;
import java.net.URI;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that a viewer of a large namespace cannot disturb another tenant by leaving responses unread. The part e2e
 * covers the same limits with {@code SignedInClientsTest}.
 */
@Tag("long")
@Tag("alone")
@Timeout(400)
class ConsoleFloodIT {
    private static final String NODES = "/api/v1/namespaces/alpha/nodes";
    private static final Duration NODE_TIMEOUT = Duration.ofSeconds(6);
    private static final long MIB = 1 << 20;

    @TempDir
    private Path dir;

    private record Flood(String path, int requests) {}

    @Test
    void i4_aViewerWhoReadsNothing_doesNotDisturbAnotherTenant() throws Exception {
        StoredNodes.write(dir.resolve("data"), Map.of("alpha", 1_000), ConsoleFloodIT::largeMetadata);
        List<String> jvmOptions = new ArrayList<>(GatewayJvm.shippedOptions());
        jvmOptions.add("-Xmx256m");
        try (GatewayProcess gateway = GatewayBuilder.in(dir)
                        .options("--heartbeat-interval", "2s", "--node-timeout", NODE_TIMEOUT.toSeconds() + "s")
                        .startProcess(new GatewayJvm().options(jvmOptions));
                MemberNode bystander = new MemberNode(
                        List.of(gateway.target()),
                        gateway.certs().namespace("beta").nodeDirectory(1))) {
            ConsoleHttp admin = new ConsoleHttp(gateway);
            assertThat(admin.signIn("admin", gateway.consolePassword())).isEqualTo(303);
            ConsoleHttp attacker = viewer(gateway, admin, "ann", "alpha");
            ConsoleHttp other = viewer(gateway, admin, "bob", "beta");
            String betaBefore = other.page("/api/v1/namespaces/beta");
            assertThat(attacker.page(NODES + ".csv").length()).isGreaterThan(15_000_000);

            String selection =
                    IntStream.rangeClosed(1, 100).mapToObj(id -> "node=" + id).collect(Collectors.joining("&"));
            for (Flood flood : List.of(
                    new Flood(NODES + ".csv", 100),
                    new Flood(NODES + "?page=1&size=5", 150),
                    new Flood("/api/v1/events", 200),
                    new Flood("/namespaces/alpha/settings", 100),
                    new Flood("/namespaces/alpha/events", 100),
                    new Flood("/namespaces/alpha/revoke-nodes?" + selection, 100),
                    new Flood("/namespaces/alpha/evict-nodes?" + selection, 100),
                    new Flood("/namespaces/alpha?text=xxy&order=name", 100),
                    new Flood("/namespaces/alpha?size=1000", 100))) {
                run(flood, gateway, attacker, other);
            }

            assertThat(other.page("/api/v1/namespaces/beta"))
                    .as("the revision of beta is unchanged, so its node was never suspected")
                    .isEqualTo(betaBefore);
            assertThat(bystander.registrations()).hasSize(1);
        }
    }

    private static void run(Flood flood, GatewayProcess gateway, ConsoleHttp attacker, ConsoleHttp other)
            throws Exception {
        long before = ProcessMemory.of(gateway).heap();
        List<Integer> statuses;
        long during;
        long slowestNanos = 0;
        try (StalledClient stalled = new StalledClient(
                ConsoleHttp.trusting(gateway.certs().dir().resolve("gateway/ca.pem")),
                URI.create(gateway.consoleUrl()).getPort())) {
            stalled.send(flood.path(), attacker.cookie(), flood.requests());
            ConsoleProbes probes = new ConsoleProbes(gateway);
            for (long end = System.nanoTime() + NODE_TIMEOUT.toNanos(); System.nanoTime() < end; Thread.sleep(200)) {
                long start = System.nanoTime();
                assertThat(List.of(probes.live(), probes.ready())).allMatch(reply -> reply.contains("ok"));
                ConsoleHttp.scrape(gateway);
                other.page("/namespaces/beta");
                slowestNanos = Math.max(slowestNanos, System.nanoTime() - start);
            }
            var events = other.get("/api/v1/events", HttpResponse.BodyHandlers.ofInputStream(), "Accept", "*/*");
            events.body().close();
            assertThat(events.statusCode()).isEqualTo(200);
            statuses = stalled.awaitStatuses();
            during = ProcessMemory.of(gateway).heap();
        }
        assertThat(statuses).isSubsetOf(200, 429);
        assertThat(during - before).isLessThan(40 * MIB);
        long after = await().atMost(Duration.ofSeconds(30))
                .until(() -> ProcessMemory.of(gateway).heap(), heap -> heap < before + 4 * MIB);
        System.out.printf(
                "%s: %d served; live heap %.1f -> %.1f -> %.1f MiB; slowest round of probes, metrics and a page %d ms%n",
                flood,
                Collections.frequency(statuses, 200),
                (double) before / MIB,
                (double) during / MIB,
                (double) after / MIB,
                slowestNanos / 1_000_000);
    }

    private static ConsoleHttp viewer(GatewayProcess gateway, ConsoleHttp admin, String user, String namespace)
            throws Exception {
        ConsoleHttp viewer = new ConsoleHttp(gateway);
        assertThat(viewer.signIn(user, admin.addAccount(user, "viewer", namespace)))
                .isEqualTo(303);
        return viewer;
    }

    /** Returns 15 kB of metadata. */
    private static Map<String, String> largeMetadata(int node) {
        return IntStream.range(0, 15)
                .boxed()
                .collect(Collectors.toMap(key -> "k" + key, _ -> node + "x".repeat(1_000)));
    }
}
