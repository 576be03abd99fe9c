package io.rollcall.systemtests.interop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.NettyServerBuilder;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.rollcall.cli.Main;
import io.rollcall.client.ClusterStart;
import io.rollcall.client.GatewayClient;
import io.rollcall.client.NodeCredentials;
import io.rollcall.client.NodeDescription;
import io.rollcall.client.testing.FakeGateway;
import io.rollcall.devcerts.DevCerts;
import io.rollcall.devcerts.DevNamespace;
import io.rollcall.devcerts.NodeRange;
import io.rollcall.issuer.CertificateAuthority;
import io.rollcall.issuer.CertificateSpec;
import io.rollcall.issuer.Credential;
import io.rollcall.server.admin.jointoken.connect.Language;
import io.rollcall.server.registry.BootstrapPolicy;
import io.rollcall.systemtests.harness.ChildProcess;
import io.rollcall.systemtests.harness.DiscoveryNode;
import io.rollcall.systemtests.harness.GatewayBuilder;
import io.rollcall.systemtests.harness.GrpcLogLevel;
import io.rollcall.systemtests.harness.InProcessGateway;
import io.rollcall.systemtests.harness.MemberChannel;
import io.rollcall.systemtests.harness.NodeCalls;
import io.rollcall.systemtests.harness.Relay;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the client CLI against a real gateway. The tests share the gateway but use different nodes and namespaces. */
@ExtendWith(GrpcLogLevel.class)
class CommandLineIT {
    private static final int EXIT_OK = 0;
    private static final int EXIT_REFUSED = 1;
    private static final int EXIT_USAGE = 2;
    private static final int EXIT_UNREACHABLE = 3;
    private static final int EXIT_CREDENTIALS = 4;
    private static final int EXIT_NOT_FOUND = 5;
    private static final int EXIT_PROBLEM_FOUND = 6;
    private static final int EXIT_WRITE_FAILED = 74;
    private static final NodeDescription NODE = NodeDescription.of("10.0.0.1", 5000);

    /** Runs a process whose standard output is open only for reading, so that every write fails. */
    private static final List<String> WITHOUT_STDOUT = List.of("sh", "-c", "exec \"$@\" 1</dev/null", "sh");

    @TempDir
    private static Path dir;

    private static InProcessGateway gateway;

    @BeforeAll
    static void start() throws Exception {
        gateway = GatewayBuilder.in(dir)
                .nodes(Stream.of(
                                "alpha:1-5",
                                "beta:1-2",
                                "gamma:1-2",
                                "delta:1-1",
                                "epsilon:1-1",
                                "zeta:1-1",
                                "eta:1-3",
                                "theta:1-1",
                                "zero:0-0")
                        .map(NodeRange::parse)
                        .toList())
                .options(LongLeases.withHeartbeatInterval("500ms"))
                .start();
    }

    @AfterAll
    static void stop() {
        gateway.close();
    }

    private static Path node(String namespace, int id) {
        return gateway.certs().namespace(namespace).nodeDirectory(id);
    }

    private static Path operator(String namespace) {
        return gateway.certs().dir().resolve(namespace).resolve("operator-admin");
    }

    /** A CLI command that runs on a thread in this JVM, which is much faster than starting a new process. */
    private static final class Command implements AutoCloseable {
        private final StringWriter output = new StringWriter();
        private final FutureTask<Integer> result;
        private final Thread thread;

        Command(String... arguments) {
            this(UnaryOperator.identity(), arguments);
        }

        /** @param stdout returns the command's standard output, given its standard error */
        Command(UnaryOperator<PrintWriter> stdout, String... arguments) {
            PrintWriter err = new PrintWriter(output, true);
            result = new FutureTask<>(() -> Main.run(stdout.apply(err), err, arguments));
            thread = new Thread(result, "command " + arguments[0]);
            thread.start();
        }

        List<String> lines() {
            return output.toString().lines().toList();
        }

        void awaitLine(String prefix) {
            await().untilAsserted(() -> assertThat(lines()).anyMatch(line -> line.startsWith(prefix)));
        }

        /** Waits for the command to exit with this code, and returns its output. */
        List<String> awaitExit(int exitCode) throws InterruptedException, ExecutionException {
            await().pollInterval(Duration.ofMillis(5)).until(result::isDone);
            assertThat(result.get()).as("%s: %s", thread.getName(), output).isEqualTo(exitCode);
            return lines();
        }

        @Override
        public void close() throws InterruptedException {
            thread.interrupt();
            thread.join();
        }
    }

