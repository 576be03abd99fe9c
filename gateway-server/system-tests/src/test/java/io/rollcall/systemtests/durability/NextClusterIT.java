package io.rollcall.systemtests.durability;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rollcall.server.testing.Checkout;
import io.rollcall.systemtests.harness.AdminCli;
import io.rollcall.systemtests.harness.BackupCommands;
import io.rollcall.systemtests.harness.ChildProcess;
import io.rollcall.systemtests.harness.EnrollingGateway;
import io.rollcall.systemtests.harness.GatewayBuilder;
import io.rollcall.systemtests.harness.InProcessGateway;
import io.rollcall.systemtests.harness.PythonClient;
import io.rollcall.testing.TestPorts;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Runs ephemeral tasks as processes, and checks the health and the next cluster after crashes, restores and rollbacks.
 */
@Tag("e2e")
class NextClusterIT {
    @TempDir
    private static Path shared;

    private static Path python;

    @TempDir
    private Path dir;

    private final String etcdPrefix = "--etcd-prefix=/" + UUID.randomUUID() + "/";
    private final List<ChildProcess> tasks = new ArrayList<>();
    private GatewayBuilder builder;
    private InProcessGateway gateway;
    private InProcessGateway standby;
    private String language;
    private String token;

    private void start(String taskLanguage, String store, String timeouts) throws Exception {
        language = taskLanguage;
        if (language.equals("Python") && python == null) {
            python = PythonClient.install(shared);
        }
        builder = builder(dir, store).port(TestPorts.reserve()).options("--enroll-port=" + TestPorts.reserve());
        gateway = builder.start();
        if (store.equals("etcd")) {
            standby = builder(dir.resolve("standby"), store)
                    .certs(gateway.certs())
                    .start();
        }
        AdminCli.at(gateway).ok("namespace create lab --bootstrap-policy when-empty" + timeouts);
        token = new EnrollingGateway(gateway).token("lab", 10).format();
    }

    private GatewayBuilder builder(Path directory, String store) {
        GatewayBuilder common = GatewayBuilder.in(directory).enrollment().options(AdminCli.TOKEN_OPTION);
        return store.equals("etcd") ? common.onEtcd().options(etcdPrefix) : common.options("--store", store);
    }

    @AfterEach
    void stop() {
        tasks.forEach(ChildProcess::close);
        if (standby != null) {
            standby.close();
        }
        if (gateway != null) {
            gateway.close();
        }
    }

    @ParameterizedTest
    @CsvSource({"Java, sqlite", "Python, etcd"})
    void h4_aCrash_isClearedByARestart_butNotByAPeerThatWasSlowToStart(String taskLanguage, String store)
            throws Exception {
        start(taskLanguage, store, "");
        becomeReady(launch(), "bootstrap 1");
        ChildProcess crashing = launch();
        ChildProcess slow = launch();
        becomeReady(crashing, "join 1");
        slow.awaitLine("starting join 1");
        crash(crashing);
        awaitStatus("lab: degraded, 1 of 3 ready");

        becomeReady(slow, "join 1");
        awaitStatus("lab: degraded, 2 of 3 ready");

        becomeReady(launch(), "join 1");
        awaitStatus("lab: healthy, 3 of 3 ready");
    }

