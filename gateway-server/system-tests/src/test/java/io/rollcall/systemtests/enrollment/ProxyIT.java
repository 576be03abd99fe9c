package io.rollcall.systemtests.enrollment;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.client.internal.enrollment.Enrollment;
import io.rollcall.server.testing.Tool;
import io.rollcall.systemtests.harness.ChildProcess;
import io.rollcall.systemtests.harness.ConsoleHttp;
import io.rollcall.systemtests.harness.EnrollingGateway;
import io.rollcall.systemtests.harness.GatewayBuilder;
import io.rollcall.systemtests.harness.GatewayExtension;
import io.rollcall.systemtests.harness.InProcessGateway;
import io.rollcall.testing.TestPorts;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.ObjectMapper;

/** Runs the command line behind tinyproxy. Only the proxy resolves the gateway's name to the right address. */
@Tag("long")
class ProxyIT {
    @RegisterExtension
    static final GatewayExtension EXTENSION = new GatewayExtension(GatewayBuilder::enrollment);

    private final InProcessGateway gateway = EXTENSION.gateway();
    private final EnrollingGateway admin = new EnrollingGateway(gateway);

    @TempDir
    private Path dir;

    private final Map<String, String> environment = new HashMap<>();
    private final List<String> jvmOptions = new ArrayList<>();
    private ChildProcess proxy;
    private int port;
    private Path node;
    private String token;

    @BeforeEach
    void prepare() throws Exception {
        node = dir.resolve("node");
        token = admin.token(admin.newNamespace(), 1).format();
        environment.put("ROLLCALL_CREDENTIALS", node.toString());
        environment.put("no_proxy", "");
        jvmOptions.add("-Djdk.net.hosts.file=" + Files.writeString(dir.resolve("hosts"), "127.0.0.9 localhost\n"));
    }

    private void startProxy(String setting) throws IOException {
        port = TestPorts.reserve();
        Path file = Files.writeString(
                dir.resolve("proxy.conf"), "Listen 127.0.0.1\nPort %d\n%s\n".formatted(port, setting));
        proxy = ChildProcess.command(List.of(Tool.TINYPROXY.path(), "-d", "-c", file.toString()), Map.of());
        proxy.awaitText("Accepting connections");
    }

    @AfterEach
    void stopProxy() {
        if (proxy != null) {
            proxy.close();
        }
    }

    /** Selects the proxy as an application of the library does. */
    private void useSystemProperties() {
        jvmOptions.addAll(List.of("-Dhttps.proxyHost=127.0.0.1", "-Dhttps.proxyPort=" + port, "-Dhttp.nonProxyHosts="));
    }

    private String run(int exitCode, String... arguments) throws InterruptedException {
        try (ChildProcess command = ChildProcess.rollcall(List.of(), jvmOptions, environment, arguments)) {
            assertThat(command.exitCode()).as("%s", command.lines()).isEqualTo(exitCode);
            return String.join("\n", command.lines());
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aNode_enrollsRenewsAndRegisters_andPassesDoctor(boolean usesVariable) throws Exception {
        if (usesVariable) {
            startProxy("BasicAuth ana open-sesame");
            environment.put("https_proxy", "http://ana:open%2Dsesame@127.0.0.1:" + port);
        } else {
            startProxy("");
            useSystemProperties();
        }
        run(0, "enroll", token, "--timeout=30s");
        Path issued = EnrolledFiles.current(node);
        EnrolledFiles.expire(node);
        try (ChildProcess register =
                ChildProcess.rollcall(List.of(), jvmOptions, environment, "register", "--address=:5000")) {
            register.awaitLine("staying registered");
        }

        assertThat(EnrolledFiles.current(node)).isNotEqualTo(issued);
        assertThat(run(0, "doctor", "--timeout=60s"))
                .contains("proxy 127.0.0.1:" + port)
                .doesNotContain("sesame");
    }

    @Test
    void aWrongCa_isReportedAsSuch_onEitherSide() throws Exception {
        startProxy("");
        useSystemProperties();
        Enrollment.in(node, Duration.ofMinutes(1)).enroll(token);
        run(0, "node", "list", "--timeout=60s");

        assertThat(run(4, "node", "list", "--timeout=60s", "--cacert=" + node.resolve("bundle.pem")))
                .contains("does not contain that CA");

        EnrolledFiles.reissueWithUnknownCa(node, Instant.now().plusSeconds(3600));
        Path notRenewed = Files.copy(node.resolve("cert.pem"), dir.resolve("cert.pem"));
        assertThat(run(4, "node", "list", "--timeout=60s", "--cert=" + notRenewed, "--target=" + gateway.target()))
                .contains("(unknown ca)");

        Files.writeString(node.resolve("ca.pem"), Files.readString(node.resolve("bundle.pem")));
        assertThat(run(4, "enroll", "--timeout=60s")).contains("did not issue the certificate");
    }

    @Test
    void aHostNameWithAnUnderscore_isSentToTheProxy() throws Exception {
        startProxy("ConnectPort 443");
        useSystemProperties();
        Enrollment.in(node, Duration.ofMinutes(1)).enroll(token);

        assertThat(run(3, "node", "list", "--timeout=60s", "--target=gateway_1.invalid"))
                .contains("403");
        proxy.awaitText("CONNECT gateway_1.invalid:8090");
        assertThat(run(6, "doctor", "--timeout=60s", "--target=gateway_1.invalid"))
                .contains("ok    DNS", "FAIL  TLS");
    }

    @Test
    void adminCommands_useTheProxy_andEachKindOfConnectionReportsItsRefusal() throws Exception {
        startProxy("BasicAuth ana open-sesame");
        Enrollment.in(node, Duration.ofMinutes(1)).enroll(token);
        ConsoleHttp console = new ConsoleHttp(gateway);
        console.signIn("admin", gateway.consolePassword());
        Path file = Files.createTempFile(dir, "admin", ".json");
        String ca = Files.readString(node.resolve("ca.pem"));
        String url = "https://localhost:" + URI.create(gateway.consoleUrl()).getPort();
        new ObjectMapper()
                .writeValue(file.toFile(), Map.of("url", url, "ca", ca, "token", console.addToken("proxy", "viewer")));
        environment.put("ROLLCALL_ADMIN", file.toString());
        environment.put("https_proxy", "http://ana:open-sesame@127.0.0.1:" + port);
        assertThat(run(0, "namespace", "list")).contains("managed-");

        environment.put("https_proxy", "http://127.0.0.1:" + port);
        for (String line : List.of("namespace create shop", "node list --timeout=60s", "enroll --timeout=5s")) {
            assertThat(run(3, line.split(" "))).contains("proxy 127.0.0.1:" + port, " 407");
        }
        environment.put("https_proxy", "http://ana:wrong@127.0.0.1:" + port);
        assertThat(run(3, "namespace", "create", "shop"))
                .contains("proxy 127.0.0.1:" + port)
                .doesNotContain("may have been applied");
        environment.put("https_proxy", "http://proxy.invalid:3128");
        assertThat(run(3, "namespace", "list")).contains("proxy.invalid", "no_proxy");
    }
}
