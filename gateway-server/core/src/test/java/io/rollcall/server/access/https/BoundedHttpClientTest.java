package io.rollcall.server.access.https;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpServer;
import io.rollcall.net.HostPort;
import io.rollcall.tls.ServerTrust;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ProxySelector;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.net.URL;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests requests against a real HTTP server. */
@Timeout(60)
class BoundedHttpClientTest {
    private static final String KEYS = "{\"keys\":[]}";

    private final ExecutorService handlers = Executors.newCachedThreadPool();
    private final CountDownLatch testFinished = new CountDownLatch(1);
    private final BoundedHttpClient client = withTimeout(Duration.ofSeconds(30));
    private HttpServer server;

    @BeforeEach
    void serve() throws IOException {
        server = HttpServer.create(new InetSocketAddress("localhost", 0), 0);
        server.setExecutor(handlers);
        server.start();
    }

    @AfterEach
    void stop() {
        testFinished.countDown();
        server.stop(0);
        handlers.shutdownNow();
    }

    private BoundedHttpClient withTimeout(Duration deadline) {
        return new BoundedHttpClient(ServerTrust.JVM_DEFAULT, "jwks-ca", deadline);
    }

    private URL endpoint(String path, HttpHandler handler) throws IOException {
        server.createContext(path, handler);
        return URI.create("http://localhost:" + server.getAddress().getPort() + path)
                .toURL();
    }