    private static Command command(Path credentials, String... arguments) {
        return new Command(withGatewayOptions(credentials, arguments));
    }

    private static String[] withGatewayOptions(Path credentials, String... arguments) {
        List<String> all = new ArrayList<>(List.of(arguments));
        all.addAll(List.of("--credentials", credentials.toString(), "--timeout", "60s"));
        if (!all.contains("--target")) {
            all.addAll(List.of("--target", gateway.target()));
        }
        return all.toArray(String[]::new);
    }

    private static List<String> run(int exitCode, Path credentials, String... arguments) throws Exception {
        try (Command command = command(credentials, arguments)) {
            return command.awaitExit(exitCode);
        }
    }

    /** Runs a command that does not contact a gateway, and returns its output. */
    private static String runOffline(String argument) throws Exception {
        try (Command command = new Command(argument)) {
            return String.join("\n", command.awaitExit(EXIT_OK));
        }
    }

    private static String runForOutput(int exitCode, Path credentials, String... arguments) throws Exception {
        return String.join("\n", run(exitCode, credentials, arguments));
    }

    /** Runs the packaged CLI in a separate process, checks its exit code and returns its output. */
    private static String runAsProcess(int exitCode, String... arguments) throws InterruptedException {
        try (ChildProcess command = gateway.commandLine(node("alpha", 1), arguments)) {
            assertThat(command.exitCode()).as("%s", command.lines()).isEqualTo(exitCode);
            return String.join("\n", command.lines());
        }
    }

    /**
     * Starts a {@code watch} command that exits after three changes, and waits until it has printed its initial
     * snapshot.
     */
    private static Command watch(Path credentials) {
        Command watch = command(credentials, "node", "watch", "--json", "--count", "3");
        watch.awaitLine("{\"event\":\"view\"");
        return watch;
    }

    private static GatewayClient client(Path credentials) {
        return GatewayClient.builder()
                .target(gateway.target())
                .credentials(NodeCredentials.fromDirectory(credentials))
                .build();
    }

    private static Command consoleSample(Path credentials) {
        String sample = Language.SHELL.sample(BootstrapPolicy.ONCE, credentials.toString(), 0) + " --target "
                + gateway.target();
        return new Command(sample.split("(?m)^rollcall ", 2)[1].split("[\\s\\\\]+"));
    }

    @Test
    void b8_theConsolesSampleOnTwoNodes_leavesTheBootstrapToTheRealCluster() throws Exception {
        try (Command first = consoleSample(node("eta", 1));
                Command second = consoleSample(node("eta", 2));
                GatewayClient real = client(node("eta", 3))) {
            first.awaitLine("staying registered");
            second.awaitLine("staying registered");
            first.awaitLine("other machines cannot reach this node at the loopback address");
            assertThat(real.nodes().nodes())
                    .hasSize(2)
                    .allMatch(node -> node.port() == 5000 && node.capabilities().isEmpty());

            assertThat(real.join(NODE).awaitStart()).isEqualTo(new ClusterStart(1, true, false, List.of()));
        }
    }

    @Test
    void register_listsTheNodeWithItsOptions_untilItIsEvicted() throws Exception {
        Path node = node("theta", 1);
        try (Command register = command(
                node, "register", "--node-id=1", "--address=10.0.0.1:5000", "--capability=a,b", "--metadata=zone=c")) {
            register.awaitLine("node 1 registered in epoch 1");
            assertThat(runForOutput(EXIT_OK, node, "node", "list")).contains("ineligible", "10.0.0.1:5000", "a,b");
            assertThat(runForOutput(EXIT_OK, node, "node", "list", "--format={metadata.zone}"))
                    .isEqualTo("c");
            assertThat(runForOutput(EXIT_REFUSED, node, "cluster", "report-leader", "1"))
                    .contains("not leader-eligible");

            run(EXIT_OK, operator("theta"), "node", "evict", "--yes", "1");

            assertThat(register.awaitExit(EXIT_REFUSED)).contains("this node was evicted or revoked");
        }
    }

