package io.rollcall.systemtests.enrollment;

import static io.rollcall.systemtests.harness.EnrollingGateway.ADMIN;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rollcall.cli.Main;
import io.rollcall.client.xds.GatewayXdsCredentials;
import io.rollcall.issuer.CertificateAuthority;
import io.rollcall.issuer.CertificateSpec;
import io.rollcall.issuer.Credential;
import io.rollcall.issuer.PemText;
import io.rollcall.net.HostPort;
import io.rollcall.protocol.JoinToken;
import io.rollcall.server.admin.jointoken.JoinTokenFacade;
import io.rollcall.server.base.config.NamespaceKey;
import io.rollcall.server.base.config.NamespaceSettings;
import io.rollcall.server.base.config.NodeIdRange;
import io.rollcall.server.base.identity.IdentityName;
import io.rollcall.server.tenant.jointoken.JoinTokenOptions;
import io.rollcall.systemtests.harness.ChildProcess;
import io.rollcall.systemtests.harness.EnrollingGateway;
import io.rollcall.systemtests.harness.GatewayBuilder;
import io.rollcall.systemtests.harness.GatewayExtension;
import io.rollcall.systemtests.harness.GrpcLogLevel;
import io.rollcall.systemtests.harness.InProcessGateway;
import io.rollcall.systemtests.harness.Relay;
import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.lang.reflect.Method;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** Tests the messages and exit codes of {@code rollcall enroll}, and the other commands on an enrolled directory. */
@ExtendWith(GrpcLogLevel.class)
class EnrollCommandIT {
    private static final int OK = 0;
    private static final int REFUSED = 1;
    private static final int USAGE = 2;
    private static final int UNREACHABLE = 3;
    private static final int CREDENTIALS = 4;
    private static final int CHECK_FAILED = 6;
    private static final int WRITE_FAILED = 74;

    @RegisterExtension
    static final GatewayExtension EXTENSION = new GatewayExtension(GatewayBuilder::enrollment);

    private final InProcessGateway gateway = EXTENSION.gateway();
    private final EnrollingGateway admin = new EnrollingGateway(gateway);
    private String namespace;
    private JoinToken token;
    private Path node;

    @TempDir
    private Path dir;

    @BeforeEach
    void createToken() throws Exception {
        namespace = admin.newNamespace();
        token = admin.token(namespace, 1);
        node = dir.resolve("node");
    }

    private String run(int exitCode, String... arguments) {
        List<String> all = new ArrayList<>(List.of(arguments));
        all.addAll(List.of("--credentials", node.toString()));
        if (all.stream().noneMatch(argument -> argument.startsWith("--timeout"))) {
            all.addAll(List.of("--timeout", "60s"));
        }
        StringWriter output = new StringWriter();
        PrintWriter out = new PrintWriter(output, true);
        assertThat(Main.run(out, out, all.toArray(String[]::new)))
                .as("%s", output)
                .isEqualTo(exitCode);
        assertThat(output.toString())
                .doesNotContain(token.secret().orElseThrow().value());
        return output.toString();
    }

    /** Runs an enrollment that must fail with one line, and must leave only the key. */
    private String refused(int exitCode, JoinToken used) throws Exception {
        String output = run(exitCode, "enroll", used.format());
        assertThat(EnrolledFiles.names(node)).containsExactly("key.pem");
        assertThat(output).hasLineCount(1);
        return output;
    }

    private JoinToken at(HostPort... addresses) {
        return new JoinToken(List.of(addresses), namespace, token.pin(), token.secret());
    }

    private String realCa() {
        return PemText.of(gateway.certs().serverIssuer().authority());
    }

    @Test
    void afterEnrolling_commandsNeedNoTarget_andRenewOnlyExpiredCredentials() throws Exception {
        assertThat(run(OK, "enroll", token.format())).startsWith("enrolled node/1 of namespace " + namespace);
        assertThat(Files.getPosixFilePermissions(node)).isEqualTo(PosixFilePermissions.fromString("rwx------"));
        Path first = EnrolledFiles.current(node);

        assertThat(run(OK, "enroll", token.format())).startsWith("already enrolled node/1");
        run(OK, "node", "list");
        assertThat(run(OK, "doctor"))
                .contains("ok    enrollment: enrolled as node/1", "next renewal is due in", "ok    renewal:")
                .doesNotContain("WARN");
        assertThat(EnrolledFiles.current(node)).isEqualTo(first);

        assertThat(run(OK, "enroll")).startsWith("renewed node/1");
        assertThat(EnrolledFiles.current(node)).isNotEqualTo(first);
        EnrolledFiles.expire(node);
        run(OK, "node", "list");
    }

