package io.rollcall.systemtests.supervisor;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.base.Stopwatch;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.gen.ECKeyGenerator;
import io.rollcall.cli.Main;
import io.rollcall.client.EpochFile;
import io.rollcall.client.GatewayClient;
import io.rollcall.client.Node;
import io.rollcall.client.NodeCredentials;
import io.rollcall.client.NodeDescription;
import io.rollcall.client.Revision;
import io.rollcall.client.SessionListener;
import io.rollcall.server.base.identity.IdentityName;
import io.rollcall.systemtests.harness.AdminCli;
import io.rollcall.systemtests.harness.ChildProcess;
import io.rollcall.systemtests.harness.ConsoleHttp;
import io.rollcall.systemtests.harness.EnrollingGateway;
import io.rollcall.systemtests.harness.GatewayBuilder;
import io.rollcall.systemtests.harness.InProcessGateway;
import io.rollcall.systemtests.harness.JvmSetup;
import io.rollcall.testing.TestPorts;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/**
 * Runs the supervisor in this JVM, with a shell script as the server, so that a test controls each check and position.
 */
class RunCommandIT {
    private final List<Run> runs = new ArrayList<>();
    private InProcessGateway gateway;
    private GatewayClient operator;

    @TempDir
    private Path dir;

    /** The server writes its variables to {@code home/started}, and the check runs {@code home/check}. */
    private final class Run {
        final StringWriter output = new StringWriter();
        final Path home;
        final FutureTask<Integer> exitCode;
        final Thread thread;

        Run(int id, List<String> options) throws IOException {
            home = home(id);
            Files.deleteIfExists(home.resolve("started"));
            String[] arguments = arguments(id, options);
            exitCode = new FutureTask<>(() -> Main.run(new PrintWriter(output), new PrintWriter(output), arguments));
            thread = new Thread(exitCode);
            thread.start();
            runs.add(this);
        }

        Run awaitLog(String text) {
            await().until(() -> exitCode.isDone() || output.toString().contains(text));
            assertThat(output.toString()).contains(text);
            return this;
        }

        Run awaitReady() {
            awaitLog("the check passed");
            awaitMember(home);
            return this;
        }

        void assertWaitsFor(String missing) {
            String message = "waiting for " + missing;
            await().until(output::toString, log -> log.contains(message) || log.contains("starting node"));
            assertThat(output.toString()).doesNotContain("starting node");
        }

        void assertExits(int code, String text) throws Exception {
            awaitLog(text);
            assertThat(exitCode.get(JvmSetup.TIMEOUT.toSeconds(), TimeUnit.SECONDS))
                    .isEqualTo(code);
        }

        Optional<ProcessHandle> server() throws IOException {
            await().until(() -> Files.exists(home.resolve("started")));
            return ProcessHandle.of(
                    Long.parseLong(Files.readString(home.resolve("pid")).strip()));
        }

        void stop() throws InterruptedException {
            thread.interrupt();
            thread.join();
        }
    }

    @BeforeEach
    void start() throws IOException {
        startGateway(GatewayBuilder.in(dir));
    }

    private void startGateway(GatewayBuilder builder) throws IOException {
        gateway = builder.start();
        operator = GatewayClient.builder()
                .target(gateway.target())
                .credentials(NodeCredentials.fromDirectory(gateway.certs().dir().resolve("alpha/operator-admin")))
                .build();
    }

    @AfterEach
    void stop() throws InterruptedException {
        for (Run run : runs) {
            run.stop();
        }
        operator.close();
        gateway.close();
    }

    private static void awaitMember(Path home) {
        await().untilAsserted(() ->
                assertThat(home.resolve("volume/rollcall-state")).content().contains("MEMBER"));
    }

    private Path editState(int id, String field, String value) throws IOException {
        Path file = home(id).resolve("volume/rollcall-state");
        return Files.writeString(
                file, Files.readString(file).replaceFirst("(\"" + field + "\":\")[^\"]*", "$1" + value));
    }

    private Path home(int id) throws IOException {
        return Files.createDirectories(dir.resolve(id + "/volume")).getParent();
    }

    private void setCheck(int id, String script) throws IOException {
        Files.move(
                Files.writeString(dir.resolve("new"), script),
                home(id).resolve("check"),
                StandardCopyOption.ATOMIC_MOVE);
    }

