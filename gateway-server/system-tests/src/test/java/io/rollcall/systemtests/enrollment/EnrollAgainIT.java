package io.rollcall.systemtests.enrollment;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.rollcall.cli.Main;
import io.rollcall.client.GatewayClient;
import io.rollcall.client.GatewayClientBuilder;
import io.rollcall.client.NodeDescription;
import io.rollcall.issuer.CertificateAuthority;
import io.rollcall.issuer.CertificateSpec;
import io.rollcall.issuer.Credential;
import io.rollcall.issuer.PemText;
import io.rollcall.net.HostPort;
import io.rollcall.pem.KeyPairPem;
import io.rollcall.protocol.JoinToken;
import io.rollcall.server.admin.jointoken.JoinTokenFacade;
import io.rollcall.server.admin.node.IdentityFacade;
import io.rollcall.server.base.config.NodeIdRange;
import io.rollcall.server.base.identity.IdentityName;
import io.rollcall.server.tenant.identity.EnrolledIdentity;
import io.rollcall.server.tenant.jointoken.JoinTokenOptions;
import io.rollcall.server.tenant.jointoken.JoinTokenRecord;
import io.rollcall.systemtests.harness.ChildProcess;
import io.rollcall.systemtests.harness.ClientCases;
import io.rollcall.systemtests.harness.EnrollingGateway;
import io.rollcall.systemtests.harness.EnrollmentClient;
import io.rollcall.systemtests.harness.GatewayBuilder;
import io.rollcall.systemtests.harness.GatewayExtension;
import io.rollcall.systemtests.harness.InProcessGateway;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPairGenerator;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests what {@code rollcall enroll} and the Java client do with a directory that is already enrolled. */
@Tag("e2e")
class EnrollAgainIT {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final IdentityName NODE = IdentityName.node(7);
    private static final Duration MONTH = Duration.ofDays(32);

    @RegisterExtension
    static final GatewayExtension EXTENSION = new GatewayExtension(GatewayBuilder::enrollment);

    private final InProcessGateway gateway = EXTENSION.gateway();
    private final EnrollingGateway admin = new EnrollingGateway(gateway);
    private String namespace;
    private JoinToken own;
    private Path node;

    @TempDir
    private Path dir;

    @BeforeEach
    void enrollNode7() throws Exception {
        namespace = admin.newNamespace();
        node = dir.resolve("node");
        own = admin.token(namespace, "node/7");
        assertThat(enroll(own.format())).startsWith("0 enrolled node/7");
    }

    /** Returns the exit code, followed by the output. */
    private String enroll(String... arguments) {
        StringWriter output = new StringWriter();
        PrintWriter out = new PrintWriter(output, true);
        Stream<String> command = Stream.of("enroll", "--timeout=60s", "--credentials=" + node);
        return Main.run(out, out, Stream.concat(command, Stream.of(arguments)).toArray(String[]::new)) + " " + output;
    }

    private GatewayClient client(JoinToken token) {
        return GatewayClient.builder()
                .enroll(token.format(), node)
                .deadline(TIMEOUT)
                .build();
    }

    private void assertRegisters(JoinToken token) {
        try (GatewayClient client = client(token)) {
            client.register(NodeDescription.of("10.0.0.1", 5000));
            assertThat(client.nodeId()).hasValue(7);
        }
    }

    private int uses() throws Exception {
        return new JoinTokenFacade(admin.admin())
                .all(namespace).stream().mapToInt(JoinTokenRecord::uses).sum();
    }

    static Stream<Object[]> sharedCases() throws IOException {
        return ClientCases.rows("enroll-again");
    }