    @Test
    void theToken_canComeFromStandardInput() {
        InputStream before = System.in;
        System.setIn(new ByteArrayInputStream((token.format() + "\n").getBytes(StandardCharsets.UTF_8)));
        try {
            assertThat(run(OK, "enroll", "-", "--json")).contains("\"identity\":\"node/1\"");
        } finally {
            System.setIn(before);
        }
    }

    @Test
    void theXdsCredentialsOfABootstrapFile_renewTheDirectory() throws Exception {
        run(OK, "enroll", token.format());
        JsonNode server =
                new ObjectMapper().readTree(run(OK, "xds", "bootstrap")).at("/xds_servers/0");
        assertThat(server.get("server_uri").asString()).isEqualTo(gateway.target());
        Path issued = EnrolledFiles.current(node);
        EnrolledFiles.expire(node);

        // Only gRPC's xDS client may call this method, and it reads its bootstrap file only once per JVM.
        Method load = GatewayXdsCredentials.class.getDeclaredMethod("newChannelCredentials", Map.class);
        load.setAccessible(true);
        load.invoke(
                new GatewayXdsCredentials(),
                new ObjectMapper().treeToValue(server.at("/channel_creds/0/config"), Map.class));

        assertThat(EnrolledFiles.current(node)).isNotEqualTo(issued);
    }

    @Test
    @Tag("e2e")
    void keep_waitsForTheGateway_andSurvivesAnOutage() throws Exception {
        int port = token.addresses().getFirst().port();
        try (Relay relay = new Relay(1);
                ChildProcess keep = gateway.commandLine(
                        node, "enroll", at(HostPort.parse(relay.target(), 1)).format(), "--keep", "--timeout=2s")) {
            awaitEvent(keep, "cannot enroll yet");
            relay.redirect(port);
            awaitEvent(keep, "enrolled node/1");

            relay.redirect(1);
            EnrolledFiles.setEnrollAddress(node, relay.target());
            EnrolledFiles.makeDue(node);
            awaitEvent(keep, "cannot renew, retrying in");
            Path issued = EnrolledFiles.current(node);
            relay.redirect(port);
            await().until(() -> !EnrolledFiles.current(node).equals(issued));
            assertThat(keep.terminate()).isZero();
        }
    }

    @Test
    @Tag("e2e")
    void keep_continuesWithTheEnrolledDirectory_afterARestartWithANewerToken() throws Exception {
        run(OK, "enroll", token.format());
        String newer = admin.token(namespace, 1).format();
        try (ChildProcess keep = gateway.commandLine(node, "enroll", newer, "--keep")) {
            awaitEvent(keep, "already enrolled node/1");
        }
    }

    @Test
    @Tag("e2e")
    void keep_exitsWithZeroAfterSigterm_whileItWaitsForTheGateway() throws Exception {
        String unreachable = at(new HostPort("localhost", 1)).format();
        try (ChildProcess keep = gateway.commandLine(node, "enroll", unreachable, "--keep", "--timeout=1s")) {
            awaitEvent(keep, "cannot enroll yet");
            assertThat(keep.terminate()).isZero();
        }
    }

    private static void awaitEvent(ChildProcess keep, String text) {
        await().untilAsserted(() -> assertThat(keep.lines()).anyMatch(line -> line.contains("Z " + text)));
    }

    @Test
    @Tag("long")
    void aWrongMasterKey_isReportedWithTheGatewaysMessage() throws Exception {
        try (ImpostorPort port = new ImpostorPort(gateway.certs().server(), realCa())) {
            port.respond(503, "{\"error\":\"wrong_master_key\",\"message\":\"restore the key\"}");
            // A short timeout limits the retries. On a slow machine, it can also elapse before the reply.
            await().untilAsserted(() -> assertThat(
                            run(REFUSED, "enroll", at(port.address()).format(), "--timeout=1s"))
                    .contains("(wrong_master_key): restore the key"));
        }
    }

    @Test
    void doctor_reportsAnUnreachableEnrollmentPort_andAForgottenKey() throws Exception {
        run(OK, "enroll", token.format());
        EnrolledFiles.setEnrollAddress(node, "localhost:1");
        assertThat(run(CHECK_FAILED, "doctor"))
                .contains("FAIL  renewal: cannot reach gateway localhost:1", "ok    TLS");

        EnrolledFiles.setEnrollAddress(node, gateway.enrollAddress());
        EnrolledFiles.expire(node);
        admin.forget(namespace, IdentityName.parse("node/1"));
        assertThat(run(CHECK_FAILED, "doctor")).contains("WARN  enrollment:", "FAIL  renewal:", "not_enrolled");
    }

