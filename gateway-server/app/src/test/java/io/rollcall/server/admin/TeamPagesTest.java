package io.rollcall.server.admin;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.base.Splitter;
import io.rollcall.server.admin.viewer.Role;
import io.rollcall.server.admin.viewer.RoleBindings;
import io.rollcall.server.base.config.KubernetesRule;
import io.rollcall.server.base.config.NamespaceKey;
import io.rollcall.server.base.config.NamespaceSettings;
import io.rollcall.server.base.config.NodeIdRange;
import io.rollcall.server.store.records.RecordStore;
import io.rollcall.server.store.records.StoredRecords;
import io.rollcall.server.tenant.team.Team;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the forms with which teams are managed, and with which a team manages its namespaces. */
class TeamPagesTest {
    private static final String OIDC_ROLES = "ops=viewer:team/sso, dba=viewer:db-main, research=operator:team/ml";

    private static GatewayFixture fixture;
    private static Browser admin;

    @BeforeAll
    static void start(@TempDir Path dir) throws Exception {
        Map<String, String> options = new HashMap<>(TestEnrollment.options(dir));
        options.putAll(Map.of("oidc-issuer", "https://localhost:1", "oidc-roles", OIDC_ROLES));
        fixture = GatewayFixture.with(dir, List.of("alpha", "beta"), options);
        admin = fixture.signedIn();
    }

    @AfterAll
    static void stop() {
        fixture.close();
    }

    private static String submit(int status, Browser user, String path, String form) {
        Map<String, String> fields =
                new HashMap<>(Splitter.on('&').withKeyValueSeparator('=').split(form));
        fields.put("csrf", user.csrf());
        HttpResponse<String> response = user.post(path, fields);
        assertThat(response.statusCode()).as(response.body()).isEqualTo(status);
        return response.body();
    }

    private static Browser administratorOf(String name, String user) throws IOException {
        Team team = StoredRecords.fromJson(
                RecordStore.Kind.TEAM, fixture.store.get(RecordStore.Kind.TEAM, name), Team.class);
        return fixture.signedIn(user, RoleBindings.inTeam(team, Role.ADMINISTRATOR));
    }

    @ParameterizedTest
    @CsvSource({
        "a-b,1,no hyphen",
        "Ab,1,no hyphen",
        "'',1,no hyphen",
        "ab,-1,0 to 1000",
        "ab,1001,0 to 1000",
        "ab,x,0 to 1000"
    })
    void anInvalidTeam_isRefusedWithItsCause(String name, String maximum, String cause) {
        assertThat(submit(422, admin, "/teams", "name=" + name + "&max_namespaces=" + maximum))
                .contains(cause);
    }

    @ParameterizedTest
    @CsvSource({"sso,409,namespaces: ops", "db,409,namespaces: dba", "unused,303,''"})
    void i5_aTeam_staysWhileOidcRolesNamesItOrItsNamespaces(String team, int status, String message) {
        submit(303, admin, "/teams", "max_namespaces=1&name=" + team);

        assertThat(submit(status, admin, "/teams/" + team + "/delete", "reason=ended"))
                .contains(message);
        assertThat(admin.get("/teams/" + team).statusCode()).isEqualTo(status == 303 ? 404 : 200);
    }

