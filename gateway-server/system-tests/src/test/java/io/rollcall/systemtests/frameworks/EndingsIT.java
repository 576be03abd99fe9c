package io.rollcall.systemtests.frameworks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.base.Splitter;
import io.rollcall.client.ClusterMember;
import io.rollcall.client.ClusterStart;
import io.rollcall.client.EpochFile;
import io.rollcall.client.GatewayClient;
import io.rollcall.client.Node;
import io.rollcall.client.NodeDescription;
import io.rollcall.client.SessionListener;
import io.rollcall.client.internal.session.HealthCalls;
import io.rollcall.server.base.config.NamespaceKey;
import io.rollcall.server.base.config.NamespaceSettings;
import io.rollcall.server.base.identity.IdentityName;
import io.rollcall.systemtests.frameworks.Programs.Program;
import io.rollcall.systemtests.harness.ChildProcess;
import io.rollcall.systemtests.harness.EnrollingGateway;
import io.rollcall.systemtests.harness.GatewayBuilder;
import io.rollcall.systemtests.harness.Prometheus;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/**
 * Ends a real process of every client and adapter in every way, and compares the results with the tables below.
 * Each process is the only node of its namespace.
 */
@Tag("e2e")
class EndingsIT {
    /**
     * The outcome of each ending of each program, or "-" if the program cannot end that way.
     *
     * <ul>
     *   <li>quiet: The node deregisters, and its cluster no longer expects it.
     *   <li>missing: The node deregisters, but has a disk, so its cluster still expects it.
     *   <li>reported: The node reports a failure.
     *   <li>silent: The node just stops sending heartbeats.
     * </ul>
     */
    private static final String PROGRAMS = """
            Program                                         | Normal end | Ctrl-C  | SIGTERM | Exception | `kill -9`
            Java, `join`                                    | quiet      | quiet   | quiet   | reported  | silent
            Java, `register`                                | quiet      | quiet   | quiet   | reported  | silent
            Java, legacy classes                            | quiet      | quiet   | quiet   | reported  | silent
            Apache Ratis                                    | missing    | missing | missing | reported  | silent
            JGroups                                         | quiet      | quiet   | quiet   | reported  | silent
            Hazelcast                                       | quiet      | quiet   | quiet   | reported  | silent
            Apache Pekko                                    | quiet      | quiet   | quiet   | reported  | silent
            Python, `join`                                  | quiet      | quiet   | quiet   | reported  | silent
            Python without `with`                           | quiet      | quiet   | silent  | reported  | silent
            Python, `register`                              | quiet      | quiet   | quiet   | reported  | silent
            Python, asyncio                                 | quiet      | quiet   | quiet   | reported  | silent
            Python, legacy classes with `unregister_node()` | quiet      | quiet   | quiet   | reported  | silent
            Python, legacy classes                          | quiet      | quiet   | quiet   | reported  | silent
            Gossip learning with PySyncObj and `--run`      | quiet      | quiet   | quiet   | reported  | silent
            torchrun                                        | quiet      | quiet   | quiet   | reported  | silent
            `rollcall register`                             | -          | quiet   | quiet   | -         | silent
            `rollcall run` without a volume                 | quiet      | quiet   | quiet   | reported  | silent
            """;

    /** What an operator sees after each outcome, if the node was the last one of its cluster. */
    private static final String OUTCOMES = """
            Outcome  | Node's state | Reason           | Health | Alert
            quiet    | offline      | -                | empty  | none
            missing  | offline      | stopped          | down   | RollcallClusterDown
            reported | failed       | reported failure | down   | RollcallClusterDown
            silent   | failed       | no heartbeats    | down   | RollcallClusterDown
            """;

    /** More processes that start at the same time would miss their heartbeats on two cores. */
    private static final int CONCURRENT_PROCESSES = 3;

    /** The exit code of {@code rollcall run} after its server has exited, even with status 0. */
    private static final int SERVER_EXITED = 7;

