package io.rollcall.systemtests.enrollment;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.pem.Pem;
import io.rollcall.server.access.https.BoundedHttpClient;
import io.rollcall.server.testing.Tool;
import io.rollcall.systemtests.harness.AdminCli;
import io.rollcall.systemtests.harness.ChildProcess;
import io.rollcall.systemtests.harness.EnrollingGateway;
import io.rollcall.systemtests.harness.GatewayExtension;
import io.rollcall.systemtests.harness.InProcessGateway;
import io.rollcall.testing.TestPorts;
import io.rollcall.tls.ServerTrust;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Gives the name {@code localhost} a first address that does not work. Each caller runs in its own process, because a
 * JVM reads the name of its hosts file only once.
 */
@Tag("long")
class EveryAddressIT {
    @RegisterExtension
    static final GatewayExtension EXTENSION =
            new GatewayExtension(builder -> builder.enrollment().options(AdminCli.TOKEN_OPTION, "--host=127.0.0.1"));

    private final InProcessGateway gateway = EXTENSION.gateway();
    private final List<AutoCloseable> resources = new ArrayList<>();
    private final SoftAssertions softly = new SoftAssertions();

    @TempDir
    private Path dir;

    enum FirstAddress {
        REFUSES("127.0.0.2"),
        IS_SILENT("127.0.0.3"),
        /** TCP has no route to a multicast address, so the kernel sends nothing. */
        HAS_NO_ROUTE("224.0.0.1");

        private final String ip;

        FirstAddress(String ip) {
            this.ip = ip;
        }
    }

    @AfterEach
    void release() throws Exception {
        for (AutoCloseable resource : resources) {
            resource.close();
        }
    }

    @ParameterizedTest
    @CsvSource({
        "REFUSES, false", "IS_SILENT, false", "HAS_NO_ROUTE, false",
        "REFUSES, true", "IS_SILENT, true", "HAS_NO_ROUTE, true"
    })
    void eachCaller_reachesTheSecondAddress(FirstAddress first, boolean usesProxy) throws Exception {
        EnrollingGateway admin = new EnrollingGateway(gateway);
        String token = admin.token(admin.newNamespace(), 1).format();
        URI enrollment = URI.create("https://" + gateway.enrollAddress());
        List<Integer> ports = usesProxy
                ? List.of(startProxy())
                : List.of(
                        gateway.port(),
                        enrollment.getPort(),
                        URI.create(gateway.consoleUrl()).getPort());
        if (first == FirstAddress.IS_SILENT) {
            for (int port : ports) {
                dropConnections(InetAddress.getByName(first.ip), port);
            }
        }
        Path hosts = Files.writeString(dir.resolve("hosts"), first.ip + " localhost\n127.0.0.1 localhost\n");
        List<String> options = List.of("-Djdk.net.hosts.file=" + hosts);
        Map<String, String> environment = new HashMap<>(Map.of("no_proxy", ""));
        if (usesProxy) {
            environment.put("https_proxy", "http://ana:open-sesame@localhost:" + ports.getFirst());
        }

        String node = "--credentials=" + dir.resolve("node");
        for (List<String> command : List.of(
                List.of("enroll", token, node),
                List.of("status", "--admin=" + AdminCli.at(gateway).adminFile()),
                List.of("doctor", node))) {
            List<String> arguments = new ArrayList<>(command);
            arguments.add("--timeout=30s");
            succeeds(
                    command.getFirst(),
                    ChildProcess.rollcall(List.of(), options, environment, arguments.toArray(String[]::new)));
        }
        List<String> download = List.of(
                "https://localhost:" + enrollment.getPort() + "/v1/ca",
                gateway.certs().dir().resolve("gateway/ca.pem").toString());
        succeeds(
                "the gateway's own request",
                ChildProcess.java(
                        List.of(),
                        options,
                        System.getProperty("java.class.path"),
                        Download.class.getName(),
                        download,
                        environment));
        softly.assertAll();
    }

    private void succeeds(String caller, ChildProcess process) throws InterruptedException {
        try (process) {
            softly.assertThat(process.exitCode())
                    .as("%s: %s", caller, process.lines())
                    .isZero();
        }
    }

    private int startProxy() throws IOException {
        int port = TestPorts.reserve();
        Path file = Files.writeString(
                dir.resolve("proxy.conf"), "Listen 127.0.0.1\nPort %d\nBasicAuth ana open-sesame\n".formatted(port));
        ChildProcess proxy =
                ChildProcess.command(List.of(Tool.TINYPROXY.path(), "-d", "-c", file.toString()), Map.of());
        resources.add(proxy);
        proxy.awaitText("Accepting connections");
        return port;
    }

    /** Fills the backlog of a listening socket, after which the kernel ignores further attempts to connect. */
    private void dropConnections(InetAddress address, int port) throws IOException {
        ServerSocket server = new ServerSocket(port, 1, address);
        resources.add(server);
        for (int queued = 0; ; queued++) {
            assertThat(queued).isLessThan(10);
            Socket socket = new Socket();
            resources.add(socket);
            try {
                socket.connect(server.getLocalSocketAddress(), 200);
            } catch (SocketTimeoutException full) {
                return;
            }
        }
    }

    /** Downloads a URL as the gateway downloads keys. The arguments are the URL and the file with the server's CA. */
    static final class Download {
        private Download() {}

        public static void main(String[] arguments) throws Exception {
            ServerTrust trust = ServerTrust.in("ca", Pem.certificates(Files.readAllBytes(Path.of(arguments[1]))));
            // This timeout is shorter than Jetty's own for one address, as the gateway's is.
            new BoundedHttpClient(trust, "ca", Duration.ofSeconds(14))
                    .get(URI.create(arguments[0]).toURL(), Map.of());
        }
    }
}