    @Test
    void aTeamsAdministrator_createsConfiguresAndDeletes_butKeepsTheKubernetesRule() throws IOException {
        submit(303, admin, "/teams", "name=ml&max_namespaces=0");
        Browser anna = administratorOf("ml", "anna");
        assertThat(submit(409, anna, "/create-namespace", "name=ml-db&credential-lifetime=1h"))
                .contains("maximum");
        submit(403, anna, "/teams/ml", "max_namespaces=1");
        submit(303, admin, "/teams/ml", "max_namespaces=1");
        assertThat(submit(403, anna, "/create-namespace", "name=ml-db&credential-lifetime=1h&quota-nodes=9"))
                .contains("cannot set quota-nodes");
        assertThat(submit(403, anna, "/create-namespace", "name=db&credential-lifetime=2h"))
                .contains("names start with ml-", "name it ml-db.", "value=\"db\"", "value=\"2h\"");
        submit(303, anna, "/create-namespace", "name=ml-db&credential-lifetime=1h");

        TestEnrollment enrollment = new TestEnrollment(fixture);
        KubernetesRule rule = new KubernetesRule("db", "db", "db", NodeIdRange.parse("1-5"), "", "", "");
        enrollment.configure(
                "ml-db",
                NamespaceSettings.NONE
                        .with(NamespaceKey.CREDENTIAL_LIFETIME, Duration.ofHours(1))
                        .with(NamespaceKey.KUBERNETES, rule));
        submit(303, anna, "/namespaces/ml-db/settings", "credential-lifetime=2h");
        submit(
                403,
                anna,
                "/namespaces/ml-db/settings",
                "credential-lifetime=3h&kubernetes.namespace=x&kubernetes.service-account=x"
                        + "&kubernetes.stateful-set=x&kubernetes.node-ids=1-5");
        assertThat(enrollment.namespace("ml-db").settings())
                .isEqualTo(NamespaceSettings.NONE
                        .with(NamespaceKey.BOOTSTRAP_POLICY, "once")
                        .with(NamespaceKey.CREDENTIAL_LIFETIME, Duration.ofHours(2))
                        .with(NamespaceKey.KUBERNETES, rule));

        Browser guest = fixture.signedIn("guest", "administrator", "ml-db", "alpha");
        submit(403, guest, "/namespaces/ml-db/delete", "confirm=ml-db&reason=ended");
        assertThat(guest.get("/teams/ml").statusCode()).isEqualTo(404);
        assertThat(anna.get("/teams/ml").body()).contains("guest", "research").doesNotContain("alpha", ">dba<");

        submit(303, anna, "/namespaces/ml-db/delete", "confirm=ml-db&reason=ended");
        assertThat(anna.get("/teams/ml").body()).containsPattern("Deleted by[^>]*>anna<");
    }

    @Test
    @Tag("e2e")
    void theUsersOfATeam_shareOneRate() throws IOException {
        submit(303, admin, "/teams", "name=busy&max_namespaces=0");
        submit(303, admin, "/teams", "name=calm&max_namespaces=1");
        List<Browser> users = List.of(administratorOf("busy", "ben"), administratorOf("busy", "bea"));
        for (int i = 0; i < 100; i++) {
            fixture.advanceTime(Duration.ofSeconds(1));
            submit(409, users.get(i % 2), "/create-namespace", "name=busy-a&credential-lifetime=1h");
        }
        submit(303, admin, "/teams/busy", "max_namespaces=1");

        assertThat(submit(429, users.getFirst(), "/create-namespace", "name=busy-a&credential-lifetime=1h"))
                .contains("your team has");
        submit(303, administratorOf("calm", "cleo"), "/create-namespace", "name=calm-a&credential-lifetime=1h");
        fixture.advanceTime(Duration.ofMinutes(10));
        submit(303, users.getFirst(), "/create-namespace", "name=busy-a&credential-lifetime=1h");
    }

    @Test
    void i4_aTeamsActions_stayInItsOwnAuditChains_andADeletionNamesTheTokensCreator() throws IOException {
        submit(303, admin, "/teams", "name=web&max_namespaces=1");
        Browser wanda = administratorOf("web", "wanda");
        String token = GatewayFixture.secret(
                TeamSetup.submit(wanda, "/api-tokens/team", "token=ci&role=administrator&teams=web"));
        TeamSetup.personalToken(wanda);
        submit(303, wanda, "/create-namespace", "name=web-a&credential-lifetime=1h");
        submit(409, wanda, "/create-namespace", "name=web-b&credential-lifetime=1h");
        wanda.sendJson(
                "DELETE", "/api/v1/namespaces/web-a", "{\"confirm\": \"web-a\"}", "Authorization", "Bearer " + token);

        assertThat(wanda.get("/teams/web").body()).contains("team/web#ci, a token created by wanda");
        assertThat(fixture.audit.records())
                .filteredOn(record -> record.path("caller").asString().equals("console/wanda")
                        && record.path("event").asString().equals("console-action")
                        && record.path("method").asString().startsWith("create-"))
                .hasSize(5)
                .allMatch(record -> record.path("chain").asString().startsWith("_team-"));
        assertThat(admin.get("/events").body()).contains("web-b");
    }
}