    private String[] arguments(int id, List<String> options) throws IOException {
        List<String> all = new ArrayList<>(List.of(
                "run",
                "--target=" + gateway.target(),
                "--credentials=" + gateway.certs().namespace("alpha").nodeDirectory(id),
                "--address=127.0.0.1:700" + id,
                "--check-interval=1s",
                "--check=cd " + home(id) + " && [ -e started ] && if [ -e check ]; then . ./check; fi"));
        for (String option : options) {
            all.removeIf(preset -> preset.startsWith(option.replaceFirst("=.*", "") + "="));
        }
        all.addAll(options);
        if (!options.contains("--")) {
            all.addAll(List.of(
                    "--",
                    "sh",
                    "-c",
                    "cd " + home(id) + "; touch ${ROLLCALL_DATA:-.}/rows; echo $$ >pid; env >started; exec sleep 600"));
        }
        return all.toArray(String[]::new);
    }

    private Run member(int id, String... options) throws IOException {
        List<String> all = new ArrayList<>(List.of(volumeOf(id)));
        if (Stream.of(options).noneMatch(option -> option.startsWith("--members="))) {
            all.add("--members=1,2,3");
        }
        all.addAll(List.of(options));
        return new Run(id, all);
    }

    private String volumeOf(int id) throws IOException {
        return "--volume=" + home(id).resolve("volume");
    }

    private GatewayClient clientOf(int id) {
        return GatewayClient.builder()
                .target(gateway.target())
                .credentials(NodeCredentials.fromDirectory(
                        gateway.certs().namespace("alpha").nodeDirectory(id)))
                .build();
    }

    private Run recovering(int id, int position) throws IOException {
        return member(id, "--members=1,2", "--position=echo " + position);
    }

    private void awaitListed(int id, Predicate<Node> condition) {
        await().until(() -> operator.nodes().find(id).filter(condition).isPresent());
    }

    @Test
    void s1_mistakes_areRefusedBeforeTheNodeRegisters() throws Exception {
        member(1, "--", "no-such-server").assertExits(2, "cannot run no-such-server: not found");
        new Run(1, List.of("--members=1,2")).assertExits(2, "require --volume");
        new Run(1, List.of(volumeOf(1), "--position=echo 1")).assertExits(2, "--position requires --members");
        // The refusal precedes any use of the credentials, so it cannot cost a join token.
        new Run(1, List.of(volumeOf(1), "--credentials=" + dir.resolve("not-enrolled")))
                .assertExits(1, "--members is required");
        recovering(3, 0).assertExits(2, "--members does not include this node, whose ID is 3; if it replaces a member");
        new Run(1, List.of("--volume=" + dir.resolve("unmounted"))).assertExits(74, "create or mount it first");
        member(1, "--adopt").assertExits(1, "data is empty");

        Path misplaced = Files.createFile(home(1).resolve("volume/ibdata1"));
        member(1).assertExits(1, "unexpected file " + misplaced);
        Files.move(
                misplaced, Files.createDirectory(home(1).resolve("volume/data")).resolve("ibdata1"));
        member(1).assertExits(1, "holds data of unknown origin");
        assertThat(operator.stats().bootstrapInitiated()).isFalse();

        new Run(1, List.of(volumeOf(1), "--adopt")).awaitLog("in the role restart");
        assertThat(operator.stats().bootstrapInitiated()).isTrue();
    }

    @Test
    @Tag("e2e")
    void s5_aJoinerReceivesTheCa_andAMemberThatLosesItWaits() throws Exception {
        Run first = member(1).awaitReady();
        member(2).awaitLog("received the cluster's CA").awaitReady().stop();
        Path ca = home(2).resolve("volume/rollcall-ca.pem");
        assertThat(ca).hasSameBinaryContentAs(home(1).resolve("volume/rollcall-ca.pem"));
        assertThat(home(2).resolve("started"))
                .content()
                .contains("ROLLCALL_PEER_IDS=1\n", "ROLLCALL_TLS=/", "ROLLCALL_VIEW=/", "ROLLCALL_CREDENTIALS=/");
        assertThat(home(2).resolve("volume/rollcall-view.json"))
                .content()
                .contains("\"event\":\"view\"", "127.0.0.1:7001");
        awaitListed(1, node -> !node.metadata().toString().contains("ca-reply"));

        first.stop();
        Files.delete(ca);
        Run second = member(2);
        second.assertWaitsFor("a member that has the cluster's CA");
        member(1);
        second.awaitLog("received the cluster's CA");
    }

