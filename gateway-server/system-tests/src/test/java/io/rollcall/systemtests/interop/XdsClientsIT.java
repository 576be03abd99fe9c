package io.rollcall.systemtests.interop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.rollcall.client.NodeDescription;
import io.rollcall.devcerts.testing.TestCrls;
import io.rollcall.server.testing.Checkout;
import io.rollcall.server.testing.Tool;
import io.rollcall.systemtests.harness.ChildProcess;
import io.rollcall.systemtests.harness.ConsoleHttp;
import io.rollcall.systemtests.harness.InProcessGateway;
import io.rollcall.systemtests.harness.TenantFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests gRPC's own xDS clients for Java, Node.js and Python. The clients are set up with the commands from
 * docs/guides/service-discovery.md, and call a real service on each node. Meanwhile, nodes join and leave, the leader
 * changes, and the gateway restarts.
 */
@Tag("e2e")
class XdsClientsIT {
    private static final Path DOCUMENT = Checkout.path("docs/guides/service-discovery.md");
    /** The timeout for a client's first call, which includes installing and compiling the client. */
    private static final Duration FIRST_CALL_TIMEOUT = Duration.ofSeconds(400);

    /**
     * Gateway options with a heartbeat interval so long that no node sends a heartbeat automatically. The test sends
     * heartbeats itself, so it can choose which node misses heartbeats.
     */
    private static final String[] OPTIONS = {
        "--heartbeat-interval", "10m", "--suspect-after", "20m", "--node-timeout", "1h"
    };

    /**
     * The number of recent calls that {@link #awaitCalls} examines. This number is greater than the number of nodes, so
     * that round-robin balancing sends at least one of these calls to every node.
     */
    private static final int RECENT_CALLS = 8;

    /**
     * An xDS client under test.
     *
     * @param tag the label that marks this client's shell code blocks in the guide. The label follows
     *     {@code sh} on each block's opening line.
     * @param userAgent the prefix of the client's user-agent header
     */
    private record Client(String tag, String userAgent) {}

    private static final Client JAVA = new Client("java", "grpc-java");
    private static final Client NODE = new Client("node", "grpc-node");
    private static final Client PYTHON = new Client("python", "grpc-python");

    @TempDir
    private Path dir;

    private final List<ServingNode.Call> calls = new CopyOnWriteArrayList<>();
    private final List<AutoCloseable> closeables = new ArrayList<>();
    private final Map<Client, ChildProcess> clients = new HashMap<>();
    private TenantFiles files;
    private InProcessGateway gateway;

    @BeforeEach
    void start() throws Exception {
        files = new TenantFiles(dir);
        gateway = files.gateway(dir).options(OPTIONS).start();
        // The documented commands read credentials from alpha/, so link that path to this test's credentials.
        Files.createSymbolicLink(dir.resolve("alpha"), files.certs.dir().resolve("alpha"));
        Files.createSymbolicLink(dir.resolve("gateway"), files.certs.dir().resolve("gateway"));
        Files.createSymbolicLink(dir.resolve("gateway-client"), Checkout.path("gateway-client"));
        Path cli = Checkout.path("gateway-client/cli/target");
        Path script = Files.writeString(
                Files.createDirectory(dir.resolve("bin")).resolve("rollcall"),
                "#!/bin/sh\nexec java -Xmx64m -cp '" + cli + "/rollcall-cli.jar:" + cli
                        + "/lib/*' io.rollcall.cli.Main \"$@\"\n");
        Files.setPosixFilePermissions(script, PosixFilePermissions.fromString("rwx------"));
    }

    @AfterEach
    void stop() throws Exception {
        for (int i = closeables.size() - 1; i >= 0; i--) {
            closeables.get(i).close();
        }
        gateway.close();
        Files.delete(dir.resolve("gateway-client")); // JUnit warns about symlinks that point outside @TempDir.
    }

    private <T extends AutoCloseable> T closeAfterTest(T closeable) {
        closeables.add(closeable);
        return closeable;
    }

    /**
     * Joins the guide's shell code blocks that are labeled {@code tag} into one script, and runs it. The last command
     * is started with {@code exec}, so the returned process is that command rather than the shell.
     */
    private ChildProcess run(String tag) throws IOException {
        String commands = Pattern.compile("^```sh" + tag + "\n(.*?)^```$", Pattern.DOTALL | Pattern.MULTILINE)
                .matcher(Files.readString(DOCUMENT))
                .results()
                .map(block -> block.group(1))
                .collect(Collectors.joining())
                .strip()
                .replace("localhost:8090", gateway.target())
                .replace("xds:///raft", "xds:///raft xds:///leader");
        assertThat(commands).as("commands '%s'", tag).isNotEmpty();
        int last = commands.lastIndexOf('\n') + 1;
        return bash("cd " + dir + "\nPATH=$PWD/bin:$PATH\n" + commands.substring(0, last) + "exec env "
                + commands.substring(last));
    }

    private static ChildProcess bash(String script) throws IOException {
        return ChildProcess.command(
                List.of("bash", "-euc", script),
                Map.of(
                        "PATH",
                        Path.of(System.getProperty("java.home"), "bin") + ":/usr/bin:" + System.getenv("PATH"),
                        "CLASSPATH",
                        System.getProperty("java.class.path"),
                        "JDK_JAVA_OPTIONS", // Skip the C2 compiler, to start short-lived JVMs faster.
                        "-XX:TieredStopAtLevel=1 -XX:+UseSerialGC"));
    }

    /** Skips the test unless the command succeeds. */
    private static void assumeInstalled(String command, String tool, String debianPackage) throws Exception {
        try (ChildProcess check = bash(command)) {
            assumeTrue(check.exitCode() == 0, Tool.missing(tool, debianPackage));
        }
    }

