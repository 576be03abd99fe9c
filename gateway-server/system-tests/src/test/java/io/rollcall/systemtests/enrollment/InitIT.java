package io.rollcall.systemtests.enrollment;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.common.collect.Maps;
import com.google.common.collect.ObjectArrays;
import io.rollcall.cli.Main;
import io.rollcall.devcerts.DevCerts;
import io.rollcall.issuer.CertificateAuthority;
import io.rollcall.issuer.CertificateSpec;
import io.rollcall.issuer.Credential;
import io.rollcall.protocol.JoinToken;
import io.rollcall.server.access.cert.GatewayCa;
import io.rollcall.server.admin.account.AdminToken;
import io.rollcall.server.app.command.CommandResult;
import io.rollcall.server.app.init.Installation;
import io.rollcall.server.app.init.Ports;
import io.rollcall.server.base.system.OwnerOnly;
import io.rollcall.systemtests.harness.AdminCli;
import io.rollcall.systemtests.harness.ConsoleHttp;
import io.rollcall.systemtests.harness.EnrollingGateway;
import io.rollcall.systemtests.harness.EnrollmentClient;
import io.rollcall.systemtests.harness.GatewayBuilder;
import io.rollcall.systemtests.harness.GatewayClock;
import io.rollcall.systemtests.harness.InProcessGateway;
import io.rollcall.systemtests.harness.MemberNode;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.zip.ZipInputStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.node.ObjectNode;

/** Runs gateways from the files that {@code rollcall-gateway init} writes. */
@Tag("e2e")
class InitIT {
    private static final Duration LIFETIME = Duration.ofDays(90);

    @TempDir
    private Path dir;

    private Path original;
    private JsonNode admin;

    @BeforeEach
    void init() throws IOException {
        original = dir.resolve("original");
        Clock earlier = Clock.offset(Clock.systemUTC(), LIFETIME.multipliedBy(-2));
        new Installation(original, List.of("localhost"), Ports.DEFAULT, "example.org", dir.resolve("data"))
                .write(earlier, new SecureRandom());
        admin = new ObjectMapper().readTree(original.resolve("admin.json").toFile());
    }

    /** Returns a gateway that has its own copy of the files, except for admin.json. */
    private GatewayBuilder copy(String name) throws IOException {
        Path copy = dir.resolve(name);
        Files.createDirectories(copy.resolve("gateway"));
        for (String file : List.of("gateway.yaml", "ca.pem", "ca-key.pem", "master.key")) {
            Files.copy(original.resolve(file), copy.resolve(file), StandardCopyOption.COPY_ATTRIBUTES);
        }
        Files.copy(original.resolve("ca.pem"), copy.resolve("gateway/ca.pem")); // for the test's HTTP clients
        // With port 0, the gateway must give nodes the ports that it opened.
        return GatewayBuilder.in(copy)
                .certs(DevCerts.in(copy))
                .options("--host=localhost", "--port=0", "--enroll-port=0");
    }

    /** Like {@link #copy}, but allows the test's etcd, which has no TLS. */
    private GatewayBuilder copyForEtcd(String name) throws IOException {
        GatewayBuilder builder = copy(name);
        Files.writeString(dir.resolve(name).resolve("gateway.yaml"), "dev: true\n", StandardOpenOption.APPEND);
        return builder;
    }

    private GatewayBuilder copyOnEtcd(String name) throws IOException {
        return copyForEtcd(name)
                .onEtcd()
                .options("--etcd-prefix=/" + dir.getFileName() + "/", "--cluster-lease-ttl=60s", "--peer-port=0");
    }

    @Test
    void checkConfig_worksBeforeTheFirstStart_andChecksTheKeys() throws IOException {
        List<String> check = new ArrayList<>(List.of("check-config"));
        check.addAll(copyForEtcd("a")
                .options("--store=etcd", "--etcd-endpoints=localhost:1", "--peer-port=0")
                .arguments());

        CommandResult valid = CommandResult.run(check.toArray());
        assertThat(valid.exit()).as(valid.out()).isZero();
        assertThat(valid.out()).doesNotContain("no namespace");
        assertThat(dir.resolve("a/data")).doesNotExist();

        Files.writeString(dir.resolve("a/master.key"), "c2hvcnQ=");
        Files.writeString(
                dir.resolve("a/ca-key.pem"),
                GatewayCa.generate(Clock.systemUTC()).keyPem());
        CommandResult invalid = CommandResult.run(check.toArray());
        assertThat(invalid.out()).contains("- master-key-file: ", "- tls-ca-key-file: ");
        assertThat(invalid.exit()).isEqualTo(1);
    }