    private final List<ManagedNamespace> namespaces = new CopyOnWriteArrayList<>();
    private final AtomicInteger names = new AtomicInteger();
    private Path dir;
    private EnrollingGateway gateway;
    private Programs programs;

    /** @param outcome the first column of {@link #OUTCOMES} */
    private record Cell(String row, Program program, Ending ending, String outcome) {}

    @BeforeEach
    void start(@TempDir Path temporary) throws IOException {
        dir = temporary;
        gateway = EnrollingGateway.start(GatewayBuilder.in(dir).options(GatewayBuilder.NO_RATE_LIMITS));
        programs = new Programs(dir);
    }

    @AfterEach
    void stop() {
        namespaces.forEach(ManagedNamespace::close);
        gateway.close();
    }

    /** The Python client's own tests have the corresponding cases. */
    @ParameterizedTest
    @ValueSource(strings = {"Java, `join`", "Apache Ratis", "JGroups", "Hazelcast", "Apache Pekko"})
    void h2_anUncaughtException_isReportedWithOnlyItsType(String row) throws Exception {
        Program program = programs.prepare(row);

        JsonNode cluster = summary(run(program, Ending.EXCEPTION));

        assertThat(cluster.get("health").asString()).isEqualTo("down");
        assertThat(cluster.at("/not_ready/0/message").asString()).isEqualTo(program.failure());
    }

    /** The node waits either for node 2 to create the cluster, or for node 2's cluster to admit it. */
    @ParameterizedTest
    @ValueSource(strings = {"Apache Ratis", "JGroups", "Hazelcast", "Apache Pekko"})
    @Tag("long")
    void h2_sigtermWhileJoining_isAnOrderlyStop(String row) throws Exception {
        Program program = programs.prepare(row);
        for (boolean clusterExists : List.of(false, true)) {
            ManagedNamespace namespace = newNamespace(program);
            try (GatewayClient client = GatewayClient.builder()
                    .settings(Map.of("credentials", namespace.credentials(2).toString())::get)
                    .build()) {
                NodeDescription unreachable = NodeDescription.of("127.0.0.1", InMemoryScenarios.CLOSED_PORT)
                        .capabilities("jgroups", "hazelcast");
                ClusterMember creator = program.policy().equals("once")
                        ? client.join(unreachable, EpochFile.in(namespace.dir), new SessionListener() {})
                        : client.join(unreachable);
                ClusterStart start = creator.awaitStart();
                if (clusterExists) {
                    creator.reportReady(start);
                }

                try (ChildProcess joiner = program.launcher().start(namespace)) {
                    // Give the node time to get past its registration, and to contact node 2.
                    await().during(Duration.ofSeconds(2))
                            .until(() -> namespace.nodes().size() == 2);
                    joiner.terminate();

                    assertThat(namespace.nodes())
                            .as("%s", joiner.lines())
                            .extracting(Node::id)
                            .containsExactly(2);
                    assertThat(summary(namespace).findValuesAsString("state")).doesNotContain("failed");
                }
            }
        }
    }

