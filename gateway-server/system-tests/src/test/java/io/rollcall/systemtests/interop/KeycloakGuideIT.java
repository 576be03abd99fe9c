package io.rollcall.systemtests.interop;

import static io.rollcall.systemtests.harness.ExternalMaven.find;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rollcall.client.GatewayClient;
import io.rollcall.client.Node;
import io.rollcall.client.NodeCredentials;
import io.rollcall.server.testing.Checkout;
import io.rollcall.systemtests.distribution.Distribution;
import io.rollcall.systemtests.harness.ChildProcess;
import io.rollcall.systemtests.harness.InProcessGateway;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs two Keycloak servers with the recipe in docs/integrations/jvm.md and the released jars. */
@Tag("long")
class KeycloakGuideIT {
    private static final Pattern CONFIGURATION = Pattern.compile("(?s)`(conf/\\S+)`:\\s+```xml\n(.*?)```");
    private static final Pattern COMMAND = Pattern.compile("(?m)^bin/kc.sh (.*)$");
    private static final Duration START_TIMEOUT = Duration.ofMinutes(10);

    private final List<ChildProcess> servers = new ArrayList<>();

    @TempDir
    private Path dir;

    @AfterEach
    void stop() {
        for (ChildProcess server : servers) {
            ProcessHandle.of(server.pid())
                    .ifPresent(script -> script.descendants().forEach(ProcessHandle::destroyForcibly));
            server.close();
        }
    }

    @Test
    void twoServers_formOneCluster_andEachExitsWhenItIsFenced() throws Exception {
        String guide = Files.readString(Checkout.path("docs/integrations/jvm.md"));
        install(guide);
        try (InProcessGateway gateway = InProcessGateway.start(
                        dir.resolve("gateway"), "--bootstrap-policy=when-empty", "--heartbeat-interval=5s");
                GatewayClient operator = GatewayClient.builder()
                        .target(gateway.target())
                        .credentials(NodeCredentials.fromDirectory(
                                gateway.certs().namespace("alpha").operatorDirectory()))
                        .build()) {
            ChildProcess first = start(guide, gateway, 1);
            Node listed = operator.nodes().nodes().getFirst();
            new Socket(listed.host(), listed.port()).close(); // A waiting node probes a member in this way.
            ChildProcess second = start(guide, gateway, 2);
            assertThat(first.lines()).noneMatch(line -> line.contains("failed accepting connection"));
            assertThat(second.lines()).anyMatch(line -> line.matches(".*new cluster view.* \\(2\\) .*"));
            assertThat(operator.nodes().nodes()).extracting(Node::id).containsExactly(1, 2);

            operator.evict(2);
            assertThat(second.exitCode()).isEqualTo(1);
            second.awaitText("has been evicted");
            assertThat(first.isAlive()).isTrue();

            operator.resetBootstrap(
                    "end the epoch", true, operator.stats().revision().epoch());
            assertThat(first.exitCode()).isEqualTo(1);
            first.awaitText("epoch has ended");
        }
    }

    private void install(String guide) throws Exception {
        Path home = dir.resolve("keycloak");
        try (Stream<Path> versions = Files.list(Checkout.path("gateway-server/system-tests/target/keycloak"));
                ChildProcess copy = ChildProcess.command(
                        List.of("cp", "-R", versions.findFirst().orElseThrow().toString(), home.toString()),
                        Map.of())) {
            assertThat(copy.exitCode()).isZero();
        }
        for (String name : List.of("rollcall-jgroups", "rollcall-client-shaded")) {
            Path jar = Distribution.released("maven/io/rollcall/%1$s/VERSION/%1$s-VERSION.jar".formatted(name));
            Files.copy(jar, home.resolve("providers").resolve(jar.getFileName()));
        }
        Matcher configuration = find(CONFIGURATION, guide);
        Files.writeString(home.resolve(configuration.group(1)), configuration.group(2));
    }

    /** The servers share an H2 database, which the first of them serves. */
    private ChildProcess start(String guide, InProcessGateway gateway, int id) throws IOException {
        List<String> command = new ArrayList<>(
                List.of("bash", dir.resolve("keycloak/bin/kc.sh").toString()));
        command.addAll(List.of(find(COMMAND, guide).group(1).split(" ")));
        command.addAll(List.of(
                "--db=dev-file",
                "--db-url=jdbc:h2:file:" + dir.resolve("db") + ";AUTO_SERVER=TRUE;NON_KEYWORDS=VALUE",
                "--hostname-strict=false",
                "--http-enabled=true",
                "--http-host=127.0.0.1",
                "--http-port=0",
                "--cache-embedded-network-bind-address=127.0.0.1"));
        ChildProcess server = ChildProcess.command(
                command,
                Map.of(
                        "JAVA_HOME", System.getProperty("java.home"),
                        "JAVA_OPTS_APPEND", "-XX:TieredStopAtLevel=1 -Dh2.bindAddress=127.0.0.1",
                        "ROLLCALL_CREDENTIALS",
                                gateway.certs()
                                        .namespace("alpha")
                                        .nodeDirectory(id)
                                        .toString(),
                        "ROLLCALL_TARGETS", gateway.target()));
        servers.add(server);
        await().atMost(START_TIMEOUT)
                .failFast("Keycloak has exited", () -> !server.isAlive())
                .until(() -> server.lines().stream().anyMatch(line -> line.contains("Listening on")));
        return server;
    }
}