    @Test
    @Tag("e2e")
    void s5_anOutsiderThatClaimsToBeAMember_getsNoCa_andBecomesNoPeer() throws Exception {
        Run one = member(1, "--members=1,3").awaitReady();
        Map<String, String> claim = new HashMap<>(metadataOf(1));
        claim.put("rollcall.members", "1,2,3");
        claim.put(
                "rollcall.ca-request",
                new ECKeyGenerator(Curve.P_256)
                        .keyID("outsider")
                        .generate()
                        .toPublicJWK()
                        .toJSONString());

        try (GatewayClient outsider = clientOf(2)) {
            listAsReadyMember(outsider, claim);

            // Requests for the CA are answered in ID order. Once node 3 has the CA, node 2's request has been
            // considered.
            member(3, "--members=1,3").awaitLog("received the cluster's CA").awaitReady();
        }

        assertThat(one.output.toString()).contains("CA to node 3").doesNotContain("CA to node 2");
        assertThat(home(3).resolve("started"))
                .content()
                .contains("ROLLCALL_PEER_IDS=1\n", "ROLLCALL_NODES=1=127.0.0.1:7001,3=127.0.0.1:7003\n");
    }

    /** Lists a node that no supervisor runs, and that can therefore publish anything. */
    private void listAsReadyMember(GatewayClient client, Map<String, String> metadata) throws Exception {
        int id = client.nodeId().orElseThrow();
        EpochFile epochFile = EpochFile.in(home(id));
        Files.writeString(epochFile.path(), "epoch=1 state=ready");
        NodeDescription description = NodeDescription.of("127.0.0.1", 7000 + id).metadata(metadata);
        client.join(description, epochFile, new SessionListener() {}).start(_ -> {});
        awaitListed(id, node -> !node.joining());
    }

    private Map<String, String> metadataOf(int id) {
        return operator.nodes().find(id).orElseThrow().metadata();
    }

    @Test
    @Tag("long")
    void s3_whileTheListsDiffer_aNewNodeWaits_butTwoOfThreeMembersRestart() throws Exception {
        Run one = member(1, "--members=1,2").awaitReady();
        Run two = member(2, "--members=1,2,3").awaitReady();
        Run three = member(3, "--members=1,2,3");
        three.assertWaitsFor("node 1 to include node 3 in its --members");
        one.stop();
        one = member(1, "--members=1,2,3").awaitReady();
        three.awaitReady().stop();
        two.stop();
        one.stop();

        one = member(1, "--members=1,2").awaitLog("in the role restart").awaitReady();
        member(3, "--members=1,2,3")
                .awaitLog("in the role restart")
                .awaitReady()
                .stop();
        one.stop();

        gateway.close();
        for (Run run : List.of(member(1, "--members=1,2"), member(3, "--members=1,2,3"))) {
            run.awaitLog("in the role restart, without the gateway");
        }
    }

    private static int probe(int port, String path) throws IOException {
        URI uri = URI.create("http://127.0.0.1:" + port + path);
        return ((HttpURLConnection) uri.toURL().openConnection(Proxy.NO_PROXY)).getResponseCode();
    }

    @Test
    @Tag("e2e")
    void theHttpPort_followsTheCheck_andFailsBeforeTheServerStops() throws Exception {
        int port = TestPorts.reserve();
        setCheck(1, "false");
        // The server only records SIGTERM, so that the port stays open however late the test probes it.
        String script = "cd " + home(1) + "; touch $ROLLCALL_DATA/rows; trap ': >signaled' TERM; sleep 600 &"
                + " echo $$ >pid; env >started; wait; wait";
        Run run = member(1, "--http-port=" + port, "--", "sh", "-c", script);
        ProcessHandle server = run.server().orElseThrow();
        try {
            assertThat(List.of(probe(port, "/ready"), probe(port, "/other"))).containsExactly(503, 404);

            setCheck(1, "true");
            await().until(() -> probe(port, "/ready") == 200);
            assertThat(probe(port, "/leader")).isEqualTo(503);
            setCheck(1, "echo leader 1");
            await().until(() -> probe(port, "/leader") == 200);

            Stopwatch stopping = Stopwatch.createStarted();
            run.thread.interrupt();
            awaitListed(1, Node::unready);
            assertThat(List.of(probe(port, "/ready"), probe(port, "/leader"))).containsOnly(503);
            assertThat(server.isAlive()).isTrue();
            if (Files.exists(home(1).resolve("signaled"))) {
                assertThat(stopping.elapsed())
                        .as("the time that load balancers had before the server received SIGTERM")
                        .isGreaterThanOrEqualTo(Duration.ofSeconds(3));
            }
        } finally {
            server.children().forEach(ProcessHandle::destroy); // The script exits with its child.
        }
    }