    @Test
    @Tag("long")
    @Timeout(1200)
    void h2_everyEndingOfEveryProgram_hasTheDocumentedStateHealthAndAlert() throws Exception {
        List<Cell> cells = new ArrayList<>();
        List<List<String>> table = table(PROGRAMS);
        for (List<String> row : table.subList(1, table.size())) {
            Program program = programs.prepare(row.getFirst());
            for (Ending ending : Ending.values()) {
                String outcome = row.get(table.getFirst().indexOf(ending.heading));
                if (!outcome.equals("-")) {
                    cells.add(new Cell(row.getFirst(), program, ending, outcome));
                }
            }
        }
        List<ManagedNamespace> ended = runAll(cells);
        gateway.gateway().elapse(ManagedNamespace.FAULT);
        Map<String, List<String>> outcomes = table(OUTCOMES).stream()
                .collect(Collectors.toMap(row -> row.getFirst(), row -> row.subList(1, row.size())));

        SoftAssertions softly = new SoftAssertions();
        try (Prometheus prometheus = startPrometheus()) {
            awaitAlert(prometheus, ended.get(cells.size() - 1), "RollcallClusterDown");
            for (int i = 0; i < cells.size(); i++) {
                Cell cell = cells.get(i);
                JsonNode cluster = summary(ended.get(i));
                JsonNode node = cluster.at("/not_ready/0");
                List<String> observed = List.of(
                        node.path("state").asString("offline"),
                        node.path("reason").asString("-").replace('_', ' '),
                        cluster.get("health").asString(),
                        alerts(prometheus, ended.get(i)));
                System.out.println("Observed: " + cell.row() + ", " + cell.ending() + ": " + observed);
                softly.assertThat(observed)
                        .as("%s, %s", cell.row(), cell.ending())
                        .isEqualTo(outcomes.get(cell.outcome()));
                softly.assertThat(node.path("message").asString())
                        .as("%s, %s", cell.row(), cell.ending())
                        .isEqualTo(
                                cell.outcome().equals("reported")
                                        ? cell.program().failure()
                                        : "");
            }
        }
        softly.assertAll();
    }

