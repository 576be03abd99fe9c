package io.rollcall.server.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.server.base.config.KubernetesRule;
import io.rollcall.server.base.config.NamespaceKey;
import io.rollcall.server.base.config.NamespaceSettings;
import io.rollcall.server.base.config.NodeIdRange;
import io.rollcall.server.store.records.RecordStore;
import io.rollcall.server.tenant.change.Revocation;
import io.rollcall.server.tenant.identity.EnrolledIdentity;
import io.rollcall.server.tenant.jointoken.JoinTokenRecord;
import io.rollcall.server.tenant.namespace.record.Authority;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the pages of managed namespaces. The namespace alpha is managed, and the namespace files is not. */
@Tag("e2e")
class EnrollmentPagesTest extends GatewayConsoleTest {
    private static final String PAGE = "/namespaces/alpha";
    private static final String TOKENS = PAGE + "/join-tokens";
    private static final String SETTINGS = PAGE + "/settings";
    private static final String TOKEN = "token0000001";
    private static final Duration MINUTE = Duration.ofMinutes(1);

    private TestEnrollment enrollment;
    private JoinTokenRecord token;
    private Browser admin;

    @Override
    Map<String, String> options() throws IOException, GeneralSecurityException {
        return TestEnrollment.options(directory);
    }

    @Override
    List<String> namespaces() {
        return List.of("files");
    }

    @BeforeEach
    void createNamespaces() throws IOException {
        enrollment = new TestEnrollment(fixture);
        enrollment.create("alpha");
        fixture.join("alpha", TestNode.leader(1));
        token = enrollment.addToken("alpha", TOKEN, 2, MINUTE);
        admin = fixture.signedIn();
    }

    /** @param fields alternating names and values */
    private static HttpResponse<String> submit(Browser browser, String path, String... fields) {
        Map<String, String> form = new HashMap<>(Map.of(
                "csrf",
                browser.csrf(),
                "reason",
                "stolen",
                "lifetime",
                "1h",
                "uses",
                "1",
                "namespace",
                "alpha",
                "bootstrap-policy",
                "once"));
        for (int i = 0; i < fields.length; i += 2) {
            form.put(fields[i], fields[i + 1]);
        }
        return browser.post(path, form);
    }

    private static void assertResponse(HttpResponse<String> response, int status, String... content) {
        assertThat(response.statusCode()).as("%s", response.uri()).isEqualTo(status);
        for (String text : content) {
            assertThat(response.body()).contains(text);
        }
    }

    @Test
    void underOnce_eachTokenHasItsOwnDirectory_andNoProgramRunsUnedited() {
        List<String> pages = List.of(
                submit(admin, "/connect").body(), submit(admin, "/connect").body());

        assertThat(pages)
                .allSatisfy(page -> assertThat(page)
                        .contains("EpochFile(data_directory)", "EpochFile.in(dataDirectory)", "${SCRIPT:?")
                        .doesNotContain("join.py", "JoinCluster.java"));
        assertThat(pages.stream().map(page -> page.replaceFirst("(?s).*?ROLLCALL_CREDENTIALS=([~/\\w-]+).*", "$1")))
                .allMatch(directory -> directory.matches("~/alpha-node-\\w{4}"))
                .doesNotHaveDuplicates();
    }

    @Test
    void theTokenForm_storesTheEphemeralFlagAndTheDescription() {
        assertResponse(submit(admin, "/connect", "ephemeral", "on", "identity", "3"), 422, "only nodes with free ids");
        submit(admin, "/connect", "ephemeral", "on", "description", "<b>runners");

        assertResponse(admin.get("/namespaces/alpha/join-tokens"), 200, "(ephemeral)", "&lt;b&gt;runners");
    }