    @Test
    void aNode_joins_becomesLeader_isListed_andIsEvicted() throws Exception {
        Path node1 = node("alpha", 1);
        assertThat(runForOutput(EXIT_NOT_FOUND, node1, "cluster", "leader")).isEqualTo("no leader");
        assertThat(runForOutput(EXIT_USAGE, node1, "cluster", "report-leader", "1"))
                .contains("node 1 is not registered");
        try (Command watch = watch(node("alpha", 2));
                GatewayClient client = client(node1)) {
            new DiscoveryNode(client)
                    .joinCluster(NODE.capabilities("raft", "gossip", "test").metadata(Map.of("zone", "a")));
            assertThat(run(EXIT_OK, node1, "node", "list"))
                    .hasSize(2)
                    .last()
                    .asString()
                    .contains("leader", "ready", "10.0.0.1:5000", "raft,gossip,test");
            assertThat(runForOutput(EXIT_OK, node1, "node", "list", "--json"))
                    .contains("\"node_id\":1", "\"zone\":\"a\"", "\"leader\":true");
            assertThat(runForOutput(EXIT_OK, node1, "xds", "status")).endsWith("10.0.0.1:5000  published");
            assertThat(runForOutput(
                            EXIT_OK,
                            node1,
                            "node",
                            "list",
                            "--format",
                            "{host} n{node_id} {metadata.zone} {address} {state} $1"))
                    .isEqualTo("10.0.0.1 n1 a 10.0.0.1:5000 ready $1");
            assertThat(runForOutput(EXIT_OK, node1, "node", "list", "--format", "{metadata.none}"))
                    .isEmpty();
            assertThat(runForOutput(EXIT_OK, node1, "node", "list", "--format", "{node_id}", "--capability", "raft"))
                    .isEqualTo("1");
            assertThat(runForOutput(EXIT_OK, node1, "node", "list", "--format", "{node_id}", "--capability", "disk"))
                    .isEmpty();
            assertThat(runForOutput(EXIT_USAGE, node1, "node", "list", "--format", "{id}"))
                    .contains("--format: unknown placeholder {id} (expected: ");
            assertThat(runForOutput(EXIT_OK, node1, "cluster", "report-leader", "1", "--term", "3"))
                    .startsWith("accepted");
            assertThat(runForOutput(EXIT_OK, node("alpha", 2), "cluster", "leader"))
                    .isEqualTo("node 1 at 10.0.0.1:5000, term 3");
            assertThat(runForOutput(EXIT_REFUSED, node1, "cluster", "report-leader", "1", "--term", "2"))
                    .startsWith("refused: ");
            assertThat(runForOutput(EXIT_OK, node1, "status"))
                    .contains("alpha: healthy, 1 of 1 ready", "leader: node 1, term 3");
            assertThat(runForOutput(EXIT_PROBLEM_FOUND, node1, "doctor", "--register"))
                    .contains("FAIL  registration: node 1 is running");

            assertThat(runForOutput(EXIT_REFUSED, node("alpha", 2), "node", "evict", "--yes", "1"))
                    .contains("PERMISSION_DENIED");
            assertThat(runForOutput(EXIT_OK, operator("alpha"), "node", "evict", "--yes", "1"))
                    .endsWith("node/1 evicted");
            assertThat(runForOutput(EXIT_NOT_FOUND, operator("alpha"), "node", "evict", "--yes", "1"))
                    .contains("node/1 is not registered");
            assertThat(watch.awaitExit(EXIT_OK)).last().asString().contains("\"identity\":\"node/1\"");
        }
    }

    @Test
    void nodeZero_isDistinctFromNoNode_andAReaderCanOnlyRead() throws Exception {
        Path reader = gateway.certs().namespace("zero").readerDirectory();
        assertThat(runForOutput(EXIT_OK, reader, "status", "--json")).contains("\"leader\":null");
        assertThat(runForOutput(EXIT_USAGE, reader, "register", "--address=:5000"))
                .contains("reader/monitor is not a node");

        try (GatewayClient client = client(node("zero", 0))) {
            new DiscoveryNode(client).joinCluster(NodeDescription.of("127.0.0.1", 1));
            assertThat(runForOutput(EXIT_OK, node("zero", 0), "cluster", "report-leader", "0", "--term", "1"))
                    .isEqualTo("accepted; current leader: node 0, term 1");
            assertThat(runForOutput(EXIT_OK, reader, "doctor"))
                    .contains("node 0 is the leader", "WARN  peers: cannot reach node 0 at 127.0.0.1:1");
            assertThat(runForOutput(EXIT_REFUSED, reader, "node", "evict", "--yes", "0"))
                    .contains("PERMISSION_DENIED");

            try (Command watch = command(reader, "node", "watch", "--json", "--count", "2")) {
                watch.awaitLine("{\"event\":\"view\"");
                assertThat(runForOutput(EXIT_OK, operator("zero"), "node", "evict", "--yes", "0"))
                        .endsWith("node/0 evicted");
                List<String> views = watch.awaitExit(EXIT_OK);
                assertThat(views).first().asString().contains("\"term\":1,\"leader\":{\"node_id\":0,", "node/0");
                assertThat(views)
                        .last()
                        .asString()
                        .contains("\"term\":1,\"leader\":null")
                        .doesNotContain("node/0");
            }
        }
    }

