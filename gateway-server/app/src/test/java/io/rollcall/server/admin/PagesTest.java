package io.rollcall.server.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rollcall.server.access.auth.LastRefusal;
import io.rollcall.server.base.alarm.Alarm;
import io.rollcall.server.base.error.Refusal;
import io.rollcall.server.base.identity.Caller.NodeCaller;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.base.identity.NodeId;
import io.rollcall.server.store.audit.Audit;
import io.rollcall.server.store.audit.AuditEvent;
import io.rollcall.text.Durations;
import java.io.IOException;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** Tests the content and the response headers of the console's pages and JSON API. */
class PagesTest extends GatewayConsoleTest {
    private static final String MARKUP = "\"><marquee>";

    private Browser browser;

    @BeforeEach
    void signIn() throws IOException {
        browser = fixture.signedIn();
    }

    @Test
    void emptyGateway_showsHowToConnect() {
        assertThat(browser.get("/").body())
                .contains("First steps", "<code>" + fixture.gateway.address() + "</code>", "RegisterNode");
    }

    @Test
    void namespaces_areShownWithLeadersAndIssues() {
        fixture.register("alpha", 41, List.of(TestNode.leader(1), TestNode.node(2)));
        fixture.register("beta", 3, List.of(TestNode.leader(6), TestNode.node(7)));
        fixture.raiseAlarm("The trust bundle is invalid", "beta");
        assertThat(browser.get("/namespaces").body())
                .contains("data-namespace=\"alpha\"", "data-namespace=\"beta\"", "node 1", "10.0.0.1:50051")
                .contains("The trust bundle is invalid");
        assertThat(browser.get("/").body())
                .contains("The trust bundle is invalid", "its remedy", " ago")
                .contains("data-severity=\"problem\"", "data-events=\"/api/v1/events\"");
    }

    @Test
    void overview_showsGatewayIssues() {
        fixture.register("alpha", 1, List.of(TestNode.leader(1)));
        fixture.raiseAlarm("the new certificate cannot be used");

        assertThat(browser.get("/").body())
                .contains("<span class=\"summary\">gateway: the new certificate cannot be used</span>", "its remedy")
                .contains("data-testid=\"alerts\">1</span>");
    }

    @Test
    void namespacePage_showsEveryNodeWithItsState() {
        fixture.register("alpha", 0, List.of(TestNode.node(2), TestNode.failed(3)));
        fixture.gateway.passSeconds(12);
        fixture.register("alpha", 18_204, List.of(TestNode.leader(1)));
        String page = browser.get("/namespaces/alpha").body();

        assertThat(page).contains("data-node-id=\"1\" data-state=\"ready\" data-leader=\"true\"");
        assertThat(page).contains("data-node-id=\"2\" data-state=\"suspected\" data-leader=\"false\"");
        assertThat(page).contains("data-node-id=\"3\" data-state=\"failed\"");
        assertThat(page).contains("data-testid=\"leader\" data-leader=\"1\"", "Term 18\u202f204");
        assertThat(page).contains("0.0 s ago", "12 s ago").containsOnlyOnce("1 missed");
        assertThat(page).contains("Epoch 1");
        for (String word : List.of("epoch", "term", "policy")) {
            assertThat(page).contains("popovertarget=\"about-" + word + "\"", "id=\"about-" + word + "\" popover");
        }
    }

    @Test
    void nodeMetadata_isHtmlEscaped() {
        String hostile = "<script>alert(1)</script>\"' onmouseover=\"x";
        fixture.register("alpha", 1, List.of(TestNode.node(1, Map.of(hostile, hostile))));
        String page = browser.get("/namespaces/alpha").body();

        assertThat(page).doesNotContain("<script>alert").contains("&lt;script&gt;alert(1)&lt;/script&gt;");
    }

