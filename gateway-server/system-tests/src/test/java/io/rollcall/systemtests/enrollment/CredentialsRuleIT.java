package io.rollcall.systemtests.enrollment;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.rollcall.client.GatewayClient;
import io.rollcall.client.GatewayClientBuilder;
import io.rollcall.client.NodeDescription;
import io.rollcall.devcerts.DevCerts;
import io.rollcall.issuer.CertificateAuthority;
import io.rollcall.issuer.PemText;
import io.rollcall.protocol.JoinToken;
import io.rollcall.server.admin.jointoken.JoinTokenFacade;
import io.rollcall.server.admin.node.IdentityFacade;
import io.rollcall.server.base.config.NodeIdRange;
import io.rollcall.server.base.identity.IdentityName;
import io.rollcall.server.tenant.identity.EnrolledIdentity;
import io.rollcall.server.tenant.jointoken.JoinTokenOptions;
import io.rollcall.server.tenant.jointoken.JoinTokenRecord;
import io.rollcall.systemtests.harness.AdminCli;
import io.rollcall.systemtests.harness.ChildProcess;
import io.rollcall.systemtests.harness.ClientCases;
import io.rollcall.systemtests.harness.EnrollingGateway;
import io.rollcall.systemtests.harness.EnrollmentClient;
import io.rollcall.systemtests.harness.GatewayExtension;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.JsonNode;

/** Runs the tables of client-cases.txt on how a program obtains its credentials, with the Java client and the CLI. */
@Tag("e2e")
class CredentialsRuleIT {
    @RegisterExtension
    static final GatewayExtension EXTENSION =
            new GatewayExtension(builder -> builder.enrollment().options(AdminCli.TOKEN_OPTION));

    private final EnrollingGateway admin = new EnrollingGateway(EXTENSION.gateway());
    private final AdminCli cli = AdminCli.at(EXTENSION.gateway());
    private final List<ChildProcess> processes = new ArrayList<>();

    @TempDir
    private Path home;

    private Path temporary;
    private String namespace;
    private JoinToken token;

    /** The columns that describe a program, preceded by its client: "java", "register" or "run". */
    private record Program(String client, boolean hasDirectory, String token, String needs) {
        /** No option of "run" requests an ID, and "register" has no disk. */
        boolean exists() {
            return !List.of("run id", "register disk").contains(client + " " + needs);
        }
    }

    private record Node(ChildProcess process, int id) {}

    @BeforeEach
    void createNamespace() throws Exception {
        namespace = admin.newNamespace();
        temporary = Files.createDirectory(home.resolve("tmp"));
    }

    @AfterEach
    void stop() {
        processes.forEach(ChildProcess::kill);
    }

    static Stream<Arguments> starts() throws IOException {
        return forEachClient("credentials");
    }

    static Stream<Arguments> refusals() throws IOException {
        return forEachClient("refused-credentials");
    }

    static Stream<Object[]> returns() throws IOException {
        return ClientCases.rows("ephemeral-returns");
    }

    private static Stream<Arguments> forEachClient(String section) throws IOException {
        return ClientCases.rows(section)
                .map(row -> Stream.of(row).map(String::valueOf).toList())
                .flatMap(row -> Stream.of("java", "register", "run")
                        .map(client -> new Program(client, row.get(0).equals("named"), row.get(1), row.get(2)))
                        .filter(Program::exists)
                        .map(program -> Arguments.of(program, row.subList(3, row.size()))));
    }

    @ParameterizedTest
    @MethodSource("starts")
    @Tag("long")
    void e6_sixStarts_haveTheOutcomesOfThePythonClient(Program program, List<String> outcomes) throws Exception {
        // A node learns at its next heartbeat that it has been replaced.
        cli.ok("namespace configure " + namespace + " --set heartbeat-interval=1s --set node-timeout=1m");
        token = newToken(program.token(), NodeIdRange.DEFAULT);
        Node first = start(program, outcomes.get(0)).orElseThrow();
        Node second = start(program, outcomes.get(1)).orElseThrow();
        if (first.id() == second.id()) {
            first.process().awaitText("Two processes may share one credentials directory");
        }
        stopAll();

        int restarted = start(program, outcomes.get(2)).orElseThrow().id();
        stopAll();
        reuse(restarted);
        start(program, outcomes.get(3));
        stopAll();

        cli.ok("namespace delete " + namespace + " --yes");
        await().untilAsserted(() -> cli.ok("namespace create " + namespace));
        token = newToken(program.token(), NodeIdRange.DEFAULT);
        int recreated = start(program, outcomes.get(4)).orElseThrow().id();
        stopAll();
        admin.revoke(namespace, IdentityName.node(recreated));
        start(program, outcomes.get(5));

        assertThat(temporary.toFile().list()).noneMatch(name -> name.startsWith("rollcall"));
    }

    @ParameterizedTest
    @MethodSource("refusals")
    @Tag("long")
    void e6_aProgramThatMustKeepItsKey_isRefused_andLeavesTheTokenUnused(Program program, List<String> error)
            throws Exception {
        token = newToken(program.token(), NodeIdRange.DEFAULT);

        start(program, error.getFirst());

        assertThat(new JoinTokenFacade(admin.admin()).all(namespace))
                .map(JoinTokenRecord::uses)
                .containsExactly(0);
    }