    private static HttpHandler responding(int status, byte[] body) {
        return exchange -> {
            exchange.sendResponseHeaders(status, body.length);
            exchange.getResponseBody().write(body);
            exchange.close();
        };
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    @Test
    void theResponseBody_isReturned() throws Exception {
        assertThat(client.get(endpoint("/keys", responding(200, bytes(KEYS))), Map.of()))
                .isEqualTo(KEYS);
    }

    @Test
    void anErrorStatus_failsTheDownload() throws Exception {
        URL broken = endpoint("/broken", responding(500, bytes(KEYS)));
        assertThatThrownBy(() -> client.get(broken, Map.of())).hasMessage("HTTP status 500");
    }

    @Test
    void aRedirect_isNotFollowed() throws Exception {
        URL elsewhere = endpoint("/elsewhere", responding(200, bytes(KEYS)));
        URL moved = endpoint("/moved", exchange -> {
            exchange.getResponseHeaders().set("Location", elsewhere.toString());
            exchange.sendResponseHeaders(302, -1);
            exchange.close();
        });
        assertThatThrownBy(() -> client.get(moved, Map.of())).hasMessage("HTTP status 302");
    }

    @Test
    void anOversizedResponse_isRefused() throws Exception {
        URL large = endpoint("/large", responding(200, new byte[300 << 10]));
        assertThatThrownBy(() -> client.get(large, Map.of())).hasMessageContainingAll("262144", "exceeded");
    }

    @Test
    void aSlowResponse_isAbortedAtTheDeadline() throws Exception {
        URL drip = endpoint("/drip", exchange -> {
            exchange.sendResponseHeaders(200, 0);
            drip(exchange.getResponseBody());
        });
        assertThatThrownBy(() -> withTimeout(Duration.ofSeconds(1)).get(drip, Map.of()))
                .hasMessage("timed out after 1 s");
    }

    @Test
    void status401WithoutAChallenge_isReturned() throws Exception {
        assertThat(client.send(endpoint("/token", responding(401, bytes("{}"))), Map.of(), "code=1"))
                .isEqualTo(new BoundedHttpClient.Response(401, null, "{}"));
    }

    @Test
    void oversizedHeaders_areRefused() throws Exception {
        assertThat(client.get(withHeaderOf(1 << 10), Map.of())).isEqualTo(KEYS);
        URL large = withHeaderOf(40 << 10);
        assertThatThrownBy(() -> client.get(large, Map.of())).hasMessage("the response is incomplete or invalid");
    }

    private URL withHeaderOf(int length) throws Exception {
        return endpoint("/padded-" + length, exchange -> {
            exchange.getResponseHeaders().set("Padding", "x".repeat(length));
            responding(200, bytes(KEYS)).handle(exchange);
        });
    }

    @ParameterizedTest
    @ValueSource(strings = {"http", "https"})
    void i4_anInterrupt_endsTheRequest_andClosesItsConnection(String scheme) throws Exception {
        try (ServerSocket silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            URL address =
                    URI.create(scheme + "://localhost:" + silent.getLocalPort()).toURL();
            Future<String> request =
                    handlers.submit(() -> withTimeout(Duration.ofDays(1)).get(address, Map.of()));
            try (Socket connection = silent.accept()) {
                connection.setSoTimeout(20_000);
                assertThat(connection.getInputStream().read()).isNotNegative();
                handlers.shutdownNow();

                assertThatThrownBy(request::get).hasRootCauseMessage("canceled");
                assertThat(connection.getInputStream().readAllBytes())
                        .as("the rest of the request")
                        .isNotEmpty();
            }
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            https_proxy=http://a:1                                   | login.example          | a:1
            HTTPS_PROXY=http://a:1                                   | 10.0.0.1:8443          | a:1
            https_proxy=http://a:1 NO_PROXY=.example                 | login.example          |
            https_proxy=http://a:1 no_proxy=10.0.0.0/8               | 10.0.0.1               |
            https_proxy=http://a:1                                   | localhost              |
            https_proxy=http://a:1                                   | 127.0.0.2              |
            https_proxy=http://a:1                                   | [0:0::1]:8443          |
            https_proxy=http://a:1 KUBERNETES_SERVICE_HOST=10.96.0.1 | 10.96.0.1:443          |
            https_proxy=http://a:1 KUBERNETES_SERVICE_HOST=fd00::1   | [fd00:0::1]            |
            https_proxy=http://a:1 KUBERNETES_SERVICE_HOST=10.96.0.1 | kubernetes.default.svc |
            https_proxy=http://a:1 KUBERNETES_SERVICE_HOST=10.96.0.1 | kubernetes.example     | a:1
            http_proxy=http://a:1 grpc_proxy=http://a:1              | login.example          | jvm:2
            https_proxy=socks5://a:1                                 | login.example          | jvm:2
            KUBERNETES_SERVICE_HOST=10.96.0.1                        | 10.96.0.1              |
            """)
    void theProxy_comesFromTheVariablesOrTheJvm_exceptForLocalServers(String variables, String host, String proxy) {
        OutboundProxy proxies = new OutboundProxy(Stream.of(variables.split(" "))
                .map(it -> it.split("=", 2))
                .collect(Collectors.toMap(it -> it[0], it -> it[1])));
        ProxySelector original = ProxySelector.getDefault();
        ProxySelector.setDefault(ProxySelector.of(InetSocketAddress.createUnresolved("jvm", 2)));
        try {
            assertThat(proxies.select(URI.create("https://" + host + "/keys")).map(HostPort::toString))
                    .isEqualTo(Optional.ofNullable(proxy));
        } finally {
            ProxySelector.setDefault(original);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {403, 407, 502})
    void aRefusedTunnel_isReportedWithTheProxy_butWithoutItsPassword(int status) throws Exception {
        try (ServerSocket proxy = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            String address = "localhost:" + proxy.getLocalPort();
            OutboundProxy proxies = new OutboundProxy(Map.of("https_proxy", "http://ana:sesame@" + address));
            URL keys = URI.create("https://issuer.invalid/keys").toURL();
            Future<?> request = handlers.submit(() -> client.send(keys, Map.of(), null, proxies));
            try (Socket connection = proxy.accept()) {
                assertThat(connection.getInputStream().read()).isEqualTo('C');
                connection.getOutputStream().write(bytes("HTTP/1.1 " + status + " No\r\nContent-Length: 0\r\n\r\n"));
                assertThatThrownBy(request::get)
                        .cause()
                        .hasMessage("no tunnel was opened: HTTP status %d (through the proxy %s)", status, address);
            }
        }
    }

    private void drip(OutputStream body) {
        try {
            while (!testFinished.await(200, TimeUnit.MILLISECONDS)) {
                body.write('x');
                body.flush();
            }
        } catch (IOException | InterruptedException _) {
            testFinished.countDown(); // The client has disconnected.
        }
    }
}
