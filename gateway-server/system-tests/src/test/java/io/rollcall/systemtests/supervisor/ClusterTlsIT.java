package io.rollcall.systemtests.supervisor;

import static io.rollcall.systemtests.supervisor.ServerCluster.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.client.GatewayClient;
import io.rollcall.pem.Pem;
import io.rollcall.server.base.config.NamespaceKey;
import io.rollcall.server.base.config.NamespaceSettings;
import io.rollcall.systemtests.harness.ChildProcess;
import io.rollcall.systemtests.harness.GuideText;
import io.rollcall.systemtests.harness.HaProxy;
import io.rollcall.testing.TestPorts;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowingConsumer;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the cluster's CA with the real servers, and with the guide's commands. */
@Tag("long")
@Timeout(1800)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class ClusterTlsIT {
    private static final String MARKER = "kQ7vXp2mZr9tLw4b";

    /** Prints a line for each packet that contains the marker. */
    private static final String CAPTURE = """
        import socket, sys
        packets = socket.socket(socket.AF_PACKET, socket.SOCK_RAW, socket.htons(3))
        packets.setsockopt(socket.SOL_SOCKET, 33, 1 << 29)  # SO_RCVBUFFORCE, so that a transfer is not dropped
        packets.bind(("eth0", 0))
        print("listening", flush=True)
        while True:
            if sys.argv[1].encode() in packets.recv(1 << 17):
                print("marker", flush=True)
        """;

    @RegisterExtension
    static final SharedCluster CLUSTERS = new SharedCluster();

    @TempDir
    private Path dir;

    @ParameterizedTest
    @EnumSource
    void s5_theDataIsEncrypted_onlyMembersReplicate_andNoRestartNeedsTheGateway(StockServer server) throws Exception {
        NamespaceSettings rules = NamespaceSettings.NONE.with(NamespaceKey.CREDENTIAL_LIFETIME, Duration.ofSeconds(60));
        ServerCluster cluster = CLUSTERS.unstarted(server, rules);
        assertThat(countMarkers(cluster, ClusterTlsIT::start)).containsExactly(0L, 0L);
        cluster.machine(3).start();
        cluster.assertReady("a first start");
        Machine first = cluster.machine(1);

        String output = new ServerGuide(server).connectApplication(first);
        assertThat(output).contains("hello");
        assertOnlyMembersReplicate(cluster, server);

        Path backup = cluster.backUpGateway();
        cluster.stopGateway();
        cluster.killAll();
        assertHoldsNoKey(first, cluster.dir.resolve("data"), backup);
        for (Machine machine : cluster.machines) {
            X509Certificate own = Pem.certificates(Files.readAllBytes(machine.volume.resolve("credentials/cert.pem")))
                    .getFirst();
            eventually("the expiry", () -> assertThat(own.getNotAfter()).isInThePast());
        }
        cluster.startAll();
        cluster.assertOneCluster("a restart with expired credentials and no gateway");
    }

    @ParameterizedTest
    @EnumSource
    @Tag("release")
    void withoutRollcall_theDataIsOnTheWire(StockServer server) throws Exception {
        ServerCluster cluster = CLUSTERS.unstarted(server);
        assertThat(countMarkers(cluster, Machine::startByConvention)).doesNotContain(0L);
    }

    /** Returns how many packets show the marker during a state transfer, and how many during the replication. */
    private static List<Long> countMarkers(ServerCluster cluster, ThrowingConsumer<Machine> start) throws Exception {
        Machine first = cluster.machine(1);
        Machine second = cluster.machine(2);
        List<Long> counts = new ArrayList<>();
        start.accept(first);
        for (String key : List.of(MARKER, new StringBuilder(MARKER).reverse().toString())) {
            try (ChildProcess capture = second.runOnHost(List.of("python3", "-c", CAPTURE, key))) {
                eventually("the capture", () -> assertThat(capture.lines()).contains("listening"));
                eventually("a write", () -> first.call("write", key));
                if (counts.isEmpty()) {
                    start.accept(second);
                }
                eventually(
                        "the copy", () -> assertThat(second.callOnHost("keys")).contains(key));
                assertThat(capture.isAlive()).isTrue();
                counts.add(capture.lines().stream().filter("marker"::equals).count());
            }
        }
        return counts;
    }

    private void assertOnlyMembersReplicate(ServerCluster cluster, StockServer server) throws Exception {
        Machine first = cluster.machine(1);
        GatewayClient.builder()
                .enroll(cluster.tokenInNewNamespace(1), dir.resolve("other-tenant"))
                .build()
                .close();
        List<Path> holders = new ArrayList<>(List.of(
                cluster.dir.resolve("reader"), dir.resolve("other-tenant"), first.volume.resolve("credentials")));
        if (server == StockServer.ETCD) {
            holders.add(first.home.resolve("shop-tls"));
        } else {
            assertThat(first.home.resolve("shop-tls/key.pem")).doesNotExist();
        }

        first.call(
                "replicate",
                cluster.machine(2).volume.resolve("rollcall-tls/member.pem").toString());
        assertCannotReplicate(first, "");
        for (Path holder : holders) {
            String pem = Files.readString(holder.resolve("cert.pem")) + Files.readString(holder.resolve("key.pem"));
            assertCannotReplicate(
                    first,
                    Files.writeString(dir.resolve(holder.getFileName() + ".pem"), pem)
                            .toString());
        }
    }

    private static void assertCannotReplicate(Machine member, String pem) throws InterruptedException {
        try (ChildProcess attempt = member.begin("replicate", pem)) {
            assertThat(attempt.exitCode())
                    .as("with '%s': %s", pem, attempt.lines())
                    .isNotZero();
        }
    }

    /** The store also holds the audit log. */
    private static void assertHoldsNoKey(Machine member, Path store, Path backup) throws IOException {
        String secret =
                Files.readAllLines(member.volume.resolve("rollcall-ca.pem")).get(2);
        assertThat(member.log()).doesNotContain(secret);
        try (FileSystem archive = FileSystems.newFileSystem(backup);
                Stream<Path> stored = Files.walk(store);
                Stream<Path> archived = Files.walk(archive.getPath("/"))) {
            for (Path file :
                    Stream.concat(stored, archived).filter(Files::isRegularFile).toList()) {
                assertThat(Files.readString(file, StandardCharsets.ISO_8859_1).contains(secret))
                        .as("%s", file)
                        .isFalse();
            }
        }
    }

    @ParameterizedTest
    @Order(2)
    @ValueSource(strings = {"GALERA", "ETCD", "MONGODB"}) // Galera takes over the cluster of the test with HAProxy.
    void s5_theCa_isReplacedInThreeSerialRestarts(StockServer server) throws Exception {
        ServerCluster cluster = CLUSTERS.formed(server);
        Machine first = cluster.machine(1);
        Path stolen = Files.copy(first.volume.resolve("rollcall-tls/member.pem"), dir.resolve("stolen.pem"));
        first.call("replicate", stolen.toString());
        ServerGuide guide = new ServerGuide(server);
        guide.run(first, GuideText.block("servers.md", "Replace the CA", 0));

        for (String round :
                GuideText.block("servers.md", "Replace the CA", 1).lines().toList()) {
            for (Machine machine : cluster.machines) {
                guide.run(machine, "cd '" + first.home + "'; " + round);
                restart(machine);
                cluster.write(machine);
            }
        }

        cluster.loseDisk(first);
        first.start();
        cluster.assertReady("a new CA and a new disk");
        assertCannotReplicate(cluster.machine(2), stolen.toString());
    }

    @Test
    @Order(1)
    void throughHaProxy_aClientKeepsWriting_duringASerialRestartOfGalera() throws Exception {
        ServerCluster cluster = CLUSTERS.unstarted(StockServer.GALERA);
        String section = GuideText.section("galera.md", "Send clients to a working member");
        int port = TestPorts.reserve();
        String config = section.split("```(haproxy)?\n", -1)[1].replace("127.0.0.1:3306", "127.0.0.1:" + port);
        for (Machine machine : cluster.machines) {
            machine.start("--http-port", "8008");
            config = config.replace("10.0.0." + machine.id, machine.address());
        }
        cluster.assertReady("a first start");
        Machine first = cluster.machine(1);
        new ServerGuide(StockServer.GALERA).connectApplication(first);

        try (ChildProcess proxy = HaProxy.start(Files.writeString(dir.resolve("haproxy.cfg"), config));
                ChildProcess client = first.begin("write_through", Integer.toString(port))) {
            for (Machine machine : cluster.machines) {
                restart(machine, "--http-port", "8008");
                int earlier = client.lines().size();
                eventually(
                        "more writes",
                        () -> assertThat(client.lines()).as("%s", proxy.lines()).hasSizeGreaterThan(earlier + 10));
            }
            long[] times = client.lines().stream().mapToLong(Long::parseLong).toArray();
            long pause = IntStream.range(1, times.length)
                    .mapToLong(i -> times[i] - times[i - 1])
                    .max()
                    .orElseThrow();
            System.out.println("The longest pause between " + times.length + " writes was " + pause + " ms");
            assertThat(pause).isLessThan(5_000);
        }
        CLUSTERS.keep();
    }

    private static void restart(Machine machine, String... options) throws Exception {
        machine.terminate();
        machine.awaitExit();
        start(machine, options);
    }

    private static void start(Machine machine, String... options) throws IOException {
        machine.start(options);
        DisasterGuide.awaitReady(machine);
    }
}
