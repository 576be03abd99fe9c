package io.rollcall.adminui;

import static io.rollcall.adminui.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rollcall.adminui.DiscoveryBackend.Reply;
import io.rollcall.adminui.DiscoveryBackend.Request;
import io.rollcall.adminui.discovery.DiscoveryServer;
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

/** The port of http_sd over TLS, with a gateway that answers as a test says. */
class DiscoveryServerTest {
    private static final String PATH = "/sd/v1/targets";

    @TempDir
    private static Path directory;

    private static final FakeGateway gateway = new FakeGateway();
    private static Certificates certificates;
    private static DiscoveryServer server;

    /** Knows each client by its address, and remembers what it is told. */
    private static final class FakeGateway extends X509ExtendedTrustManager
            implements ClientCertificates<SocketAddress>, DiscoveryBackend<SocketAddress>, ThreadWatch {
        private final List<String> told = new CopyOnWriteArrayList<>();
        private final Map<SocketAddress, Runnable> hangUps = new ConcurrentHashMap<>();
        private volatile Consumer<Reply> answer = reply -> {};
        private volatile @Nullable Request asked;

        @Override
        public X509ExtendedTrustManager trust() {
            return this;
        }

        @Override
        public SocketAddress opened(Supplier<X509Certificate[]> chain, SocketAddress address, Runnable hangUp) {
            told.add("opened by " + chain.get()[0].getSubjectX500Principal());
            hangUps.put(address, hangUp);
            return address;
        }

        @Override
        public void closed(SocketAddress connection) {
            told.add("closed " + connection);
        }

        @Override
        public void handshakeFailed(SocketAddress address, Throwable cause) {
            told.add("failed: " + cause.getMessage());
        }

        @Override
        public void targets(Request request, @Nullable SocketAddress client, Reply reply) {
            assertThat(client).isEqualTo(request.address());
            asked = request;
            answer.accept(reply);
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

        @Override
        public void cameRound() {}

        @Override
        public void failed(Throwable thrown) {}

        @Override
        public void requestFailed(Error error) {
            told.add("error: " + error.getMessage());
        }
    }

    @BeforeAll
    static void start() throws IOException, GeneralSecurityException {
        certificates = Certificates.in(directory, "EC");
        server = DiscoveryServer.start(
                "localhost", 0, certificates.chain(), certificates.key(), gateway, gateway, gateway);
    }

    @AfterAll
    static void stop() throws IOException {
        server.close();
        server.close();
    }

    @BeforeEach
    void forget() {
        gateway.told.clear();
        gateway.hangUps.clear();
    }

    /** One whose certificate is the server's own. */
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

    /** Longer than any buffer, by both protocols. */
    @Test
    void targets_areSentAsTheyAre() throws Exception {
        String json = "[" + "\"größer\",".repeat(200_000) + "1]";
        gateway.answer = reply ->
                reply.targets(ByteBuffer.wrap(json.getBytes(StandardCharsets.UTF_8)), () -> gateway.told.add("sent"));
        for (HttpClient.Version version : HttpClient.Version.values()) {
            gateway.told.clear();
            HttpResponse<String> answer = client(version)
                    .send(
                            request(PATH + "?capability=a%20b&capability=c&port=1")
                                    .header("Authorization", "Bearer one")
                                    .build(),
                            HttpResponse.BodyHandlers.ofString());
            assertThat(answer.version()).isEqualTo(version);
            assertThat(answer.statusCode()).isEqualTo(200);
            assertThat(answer.headers().firstValue("Content-Type")).hasValue("application/json");
            assertThat(answer.headers().firstValue("Cache-Control")).hasValue("no-store");
            assertThat(answer.body()).isEqualTo(json);
            assertThat(gateway.asked.authorization()).containsExactly("Bearer one");
            assertThat(gateway.asked.parameters())
                    .containsEntry("capability", List.of("a b", "c"))
                    .containsEntry("port", List.of("1"));
            await().untilAsserted(() -> assertThat(gateway.told).contains("opened by CN=localhost", "sent"));
        }
    }

    @Test
    void head_hasNoBody() throws Exception {
        gateway.answer = reply -> reply.targets(ByteBuffer.wrap(new byte[] {'[', ']'}), () -> {});
        HttpResponse<String> answer = send(request(PATH).method("HEAD", HttpRequest.BodyPublishers.noBody()));
        assertThat(answer.statusCode()).isEqualTo(200);
        assertThat(answer.headers().firstValue("Content-Length")).hasValue("2");
        assertThat(answer.body()).isEmpty();
    }

    @Test
    void aRefusal_saysWhy_andWhenToComeBack() throws Exception {
        gateway.answer = reply -> reply.refuse(429, "too many", Duration.ofMillis(1_001));
        HttpResponse<String> answer = send(request(PATH));
        assertThat(answer.statusCode()).isEqualTo(429);
        assertThat(answer.body()).isEqualTo("too many\n");
        assertThat(answer.headers().firstValue("Retry-After")).hasValue("2");
        gateway.answer = reply -> reply.refuse(401, "no token", Duration.ZERO);
        assertThat(send(request(PATH)).headers().map())
                .containsEntry("www-authenticate", List.of("Bearer"))
                .doesNotContainKey("retry-after");
    }

    @Test
    void whatIsNoRequestForTargets_isRefused_withoutTheGateway() throws Exception {
        gateway.answer = reply -> reply.targets(ByteBuffer.allocate(0), () -> {});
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
    void aDefect_isAnError_andNeverAList() throws Exception {
        gateway.answer = reply -> {
            throw new IllegalStateException("secret");
        };
        HttpResponse<String> answer = send(request(PATH));
        assertThat(answer.statusCode()).isEqualTo(500);
        assertThat(answer.body()).doesNotContain("secret");
        gateway.answer = reply -> {
            throw new NoClassDefFoundError("one");
        };
        assertThat(send(request(PATH)).statusCode()).isEqualTo(500);
        assertThat(gateway.told).contains("error: one");
        gateway.answer = reply -> new Thread(() -> reply.failed(new NoClassDefFoundError("later"))).start();
        assertThat(send(request(PATH)).statusCode()).isEqualTo(500);
        assertThat(gateway.told).contains("error: later");
    }

    @Test
    void withoutACertificate_thereIsNoConnection() {
        HttpClient stranger =
                HttpClient.newBuilder().sslContext(certificates.anonymous()).build();
        assertThatThrownBy(() -> stranger.send(request(PATH).build(), HttpResponse.BodyHandlers.ofString()))
                .isInstanceOf(IOException.class);
        await().untilAsserted(() -> assertThat(gateway.told)
                .anyMatch(failure ->
                        failure.startsWith("failed: ") && failure.contains("Empty client certificate chain")));
        assertThat(gateway.hangUps).as("those who are in").isEmpty();
    }

    /** Planted bug: a hang-up that is forgotten. */
    @Test
    void whoIsHungUpOn_isDisconnected_andTheGatewayIsToldOnce() throws Exception {
        gateway.answer = reply -> reply.targets(ByteBuffer.allocate(0), () -> {});
        HttpClient client = client(HttpClient.Version.HTTP_1_1);
        assertThat(client.send(request(PATH).build(), HttpResponse.BodyHandlers.ofString())
                        .statusCode())
                .isEqualTo(200);
        SocketAddress its = gateway.asked.address();
        String closed = "closed " + its;
        assertThat(gateway.told).doesNotContain(closed);
        gateway.hangUps.get(its).run();
        gateway.hangUps.get(its).run();
        await().until(() -> gateway.told.contains(closed));
        Reference.reachabilityFence(client); // or it would close the connection itself
        assertThat(gateway.told).containsOnlyOnce(closed);
    }
}