    private List<String> volumeOption(boolean hasVolume) throws IOException {
        return hasVolume ? List.of(volumeOf(1), "--members=1") : List.of();
    }

    private AdminCli.Result cli(String arguments) {
        return AdminCli.run(arguments, "--target=" + gateway.target(), credentialsOf(2), "--timeout=1m");
    }

    private void awaitStatus(String... parts) {
        await().untilAsserted(() -> assertThat(cli("status").out()).contains(parts));
    }

    /** Asserts that the gateway already has the failure when the supervisor exits. Returns when the fault began. */
    private String assertFails(Run run, int status) throws Exception {
        String message = "the server exited with status " + status;
        run.assertExits(7, message);
        assertThat(run.output.toString()).doesNotContain("has an active session", "evicted");
        assertThat(operator.nodes().nodes()).isEmpty();
        assertThat(cli("status").out())
                .contains("down, 0 of 1 ready", "node 1 reported a failure", "node 1 reports \"" + message);
        JsonNode node = cli("node list --json").json().getFirst();
        assertThat(node.path("state").asString()).isEqualTo("failed");
        return node.required("since").asString();
    }

    @ParameterizedTest(name = "with a volume: {0}")
    @Tag("e2e")
    @ValueSource(booleans = {true, false})
    void h2_aCrashBeforeTheFirstSuccessfulCheck_isAFailure(boolean hasVolume) throws Exception {
        assertFails(crashing(hasVolume, 3), 3);
    }

    @Test
    @Tag("e2e")
    void h2_aServiceThatFinishes_isNoFailure() throws Exception {
        crashing(false, 0).assertExits(7, "exited with status 0");
        assertThat(cli("status").out()).contains("alpha: empty");
    }

    private Run crashing(boolean hasVolume, int status) throws IOException {
        List<String> options = new ArrayList<>(volumeOption(hasVolume));
        options.addAll(List.of("--", "sh", "-c", "exit " + status));
        return new Run(1, options);
    }

    @ParameterizedTest(name = "with a volume: {0}")
    @ValueSource(booleans = {true, false})
    @Tag("e2e")
    void h2_aCrashAndARestartLoop_failTheSessionAtOnce_andTheRestartDoesNotWait(boolean hasVolume) throws Exception {
        Run first = new Run(1, volumeOption(hasVolume));
        awaitStatus("healthy, 1 of 1");

        first.server().orElseThrow().destroyForcibly();
        String since = assertFails(first, 137);
        assertThat(assertFails(crashing(hasVolume, 3), 3)).isEqualTo(since);
        if (hasVolume) {
            assertThat(assertFails(crashing(true, 0), 0)).isEqualTo(since);
        }

        Run repaired = new Run(1, volumeOption(hasVolume));
        awaitStatus("healthy, 1 of 1");
        assertThat(repaired.output.toString()).doesNotContain("has an active session");
    }

    @ParameterizedTest(name = "with a volume: {0}, also to the server: {1}")
    @CsvSource({"true, false", "true, true", "false, false", "false, true"})
    @Tag("long")
    void h2_sigterm_isNoFailure(boolean hasVolume, boolean reachesServer) throws Exception {
        try (ChildProcess supervisor =
                ChildProcess.rollcall(List.of(), List.of(), Map.of(), arguments(1, volumeOption(hasVolume)))) {
            awaitStatus("healthy, 1 of 1");
            if (reachesServer) {
                long pid =
                        Long.parseLong(Files.readString(home(1).resolve("pid")).strip());
                ProcessHandle.of(pid).orElseThrow().destroy();
            }
            assertThat(supervisor.terminate()).isZero();
        }

        assertThat(cli("status").out())
                .contains(hasVolume ? "node 1 went offline" : "alpha: empty")
                .doesNotContain("failed");
    }