    /** Records the refusals directly, so that the test does not depend on which messages repeat a caller's input. */
    @Test
    void refusalMessages_areHtmlEscaped() throws IOException {
        NamespaceName alpha = new NamespaceName("alpha");
        fixture.join("alpha", TestNode.failed(17));
        Instant now = fixture.gateway.clock.instant();
        Audit audit = fixture.gateway.audit;
        audit.trail()
                .record(AuditEvent.of(now, AuditEvent.Kind.REFUSAL)
                        .in(alpha)
                        .with("caller", "node/17")
                        .refused(Refusal.TOKEN_INVALID.name())
                        .with("message", MARKUP));
        audit.lastRefusals()
                .put(
                        new NodeCaller(alpha, NodeId.of(17)),
                        new LastRefusal(
                                LastRefusal.Stage.TOKEN,
                                Refusal.TOKEN_INVALID,
                                MARKUP,
                                LastRefusal.Evidence.VERIFIED,
                                "",
                                "",
                                "",
                                now));
        audit.reloads().refused(Alarm.Subject.of(Alarm.AlarmType.CONFIGURATION), MARKUP);

        for (String path : List.of(
                "/events?kind=refusal",
                "/events/" + fixture.eventId("kind=refusal"),
                "/namespaces/alpha/nodes/17",
                "/connect?namespace=alpha&node=17",
                "/security")) {
            assertEscaped(browser.get(path));
        }
    }

    @Test
    void refusedInput_isHtmlEscaped() {
        assertEscaped(browser.get("/namespaces?order=" + URLEncoder.encode(MARKUP, StandardCharsets.UTF_8)));
        assertEscaped(browser.post(
                "/namespaces/alpha/settings", Map.of("csrf", browser.csrf(), "quota-nodes", MARKUP, "reason", MARKUP)));
    }

    @Test
    void aNamespaceName_cannotContainMarkup() {
        assertThat(NamespaceName.parse("a-b")).isPresent();
        for (String name : List.of("a<b", "a>b", "a&b", "a\"b", "a'b")) {
            assertThat(NamespaceName.parse(name)).as(name).isEmpty();
        }
        String name = URLEncoder.encode(MARKUP, StandardCharsets.UTF_8);
        for (String prefix : List.of("/namespaces/", "/connect?namespace=", "/events?namespace=")) {
            assertThat(browser.get(prefix + name).body())
                    .as(prefix)
                    .contains("<main")
                    .doesNotContain("<marquee");
        }
    }

    private static void assertEscaped(HttpResponse<String> page) {
        assertThat(page.body()).as("%s", page.uri()).contains("&lt;marquee&gt;").doesNotContain("<marquee");
    }

    @Test
    void fragment_omitsThePageLayout() {
        fixture.register("alpha", 1, List.of(TestNode.leader(1)));
        HttpResponse<String> fragment = browser.get("/namespaces/alpha", "Rollcall-Refresh", "true");

        assertThat(fragment.body())
                .contains("data-node-id=\"1\"", " data-hash=\"")
                .doesNotContain("<html", "csrf");
    }

    @Test
    void everyResponse_hasSecurityHeaders() {
        for (String path : new String[] {"/", "/signin", "/nothing", "/api/v1/namespaces", "/api/v1/nothing"}) {
            Map<String, List<String>> headers = browser.get(path).headers().map();
            assertThat(headers)
                    .containsEntry(
                            "content-security-policy",
                            List.of(
                                    "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self' data:;"
                                            + " connect-src 'self'; form-action 'self'; frame-ancestors 'none'; base-uri 'none'"))
                    .containsEntry("x-content-type-options", List.of("nosniff"))
                    .containsEntry("referrer-policy", List.of("same-origin"))
                    .containsEntry("cache-control", List.of("no-store"))
                    .doesNotContainKeys("strict-transport-security", "server");
        }
    }

    @Test
    void pages_containNoInlineScriptOrStyle() {
        fixture.register("alpha", 1, List.of(TestNode.leader(1)));
        for (String path : new String[] {"/", "/namespaces", "/namespaces/alpha", "/account", "/nothing"}) {
            assertThat(browser.get(path).body())
                    .doesNotContainPattern(Pattern.compile(
                            "<script(?![^>]*src=)|<style|\\sstyle=|\\son[a-z]+=|(src|href|action)=\"https?://"));
        }
    }

