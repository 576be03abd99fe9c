package io.rollcall.systemtests.enrollment;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.rollcall.client.GatewayClient;
import io.rollcall.client.GatewayClientBuilder;
import io.rollcall.client.GatewayException;
import io.rollcall.client.NodeCredentials;
import io.rollcall.client.NodeDescription;
import io.rollcall.client.internal.enrollment.Enrollment;
import io.rollcall.server.testing.Checkout;
import io.rollcall.systemtests.enrollment.BalancedCluster.Ports;
import io.rollcall.systemtests.harness.AdminCli;
import io.rollcall.systemtests.harness.AuditLines;
import io.rollcall.systemtests.harness.ChildProcess;
import io.rollcall.systemtests.harness.GatewayProcess;
import io.rollcall.systemtests.harness.InProcessGateway;
import io.rollcall.systemtests.harness.JvmSetup;
import io.rollcall.systemtests.harness.SmallDisk;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Makes one of two gateways unfit behind the documented HAProxy. All operations start right after the fault, before
 * HAProxy has detected it, and the clients have their default timeouts.
 */
class BalancedClusterIT {
    private static final String PYTHON_NODE = """
            import rollcall, sys
            print("waiting")
            input()
            if len(sys.argv) > 2:
                rollcall.enroll(sys.argv[2], sys.argv[1])
            with rollcall.GatewayClient(credentials=sys.argv[1]) as client:
                with client.join("10.0.0.1", 5000).start() as start:
                    assert start.is_bootstrap
            """;

    private static final String PYTHON_REFUSED_NODE = """
            import rollcall, sys
            print("waiting")
            input()
            with rollcall.GatewayClient(sys.argv[2], credentials=sys.argv[1]) as client:
                while True:
                    try:
                        sys.exit(client.stats())
                    except rollcall.GatewayError as e:
                        assert e.is_transient, e
                        if str(e).endswith("this gateway may be out of date"):
                            break
            """;

    private enum Fault {
        KILLED,
        FROZEN,
        SHUTTING_DOWN,
        FULL_DISK,
        HANGING_DISK,
        /**
         * The gateway loses etcd. Its state is only stale at first, and is behind once another gateway makes a change.
         */
        WITHOUT_ETCD,
        BEHIND,
        /** The gateway cannot learn that it is behind, so it keeps passing the check of the enrollment port. */
        WITHOUT_ETCD_AND_PEERS
    }

    private interface Operation {
        void run() throws Exception;
    }

    private final Deque<AutoCloseable> resources = new ArrayDeque<>();
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final Map<String, Operation> operations = new LinkedHashMap<>();
    private final List<SmallDisk> disks = new ArrayList<>();
    private BalancedCluster cluster;

    @TempDir
    private Path dir;

    @AfterEach
    void stop() {
        threads.shutdownNow();
        SoftAssertions.assertSoftly(softly -> resources.forEach(
                resource -> softly.assertThatCode(resource::close).doesNotThrowAnyException()));
    }

    private <T extends AutoCloseable> T open(T resource) {
        resources.push(resource);
        return resource;
    }

    @Test
    @Tag("e2e")
    void whileOneDiskIsFull_everyOperationSucceeds() throws Exception {
        whileOneGatewayIsUnfit_everyOperationSucceeds(Fault.FULL_DISK, Ports.SEPARATE);
    }