    @ParameterizedTest(name = "with a volume: {0}")
    @CsvSource({"true, unready", "false, failed"})
    @Tag("long")
    void h2_aFailingCheck_showsItsLastLine_andItsTimestampCausesNoWrites(boolean hasVolume, String state)
            throws Exception {
        new Run(1, volumeOption(hasVolume));
        awaitStatus("healthy, 1 of 1");

        setCheck(1, "echo >>count; echo connecting; echo disk full at $(date +%s); false");
        awaitStatus("  " + state + "  ", "node 1 reports \"the check failed: exit status 1: disk full at ");
        Revision revision = operator.stats().revision();
        // The supervisor compares the text again after the thirteenth failure.
        await().until(() -> Files.size(home(1).resolve("count")) > 14);
        assertThat(operator.stats().revision()).isEqualTo(revision);

        setCheck(1, "true");
        awaitStatus("healthy, 1 of 1");
        await().untilAsserted(() -> assertThat(cli("node list --json").out()).doesNotContain("disk full"));
    }

    private String credentialsOf(int id) {
        return "--credentials=" + gateway.certs().namespace("alpha").nodeDirectory(id);
    }

    private String volumeCommand(int exitCode, String name, int id, String... options) throws IOException {
        List<String> all = new ArrayList<>(List.of("volume", name, home(id) + "/volume"));
        all.addAll(List.of(options));
        if (name.equals("recover")) {
            all.addAll(List.of("--target=" + gateway.target(), credentialsOf(id)));
        }
        StringWriter output = new StringWriter();
        int actual = Main.run(new PrintWriter(output), new PrintWriter(output), all.toArray(String[]::new));
        assertThat(actual).as("%s", output).isEqualTo(exitCode);
        return output.toString();
    }

    @Test
    void s3_aVolume_provesItsNode_itsCluster_andItsData() throws Exception {
        setCheck(1, "echo cluster healthy; echo cluster-id first");
        member(1).awaitReady().stop();
        Path state = home(1).resolve("volume/rollcall-state");
        String valid = Files.readString(state);

        member(1, credentialsOf(2)).assertExits(1, "belongs to alpha/node/1, but the credentials to alpha/node/2");
        member(1, "--", "sh", "-c", "exit 78").assertExits(1, "exited with status 78");
        setCheck(1, "echo cluster-id restored");
        member(1).assertExits(1, "belongs to the cluster restored, but this member to first");
        Files.delete(home(1).resolve("volume/data/rows"));
        member(1).assertExits(1, "data is missing");
        for (String damaged :
                List.of("", "null", "{}", valid.replace("MEMBER", "LATER"), valid.replace("marks", "m"))) {
            Files.writeString(state, damaged);
            member(1).assertExits(1, "rollcall-state is damaged");
        }
    }

    @Test
    @Tag("long")
    void s3_aRunningMember_keepsItsServer_whileAnotherProcessHasItsSession() throws Exception {
        Run one = member(1).awaitReady();

        try (GatewayClient rival = clientOf(1)) {
            rival.register(NodeDescription.of("127.0.0.9", 9));
            one.awaitLog("has an active session at 127.0.0.9");
        }

        awaitListed(1, node -> node.port() == 7001 && !node.joining());
        assertThat(one.output.toString()).containsOnlyOnce("starting node");
        assertThat(one.server()).isPresent();
    }

    @ParameterizedTest
    @Tag("long")
    @CsvSource({
        "replace, key was replaced or revoked",
        "run replace, key was replaced or revoked",
        "revoke, key was replaced or revoked",
        "run revoke, key was replaced or revoked",
        "revoke remove, key was replaced or revoked",
        "remove, without the gateway",
        "remove replace, without the gateway"
    })
    void s3_onlyAKeyThatIsRecordedAsBlocked_keepsAMemberFromStarting(String history, String outcome) throws Exception {
        try (EnrollingGateway admin = EnrollingGateway.start(GatewayBuilder.in(dir.resolve("managed")))) {
            String namespace = admin.newNamespace();
            Path credentials = home(1).resolve("volume/credentials");
            GatewayClient.builder()
                    .enroll(admin.token(namespace, "node/1").format(), credentials)
                    .build()
                    .close();
            String[] options = {"--target=" + admin.gateway().target(), "--credentials=" + credentials};
            member(1, options).awaitReady().stop();
            Run running = null;
            for (String step : history.split(" ", -1)) {
                switch (step) {
                    case "run" -> running = member(1, options).awaitReady();
                    case "revoke" -> admin.revoke(namespace, IdentityName.node(1));
                    case "remove" -> admin.forget(namespace, IdentityName.node(1));
                    default ->
                        GatewayClient.builder()
                                .enroll(admin.token(namespace, "node/1").format(), home(2).resolve("key"))
                                .build()
                                .close();
                }
            }

            (running == null ? member(1, options) : running).awaitLog(outcome).stop();

            assertThat(home(1).resolve("volume/rollcall-state"))
                    .content()
                    .contains(outcome.contains("revoked") ? "LOCKED_OUT" : "MEMBER");
        }
    }