    /**
     * Verifies that each page links to a working JSON version of its data, and shows a shell command that the user can
     * copy.
     */
    @Test
    @InCluster
    void everyPage_hasAnApiMenuInItsHeader_withAJsonLinkAndAShellCommand() throws Exception {
        fixture.register("alpha", 1, List.of(TestNode.leader(1)));

        Pattern apiMenu = Pattern.compile("(?s)>API</summary>.*?href=\"([^\"]+)\".*data-copy=\"([^\"]+)\".*<main ");
        for (String path : List.of(
                "/",
                "/namespaces?show=attention&text=a",
                "/namespaces/alpha",
                "/namespaces/alpha/nodes/1",
                "/namespaces/alpha/settings",
                "/namespaces/alpha/events",
                "/events?kind=refusal&namespace=alpha",
                "/events/" + fixture.eventId("namespace=alpha"),
                "/security",
                "/gateways",
                "/connect?namespace=alpha&node=7",
                "/accounts",
                "/api-tokens")) {
            String page = browser.get(path).body();
            String main = page.substring(page.indexOf("<main "));
            assertThat(main).as(path).doesNotContain("curl ", "rollcall node list --", "rollcall doctor --");
            Matcher found = apiMenu.matcher(page);
            assertThat(found.find()).as(path).isTrue();
            HttpResponse<String> json = browser.get(found.group(1).replace("&amp;", "&"));
            assertThat(json.statusCode()).as(path).isEqualTo(200);
            assertThat(json.headers().firstValue("Content-Type"))
                    .hasValueSatisfying(type -> assertThat(type).startsWith("application/json"));
            assertThat(found.group(2))
                    .as(path)
                    .containsPattern("^rollcall (node list|namespace show) alpha$|^rollcall [a-z]+ --target "
                            + fixture.gateway.address() + " |https://localhost:" + fixture.console.port() + "/api/v1/");
        }
    }

    @Test
    void assets_areCachedByVersion() {
        String page = fixture.newBrowser().get("/signin").body();
        var path = Pattern.compile("/assets/[0-9a-f]{12}/console\\.css").matcher(page);
        assertThat(path.find()).isTrue();

        HttpResponse<String> css = fixture.newBrowser().get(path.group());
        assertThat(css.statusCode()).isEqualTo(200);
        assertThat(css.headers().firstValue("Cache-Control")).hasValue("public, max-age=31536000, immutable");
        assertThat(fixture.newBrowser().get("/assets/000000000000/console.css").statusCode())
                .isEqualTo(404);
    }

    @Test
    void unknownPaths_return404AsHtmlOrJson() {
        HttpResponse<String> page = browser.get("/namespaces/nobody");
        assertThat(page.statusCode()).isEqualTo(404);
        assertThat(page.body()).contains("Page not found", "Namespace not found");
        assertThat(browser.get("/nothing").body()).contains("Page not found");

        HttpResponse<String> json = browser.get("/api/v1/namespaces/nobody/nodes");
        assertThat(json.statusCode()).isEqualTo(404);
        assertThat(json.body()).startsWith("{\"error\":\"not_found\",\"message\":");
    }

    @Test
    void brokenGateway_showsNoStackTrace() throws Exception {

        for (String path : new String[] {"/namespaces/alpha", "/api/v1/namespaces/alpha"}) {
            fixture.gateway.failSummaries(1);
            HttpResponse<String> response = browser.get(path);
            assertThat(response.statusCode()).isEqualTo(500);
            assertThat(response.body())
                    .contains("journalctl -u rollcall-gateway")
                    .doesNotContain("at io.", "Exception");
        }
    }

    @Test
    void malformedRequest_revealsNoServerDetails() throws IOException {
        try (SSLSocket socket = (SSLSocket)
                fixture.certificates.tls().getSocketFactory().createSocket("localhost", fixture.console.port())) {
            socket.getOutputStream()
                    .write("GET /%zz HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n"
                            .getBytes(StandardCharsets.US_ASCII));
            String response = new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            assertThat(response).startsWith("HTTP/1.1 400").doesNotContainIgnoringCase("jetty", "Exception", "at org.");
        }
    }