    @Test
    @Tag("e2e")
    void anInterruptedRegister_deregistersTheNode() throws Exception {
        try (ChildProcess register = gateway.commandLine(
                node("beta", 1), "register", "--json", "--timeout", "60s", "--address=node-1.example:5000")) {
            register.awaitLine("{\"event\":\"registered\",\"node_id\":1,");
            assertThat(run(EXIT_OK, node("beta", 2), "node", "list")).hasSize(2);
            assertThat(runForOutput(EXIT_OK, node("beta", 2), "xds", "status"))
                    .endsWith("excluded: registered without an IP address");
            assertThat(runForOutput(EXIT_OK, node("beta", 2), "xds", "status", "--json"))
                    .contains("\"exclusion_reason\":\"registered without an IP address\"");
            assertThat(register.terminate()).isZero();
            assertThat(run(EXIT_OK, node("beta", 2), "node", "list"))
                    .as("the node table contains only its header")
                    .hasSize(1);
        }
    }

    @ParameterizedTest
    @Tag("e2e")
    @CsvSource({
        "node watch, nodes at revision",
        "xds relay --listen=0, listening",
        "register --address=:5000 --timeout=1s --target=localhost:1, retrying",
        "register --address=:5000 --target=nowhere.invalid, retrying"
    })
    void aLongRunningCommand_exitsWithZeroAfterSigterm(String line, String started) throws Exception {
        try (ChildProcess command = gateway.commandLine(node("alpha", 4), line.split(" "))) {
            command.awaitText(started);
            assertThat(command.terminate()).isZero();
        }
    }

    @Test
    @Tag("e2e")
    void watch_afterAResync_showsThatANodeIsGone() throws Exception {
        try (InProcessGateway first = GatewayBuilder.in(dir.resolve("resync"))
                        .options("--store=memory")
                        .start();
                Relay relay = new Relay(first.port());
                MemberChannel channel = NodeCalls.node(first, 1)) {
            NodeCalls.register(channel, 1, 1);
            Path watcher = first.certs().namespace("alpha").nodeDirectory(2);
            try (Command json = command(watcher, "node", "watch", "--count=1", "--json", "--target", relay.target());
                    Command text = command(watcher, "node", "watch", "--count=1", "--target", relay.target())) {
                await().until(() -> json.lines().toString().contains("node/1")
                        && text.lines().toString().contains("node 1 ready"));
                first.shutDown();
                try (InProcessGateway empty = GatewayBuilder.in(dir.resolve("resync"))
                        .options("--store=memory")
                        .start()) {
                    relay.redirect(empty.port());

                    assertThat(json.awaitExit(EXIT_OK)).last().asString().endsWith("\"nodes\":[]}");
                    assertThat(text.awaitExit(EXIT_OK)).last().asString().endsWith("node 1 is no longer listed");
                }
            }
        }
    }

    @Test
    void watch_waitsForTheGateway_butExitsIfItsTokenIsRefused(@TempDir Path testDir) throws Exception {
        Path token = Files.writeString(testDir.resolve("token.jwt"), "not.a.token");
        try (Relay relay = new Relay(1);
                Command watch = command(
                        node("alpha", 4),
                        "node",
                        "watch",
                        "--json",
                        "--count=1",
                        "--token-file=" + token,
                        "--target",
                        relay.target())) {
            watch.awaitLine("{\"event\":\"outage\"");
            relay.redirect(gateway.port());

            assertThat(watch.awaitExit(EXIT_CREDENTIALS)).last().asString().contains("TOKEN_MALFORMED");
        }
    }

    @Test
    void reset_isAllowedOnlyForOperators() throws Exception {
        assertThat(runForOutput(EXIT_REFUSED, node("delta", 1), "cluster", "reset", "--yes", "--reason", "a test"))
                .contains("PERMISSION_DENIED");
        assertThat(runForOutput(EXIT_USAGE, operator("delta"), "cluster", "reset", "--yes"))
                .contains("--reason");
        assertThat(runForOutput(
                        EXIT_OK,
                        operator("delta"),
                        "cluster",
                        "reset",
                        "--yes",
                        "--reason",
                        "a test",
                        "--force",
                        "--json"))
                .contains("\"epoch\":");
    }

