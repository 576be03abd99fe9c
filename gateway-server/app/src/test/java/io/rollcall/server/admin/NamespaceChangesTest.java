package io.rollcall.server.admin;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.devcerts.testing.TestCrls;
import io.rollcall.server.base.config.NamespaceKey;
import io.rollcall.server.base.config.NamespaceKind;
import io.rollcall.server.store.records.RecordStore.Kind;
import io.rollcall.server.store.records.WriteConflictException;
import io.rollcall.server.testing.BadFile;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.security.GeneralSecurityException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.node.ObjectNode;

/** Tests how the API and the console change a namespace's record. The file defines alpha, and the tests apply shop. */
@Tag("e2e")
class NamespaceChangesTest extends GatewayConsoleTest {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final String FORM = "/namespaces/shop/settings";

    private final ObjectNode request = JSON.createObjectNode();
    private final ObjectNode document = request.putObject("document")
            .put("trust-bundle", "ca.pem")
            .put("jwks", "../keys")
            .put("issuer", "shop");
    private final ObjectNode files = request.putObject("files");
    private Browser client;
    private String admin;

    @Override
    Map<String, String> options() throws IOException, GeneralSecurityException {
        return TestEnrollment.options(directory);
    }

    @BeforeEach
    void createRequest() throws IOException {
        files.put("ca.pem", Files.readAllBytes(fixture.certs.dir().resolve("alpha/ca.pem")));
        files.put("../keys", Files.readAllBytes(fixture.certs.dir().resolve("alpha/jwks.json")));
        admin = fixture.createToken("job", "administrator");
        client = fixture.newBrowser();
    }

    @Test
    void apply_isIdempotent_keepsOmittedSettings_andAuditsOnlyChanges() {
        document.put("quota-nodes", 5);
        assertThat(put("shop?dry_run=true")).contains("'result':'created'");
        assertThat(put("shop?dryrun=true")).startsWith("400").contains("dryrun: invalid parameter");
        assertThat(put("shop?trust_only=true")).startsWith("404");
        assertThat(put("shop")).contains("'result':'created'");
        assertThat(put("shop")).startsWith("200 {'name':'shop','result':'unchanged','changes':[],");

        document.put("quota-connections", 6).remove("quota-nodes");
        setCrl(1, 0);
        assertThat(put("shop?trust_only=true")).contains("'result':'updated','changes':['crl']");
        assertThat(put("shop")).contains("'changes':['quota-connections']");
        assertThat(send(admin, "GET", "shop", "")).contains("'quota-nodes':'5'", "'quota-connections':'6'");
        assertThat(fixture.audit.entries())
                .filteredOn(entry -> entry.contains("-namespace shop"))
                .hasSize(3)
                .last()
                .asString()
                .endsWith("configure-namespace shop: quota-connections 6 (was default)");
    }

    @Test
    void aWatch_updatesOnlyTheRuleOfAManagedNamespace_andCreatesNone() {
        document.removeAll().put("managed", true);
        assertThat(put("shop?trust_only=true")).startsWith("404");
        assertThat(put("shop")).contains("'result':'created'");

        document.put("node-timeout", "1m").put("credential-lifetime", "1h");
        document.putObject("kubernetes")
                .put("namespace", "db")
                .put("service-account", "raft")
                .put("stateful-set", "raft")
                .put("node-ids", "1-5")
                .put("issuer", "pods")
                .put("jwks", "https://localhost:1");
        assertThat(put("shop?trust_only=true")).contains("'changes':['kubernetes']");
        assertThat(fixture.audit.entries())
                .anyMatch(entry -> entry.contains("shop: kubernetes nodes 1-5 for StatefulSet db/raft"));
        assertThat(put("shop")).contains("'changes':['credential-lifetime','node-timeout']");
    }