    private ServingNode node(int id) throws IOException {
        return closeAfterTest(new ServingNode(id, files.alpha.nodeDirectory(id), calls::add));
    }

    /**
     * Waits until each client sends its calls for {@code service} to exactly the given nodes, judging by the client's
     * most recent calls.
     */
    private void awaitCalls(String service, Integer... nodes) {
        clients.forEach((client, process) -> await("calls of " + client.tag() + " to " + service)
                .untilAsserted(() -> {
                    List<Integer> called = calls.stream()
                            .filter(call -> call.userAgent().startsWith(client.userAgent())
                                    && call.service().equals(service))
                            .map(ServingNode.Call::node)
                            .toList();
                    assertThat(called).as("%s", process.lines()).hasSizeGreaterThanOrEqualTo(RECENT_CALLS);
                    assertThat(Set.copyOf(called.subList(called.size() - RECENT_CALLS, called.size())))
                            .containsExactlyInAnyOrder(nodes);
                }));
    }

    /**
     * Returns the status lines that each client has printed so far. A client prints a status line whenever its calls
     * switch between succeeding and failing.
     */
    private Map<String, List<String>> outcomes() {
        return clients.entrySet().stream()
                .collect(Collectors.toMap(
                        client -> client.getKey().tag(),
                        client -> client.getValue().lines().stream()
                                .filter(line -> line.startsWith("succeeded") || line.startsWith("failed"))
                                .toList()));
    }

    /** The Python client connects to the gateway through the local xDS relay ({@code rollcall xds relay}). */
    @Test
    void thePythonClient_tracksTheCluster_andKeepsCallingWithoutTheGateway() throws Exception {
        assumeInstalled("python3 -c 'import grpc'", "python3-grpcio", "python3-grpcio");
        assertClientsTrackTheCluster(PYTHON);
    }

    /** Tagged {@code long} because it compiles the Java example and installs the Node.js packages, which is slow. */
    @Test
    @Tag("long")
    void theJavaAndNodeJsClients_trackTheCluster_andKeepCallingWithoutTheGateway() throws Exception {
        assumeInstalled("command -v npm", "npm", "nodejs npm");
        assertClientsTrackTheCluster(JAVA, NODE);
    }

    /**
     * Starts the clients, and asserts that their calls reach the right nodes as the membership and the leader change.
     */
    private void assertClientsTrackTheCluster(Client... clientsToStart) throws Exception {
        ServingNode node1 = node(1).join(gateway.target());
        ServingNode node2 = node(2).join(gateway.target());
        node2.reportLeader(1);

        ChildProcess relay = closeAfterTest(run(" relay"));
        relay.awaitLine("xDS relay listening on unix://" + dir);
        assertThat(run("").exitCode()).isZero();
        for (Client client : clientsToStart) {
            clients.put(client, closeAfterTest(run(" " + client.tag())));
        }
        await("each client's first call")
                .atMost(FIRST_CALL_TIMEOUT)
                .until(() -> clients.keySet().stream()
                        .allMatch(client ->
                                calls.stream().anyMatch(call -> call.userAgent().startsWith(client.userAgent()))));
        awaitCalls("raft", 1, 2);
        awaitCalls("leader", 2);
        Map<String, List<String>> initialOutcomes = outcomes();

        // Register node 4 twice: first with a host name instead of an IP address, and later with the same address as
        // node 1. The gateway must filter out host names and duplicate addresses, because either one makes an xDS
        // client reject the whole endpoint list.
        ServingNode node4 = node(4).join(gateway.target(), NodeDescription.of("localhost", node1.port()));
        ServingNode node3 = node(3).join(gateway.target());
        awaitCalls("raft", 1, 2, 3);
        node4.leave();
        node4.join(gateway.target(), NodeDescription.of("127.0.0.1", node1.port()));
        node1.reportLeader(2);
        awaitCalls("leader", 1);

        // Advance the clock past the suspect-after timeout, in two steps. Between the steps, all nodes except node 2
        // send a heartbeat, so the gateway suspects only node 2 of having failed.
        gateway.elapse(Duration.ofMinutes(11));
        for (ServingNode node : List.of(node1, node3, node4)) {
            node.sendHeartbeat(gateway);
        }
        gateway.elapse(Duration.ofMinutes(11));
        awaitCalls("raft", 1, 3);
        node2.leave();
        node3.leave();
        awaitCalls("raft", 1);

        int port = gateway.port();
        gateway.close();
        calls.clear();
        awaitCalls("raft", 1);
        gateway = files.gateway(dir).options(OPTIONS).port(port).start();
        node3.join(gateway.target());
        awaitCalls("raft", 1, 3);
        assertThat(outcomes())
                .as("no call has failed since the first successful calls")
                .isEqualTo(initialOutcomes);
        assertThat(ConsoleHttp.scrape(gateway)).contains("rollcall_xds_nacks_total{namespace=\"alpha\"} 0.0");

        TenantFiles.write(
                files.crl,
                TestCrls.of(
                        files.alpha.issuer(), files.alpha.reader().credential().certificate()));
        gateway.sendSighup();
        relay.awaitLine("xDS stream failed (clients keep their last known endpoints): gateway " + gateway.target()
                + " refuses ");
        await().untilAsserted(() ->
                assertThat(ConsoleHttp.scrape(gateway)).contains("rollcall_xds_streams{namespace=\"alpha\"} 0.0"));
        node3.leave();
        calls.clear();
        awaitCalls("raft", 1, 3); // The xDS relay's certificate is revoked, so clients do not learn that node 3 left.
        assertThat(outcomes())
                .as("no call has failed since the first successful calls")
                .isEqualTo(initialOutcomes);
    }
}