    @Test
    void aDirectoryWithOtherCredentials_isNeverChanged() throws Exception {
        run(OK, "enroll", token.format());
        Path issued = EnrolledFiles.current(node);
        String other = admin.token(admin.newNamespace(), 1).format();
        assertThat(run(USAGE, "enroll", other)).contains("is enrolled as node/1", "choose an empty directory");
        assertThat(EnrolledFiles.current(node)).isEqualTo(issued);

        node = Files.createDirectory(dir.resolve("foreign"));
        Files.writeString(node.resolve("cert.pem"), "mine");
        assertThat(run(USAGE, "enroll", other)).contains("contains cert.pem", "unset ROLLCALL_JOIN_TOKEN");
        assertThat(EnrolledFiles.names(node)).containsExactly("cert.pem");
    }

    @Test
    void anUnwritableDirectory_doesNotUseUpTheToken() throws Exception {
        node = Files.createFile(dir.resolve("file")).resolve("node");
        assertThat(run(WRITE_FAILED, "enroll", token.format())).contains("cannot write to " + node);
        node = dir.resolve("node");
        run(OK, "enroll", token.format());
    }

    @Test
    void eachUnusableToken_hasItsOwnMessage_andTheEnrollmentCanBeRepeated() throws Exception {
        String text = token.format();
        assertThat(run(USAGE, "enroll")).contains("missing join token");
        assertThat(run(USAGE, "enroll", text.substring(0, text.length() - 1))).contains("incomplete or damaged");
        assertThat(run(USAGE, "enroll", text, "--kubernetes-token-file", "/dev/null"))
                .contains("cannot be combined");
        JoinToken forPods = new JoinToken(token.addresses(), namespace, token.pin(), Optional.empty());
        assertThat(run(USAGE, "enroll", forPods.format())).contains("requires a service account token");
        assertThat(node).doesNotExist();

        JoinToken twoUses = admin.token(
                namespace, new JoinTokenOptions(null, new NodeIdRange(1, 1), 2, Duration.ofHours(1), false, ""));
        run(OK, "enroll", text);
        node = dir.resolve("second");
        assertThat(refused(CREDENTIALS, token)).contains("join_token_used");
        assertThat(refused(REFUSED, twoUses)).contains("no_free_node_id");
        new JoinTokenFacade(admin.admin())
                .revoke(ADMIN, namespace, twoUses.secret().orElseThrow().id(), "test");
        assertThat(refused(CREDENTIALS, twoUses)).contains("join_token_revoked");
        assertThat(refused(CREDENTIALS, new JoinToken(token.addresses(), "nobody", token.pin(), token.secret())))
                .contains("join_token_unknown");
        JoinToken brief = admin.token(
                namespace, new JoinTokenOptions(null, NodeIdRange.DEFAULT, 1, Duration.ofSeconds(1), false, ""));
        assertThat(withGatewayClockAhead(Duration.ofSeconds(5), brief)).contains("join_token_expired");

        assertThat(run(OK, "enroll", admin.token(namespace, 1).format())).contains("node/2");
    }

    @ParameterizedTest
    @CsvSource({"600, (clock_skew)", "200, are not valid until", "-200, expire at"})
    @Tag("long")
    void clockSkew_isReported_alsoIfTheGatewayToleratesIt(int seconds, String message) throws Exception {
        token = admin.token(
                admin.newNamespace(
                        NamespaceSettings.NONE.with(NamespaceKey.CREDENTIAL_LIFETIME, Duration.ofSeconds(30))),
                1);
        gateway.clock().stepWallClock(Duration.ofSeconds(seconds));
        try {
            // A short timeout limits the retries. On a slow machine, it can also elapse before the reply.
            await().untilAsserted(() -> assertThat(run(CREDENTIALS, "enroll", token.format(), "--timeout=1s"))
                    .contains(message, "clock")
                    .hasLineCount(1));
            assertThat(EnrolledFiles.names(node)).containsExactly("key.pem");
        } finally {
            gateway.clock().stepWallClock(Duration.ofSeconds(-seconds));
        }
        run(OK, "enroll", token.format());
    }