    @ParameterizedTest
    @MethodSource("sharedCases")
    void theRule_isThatOfThePythonClient(String history, String kind, String outcome) throws Exception {
        for (String event : history.split(" ", -1)) {
            cause(event);
        }
        JoinToken token = token(kind);
        Path issued = EnrolledFiles.current(node);
        int uses = uses();

        String output = Set.of("replace", "other-namespace").contains(kind)
                ? enroll(token.format(), "--replace")
                : enroll(token.format());

        assertThat(uses() - uses).as(output).isEqualTo(outcome.equals("enrolled") ? 1 : 0);
        assertThat(!EnrolledFiles.current(node).equals(issued))
                .isEqualTo(Set.of("enrolled", "renewed").contains(outcome));
        switch (outcome) {
            case "kept", "renewed", "enrolled" -> {
                assertThat(output).startsWith(outcome.equals("enrolled") ? "0 enrolled" : "0 already enrolled");
                assertRegisters(token);
            }
            case "unverified" -> {
                assertThat(output).startsWith("0 unverified node/7").contains("cannot reach gateway");
                EnrolledFiles.expire(node);
                assertThat(enroll(token.format())).startsWith("3 rollcall: cannot reach gateway");
                client(token).close();
            }
            default -> {
                assertThat(output)
                        .startsWith(outcome.equals("--replace") || kind.equals("other-namespace") ? "2 " : "4 ")
                        .contains(outcome);
                if (!kind.equals("replace")) {
                    assertThatThrownBy(() -> client(token)).hasMessageContaining(outcome);
                }
            }
        }
    }

    private void cause(String event) throws Exception {
        switch (event) {
            case "revoked" -> admin.revoke(namespace, NODE);
            case "forgotten" -> admin.forget(namespace, NODE);
            case "replaced" ->
                new EnrollmentClient(namespace)
                        .enroll(gateway, token("same-id"))
                        .identity();
            case "restored" -> {
                KeyPairGenerator keys = KeyPairGenerator.getInstance("EC");
                keys.initialize(256);
                Files.writeString(node.resolve("key.pem"), KeyPairPem.format(keys.generateKeyPair()));
            }
            case "due" -> EnrolledFiles.makeDue(node);
            case "moved" -> {
                EnrolledFiles.setEnrollAddress(node, "localhost:1");
                EnrolledFiles.setState(node, "version", "\"earlier\"");
            }
            case "reinstalled" -> {
                namespace = admin.newNamespace();
                EnrolledFiles.setState(node, "namespace", '"' + namespace + '"');
                Files.writeString(node.resolve("ca.pem"), PemText.of(otherCa().authority()));
            }
            default -> assertThat(event).isEqualTo("-");
        }
    }

    private static CertificateAuthority otherCa() {
        return CertificateAuthority.selfSigned(CertificateSpec.authority("CN=other"), Clock.systemUTC());
    }

    private JoinToken token(String kind) throws Exception {
        return switch (kind) {
            case "own" -> own;
            case "new", "replace" -> admin.token(namespace, 1);
            case "same-id" -> admin.token(namespace, "node/7");
            case "other-ids" -> admin.token(namespace, "node/1");
            case "other-namespace" -> admin.token(admin.newNamespace(), 1);
            case "retired-ca" ->
                new JoinToken(
                        own.addresses(), namespace, "A".repeat(43), token("new").secret());
            case "unreachable" -> at(new HostPort("localhost", 1));
            default -> throw new IllegalArgumentException(kind);
        };
    }

    private JoinToken at(HostPort address) throws Exception {
        return new JoinToken(
                List.of(address), namespace, own.pin(), token("new").secret());
    }

    @Test
    void afterAReinstallation_theJavaClient_replacesCredentialsOnlyOnRequest() throws Exception {
        cause("reinstalled");
        JoinToken token = token("same-id");
        GatewayClientBuilder builder =
                GatewayClient.builder().enroll(token.format(), node).deadline(TIMEOUT);
        assertThatThrownBy(builder::build).hasMessageContaining("another CA");

        builder.replaceCredentials(true).build().close();

        assertRegisters(token);
    }

    @Test
    void aMachineThatWasOffFor32Days_enrollsWithItsId() throws Exception {
        cause("forgotten");
        gateway.clock().stepWallClock(MONTH.negated());
        try {
            enrollAndLoseTheReply(token("new"));
        } finally {
            gateway.clock().stepWallClock(MONTH);
        }
        EnrolledFiles.expire(node);
        assertThat(enroll()).contains("key_expired");

        assertThat(enroll(token("new").format())).startsWith("0 enrolled node/7");
        assertRegisters(own);
    }

    private void enrollAndLoseTheReply(JoinToken token) throws Exception {
        new EnrollmentClient(namespace, KeyPairPem.parse(Files.readAllBytes(node.resolve("key.pem"))))
                .enrollAs(gateway, token, "node/7")
                .identity();
    }

