package io.rollcall.systemtests.harness;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.server.testing.Checkout;
import io.rollcall.server.testing.Tool;
import io.rollcall.testing.TestPorts;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** A real Prometheus server that scrapes its targets and evaluates its rules every second. */
public final class Prometheus implements AutoCloseable {
    private static final Pattern CONFIGURATION = Pattern.compile("(?s)```yaml\n(rule_files:.*?)```");

    private final HttpClient http = HttpClient.newHttpClient();
    private final String address;
    private final ChildProcess process;

    /**
     * Starts the server, and returns without waiting for it to be ready.
     *
     * @param home the directory against which paths in the configuration are resolved
     * @param configuration the content of prometheus.yml, without the {@code global} section
     */
    public Prometheus(Path home, String configuration) throws IOException {
        Path file = home.resolve("prometheus.yml");
        Files.writeString(file, "global: {scrape_interval: 1s, evaluation_interval: 1s}\n" + configuration);
        address = "127.0.0.1:" + TestPorts.reserve();
        process = ChildProcess.command(
                List.of(
                        Tool.PROMETHEUS.path(),
                        "--config.file=" + file,
                        "--storage.tsdb.path=" + home.resolve("data"),
                        "--web.listen-address=" + address),
                Map.of());
    }

    /** Starts a server with the monitoring guide's configuration and the shipped alert rules. */
    public static Prometheus scrapeAsDocumented(RunningGateway gateway, Path dir) throws IOException {
        Path home = dir.resolve("prometheus");
        return new Prometheus(home, writeDocumentedFiles(gateway, home));
    }

    /** Writes the files that the monitoring guide's configuration names, and returns that configuration. */
    public static String writeDocumentedFiles(RunningGateway gateway, Path home) throws IOException {
        Path files = Files.createDirectories(home.resolve("rollcall"));
        Files.copy(Checkout.path("gateway-server/distribution/monitoring/alerts.yaml"), files.resolve("alerts.yaml"));
        Files.copy(gateway.certs().dir().resolve("gateway/ca.pem"), files.resolve("ca.pem"));
        Files.copy(gateway.dataDir().resolve("metrics-token"), files.resolve("metrics-token"));
        Matcher documented = CONFIGURATION.matcher(Files.readString(Checkout.path("docs/guides/monitoring.md")));
        assertThat(documented.find()).isTrue();
        String target = URI.create(gateway.consoleUrl()).getAuthority();
        return documented.group(1).replace("gateway.example.org:8443", target);
    }

    /** Returns the series that the expression yields at the given time. */
    public JsonNode query(String expression, Instant time) throws IOException, InterruptedException {
        URI uri = URI.create("http://" + address + "/api/v1/query?time=" + time + "&query="
                + URLEncoder.encode(expression, StandardCharsets.UTF_8));
        HttpResponse<String> response =
                http.send(HttpRequest.newBuilder(uri).build(), HttpResponse.BodyHandlers.ofString());
        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
        return new ObjectMapper().readTree(response.body()).at("/data/result");
    }

    public List<String> log() {
        return process.lines();
    }

    public boolean isAlive() {
        return process.isAlive();
    }

    @Override
    public void close() {
        process.close();
    }
}
