package io.rollcall.adminui;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Tests that {@code /metrics} requires a bearer token. The token must be either the one that the gateway writes to its
 * {@code metrics-token} file, or an API token that has access to all namespaces.
 */
class MetricsPageTest extends ConsoleTest {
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
        assertThat(response.body()).isEqualTo("nodes 3\n");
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
            assertThat(response.body()).doesNotContain("nodes").doesNotContain(token());
        }
    }

    /**
     * The metrics endpoint also accepts API tokens, so that Prometheus can scrape a whole gateway cluster with one
     * credential. An API token is valid on every gateway, whereas each gateway has its own metrics-token file.
     */
    @Test
    void apiToken_isAccepted_onlyIfItCoversAllNamespaces() throws Exception {
        assertThat(scrape("Bearer " + fixture.createToken("prometheus", "viewer"))
                        .statusCode())
                .isEqualTo(200);
        assertThat(scrape("Bearer " + fixture.createToken("tenant", "administrator", "alpha"))
                        .statusCode())
                .isEqualTo(401);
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
}
