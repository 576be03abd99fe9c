package io.rollcall.systemtests.supervisor;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rollcall.client.ClusterMember;
import io.rollcall.client.EpochFile;
import io.rollcall.client.GatewayClient;
import io.rollcall.client.GatewayException;
import io.rollcall.client.Leadership;
import io.rollcall.client.NodeDescription;
import io.rollcall.client.NodeStatus;
import io.rollcall.client.SessionListener;
import io.rollcall.devcerts.DevCerts;
import io.rollcall.devcerts.NodeRange;
import io.rollcall.issuer.CertificateSpec;
import io.rollcall.issuer.Credential;
import io.rollcall.server.base.config.NamespaceSettings;
import io.rollcall.systemtests.harness.BackupCommands;
import io.rollcall.systemtests.harness.EnrollingGateway;
import io.rollcall.systemtests.harness.GatewayBuilder;
import io.rollcall.systemtests.harness.TestNetwork;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import org.awaitility.core.ThrowingRunnable;

/** Three machines and a gateway with default settings. Remembers the writes that the cluster has acknowledged. */
final class ServerCluster implements AutoCloseable {
    final List<Machine> machines = new ArrayList<>();
    final Set<String> acknowledged = new HashSet<>();
    final StockServer server;
    final Path dir;
    private final TestNetwork network;
    private final GatewayBuilder builder;
    private final String namespace;
    private final GatewayClient reader;
    private final List<Machine> spares = new ArrayList<>();
    private EnrollingGateway admin;

    private ServerCluster(StockServer server, Path dir, boolean hasNetwork, NamespaceSettings rules) throws Exception {
        for (int id = 1; id <= 3; id++) {
            machines.add(new Machine(id, server, dir.resolve("m" + id)));
        }
        this.server = server;
        this.dir = dir;
        builder = GatewayBuilder.in(dir);
        network = hasNetwork ? new TestNetwork() : null;
        if (hasNetwork) {
            serveAt(network.balancerAddress(), dir);
        }
        startGateway();
        namespace = admin.newNamespace(rules);
        reader = GatewayClient.builder()
                .enroll(admin.token(namespace, "reader/test").format(), dir.resolve("reader"))
                .build();
        for (Machine machine : machines) {
            issueToken(machine);
            if (hasNetwork) {
                move(machine);
            } else {
                machine.useReservedPorts();
            }
        }
        for (Machine machine : machines) {
            machine.environment.put(
                    "OTHERS",
                    machines.stream()
                            .filter(other -> other != machine)
                            .map(Machine::address)
                            .collect(Collectors.joining(",")));
        }
    }

    static ServerCluster onLoopback(StockServer server, Path dir) throws Exception {
        return new ServerCluster(server, dir, false, NamespaceSettings.NONE);
    }

    static ServerCluster inNetwork(StockServer server, Path dir) throws Exception {
        return inNetwork(server, dir, NamespaceSettings.NONE);
    }

    static ServerCluster inNetwork(StockServer server, Path dir, NamespaceSettings rules) throws Exception {
        return new ServerCluster(server, dir, true, rules);
    }

    private void serveAt(String address, Path dir) throws IOException {
        DevCerts certs = DevCerts.in(dir.resolve("certs"));
        certs.issue(NodeRange.parse("alpha:1-1"));
        Credential server = certs.serverIssuer()
                .certificate(CertificateSpec.server("CN=gateway").address(address));
        Files.writeString(certs.dir().resolve("gateway/cert.pem"), server.certificatePem());
        Files.writeString(certs.dir().resolve("gateway/key.pem"), server.keyPem());
        builder.certs(certs).options("--host=" + address, "--public-addresses=" + address);
    }

    void startGateway() throws IOException {
        admin = EnrollingGateway.start(builder);
        builder.port(admin.gateway().port())
                .options("--enroll-port=" + admin.gateway().enrollAddress().replaceFirst(".*:", ""));
    }

    void stopGateway() {
        admin.close();
    }

    Path backUpGateway() {
        Path backup = dir.resolve("backup-" + UUID.randomUUID() + ".zip");
        BackupCommands.run(0, builder, "backup", backup.toString());
        return backup;
    }

    /** The gateway must be stopped. */
    void restoreGateway(Path backup) throws IOException {
        Files.move(dir.resolve("data"), dir.resolve("old-data-" + UUID.randomUUID()));
        BackupCommands.run(0, builder, "restore", backup.toString());
    }

    /** Returns a further machine in the network, which is not expected to become a member. */
    Machine addSpareMachine(int id) throws Exception {
        Machine spare = new Machine(id, server, dir.resolve("s" + spares.size()));
        spares.add(spare);
        move(spare);
        return spare;
    }