    @Test
    @Tag("e2e")
    void s4_anOperatorsRecovery_firesOnce_andTheOthersRejoinOnlyByAnExplicitStep() throws Exception {
        Run one = member(1).awaitReady();
        Run joined = member(2).awaitReady();
        awaitListed(2, node -> !node.joining()); // The volume records the membership before the gateway does.
        joined.stop();
        assertThat(volumeCommand(1, "recover", 2, "--yes")).contains("node 1 is listed as ready");
        one.stop();
        assertThat(volumeCommand(2, "recover", 2)).contains("are lost", "nothing was changed");
        assertThat(volumeCommand(2, "rejoin", 2)).contains("nothing was changed");
        assertThat(volumeCommand(1, "recover", 3, "--yes")).contains("is empty");

        assertThat(volumeCommand(0, "recover", 2, "--yes")).contains("epoch 2 started");

        assertThat(volumeCommand(1, "recover", 1, "--yes")).contains("If another member was recovered");
        String forcing = Files.readString(home(2).resolve("volume/rollcall-state"));
        member(2).awaitLog("in the role force").awaitReady().stop();
        Run two = member(2).awaitLog("in the role restart");
        member(1).assertExits(1, "run 'rollcall volume rejoin'");
        assertThat(volumeCommand(0, "rejoin", 1, "--yes")).contains("data.abandoned-1");
        assertThat(volumeCommand(0, "rejoin", 1, "--yes", "--json")).containsIgnoringWhitespaces("\"moved_to\": null");
        member(1).awaitLog("in the role join").awaitReady();
        assertThat(home(1).resolve("volume/data.abandoned-1/rows")).exists();
        two.stop();
        Files.writeString(home(2).resolve("volume/rollcall-state"), forcing);
        member(2).assertExits(1, "this volume is a copy");
    }

    @Test
    @Tag("e2e")
    void s1_anAddressWithoutAHost_comesFromTheVolume_orElseFromTheRoute() throws Exception {
        String down = "--target=127.0.0.1:1";
        Path state = Files.writeString(home(1).resolve("volume/rollcall-state"), """
                {"owner": "alpha/node/1", "phase": "NEW", "cluster": {"epoch": 0, "id": "", "server_id": ""},
                 "marks": [], "host": "127.0.0.8", "peers": {}}""");
        member(1, "--address=:7001", down)
                .awaitLog("because --address has no host")
                .stop();
        member(1, "--address=:7001")
                .awaitReady()
                .awaitLog("cannot reach this node at the loopback address")
                .stop();
        assertThat(home(1).resolve("started")).content().contains("ROLLCALL_HOST=127.0.0.1\n");
        assertThat(state).content().contains("127.0.0.1");

        member(1, "--address=127.0.0.9:7001").awaitLog("starting node").stop();
        member(1, "--address=:7001", down)
                .awaitLog("using the saved address 127.0.0.9")
                .stop();

        for (String elsewhere : List.of("203.0.113.77", "2001:db8::77", "db.example.org")) {
            editState(1, "host", elsewhere);
            member(1, "--address=:7001")
                    .awaitLog("the route to the gateway has only the address 127.0.0.1")
                    .stop();
            assertThat(state).content().contains(elsewhere);
        }
        assertThat(new Run(2, List.of("--address=:7002", down)).server())
                .as("a service")
                .isPresent();
    }

    @Test
    @Tag("e2e")
    void s2_theMostAdvancedMemberRecovers_andOperatorsSeeWhatIsMissing() throws Exception {
        Run one = recovering(1, 0).awaitReady();
        recovering(2, 0).awaitReady().stop();
        assertThat(home(2).resolve("started"))
                .content()
                .contains(
                        "ROLLCALL_ROLE=join",
                        "ROLLCALL_PEERS=127.0.0.1:7001\n",
                        "ROLLCALL_NODES=1=127.0.0.1:7001,2=127.0.0.1:7002\n");
        one.stop();

        one = recovering(1, 7);
        ConsoleHttp console = new ConsoleHttp(gateway);
        console.signIn("admin", gateway.consolePassword());
        await().untilAsserted(() -> assertThat(console.page("/namespaces/alpha"))
                .contains("waiting for node 2 to return")
                .doesNotContain("cluster reset"));
        StringWriter nodes = new StringWriter();
        Main.run(
                new PrintWriter(nodes),
                new PrintWriter(nodes),
                "node",
                "list",
                "--target=" + gateway.target(),
                "--credentials=" + gateway.certs().dir().resolve("alpha/operator-admin"));
        assertThat(nodes.toString()).contains("waiting for node 2 to return").doesNotContain("cluster reset");

        recovering(2, 8).awaitLog("in the role recover");
        one.awaitLog("in the role join");
        assertThat(console.page("/namespaces/alpha")).doesNotContain("rollcall.role", "rollcall.cluster");
        await().untilAsserted(() ->
                assertThat(console.page("/namespaces/alpha/nodes/2")).contains("rollcall.role", ">\"recover\"<"));
    }

