package io.rollcall.systemtests.api;

import static io.rollcall.adminui.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rollcall.adminui.Certificates;
import io.rollcall.adminui.StalledClient;
import io.rollcall.adminui.Waiting;
import io.rollcall.https.ClientCertificates;
import io.rollcall.server.api.httpsd.HttpSdBackend;
import io.rollcall.server.api.httpsd.HttpSdBackend.Reply;
import io.rollcall.server.api.httpsd.HttpSdBackend.Request;
import io.rollcall.server.api.httpsd.HttpSdServer;
import java.io.IOException;
import java.lang.ref.Reference;
import java.net.SocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests the Prometheus HTTP service discovery (http_sd) server over TLS. The server is backed by a fake gateway, so
 * each test controls the gateway's replies.
 */
class HttpSdServerIT {
    private static final String PATH = "/sd/v1/targets";

    @TempDir
    private static Path directory;

    private static final FakeGateway gateway = new FakeGateway();
    private static Certificates certificates;
    private static HttpSdServer server;

    /**
     * A fake gateway that records the callbacks from the http_sd server. The fake accepts any client certificate and
     * identifies each client by the client's socket address.
     */
    private static final class FakeGateway extends X509ExtendedTrustManager
            implements ClientCertificates<SocketAddress>, HttpSdBackend<SocketAddress> {
        private final List<String> events = new CopyOnWriteArrayList<>();
        private final Map<SocketAddress, Runnable> disconnectors = new ConcurrentHashMap<>();
        private volatile Consumer<Reply> responder = reply -> {};
        private volatile @Nullable Request lastRequest;
        private volatile String namespace = "alpha";

        @Override
        public X509ExtendedTrustManager trustManager() {
            return this;
        }

        @Override
        public SocketAddress opened(Supplier<X509Certificate[]> chain, SocketAddress address, Runnable disconnect) {
            events.add("opened by " + chain.get()[0].getSubjectX500Principal());
            disconnectors.put(address, disconnect);
            return address;
        }

        @Override
        public void closed(SocketAddress connection) {
            events.add("closed " + connection);
        }

        @Override
        public void handshakeFailed(SocketAddress address, Throwable cause) {
            events.add("failed: " + cause.getMessage());
        }

        @Override
        public void targets(Request request, @Nullable SocketAddress client, Reply reply) {
            assertThat(client).isEqualTo(request.address());
            lastRequest = request;
            responder.accept(reply);
        }

        @Override
        public String namespace(SocketAddress client) {
            return namespace;
        }

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine) {}

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String type, java.net.Socket socket) {}

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String type) {}

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine)
                throws CertificateException {
            throw new CertificateException();
        }

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type, java.net.Socket socket)
                throws CertificateException {
            throw new CertificateException();
        }

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type) throws CertificateException {
            throw new CertificateException();
        }

        @Override
        public X509Certificate[] getAcceptedIssuers() {
            return new X509Certificate[0];
        }
    }

    @BeforeAll
    static void start() throws IOException, GeneralSecurityException {
        certificates = Certificates.writeTo(directory, "EC");
        server = HttpSdServer.start(
                "localhost",
                0,
                List.of(),
                certificates.chain(),
                certificates.key(),
                gateway,
                gateway,
                error -> gateway.events.add("error: " + error.getMessage()));
    }

    @AfterAll
    static void stop() throws IOException {
        server.close();
        server.close();
    }

    @BeforeEach
    void resetGateway() {
        gateway.events.clear();
        gateway.disconnectors.clear();
    }

    /** Returns an HTTP client that uses the server's self-signed certificate as its client certificate. */
    private static HttpClient client(HttpClient.Version version) {
        return HttpClient.newBuilder()
                .sslContext(certificates.tls())
                .version(version)
                .build();
    }

    private static HttpRequest.Builder request(String path) {
        return HttpRequest.newBuilder(URI.create("https://localhost:" + server.port() + path))
                .timeout(Waiting.TIMEOUT);
    }

    private static HttpResponse<String> send(HttpRequest.Builder request) throws Exception {
        return client(HttpClient.Version.HTTP_1_1).send(request.build(), HttpResponse.BodyHandlers.ofString());
    }

    /**
     * Verifies that a list of scrape targets arrives intact even if it is larger than the server's buffers. Covers both
     * HTTP/1.1 and HTTP/2.
     */
    @Test
    void targets_areSentUnchanged() throws Exception {
        String json = "[" + "\"größer\",".repeat(200_000) + "1]";
        gateway.responder = reply -> reply.targets(
                ByteBuffer.wrap(json.getBytes(StandardCharsets.UTF_8)),
                Duration.ZERO,
                () -> gateway.events.add("sent"));
        for (HttpClient.Version version : HttpClient.Version.values()) {
            gateway.events.clear();
            HttpResponse<String> response = client(version)
                    .send(
                            request(PATH + "?capability=a%20b&capability=c&port=1")
                                    .header("Authorization", "Bearer one")
                                    .build(),
                            HttpResponse.BodyHandlers.ofString());
            assertThat(response.version()).isEqualTo(version);
            assertThat(response.statusCode()).isEqualTo(200);
            assertThat(response.headers().firstValue("Content-Type")).hasValue("application/json");
            assertThat(response.headers().firstValue("Cache-Control")).hasValue("no-store");
            assertThat(response.body()).isEqualTo(json);
            assertThat(gateway.lastRequest.authorization()).containsExactly("Bearer one");
            assertThat(gateway.lastRequest.parameters())
                    .containsEntry("capability", List.of("a b", "c"))
                    .containsEntry("port", List.of("1"));
            await().untilAsserted(() -> assertThat(gateway.events).contains("opened by CN=localhost", "sent"));
        }
    }

    @Test
    void i4_unreadResponses_areLimitedPerNamespace() throws Exception {
        gateway.responder = reply -> reply.targets(ByteBuffer.wrap(new byte[] {'[', ']'}), Duration.ZERO, () -> {});
        try (StalledClient stalled = new StalledClient(certificates.tls(), server.port())) {
            gateway.namespace = "stalled";
            assertThat(stalled.get(PATH, "", 300)).containsOnly(200);
            assertThat(stalled.get(PATH, "", 1)).containsOnly(429);
            gateway.namespace = "alpha";
            assertThat(send(request(PATH)).statusCode()).isEqualTo(200);
        }
    }

    @Test
    void head_hasNoBody() throws Exception {
        gateway.responder = reply -> reply.targets(ByteBuffer.wrap(new byte[] {'[', ']'}), Duration.ZERO, () -> {});
        HttpResponse<String> response = send(request(PATH).method("HEAD", HttpRequest.BodyPublishers.noBody()));
        assertThat(response.statusCode()).isEqualTo(200);
        assertThat(response.headers().firstValue("Content-Length")).hasValue("2");
        assertThat(response.body()).isEmpty();
    }

    @Test
    void refusal_includesMessageAndRetryAfter() throws Exception {
        gateway.responder = reply -> reply.refuse(429, "too many", Duration.ofMillis(1_001));
        HttpResponse<String> response = send(request(PATH));
        assertThat(response.statusCode()).isEqualTo(429);
        assertThat(response.body()).isEqualTo("too many\n");
        assertThat(response.headers().firstValue("Retry-After")).hasValue("2");
        gateway.responder = reply -> reply.refuse(401, "no token", Duration.ZERO);
        assertThat(send(request(PATH)).headers().map())
                .containsEntry("www-authenticate", List.of("Bearer"))
                .doesNotContainKey("retry-after");
    }

    @Test
    void invalidRequest_isRefused_withoutCallingTheBackend() throws Exception {
        gateway.responder = reply -> reply.targets(ByteBuffer.allocate(0), Duration.ZERO, () -> {});
        assertThat(send(request("/metrics")).statusCode()).isEqualTo(404);
        assertThat(send(request(PATH + "/")).statusCode()).isEqualTo(404);
        HttpResponse<String> post = send(request(PATH).POST(HttpRequest.BodyPublishers.noBody()));
        assertThat(post.statusCode()).isEqualTo(405);
        assertThat(post.headers().firstValue("Allow")).hasValue("GET, HEAD");
        assertThat(send(request(PATH).POST(HttpRequest.BodyPublishers.ofString("x")))
                        .statusCode())
                .isEqualTo(413);
        assertThat(send(request(PATH + "?port=%ff")).statusCode()).isEqualTo(400);
    }

    @Test
    void internalError_returns500_insteadOfATargetList() throws Exception {
        gateway.responder = reply -> {
            throw new IllegalStateException("secret");
        };
        HttpResponse<String> response = send(request(PATH));
        assertThat(response.statusCode()).isEqualTo(500);
        assertThat(response.body()).doesNotContain("secret");
        gateway.responder = reply -> {
            throw new NoClassDefFoundError("one");
        };
        assertThat(send(request(PATH)).statusCode()).isEqualTo(500);
        assertThat(gateway.events).contains("error: one");
        gateway.responder = reply -> new Thread(() -> reply.failed(new NoClassDefFoundError("later"))).start();
        assertThat(send(request(PATH)).statusCode()).isEqualTo(500);
        assertThat(gateway.events).contains("error: later");
    }

    @Test
    void clientWithoutCertificate_failsTheHandshake() {
        HttpClient anonymousClient =
                HttpClient.newBuilder().sslContext(certificates.anonymous()).build();
        assertThatThrownBy(() -> anonymousClient.send(request(PATH).build(), HttpResponse.BodyHandlers.ofString()))
                .isInstanceOf(IOException.class);
        await().untilAsserted(() -> assertThat(gateway.events)
                .anyMatch(failure ->
                        failure.startsWith("failed: ") && failure.contains("Empty client certificate chain")));
        assertThat(gateway.disconnectors).as("accepted connections").isEmpty();
    }

    /**
     * Verifies that the gateway can disconnect a client. Even if the gateway requests the disconnect twice, the server
     * reports the closed connection only once.
     */
    @Test
    void disconnect_closesTheConnection_andNotifiesTheGatewayOnce() throws Exception {
        gateway.responder = reply -> reply.targets(ByteBuffer.allocate(0), Duration.ZERO, () -> {});
        HttpClient client = client(HttpClient.Version.HTTP_1_1);
        assertThat(client.send(request(PATH).build(), HttpResponse.BodyHandlers.ofString())
                        .statusCode())
                .isEqualTo(200);
        SocketAddress clientAddress = gateway.lastRequest.address();
        String closed = "closed " + clientAddress;
        assertThat(gateway.events).doesNotContain(closed);
        gateway.disconnectors.get(clientAddress).run();
        gateway.disconnectors.get(clientAddress).run();
        await().until(() -> gateway.events.contains(closed));
        // Keep the client reachable, because garbage collection would close its connection and mask a failure.
        Reference.reachabilityFence(client);
        assertThat(gateway.events).containsOnlyOnce(closed);
    }
}