    @Test
    void doctor_reportsNoProblems_forAHealthySetup() throws Exception {
        assertThat(runForOutput(EXIT_OK, node("gamma", 1), "doctor", "--register"))
                .contains("as a test, node 1 was registered");
        assertThat(runForOutput(EXIT_OK, node("gamma", 1), "status", "--json")).contains("\"bootstrap\":\"open\"");
        try (GatewayClient client = client(node("gamma", 2));
                ServerSocket server = new ServerSocket(0, 0, InetAddress.getByName("127.0.0.1"))) {
            new DiscoveryNode(client).joinCluster(NodeDescription.of("127.0.0.1", server.getLocalPort()));
            assertThat(runForOutput(EXIT_OK, node("gamma", 2), "cluster", "report-leader", "2", "--term", "1"))
                    .startsWith("accepted");
            assertThat(runForOutput(EXIT_REFUSED, operator("gamma"), "cluster", "reset", "--yes", "--reason", "a test"))
                    .endsWith("1 node is still running. Stop it, or pass --force.");
            List<String> steps = run(EXIT_OK, node("gamma", 1), "doctor", "--register");
            assertThat(steps).hasSize(10).allSatisfy(step -> assertThat(step).startsWith("ok    "));
            assertThat(steps.get(8)).contains("node 1 was registered in epoch");
            assertThat(steps.get(9)).endsWith("peers: reached 1 of 1 node over TCP");
            assertThat(run(EXIT_OK, node("gamma", 2), "node", "list"))
                    .as("the node table contains only its header and the bootstrap node")
                    .hasSize(2);
        }
    }

