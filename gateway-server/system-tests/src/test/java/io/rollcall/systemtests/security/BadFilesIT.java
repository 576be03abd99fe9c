package io.rollcall.systemtests.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rollcall.devcerts.DevCerts;
import io.rollcall.devcerts.DevCredentials;
import io.rollcall.devcerts.DevNamespace;
import io.rollcall.devcerts.NodeRange;
import io.rollcall.devcerts.testing.TestCrls;
import io.rollcall.server.testing.BadFile;
import io.rollcall.systemtests.harness.ConsoleHttp;
import io.rollcall.systemtests.harness.GatewayBuilder;
import io.rollcall.systemtests.harness.InProcessGateway;
import io.rollcall.systemtests.harness.LongLivedClient;
import io.rollcall.systemtests.harness.MemberChannel;
import io.rollcall.systemtests.harness.StatsCalls;
import io.rollcall.systemtests.harness.TargetsClient;
import io.rollcall.v1.GatewayServiceGrpc;
import io.rollcall.v1.GetNodesRequest;
import io.rollcall.v1.HeartbeatRequest;
import io.rollcall.v1.NodeInfo;
import io.rollcall.v1.RegisterNodeRequest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests starting the gateway with invalid trust files (CA bundles, CRLs and JWKS files). There is one namespace for
 * each kind of invalid file, and a namespace "beta" whose files are valid. The gateway must start, and must serve
 * "beta" throughout the test. As soon as another namespace's files are fixed, the gateway must serve that namespace
 * too, and must keep serving it if the files are invalid again at the next start.
 */
@Timeout(120)
@Tag("e2e")
class BadFilesIT {
    private static final String BETA = "beta";
    /**
     * A namespace whose trust bundle contains both an expired CA and a valid CA. The gateway serves this namespace, but
     * raises an alarm.
     */
    private static final String MIXED_BUNDLE = "mixed-bundle";

    /**
     * A namespace for which the test creates node credentials, but which is missing from the gateway's configuration.
     */
    private static final String UNKNOWN = "unknown";

    @TempDir
    private Path dir;

    private final Map<Path, byte[]> validFiles = new LinkedHashMap<>();
    private final List<NodeRange> ranges = new ArrayList<>();
    private DevCerts certs;
    private Path configDir;
    private Path yaml;

    private void copyFiles(List<String> names) throws IOException {
        certs = DevCerts.in(dir.resolve("certs"));
        names.forEach(name -> ranges.add(NodeRange.of(name, 1, name.equals(BETA) ? 2 : 1)));
        ranges.add(NodeRange.of(UNKNOWN, 1, 1));
        certs.issue(ranges);
        configDir = Files.createDirectory(dir.resolve("own"));
        String issued = Files.readString(certs.configuration());
        StringBuilder text = new StringBuilder(
                        issued.substring(0, issued.indexOf("namespaces:\n")).replace("gateway/", "../certs/gateway/"))
                .append("namespaces:\n");
        for (String name : names) {
            DevNamespace namespace = certs.namespace(name);
            Path directory = Files.createDirectory(configDir.resolve(name));
            for (String file : List.of("ca.pem", "jwks.json")) {
                Files.copy(certs.dir().resolve(name).resolve(file), directory.resolve(file));
            }
            Files.writeString(directory.resolve("crl.pem"), TestCrls.of(namespace.issuer()));
            for (String file : List.of("ca.pem", "jwks.json", "crl.pem")) {
                validFiles.put(directory.resolve(file), Files.readAllBytes(directory.resolve(file)));
            }
            text.append("""
                      %1$s:
                        trust-bundle: %1$s/ca.pem
                        crl: %1$s/crl.pem
                        jwks: %1$s/jwks.json
                        issuer: %2$s
                    """.formatted(name, namespace.name().issuer()));
        }
        yaml = Files.writeString(configDir.resolve("gateway.yaml"), text);
    }

    private InProcessGateway start(String... options) throws IOException {
        return GatewayBuilder.in(dir)
                .certs(certs)
                .options("--config", yaml.toString(), "--node-timeout", "1h")
                .options(options)
                .start();
    }

    private void corrupt(BadFile bad) throws IOException {
        Path directory = configDir.resolve(bad.namespace());
        bad.applyTo(directory.resolve("ca.pem"), directory.resolve("crl.pem"), directory.resolve("jwks.json"));
    }