    @Test
    void theAdministratorsToken_isListed_andStaysRevokedAfterARestart() throws Exception {
        GatewayBuilder builder = copy("a");
        try (InProcessGateway gateway = builder.start()) {
            revokeAdminToken(gateway);
        }
        try (InProcessGateway gateway = builder.start()) {
            assertThat(listTokens(gateway).statusCode()).isEqualTo(401);

            Path backup = dir.resolve("backup.zip");
            assertThat(CommandResult.run(
                                    "backup",
                                    "--config",
                                    dir.resolve("a/gateway.yaml"),
                                    "--data-dir",
                                    gateway.dataDir(),
                                    backup)
                            .exit())
                    .isZero();
            assertThat(unzipped(backup)).contains("IMPORTED_TOKEN").doesNotContain("PRIVATE KEY");
        }
    }

    @Test
    void resetAdminToken_replacesTheTokenOfARunningGateway() throws Exception {
        try (InProcessGateway gateway = copy("a").start()) {
            Path config = dir.resolve("a/gateway.yaml");
            rollcall(gateway, "namespace", "create", "shop");
            String joinToken = JoinToken.parse(
                            rollcall(gateway, "join-token", "create", "shop").strip())
                    .secret()
                    .orElseThrow()
                    .id();
            assertThat(listTokens(gateway).statusCode()).isEqualTo(200);

            CommandResult reset = CommandResult.run(
                    "reset-admin-token",
                    "--config",
                    config,
                    "--console-port",
                    URI.create(gateway.consoleUrl()).getPort());
            gateway.sendSighup();

            assertThat(reset.exit()).as(reset.err()).isZero();
            await().until(() -> listTokens(gateway).statusCode() == 401);
            AdminCli cli = new AdminCli(dir.resolve("a/admin.json"));
            cli.ok("namespace create alpha");
            assertThat(reset.out()).contains("that the previous token has created keep");
            String advised = reset.out().replaceFirst("(?s).*\n  rollcall (.*)\n", "$1");
            assertThat(cli.ok(advised + " --yes").out()).contains(joinToken);
        }
    }

    @Test
    @Timeout(60) // A gateway that accepts the store keeps running.
    void aDevelopmentGateway_refusesTheStore_andChangesNothing() throws Exception {
        copy("a").start().close();
        Path data = dir.resolve("a/data");
        byte[] store = Files.readAllBytes(data.resolve("registry.db"));
        String certificate = Files.readString(data.resolve("issued-server.pem"));

        assertThatADevelopmentGatewayIsRefused("--data-dir=" + data);

        assertThat(data.resolve("registry.db")).hasBinaryContent(store);
        assertThat(data.resolve("issued-server.pem")).hasContent(certificate);
    }

    @Test
    void aDevelopmentGateway_refusesTheStoreInEtcd() throws Exception {
        GatewayBuilder builder = copyOnEtcd("a");
        builder.start().close();

        assertThatADevelopmentGatewayIsRefused(builder.arguments().stream()
                .filter(option -> option.matches("--(store|etcd-.*)=.*"))
                .toArray(String[]::new));
    }

    private void assertThatADevelopmentGatewayIsRefused(String... options) {
        CommandResult result = CommandResult.run((Object[])
                ObjectArrays.concat(new String[] {"serve", "--dev=" + dir.resolve("dev")}, options, String.class));
        assertThat(result.err()).contains("belongs to a gateway without --dev");
        assertThat(result.exit()).isEqualTo(1);
    }

    @Test
    void aReload_cannotReplaceAllAddressesOfEnrolledNodesAtOnce() throws Exception {
        try (EnrollingGateway running = new EnrollingGateway(copy("a").start())) {
            InProcessGateway gateway = running.gateway();
            String namespace = running.newNamespace();
            EnrollmentClient node = new EnrollmentClient(namespace);
            node.enroll(gateway, running.token(namespace, 1));

            setPublicAddresses(gateway, "localhost:1");
            gateway.awaitLogged("add the new addresses first");
            assertThat(node.renew(gateway, "node/1").body().path("targets").toString())
                    .doesNotContain("\"localhost:1\"");

            setPublicAddresses(gateway, "localhost:1, localhost");
            gateway.awaitLogged("alarm cleared (was: the changed configuration file");
            assertThat(node.renew(gateway, "node/1").body().at("/targets/0").asString())
                    .isEqualTo("localhost:1");
        }
    }

