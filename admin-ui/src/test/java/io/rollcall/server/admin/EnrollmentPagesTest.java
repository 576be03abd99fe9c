package io.rollcall.server.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.server.admin.enrollment.IdentityRow;
import io.rollcall.server.admin.view.Diagnosis;
import io.rollcall.server.admin.view.Diagnosis.Stage;
import io.rollcall.server.tenant.state.EnrolledIdentity;
import io.rollcall.server.tenant.state.JoinTokenRecord;
import io.rollcall.server.tenant.state.KubernetesRule;
import io.rollcall.server.tenant.state.NamespaceSettings;
import io.rollcall.server.tenant.state.NodeIdRange;
import io.rollcall.server.tenant.state.Revocation;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests the pages of managed namespaces. The namespace alpha is managed, and the namespace files is not. */
class EnrollmentPagesTest extends ConsoleTest {
    private static final String PAGE = "/namespaces/alpha/enrollment";
    private static final String TOKEN = "token0000001";
    private static final Duration MINUTE = Duration.ofMinutes(1);

    private FakeEnrollment enrollment;
    private JoinTokenRecord token;
    private Browser admin;

    @BeforeEach
    void createNamespaces() throws IOException {
        enrollment = fixture.backend.enrollment();
        fixture.backend.withoutNotifying(() -> {
            fixture.backend.putNamespace("alpha", 1, List.of(FakeBackend.leader(1)));
            fixture.backend.putNamespace("files", 1, List.of(FakeBackend.leader(1)));
        });
        enrollment.manage("alpha", NamespaceSettings.DEFAULT);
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
                "bootstrap_policy",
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
    void aNamespace_isCreatedAndConfigured_andARefusedFormKeepsItsInput() {
        assertResponse(
                submit(admin, "/create-namespace", "name", "beta", "lifetime", "soon"),
                422,
                "invalid credential lifetime",
                "value=\"soon\"",
                "value=\"beta\"");
        assertResponse(
                submit(admin, "/create-namespace", "name", "beta", "stateful_set", "raft"), 422, "value=\"raft\"");
        assertResponse(
                submit(admin, "/create-namespace", "name", "alpha"), 409, "cannot be created", "value=\"alpha\"");
        assertResponse(submit(admin, "/namespaces/alpha/configure", "version", "outdated"), 409);
        assertThat(enrollment.changes).isEmpty();

        assertThat(submit(admin, "/create-namespace", "name", "beta").headers().firstValue("Location"))
                .hasValue("/connect?namespace=beta");
        assertResponse(
                submit(
                        admin,
                        "/namespaces/alpha/configure",
                        "lifetime",
                        "5m",
                        "certificate_only",
                        "yes",
                        "pod_namespace",
                        "prod",
                        "service_account",
                        "sa",
                        "stateful_set",
                        "raft",
                        "node_ids",
                        "0-7",
                        "bootstrap_policy",
                        "when-empty",
                        "issuer",
                        "https://k8s.example.org",
                        "jwks",
                        "https://k8s.example.org/keys"),
                303);

        KubernetesRule rule = new KubernetesRule(
                "prod",
                "sa",
                "raft",
                new NodeIdRange(0, 7),
                "https://k8s.example.org",
                "https://k8s.example.org/keys",
                "");
        NamespaceSettings settings = new NamespaceSettings(Duration.ofMinutes(5), true, rule, "when-empty");
        assertThat(enrollment.changes)
                .containsExactly("create beta " + NamespaceSettings.DEFAULT, "configure alpha " + settings);
        enrollment.manage("alpha", settings);
        assertResponse(
                admin.get("/namespaces/alpha/configure"),
                200,
                "value=\"5m\"",
                " checked",
                "value=\"when-empty\" selected",
                "Do not choose it for a cluster with disks",
                "value=\"prod\"",
                "value=\"sa\"",
                "value=\"0-7\"",
                "/keys\"");
        assertResponse(admin.get(PAGE), 200, "--kubernetes-token FILE", "rollcall/alpha");
        assertThat(admin.get("/namespaces").body()).contains("href=\"" + PAGE).doesNotContain("/files/enrollment");

        enrollment.isEnabled = false;
        assertResponse(admin.get("/create-namespace"), 200, "no master key");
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
                "HX-Request",
                "true");

        assertResponse(created, 200, "." + FakeEnrollment.SECRET + " --credentials alpha-node");
        assertThat(created.headers().firstValue("Cache-Control")).hasValue("no-store");
        assertThat(fixture.audit.entries()).noneMatch(entry -> entry.contains(FakeEnrollment.SECRET));
        for (String path : List.of("/connect", "/connect?namespace=alpha&token=created00000", PAGE)) {
            assertThat(admin.get(path).body()).contains("alpha").doesNotContain(FakeEnrollment.SECRET);
            assertThat(admin.get(path, "HX-Request", "true").body())
                    .contains("alpha")
                    .doesNotContain(FakeEnrollment.SECRET, csrf);
        }
    }

