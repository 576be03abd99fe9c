package io.rollcall.systemtests.interop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.rollcall.systemtests.harness.AuditLines;
import io.rollcall.systemtests.harness.ConsoleHttp;
import io.rollcall.systemtests.harness.HaProxy;
import io.rollcall.systemtests.harness.InProcessGateway;
import io.rollcall.systemtests.harness.MemberChannel;
import io.rollcall.systemtests.harness.NodeCalls;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests nodes that connect to the gateway through a real HAProxy, configured as in docs/reference/proxies.md.
 * {@code scripts/test} downloads Debian's HAProxy package.
 */
@Tag("e2e")
class BalancerIT {

    /**
     * The source address that HAProxy uses to connect to the gateway. This address differs from the nodes' address,
     * 127.0.0.1.
     */
    private static final String BALANCER = "127.0.0.2";

    /** A PROXY protocol v2 header with the LOCAL command, which a load balancer sends before a health check. */
    private static final String LOCAL_HEADER = "0d0a0d0a000d0a515549540a20000000";

    @TempDir
    private static Path dir;

    private static InProcessGateway gateway;

    @BeforeAll
    static void start() throws IOException {
        gateway = InProcessGateway.start(
                dir, "--proxy-protocol-from", "10.0.0.0/8, " + BALANCER, "--proxy-protocol-ports=node,console");
    }

    @AfterAll
    static void stop() {
        gateway.close();
    }

    @Test
    void aNodeBehindHaProxy_isServed_andTheAuditLogNamesItsOwnAddress() throws Exception {
        try (HaProxy haproxy = new HaProxy(dir, List.of(gateway), BALANCER);
                MemberChannel node = NodeCalls.nodeVia(haproxy.target(), gateway, 1);
                MemberChannel direct = NodeCalls.node(gateway, 2)) {
            await().ignoreExceptions().until(() -> NodeCalls.listed(node).isEmpty());
            assertThat(NodeCalls.register(node, 1, 11).getStatus()).isEqualTo("registered");
            assertThat(NodeCalls.listed(direct))
                    .as("a direct connection without a PROXY header")
                    .containsExactly(1);
            assertThat(new AuditLines(gateway.dataDir())
                            .await(
                                    "connection",
                                    line -> line.path("caller").asString().endsWith("/node/1"))
                            .path("from")
                            .asString())
                    .startsWith("127.0.0.1:");
        }
    }

    @Test
    void theConsoleBehindHaProxy_passesChecksThatHaveAHeader_andAuditsTheUsersOwnAddress() throws Exception {
        String options = "send-proxy-v2 check check-ssl check-send-proxy verify none inter 1m";
        try (HaProxy haproxy = new HaProxy(dir, gateway.consoleUrl(), BALANCER, options)) {
            await().until(() -> haproxy.log().stream().anyMatch(line -> line.contains("Health check")));
            assertThat(haproxy.log()).anyMatch(line -> line.contains("Layer7 check passed"));

            HttpRequest request = HttpRequest.newBuilder(
                            URI.create("https://" + haproxy.target() + "/api/v1/namespaces"))
                    .header("Authorization", "Bearer unknown")
                    .build();
            assertThat(ConsoleHttp.client(gateway)
                            .send(request, BodyHandlers.discarding())
                            .statusCode())
                    .isEqualTo(401);
            assertThat(new AuditLines(gateway.dataDir())
                            .await("sign-in", _ -> true)
                            .path("from")
                            .asString())
                    .isEqualTo("127.0.0.1");
        }
    }

    @Test
    void theConsole_refusesAProxyHeaderFromAnUntrustedAddress() throws Exception {
        handshakeAfterProxyHeader(BALANCER);

        assertThatThrownBy(() -> handshakeAfterProxyHeader("127.0.0.1")).isInstanceOf(IOException.class);
    }

    private static void handshakeAfterProxyHeader(String source) throws Exception {
        int port = URI.create(gateway.consoleUrl()).getPort();
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port, InetAddress.getByName(source), 0)) {
            socket.getOutputStream().write(HexFormat.of().parseHex(LOCAL_HEADER));
            SSLSocket tls =
                    (SSLSocket) ConsoleHttp.trusting(gateway.certs().dir().resolve("gateway/ca.pem"))
                            .getSocketFactory()
                            .createSocket(socket, "localhost", port, true);
            tls.startHandshake();
        }
    }

    @Test
    void aProxyHeaderFromAnUntrustedAddress_isRefused_andTheReasonIsLogged() throws Exception {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), gateway.port())) {
            socket.getOutputStream().write(HexFormat.of().parseHex(LOCAL_HEADER));
            assertThat(socket.getInputStream().readAllBytes())
                    .doesNotContain(0x16); // 0x16 starts a TLS handshake record.
        }
        gateway.awaitLogged(
                "but received a PROXY header (if this address is a load balancer, add the address to proxy-protocol-from)");
    }

    @Test
    void aBalancerWithoutAProxyHeader_isRefused_andTheReasonIsLogged() throws Exception {
        try (Socket socket =
                new Socket(InetAddress.getLoopbackAddress(), gateway.port(), InetAddress.getByName(BALANCER), 0)) {
            socket.getOutputStream().write(new byte[600]); // A TLS ClientHello has about this size.
            assertThat(socket.getInputStream().read()).isNegative();
        }
        gateway.awaitLogged("proxy_header from " + BALANCER);
    }
}