    @ParameterizedTest
    @CsvSource({"Java, etcd", "Python, sqlite"})
    void h4_aFailedRun_degradesTheNamespace_untilALaterRunHasFinished(String taskLanguage, String store)
            throws Exception {
        start(taskLanguage, store, "");
        crash(becomeReady(launch("seed-1"), "bootstrap 1"));
        ChildProcess later = becomeReady(launch("seed-2"), "bootstrap 2");
        awaitStatus("lab: degraded, 1 of 2 ready");

        later.type("exit");

        awaitStatus("lab: empty, 0 of 0 ready");
        await().untilAsserted(
                        () -> assertThat(AdminCli.at(gateway).ok("status lab").out())
                                .containsPattern("seed-1 .*failed")
                                .containsPattern("seed-2 .*finished"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"Java", "Python"})
    void b11_aTaskThatWasRefusedAfterARestore_andHasExited_isForgotten(String taskLanguage) throws Exception {
        start(taskLanguage, "sqlite", "");
        String backup = dir.resolve("backup.zip").toString();
        BackupCommands.run(0, builder, "backup", backup);
        ChildProcess refused = becomeReady(launch(), "bootstrap 1");
        gateway.close();
        BackupCommands.run(0, builder, "restore", backup);
        gateway = builder.start();
        awaitStatus("has refused node 1");
        refused.kill();
        token = new EnrollingGateway(gateway).token("lab", 1).format(); // A restore revokes the join tokens.

        ChildProcess next = launch();
        awaitStatus("lab: forming", "in 15 min at the earliest", "one that has exited needs no action");
        gateway.elapse(Duration.ofMinutes(10));
        awaitStatus("lab: forming", "in 5 min at the earliest");
        gateway.elapse(Duration.ofMinutes(6));

        becomeReady(next, "bootstrap 1");
        awaitStatus("lab: healthy, 1 of 1 ready");
    }

    @ParameterizedTest
    @ValueSource(strings = {"Java", "Python"})
    void b7_aRolledBackGateway_adoptsTheEpochOfARunningMember(String taskLanguage) throws Exception {
        start(taskLanguage, "sqlite", " --set heartbeat-interval=1s --set node-timeout=5s");
        ChildProcess first = becomeReady(launch("seed-1"), "bootstrap 1");
        ChildProcess second = launch("seed-2");
        awaitStatus("waiting for another run");
        restartAfterCopying("data", "snapshot");
        first.type("exit");
        becomeReady(second, "bootstrap 2");

        restartAfterCopying("snapshot", "data");
        ChildProcess third = launch("seed-3");

        await().untilAsserted(
                        () -> assertThat(AdminCli.at(gateway).run("status lab").out())
                                .containsPattern("ready +seed-2")
                                .containsAnyOf("is a member of epoch 2", "which is not in this registry's history"));
        assertThat(third.lines()).noneMatch(line -> line.startsWith("starting"));
        second.type("exit");
        becomeReady(third, "bootstrap 3");
    }

    @ParameterizedTest
    @ValueSource(strings = {"Java", "Python"})
    void b7_aRolledBackGateway_givesNoGrant_whileAMemberThatEnrolledLaterKeepsTrying(String taskLanguage)
            throws Exception {
        start(taskLanguage, "sqlite", "");
        restartAfterCopying("data", "snapshot");
        becomeReady(launch(), "bootstrap 1");

        restartAfterCopying("snapshot", "data");
        awaitStatus("the store has no record of its enrollment", "has refused node 1");
        ChildProcess next = launch();
        awaitStatus("lab: forming");
        assertThat(next.lines()).noneMatch(line -> line.startsWith("starting"));

        AdminCli.at(gateway).ok("cluster reset lab --force --reason rollback --yes");
        becomeReady(next, "bootstrap 2");
        next.type("exit");
        assertThat(next.exitCode()).isZero();
        becomeReady(launch(), "bootstrap 3");
    }

    private void restartAfterCopying(String from, String to) throws IOException {
        gateway.close();
        Crashes.copyStore(dir.resolve(from), dir.resolve(to));
        gateway = builder.start();
    }

    /** Starts a task, and waits until it has its ID. */
    private ChildProcess launch(String... run) throws IOException {
        List<String> arguments = new ArrayList<>(List.of(Integer.toString(TestPorts.reserve())));
        arguments.addAll(List.of(run));
        Map<String, String> environment = Map.of("ROLLCALL_JOIN_TOKEN", token);
        if (language.equals("Java")) {
            String classPath = System.getProperty("java.class.path");
            tasks.add(ChildProcess.java(List.of(), classPath, SteppedTask.class.getName(), arguments, environment));
        } else {
            Path program = Checkout.path("gateway-server/system-tests/src/test/resources/stepped_task.py");
            arguments.addAll(0, List.of(python.toString(), program.toString()));
            tasks.add(ChildProcess.command(arguments, environment));
        }
        tasks.getLast().awaitLine("joining");
        return tasks.getLast();
    }

    private static ChildProcess becomeReady(ChildProcess task, String start) throws IOException {
        assertThat(task.awaitLine("starting")).isEqualTo("starting " + start);
        task.type("go");
        task.awaitLine("ready");
        return task;
    }

    private static void crash(ChildProcess task) throws IOException, InterruptedException {
        task.type("throw");
        assertThat(task.exitCode()).isOne();
    }

    /** Waits until every gateway's status has the texts. */
    private void awaitStatus(String... texts) {
        for (InProcessGateway each : standby == null ? List.of(gateway) : List.of(gateway, standby)) {
            await().untilAsserted(() ->
                    assertThat(AdminCli.at(each).run("status lab").out()).contains(texts));
        }
    }
}