    @ParameterizedTest
    @Tag("long")
    @CsvSource({
        "KILLED, SEPARATE",
        "FROZEN, SEPARATE",
        "SHUTTING_DOWN, SEPARATE",
        "HANGING_DISK, SEPARATE",
        "WITHOUT_ETCD, SEPARATE",
        "BEHIND, SEPARATE",
        "WITHOUT_ETCD_AND_PEERS, SEPARATE",
        "FULL_DISK, ONLY_443",
        "FROZEN, ONLY_443"
    })
    void whileOneGatewayIsUnfit_everyOperationSucceeds(Fault fault, Ports ports) throws Exception {
        start(ports, fault == Fault.FULL_DISK ? 1 : 0, fault == Fault.KILLED || fault == Fault.FROZEN);
        prepareEnrollments();
        prepareRenewals();
        AdminCli admin = cluster.adminCli();
        operations.put("a user signs in", cluster::signIn);
        operations.put("an administrator creates a join token", () -> {
            String namespace = cluster.second.newNamespace();
            await().untilAsserted(() -> admin.ok("join-token create " + namespace));
        });

        inject(fault);

        runOperations();
        if (fault != Fault.WITHOUT_ETCD_AND_PEERS) {
            cluster.awaitDown("enrollment/gateway-1");
        }
        cluster.awaitDown("nodes/gateway-1");
        cluster.signIn(); // The unfit gateway may have handled the first sign-in.
        AuditLines audit = new AuditLines(cluster.second.gateway().dataDir());
        for (String kind : List.of("enrollment", "connection", "sign-in")) {
            audit.await(kind, record -> record.path("from").asString().startsWith("127.0.0.1"));
        }
        assertThat(audit.text()).doesNotContain("\"from\":\"" + BalancedCluster.BALANCER);
    }

    /**
     * The parameterized test leaves it to chance whether a new node reaches the gateway that has missed its enrollment.
     * Here the node connects to that gateway directly.
     */
    @Test
    @Tag("long")
    void aGatewayThatHasMissedAnEnrollment_causesOnlyATransientFailure() throws Exception {
        start(Ports.SEPARATE, 0, false);
        inject(Fault.WITHOUT_ETCD_AND_PEERS);
        Path java = enrolled("java");
        Path python = enrolled("python");

        try (GatewayClient client = GatewayClient.builder()
                .credentials(NodeCredentials.fromDirectory(java))
                .target(cluster.first.target())
                .build()) {
            // Under TLS 1.3, the connection can also close before the client has read the gateway's alert.
            await().untilAsserted(() -> assertThatThrownBy(client::stats)
                    .hasMessageContaining("this gateway may be out of date")
                    .matches(e -> ((GatewayException) e).isTransient()));
        }
        python(PYTHON_REFUSED_NODE, python.toString(), cluster.first.target()).run();
    }

    @Test
    @Tag("long")
    void whileEtcdIsDown_renewalsContinue_atAGatewayThatIsNotBehind() throws Exception {
        start(Ports.SEPARATE, 0, false);
        Path node = enrolled("node");
        inject(Fault.BEHIND);
        cluster.awaitDown("enrollment/gateway-1");
        cluster.secondToEtcd.redirect(1);
        cluster.awaitDown("nodes/gateway-2");

        // HAProxy alternates between the gateways, and these requests are not retried. If the gateway that is behind
        // still received requests, every second one would fail.
        for (int i = 0; i < 4; i++) {
            Enrollment.in(node, JvmSetup.TIMEOUT).checkRenewal();
        }
        renewWithCli(node);
    }

    @Test
    @Tag("long")
    void whileNoGatewayCanWrite_renewalsContinue() throws Exception {
        start(Ports.SEPARATE, 2, false);
        Path node = enrolled("node");
        for (SmallDisk disk : disks) {
            fill(disk);
        }
        // A gateway notices a full disk only when a write needs a new block.
        AdminCli admin = cluster.adminCli();
        await().until(() -> {
            admin.run("namespace create n" + System.nanoTime());
            return cluster.isDown("enrollment/gateway-1") && cluster.isDown("enrollment/gateway-2");
        });

        renewWithCli(node);
    }

    private void start(Ports ports, int smallDisks, boolean needsProcess) throws Exception {
        for (int number = 1; number <= smallDisks; number++) {
            disks.add(open(new SmallDisk(BalancedCluster.dataDir(dir, number), "8m")));
        }
        cluster = open(new BalancedCluster(dir, ports));
        cluster.start(builder -> needsProcess ? builder.startProcess() : builder.start());
    }

