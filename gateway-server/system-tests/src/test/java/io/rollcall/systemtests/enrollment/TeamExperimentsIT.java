package io.rollcall.systemtests.enrollment;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.rollcall.client.GatewayClient;
import io.rollcall.protocol.JoinToken;
import io.rollcall.server.testing.Checkout;
import io.rollcall.server.testing.Tool;
import io.rollcall.systemtests.admin.ApiClient;
import io.rollcall.systemtests.harness.AdminCli;
import io.rollcall.systemtests.harness.ChildProcess;
import io.rollcall.systemtests.harness.ConsoleHttp;
import io.rollcall.systemtests.harness.EnrollmentClient;
import io.rollcall.systemtests.harness.GatewayBuilder;
import io.rollcall.systemtests.harness.GatewayJvm;
import io.rollcall.systemtests.harness.GatewayProcess;
import io.rollcall.systemtests.harness.MemberChannel;
import io.rollcall.systemtests.harness.NodeCalls;
import io.rollcall.systemtests.harness.ProcessMemory;
import io.rollcall.systemtests.harness.PythonClient;
import io.rollcall.systemtests.harness.Relay;
import io.rollcall.testing.TestPorts;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** Runs a team's throwaway clusters against a gateway process, in real time (E7). */
@Tag("long")
@Tag("alone")
class TeamExperimentsIT {
    private static final Path EXAMPLE = Checkout.path("gateway-client/examples/gossip-learning/node.py");
    private static final int NODES = 2;
    private static final int ROUNDS = 30;
    private static final int NAMES = Integer.getInteger("rollcall.names", 2_000);
    private static final int BATCH = 100;
    private static final int JOBS = 5;

    private final List<ChildProcess> processes = new ArrayList<>();
    private GatewayProcess gateway;
    private ApiClient api;

    @TempDir
    private Path dir;

    @BeforeEach
    void start() throws Exception {
        // These options make a full collection free everything. By default, it leaves some dead space, and keeps the
        // JDK's softly referenced cache of parsed certificates.
        List<String> options = GatewayJvm.shippedOptions();
        options.addAll(List.of("-Xmx512m", "-XX:MarkSweepDeadRatio=0", "-XX:SoftRefLRUPolicyMSPerMB=0"));
        gateway = GatewayBuilder.in(dir)
                .enrollment()
                .options("--store=sqlite", AdminCli.TOKEN_OPTION)
                .startProcess(new GatewayJvm().options(options));
        api = new ApiClient(ConsoleHttp.client(gateway), gateway.consoleUrl(), AdminCli.TOKEN.secret());
        AdminCli.at(gateway).ok("team create ml --max-namespaces " + 3 * BATCH);
    }

    @AfterEach
    void stop() {
        processes.forEach(ChildProcess::close);
        gateway.close();
    }

    @Test
    void e7_fiveParallelExperimentsDisappear_andOneThatIsCutOffStays() throws Exception {
        Path python = PythonClient.install(dir);
        assumeTrue(
                run(List.of(python.toString(), "-c", "import numpy, pysyncobj")).exitCode() == 0,
                Tool.missing("NumPy or PySyncObj", "python3-numpy python3-pysyncobj"));
        AdminCli ci = withTeamToken();
        try (Relay link = new Relay(gateway.port())) {
            createAndEnroll(ci, "ml-cut");
            List<ChildProcess> cutOff = startExperiment(python, "ml-cut", link.target(), 0);
            cutOff.forEach(node -> node.awaitText("accuracy"));
            link.redirect(TestPorts.reserve());
            // The five namespaces below are created after this point, and are deleted only after a whole idle time. By
            // then, ml-cut has been silent for longer than the idle time.
            poll().until(() -> count("ml-cut", "failed") == NODES);
            long expiredAt = System.nanoTime();

            List<String> names = List.of("ml-1", "ml-2", "ml-3", "ml-4", "ml-5");
            names.forEach(name -> createAndEnroll(ci, name)); // Running nodes would delay the later experiments.
            List<ChildProcess> nodes = new ArrayList<>();
            for (String name : names) {
                nodes.addAll(startExperiment(python, name, gateway.target(), ROUNDS));
            }
            poll().untilAsserted(() -> assertThat(names)
                    .as("all five run at the same time")
                    .allSatisfy(name -> assertThat(count(name, "ready")).isEqualTo(NODES)));
            for (ChildProcess node : nodes) {
                assertThat(node.exitCode()).as("%s", node.lines()).isZero();
                node.awaitText("\"round\": " + ROUNDS);
            }
            long finishedAt = System.nanoTime();

            poll().until(() -> Collections.disjoint(namespaces(), names));
            assertThat(namespaces()).containsExactly("ml-cut");
            assertThat(ConsoleHttp.scrape(gateway)).contains("ml-cut").doesNotContain(names);
            System.out.printf(
                    "The five namespaces were gone %d s after the last exit. The sixth has had no lease for %d s.%n",
                    secondsSince(finishedAt), secondsSince(expiredAt));

            link.redirect(gateway.port());
            poll().until(() -> count("ml-cut", "ready") == NODES);
            assertThat(cutOff).allMatch(ChildProcess::isAlive);
        }
    }

    private AdminCli withTeamToken() throws Exception {
        return AdminCli.create(
                dir,
                gateway.consoleUrl().replaceFirst("//.*:", "//localhost:"),
                gateway.certs().dir().resolve("gateway/ca.pem"),
                DeletionAdmin.signIn(gateway).console().addTeamToken("ci", "administrator", "ml"));
    }

