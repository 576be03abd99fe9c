package io.rollcall.systemtests.supervisor;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.server.testing.Checkout;
import io.rollcall.systemtests.harness.AdminCli;
import io.rollcall.systemtests.harness.BackupCommands;
import io.rollcall.systemtests.harness.ChildProcess;
import io.rollcall.systemtests.harness.ConsoleHttp;
import io.rollcall.systemtests.harness.GatewayBuilder;
import io.rollcall.systemtests.harness.GatewayProcess;
import io.rollcall.systemtests.harness.Prometheus;
import io.rollcall.testing.TestPorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** A gateway process with default settings, a Prometheus with the shipped rules, and the processes of many clusters. */
final class MonitoredFleet implements AutoCloseable {

    final AdminCli cli;

    private final Path dir;
    private final GatewayBuilder builder;
    private final Prometheus prometheus;
    private final List<Machine> machines = new ArrayList<>();
    private final List<ChildProcess> processes = new ArrayList<>();
    private GatewayProcess gateway;
    private ConsoleHttp console;

    MonitoredFleet(Path dir) throws Exception {
        this(dir, UnaryOperator.identity());
    }

    MonitoredFleet(Path dir, UnaryOperator<GatewayBuilder> options) throws Exception {
        this.dir = dir;
        Path password = Files.writeString(Files.createTempFile(dir, "password", ""), ConsoleHttp.PASSWORD);
        builder = options.apply(GatewayBuilder.in(dir))
                .enrollment()
                .port(TestPorts.reserve())
                .options(
                        AdminCli.TOKEN_OPTION,
                        "--console-admin-password-file=" + password,
                        "--console-port=" + TestPorts.reserve(),
                        "--enroll-port=" + TestPorts.reserve());
        startGateway();
        cli = AdminCli.at(gateway);
        prometheus = Prometheus.scrapeAsDocumented(gateway, dir);
    }

    private void startGateway() throws Exception {
        gateway = builder.startProcess();
        console = new ConsoleHttp(gateway);
        assertThat(console.signIn("admin", ConsoleHttp.PASSWORD)).isEqualTo(303);
    }

    void backUp() {
        BackupCommands.run(0, builder, "backup", dir.resolve("backup.zip").toString());
    }

    /** Kills the gateway, discards its data directory, and restores the backup. */
    void loseHostAndRestore() throws Exception {
        loseHost();
        BackupCommands.run(0, builder, "restore", dir.resolve("backup.zip").toString());
        startGateway();
    }

    /** Lets a new gateway with an empty data directory take over. The store must be etcd. */
    void replaceHost() throws Exception {
        loseHost();
        startGateway();
    }

    private void loseHost() throws Exception {
        gateway.process().kill();
        gateway.process().exitCode();
        Files.move(dir.resolve("data"), dir.resolve("lost"));
    }

    void restart() throws Exception {
        gateway.process().terminate();
        gateway.process().exitCode();
        startGateway();
    }

    String token(String namespace, int id) {
        return cli.ok("join-token create " + namespace + " --node-id " + id)
                .out()
                .strip();
    }

    /** Forms a cluster of three supervised etcd servers, and writes a key that is named after the namespace. */
    List<Machine> etcd(String namespace) throws Exception {
        cli.ok("namespace create " + namespace);
        List<Machine> members = List.of(machine(namespace, 1), machine(namespace, 2), machine(namespace, 3));
        awaitHealthy(namespace, 3);
        ServerCluster.eventually("a write", () -> members.getFirst().call("write", namespace));
        return members;
    }

    /** Starts an empty machine at a new address. */
    Machine machine(String namespace, int id) throws IOException {
        Machine machine = new Machine(id, StockServer.ETCD, dir.resolve("machine-" + machines.size()));
        machines.add(machine);
        machine.useReservedPorts();
        machine.environment.put("HOST", machine.address().replaceFirst("\\d+$", Integer.toString(machines.size())));
        String token = token(namespace, id);
        machine.environment.put("ROLLCALL_JOIN_TOKEN", token);
        enroll(token + " --name " + namespace + "-" + id, machine.volume.resolve("credentials"));
        machine.start();
        return machine;
    }

    /** Returns a node's credentials, and enrolls it on first use. */
    Path credentials(String namespace, int id) {
        Path credentials = dir.resolve(namespace + "-" + id);
        if (!Files.exists(credentials)) {
            enrollAs(token(namespace, id), namespace, id);
        }
        return credentials;
    }

    /** Enrolls the directory that {@link #credentials} returns. The machine is named after that directory. */
    void enrollAs(String token, String namespace, int id) {
        String name = namespace + "-" + id;
        enroll(token + " --name " + name, dir.resolve(name));
    }

    static void enroll(String token, Path credentials) {
        AdminCli.Result result = AdminCli.run("enroll " + token, "--credentials", credentials.toString());
        assertThat(result.exitCode()).as(result.err()).isZero();
    }

    ChildProcess demoNode(String framework, String namespace, int id, int port) {
        return keep(ChildProcess.java(
                Checkout.classPath("gateway-client/examples/demo", "rollcall-demo"),
                "io.rollcall.demo.DemoNode",
                List.of(
                        "--framework=" + framework,
                        "--target=" + gateway.target(),
                        "--certs=" + credentials(namespace, id),
                        "--port=" + port,
                        "--storage=" + dir.resolve(namespace + "-storage-" + id))));
    }

    GatewayProcess gateway() {
        return gateway;
    }

    ChildProcess keep(ChildProcess process) {
        processes.add(process);
        return process;
    }

    void awaitHealthy(String namespace, int nodes) {
        cli.ok("status " + namespace + " --wait 5m --nodes " + nodes);
    }

    /** Asserts that the console, the command line, the API and Prometheus all show the given health. */
    void assertShown(String namespace, String health, int ready, int expected, String issue) throws Exception {
        String count = ready + " of " + expected + " ready";
        AdminCli.Result status = cli.run("status " + namespace + " --check");
        assertThat(status.out()).contains(health + ", " + count, issue);
        assertThat(status.exitCode()).isEqualTo(health.equals("healthy") ? 0 : 6);

        JsonNode api = new ObjectMapper().readTree(console.page("/api/v1/namespaces/" + namespace));
        assertThat(api.get("health").asString() + api.at("/nodes/ready") + api.get("expected"))
                .isEqualTo(health + ready + expected);
        assertThat(api.get("issues")).hasSize(issue.isEmpty() ? 0 : 1);

        assertThat(console.page("/namespaces/" + namespace))
                .contains(health + "-cluster", expected == 0 ? "" : count, issue);
        assertThat(console.page("/").contains("id=\"issue-" + namespace + "-")).isEqualTo(!issue.isEmpty());

        String selector = "{namespace='" + namespace + "'";
        assertThat(query("rollcall_health" + selector + "}", "health")).containsExactly(health);
        assertThat(query(
                        "rollcall_nodes" + selector + ",state='ready'} == " + ready
                                + " and ignoring (state) rollcall_nodes_expected == " + expected,
                        "namespace"))
                .hasSize(1);
    }

    /** Returns one label of each series that a query yields. */
    List<String> query(String expression, String label) throws Exception {
        return prometheus.query(expression, Instant.now()).findValuesAsString(label);
    }

    @Override
    public void close() throws InterruptedException {
        for (Machine machine : machines) {
            machine.kill();
        }
        processes.forEach(ChildProcess::close);
        prometheus.close();
        gateway.close();
    }
}
