package io.rollcall.systemtests.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertAll;

import io.rollcall.cli.Main;
import io.rollcall.client.ClusterView;
import io.rollcall.client.ClusterWatch;
import io.rollcall.client.GatewayClient;
import io.rollcall.client.GatewayException;
import io.rollcall.client.Node;
import io.rollcall.client.NodeCredentials;
import io.rollcall.client.NodeDescription;
import io.rollcall.client.SessionState;
import io.rollcall.client.internal.session.LeaderReports;
import io.rollcall.client.legacy.DiscoverySession;
import io.rollcall.server.testing.Checkout;
import io.rollcall.server.testing.EtcdProcess;
import io.rollcall.systemtests.harness.ChildProcess;
import io.rollcall.systemtests.harness.DiscoveryNode;
import io.rollcall.systemtests.harness.GatewayBuilder;
import io.rollcall.systemtests.harness.InProcessGateway;
import io.rollcall.systemtests.harness.PythonClient;
import io.rollcall.systemtests.harness.Relay;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.Semaphore;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests the Java client (node 2), the Python client (node 3) and the CLI against two gateways, of which one or both
 * lose etcd. Each client has both gateways as targets, and starts at the gateway that is cut off.
 */
@Tag("long")
@Tag("alone")
class StaleGatewayClientsIT {
    private static final Duration LEASE = Duration.ofSeconds(5);
    private static final Duration GRACE = Duration.ofSeconds(2);

    @TempDir
    private static Path python;

    private static Path interpreter;

    @TempDir
    private Path dir;

    private final Deque<AutoCloseable> opened = new ArrayDeque<>();
    /** While the test holds the permit, the traffic between the isolated gateway and etcd hangs. */
    private final Semaphore etcdLink = new Semaphore(1, true);

    private volatile boolean isHealthyReachable;
    private EtcdProcess etcd;
    private InProcessGateway isolated;
    private InProcessGateway healthy;
    private List<String> targets;
    private GatewayClient reader;
    private ClusterWatch watch;
    private DiscoverySession session;
    private ChildProcess pythonNode;

    @BeforeAll
    static void installPythonClient() throws Exception {
        interpreter = PythonClient.install(python);
    }

    @AfterEach
    void stop() {
        etcdLink.release();
        assertAll(opened.stream().map(resource -> resource::close));
    }

    private <R extends AutoCloseable> R open(R resource) {
        opened.push(resource);
        return resource;
    }

    @ParameterizedTest
    @CsvSource({"true, true", "true, false", "false, true", "false, false"})
    void r2_clientsOfAGatewayWithoutEtcd_seeTheNewLeaderInTime(boolean reachesPeer, boolean isOwner) throws Exception {
        startGateways(reachesPeer, isOwner);
        startClients();
        GatewayClient reporter = client(List.of(healthy.target()), Duration.ofSeconds(1));
        List<Instant> joinTimes = await().ignoreExceptions().until(() -> joinTimes(reporter), it -> it.size() == 2);

        etcdLink.acquire();
        long cutAt = System.nanoTime();
        await().ignoreException(GatewayException.class)
                .until(() -> LeaderReports.sendInListedSession(reporter, 3, OptionalLong.of(2))
                        .accepted());

        Map<String, Duration> times = measure(
                cutAt,
                Map.of(
                        "reported", () -> true,
                        "Java watch", () -> isNode3(watch.view().flatMap(ClusterView::leader)),
                        "Java read", () -> isNode3(reader.leader().leader()),
                        "Python watch", () -> lastPythonLine().contains("watch=3"),
                        "Python read", () -> lastPythonLine().contains("read=3 stale=False")));
        System.out.printf("StaleGatewayClientsIT: reaches peer %s, owner %s: %s%n", reachesPeer, isOwner, times);
        assertThat(times.values())
                .allSatisfy(
                        time -> assertThat(time).isLessThan(LEASE.plus(GRACE).plusSeconds(5)));
        assertThat(runCli(String.join(",", targets), "cluster", "leader")).isEqualTo("node 3 at 127.0.0.1:3, term 2");
        await().untilAsserted(() -> assertThat(runCli(isolated.target(), "doctor"))
                .contains(reachesPeer ? "FAIL  state: " : "WARN  state: "));
        await().until(() -> session.state() == SessionState.REGISTERED);
        assertThat(joinTimes(reporter)).as("the sessions have continued").isEqualTo(joinTimes);

        isHealthyReachable = false;
        assertThatThrownBy(reader::leader)
                .as("R1: a read at the isolated gateway must not return the previous leader")
                .hasMessageContaining("UNAVAILABLE");
        // Python prints the result of a read whenever it changes. Its log lines are in the same output.
        await().untilAsserted(() -> assertThat(pythonNode.lines())
                .filteredOn(line -> line.matches("watch=.*|[A-Z_]+"))
                .last()
                .isEqualTo("UNAVAILABLE"));
        assertThat(lastPythonLine()).as("Python's last successful read").contains("read=3");
    }

    @Test
    void r2_withoutAnyEtcd_readsContinueAndReportTheirAge() throws Exception {
        startGateways(true, true);
        startClients();

        etcd.members().getFirst().kill();

        await().until(() -> reader.leader().age().compareTo(LEASE.plus(GRACE)) > 0);
        assertThat(reader.nodes().nodes()).hasSize(2);
        assertThat(watch.age().orElseThrow()).isGreaterThan(LEASE);
        assertThat(lastPythonLine()).isEqualTo("watch=2 read=2 stale=True");
        for (String command : List.of("cluster leader", "node list", "status")) {
            assertThat(runCli(String.join(",", targets), command.split(" ")))
                    .startsWith("rollcall: warning: the gateway has lost");
            assertThat(runCli(String.join(",", targets), (command + " --json").split(" "))
                            .lines())
                    .hasSizeGreaterThan(1)
                    .allMatch(line -> line.matches(".*\"state_age_ms\":[1-9].*"));
        }
        assertThat(runCli(isolated.target(), "doctor")).contains("WARN  state: ");
        assertThat(runCli(isolated.target(), "xds", "status")).startsWith("rollcall: warning: ");
        assertThat(runCli(isolated.target(), "node", "watch", "--count=0", "--json"))
                .contains("{\"warning\":", "{\"event\":\"stale\"");

        etcd.members().getFirst().start();
        await().until(() -> reader.leader().age().isZero() && lastPythonLine().endsWith("stale=False"));
    }