    private String withGatewayClockAhead(Duration skew, JoinToken used) throws Exception {
        gateway.clock().stepWallClock(skew);
        try {
            return refused(CREDENTIALS, used);
        } finally {
            gateway.clock().stepWallClock(skew.negated());
        }
    }

    @Test
    void theNodePortAndTheConsolePort_areRecognizedAsTheWrongPort_andTheNextAddressIsTried() throws Exception {
        HostPort nodePort = new HostPort("localhost", gateway.port());
        HostPort console =
                new HostPort("localhost", URI.create(gateway.consoleUrl()).getPort());
        assertThat(refused(UNREACHABLE, at(nodePort))).contains("is not an enrollment port");
        assertThat(refused(UNREACHABLE, at(console))).contains("is not an enrollment port");
        run(
                OK,
                "enroll",
                at(console, new HostPort("localhost", 1), token.addresses().getFirst())
                        .format());
    }

    @Test
    @Tag("long")
    void aServerThatNeverResponds_timesOut() throws Exception {
        try (ServerSocket silent = new ServerSocket(0, 10, InetAddress.getLoopbackAddress())) {
            String text = at(new HostPort("localhost", silent.getLocalPort())).format();
            assertThat(run(UNREACHABLE, "enroll", text, "--timeout", "1s")).contains("no response in time");
        }
    }

    @Test
    void e3_aServerWithAnotherCa_neverReceivesTheSecret_evenIfItServesTheRealCa() throws Exception {
        CertificateAuthority otherCa =
                CertificateAuthority.selfSigned(CertificateSpec.authority("CN=other"), Clock.systemUTC());
        Credential impostor = otherCa.certificate(CertificateSpec.server("CN=gateway"));
        Credential otherName = gateway.certs()
                .serverIssuer()
                .certificate(CertificateSpec.server("CN=other").withoutNames().host("other.example.org"));
        String own = PemText.of(otherCa.authority());

        assertSecretIsWithheld(impostor, own, "does not match the pin");
        assertSecretIsWithheld(impostor, own + realCa(), "did not issue the certificate");
        assertSecretIsWithheld(impostor, realCa() + own, "did not issue the certificate");
        assertSecretIsWithheld(otherName, realCa(), "is not valid for the name localhost");
    }

    @Test
    void aTokenThatPinsARotatedCa_namesTheCommandThatPrintsTheNewOne(@TempDir Path mount) throws Exception {
        CertificateAuthority rotated =
                CertificateAuthority.selfSigned(CertificateSpec.authority("CN=rotated"), Clock.systemUTC());
        String podToken = Files.writeString(mount.resolve("token"), "a.b.c").toString();
        String newCa = PemText.of(rotated.authority());
        for (String served : List.of(newCa + realCa(), newCa)) {
            try (var port = new ImpostorPort(rotated.certificate(CertificateSpec.server("CN=gateway")), served)) {
                JoinToken old = at(port.address());
                JoinToken forPods = new JoinToken(old.addresses(), old.namespace(), old.pin(), Optional.empty());

                assertThat(run(CREDENTIALS, "enroll", old.format()))
                        .contains("new token from 'rollcall join-token create " + old.namespace() + "'");
                assertThat(run(CREDENTIALS, "enroll", forPods.format(), "--kubernetes-token-file", podToken))
                        .contains("new token from 'rollcall namespace show " + old.namespace() + "'");
            }
        }
    }

    private void assertSecretIsWithheld(Credential server, String ca, String message) throws Exception {
        try (ImpostorPort port = new ImpostorPort(server, ca)) {
            port.respond(403, "");
            String output = run(CREDENTIALS, "enroll", at(port.address()).format());
            assertThat(port.requests).containsExactly("GET /v1/ca HTTP/1.1");
            assertThat(output).contains(message);
        }
    }

    @Test
    void repliesAreBounded_validated_andSanitized() throws Exception {
        try (ImpostorPort port = new ImpostorPort(gateway.certs().server(), realCa())) {
            JoinToken used = at(port.address());
            port.respond(403, "{\"error\":\"new_code\",\"message\":\"a\\u001b[2J\\nb" + "c".repeat(5000) + "\"}");
            assertThat(refused(CREDENTIALS, used))
                    .contains("(new_code): a?[2J?b")
                    .hasSizeLessThan(600);
            port.respond(200, "{\"identity\":\"node/1\"}");
            assertThat(refused(REFUSED, used)).contains("invalid reply", "'certificate' is missing");
            port.respond(200, " ".repeat(300_000));
            assertThat(refused(UNREACHABLE, used)).contains("exceeds 256 KiB");
        }
    }
}