    /** The programs have only a join token. The node timeout is so long that no run can have waited for it. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "Python, `join`",
                "Python without `with`",
                "Python, asyncio",
                "Python, legacy classes",
                "Java, `join`",
                "`rollcall register`"
            })
    @Tag("long")
    void b4_h4_afterEveryEnding_theNextRunStartsAtOnce_andIsHealthy(String row) throws Exception {
        Program program = programs.prepare(row);
        List<List<String>> table = table(PROGRAMS);
        List<String> outcomes = table.stream()
                .filter(cells -> cells.getFirst().equals(row))
                .findFirst()
                .orElseThrow();
        for (Ending ending : Ending.values()) {
            String outcome = outcomes.get(table.getFirst().indexOf(ending.heading));
            if (outcome.equals("-")) {
                continue;
            }
            ManagedNamespace namespace = newNamespaceWithToken(
                    program,
                    NamespaceSettings.NONE
                            .with(NamespaceKey.NODE_TIMEOUT, Duration.ofHours(1))
                            .with(NamespaceKey.HEARTBEAT_INTERVAL, Duration.ofSeconds(5)));
            String health = outcome.equals("quiet") ? "empty" : "down";

            run(program, ending, namespace);
            await(row + ", " + ending)
                    .untilAsserted(
                            () -> assertThat(summary(namespace).get("health").asString())
                                    .isEqualTo(health));
            Files.deleteIfExists(namespace.dir.resolve("throw"));
            Files.delete(namespace.dir.resolve("end"));

            try (ChildProcess next = startServing(program, namespace)) {
                await().untilAsserted(() -> assertThat(
                                summary(namespace).get("health").asString())
                        .as("%s, %s: %s", row, ending, next.lines())
                        .isEqualTo("healthy"));
            }
            System.out.println("Observed: " + row + ", " + ending + ": " + health + ", then healthy");
        }
    }

    /** Each client must build the same scope as the other. */
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {"Python, `join` | Java, `join`", "Java, `join` | Python, `join`"})
    @Tag("long")
    void b4_aPausedProgramWithoutAServer_isNamedByItsPid_untilItIsKilled(String first, String second) throws Exception {
        Program program = programs.prepare(first);
        ManagedNamespace namespace = newNamespaceWithToken(
                program,
                NamespaceSettings.NONE
                        .with(NamespaceKey.NODE_TIMEOUT, Duration.ofSeconds(10))
                        .with(NamespaceKey.HEARTBEAT_INTERVAL, Duration.ofSeconds(1)));
        try (ChildProcess paused = startServing(program, namespace)) {
            paused.pause();
            namespace.poll("the expiry").until(() -> namespace.nodes().isEmpty());
            try (ChildProcess twin = programs.prepare(second).launcher().start(namespace)) {
                namespace.poll("the twin").until(() -> namespace.nodes().size() == 1);
                namespace
                        .poll("no second cluster")
                        .during(Duration.ofSeconds(15))
                        .until(() -> namespace.epoch() == 1);
                assertThat(summary(namespace).toString()).contains("to reconnect to the gateway, or to end");

                paused.kill();

                namespace.poll("the next epoch").until(() -> namespace.epoch() == 2);
                assertThat(twin.lines()).anyMatch(line -> line.contains("which has PID " + paused.pid()));
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"`rollcall register`", "Java, `join`", "Python, `join`"})
    @Tag("long")
    @Timeout(300)
    void e6_aNodeThatHasSleptUntilItsCertificateExpired_saysThatItMustRestart(String row) throws Exception {
        Program program = programs.prepare(row);
        ManagedNamespace namespace = newNamespaceWithToken(
                program,
                NamespaceSettings.NONE
                        .with(NamespaceKey.CREDENTIAL_LIFETIME, Duration.ofSeconds(30))
                        .withInitialTimeouts(NamespaceSettings.NONE));
        try (ChildProcess node = startServing(program, namespace)) {
            int id = namespace.nodes().getFirst().id();
            node.pause();
            namespace
                    .poll("the expiry")
                    .atMost(Duration.ofMinutes(2))
                    .pollDelay(Duration.ofSeconds(32))
                    .until(() -> namespace.nodes().isEmpty());
            gateway.forget(namespace.name, IdentityName.parse("node/" + id));

            node.resume();

            await().atMost(Duration.ofMinutes(2))
                    .untilAsserted(() -> assertThat(node.lines())
                            .anyMatch(line -> line.contains("restart this program with its join token")));
            if (row.equals("`rollcall register`")) {
                assertThat(node.exitCode()).isNotZero();
            } else {
                await().during(Duration.ofSeconds(3)).until(node::isAlive);
            }
        }
    }

    @Test
    @Tag("long")
    void h2_aMemberThatIsKilled16TimesIn18Minutes_raisesAnAlert_evenWhileItIsReady() throws Exception {
        Program program = programs.prepare("Python, `join`");
        ManagedNamespace namespace = newNamespace(program);
        for (int kills = 0; kills < 16; kills++) {
            try (ChildProcess member = startServing(program, namespace)) {
                gateway.gateway().clock().stepWallClock(Duration.ofSeconds(67));
                member.kill();
            }
        }

        try (ChildProcess member = startServing(program, namespace);
                Prometheus prometheus = startPrometheus()) {
            assertThat(summary(namespace).at("/issues/0/cause").asString()).isEqualTo("restart_loop");
            awaitAlert(prometheus, namespace, "RollcallClusterDegraded");

            gateway.gateway().clock().stepWallClock(Duration.ofMinutes(3));
            assertThat(summary(namespace).get("health").asString()).isEqualTo("healthy");
            assertThat(member.isAlive()).isTrue();
        }
    }

    private List<ManagedNamespace> runAll(List<Cell> cells) throws Exception {
        ExecutorService threads = Executors.newFixedThreadPool(CONCURRENT_PROCESSES);
        try {
            List<Callable<ManagedNamespace>> tasks = new ArrayList<>();
            cells.forEach(cell -> tasks.add(() -> {
                try {
                    return run(cell.program(), cell.ending());
                } catch (RuntimeException | AssertionError e) {
                    throw new AssertionError(cell.row() + ", " + cell.ending() + ": " + e, e);
                }
            }));
            List<ManagedNamespace> ended = new ArrayList<>();
            for (Future<ManagedNamespace> result : threads.invokeAll(tasks)) {
                ended.add(result.get());
            }
            return ended;
        } finally {
            threads.shutdownNow();
        }
    }

    /** Returns the program's namespace after its process has exited. */
    private ManagedNamespace run(Program program, Ending ending) throws Exception {
        return run(program, ending, newNamespace(program));
    }

    private static ManagedNamespace run(Program program, Ending ending, ManagedNamespace namespace) throws Exception {
        try (ChildProcess process = startServing(program, namespace)) {
            assertThat(summary(namespace).get("health").asString()).isEqualTo("healthy");
            switch (ending) {
                case NORMAL_END -> {
                    Files.createFile(namespace.dir.resolve("end"));
                    assertThat(process.exitCode()).isIn(0, SERVER_EXITED);
                }
                case CTRL_C -> process.interrupt();
                case SIGTERM -> process.terminate();
                case EXCEPTION -> {
                    Files.createFile(namespace.dir.resolve("throw"));
                    assertThat(process.exitCode()).isNotZero();
                    assertThat(process.lines()).anyMatch(line -> line.contains(Ending.SECRET));
                }
                case KILL -> process.kill();
            }
        } finally {
            Files.writeString(namespace.dir.resolve("end"), ""); // A worker or a server outlives its killed parent.
        }
        return namespace;
    }

    private ManagedNamespace newNamespace(Program program) throws Exception {
        var namespace = new ManagedNamespace(gateway, dir, "ending-" + names.incrementAndGet(), program.policy());
        namespaces.add(namespace);
        return namespace;
    }

    private ManagedNamespace newNamespaceWithToken(Program program, NamespaceSettings settings) throws Exception {
        var namespace = new ManagedNamespace(
                gateway,
                dir,
                "ending-" + names.incrementAndGet(),
                settings.with(NamespaceKey.BOOTSTRAP_POLICY, program.policy()));
        namespaces.add(namespace);
        namespace.joinToken = gateway.token(namespace.name, 2).format();
        return namespace;
    }

    private static ChildProcess startServing(Program program, ManagedNamespace namespace) throws IOException {
        Path serving = namespace.dir.resolve("serving");
        Files.deleteIfExists(serving);
        ChildProcess process = program.launcher().start(namespace);
        try {
            // A program without a failure text never calls Ending.serve, so it creates no file to wait for.
            await("the program to serve")
                    .failFast(() -> assertThat(process.isAlive())
                            .as("%s", process.lines())
                            .isTrue())
                    .until(() -> (program.failure().isEmpty() || Files.exists(serving))
                            && summary(namespace).at("/nodes/ready").asInt() == 1);
            return process;
        } catch (RuntimeException | AssertionError e) {
            process.close();
            throw e;
        }
    }

    private static JsonNode summary(ManagedNamespace namespace) {
        return new ObjectMapper().valueToTree(HealthCalls.summary(namespace.observer()));
    }

    /** The states no longer change, so the rules only need to wait for one evaluation instead of several minutes. */
    private Prometheus startPrometheus() throws IOException {
        Path home = Files.createTempDirectory(dir, "prometheus");
        String configuration = Prometheus.writeDocumentedFiles(gateway.gateway(), home);
        Path rules = home.resolve("rollcall/alerts.yaml");
        Files.writeString(rules, Files.readString(rules).replaceAll("for: \\d+[mh]", "for: 1s"));
        return new Prometheus(home, configuration);
    }

    /**
     * Waits until this is the only alert for three seconds. RollcallClusterDegraded can fire together with
     * RollcallClusterDown for one evaluation, so a single query is not enough.
     */
    private static void awaitAlert(Prometheus prometheus, ManagedNamespace namespace, String alert) {
        await(alert)
                .ignoreExceptions()
                .during(Duration.ofSeconds(3))
                .untilAsserted(() -> assertThat(alerts(prometheus, namespace)).isEqualTo(alert));
    }

    private static String alerts(Prometheus prometheus, ManagedNamespace namespace) throws Exception {
        String query = "ALERTS{alertstate='firing', namespace='" + namespace.name + "'}";
        List<String> alerts = prometheus.query(query, Instant.now()).findValuesAsString("alertname");
        return alerts.isEmpty() ? "none" : String.join(" ", alerts);
    }

    /** Returns the cells of a table's heading and rows. */
    private static List<List<String>> table(String text) {
        return text.lines()
                .map(line -> Splitter.on('|').trimResults().splitToList(line))
                .toList();
    }
}
