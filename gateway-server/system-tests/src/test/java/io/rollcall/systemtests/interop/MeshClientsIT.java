package io.rollcall.systemtests.interop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.rollcall.client.NodeDescription;
import io.rollcall.server.testing.Checkout;
import io.rollcall.server.testing.Tool;
import io.rollcall.systemtests.harness.ChildProcess;
import io.rollcall.systemtests.harness.ConsoleHttp;
import io.rollcall.systemtests.harness.InProcessGateway;
import io.rollcall.systemtests.harness.Tenancy;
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
 * gRPC's own xDS clients in three languages, set up by the commands of docs/mesh.md, call the nodes of a cluster: the real
 * service of each, while nodes and leaders change and the gateway restarts.
 */
class MeshClientsIT {
    private static final Path DOCUMENT = Checkout.path("gateway-server/docs/mesh.md");
    /** The clients are installed and compiled first. */
    private static final Duration UNTIL_THE_FIRST = Duration.ofSeconds(400);

    /** No session sends a heartbeat during the test, so the test decides which node is silent. */
    private static final String[] OPTIONS = {
        "--heartbeat-interval", "10m", "--suspect-after", "20m", "--node-timeout", "1h"
    };

    /** More than there are nodes: each has its turn. */
    private static final int LATEST = 8;

    /**
     * @param mark of its commands in the document
     * @param userAgent how it begins
     */
    private record Client(String mark, String userAgent) {}

    private static final Client JAVA = new Client("java", "grpc-java");
    private static final Client NODE = new Client("node", "grpc-node");
    private static final Client PYTHON = new Client("python", "grpc-python");

    @TempDir
    private Path dir;

    private final List<ServingNode.Call> calls = new CopyOnWriteArrayList<>();
    private final List<AutoCloseable> open = new ArrayList<>();
    private final Map<Client, ChildProcess> clients = new HashMap<>();
    private Tenancy files;
    private InProcessGateway gateway;

    @BeforeEach
    void start() throws Exception {
        files = new Tenancy(dir);
        gateway = files.gateway(dir).options(OPTIONS).start();
        // What the document calls dev-certs are the credentials of this test.
        Files.createSymbolicLink(dir.resolve("dev-certs"), files.certs.dir());
        Files.createSymbolicLink(dir.resolve("gateway-client"), Checkout.path("gateway-client"));
        Path cli = Checkout.path("gateway-client/cli/target");
        Path script = Files.writeString(
                Files.createDirectory(dir.resolve("scripts")).resolve("rollcall"),
                "#!/bin/sh\nexec java -Xmx64m -cp '" + cli + "/rollcall-cli.jar:" + cli
                        + "/lib/*' io.rollcall.cli.Main \"$@\"\n");
        Files.setPosixFilePermissions(script, PosixFilePermissions.fromString("rwx------"));
    }

    @AfterEach
    void stop() throws Exception {
        for (int i = open.size() - 1; i >= 0; i--) {
            open.get(i).close();
        }
        gateway.close();
        Files.delete(dir.resolve("gateway-client")); // JUnit warns of links that lead out of its directory
    }

    private <T extends AutoCloseable> T opened(T started) {
        open.add(started);
        return started;
    }

    /** Runs the commands that have this mark in the document. The last one is the process. */
    private ChildProcess run(String mark) throws IOException {
        String commands = Pattern.compile("^```sh" + mark + "\n(.*?)^```$", Pattern.DOTALL | Pattern.MULTILINE)
                .matcher(Files.readString(DOCUMENT))
                .results()
                .map(block -> block.group(1))
                .collect(Collectors.joining())
                .strip()
                .replace("localhost:8090", gateway.target())
                .replace("xds:///raft", "xds:///raft xds:///leader");
        assertThat(commands).as("commands '%s'", mark).isNotEmpty();
        int last = commands.lastIndexOf('\n') + 1;
        return bash("cd " + dir + "\n" + commands.substring(0, last) + "exec env " + commands.substring(last));
    }

    private static ChildProcess bash(String script) throws IOException {
        return ChildProcess.command(
                List.of("bash", "-euc", script),
                Map.of(
                        "PATH",
                        Path.of(System.getProperty("java.home"), "bin") + ":/usr/bin:" + System.getenv("PATH"),
                        "CLASSPATH",
                        System.getProperty("java.class.path"),
                        "JDK_JAVA_OPTIONS", // the programs are over before optimized code pays
                        "-XX:TieredStopAtLevel=1 -XX:+UseSerialGC"));
    }

    /** Skips the test unless the command succeeds. */
    private static void require(String command, String what, String debianPackage) throws Exception {
        try (ChildProcess trial = bash(command)) {
            assumeTrue(trial.exitCode() == 0, Tool.missing(what, debianPackage));
        }
    }