    @Test
    void i3_aRefusedApply_namesItsCause_andChangesNoRecord() throws IOException {
        new TestEnrollment(fixture).create("issued");
        String tenant = fixture.createToken("tenant", "administrator", "shop");
        setCrl(7, 20_000);
        assertThat(put("shop")).startsWith("201");
        Map<String, String> before = fixture.records(Kind.NAMESPACE);

        assertThat(send(tenant, "PUT", "shop", request.toString())).startsWith("413");
        setCrl(6, 0);
        assertThat(send(tenant, "PUT", "shop", request.toString())).startsWith("403");
        assertThat(put("shop")).startsWith("409").contains("is older (number 6");
        assertThat(put("shop?dry_run=true")).contains("is older (number 6");
        assertThat(put("issued")).startsWith("409").contains("is managed, and cannot get an external CA");
        assertThat(put("alpha")).startsWith("409").contains("restart the gateway with an option");
        assertThat(patch(admin, "alpha", "{'quota-nodes': '5'}")).contains("restart the gateway with an option");
        files.put("ca.pem", BadFile.expiredCaPem().getBytes(UTF_8));
        assertThat(put("other")).startsWith("409").contains("ca.pem", "expired on");
        files.put("ca.pem", "");
        assertThat(put("shop")).startsWith("409").contains("trust bundle of shop: ca.pem");
        document.put("trust-bundle", fixture.certs.dir().resolve("alpha/ca.pem").toString());
        assertThat(put("shop")).startsWith("400").contains("the request does not contain");
        document.put("isuer", "shop");
        assertThat(put("shop")).startsWith("400").contains("isuer: unknown key");
        assertThat(fixture.records(Kind.NAMESPACE)).isEqualTo(before);
    }

    @Test
    void aTenantsAdministrator_changesTimeoutsAndPolicyWithinBounds_butNeitherQuotasNorTrust() throws IOException {
        put("shop");
        new TestEnrollment(fixture).create("issued");
        String tenant = fixture.createToken("tenant", "administrator", "shop", "issued");
        String operator = fixture.createToken("ops", "operator");
        String change = "{'heartbeat-interval': '2s', 'node-timeout': '7s', 'bootstrap-policy': 'when-empty'}";
        for (String name : List.of("shop", "issued")) {
            assertThat(patch(operator, name, change)).startsWith("403");
            assertThat(patch(tenant, name, change)).startsWith("200");
            assertThat(patch(tenant, name, "{'node-timeout': '6s'}")).contains("(expected: 7s to 1d)");
            assertThat(patch(tenant, name, "{'heartbeat-interval': '999ms'}")).contains("(expected: 1s to 1h)");
            assertThat(patch(tenant, name, "{'quota-nodes': 'default'}")).startsWith("403");
            assertThat(send(tenant, "GET", name, ""))
                    .contains(
                            "'heartbeat-interval':'2s','node-timeout':'7s'", "'bootstrap_policy':'when-empty','term'");
        }
        assertThat(patch(tenant, "issued", "{'kubernetes': 'default'}")).startsWith("403");
        assertThat(patch(tenant, "alpha", change)).startsWith("404");
        assertThat(fixture.audit.entries())
                .anyMatch(
                        entry -> entry.contains(
                                "shop: bootstrap-policy when-empty (was once), heartbeat-interval 2s (was default), node-timeout 7s"));
    }

    @Test
    void aCreatedNamespace_hasTheGatewaysExplicitTimeouts_unlessOthersAreRequested() throws IOException {
        fixture.submit("/create-namespace", Map.of("name", "form", "credential-lifetime", "1h"));
        send(admin, "POST", "", "{'name': 'api'}");
        send(admin, "POST", "", "{'name': 'slow', 'document': {'node-timeout': '1m'}}");
        send(
                admin,
                "POST",
                "",
                "{'name': 'wide', 'document': {'node-timeout': 'default', 'heartbeat-interval': 'default'}}");
        put("shop");

        assertThat(send(admin, "GET", "form", "")).contains("'heartbeat-interval':'5s','node-timeout':'15s'");
        assertThat(send(admin, "GET", "api", "")).contains("'heartbeat-interval':'5s','node-timeout':'15s'");
        assertThat(send(admin, "GET", "slow", "")).contains("'heartbeat-interval':'5s','node-timeout':'1m'");
        assertThat(send(admin, "GET", "wide", "")).contains("'node-timeout':'15s'");
        assertThat(send(admin, "GET", "shop", "")).contains("'node-timeout':'15s'");
    }

