package io.rollcall.systemtests.interop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rollcall.cli.Main;
import io.rollcall.devcerts.DevCerts;
import io.rollcall.devcerts.NodeRange;
import io.rollcall.systemtests.harness.ChildProcess;
import io.rollcall.systemtests.harness.GatewayBuilder;
import io.rollcall.systemtests.harness.InProcessGateway;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** The command line against the real gateway. The tests use different nodes and namespaces. */
@ExtendWith(GrpcLogLevel.class)
class CommandLineIT {
    private static final int DONE = 0;
    private static final int REFUSED = 1;
    private static final int USAGE = 2;
    private static final int UNREACHED = 3;
    private static final int CREDENTIALS = 4;
    private static final int NONE = 5;
    private static final int TO_MEND = 6;

    @TempDir
    private static Path dir;

    private static InProcessGateway gateway;

    @BeforeAll
    static void start() throws Exception {
        gateway = GatewayBuilder.in(dir)
                .nodes(Stream.of("alpha:1-5", "beta:1-2", "gamma:1-2")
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

    /** A command that runs on a thread of this JVM, which costs far less than a process. */
    private static final class Command implements AutoCloseable {
        private final StringWriter output = new StringWriter();
        private final FutureTask<Integer> result;
        private final Thread thread;

        Command(String... arguments) {
            PrintWriter both = new PrintWriter(output, true);
            result = new FutureTask<>(() -> Main.run(both, both, arguments));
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
        List<String> all = new ArrayList<>(List.of(arguments));
        all.addAll(List.of("--credentials", credentials.toString(), "--timeout", "60"));
        if (!all.contains("--target")) {
            all.addAll(List.of("--target", gateway.target()));
        }
        return new Command(all.toArray(String[]::new));
    }

    private static List<String> run(int exitCode, Path credentials, String... arguments) throws Exception {
        try (Command command = command(credentials, arguments)) {
            return command.awaitExit(exitCode);
        }
    }

    /** Runs a command that takes no gateway options. */
    private static String offline(String argument) throws Exception {
        try (Command command = new Command(argument)) {
            return String.join("\n", command.awaitExit(DONE));
        }
    }

    private static String text(int exitCode, Path credentials, String... arguments) throws Exception {
        return String.join("\n", run(exitCode, credentials, arguments));
    }

    /** Runs the packaged command in a process. */
    private static String program(int exitCode, String... arguments) throws InterruptedException {
        try (ChildProcess command = gateway.commandLine(node("alpha", 1), arguments)) {
            assertThat(command.exitCode()).as("%s", command.lines()).isEqualTo(exitCode);
            return String.join("\n", command.lines());
        }
    }

    /** Starts a watch that exits after three changes, and waits for its snapshot. */
    private static Command watch(Path credentials) {
        Command watch = command(credentials, "watch", "--json", "--count", "3");
        watch.awaitLine("{\"event\":\"snapshot\"");
        return watch;
    }

    @Test
    void aNodeJoins_leads_isSeen_andIsRemoved() throws Exception {
        Path one = node("alpha", 1);
        assertThat(text(NONE, one, "leader")).isEqualTo("no leader is known");
        assertThat(text(USAGE, one, "report-leader", "1")).contains("node 1 is not registered");
        try (Command watch = watch(node("alpha", 2));
                Command join = command(one, "join", "--node-id", "1", "--ip", "10.0.0.1", "--metadata", "zone=a")) {
            join.awaitLine("node 1 is registered in epoch 1: found the cluster");
            join.awaitLine("registered until interrupted");
            assertThat(run(DONE, one, "nodes"))
                    .hasSize(2)
                    .last()
                    .asString()
                    .contains("leader", "active", "10.0.0.1:5000", "raft,gossip,test");
            assertThat(text(DONE, one, "nodes", "--json"))
                    .contains("\"node\":1", "\"zone\":\"a\"", "\"is_leader\":true");
            assertThat(text(DONE, one, "mesh")).endsWith("10.0.0.1:5000  are told");
            assertThat(text(DONE, one, "nodes", "--format", "{host} n{node} {metadata.zone} {address} {status} $1"))
                    .isEqualTo("10.0.0.1 n1 a 10.0.0.1:5000 active $1");
            assertThat(text(DONE, one, "nodes", "--format", "{metadata.none}")).isEmpty();
            assertThat(text(DONE, one, "nodes", "--format", "{node}", "--capability", "raft"))
                    .isEqualTo("1");
            assertThat(text(DONE, one, "nodes", "--format", "{node}", "--capability", "disk"))
                    .isEmpty();
            assertThat(text(USAGE, one, "nodes", "--format", "{id}")).contains("--format: {id} (expected: ");
            assertThat(text(DONE, one, "report-leader", "1", "--term", "3")).startsWith("accepted");
            assertThat(text(DONE, node("alpha", 2), "leader")).isEqualTo("node 1 at 10.0.0.1:5000, term 3");
            assertThat(text(REFUSED, one, "report-leader", "1", "--term", "2")).startsWith("refused: ");
            assertThat(text(DONE, one, "stats"))
                    .contains("1 (1 active, 0 of them suspected; 0 failed)", "leader      node 1");
            assertThat(text(TO_MEND, one, "doctor", "--register")).contains("MEND  registration: node 1 is live");

            assertThat(text(REFUSED, node("alpha", 2), "remove", "1")).contains("PERMISSION_DENIED");
            assertThat(text(DONE, operator("alpha"), "remove", "1")).isEqualTo("node 1 is removed");
            join.awaitExit(REFUSED);
            assertThat(text(NONE, operator("alpha"), "remove", "1")).isEqualTo("there is no node 1");
            assertThat(watch.awaitExit(DONE))
                    .filteredOn(line -> line.startsWith("{\"event\":\"node\""))
                    .hasSize(1);
        }
    }

    @Test
    void anInterruptedJoin_leaves() throws Exception {
        try (ChildProcess join =
                gateway.commandLine(node("beta", 1), "join", "--json", "--timeout", "60", "--ip", "node-1.example")) {
            join.awaitLine("{\"event\":\"registered\",\"node\":1,\"bootstrap\":true");
            assertThat(run(DONE, node("beta", 2), "nodes")).hasSize(2);
            assertThat(text(DONE, node("beta", 2), "mesh")).endsWith("are not told: registered by host name");
            assertThat(text(DONE, node("beta", 2), "mesh", "--json"))
                    .contains("\"left_out\":\"registered by host name\"");
            join.terminate();
            assertThat(run(DONE, node("beta", 2), "nodes"))
                    .as("only the header")
                    .hasSize(1);
        }
    }

    @Test
    void anOperatorResetsTheBootstrap_andNobodyElse() throws Exception {
        assertThat(text(REFUSED, node("alpha", 3), "reset-bootstrap", "--reason", "a trial"))
                .contains("PERMISSION_DENIED");
        assertThat(text(USAGE, operator("alpha"), "reset-bootstrap")).contains("--reason");
        assertThat(text(DONE, operator("alpha"), "reset-bootstrap", "--reason", "a trial", "--force", "--json"))
                .contains("\"epoch\":");
    }

    @Test
    void doctor_findsNothing_whereAllIsWell() throws Exception {
        assertThat(text(TO_MEND, node("gamma", 1), "doctor", "--register"))
                .contains("MEND  registration: the cluster is not founded yet");
        try (Command founder = command(node("gamma", 2), "join")) {
            founder.awaitLine("registered until interrupted");
            assertThat(text(DONE, node("gamma", 2), "report-leader", "2", "--term", "1"))
                    .startsWith("accepted");
            List<String> steps = run(DONE, node("gamma", 1), "doctor", "--register");
            assertThat(steps).hasSize(8).allSatisfy(step -> assertThat(step).startsWith("ok    "));
            assertThat(steps).last().asString().contains("node 1 was registered in epoch");
            assertThat(run(DONE, node("gamma", 2), "nodes"))
                    .as("the header and the founder")
                    .hasSize(2);
        }
    }

    @Test
    void whatIsWrong_isNamed_byEachCommand_andByDoctor(@TempDir Path other) throws Exception {
        DevCerts strangers = DevCerts.in(other.resolve("certs"));
        strangers.issue(NodeRange.parse("alpha:4-4"));
        Path stranger = copyOf(strangers.dir().resolve("alpha/node-4"), other.resolve("stranger"));
        Files.copy(gateway.certs().dir().resolve("gateway/ca.pem"), stranger.resolve("ca.pem"));
        String refused = "gateway " + gateway.target() + " refuses " + stranger.resolve("cert.pem");
        assertThat(text(CREDENTIALS, stranger, "nodes")).contains(refused);
        assertThat(text(TO_MEND, stranger, "doctor")).contains("MEND  TLS: " + refused);

        Path deceived = copyOf(node("alpha", 4), other.resolve("deceived"));
        Path ca = deceived.resolve("ca.pem");
        Files.copy(strangers.dir().resolve("gateway/ca.pem"), ca);
        String untrusted = ca + " does not hold that CA";
        assertThat(text(CREDENTIALS, deceived, "nodes"))
                .contains("gateway " + gateway.target() + " shows a certificate of CA '", untrusted);
        assertThat(text(TO_MEND, deceived, "doctor")).contains("MEND  TLS: ", untrusted);

        Path mixed = copyOf(node("alpha", 4), other.resolve("mixed"));
        Files.copy(gateway.certs().dir().resolve("gateway/ca.pem"), mixed.resolve("ca.pem"));
        Files.delete(mixed.resolve("token.jwt"));
        Files.copy(node("alpha", 5).resolve("token.jwt"), mixed.resolve("token.jwt"));
        String unfit = mixed.resolve("token.jwt") + " is bound to another certificate";
        assertThat(text(CREDENTIALS, mixed, "nodes")).contains(unfit);
        assertThat(text(TO_MEND, mixed, "doctor")).contains("MEND  files: " + unfit);
        Files.delete(mixed.resolve("key.pem"));
        assertThat(text(CREDENTIALS, mixed, "nodes"))
                .contains(mixed.resolve("key.pem").toString());
        assertThat(text(TO_MEND, mixed, "doctor"))
                .contains("MEND  files: ", mixed.resolve("key.pem").toString());

        Path well = node("alpha", 4);
        assertThat(text(UNREACHED, well, "nodes", "--target", "127.0.0.1:1"))
                .contains("gateway 127.0.0.1:1: ", "refused");
        assertThat(text(TO_MEND, well, "doctor", "--target", "127.0.0.1:1")).contains("MEND  connection: 127.0.0.1:1");
        assertThat(text(UNREACHED, well, "nodes", "--target", "nowhere.invalid"))
                .contains("nowhere.invalid");
        assertThat(text(TO_MEND, well, "doctor", "--target", "nowhere.invalid"))
                .contains("MEND  name: nowhere.invalid");
        assertThat(text(USAGE, well, "nodes", "--tarbet", "x")).contains("--tarbet", "--help");
        assertThat(text(USAGE, well, "join", "--node-id", "5")).contains("--node-id: 5 (expected: 4");
    }

    private static Path copyOf(Path from, Path to) throws Exception {
        Files.createDirectories(to);
        for (String name : List.of("cert.pem", "key.pem", "token.jwt")) {
            Files.copy(from.resolve(name), to.resolve(name));
        }
        return to;
    }

    @Test
    void help_namesTheExitCodes_andTheVersionIsTheJars() throws Exception {
        assertThat(offline("--help")).contains("the gateway refused the call", "reset-bootstrap", "doctor");
        assertThat(program(DONE, "--version")).matches("rollcall [0-9]+\\.[0-9]+\\..*");
        assertThat(text(DONE, dir, "doctor", "--help")).contains("6", "doctor found something to mend");
    }

    @Test
    void theProcess_exitsWithTheCodeOfItsCommand() throws Exception {
        assertThat(program(USAGE, "leader", "--tarbet", "x")).contains("--tarbet");
    }

    @Test
    void completion_isThatOfBash() throws Exception {
        Path script = Files.writeString(dir.resolve("completion"), offline("completion"));
        Process bash = new ProcessBuilder(
                        "bash",
                        "-c",
                        "source " + script + "; COMP_WORDS=(scripts/rollcall re); COMP_CWORD=1; _complete_rollcall;"
                                + " echo ${COMPREPLY[@]}")
                .redirectErrorStream(true)
                .start();
        assertThat(new String(bash.getInputStream().readAllBytes()).split("\\s+"))
                .containsExactlyInAnyOrder("remove", "reset-bootstrap", "report-leader");
    }
}