    private void restoreValidFiles() throws IOException {
        for (Map.Entry<Path, byte[]> file : validFiles.entrySet()) {
            if (Files.isDirectory(file.getKey())) {
                Files.delete(file.getKey());
            }
            Path temporary = file.getKey().resolveSibling("new");
            Files.write(temporary, file.getValue());
            Files.move(temporary, file.getKey(), StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
        }
    }

    private MemberChannel channel(InProcessGateway gateway, String namespace) throws IOException {
        DevCredentials credentials = certs.namespace(namespace).node(1);
        return new MemberChannel(gateway, credentials.credential(), credentials.token());
    }

    private String register(InProcessGateway gateway, String namespace) throws Exception {
        try (MemberChannel channel = channel(gateway, namespace)) {
            return GatewayServiceGrpc.newBlockingStub(channel.channel())
                    .registerNode(RegisterNodeRequest.newBuilder()
                            .setNodeId(1)
                            .setIpAddress("10.0.0.1")
                            .setPort(5000)
                            .build())
                    .getStatus();
        }
    }

    private String refusal(InProcessGateway gateway, String namespace) throws Exception {
        try (MemberChannel channel = channel(gateway, namespace)) {
            return StatsCalls.refusal(channel.channel());
        }
    }

    private static String alarm(String type, String namespace) {
        return "rollcall_alarm{namespace=\"" + namespace + "\",type=\"" + type + "\"} 1.0";
    }

    @Test
    void anInvalidFileAtStartup_disablesOnlyANewNamespace_andAStoredOneKeepsItsTrust() throws Exception {
        List<String> names = new ArrayList<>(List.of(BETA, MIXED_BUNDLE));
        for (BadFile bad : BadFile.refusedAtStartup()) {
            names.add(bad.namespace());
        }
        copyFiles(names);

        for (BadFile bad : BadFile.refusedAtStartup()) {
            corrupt(bad);
        }
        Path bundle = configDir.resolve(MIXED_BUNDLE).resolve("ca.pem");
        Files.writeString(bundle, BadFile.expiredCaPem() + Files.readString(bundle));

        try (InProcessGateway gateway = start();
                LongLivedClient beta =
                        new LongLivedClient(gateway, certs.namespace(BETA).node(2), 2)) {
            ConsoleHttp console = new ConsoleHttp(gateway);
            assertThat(console.signIn("admin", gateway.consolePassword())).isEqualTo(303);
            String page = console.page("/");
            String metrics = ConsoleHttp.scrape(gateway);
            for (BadFile bad : BadFile.refusedAtStartup()) {
                assertRefused(gateway, bad, metrics, page);
            }
            assertThat(register(gateway, MIXED_BUNDLE)).isEqualTo("registered");
            assertThat(metrics)
                    .contains(alarm("ca_expired", MIXED_BUNDLE))
                    .doesNotContain(alarm("trust_policy", MIXED_BUNDLE), alarm("no_namespace_served", "gateway"));
            beta.assertStillConnected();

            restoreValidFiles();

            for (BadFile bad : BadFile.refusedAtStartup()) {
                await(bad.name()).until(() -> refusal(gateway, bad.namespace()).isEmpty());
                assertThat(register(gateway, bad.namespace())).isEqualTo("registered");
            }
            await().untilAsserted(() ->
                    assertThat(ConsoleHttp.scrape(gateway)).doesNotContainPattern(ConsoleHttp.ACTIVE_ALARM));
            beta.assertStillConnected();
        }

        for (BadFile bad : BadFile.refusedAtStartup()) {
            corrupt(bad);
        }
        try (InProcessGateway gateway = start()) {
            String metrics = ConsoleHttp.scrape(gateway);
            for (BadFile bad : BadFile.refusedAtStartup()) {
                assertThat(metrics).contains(alarm("trust_policy", bad.namespace()));
                assertServedWithItsNode(gateway, bad.namespace());
            }
        }
    }

    private void assertRefused(InProcessGateway gateway, BadFile bad, String metrics, String page) throws Exception {
        assertThat(refusal(gateway, bad.namespace()))
                .as("the same error as for an unknown namespace")
                .isEqualTo(refusal(gateway, UNKNOWN))
                .startsWith("UNAVAILABLE");
        assertThat(metrics).contains(alarm("trust_policy", bad.namespace()));
        assertThat(gateway.log())
                .anySatisfy(line -> assertThat(line).contains(" WARN ", bad.namespace() + ": ", bad.alarmText()));
        assertThat(page).contains(bad.namespace() + ": ");
    }

    /**
     * Asserts that the node that registered in this namespace before the gateway restart is still listed and can send a
     * heartbeat.
     */
    private void assertServedWithItsNode(InProcessGateway gateway, String namespace) throws Exception {
        try (MemberChannel channel = channel(gateway, namespace)) {
            var stub = GatewayServiceGrpc.newBlockingStub(channel.channel());
            assertThat(stub.getNodes(GetNodesRequest.getDefaultInstance()).getNodesList())
                    .extracting(NodeInfo::getNodeId)
                    .containsExactly(1);
            stub.heartbeat(HeartbeatRequest.newBuilder().setNodeId(1).build());
        }
    }

    /**
     * Verifies that Prometheus service discovery (http_sd) keeps returning 503 for one {@code node-timeout} period
     * after the trust files are fixed. This delay gives the nodes time to register. Without the delay, Prometheus would
     * receive an empty list and drop its targets. The period must start when the files are fixed, not when the gateway
     * starts.
     */
    @Test
    void withNoNamespaceToServe_theGatewayRaisesAnAlarm_andListsTargetsOnlyAfterNodesCouldRegister() throws Exception {
        Duration nodeTimeout = Duration.ofSeconds(6);
        copyFiles(List.of(BETA));
        Files.delete(configDir.resolve(BETA).resolve("ca.pem"));
        try (InProcessGateway gateway = start(
                "--store", "memory", "--heartbeat-interval", "1s", "--node-timeout", nodeTimeout.toSeconds() + "s")) {
            assertThat(ConsoleHttp.scrape(gateway))
                    .contains(alarm("no_namespace_served", "gateway"), alarm("trust_policy", BETA));
            gateway.clock().freeze();
            gateway.elapse(nodeTimeout.multipliedBy(2));

            restoreValidFiles();
            gateway.sendSighup();
            await().untilAsserted(() ->
                    assertThat(ConsoleHttp.scrape(gateway)).doesNotContainPattern(ConsoleHttp.ACTIVE_ALARM));
            assertThat(register(gateway, BETA)).isEqualTo("registered");
            TargetsClient prometheus = new TargetsClient(gateway, BETA, TargetsClient.viewerToken(gateway, BETA));
            gateway.elapse(nodeTimeout.minusSeconds(1));
            assertThat(prometheus.get().statusCode()).isEqualTo(503);
            gateway.elapse(Duration.ofSeconds(2));
            assertThat(prometheus.get().statusCode()).isEqualTo(200);
        }
    }
}