    @Test
    void aNamespace_isCreatedAndConfigured_andARefusedFormKeepsItsInput() throws Exception {
        List<Map<String, String>> before = enrollment.snapshot();
        assertResponse(
                submit(admin, "/create-namespace", "name", "beta", "credential-lifetime", "soon"),
                422,
                "credential-lifetime: ",
                "value=\"soon\"",
                "value=\"beta\"");
        assertResponse(
                submit(admin, "/create-namespace", "name", "beta", "kubernetes.stateful-set", "raft"),
                422,
                "value=\"raft\"");
        assertResponse(
                submit(admin, "/create-namespace", "name", "alpha", "credential-lifetime", "2h"),
                409,
                "already",
                "value=\"alpha\"");
        assertResponse(submit(admin, SETTINGS, "shown_values", "", "node-timeout", "7m"), 409);
        assertThat(enrollment.snapshot()).isEqualTo(before);

        assertThat(submit(admin, "/create-namespace", "name", "beta", "credential-lifetime", "")
                        .headers()
                        .firstValue("Location"))
                .hasValue("/connect?namespace=beta");
        assertResponse(
                submit(
                        admin,
                        SETTINGS,
                        "credential-lifetime",
                        "5m",
                        "discovery-credentials",
                        "certificate",
                        "kubernetes.namespace",
                        "prod",
                        "kubernetes.service-account",
                        "sa",
                        "kubernetes.stateful-set",
                        "raft",
                        "kubernetes.node-ids",
                        "0-7",
                        "kubernetes.issuer",
                        "https://localhost:1",
                        "kubernetes.jwks",
                        "https://localhost:1/keys"),
                303);

        KubernetesRule rule = new KubernetesRule(
                "prod", "sa", "raft", new NodeIdRange(0, 7), "https://localhost:1", "https://localhost:1/keys", "");
        NamespaceSettings initial = NamespaceSettings.NONE
                .with(NamespaceKey.BOOTSTRAP_POLICY, "once")
                .with(NamespaceKey.HEARTBEAT_INTERVAL, Duration.ofSeconds(5))
                .with(NamespaceKey.NODE_TIMEOUT, Duration.ofSeconds(15));
        NamespaceSettings settings = initial.with(NamespaceKey.CREDENTIAL_LIFETIME, Duration.ofMinutes(5))
                .with(NamespaceKey.DISCOVERY_CREDENTIALS, "certificate")
                .with(NamespaceKey.KUBERNETES, rule);
        assertThat(enrollment.namespace("beta").settings()).isEqualTo(initial);
        assertThat(enrollment.namespace("alpha").settings()).isEqualTo(settings);
        assertResponse(
                admin.get(SETTINGS),
                200,
                "value=\"5m\"",
                "selected>certificate",
                "does not stop the pods",
                "value=\"prod\"",
                "value=\"sa\"",
                "value=\"0-7\"",
                "/keys\"");
        assertResponse(admin.get("/create-namespace"), 200, "Do not choose it for a cluster with disks");
        assertResponse(admin.get(TOKENS), 200, "--kubernetes-token-file FILE", "rollcall/rollcall.dev/alpha");
        assertThat(admin.get("/namespaces").body()).contains(">alpha</a>", ">files</a>");
        assertResponse(admin.get(PAGE), 200, TOKENS, SETTINGS, PAGE + "/events");
        assertThat(admin.get("/namespaces/files").body())
                .contains("/files/settings")
                .doesNotContain("Join tokens");

        try (GatewayFixture plain =
                GatewayFixture.with(Files.createDirectory(directory.resolve("plain")), namespaces(), Map.of())) {
            assertResponse(plain.signedIn().get("/create-namespace"), 200, "no master key");
        }
    }