    private void startGateways(boolean reachesPeer, boolean isOwner) throws IOException {
        etcd = open(EtcdProcess.start(dir, 1));
        Relay link = interruptibleLink(etcd.addresses().getFirst().port());
        InProcessGateway owner = start(builder("owner", isOwner ? link.target() : etcd.endpoints()), reachesPeer);
        await().until(() -> owner.ownedSlots() == InProcessGateway.SLOTS);
        InProcessGateway standby = start(
                builder("standby", isOwner ? etcd.endpoints() : link.target()).certs(owner.certs()), reachesPeer);
        isolated = isOwner ? owner : standby;
        healthy = isOwner ? standby : owner;
    }

    private Relay interruptibleLink(int port) throws IOException {
        return open(new Relay(port, () -> {
            etcdLink.acquire();
            etcdLink.release();
        }));
    }

    /** @param reachesPeer false to cut the traffic between the gateways together with the link to etcd */
    private InProcessGateway start(GatewayBuilder builder, boolean reachesPeer) throws IOException {
        if (reachesPeer) {
            return open(builder.start());
        }
        Relay nat = interruptibleLink(1);
        InProcessGateway gateway =
                open(builder.options(AdvertisedAddressIT.behind(nat)).start());
        nat.redirect(AdvertisedAddressIT.peerPort(gateway));
        return gateway;
    }

    private GatewayBuilder builder(String name, String etcdEndpoints) {
        return GatewayBuilder.in(dir.resolve(name))
                .options("--store", "etcd", "--etcd-endpoints=" + etcdEndpoints, "--heartbeat-interval=2s")
                .options("--cluster-lease-ttl=" + LEASE.toSeconds() + "s", "--cluster-grace=" + GRACE.toSeconds() + "s")
                .options(GatewayBuilder.NO_RATE_LIMITS);
    }

    /** Connects each client while only the isolated gateway is reachable, and then registers both nodes. */
    private void startClients() throws IOException {
        Relay entrance = open(new Relay(healthy.port(), () -> {
            if (!isHealthyReachable) {
                throw new InterruptedException("the relay closes this connection");
            }
        }));
        targets = List.of(isolated.target(), entrance.target());
        GatewayClient node = client(targets, Duration.ofSeconds(10));
        watch = node.watch();
        reader = client(targets, Duration.ofSeconds(10));
        reader.leader();
        await().until(() -> watch.view().isPresent());
        List<String> command = new ArrayList<>(List.of(
                interpreter.toString(),
                Checkout.path("gateway-server/system-tests/src/test/resources/leader_observer.py")
                        .toString(),
                credentials(3).toString()));
        command.addAll(targets);
        pythonNode = open(ChildProcess.command(command, Map.of()));
        pythonNode.awaitLine("connected");

        isHealthyReachable = true;
        session = new DiscoveryNode(node).joinCluster(NodeDescription.of("127.0.0.1", 2));
        assertThat(session.reportLeader(2, OptionalLong.of(1)).accepted()).isTrue();
        pythonNode.awaitLine("watch=2 read=2");
    }

    private Path credentials(int nodeId) {
        return isolated.certs().namespace("alpha").nodeDirectory(nodeId);
    }

    private GatewayClient client(List<String> addresses, Duration deadline) {
        return open(GatewayClient.builder()
                .targets(addresses)
                .credentials(NodeCredentials.fromDirectory(credentials(2)))
                .deadline(deadline)
                .build());
    }

    private String lastPythonLine() {
        assertThat(pythonNode.isAlive())
                .as("Python is running: %s", pythonNode.lines())
                .isTrue();
        return pythonNode.lines().stream()
                .filter(line -> line.startsWith("watch="))
                .reduce("", (_, later) -> later);
    }

    /** Runs a command in this JVM, and returns its standard error and output. */
    private String runCli(String addresses, String... command) {
        List<String> arguments = new ArrayList<>(List.of(command));
        arguments.addAll(List.of("--target=" + addresses, "--credentials=" + credentials(4)));
        StringWriter output = new StringWriter();
        PrintWriter writer = new PrintWriter(output, true);
        Main.run(writer, writer, arguments.toArray(String[]::new));
        return output.toString().strip();
    }

    private static boolean isNode3(Optional<Node> leader) {
        return leader.filter(node -> node.id() == 3).isPresent();
    }

    private static List<Instant> joinTimes(GatewayClient client) {
        return client.nodes().nodes().stream().map(Node::joinedAt).toList();
    }

    /** Waits for all conditions, and returns the time from {@code startNanos} until each of them first held. */
    private static Map<String, Duration> measure(long startNanos, Map<String, BooleanSupplier> conditions) {
        Map<String, Duration> times = new LinkedHashMap<>();
        await().until(
                        () -> {
                            conditions.forEach((name, condition) -> {
                                if (!times.containsKey(name) && condition.getAsBoolean()) {
                                    times.put(name, Duration.ofMillis((System.nanoTime() - startNanos) / 1_000_000));
                                }
                            });
                            return times.keySet();
                        },
                        conditions.keySet()::equals);
        return times;
    }
}