    private ServingNode node(int id) throws IOException {
        return opened(new ServingNode(id, files.alpha.nodeDirectory(id), calls::add));
    }

    /** Waits until the latest calls of each client to a service went to these nodes, all of them. */
    private void awaitCalls(String service, Integer... nodes) {
        clients.forEach((client, process) -> await("calls of " + client.mark() + " to " + service)
                .untilAsserted(() -> {
                    List<Integer> called = calls.stream()
                            .filter(call -> call.userAgent().startsWith(client.userAgent())
                                    && call.service().equals(service))
                            .map(ServingNode.Call::node)
                            .toList();
                    assertThat(called).as("%s", process.lines()).hasSizeGreaterThanOrEqualTo(LATEST);
                    assertThat(Set.copyOf(called.subList(called.size() - LATEST, called.size())))
                            .containsExactlyInAnyOrder(nodes);
                }));
    }

    /** Returns what the clients have said so far: each time that their calls begin to work, or to fail. */
    private Map<String, List<String>> outcomes() {
        return clients.entrySet().stream()
                .collect(Collectors.toMap(client -> client.getKey().mark(), client -> client.getValue().lines().stream()
                        .filter(line -> line.startsWith("answered") || line.startsWith("failed"))
                        .toList()));
    }

    /** Python's client reaches the gateway through the relay, as does that of Node.js. */
    @Test
    void pythonsClient_followsTheCluster_andKeepsCallingWithoutTheGateway() throws Exception {
        require("python3 -c 'import grpc'", "python3-grpcio", "python3-grpcio");
        followTheCluster(PYTHON);
    }

    /** Compiling the Java example and installing the packages for Node.js is expensive. */
    @Test
    @Tag("long")
    void theClientsOfJavaAndNode_followTheCluster_andKeepCallingWithoutTheGateway() throws Exception {
        require("command -v npm", "npm", "nodejs npm");
        followTheCluster(JAVA, NODE);
    }

    /** Planted bug: the gateway tells clients of nodes that registered by host name. */
    private void followTheCluster(Client... started) throws Exception {
        ServingNode one = node(1).join(gateway.target());
        ServingNode two = node(2).join(gateway.target());
        two.lead(1);

        ChildProcess relay = opened(run(" relay"));
        relay.awaitLine("relay of xDS at unix://" + dir);
        assertThat(run("").exitCode()).isZero();
        for (Client client : started) {
            clients.put(client, opened(run(" " + client.mark())));
        }
        await("each client's first call").atMost(UNTIL_THE_FIRST).until(() -> clients.keySet().stream()
                .allMatch(client ->
                        calls.stream().anyMatch(call -> call.userAgent().startsWith(client.userAgent()))));
        awaitCalls("raft", 1, 2);
        awaitCalls("leader", 2);
        Map<String, List<String>> atFirst = outcomes();

        // Clients would refuse all nodes for one that is there by host name, or twice.
        ServingNode four = node(4).join(gateway.target(), NodeDescription.of("localhost", one.port()));
        ServingNode three = node(3).join(gateway.target());
        awaitCalls("raft", 1, 2, 3);
        four.leave();
        four.join(gateway.target(), NodeDescription.of("127.0.0.1", one.port()));
        one.lead(2);
        awaitCalls("leader", 1);

        // Only node 2 stays silent for long enough to be suspected.
        gateway.elapse(Duration.ofMinutes(11));
        for (ServingNode node : List.of(one, three, four)) {
            node.beat(gateway);
        }
        gateway.elapse(Duration.ofMinutes(11));
        awaitCalls("raft", 1, 3);
        two.leave();
        three.leave();
        awaitCalls("raft", 1);

        int port = gateway.port();
        gateway.close();
        calls.clear();
        awaitCalls("raft", 1);
        gateway = files.gateway(dir).options(OPTIONS).port(port).start();
        three.join(gateway.target());
        awaitCalls("raft", 1, 3);
        assertThat(outcomes()).as("no call has failed since").isEqualTo(atFirst);
        assertThat(ConsoleHttp.scrape(gateway)).contains("rollcall_xds_nacks{namespace=\"alpha\"} 0.0");

        Tenancy.write(
                files.crl,
                files.alpha
                        .issuer()
                        .revocationList(files.alpha.node(5).credential().certificate()));
        gateway.hangUp();
        relay.awaitLine("clients keep the nodes that they know: gateway " + gateway.target() + " refuses ");
        await().untilAsserted(() ->
                assertThat(ConsoleHttp.scrape(gateway)).contains("rollcall_xds_streams{namespace=\"alpha\"} 0.0"));
        three.leave();
        calls.clear();
        awaitCalls("raft", 1, 3); // nobody tells them any more
        assertThat(outcomes()).as("no call has failed since").isEqualTo(atFirst);
    }
}
