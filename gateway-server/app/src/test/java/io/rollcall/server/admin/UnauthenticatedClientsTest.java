package io.rollcall.server.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.server.admin.RawHttpClient.Response;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests the responses to well-formed and malformed requests from clients that have no session and no token. */
class UnauthenticatedClientsTest {
    /** Responses to unauthenticated clients are limited only in number, so each must be small. */
    private static final int MAX_PUBLIC_RESPONSE_BYTES = 64 * 1024;

    private static final List<String> METHODS = Boolean.getBoolean("rollcall.all")
            ? List.of(
                    "GET",
                    "HEAD",
                    "OPTIONS",
                    "TRACE",
                    "POST",
                    "PUT",
                    "PATCH",
                    "DELETE",
                    "QUERY",
                    "CONNECT",
                    "PROPFIND",
                    "X")
            : List.of("GET", "HEAD", "POST", "PUT", "PATCH", "DELETE");
    /** The sign-in page and the probes. */
    private static final Set<String> PUBLIC_PATHS = Set.of("/signin", "/livez", "/readyz");

    @TempDir
    private static Path directory;

    private static GatewayFixture fixture;
    private static RawHttpClient rawClient;
    private static HttpClient keepAliveClient;

    @BeforeAll
    static void start() throws IOException, GeneralSecurityException {
        // Only a member of a cluster has all routes.
        fixture = GatewayFixture.with(directory, List.of("alpha", "beta"), GatewayFixture.clusterOptions());
        rawClient = new RawHttpClient(fixture.certificates, fixture.console.port());
        keepAliveClient = HttpClient.newBuilder()
                .version(HttpClient.Version.HTTP_1_1)
                .sslContext(fixture.certificates.tls())
                .build();
    }

    @AfterAll
    static void stop() {
        if (fixture != null) { // It is null if etcd is missing.
            fixture.close();
        }
    }

    /**
     * Verifies that a client cannot bypass authentication on any route by switching the HTTP method, for example from
     * GET to HEAD.
     */
    @Test
    @Tag("e2e")
    void everyRouteAndMethod_requiresASessionOrToken() throws IOException {
        Set<String> paths = ConsoleEndpoints.paths(fixture.console);
        assertThat(paths).contains("/livez", "/", "/account", "/api/v1/events", "/gateways");
        for (String path : paths) {
            String concrete = path.replaceAll("\\{\\w+}|\\*", "x");
            for (String method : METHODS) {
                if (concrete.isEmpty()
                        || PUBLIC_PATHS.contains(path) && Set.of("GET", "HEAD").contains(method)) {
                    continue;
                }
                for (String origin : List.of("X-Nothing", "Sec-Fetch-Site")) {
                    Response response = send(method, concrete, origin, "same-origin");
                    assertThat(response.status())
                            .as("%s %s, %s: %s", method, concrete, origin, response)
                            .isGreaterThanOrEqualTo(300)
                            .isLessThan(500);
                    if (method.equals("GET") && concrete.startsWith("/") && !concrete.startsWith("/assets/")) {
                        // A signed-in user would get 404 for most of these paths, so require the demand to sign in.
                        assertThat(response.status()).as(concrete).isEqualTo(401);
                    }
                    assertHardened(response);
                }
            }
        }
    }

    /**
     * Sends a request over a keep-alive connection, because a new TLS handshake for each of about a thousand requests
     * would take almost a minute. Requests that HttpClient cannot send, such as CONNECT, use a raw socket instead.
     */
    private static Response send(String method, String path, String header, String value) throws IOException {
        if (method.equals("CONNECT") || !path.startsWith("/")) {
            return rawClient.request(method, path, header + ": " + value, "Content-Length: 0");
        }
        HttpRequest request = HttpRequest.newBuilder(URI.create("https://localhost:" + fixture.console.port() + path))
                .method(method, HttpRequest.BodyPublishers.noBody())
                .header(header, value)
                .build();
        try {
            HttpResponse<String> response = keepAliveClient.send(request, HttpResponse.BodyHandlers.ofString());
            Map<String, String> headers = new TreeMap<>();
            response.headers().map().forEach((name, values) -> headers.put(name, String.join(",", values)));
            return new Response(response.statusCode(), headers, response.body());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new AssertionError(e);
        }
    }