    @Test
    void theTokenForm_acceptsEachKindOfIdentity_andExplainsInvalidOptions() {
        assertResponse(submit(admin, "/connect", "identity", "3", "uses", "2"), 422, "only once", "value=\"3\"");
        assertResponse(submit(admin, "/connect", "uses", "many"), 422, "invalid number of uses");
        assertResponse(submit(admin, "/connect", "identity", "ana"), 422, "operator/NAME or reader/NAME)");
        assertResponse(submit(admin, "/connect", "namespace", "files"), 409, "not a managed namespace");

        assertResponse(submit(admin, "/connect", "identity", "0"), 200, "rollcall join --credentials alpha-node-0");
        assertResponse(submit(admin, "/connect", "identity", "0-7", "uses", "8", "lifetime", "2d"), 200);
        assertThat(submit(admin, "/connect", "identity", "reader/prom").body())
                .contains("rollcall nodes --credentials alpha-reader-prom")
                .doesNotContain("Heartbeats");

        assertThat(enrollment.changes)
                .containsExactly(
                        "token alpha node/0 1 PT1H", "token alpha nodes 0-7 8 PT48H", "token alpha reader/prom 1 PT1H");
    }

    @Test
    void theProgress_explainsAnUnusableToken_andFollowsTheEnrolledNode() {
        enrollment.addToken("alpha", "expired00000", 1, Duration.ofHours(2));
        assertResponse(admin.get("/connect?namespace=alpha&token=expired00000"), 200, "expired before it was used");

        fixture.backend.reports().diagnoses.put("alpha/node/1", new Diagnosis(Stage.WORKING, Optional.empty()));
        enrollment.enroll(token, "node/1", Duration.ofDays(1));
        assertResponse(admin.get("/connect?namespace=alpha&token=" + TOKEN), 200, "Node 1 is connected");

        fixture.backend.reports().diagnoses.clear();
        assertThat(admin.get("/connect?namespace=alpha&token=" + TOKEN).body())
                .contains("Enrolled as node 1")
                .doesNotContain("Node 1 is connected");
    }

    @Test
    void tenThousandIdentities_arePagedAndFiltered() {
        for (int id = 0; id < 10_000; id++) {
            EnrolledIdentity identity = enrollment.enroll(token, "node/" + id, id == 9 ? Duration.ofDays(32) : MINUTE);
            enrollment.put(id < 10 ? identity : identity.renewed(Instant.now(), 2));
        }
        enrollment.put(
                enrollment.enroll(token, "node/8", MINUTE).revoked(new Revocation("ana", Instant.now(), "lost")));
        enrollment.startRotation("alpha");

        assertThat(admin.get(PAGE).body())
                .contains("8 identities still use an old CA", "Retires", "?page=2")
                .doesNotContain("Rotate CA")
                .hasSizeLessThan(100_000);
        assertThat(listed("")).hasSize(50).startsWith("node/0");
        assertThat(listed("?page=999")).hasSize(50).endsWith("node/9999");
        assertThat(listed("?show=old_ca")).hasSize(8).endsWith("node/7");
        assertThat(listed("?show=revoked")).containsExactly("node/8");
        assertThat(listed("?show=expired")).containsExactly("node/9");
        assertThat(listed("?text=4321")).containsExactly("node/4321");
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
        EnrolledIdentity recent = enrollment.enroll(token, "node/1", MINUTE);
        EnrolledIdentity beforeStart = enrollment.enroll(token, "node/2", Duration.ofHours(2));

        assertThat(isExact(recent, false)).isTrue();
        assertThat(isExact(recent, true)).isFalse();
        assertThat(isExact(beforeStart, false)).isFalse();
        assertResponse(admin.get(PAGE), 200, ">or later<", "up to a day");
        assertResponse(admin.get("/namespaces/alpha/nodes/2"), 200, ">or later<");
    }