    private void setPublicAddresses(InProcessGateway gateway, String addresses) throws Exception {
        Path config = dir.resolve("a/gateway.yaml");
        Files.writeString(
                config, Files.readString(config).replaceFirst("(?m)^(public-addresses:).*", "$1 " + addresses));
        gateway.sendSighup();
    }

    @Test
    void aCaThatANodeLacks_isRefused_untilTheNodeHasReceivedIt() throws Exception {
        try (EnrollingGateway running = new EnrollingGateway(copy("a").start())) {
            InProcessGateway gateway = running.gateway();
            String namespace = running.newNamespace();
            EnrollmentClient node = new EnrollmentClient(namespace);
            node.enroll(gateway, running.token(namespace, 1));
            X509Certificate before = ConsoleHttp.certificate(gateway);

            Credential next = replaceCa();
            gateway.sendSighup();

            gateway.awaitLogged("such as " + namespace + "/node/1, would be locked out");
            // The gateway refuses the certificate before it reloads the CAs that it sends to nodes.
            await("the gateway to distribute the new CA")
                    .until(() -> EnrollmentClient.request(gateway, "/v1/ca", HttpRequest.Builder::GET)
                            .body()
                            .contains(next.certificatePem()));
            assertThat(ConsoleHttp.certificate(gateway)).isEqualTo(before);
            rollcall(gateway, "namespace", "list");
            run("enroll", running.token(namespace, 1).format(), "--credentials=" + dir.resolve("late"));
            assertThat(node.renew(gateway, "node/1").field("gateway_ca"))
                    .isEqualTo(admin.path("ca").asString() + next.certificatePem());
            gateway.awaitLogged("alarm cleared (was: the new server certificate");
            Files.writeString(dir.resolve("a/gateway/ca.pem"), next.certificatePem());
            ConsoleHttp.certificate(gateway).verify(next.certificate().getPublicKey());
        }
    }

    @Test
    void aStartWithAPublicCertificateThatANodeCannotVerify_mustBeForced_butOnlyOnce() throws Exception {
        GatewayBuilder builder = copy("a");
        try (EnrollingGateway running = new EnrollingGateway(builder.start())) {
            String namespace = running.newNamespace();
            new EnrollmentClient(namespace).enroll(running.gateway(), running.token(namespace, 1));
        }
        CertificateAuthority publicCa = new CertificateAuthority(replaceCa(), Clock.systemUTC());
        Credential server = publicCa.certificate(CertificateSpec.server("CN=public"));
        Path file = Files.writeString(dir.resolve("a/public.pem"), server.certificatePem() + server.keyPem());
        builder.options("--tls-certificate=" + file, "--tls-key-file=" + file);
        Path config = dir.resolve("a/gateway.yaml");
        String yaml = Files.readString(config);

        String refusal = assertThatThrownBy(() -> builder.start().close())
                .hasMessageContainingAll("would be locked out", "console-certificate")
                .actual()
                .getMessage();

        Files.writeString(config, yaml + refusal.replaceFirst(".* force-tls-ca to", "force-tls-ca:"));
        builder.start().close();
        Files.writeString(config, yaml);
        try (InProcessGateway gateway = builder.start()) {
            Credential renamed = publicCa.certificate(
                    CertificateSpec.server("CN=other").withoutNames().host("other.example.org"));
            Files.writeString(file, renamed.certificatePem() + renamed.keyPem());
            gateway.awaitLogged("is not valid for localhost, to which enrolled nodes connect");
        }
        assertThatThrownBy(() -> builder.start().close()).hasMessageContaining("is not valid for localhost");
    }

    private Credential replaceCa() throws IOException {
        Credential next = GatewayCa.generate(Clock.systemUTC());
        Files.writeString(dir.resolve("a/ca.pem"), next.certificatePem());
        Files.writeString(dir.resolve("a/ca-key.pem"), next.keyPem());
        return next;
    }

