package io.rollcall.systemtests.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.javalin.Javalin;
import io.rollcall.server.access.https.limits.Requester;
import io.rollcall.server.admin.Browser;
import io.rollcall.server.admin.GatewayConsoleTest;
import io.rollcall.server.admin.RawHttpClient;
import io.rollcall.server.admin.RawHttpClient.Response;
import io.rollcall.server.api.health.HealthProbes;
import java.io.Closeable;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests {@code /livez} and {@code /readyz} with the requests that load balancers and orchestrators send. */
@Tag("e2e")
class ProbeRequestsIT extends GatewayConsoleTest {

    private RawHttpClient prober;

    @BeforeEach
    void createProber() {
        prober = new RawHttpClient(fixture.certificates, fixture.console.port());
    }

    /**
     * Asserts the response to both GET and HEAD. HEAD is checked because Javalin's default HEAD handler would always
     * return 200.
     */
    private void assertResponse(String path, int status, String body) throws IOException {
        Response get = prober.request("GET", path);
        assertThat(get.status()).as("GET %s: %s", path, get).isEqualTo(status);
        assertThat(get.body()).isEqualTo(body);
        Response head = prober.request("HEAD", path);
        assertThat(head.status()).as("HEAD %s: %s", path, head).isEqualTo(status);
        assertThat(head.body()).isEmpty();
        for (Response response : List.of(get, head)) {
            assertThat(response.headers())
                    .containsEntry("content-type", "text/plain;charset=utf-8")
                    .containsEntry("cache-control", "no-store")
                    .containsEntry("x-content-type-options", "nosniff")
                    .containsKey("content-security-policy")
                    .doesNotContainKeys("set-cookie", "server", "location");
        }
    }

    @Test
    void healthyGateway_isLiveAndReady() throws IOException {
        assertResponse("/livez", 200, "ok\n");
        assertResponse("/readyz", 200, "ok\n");
        assertThat(fixture.newBrowser().get("/readyz?verbose").body())
                .as("the body contains no details, even over HTTP/2 and with the verbose parameter")
                .isEqualTo("ok\n");
    }

    @Test
    void aGatewayThatIsNotReady_isLive() throws IOException {
        fixture.gateway.freshness.isBehind = true;
        assertResponse("/livez", 200, "ok\n");
        assertResponse("/readyz", 503, "not ready\n");
    }

    @Test
    void allowStale_alsoPassesAtAGatewayThatServesStaleReads() throws IOException {
        assertResponse("/readyz?allow-stale", 200, "ok\n");
        fixture.gateway.freshness.isBehind = true;
        assertResponse("/readyz?allow-stale", 503, "not ready\n");
        fixture.gateway.freshness.isBehind = false;
        fixture.gateway.freshness.age = Duration.ofSeconds(5);
        Closeable failure = fixture.failAuditLog();
        try (failure) {
            assertResponse("/readyz?allow-stale", 200, "ok\n");
            assertResponse("/readyz", 503, "not ready\n");
        }
    }

    @Test
    void gatewayThatIsNotLive_returns503() throws Exception {
        HealthProbes probes = new HealthProbes(() -> false, () -> false, () -> false);
        Javalin server =
                Javalin.create(config -> probes.register(config.routes)).start("localhost", 0);
        try {
            HttpResponse<String> response = HttpClient.newHttpClient()
                    .send(
                            HttpRequest.newBuilder(URI.create("http://localhost:" + server.port() + "/livez"))
                                    .build(),
                            HttpResponse.BodyHandlers.ofString());
            assertThat(response.statusCode()).isEqualTo(503);
            assertThat(response.body()).isEqualTo("not live\n");
        } finally {
            server.stop();
        }
    }

    @Test
    void signInRateLimit_doesNotAffectProbes() throws IOException {
        for (int i = 0; i < 8; i++) {
            fixture.newBrowser().signIn("no-such-password");
        }
        assertThat(fixture.newBrowser().signIn(fixture.password()).statusCode()).isEqualTo(429);
        assertResponse("/livez", 200, "ok\n");
        assertResponse("/readyz", 200, "ok\n");
    }

    /**
     * Kubernetes treats a redirect as a successful probe. If a misspelled probe path were redirected to the sign-in
     * page, the probe would never fail.
     */
    @ParameterizedTest
    @ValueSource(strings = {"/healthz", "/livez/", "/"})
    void misspelledPath_returns401_insteadOfARedirect(String path) throws IOException {
        for (String method : List.of("GET", "HEAD")) {
            assertThat(prober.request(method, path, "Accept: */*").status()).isEqualTo(401);
            assertThat(prober.request(method, path).status()).isEqualTo(401);
        }
    }

    /**
     * Verifies that a probe request does not reset a session's idle timer, even if the request carries the session
     * cookie.
     */
    @ParameterizedTest
    @ValueSource(strings = {"/livez", "/readyz"})
    void probe_doesNotExtendASession(String path) throws IOException {
        Browser browser = fixture.signedIn();
        fixture.advanceTime(Duration.ofMinutes(20));
        HttpResponse<String> response = browser.get(path);
        assertThat(response.statusCode()).isEqualTo(200);
        assertThat(response.headers().allValues("Set-Cookie")).isEmpty();
        fixture.advanceTime(Duration.ofMinutes(20));
        assertThat(browser.get("/account").statusCode())
                .as("the session has been idle for 40 minutes")
                .isEqualTo(303);
    }

    @Test
    void otherMethods_areRefused() throws IOException {
        for (String method : "OPTIONS TRACE POST PUT PATCH DELETE QUERY CONNECT PROPFIND X".split(" ")) {
            assertRefused(method);
        }
    }

    private void assertRefused(String method) throws IOException {
        for (String path : List.of("/livez", "/readyz")) {
            Response response = prober.request(method, path, "Content-Length: 0");
            assertThat(response.status()).as("%s %s", method, path).isBetween(400, 499);
            assertThat(response.headers())
                    .containsEntry("cache-control", "no-store")
                    .containsKey("content-security-policy")
                    .doesNotContainKeys("server", "allow");
        }
    }

    @Test
    void i4_probes_useReservedCapacity_butStayUnauthenticated() {
        HealthProbes probes = new HealthProbes(() -> true, () -> true, () -> false);
        assertThat(probes.caller("Bearer anything")).hasValue(Requester.PROBE);
        assertThat(Requester.PROBE.isAuthenticated()).isFalse();
    }
}
