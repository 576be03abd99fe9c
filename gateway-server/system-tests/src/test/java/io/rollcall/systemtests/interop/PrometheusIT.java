package io.rollcall.systemtests.interop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpServer;
import io.rollcall.server.testing.Checkout;
import io.rollcall.systemtests.harness.InProcessGateway;
import io.rollcall.systemtests.harness.MemberChannel;
import io.rollcall.systemtests.harness.NodeCalls;
import io.rollcall.systemtests.harness.Prometheus;
import io.rollcall.systemtests.harness.TargetsClient;
import io.rollcall.testing.TestPorts;
import io.rollcall.v1.RegisterNodeRequest;
import io.rollcall.v1.RemoveNodeRequest;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/**
 * Tests that a real Prometheus, configured as in docs/guides/service-discovery.md, discovers and scrapes nodes.
 * {@code scripts/test} downloads Debian's Prometheus package.
 */
@Tag("e2e")
class PrometheusIT {
    private static final Path DOCUMENT = Checkout.path("docs/guides/service-discovery.md");
    private static final Pattern CONFIGURATION =
            Pattern.compile("^```yaml\n(scrape_configs:.*?)^```$", Pattern.DOTALL | Pattern.MULTILINE);
    private static final Map<String, String> ALL_ARE_UP = Map.of("1", "1", "2", "1", "3", "1");

    /** The gateway options. The timeouts are long because the nodes in this test send no heartbeats. */
    private static final List<String> OPTIONS =
            List.of("--node-timeout", "1d", "--suspect-after", "1d", "--console-port");

    @TempDir
    private Path dir;

    private final AtomicInteger scrapes = new AtomicInteger();
    /** The metrics server of each node, by node id. */
    private final Map<Integer, HttpServer> metrics = new TreeMap<>();

    @BeforeEach
    void serveMetrics() throws IOException {
        for (int node = 1; node <= ALL_ARE_UP.size(); node++) {
            HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
            metrics.put(node, server);
            server.createContext("/metrics", request -> {
                byte[] text = ("demo_scrapes " + scrapes.incrementAndGet() + "\n").getBytes(StandardCharsets.US_ASCII);
                request.sendResponseHeaders(200, text.length);
                request.getResponseBody().write(text);
                request.close();
            });
            server.start();
        }
    }

    @AfterEach
    void stopMetrics() {
        metrics.values().forEach(server -> server.stop(0));
    }

    private InProcessGateway startGateway(int consolePort) throws IOException {
        String[] options = OPTIONS.toArray(new String[OPTIONS.size() + 1]);
        options[OPTIONS.size()] = Integer.toString(consolePort);
        return InProcessGateway.start(dir, options);
    }

    private void join(InProcessGateway gateway, int node, long incarnation) throws Exception {
        try (MemberChannel channel = NodeCalls.node(gateway, node)) {
            NodeCalls.stub(channel)
                    .registerNode(RegisterNodeRequest.newBuilder()
                            .setNodeId(node)
                            .setIpAddress("127.0.0.1")
                            .setPort(5000)
                            .putMetadata(
                                    "port.metrics",
                                    Integer.toString(
                                            metrics.get(node).getAddress().getPort()))
                            .setIncarnation(incarnation)
                            .build());
        }
    }

    private void leave(InProcessGateway gateway, int node) throws Exception {
        try (MemberChannel channel = NodeCalls.node(gateway, node)) {
            NodeCalls.stub(channel)
                    .removeNode(RemoveNodeRequest.newBuilder()
                            .setNodeId(node)
                            .setIncarnation(node)
                            .build());
        }
    }

    /**
     * Starts Prometheus with the documented configuration and the token of a viewer of alpha. The test changes only
     * the gateway address and the intervals. The job "beta" requests the same list with the token of a viewer of beta.
     */
    private Prometheus startPrometheus(InProcessGateway gateway) throws Exception {
        Path home = Files.createDirectories(dir.resolve("prometheus"));
        Path credentials = Files.createDirectories(home.resolve("rollcall"));
        Files.writeString(credentials.resolve("api-token"), TargetsClient.viewerToken(gateway, "alpha"));
        Files.writeString(credentials.resolve("beta-token"), TargetsClient.viewerToken(gateway, "beta"));
        Files.copy(gateway.certs().dir().resolve("gateway/ca.pem"), credentials.resolve("ca.pem"));
        Matcher documented = CONFIGURATION.matcher(Files.readString(DOCUMENT));
        assertThat(documented.find()).isTrue();
        String configuration = documented.group(1);
        assertThat(configuration).contains("https://gateway.example:8443/", "refresh_interval: 30s");
        String otherTenant = configuration
                .replace("scrape_configs:", "")
                .replace("job_name: alpha", "job_name: beta")
                .replace("api-token", "beta-token");
        return new Prometheus(
                home,
                (configuration + otherTenant)
                        .replace("https://gateway.example:8443", gateway.consoleUrl())
                        .replace("refresh_interval: 30s", "refresh_interval: 1s"));
    }

    /**
     * Returns the value of Prometheus's {@code up} metric for each scraped node, by node id. The value is 1 if the last
     * scrape succeeded.
     */
    private static Map<String, String> up(Prometheus prometheus) throws IOException, InterruptedException {
        Map<String, String> up = new TreeMap<>();
        for (JsonNode series : prometheus.query("up{namespace=\"alpha\"}", Instant.now())) {
            up.put(series.at("/metric/node").asString(), series.at("/value/1").asString());
        }
        return up;
    }

    private static void awaitUp(Prometheus prometheus, Map<String, String> nodes) {
        await("Prometheus scrapes " + nodes)
                .pollInterval(Duration.ofMillis(250))
                .ignoreExceptionsInstanceOf(IOException.class)
                .untilAsserted(() -> assertThat(up(prometheus)).isEqualTo(nodes));
    }

    @Test
    void theDocumentedConfiguration_tracksOnlyTheTenantsNodes_andKeepsThemWhileTheGatewayIsDown() throws Exception {
        int consolePort = TestPorts.reserve();
        try (InProcessGateway gateway = startGateway(consolePort)) {
            join(gateway, 1, 1);
            join(gateway, 2, 2);
            try (Prometheus prometheus = startPrometheus(gateway)) {
                awaitUp(prometheus, Map.of("1", "1", "2", "1"));
                join(gateway, 3, 3);
                leave(gateway, 1);
                awaitUp(prometheus, Map.of("2", "1", "3", "1"));

                Instant outageStart = Instant.now();
                gateway.close();
                int before = scrapes.get();
                await().until(() -> scrapes.get() > before + 4);
                try (InProcessGateway restarted = startGateway(consolePort)) {
                    join(restarted, 1, 11);
                    awaitUp(prometheus, ALL_ARE_UP);
                }
                Instant now = Instant.now();
                long seconds = Duration.between(outageStart, now).toSeconds();
                JsonNode minTargets = prometheus.query(
                        "min_over_time((count(up{namespace=\"alpha\"}) or vector(0))[" + seconds + "s:1s])", now);
                assertThat(minTargets.at("/0/value/1").asInt())
                        .as("minimum number of targets since the outage began")
                        .isEqualTo(2);
                assertThat(prometheus.isAlive()).isTrue();
                assertThat(prometheus.query("count_over_time(up{job=\"beta\"}[1h])", now))
                        .as("targets that the other tenant has discovered")
                        .isEmpty();
                assertThat(prometheus.log()).anyMatch(line -> line.contains("HTTP status 404"));
            }
        }
    }
}