    @Test
    void setupErrors_areReportedByCommandsAndByDoctor(@TempDir Path testDir) throws Exception {
        DevCerts unrelatedCerts = DevCerts.in(testDir.resolve("certs"));
        unrelatedCerts.issue(NodeRange.parse("alpha:4-4"));
        Path untrustedClient =
                copyOf(unrelatedCerts.dir().resolve("alpha/node-4"), testDir.resolve("untrusted-client"));
        Files.copy(gateway.certs().dir().resolve("gateway/ca.pem"), untrustedClient.resolve("ca.pem"));
        String refused = "gateway " + gateway.target() + " refuses " + untrustedClient.resolve("cert.pem");
        assertThat(runForOutput(EXIT_CREDENTIALS, untrustedClient, "node", "list"))
                .contains(refused);
        assertThat(runForOutput(EXIT_PROBLEM_FOUND, untrustedClient, "doctor")).contains("FAIL  TLS: " + refused);

        Path wrongCa = copyOf(node("alpha", 4), testDir.resolve("wrong-ca"));
        Path ca = wrongCa.resolve("ca.pem");
        Files.copy(unrelatedCerts.dir().resolve("gateway/ca.pem"), ca);
        String untrusted = ca + " does not contain that CA";
        assertThat(runForOutput(EXIT_CREDENTIALS, wrongCa, "node", "list"))
                .contains(
                        "gateway " + gateway.target() + " is not trusted: it presented a certificate issued by CA '",
                        untrusted);
        assertThat(runForOutput(EXIT_PROBLEM_FOUND, wrongCa, "doctor")).contains("FAIL  TLS: ", untrusted);

        Path mixed = copyOf(node("alpha", 4), testDir.resolve("mixed"));
        Files.copy(gateway.certs().dir().resolve("gateway/ca.pem"), mixed.resolve("ca.pem"));
        Files.delete(mixed.resolve("token.jwt"));
        Files.copy(node("alpha", 5).resolve("token.jwt"), mixed.resolve("token.jwt"));
        String tokenMismatch = mixed.resolve("token.jwt") + " is bound to another certificate";
        assertThat(runForOutput(EXIT_CREDENTIALS, mixed, "node", "list")).contains(tokenMismatch);
        assertThat(runForOutput(EXIT_PROBLEM_FOUND, mixed, "doctor")).contains("FAIL  files: " + tokenMismatch);
        Files.delete(mixed.resolve("key.pem"));
        assertThat(runForOutput(EXIT_CREDENTIALS, mixed, "node", "list"))
                .contains(mixed.resolve("key.pem").toString());
        assertThat(runForOutput(EXIT_PROBLEM_FOUND, mixed, "doctor"))
                .contains("FAIL  files: ", mixed.resolve("key.pem").toString());

        Path valid = node("alpha", 4);
        assertThat(runForOutput(EXIT_UNREACHABLE, valid, "node", "list", "--target", "127.0.0.1:1"))
                .contains("gateway 127.0.0.1:1: ", "refused");
        assertThat(runForOutput(EXIT_PROBLEM_FOUND, valid, "doctor", "--target", "127.0.0.1:1"))
                .contains("FAIL  connection: 127.0.0.1:1");
        // A label has at most 63 characters, so the resolver refuses this name without a DNS query.
        String unresolvable = "x".repeat(64) + ".invalid";
        assertThat(runForOutput(EXIT_UNREACHABLE, valid, "node", "list", "--target", unresolvable))
                .contains(unresolvable);
        assertThat(runForOutput(EXIT_PROBLEM_FOUND, valid, "doctor", "--target", unresolvable))
                .contains("FAIL  DNS: " + unresolvable);
        assertThat(runForOutput(EXIT_USAGE, valid, "node", "list", "--tarbet", "x"))
                .contains("--tarbet", "--help");
        assertThat(runForOutput(EXIT_USAGE, valid, "register", "--address=:5000", "--node-id", "5"))
                .contains("--node-id is 5, but", "belongs to node 4");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "status",
                "node watch",
                "register --address=:5000",
                "doctor",
                "xds relay --listen 0",
                "xds bootstrap",
                "node list --help"
            })
    void aCommand_whoseOutputCannotBeWritten_stopsAndFails(String line) throws Exception {
        PrintWriter closed = new PrintWriter(new StringWriter());
        closed.close();
        try (Command command = new Command(_ -> closed, withGatewayOptions(node("zeta", 1), line.split(" ")))) {
            assertThat(command.awaitExit(EXIT_WRITE_FAILED))
                    .singleElement()
                    .asString()
                    .contains("cannot write to standard output");
        }
    }

    @Test
    void theProcess_failsIfStandardOutputIsClosed() throws Exception {
        try (ChildProcess process = packagedCommandLine(WITHOUT_STDOUT, List.of(), "--version")) {
            assertThat(process.exitCode()).as("%s", process.lines()).isEqualTo(EXIT_WRITE_FAILED);
            assertThat(process.lines()).anyMatch(line -> line.contains("cannot write to standard output"));
        }
    }

    @Test
    void theProcess_printsNoError_ifTheReaderOfItsOutputHasExited() throws Exception {
        List<String> withoutReader = List.of("bash", "-c", "exec > >(:); wait $!; exec \"$@\"", "bash");
        try (ChildProcess process = packagedCommandLine(withoutReader, List.of(), "--version")) {
            assertThat(process.exitCode()).as("%s", process.lines()).isEqualTo(EXIT_WRITE_FAILED);
            assertThat(process.lines()).noneMatch(line -> line.contains("standard output"));
        }
    }

    @Test
    @Tag("e2e")
    void aGatewayTool_failsIfStandardOutputIsClosed(@TempDir Path testDir) throws Exception {
        try (ChildProcess backup = ChildProcess.java(
                WITHOUT_STDOUT,
                System.getProperty("java.class.path"),
                "io.rollcall.server.app.command.Main",
                List.of(
                        "backup",
                        "--data-dir",
                        gateway.dataDir().toString(),
                        testDir.resolve("backup.db").toString()),
                Map.of())) {
            assertThat(backup.exitCode()).as("%s", backup.lines()).isEqualTo(EXIT_WRITE_FAILED);
            assertThat(backup.lines()).anyMatch(line -> line.contains("cannot be written to standard output"));
        }
    }

    private static ChildProcess packagedCommandLine(
            List<String> wrapper, List<String> jvmOptions, String... arguments) {
        return ChildProcess.rollcall(wrapper, jvmOptions, Map.of(), arguments);
    }

    @Test
    void longLines_areComplete_andWatchEventsHaveTheSameFactsInJson() throws Exception {
        Path node = node("epsilon", 1);
        String capabilities = "a".repeat(60) + "," + "b".repeat(60);
        try (Command watch = command(node, "node", "watch", "--json")) {
            watch.awaitLine("{\"event\":\"view\"");
            try (GatewayClient client = client(node)) {
                new DiscoveryNode(client).joinCluster(NODE.capabilities(capabilities.split(",")));
                run(EXIT_OK, node, "cluster", "report-leader", "1", "--term", "3");

                assertThat(runForOutput(EXIT_OK, node, "node", "list")).endsWith(capabilities);
                assertThat(runForOutput(EXIT_OK, node, "node", "watch", "--count", "0"))
                        .contains(capabilities);
                String view = runForOutput(EXIT_OK, node, "node", "watch", "--count", "0", "--json");
                assertThat(view)
                        .contains("\"epoch\":1,\"term\":3,\"leader\":{\"node_id\":1,", "\"bootstrap\":\"confirmed\"");
                watch.awaitLine(view.substring(0, view.indexOf("\"last_seen\"")));
            }
        }
    }

    @Test
    void errors_areJson_ifJsonWasRequested() throws Exception {
        assertThat(runForOutput(
                                EXIT_REFUSED,
                                node("alpha", 4),
                                "cluster",
                                "reset",
                                "--reason=x",
                                "--force",
                                "--yes",
                                "--json")
                        .lines())
                .last()
                .asString()
                .startsWith("{\"error\":\"gateway ")
                .endsWith("\"exit_code\":1,\"code\":\"PERMISSION_DENIED\",\"reason\":\"NOT_PERMITTED\"}");
        assertThat(runForOutput(EXIT_USAGE, node("alpha", 4), "node", "list", "--timeout=x", "--json"))
                .matches("\\{\"error\":\".*--timeout.*\",\"exit_code\":2,\"reason\":\"invalid_arguments\"}");
        assertThat(runForOutput(EXIT_CREDENTIALS, dir, "node", "list", "--json"))
                .startsWith("{\"error\":\"cannot read ");
    }

    @Test
    void anArgumentThatStartsWithAnAtSign_isNotReadAsAFile(@TempDir Path testDir) throws Exception {
        Path file = Files.writeString(testDir.resolve("ops"), "planned --force");
        try (Command register = command(node("zeta", 1), "register", "--address=:5000")) {
            register.awaitLine("staying registered");

            assertThat(runForOutput(
                            EXIT_REFUSED, operator("zeta"), "cluster", "reset", "--yes", "--reason", "@" + file))
                    .contains("1 node is still running");
        }
    }

    @Test
    void credentialFiles_canBeNamedIndividually(@TempDir Path testDir) throws Exception {
        Path node = node("alpha", 4);
        String ca = gateway.certs().dir().resolve("gateway/ca.pem").toString();
        List<String> arguments = new ArrayList<>(List.of("doctor", "--target", gateway.target(), "--timeout", "60s"));
        for (Map.Entry<String, String> option : Map.of(
                        "--cert", "cert.pem", "--key-file", "key.pem", "--token-file", "token.jwt")
                .entrySet()) {
            Path renamed = Files.copy(node.resolve(option.getValue()), testDir.resolve("my-" + option.getValue()));
            arguments.addAll(List.of(option.getKey(), renamed.toString()));
        }
        try (Command incomplete = new Command(arguments.toArray(String[]::new))) {
            assertThat(incomplete.awaitExit(EXIT_USAGE))
                    .singleElement()
                    .asString()
                    .contains("--cacert");
        }
        arguments.addAll(List.of("--cacert", ca));
        try (Command complete = new Command(arguments.toArray(String[]::new))) {
            assertThat(complete.awaitExit(EXIT_OK)).hasSize(9);
        }

        Path secret = Files.createDirectory(testDir.resolve("secret"));
        Files.copy(node.resolve("cert.pem"), secret.resolve("tls.crt"));
        Files.copy(node.resolve("key.pem"), secret.resolve("tls.key"));
        Files.copy(Path.of(ca), secret.resolve("ca.crt"));
        assertThat(run(
                        EXIT_OK,
                        secret,
                        "doctor",
                        "--token-file",
                        node.resolve("token.jwt").toString()))
                .hasSize(9);
    }

    @Test
    void doctor_warnsAboutACertificateThatExpiresSoon_andSucceeds(@TempDir Path testDir) throws Exception {
        Instant now = Instant.now();
        DevNamespace alpha = gateway.certs().namespace("alpha");
        Credential expiring =
                alpha.issuer().certificate(alpha.nodeSpec(4).validity(now.minusSeconds(60), now.plusSeconds(7200)));
        // The CA comes first, because the certificates may be in any order.
        String caPem = Files.readString(gateway.certs().dir().resolve("alpha/ca.pem"));
        Files.writeString(testDir.resolve("cert.pem"), caPem + expiring.certificatePem());
        Files.writeString(testDir.resolve("key.pem"), expiring.keyPem());
        Files.writeString(
                testDir.resolve("token.jwt"),
                alpha.tokens().token(alpha.tokens().specFor(expiring.certificate())));
        Files.copy(gateway.certs().dir().resolve("gateway/ca.pem"), testDir.resolve("ca.pem"));

        assertThat(run(EXIT_OK, testDir, "doctor")).anyMatch(line -> line.startsWith("WARN  certificate: "));
        assertThat(runForOutput(EXIT_OK, testDir, "doctor", "--json"))
                .contains("\"step\":\"certificate\",\"ok\":true,\"warning\":true");
    }

    @Test
    void controlCharactersFromAServer_doNotReachTheTerminal() throws Exception {
        Credential server = CertificateAuthority.selfSigned(
                        DevCerts.authoritySpec("x\u001b[1m\u009b\u202e\nok    y"), Clock.systemUTC())
                .certificate(CertificateSpec.server("CN=gateway"));
        try (FakeGateway untrusted = serve(server)) {
            Path node = node("alpha", 4);
            String target = untrusted.target();
            assertThat(runForOutput(EXIT_CREDENTIALS, node, "node", "list", "--target", target))
                    .contains(" x?[1m???ok    y'");
            assertThat(runForOutput(EXIT_PROBLEM_FOUND, node, "doctor", "--target", target))
                    .contains(" x?[1m???ok    y'");
            assertThat(runForOutput(EXIT_CREDENTIALS, node, "node", "list", "--target", target, "--json"))
                    .contains(" x\\u001B[1m\\u009B\\u202E\\nok    y'");
        }
    }

    /** Runs in its own process, because the JVM reads the name of its hosts file only once. */
    @Test
    @Tag("e2e")
    void aHostNameWithAnUnderscore_isResolvedAndVerified(@TempDir Path testDir) throws Exception {
        Path hosts = Files.writeString(testDir.resolve("hosts"), "127.0.0.1 rollcall_gateway_1\n");
        Credential server = gateway.certs()
                .serverIssuer()
                .certificate(CertificateSpec.server("CN=gateway").withoutNames().host("rollcall_gateway_1"));
        try (FakeGateway named = serve(server);
                ChildProcess doctor = packagedCommandLine(
                        List.of(),
                        List.of("-Djdk.net.hosts.file=" + hosts),
                        withGatewayOptions(
                                node("alpha", 4), "doctor", "--target", "rollcall_gateway_1:" + named.port()))) {
            assertThat(doctor.exitCode()).as("%s", doctor.lines()).isEqualTo(EXIT_OK);
        }
    }

    private static FakeGateway serve(Credential server) throws SSLException {
        return FakeGateway.startWith(NettyServerBuilder.forAddress(
                        new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                .sslContext(GrpcSslContexts.configure(
                                SslContextBuilder.forServer(server.key(), server.certificate()), SslProvider.OPENSSL)
                        .build()));
    }

    private static Path copyOf(Path from, Path to) throws Exception {
        Files.createDirectories(to);
        for (String name : List.of("cert.pem", "key.pem", "token.jwt")) {
            Files.copy(from.resolve(name), to.resolve(name));
        }
        return to;
    }

    @Test
    @Tag("e2e")
    void help_listsTheExitCodes_andVersionPrintsTheJarVersion() throws Exception {
        assertThat(runOffline("--help")).contains("the gateway refused the call", "cluster", "doctor");
        assertThat(runAsProcess(EXIT_OK, "--version")).matches("rollcall [0-9]+\\.[0-9]+\\..*");
        assertThat(runForOutput(EXIT_OK, dir, "doctor", "--help"))
                .contains("Exits with 6")
                .doesNotContain("Exit codes");
    }

    @Test
    void theProcess_exitsWithTheCodeOfItsCommand() throws Exception {
        assertThat(runAsProcess(EXIT_USAGE, "cluster", "leader", "--tarbet", "x"))
                .contains("--tarbet");
    }

    @Test
    void theCompletionScript_worksInBash() throws Exception {
        Path script = Files.writeString(dir.resolve("completion"), runOffline("completion"));
        Process bash = new ProcessBuilder(
                        "bash",
                        "-c",
                        "source " + script + "; COMP_WORDS=(scripts/rollcall r); COMP_CWORD=1; _complete_rollcall;"
                                + " echo ${COMPREPLY[@]}")
                .redirectErrorStream(true)
                .start();
        assertThat(new String(bash.getInputStream().readAllBytes()).split("\\s+"))
                .containsExactlyInAnyOrder("register", "run");
    }
}
