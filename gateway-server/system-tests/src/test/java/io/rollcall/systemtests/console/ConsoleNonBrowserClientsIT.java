package io.rollcall.systemtests.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.NettyChannelBuilder;
import io.rollcall.systemtests.harness.ConsoleHttp;
import io.rollcall.systemtests.harness.GatewayExtension;
import io.rollcall.systemtests.harness.InProcessGateway;
import io.rollcall.systemtests.harness.JvmSetup;
import io.rollcall.systemtests.harness.RawHttp2;
import io.rollcall.v1.GatewayServiceGrpc;
import io.rollcall.v1.RegisterNodeRequest;
import io.rollcall.v1.WatchNodesRequest;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLSocketFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Tests how the console responds to HTTP/2 clients other than browsers, such as a node that connects to the wrong port
 * or a client that sends malformed requests.
 */
class ConsoleNonBrowserClientsIT {
    @RegisterExtension
    static final GatewayExtension EXTENSION = GatewayExtension.with();

    private final InProcessGateway gateway = EXTENSION.gateway();

    @Test
    void aGrpcClient_getsAnErrorThatNamesTheNodePort() throws Exception {
        ManagedChannel channel = NettyChannelBuilder.forAddress(
                        "localhost", URI.create(gateway.consoleUrl()).getPort())
                .sslContext(GrpcSslContexts.forClient()
                        .trustManager(
                                gateway.certs().dir().resolve("gateway/ca.pem").toFile())
                        .build())
                .build();
        try {
            var stub = GatewayServiceGrpc.newBlockingStub(channel).withDeadlineAfter(JvmSetup.TIMEOUT);
            assertThatThrownBy(() -> stub.registerNode(RegisterNodeRequest.getDefaultInstance()))
                    .isInstanceOfSatisfying(StatusRuntimeException.class, this::assertRefused);
            assertThatThrownBy(() -> stub.watchNodes(WatchNodesRequest.getDefaultInstance())
                            .next())
                    .isInstanceOfSatisfying(StatusRuntimeException.class, this::assertRefused);
        } finally {
            assertThat(channel.shutdownNow().awaitTermination(JvmSetup.TIMEOUT.toSeconds(), TimeUnit.SECONDS))
                    .isTrue();
        }
    }

    private void assertRefused(StatusRuntimeException error) {
        assertThat(error.getStatus().getCode()).isEqualTo(Status.Code.UNIMPLEMENTED);
        assertThat(error.getStatus().getDescription())
                .isEqualTo("this is an HTTPS port, not the node port; nodes must connect to " + gateway.target());
    }

    /**
     * Verifies that the console refuses a gRPC request without waiting for the request body. The response must be
     * "Trailers-Only": a single HEADERS frame that ends the stream.
     */
    @Test
    void aGrpcRequest_getsATrailersOnlyResponse_evenIfIncomplete() throws Exception {
        try (RawHttp2 connection = RawHttp2.toConsole(gateway).begin()) {
            connection
                    .frame(
                            RawHttp2.HEADERS,
                            RawHttp2.END_HEADERS,
                            1,
                            RawHttp2.call("rollcall.v1.GatewayService/RegisterNode", Map.of()))
                    .flush();
            RawHttp2.Frame frame = connection.read();
            while (frame.stream() != 1) {
                frame = connection.read();
            }
            assertThat(frame.type()).isEqualTo(RawHttp2.HEADERS);
            assertThat(frame.flags()).isEqualTo(RawHttp2.END_HEADERS | RawHttp2.END_STREAM);
        }
        try (RawHttp2 connection = RawHttp2.toConsole(gateway).begin()) {
            connection
                    .frame(
                            RawHttp2.HEADERS,
                            RawHttp2.END_HEADERS | RawHttp2.END_STREAM,
                            1,
                            RawHttp2.headerBlock(List.of(
                                    Map.entry(":method", "POST"),
                                    Map.entry(":scheme", "https"),
                                    Map.entry(":path", "/any"),
                                    Map.entry(":authority", "localhost"),
                                    Map.entry("content-type", "application/grpc+proto"))))
                    .flush();
            assertThat(connection.awaitOutcome(1)).isEqualTo("UNIMPLEMENTED");
            assertThat(connection.received())
                    .contains(":status: 200", "content-type: application/grpc")
                    .contains("grpc-message: this is an HTTPS port, not the node port; nodes must connect to "
                            + gateway.target());
        }
    }

    /** Nothing limits the rate of such requests, so logging them would let any client flood the log. */
    @Test
    void requestsRejectedByJetty_areNotLogged() throws Exception {
        SSLSocketFactory sockets = ConsoleHttp.trusting(gateway.certs().dir().resolve("gateway/ca.pem"))
                .getSocketFactory();
        int linesBefore = gateway.log().size();
        Map<String, Integer> statuses = Map.of(
                "Host: a",
                200,
                "Host: a%zz",
                400,
                "Host: a:port",
                400,
                "Host: a\r\nHost: b",
                400,
                "Host: a\r\nX: " + "x".repeat(40_000),
                431);
        for (String headers : statuses.keySet()) {
            try (Socket socket = sockets.createSocket(
                    "localhost", URI.create(gateway.consoleUrl()).getPort())) {
                socket.setSoTimeout(Math.toIntExact(JvmSetup.TIMEOUT.toMillis()));
                socket.getOutputStream()
                        .write(("GET /signin HTTP/1.1\r\n" + headers + "\r\n\r\n").getBytes(StandardCharsets.US_ASCII));
                assertThat(socket.getInputStream().readNBytes(12))
                        .asString(StandardCharsets.US_ASCII)
                        .isEqualTo("HTTP/1.1 " + statuses.get(headers));
            }
        }
        assertThat(gateway.log().stream().skip(linesBefore))
                .noneMatch(line -> line.matches("(?s).* (HostPort|HttpParser) .*"));
    }

    /** Verifies that malformed requests do not get Jetty's default error page, which lacks the security headers. */
    @Test
    void requestsRejectedByJetty_getTheUsualSecurityHeaders() throws Exception {
        for (String path : List.of("/%zz", "/a/..;/b")) {
            try (RawHttp2 connection = RawHttp2.toConsole(gateway).begin()) {
                connection
                        .frame(
                                RawHttp2.HEADERS,
                                RawHttp2.END_HEADERS | RawHttp2.END_STREAM,
                                1,
                                RawHttp2.headerBlock(List.of(
                                        Map.entry(":method", "GET"),
                                        Map.entry(":scheme", "https"),
                                        Map.entry(":path", path),
                                        Map.entry(":authority", "localhost"))))
                        .flush();
                assertThat(connection.awaitOutcome(1)).as(path).isEqualTo("HTTP 400");
                assertThat(connection.received())
                        .contains("content-security-policy: default-src 'none'")
                        .doesNotContainIgnoringCase("jetty");
            }
        }
        try (RawHttps connection = RawHttps.connect(gateway, "127.0.0.1", JvmSetup.TIMEOUT)) {
            RawHttps.Response response = connection.get("/" + "x".repeat(40_000), "");

            assertThat(response.status()).isEqualTo(414);
            assertThat(response.header("content-security-policy")).startsWith("default-src 'none'");
            assertThat(response.toString()).doesNotContainIgnoringCase("jetty");
        }
    }
}