    /** The gateways start 90 days in the past, so that the peer certificates of their first connections expire too. */
    @Test
    void gatewaysFromACopyOfTheFiles_formACluster_andRenewTheirCertificatesWhileNodesStayConnected() throws Exception {
        GatewayClock clock = new GatewayClock();
        clock.stepWallClock(LIFETIME.negated().plusMinutes(10));
        try (InProcessGateway owner = copyOnEtcd("a")
                        .clock(clock)
                        .options("--heartbeat-interval=200ms", "--suspect-after=5m")
                        .start();
                InProcessGateway standby = copyOnEtcd("b")
                        .clock(clock)
                        .options("--heartbeat-interval=200ms", "--suspect-after=5m")
                        .start()) {
            List<InProcessGateway> gateways = List.of(owner, standby);
            awaitRenewal(
                    gateways, () -> clock.stepWallClock(LIFETIME.dividedBy(2).plusMinutes(5)));
            clock.stepWallClock(LIFETIME.dividedBy(2).minusMinutes(15));
            rollcall(owner, "namespace", "create", "alpha");
            try (MemberNode direct = join(standby, owner);
                    MemberNode forwarded = join(owner, standby)) {
                X509Certificate before = ConsoleHttp.certificate(standby);

                awaitRenewal(gateways, () -> clock.stepWallClock(Duration.ofMinutes(20)));

                assertThat(ConsoleHttp.certificate(standby).getNotAfter()).isAfter(before.getNotAfter());
                Instant renewedAt = clock.instant();
                await("a heartbeat through each gateway")
                        .untilAsserted(() -> assertThat(direct.client().nodes().nodes())
                                .hasSize(2)
                                .allMatch(node -> node.lastSeen().isAfter(renewedAt)));
                assertThat(direct.failedHeartbeats()).isEmpty();
                assertThat(List.of(direct, forwarded))
                        .allSatisfy(node -> assertThat(node.registrations()).hasSize(1));
            }
        }
    }

    @Test
    void aRevokedAdministratorsToken_doesNotReturnWithANewGateway() throws Exception {
        try (InProcessGateway first = copyOnEtcd("a").start()) {
            revokeAdminToken(first);
            try (InProcessGateway second = copyOnEtcd("b").start()) {
                assertThat(listTokens(second).statusCode()).isEqualTo(401);
            }
        }
    }

    private static void awaitRenewal(List<InProcessGateway> gateways, Runnable cause) {
        Map<InProcessGateway, Long> before = Maps.toMap(gateways, InitIT::activations);
        cause.run();
        await("new certificates")
                .until(() -> gateways.stream().allMatch(gateway -> activations(gateway) > before.get(gateway)));
    }

    private static long activations(InProcessGateway gateway) {
        return gateway.log().stream()
                .filter(line -> line.contains("new connections now use the server certificate"))
                .count();
    }

    /** Enrolls a node at one gateway, and connects it to another. */
    private MemberNode join(InProcessGateway issuer, InProcessGateway target) throws IOException {
        await().untilAsserted(
                        () -> assertThat(rollcall(issuer, "namespace", "list")).contains("alpha"));
        String token = rollcall(issuer, "join-token", "create", "alpha").strip();
        Path credentials = dir.resolve("node-" + target.port());
        run("enroll", token, "--credentials", credentials.toString());
        return new MemberNode(List.of(target.target()), credentials);
    }

    private String rollcall(InProcessGateway gateway, String... arguments) throws IOException {
        Path file = dir.resolve("admin.json");
        OwnerOnly.createFile(file);
        Files.writeString(
                file,
                ((ObjectNode) admin.deepCopy()).put("url", gateway.consoleUrl()).toString());
        return run(ObjectArrays.concat(arguments, "--admin=" + file));
    }

    private static String run(String... arguments) {
        StringWriter out = new StringWriter();
        StringWriter err = new StringWriter();
        assertThat(Main.run(new PrintWriter(out, true), new PrintWriter(err, true), arguments))
                .as(err::toString)
                .isZero();
        return out.toString();
    }

    private HttpResponse<String> listTokens(InProcessGateway gateway) throws Exception {
        return new ConsoleHttp(gateway)
                .get(
                        "/api/v1/api-tokens",
                        HttpResponse.BodyHandlers.ofString(),
                        "Authorization",
                        "Bearer " + admin.path("token").asString());
    }

    private void revokeAdminToken(InProcessGateway gateway) throws Exception {
        String name = "admin-"
                + new AdminToken(admin.path("token").asString()).sha256().substring(0, 8);
        assertThat(listTokens(gateway).body()).contains(name);
        ConsoleHttp console = new ConsoleHttp(gateway);
        console.signIn("admin", gateway.consolePassword());
        console.submit("/api-tokens/" + name + "/revoke", Map.of());
        assertThat(listTokens(gateway).statusCode()).isEqualTo(401);
    }

    private static String unzipped(Path zip) throws IOException {
        StringBuilder content = new StringBuilder();
        try (ZipInputStream entries = new ZipInputStream(Files.newInputStream(zip))) {
            while (entries.getNextEntry() != null) {
                content.append(new String(entries.readAllBytes(), StandardCharsets.ISO_8859_1));
            }
        }
        return content.toString();
    }
}