    @Test
    void aNewJoinToken_isOnlyInTheResponseThatCreatesIt() {
        String csrf = admin.csrf();
        // The header must not make the console cache this response as it caches a refresh.
        HttpResponse<String> created = admin.post(
                "/connect",
                Map.of("csrf", csrf, "namespace", "alpha", "uses", "1", "lifetime", "1h"),
                "Sec-Fetch-Site",
                "same-origin",
                "Rollcall-Refresh",
                "true");

        assertResponse(created, 200);
        String secret = Pattern.compile("\\.([\\w-]{43}) ROLLCALL_CREDENTIALS=~/alpha-node-")
                .matcher(created.body())
                .results()
                .findFirst()
                .orElseThrow()
                .group(1);
        String id = enrollment.tokens().stream()
                .filter(other -> !other.id().equals(TOKEN))
                .findFirst()
                .orElseThrow()
                .id();
        assertThat(created.headers().firstValue("Cache-Control")).hasValue("no-store");
        assertThat(fixture.audit.entries()).noneMatch(entry -> entry.contains(secret));
        for (String path : List.of("/connect", "/connect?namespace=alpha&token=" + id, TOKENS)) {
            // The page load replaces the cached rendering, so inspect the cache before and after it.
            assertThat(admin.get(path, "Rollcall-Refresh", "true").body()).doesNotContain(secret, csrf);
            assertThat(admin.get(path).body()).contains("alpha").doesNotContain(secret);
            assertThat(admin.get(path, "Rollcall-Refresh", "true").body())
                    .contains("alpha")
                    .doesNotContain(secret, csrf);
        }
    }

    @Test
    void theInputOfARefusedForm_isNotInAnotherUsersRefresh() throws IOException {
        Browser other = fixture.signedIn();
        fixture.awaitAnnounced();
        assertResponse(submit(admin, "/connect", "uses", "a-private-typo"), 422, "value=\"a-private-typo\"");
        assertThat(other.get("/connect", "Rollcall-Refresh", "true").body())
                .contains("Create join token")
                .doesNotContain("a-private-typo");
    }

    @Test
    void theTokenForm_acceptsEachKindOfIdentity_andExplainsInvalidOptions() {
        assertResponse(submit(admin, "/connect", "identity", "3", "uses", "2"), 422, "only once", "value=\"3\"");
        assertResponse(submit(admin, "/connect", "uses", "many"), 422, "invalid number of uses");
        assertResponse(submit(admin, "/connect", "identity", "ana"), 422, "operator/NAME or reader/NAME)");
        assertResponse(submit(admin, "/connect", "namespace", "files"), 409, "not a managed namespace");

        assertResponse(
                submit(admin, "/connect", "identity", "0"), 200, "rollcall register --credentials ~/alpha-node-0");
        assertResponse(submit(admin, "/connect", "identity", "0-7", "uses", "8", "lifetime", "2d"), 200);
        assertThat(submit(admin, "/connect", "identity", "reader/prom").body())
                .contains("rollcall node list --credentials ~/alpha-reader-prom")
                .doesNotContain("Heartbeats");

        assertThat(enrollment.tokens())
                .filteredOn(other -> !other.id().equals(TOKEN))
                .map(JoinTokenRecord::options)
                .map(options -> options.describe() + " " + options.maxUses() + " " + options.lifetime())
                .containsExactlyInAnyOrder("node/0 1 PT1H", "nodes 0-7 8 PT48H", "reader/prom 1 PT1H");
    }

    @Test
    void theProgress_explainsAnUnusableToken_andFollowsTheEnrolledNode() throws Exception {
        enrollment.addToken("alpha", "expired00000", 1, Duration.ofHours(2));
        assertResponse(admin.get("/connect?namespace=alpha&token=expired00000"), 200, "expired before it was used");

        enrollment.enroll(token, "node/1", Duration.ofDays(1));
        // The lease does not age, so the node appears to have sent a heartbeat after its registration.
        fixture.gateway.advanceWallClock(Duration.ofSeconds(10));
        assertResponse(admin.get("/connect?namespace=alpha&token=" + TOKEN), 200, "Node 1 is connected");
        enrollment.enroll(token, "node/2", Duration.ofDays(1));
        assertThat(admin.get("/connect?namespace=alpha&token=" + TOKEN).body())
                .contains("Enrolled as node 2")
                .doesNotContain("Node 2 is connected");
    }