    private void createAndEnroll(AdminCli ci, String name) {
        String token = ci.ok("namespace create " + name + " --delete-when-idle 1m --bootstrap-policy when-empty"
                        + " --join-token --ephemeral --uses " + NODES)
                .out()
                .strip();
        for (int node = 1; node <= NODES; node++) {
            Path credentials = dir.resolve(name + "-node-" + node);
            GatewayClient.builder().enroll(token, credentials).build().close();
        }
    }

    /** @param rounds 0 for an experiment that does not finish */
    private List<ChildProcess> startExperiment(Path python, String name, String target, int rounds) throws IOException {
        List<ChildProcess> nodes = new ArrayList<>();
        for (int node = 1; node <= NODES; node++) {
            Path credentials = dir.resolve(name + "-node-" + node);
            nodes.add(run(List.of(
                    python.toString(),
                    "-B",
                    EXAMPLE.toString(),
                    "--run=" + name,
                    "--gateway=" + target,
                    "--credentials=" + credentials,
                    "--host=127.0.0.1",
                    "--port=" + reserveAdjacentPorts(),
                    "--parts=" + NODES,
                    "--rounds=" + rounds)));
        }
        return nodes;
    }

    private static int reserveAdjacentPorts() {
        int first = TestPorts.reserve();
        return TestPorts.reserve() == first + 1 ? first : reserveAdjacentPorts();
    }

    private ChildProcess run(List<String> command) throws IOException {
        ChildProcess process =
                ChildProcess.command(command, Map.of("OPENBLAS_NUM_THREADS", "1", "TMPDIR", dir.toString()));
        processes.add(process);
        return process;
    }

    @Test
    void aDeletedName_leavesNoMetricSeries_andOnlyAFewKilobytesOfHeap() throws Exception {
        useNames("ml-warm-up-", BATCH); // The first names cost about 2 MB once, which does not depend on their number.
        long seriesBefore = series();
        long before = settledHeap();

        useNames("ml-job-", NAMES);

        assertThat(ConsoleHttp.scrape(gateway)).doesNotContain("\"ml-");
        long after = settledHeap();
        System.out.printf(
                "%d names: heap %d -> %d bytes, %d per name; series %d -> %d%n",
                NAMES, before, after, (after - before) / NAMES, seriesBefore, series());
        assertThat((after - before) / NAMES).as("bytes per name").isLessThan(4_000);
    }

    /** Uses the central administrator's token, because a team's rate limit would stretch this over three hours. */
    private void useNames(String prefix, int count) throws Exception {
        ExecutorService jobs = Executors.newFixedThreadPool(JOBS);
        try {
            for (int first = 0; first < count; first += BATCH) {
                List<Callable<String>> batch = IntStream.range(first, Math.min(count, first + BATCH))
                        .<Callable<String>>mapToObj(number -> () -> useName(prefix + number))
                        .toList();
                for (Future<String> job : jobs.invokeAll(batch)) {
                    job.get();
                }
                assertThat(ConsoleHttp.scrape(gateway)).contains('"' + prefix);
                poll().until(() -> namespaces().size() <= 2 * BATCH);
            }
        } finally {
            jobs.shutdownNow();
        }
        poll().until(this::namespaces, List::isEmpty);
    }

    private String useName(String name) throws Exception {
        api.ok("POST /namespaces", "{'name': '" + name + "', 'document': {'delete-when-idle': '15s'}}");
        JsonNode created = api.ok("POST /namespaces/" + name + "/join-tokens", "{}");
        JoinToken token = JoinToken.parse(created.get("token").asString());
        EnrollmentClient.Reply credentials = new EnrollmentClient(name).enroll(gateway, token);
        try (MemberChannel node = credentials.connect(gateway)) {
            NodeCalls.register(node, 1, 1);
            NodeCalls.heartbeat(node, 1, 1);
            assertThat(NodeCalls.listed(node)).containsExactly(1);
            NodeCalls.leave(node, 1, request -> request.setIncarnation(1));
        }
        return name;
    }

    /** Identities, budgets and quotas are freed in three passes of the maintenance, which runs every ten seconds. */
    private long settledHeap() throws Exception {
        Thread.sleep(Duration.ofSeconds(35));
        return heap();
    }

    private long heap() throws Exception {
        ProcessMemory.of(gateway); // A soft reference survives the first collection after its last use.
        return ProcessMemory.of(gateway).heap();
    }

    private long series() throws Exception {
        return ConsoleHttp.scrape(gateway)
                .lines()
                .filter(line -> !line.startsWith("#"))
                .count();
    }

    /** Returns the team's namespaces, including those that are being deleted. */
    private List<String> namespaces() throws Exception {
        return api.ok("GET /namespaces").findValuesAsString("name").stream()
                .filter(name -> name.startsWith("ml-"))
                .toList();
    }

    private int count(String namespace, String state) throws Exception {
        return api.ok("GET /namespaces/" + namespace).get("nodes").get(state).asInt();
    }

    private static ConditionFactory poll() {
        return await().pollInterval(Duration.ofSeconds(1));
    }

    private static long secondsSince(long nanos) {
        return Duration.ofNanos(System.nanoTime() - nanos).toSeconds();
    }
}