    @Test
    void theForm_changesWhatTheUserMayChange_andAnEmptyFieldSelectsTheDefault() throws IOException {
        put("shop");
        Browser tenant = fixture.signedIn("anna", "administrator", "shop");
        fixture.submit(FORM, Map.of("quota-nodes", "500"));
        assertThat(tenant.get(FORM).body())
                .contains("0 of 500.</strong>", "if your role does not allow you to change it");
        assertThat(tenant.get(FORM).body()).contains("value=\"500\" disabled", "value=\"once\" checked");
        assertThat(submit(tenant, "quota-nodes", "501")).startsWith("403").contains("role in all namespaces");
        assertThat(submit(tenant, "node-timeout", "soon"))
                .startsWith("422")
                .contains("value='soon'", "node-timeout: 'soon'");
        assertThat(submit(tenant, "node-timeout", "1m")).startsWith("303");
        fixture.submit(FORM, Map.of("quota-nodes", ""));
        assertThat(send(admin, "GET", "shop", "")).contains("'node-timeout':'1m'", "'quota-nodes':'10000'");
        assertThat(tenant.get("/namespaces/beta/settings").statusCode()).isEqualTo(404);
        assertThat(tenant.get("/api/v1/namespaces/beta/quotas").statusCode()).isEqualTo(404);
    }

    @Test
    void theForm_labelsEverySetting_andUnfoldsTheQuotasIfOneIsInvalid() throws IOException {
        put("shop");
        Browser user = fixture.signedIn("anna", "administrator", "shop");
        String unfolded = "id='quota-settings' open";
        String form = text(user.get(FORM));
        assertThat(form).doesNotContain(unfolded);

        for (NamespaceKey<?> setting : NamespaceKey.settingsOf(NamespaceKind.EXTERNAL)) {
            assertThat(form).contains("name='" + setting + "'");
            String refused = submit(user, setting.name(), "many");
            assertThat(refused).startsWith("422");
            assertThat(refused.contains(unfolded)).as(setting.name()).isEqualTo(setting.isQuota());
        }
    }

    /** The store has another record than the cache, from which this gateway decides the permission. */
    @ParameterizedTest
    @CsvSource({
        "namespace, PATCH, unrelated, 200",
        "namespace, PATCH, recreated, 409",
        "namespace, PATCH, configured, 409",
        "team,      PUT,   configured, 200",
        "team,      PUT,   external,  409",
        "team,      PUT,   teamless,  409",
        "central,   PUT,   external,  200"
    })
    void i1_aPermission_doesNotCoverANamespaceThatTheCacheHasNotSeen(
            String caller, String method, String change, int status) throws IOException {
        TeamSetup setup = new TeamSetup(fixture);
        setup.createTeam("ml");
        setup.createNamespace("ml-db");
        put("ml-pki");
        String token = switch (caller) {
            case "namespace" -> fixture.createToken("own", "administrator", "ml-db");
            case "team" -> setup.teamToken("ci", "administrator", "ml");
            default -> admin;
        };
        ObjectNode latest = (ObjectNode) JSON.readTree(store.get(Kind.NAMESPACE, "ml-db"));
        switch (change) {
            case "recreated" -> latest.put("id", "another");
            case "configured" -> latest.withObjectProperty("settings").put("quota-nodes", "5");
            case "teamless" -> latest.putNull("team");
            case "external" ->
                latest.putNull("issued")
                        .set(
                                "external",
                                JSON.readTree(store.get(Kind.NAMESPACE, "ml-pki"))
                                        .get("external"));
            default -> latest.withObjectProperty("issued").put("created_by", "somebody");
        }
        store.put(Kind.NAMESPACE, "ml-db", latest.toString());

        String response = send(token, method, "ml-db", "{'document': {'node-timeout': '1m'}}");

        assertThat(response)
                .startsWith(status + " ")
                .contains(status == 200 ? "'updated'" : WriteConflictException.MESSAGE);
        assertThat(store.get(Kind.NAMESPACE, "ml-db").equals(latest.toString())).isEqualTo(status == 409);
    }

    private void setCrl(int number, int blankLines) {
        document.put("crl", "crl.pem");
        String crl = TestCrls.numbered(fixture.certs.namespace("alpha").issuer(), number);
        files.put("crl.pem", (crl + "\n".repeat(blankLines)).getBytes(UTF_8));
    }

    private String put(String path) {
        return send(admin, "PUT", path, request.toString());
    }

    private String patch(String token, String name, String changes) {
        return send(token, "PATCH", name, "{'document': " + changes + "}");
    }

    private String send(String token, String method, String path, String body) {
        return text(client.sendJson(
                method, "/api/v1/namespaces/" + path, body.replace('\'', '"'), "Authorization", "Bearer " + token));
    }

    private static String submit(Browser browser, String field, String value) {
        return text(browser.post(FORM, Map.of("csrf", browser.csrf(), field, value)));
    }

    private static String text(HttpResponse<String> response) {
        return response.statusCode() + " " + response.body().replace('"', '\'');
    }
}