    @Test
    @Tag("long")
    void s2_onlyAnExplicitLossOfTheQuorum_stopsAServer() throws Exception {
        Run one = member(1, "--members=1,2", "--position=echo 1", "--check-timeout=2s")
                .awaitReady();
        Run two = recovering(2, 2).awaitReady();
        ProcessHandle server = one.server().orElseThrow();
        member(3, "--members=1,2,3", "--position=echo 0")
                .awaitLog("to include node 3 in its --members")
                .stop();

        setCheck(1, "sleep 600 & echo $! >hanging; wait");
        one.awaitLog("it did not finish within 2s, and was killed");
        long hanging =
                Long.parseLong(Files.readString(home(1).resolve("hanging")).strip());
        setCheck(1, "echo >>count; echo access denied; false");
        setCheck(2, "echo quorum lost; false");
        await().failFast("the server was stopped", () -> !server.isAlive())
                .until(() -> two.output.toString().contains("waiting for node 1 to become ready")
                        && home(1).resolve("count").toFile().length() > 6);
        assertThat(server.isAlive()).isTrue();
        assertThat(ProcessHandle.of(hanging).flatMap(process -> process.info().command()))
                .isEmpty();

        setCheck(2, "true");
        setCheck(1, "echo quorum lost; false");
        two.awaitLog("in the role recover");
        assertThat(server.isAlive()).isFalse();
    }

    @Test
    @Tag("long")
    void s2_aNodeThatHasOfferedItsPosition_doesNotStartWithoutTheGateway() throws Exception {
        Run one = recovering(1, 0).awaitReady();
        recovering(2, 0).awaitReady().stop();
        one.stop();
        member(1, "--members=1,2", "--position=echo damaged").assertExits(7, "must print a number");
        recovering(1, 5).awaitLog("waiting for node 2").stop();
        gateway.close();

        one = recovering(1, 5);
        recovering(2, 5).awaitLog("in the role restart").awaitReady();

        one.awaitLog("waiting for the gateway");
        assertThat(home(1).resolve("started")).doesNotExist();
        assertThat(home(2).resolve("started")).content().contains("ROLLCALL_PEERS=127.0.0.1:7001\n");
    }

    @Test
    @Tag("e2e")
    void aService_isListedWhileItsCheckPasses_andTakesNoGrant() throws Exception {
        Run service = new Run(1, List.of("--capability=web"));
        awaitListed(1, node -> !node.leaderEligible() && node.capabilities().contains("web"));
        setCheck(1, "false");
        await().until(() -> operator.nodes().nodes().isEmpty());
        setCheck(1, "head -c 1000000 /dev/zero");
        awaitListed(1, _ -> true);
        assertThat(operator.stats().bootstrapInitiated()).isFalse();

        service.server().orElseThrow().destroy();
        service.assertExits(7, "the server exited with status 143");
        assertThat(operator.nodes().nodes()).isEmpty();
        new Run(1, List.of("--", "true")).assertExits(7, "the server exited with status 0");
    }

    @Test
    @Tag("e2e")
    void s1_aRemovalOrAReset_stopsTheServer_andKeepsItsData() throws Exception {
        setCheck(1, "echo leader 4");
        Run one = member(1).awaitReady();
        Run two = member(2).awaitReady();
        awaitListed(2, node -> !node.joining()); // The volume records the membership before the gateway does.
        await().until(() -> operator.leader().term() == 4);

        operator.evict(2);
        two.assertExits(1, "was evicted");
        operator.resetBootstrap("a test", true, operator.stats().revision().epoch());
        one.assertExits(1, "has ended this node's cluster");
        assertThat(List.of(one.server(), two.server())).allMatch(Optional::isEmpty);

        member(1).assertExits(1, "has ended this node's cluster");
        assertThat(home(1).resolve("started")).doesNotExist();
        assertThat(home(1).resolve("volume/data/rows")).exists();
    }