    private boolean isExact(EnrolledIdentity identity, boolean isClustered) {
        return IdentityRow.of(
                        identity,
                        enrollment.namespace("alpha").orElseThrow(),
                        fixture.backend.gateway(),
                        isClustered,
                        Instant.now())
                .isRenewalExact();
    }

    @Test
    void aRevocation_warnsAboutAUsableJoinToken_andReplacesBlocking() throws IOException {
        String revoke = "/namespaces/alpha/identities/node/1/revoke";
        enrollment.enroll(token, "node/1", MINUTE);
        assertResponse(admin.get(revoke), 200, TOKEN + " is still usable and is revoked too");
        enrollment.enroll(token, "operator/ana", MINUTE);
        assertThat(admin.get(revoke).body()).contains("Revoke node").doesNotContain("revoked too");

        assertThat(admin.get("/namespaces/alpha/nodes/1").body())
                .contains(revoke)
                .doesNotContain("/certificates/block");
        assertThat(admin.get("/namespaces/files/nodes/1").body())
                .contains("/certificates/block")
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
        assertThat(fixture.backend.admission().blocks()).isEmpty();

        assertResponse(submit(admin, revoke, "version", "the previous key"), 409);
        assertResponse(submit(admin, revoke), 303);
        assertResponse(submit(admin, "/namespaces/alpha/identities/operator/ana/forget"), 303);
        assertResponse(submit(admin, "/namespaces/alpha/join-tokens/" + TOKEN + "/revoke"), 303);
        assertResponse(submit(admin, "/namespaces/alpha/rotate-ca"), 303);
        assertThat(enrollment.changes)
                .containsExactly(
                        "revoke alpha node/1: stolen",
                        "forget alpha operator/ana",
                        "revoke alpha " + TOKEN + ": stolen",
                        "rotate alpha");
    }

    @Test
    void eachChange_requiresItsRole_andThePagesExplainThat() throws IOException {
        enrollment.enroll(token, "node/1", MINUTE);
        Browser operator = fixture.signedIn("otto", "operator", "alpha");
        Browser tenant = fixture.signedIn("anna", "administrator", "alpha");

        assertThat(operator.get("/connect").body())
                .contains("requires the administrator role in alpha")
                .doesNotContain("Create join token");
        assertThat(operator.get(PAGE).body())
                .contains("node/1", TOKEN)
                .doesNotContain("/revoke", "/forget", "/rotate-ca");
        assertThat(tenant.get(PAGE).body())
                .contains("/revoke", "/forget", "/rotate-ca")
                .doesNotContain("/configure", "/delete");
        assertResponse(tenant.get("/create-namespace"), 200, "Only an administrator of all namespaces");
        assertResponse(submit(tenant, "/create-namespace", "name", "beta"), 403);
        assertResponse(submit(tenant, "/namespaces/alpha/configure"), 403);
        List<String> actions = List.of(
                "/connect",
                "/namespaces/alpha/rotate-ca",
                "/namespaces/alpha/join-tokens/" + TOKEN + "/revoke",
                "/namespaces/alpha/identities/node/1/revoke",
                "/namespaces/alpha/identities/node/1/forget");
        actions.forEach(path -> assertResponse(submit(operator, path), 403));
        assertThat(enrollment.changes).isEmpty();

        actions.forEach(path -> submit(tenant, path));
        assertThat(enrollment.changes).hasSameSizeAs(actions);
    }
}