    @Test
    @Tag("long")
    void tenThousandIdentities_arePagedAndFiltered() throws Exception {
        enrollment.enroll(token, "node/0", MINUTE);
        enrollment.startRotation("alpha");
        for (int id = 0; id < 10_000; id++) {
            EnrolledIdentity identity = enrollment.enroll(token, "node/" + id, id == 9 ? Duration.ofDays(32) : MINUTE);
            enrollment.put(id < 10 ? identity : identity.withVersion(enrollment.version("alpha")));
        }
        enrollment.put(
                enrollment.enroll(token, "node/8", MINUTE).revoked(new Revocation("ana", Instant.now(), "lost")));

        assertThat(admin.get(SETTINGS).body())
                .contains(
                        "8 identities lack the current addresses or CAs",
                        "It waits for node/",
                        " and 3 more",
                        "Retires")
                .doesNotContain("Rotate CA");
        assertThat(admin.get(PAGE).body()).contains("?page=2").hasSizeLessThan(150_000);
        assertThat(listed("")).hasSize(100).startsWith("node/1", "node/0");
        assertThat(listed("?page=999")).hasSize(100).endsWith("node/9999");
        assertThat(listed("?state=outdated")).hasSize(8).endsWith("node/7");
        assertThat(listed("?state=revoked")).containsExactly("node/8");
        assertThat(listed("?state=expired")).containsExactly("node/9");
        assertThat(listed("?text=4321")).containsExactly("node/4321");
    }

    private static String tabs(Browser user) {
        return user.get(PAGE).body()
                + user.get(TOKENS).body()
                + user.get(SETTINGS).body();
    }

    private List<String> listed(String query) {
        return Pattern.compile("data-identity=\"([^\"]+)")
                .matcher(admin.get(PAGE + query).body())
                .results()
                .map(match -> match.group(1))
                .toList();
    }

    @Test
    void aRenewalTime_isExactOnlyIfThisSingleGatewayHasServedIt() {
        enrollment.enroll(token, "node/3", Duration.ZERO);
        assertThat(admin.get(PAGE).body()).contains("renewed").doesNotContain(">or later<");

        enrollment.enroll(token, "node/2", Duration.ofHours(2));
        assertResponse(admin.get(PAGE), 200, ">or later<", "up to ten minutes");
        assertResponse(admin.get("/namespaces/alpha/nodes/2"), 200, ">or later<");
    }

    @Test
    void aRevocation_warnsAboutAUsableJoinToken_andReplacesBlocking() throws IOException {
        fixture.connect("files", 1);
        String revoke = "/namespaces/alpha/revoke-nodes?node=1";
        enrollment.enroll(token, "node/1", MINUTE);
        assertResponse(admin.get(revoke), 200, TOKEN + " is still usable and is revoked too");
        enrollment.enroll(token, "operator/ana", MINUTE);
        assertThat(admin.get(revoke).body()).contains("Revoke node").doesNotContain("revoked too");

        assertThat(admin.get("/namespaces/alpha/nodes/1").body())
                .contains(revoke)
                .doesNotContain("/certificates/block");
        assertThat(admin.get("/namespaces/files/nodes/1").body())
                .contains("/files/revoke-nodes?node=1")
                .doesNotContain("Enrollment");
        assertResponse(
                submit(admin, "/certificates/block", "member", "alpha/node/1", "serial", "1f"),
                409,
                "rollcall node revoke alpha node/1");
        String bearer = "Bearer " + fixture.createToken("ci", "administrator", "alpha");
        String block = "{\"member\": \"alpha/node/1\", \"serial\": \"1f\", \"reason\": \"stolen\"}";
        assertResponse(
                fixture.newBrowser().sendJson("POST", "/api/v1/certificates/block", block, "Authorization", bearer),
                409,
                "rollcall node revoke alpha node/1");
        assertThat(fixture.records(RecordStore.Kind.CERTIFICATE_BLOCK)).isEmpty();

        assertResponse(submit(admin, revoke, "version", "the previous key"), 409);
        assertResponse(submit(admin, revoke), 303);
        assertResponse(submit(admin, "/namespaces/alpha/remove-nodes?node=operator/ana"), 303);
        assertResponse(submit(admin, "/namespaces/alpha/join-tokens/" + TOKEN + "/revoke"), 303);
        assertResponse(submit(admin, "/namespaces/alpha/rotate-ca"), 303);
        assertThat(listed("")).containsExactly("node/1").isEqualTo(listed("?state=revoked"));
        assertThat(enrollment.tokens().getFirst().revocation().reason()).isEqualTo("stolen");
        assertThat(enrollment.namespace("alpha").newest().generation()).isEqualTo(2);
    }