    /** Lists a ready node that has no supervisor, until the result is closed. */
    GatewayClient listOutsider(String address) throws Exception {
        GatewayClient outsider = GatewayClient.builder()
                .enroll(tokenFor(9), Files.createTempDirectory(dir, "outsider"))
                .build();
        EpochFile epoch = EpochFile.in(Files.createTempDirectory(dir, "epoch"));
        Files.writeString(epoch.path(), "epoch=" + outsider.stats().revision().epoch() + " state=ready");
        ClusterMember member = outsider.join(NodeDescription.of(address, server.port), epoch, new SessionListener() {});
        member.start(_ -> {});
        member.awaitView(view -> view.readyMembers().stream().anyMatch(node -> node.id() == 9), Duration.ofMinutes(1));
        return outsider;
    }

    Machine machine(int id) {
        return machines.get(id - 1);
    }

    void move(Machine machine) throws Exception {
        machine.moveTo(network.add());
    }

    void issueToken(Machine machine) throws Exception {
        machine.environment.put(
                "ROLLCALL_JOIN_TOKEN",
                admin.token(namespace, "node/" + machine.id).format());
    }

    /** Kills the machine, and gives it an empty volume and a join token for its id. */
    void loseDisk(Machine machine) throws Exception {
        machine.kill();
        Files.move(machine.volume, machine.home.resolve("lost-" + UUID.randomUUID()));
        Files.createDirectory(machine.volume);
        issueToken(machine);
    }

    void startAll() throws IOException {
        for (Machine machine : machines) {
            machine.start();
        }
    }

    void killAll() throws InterruptedException {
        for (Machine machine : machines) {
            machine.kill();
        }
    }

    /** Sends SIGTERM to all machines at once, and returns their exit codes. */
    List<Integer> stopAll() throws InterruptedException {
        for (Machine machine : machines) {
            machine.terminate();
        }
        List<Integer> exitCodes = new ArrayList<>();
        for (Machine machine : machines) {
            exitCodes.add(machine.awaitExit());
        }
        return exitCodes;
    }

    void form() throws Exception {
        startAll();
        assertReady("a concurrent first start");
    }

    long countReadyNodes() {
        return reader.nodes().nodes().stream()
                .filter(node -> node.status() == NodeStatus.ACTIVE && !node.joining() && !node.unready())
                .count();
    }

    String tokenFor(int id) throws Exception {
        return admin.token(namespace, "node/" + id).format();
    }

    String tokenInNewNamespace(int id) throws Exception {
        return admin.token(admin.newNamespace(), "node/" + id).format();
    }

    void resetByForce(Path credentials) throws Exception {
        try (GatewayClient operator = GatewayClient.builder()
                .enroll(admin.token(namespace, "operator/reset").format(), credentials)
                .build()) {
            operator.resetBootstrap(
                    "a mistake", true, operator.stats().revision().epoch());
        }
    }

    void formByConvention() {
        for (Machine machine : machines) {
            machine.startByConvention();
            write(machine);
        }
        assertOneCluster("the convention's first start");
    }

    Leadership leader() {
        return reader.leader();
    }

    /** Also waits until the gateway lists all machines as ready. */
    void assertReady(String after) {
        eventually(after, () -> {
            for (Machine machine : machines) {
                assertThat(machine.log().lines().filter(line -> line.contains("rollcall: ")))
                        .as("the supervisor's log on node %d", machine.id)
                        .anyMatch(line -> line.contains("rollcall: the check passed"));
            }
            assertThat(reader.nodes().nodes())
                    .hasSize(3)
                    .allMatch(node -> node.status() == NodeStatus.ACTIVE && !node.joining() && !node.unready());
        });
        assertOneCluster(after);
    }

    /** Asserts one cluster identity, every acknowledged write on every member, and that a new write is accepted. */
    void assertOneCluster(String after) {
        write(machine(acknowledged.size() % 3 + 1));
        eventually(after, () -> {
            Set<List<String>> identities = new HashSet<>();
            for (Machine machine : machines) {
                assertThat(lostOn(machine))
                        .as("the writes that node %d lacks", machine.id)
                        .isEmpty();
                identities.add(machine.call("identity"));
            }
            assertThat(identities).hasSize(1);
        });
        System.out.println(Instant.now() + " One cluster with " + acknowledged.size() + " writes after " + after);
    }

    Set<String> lostOn(Machine machine) throws InterruptedException {
        Set<String> lost = new HashSet<>(acknowledged);
        machine.call("keys").forEach(lost::remove);
        return lost;
    }

    void write(Machine machine) {
        eventually("a write", () -> {
            String key = UUID.randomUUID().toString();
            machine.call("write", key);
            acknowledged.add(key);
        });
    }

    static void eventually(String step, ThrowingRunnable assertion) {
        await(step)
                .atMost(Duration.ofMinutes(5))
                .pollInterval(Duration.ofSeconds(1))
                .ignoreException(GatewayException.class)
                .untilAsserted(assertion);
    }

    @Override
    public void close() throws IOException, InterruptedException {
        try (network;
                reader) {
            killAll();
            for (Machine spare : spares) {
                spare.kill();
            }
            admin.close();
        }
    }
}