    @Test
    @Tag("long")
    void s1_anUnconfirmedBootstrap_isKilledWhenTheGatewayIsLost_andRepeatedAFewTimesAtMost() throws Exception {
        setCheck(1, "false");
        Run one = member(1);
        one.server();
        gateway.close();
        one.assertExits(7, "lost the gateway before the bootstrap was confirmed");

        stop();
        start();
        for (int attempt = 1; attempt <= 5; attempt++) {
            Run again = member(1).awaitLog("data.abandoned-" + attempt);
            again.server();
            again.stop();
        }
        member(1).assertExits(1, "the first start has failed repeatedly");
    }

    @Test
    @Tag("e2e")
    void s1_aBootstrapNode_keepsItsData_ifOnlyTheReplyToItsReportWasLost() throws Exception {
        member(1).awaitReady().stop();
        editState(1, "phase", "BOOTSTRAPPING");

        member(1).awaitLog("in the role restart").awaitReady();
    }

    @Test
    @Tag("long")
    void s1_aMember_doesNotJoinTheClusterOfAReinstalledGateway() throws Exception {
        member(1).awaitReady();
        stop();
        startGateway(GatewayBuilder.in(dir.resolve("reinstalled")).certs(gateway.certs()));
        member(2).awaitLog("in the role bootstrap").awaitReady();

        Run one = member(1).awaitLog("waiting for an operator, because node 2 belongs to another cluster");
        one.stop();
        gateway.close();

        member(1).assertWaitsFor("the gateway");
    }

    @Test
    @Tag("e2e")
    void s1_aMember_doesNotJoinAnotherCluster_whoseReadyMemberHasNotPublishedItsRole() throws Exception {
        member(1).awaitReady().stop();
        try (GatewayClient two = clientOf(2)) {
            listAsReadyMember(two, Map.of("rollcall.cluster", "another"));

            member(1).assertWaitsFor("an operator, because node 2 belongs to another cluster");
        }
    }

    @Test
    @Tag("long")
    void s2_anAdoptedMember_thatFindsNoQuorum_takesPartInTheRecovery() throws Exception {
        for (int id = 1; id <= 2; id++) {
            Files.createDirectories(home(id).resolve("volume/data/tables"));
            setCheck(id, "echo quorum lost; [ $ROLLCALL_ROLE = recover ]");
        }

        member(1, "--adopt", "--members=1,2", "--position=echo 1");
        member(2, "--adopt", "--members=1,2", "--position=echo 2").awaitLog("in the role recover");
    }

    @Test
    @Tag("e2e")
    void aVolume_isRefusedUnderWhenEmpty() throws Exception {
        stop();
        startGateway(GatewayBuilder.in(dir).options("--bootstrap-policy=when-empty"));

        member(1).assertExits(1, "--volume needs a namespace with the bootstrap policy once");
    }

    @Test
    @Tag("long")
    void aSecondSupervisor_andTheServerOfAKilledOne_areRefused() throws Exception {
        String[] arguments = arguments(1, volumeOption(true));
        try (ChildProcess first =
                ChildProcess.rollcall(List.of(), List.of(), Map.of("ROLLCALL_JOIN_TOKEN", " "), arguments)) {
            awaitMember(home(1));
            assertThat(home(1).resolve("started")).content().doesNotContain("ROLLCALL_JOIN_TOKEN");
            member(1).assertExits(1, "another 'rollcall run' is using the volume");
            assertThat(first.isAlive()).isTrue();
        }
        ProcessHandle orphan = ProcessHandle.of(
                        Long.parseLong(Files.readString(home(1).resolve("pid")).strip()))
                .orElseThrow();
        try {
            member(1).assertExits(7, "the server of an earlier run is still running");
        } finally {
            orphan.destroy();
        }
    }

    @Test
    @Tag("e2e")
    void aServerThatIgnoresSigterm_isKilledAfterTheStopTimeout() throws Exception {
        Run run = member(
                1,
                "--stop-timeout=1s",
                "--",
                "sh",
                "-c",
                "cd " + home(1) + "; trap '' TERM; echo $$ >pid; touch started; exec sleep 600");
        run.awaitReady().stop();

        run.assertExits(0, "the server did not stop within 1s");
        assertThat(run.server()).isEmpty();
    }
}