    /** Creates the files that a process leaves if it is killed before its rename, which is the last step. */
    @ParameterizedTest
    @CsvSource({"forgotten, 0", "forgotten, 3", "reinstalled, 0", "reinstalled, 1", "reinstalled, 2", "reinstalled, 3"})
    void afterACrash_theSameSingleUseToken_completesTheReplacement(String event, int steps) throws Exception {
        cause(event);
        JoinToken token = token("new");
        enrollAndLoseTheReply(token);
        Path staged = node.resolve("issued-crashed");
        List<Callable<Path>> writes = List.of(
                () -> Files.createDirectory(staged),
                () -> Files.writeString(staged.resolve("cert.pem"), "-----BEGIN"),
                () -> Files.createSymbolicLink(staged.resolve("link"), staged.getFileName()));
        for (Callable<Path> write : writes.subList(0, steps)) {
            write.call();
        }

        assertThat(enroll(token.format(), "--replace")).startsWith("0 ");
        assertRegisters(token);
    }

    @Test
    void afterALostReply_aNodeThatHasBecomeEphemeral_getsItsNewCertificate() throws Exception {
        cause("forgotten");
        enrollAndLoseTheReply(admin.token(
                namespace, new JoinTokenOptions(null, NodeIdRange.DEFAULT, 1, Duration.ofHours(1), true, "")));
        Path issued = EnrolledFiles.current(node);

        assertRegisters(own);

        assertThat(EnrolledFiles.current(node)).isNotEqualTo(issued);
    }

    @Test
    void aRunningClient_neverUsesItsToken_butTheNextStartDoes() throws Exception {
        JoinToken token = token("new");
        try (GatewayClient running = client(token)) {
            running.register(NodeDescription.of("10.0.0.1", 5000));
            cause("forgotten");
            await().untilAsserted(() -> assertThatThrownBy(running::stats).hasMessageContaining("not_enrolled"));
            assertThat(uses()).isOne();
        }
        assertRegisters(token);
        assertThat(uses()).isEqualTo(2);
    }

    @Test
    void anImpostorsRefusal_causesNoEnrollment() throws Exception {
        Credential impostor = otherCa().certificate(CertificateSpec.server("CN=gateway"));
        try (ImpostorPort port = new ImpostorPort(impostor, Files.readString(node.resolve("ca.pem")))) {
            port.respond(403, "{\"error\":\"not_enrolled\"}");
            EnrolledFiles.setEnrollAddress(node, port.address().toString());

            assertThat(enroll(at(port.address()).format())).startsWith("4 ").contains("did not issue the certificate");
            assertThat(port.requests).isEmpty();
        }
    }

    @Test
    void keep_startsDuringAnOutage_butNotWithADirectoryThatCannotRenew() throws Exception {
        cause("forgotten");
        assertKeepPrints("(not_enrolled)", "enroll", "--keep");
        cause("reinstalled");
        assertKeepPrints("--replace", "enroll", "--keep", token("new").format());
        assertKeepPrints("Z enrolled node/7", "enroll", "--keep", token("new").format(), "--replace");
        cause("moved");
        assertKeepPrints(
                "Z unverified node/7", "enroll", "--keep", token("unreachable").format());
    }

    private void assertKeepPrints(String text, String... arguments) throws Exception {
        try (ChildProcess keep = gateway.commandLine(node, arguments)) {
            await().until(() -> !keep.lines().isEmpty());
            assertThat(keep.lines().getFirst()).contains(text);
        }
    }

    @Test
    void theName_isTheHostName_unlessOneIsGiven() throws Exception {
        String host = new ProcessBuilder("uname", "-n")
                .start()
                .inputReader(StandardCharsets.UTF_8)
                .readLine();
        node = dir.resolve("named");
        String token = token("new").format();

        assertThat(enroll(token, "--name=two words")).startsWith("2 rollcall: invalid name");
        assertThat(enroll(token, "--name=gpu-1")).startsWith("0 enrolled");

        assertThat(new IdentityFacade(admin.admin()).all(namespace))
                .map(EnrolledIdentity::machineName)
                .containsExactlyInAnyOrder(host, "gpu-1");
    }
}