    @Test
    void aRotation_canBeForced_butNotWithTheFormOfAnEarlierStep() throws IOException {
        String page = "/namespaces/alpha/rotate-ca";
        enrollment.enroll(token, "node/1", MINUTE);
        assertResponse(submit(admin, page), 303);
        assertThat(admin.get(page).body()).contains("The new CA starts to issue credentials.");
        assertResponse(submit(admin, page, "version", "1.1.2-"), 303);
        assertResponse(submit(admin, page, "version", "1.1.2-"), 409);
        assertResponse(submit(admin, page), 303);
        assertThat(enrollment.namespace("alpha").authorities())
                .extracting(Authority::generation)
                .containsExactly(2);
    }

    @Test
    void eachChange_requiresItsRole_andThePagesExplainThat() throws IOException {
        enrollment.enroll(token, "node/1", MINUTE);
        List<Map<String, String>> before = enrollment.snapshot();
        Browser operator = fixture.signedIn("otto", "operator", "alpha");
        Browser tenant = fixture.signedIn("anna", "administrator", "alpha");

        assertThat(operator.get("/connect").body())
                .contains("requires the administrator role in alpha")
                .doesNotContain("Create join token");
        assertThat(tabs(operator)).contains("node/1", TOKEN).doesNotContain("/revoke", "/remove", "/rotate-ca");
        assertThat(tabs(tenant))
                .contains(TOKEN + "/revoke", "/revoke-nodes", "/remove-nodes", "/rotate-ca")
                .doesNotContain("/delete");
        assertResponse(tenant.get("/create-namespace"), 200, "Only an administrator of all namespaces");
        assertResponse(submit(tenant, "/create-namespace", "name", "beta"), 403);
        assertResponse(submit(tenant, SETTINGS, "credential-lifetime", "2h"), 403);
        List<String> actions = List.of(
                "/connect",
                "/namespaces/alpha/rotate-ca",
                "/namespaces/alpha/join-tokens/" + TOKEN + "/revoke",
                "/namespaces/alpha/revoke-nodes?node=1",
                "/namespaces/alpha/remove-nodes?node=1");
        actions.forEach(path -> assertResponse(submit(operator, path), 403));
        assertThat(enrollment.snapshot()).isEqualTo(before);

        actions.forEach(path -> assertResponse(submit(tenant, path), path.equals("/connect") ? 200 : 303));
    }

    @Test
    void anAdministratorOfOnlyManagedNamespaces_isNotOfferedABlock() throws IOException {
        Browser managed = fixture.signedIn("mona", "administrator", "alpha");
        Browser external = fixture.signedIn("eric", "administrator", "files");

        assertThat(managed.get("/security").body()).doesNotContain("/certificates/block");
        assertThat(managed.get("/certificates/block").body()).doesNotContain("name=\"serial\"");
        assertThat(external.get("/security").body()).contains("/certificates/block");
        assertThat(external.get("/certificates/block").body()).contains("name=\"serial\"");
    }
}