    private void inject(Fault fault) throws Exception {
        switch (fault) {
            case KILLED -> ((GatewayProcess) cluster.first).process().kill();
            case FROZEN -> ((GatewayProcess) cluster.first).process().pause();
            case SHUTTING_DOWN -> operations.put("the gateway shuts down", cluster.first::shutDown);
            case FULL_DISK -> fill(disks.getFirst());
            case HANGING_DISK -> open(((InProcessGateway) cluster.first).hangAuditLog());
            case WITHOUT_ETCD -> cluster.firstToEtcd.redirect(1);
            case BEHIND -> {
                cluster.firstToEtcd.redirect(1);
                cluster.second.newNamespace();
                await().until(cluster::isFirstBehind);
            }
            case WITHOUT_ETCD_AND_PEERS -> {
                cluster.firstToSecond.redirect(1);
                cluster.firstToEtcd.redirect(1);
            }
        }
    }

    private void fill(SmallDisk disk) throws Exception {
        disk.fill();
        open(disk::free); // A gateway needs space to shut down cleanly.
    }

    private void prepareEnrollments() throws Exception {
        String forJava = token();
        operations.put(
                "Java enrolls and joins", () -> join(GatewayClient.builder().enroll(forJava, dir.resolve("java"))));
        operations.put(
                "Python enrolls and joins",
                python(PYTHON_NODE, dir.resolve("python").toString(), token()));
        String forCli = token();
        operations.put("the CLI enrolls", () -> cli("enrolled node/1", "enroll " + forCli, dir.resolve("cli")));
    }

    /** A node whose credentials have expired can join only after it has renewed them. */
    private void prepareRenewals() throws Exception {
        Path java = enrolled("expired-java");
        Path python = enrolled("expired-python");
        Path cli = enrolled("expired-cli");
        for (Path node : List.of(java, python, cli)) {
            EnrolledFiles.expire(node);
        }
        operations.put(
                "Java renews and joins",
                () -> join(GatewayClient.builder().credentials(NodeCredentials.fromDirectory(java))));
        operations.put("Python renews and joins", python(PYTHON_NODE, python.toString()));
        operations.put("the CLI renews", () -> renewWithCli(cli));
    }

    private void runOperations() {
        Map<String, Future<?>> results = new LinkedHashMap<>();
        operations.forEach((name, operation) -> results.put(name, threads.submit(() -> {
            operation.run();
            return null;
        })));
        SoftAssertions.assertSoftly(softly -> results.forEach((name, result) -> softly.assertThatCode(
                        () -> result.get(JvmSetup.TIMEOUT.toSeconds(), TimeUnit.SECONDS))
                .as(name)
                .doesNotThrowAnyException()));
    }

    /** Each node has its own namespace, so that it bootstraps without waiting for the others. */
    private String token() throws Exception {
        return cluster.second.token(cluster.second.newNamespace(), 1).format();
    }

    private Path enrolled(String name) throws Exception {
        Enrollment.in(dir.resolve(name), JvmSetup.TIMEOUT).enroll(token());
        return dir.resolve(name);
    }

    private static void join(GatewayClientBuilder builder) throws Exception {
        try (GatewayClient client = builder.build()) {
            assertThat(client.join(NodeDescription.of("10.0.0.1", 5000))
                            .awaitStart()
                            .bootstrap())
                    .isTrue();
        }
    }

    /** Starts the interpreter in advance, so that the operation begins without delay. */
    private Operation python(String program, String... arguments) throws Exception {
        List<String> command = new ArrayList<>(List.of("/usr/bin/python3", "-Bu", "-c", program));
        command.addAll(List.of(arguments));
        ChildProcess process = open(ChildProcess.command(
                command,
                Map.of("PYTHONPATH", Checkout.path("gateway-client/python/src").toString())));
        process.awaitLine("waiting");
        return () -> {
            process.type("");
            assertThat(process.exitCode()).as("%s", process.lines()).isZero();
        };
    }

    private static void renewWithCli(Path node) {
        cli("renewed node/1", "enroll", node);
    }

    private static void cli(String expected, String arguments, Path node) {
        AdminCli.Result result = AdminCli.run(arguments, "--credentials=" + node);
        assertThat(result.out()).as(result.err()).startsWith(expected);
    }
}