    @ParameterizedTest
    @MethodSource("returns")
    void e4_e6_anEphemeralNode_returns_unlessItIsRevokedOrNeedsItsId(String history, String needs, String outcome)
            throws Exception {
        Path directory = home.resolve("node");
        GatewayClient.builder()
                .enroll(newToken("ephemeral", new NodeIdRange(7, 7)).format(), directory)
                .build()
                .close();
        for (String event : history.split(" ", -1)) {
            cause(event, directory);
        }
        NodeIdRange range = history.equals("other-range") ? new NodeIdRange(100, 199) : NodeIdRange.DEFAULT;
        GatewayClientBuilder builder = GatewayClient.builder()
                .enroll(newToken("lasting", range).format(), directory)
                .hasDisk(needs.equals("disk"));
        if (needs.equals("id")) {
            builder.nodeId(7);
        }

        if (!isId(outcome)) {
            assertThatThrownBy(builder::build).hasMessageContaining(outcome);
            return;
        }
        try (GatewayClient client = builder.build()) {
            client.register(NodeDescription.of("10.0.0.1", 5000));
            assertThat(describe(client.nodeId().orElseThrow())).isEqualTo(outcome);
        }
    }

    private void cause(String event, Path directory) throws Exception {
        switch (event) {
            case "removed", "other-range" -> admin.forget(namespace, IdentityName.node(7));
            case "revoked" -> admin.revoke(namespace, IdentityName.node(7));
            case "reused" -> reuse(7);
            case "other-ca" -> {
                var other = CertificateAuthority.selfSigned(DevCerts.authoritySpec("other"), Clock.systemUTC());
                Files.writeString(directory.resolve("ca.pem"), PemText.of(other.authority()));
            }
            default -> throw new IllegalArgumentException(event);
        }
    }

    private void reuse(int id) throws Exception {
        admin.forget(namespace, IdentityName.node(id));
        new EnrollmentClient(namespace)
                .enroll(admin.gateway(), admin.token(namespace, "node/" + id))
                .identity();
    }

    private JoinToken newToken(String kind, NodeIdRange range) throws Exception {
        return kind.equals("node-7")
                ? admin.token(namespace, "node/7")
                : admin.token(
                        namespace,
                        new JoinTokenOptions(null, range, 9, Duration.ofHours(1), kind.equals("ephemeral"), ""));
    }

    private static boolean isId(String outcome) {
        return Character.isDigit(outcome.charAt(0));
    }

    private String describe(int id) throws Exception {
        boolean isEphemeral = new IdentityFacade(admin.admin())
                .all(namespace).stream()
                        .filter(identity -> identity.name().equals(IdentityName.node(id)))
                        .anyMatch(EnrolledIdentity::ephemeral);
        return id + (isEphemeral ? "e" : "");
    }

    /** Starts the program, and checks the outcome. Returns the node, or empty after the expected error. */
    private Optional<Node> start(Program program, String outcome) throws Exception {
        int port = 5000 + processes.size();
        ChildProcess process = launch(program, port);
        processes.add(process);
        if (!isId(outcome)) {
            process.awaitText(outcome);
            // An enrolled supervisor starts its server anyway, because the gateway may have been restored from a
            // backup.
            boolean startsAnyway = program.client().equals("run") && outcome.equals("identity_in_use");
            if (!startsAnyway) {
                assertThat(process.exitCode()).isNotZero();
            }
            return Optional.empty();
        }
        int id = await().failFast(() ->
                        assertThat(process.isAlive()).as("%s", process.lines()).isTrue())
                .until(() -> nodeAt(port), Optional::isPresent)
                .orElseThrow();
        assertThat(describe(id)).isEqualTo(outcome);
        // The gateway lists the node before its process has received the reply, and can end the session.
        process.awaitText(program.client().equals("java") ? "running" : "registered");
        return Optional.of(new Node(process, id));
    }

    private Optional<Integer> nodeAt(int port) throws IOException {
        return cli.ok("node list " + namespace + " --json").json().stream()
                .filter(node -> node.path("port").asInt() == port)
                .map(node -> node.path("node_id"))
                .map(JsonNode::asInt)
                .findFirst();
    }

    private ChildProcess launch(Program program, int port) throws IOException {
        Map<String, String> environment = Map.of(
                "HOME", home.toString(),
                "ROLLCALL_JOIN_TOKEN", token.format(),
                "ROLLCALL_CREDENTIALS", program.hasDirectory() ? home + "/node" : "");
        List<String> jvm = List.of("-Djava.io.tmpdir=" + temporary);
        if (program.client().equals("java")) {
            List<String> arguments = List.of(String.valueOf(port), program.needs());
            return ChildProcess.java(
                    List.of(),
                    jvm,
                    System.getProperty("java.class.path"),
                    TokenNode.class.getName(),
                    arguments,
                    environment);
        }
        List<String> command = new ArrayList<>(List.of(program.client(), "--address=127.0.0.1:" + port));
        if (program.needs().equals("id")) {
            command.add("--node-id=7");
        } else if (program.needs().equals("disk")) {
            command.addAll(List.of("--volume=" + Files.createDirectory(home.resolve("volume")), "--members=1"));
        }
        if (program.client().equals("run")) {
            command.addAll(List.of("--check=true", "--", "sleep", "600"));
        }
        return ChildProcess.rollcall(List.of(), jvm, environment, command.toArray(String[]::new));
    }

    /** Stops the processes, each of which must deregister, although its temporary credentials are deleted at exit. */
    private void stopAll() throws Exception {
        for (ChildProcess process : processes) {
            process.terminateIfAlive();
        }
        assertThat(cli.ok("status " + namespace).out()).contains("empty");
    }
}