    static Stream<String> malformed() {
        String host = "Host: localhost\r\n";
        return Stream.of(
                "nonsense\r\n\r\n",
                "GET\r\n\r\n",
                "GET / HTTP/9.9\r\n" + host + "\r\n",
                "GET /%zz HTTP/1.1\r\n" + host + "Connection: close\r\n\r\n",
                "GET /%00 HTTP/1.1\r\n" + host + "Connection: close\r\n\r\n",
                "GET /%c0%af HTTP/1.1\r\n" + host + "Connection: close\r\n\r\n",
                "GET /a/..;/b HTTP/1.1\r\n" + host + "Connection: close\r\n\r\n",
                "GET /%2e%2e/ HTTP/1.1\r\n" + host + "Connection: close\r\n\r\n",
                "GET /../../x HTTP/1.1\r\n" + host + "Connection: close\r\n\r\n",
                "GET http://[::1/ HTTP/1.1\r\n" + host + "Connection: close\r\n\r\n",
                "GET / HTTP/1.1\r\nConnection: close\r\n\r\n",
                "GET / HTTP/1.1\r\nHost: a b\r\nConnection: close\r\n\r\n",
                "GET / HTTP/1.1\r\nHost: @:@\r\nConnection: close\r\n\r\n",
                "GET / HTTP/1.1\r\nHost: one\r\nHost: two\r\nConnection: close\r\n\r\n",
                "GET / HTTP/1.1\r\n" + host + "no colon\r\n\r\n",
                "GET / HTTP/1.1\r\n" + host + "A: " + "x".repeat(40_000) + "\r\n\r\n",
                "GET /" + "x".repeat(40_000) + " HTTP/1.1\r\n" + host + "\r\n",
                "OPTIONS * HTTP/1.1\r\n" + host + "Connection: close\r\n\r\n",
                "CONNECT example.org:443 HTTP/1.1\r\n" + host + "Connection: close\r\n\r\n",
                "POST /signin HTTP/1.1\r\n" + host + "Content-Length: x\r\n\r\n",
                "POST /signin HTTP/1.1\r\n" + host + "Content-Length: 1\r\nTransfer-Encoding: chunked\r\n\r\n0\r\n\r\n",
                "POST /signin HTTP/1.1\r\n" + host + "Transfer-Encoding: chunked\r\n\r\nzz\r\n",
                "POST /signin HTTP/1.1\r\n" + host + "Transfer-Encoding: gzip\r\n\r\n",
                "POST /signin HTTP/1.1\r\n" + host + "Expect: something\r\nContent-Length: 1\r\n\r\nx",
                "POST /signin HTTP/1.1\r\n" + host + "Connection: close\r\nContent-Length: 20000\r\n\r\n"
                        + "x".repeat(20_000),
                "GET /ws HTTP/1.1\r\n" + host
                        + "Sec-WebSocket-Version: 13\r\nUpgrade: websocket\r\nConnection: close\r\n\r\n",
                "GET / HTTP/1.1\r\n" + host + "Sec-WebSocket-Version: 13\r\nConnection: close\r\n\r\n",
                "PRI * HTTP/2.0\r\n\r\nnonsense instead of SM");
    }

    /**
     * Verifies that malformed requests get the console's own error response and never one of Jetty's default error
     * pages.
     */
    @ParameterizedTest
    @MethodSource("malformed")
    void malformedRequest_getsTheUsualSecurityHeaders(String text) throws IOException {
        Response response = rawClient.send(text);
        // A well-formed request from this client would get 401 or 403.
        assertThat(response.status()).isBetween(400, 505).isNotIn(401, 403);
        assertHardened(response);
    }

    /**
     * Verifies that the server closes the connection after refusing a CONNECT request, instead of keeping it open for a
     * tunnel. Jetty refuses the request if the Host header differs from the target. Otherwise the console refuses it.
     */
    @ParameterizedTest
    @CsvSource({"localhost, 400", "example.org:443, 403"})
    void refusedConnectRequest_closesTheConnection(String host, int status) throws IOException {
        // The request has no "Connection: close", which would make the server close the connection after any method.
        Response response = rawClient.send("CONNECT example.org:443 HTTP/1.1\r\nHost: " + host + "\r\n\r\n");
        assertThat(response.status()).isEqualTo(status);
        assertThat(response.headers()).containsEntry("connection", "close");
    }

    private static void assertHardened(Response response) {
        assertThat(response.headers())
                .containsEntry("x-content-type-options", "nosniff")
                .containsEntry("cache-control", "no-store")
                .doesNotContainKeys("server", "x-powered-by", "allow")
                .hasEntrySatisfying(
                        "content-security-policy",
                        policy -> assertThat(policy).contains("default-src 'none'", "frame-ancestors 'none'"));
        assertThat(response.body())
                .doesNotContainIgnoringCase("jetty")
                .doesNotContain("org.eclipse", "io.javalin", "\tat ", "badMessage", "servlet");
    }

    @Test
    void publicResponses_areSmall() throws IOException {
        String page = rawClient.request("GET", "/signin").body();
        Matcher assetDirectory = Pattern.compile("/assets/\\w+/").matcher(page);
        assertThat(assetDirectory.find()).isTrue();
        for (String name : List.of("console.css", "theme.js", "live.js", "icon.svg", "parts.js")) {
            Response asset = rawClient.request("GET", assetDirectory.group() + name);
            assertThat(asset.status()).isEqualTo(200);
            assertThat(asset.body().length()).isBetween(1, MAX_PUBLIC_RESPONSE_BYTES);
        }
        assertThat(page.length()).isLessThan(MAX_PUBLIC_RESPONSE_BYTES);
    }

    @Test
    void i4_theNumberOfFields_isBounded() throws IOException {
        assertThat(statusWith("A: b\r\n".repeat(90) + "A: b")).isEqualTo(200);

        assertThat(statusWith("A: b\r\n".repeat(100) + "A: b")).isEqualTo(431);
    }

    private static int statusWith(String headers) throws IOException {
        return rawClient.request("GET", "/signin", headers).status();
    }

    @Test
    void aLongUrl_isRedirectedToTheSignInPage() throws IOException {
        assertThat(rawClient
                        .request("GET", "/?" + "a=b&".repeat(4_000), "Accept: text/html")
                        .headers())
                .containsEntry("location", "/signin?next=%2F");
    }

    /** Browsers send whatever other applications have stored, even if it violates RFC 6265. */
    @Test
    void cookiesOfASharedDomain_doNotHideTheSession() throws IOException {
        String session = "; __Host-rollcall=" + fixture.newSession();
        Browser http2 = fixture.newBrowser();
        String large = "a=" + "x".repeat(4_000);
        for (String others : List.of(
                String.join("; ", Collections.nCopies(6, large)),
                "consent={\"ads\":false, \"v\":[1,2]}",
                "name=two words",
                "nameless",
                "a[b]=c",
                "$Version=1",
                "open=\"quote")) {
            assertThat(http2.get("/", "Cookie", others + session).statusCode())
                    .as(others)
                    .isEqualTo(200);
            assertThat(rawClient
                            .request("GET", "/", "Cookie: " + others + session)
                            .status())
                    .as(others)
                    .isEqualTo(200);
        }
    }
}
