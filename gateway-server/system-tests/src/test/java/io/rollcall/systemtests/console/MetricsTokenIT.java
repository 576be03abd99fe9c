package io.rollcall.systemtests.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.server.access.https.limits.Requester;
import io.rollcall.server.admin.Browser;
import io.rollcall.server.admin.FakeRecordStore;
import io.rollcall.server.admin.GatewayConsoleTest;
import io.rollcall.server.admin.RawHttpClient;
import io.rollcall.server.admin.RawHttpClient.Response;
import io.rollcall.server.api.metrics.MetricsEndpoint;
import io.rollcall.server.api.metrics.ScrapeToken;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.SecureRandom;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests that {@code /metrics} requires a bearer token. The token must be either the one that the gateway writes to its
 * {@code metrics-token} file, or an API token.
 */
@Tag("e2e")
class MetricsTokenIT extends GatewayConsoleTest {

    private String token() throws IOException {
        return Files.readString(fixture.data.resolve("metrics-token")).strip();
    }

    private HttpResponse<String> scrape(String authorization) {
        return fixture.newBrowser().get("/metrics", "Authorization", authorization);
    }

    @Test
    void scrapeToken_grantsAccessToMetrics() throws IOException {
        HttpResponse<String> response = scrape("Bearer " + token());
        assertThat(response.statusCode()).isEqualTo(200);
        assertThat(response.headers().firstValue("Content-Type"))
                .hasValueSatisfying(type -> assertThat(type).startsWith("text/plain"));
        assertThat(response.body()).contains("# TYPE rollcall_");
    }

    @Test
    void requestWithoutTheToken_isRefused_evenForAnAdministrator() throws IOException {
        for (HttpResponse<String> response : List.of(
                fixture.newBrowser().get("/metrics"),
                scrape("Bearer " + token() + "x"),
                scrape("Basic " + token()),
                fixture.signedIn().get("/metrics"))) {
            assertThat(response.statusCode()).isEqualTo(401);
            assertThat(response.headers().firstValue("WWW-Authenticate")).hasValue("Bearer");
            assertThat(response.body()).doesNotContain("# TYPE").doesNotContain(token());
        }
    }

    @Test
    void i1_anApiToken_getsOnlyTheSeriesOfItsNamespaces() throws Exception {
        String all =
                scrape("Bearer " + fixture.createToken("prometheus", "viewer")).body();
        String own = scrape("Bearer " + fixture.createToken("tenant", "viewer", "alpha"))
                .body();

        assertThat(all).contains("namespace=\"beta\"", "namespace=\"gateway\"", "jvm_");
        assertThat(series(own))
                .isNotEmpty()
                .containsExactlyElementsOf(series(all)
                        .filter(name -> name.contains("namespace=\"alpha\""))
                        .toList());
    }

    private static Stream<String> series(String metrics) {
        return metrics.lines().filter(line -> !line.startsWith("#")).map(line -> line.replaceFirst(" \\S+$", ""));
    }

    @Test
    void tokenFile_isOwnerOnly_andSurvivesARestart() throws Exception {
        String token = token();
        assertThat(token).hasSizeGreaterThanOrEqualTo(43);
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(fixture.data.resolve("metrics-token"))))
                .isEqualTo("rw-------");
        restart();
        assertThat(token()).isEqualTo(token);
    }

    @Test
    void aReplacedTokenFile_changesTheStoredToken_fromWhichAMissingFileIsWritten() throws Exception {
        String old = token();
        Path file = Files.writeString(fixture.data.resolve("metrics-token"), "n".repeat(32));
        restart();
        Files.delete(file);
        restart();
        assertThat(token()).isEqualTo("n".repeat(32));
        assertThat(scrape("Bearer " + token()).statusCode()).isEqualTo(200);
        assertThat(scrape("Bearer " + old).statusCode()).isEqualTo(401);
    }

    @Test
    void invalidTokens_areCountedPerAddress_andDelayNoValidToken() throws IOException {
        String valid = "Bearer " + fixture.createToken("job", "viewer");
        Browser client = fixture.newBrowser();
        for (int guess = 1; guess <= 22; guess++) {
            String path = guess % 2 == 0 ? "/metrics" : "/api/v1/namespaces";
            assertThat(client.get(path, "Authorization", "Bearer guess").statusCode())
                    .isEqualTo(guess <= 20 ? 401 : 429);
            assertThat(client.get(path, "Authorization", valid).statusCode()).isEqualTo(200);
        }
    }

    @Test
    void metrics_requireTheToken_forHeadRequestsToo() throws IOException {
        RawHttpClient rawClient = new RawHttpClient(fixture.certificates, fixture.console.port());
        assertThat(rawClient.request("HEAD", "/metrics").status()).isEqualTo(401);
        String token = token();
        Response head = rawClient.request("HEAD", "/metrics", "Authorization: Bearer " + token);
        assertThat(head.status()).isEqualTo(200);
        assertThat(head.body()).isEmpty();
        assertThat(rawClient
                        .request("GET", "/metrics", "Authorization: Bearer " + token)
                        .body())
                .contains("# TYPE rollcall_");
    }

    @Test
    void everyMethod_requiresTheToken() throws IOException {
        for (String method : "GET HEAD OPTIONS TRACE POST PUT PATCH DELETE QUERY CONNECT PROPFIND X".split(" ")) {
            assertRequiresTheToken(method);
        }
    }

    private void assertRequiresTheToken(String method) throws IOException {
        Response response = new RawHttpClient(fixture.certificates, fixture.console.port())
                .request(method, "/metrics", "Content-Length: 0");
        // Jetty rejects CONNECT with a path before the token is checked.
        assertThat(response.status()).isEqualTo(method.equals("CONNECT") ? 400 : 401);
        assertThat(response.headers())
                .containsEntry("cache-control", "no-store")
                .containsKey("content-security-policy")
                .doesNotContainKeys("server", "allow");
    }

    @Test
    void i4_onlyARequestWithTheToken_usesReservedCapacity() throws IOException {
        ScrapeToken stored = ScrapeToken.open(fixture.data, new FakeRecordStore(), new SecureRandom());
        MetricsEndpoint endpoint = new MetricsEndpoint(() -> "", stored, _ -> Optional.empty(), _ -> {
            throw new AssertionError("no request is sent");
        });
        assertThat(endpoint.caller("Bearer " + token())).hasValue(Requester.METRICS);
        assertThat(endpoint.caller("Bearer guess")).isEmpty();
        assertThat(endpoint.caller(null)).isEmpty();
    }
}