    @Test
    void json_isTheSameStateInSnakeCase() throws IOException {
        Instant start = Instant.now();
        fixture.join("alpha", TestNode.node(2));
        fixture.gateway.passSeconds(12);
        fixture.register("alpha", 7, List.of(TestNode.leader(1)));

        JsonNode all = json("/api/v1/namespaces").get("namespaces");
        assertThat(all).hasSize(2);
        assertThat(all.get(0).get("name").asString()).isEqualTo("alpha");
        assertThat(all.get(0).get("leader").get("node_id").asInt()).isEqualTo(1);
        assertThat(all.get(0).get("nodes").get("suspected").asInt()).isEqualTo(1);
        assertThat(all.get(0).get("bootstrap").asString()).isEqualTo("confirmed");

        JsonNode namespace = json("/api/v1/namespaces/alpha");
        assertThat(namespace.get("revision").asLong())
                .isEqualTo(fixture.state("alpha").revision());
        assertThat(namespace.at("/settings/heartbeat-interval").asString()).isEqualTo("5s");
        assertThat(namespace.at("/settings/node-timeout").asString()).isEqualTo("15s");

        JsonNode node = json("/api/v1/namespaces/alpha/nodes").get("nodes").get(1);
        assertThat(node.get("node_id").asInt()).isEqualTo(2);
        assertThat(node.get("host").asString()).isEqualTo("10.0.0.2");
        assertThat(node.get("state").asString()).isEqualTo("suspected");
        Duration age = Durations.parse(
                json("/api/v1/namespaces/alpha/nodes/2").get("heartbeat_age").asString());
        assertThat(age.minusSeconds(12)).isBetween(Duration.ofMillis(-1), Duration.between(start, Instant.now()));
        assertThat(Instant.parse(node.get("last_seen").asString())).isBefore(Instant.now());
        assertThat(node.has("joined_at")).isTrue();
    }

    @Test
    void browsersGetHttp2() {
        assertThat(browser.get("/").version()).isEqualTo(HttpClient.Version.HTTP_2);
    }

    @Test
    @Tag("e2e")
    void rsaKeys_areSupported_andAWrongKeyGivesAClearError() throws Exception {
        Certificates rsa = Certificates.writeTo(directory, "RSA");
        try (GatewayFixture other = startWith(rsa.chain(), rsa.key())) {
            assertThat(new Browser(rsa, other.console.port()).get("/signin").statusCode())
                    .isEqualTo(200);
        }
        assertThatThrownBy(() -> startWith(rsa.chain(), fixture.certificates.key()))
                .hasMessageContaining("does not belong to the certificate");
        Path nothing = Files.writeString(directory.resolve("nothing.pem"), "nothing");
        assertThatThrownBy(() -> startWith(rsa.chain(), nothing)).hasMessageContaining("contains no private key");

        // At startup, the node port refuses these files before the console reads them.
        assertThatThrownBy(() -> fixture.console.reloadCertificate(rsa.chain(), fixture.certificates.key()))
                .isInstanceOf(IOException.class)
                .hasMessage(
                        fixture.certificates.key() + " is not the private key of any certificate in " + rsa.chain());
        assertThatThrownBy(() -> fixture.console.reloadCertificate(rsa.chain(), nothing))
                .isInstanceOf(IOException.class)
                .hasMessageContaining(nothing + " contains no private key");
        assertThat(fixture.newBrowser().get("/signin").statusCode())
                .as("the previous certificate")
                .isEqualTo(200);
    }

    private JsonNode json(String path) throws IOException {
        HttpResponse<String> response = browser.get(path);
        assertThat(response.statusCode()).isEqualTo(200);
        return new ObjectMapper().readTree(response.body());
    }

    private GatewayFixture startWith(Path chain, Path key) throws Exception {
        return GatewayFixture.with(
                Files.createTempDirectory(directory, "other"),
                namespaces(),
                Map.of("tls-certificate", chain.toString(), "tls-key-file", key.toString()));
    }
}
