package io.rollcall.server.admin;

import static io.rollcall.server.admin.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.http.HttpResponse;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests how roles in teams are granted, and which namespaces they cover. {@link RoleMatrixTest} tests each route. */
class TeamRolesTest extends GatewayConsoleTest {
    private TeamSetup setup;

    @Override
    Map<String, String> options() throws IOException, GeneralSecurityException {
        return TestEnrollment.options(directory);
    }

    @BeforeEach
    void createTeams() throws IOException {
        setup = new TeamSetup(fixture);
        setup.createTeam("ml");
        setup.createTeam("shop");
    }

    @Test
    void i1_aTeamRole_followsItsNamespaces_inOpenSessionsStreamsAndScrapes() throws Exception {
        Browser anna = setup.member("anna", "operator", "ml");
        String token = "Bearer " + setup.teamToken("prometheus", "viewer", "ml");
        assertThat(anna.get("/metrics", "Authorization", token).body()).isEmpty();
        try (Browser.Stream stream = anna.events("/api/v1/events")) {
            await().until(() -> stream.lines().contains("event: hello"));
            setup.createNamespace("shop-db");
            setup.createNamespace("ml"); // This namespace has no team.
            setup.createNamespace("ml-db");
            fixture.join("ml-db", TestNode.node(1));
            awaitChange(stream, fixture.state("ml-db").revision());

            assertThat(anna.get("/namespaces", "Rollcall-Refresh", "true").body())
                    .contains("ml-db");
            assertThat(anna.get("/namespaces/ml").statusCode()).isEqualTo(404);
            assertThat(fixture.console.mayOperate("anna", "ml-db")).isTrue();
            assertThat(fixture.console.mayOperate("anna", "shop-db")).isFalse();
            fixture.advanceTime(Duration.ofSeconds(1));
            assertThat(anna.get("/metrics", "Authorization", token).body().lines())
                    .isNotEmpty()
                    .allMatch(line -> line.startsWith("#") || line.contains("namespace=\"ml-db\""));

            setup.deleteNamespace("ml-db");
            awaitChange(stream, 0);
            assertThat(anna.get("/namespaces", "Rollcall-Refresh", "true").body())
                    .doesNotContain("ml-db");
            assertThat(stream.isClosed()).isFalse();
            assertThat(stream.lines()).noneMatch(line -> line.contains("shop") || line.contains("\"ml\""));
        }
    }

    private static void awaitChange(Browser.Stream stream, long revision) {
        await().untilAsserted(() -> assertThat(stream.lines())
                .filteredOn(line -> line.startsWith("data:"))
                .last()
                .isEqualTo("data: {\"namespaces\":[\"ml-db\"],\"revision\":" + revision + "}"));
    }

    @Test
    void anAccount_hasSeveralRoles_andLosesThoseOfADeletedTeam() {
        TeamSetup.submit(
                setup.admin,
                "/accounts",
                "user=anna&role=viewer&scope=all&role2=administrator&teams2=ml"
                        + "&role3=operator&teams3=shop&namespaces3=alpha");
        assertThat(setup.admin.get("/accounts").body())
                .contains("viewer of all namespaces; administrator of team ml; operator of team shop, alpha");
        assertThat(setup.admin.get("/accounts/anna").body())
                .contains(
                        "\"teams\" value=\"ml\" checked",
                        "\"teams2\" value=\"shop\" checked",
                        "\"namespaces2\" value=\"alpha\" checked");
        String fromForm = setup.call("GET", "/accounts", "");
        assertThat(fromForm).contains("\"teams\":{\"ml\":\"administrator\",\"shop\":\"operator\"}");

        setup.call("PUT", "/accounts/anna/access", """
                {'role': 'administrator', 'teams': ['ml'], 'additional_roles': [
                  {'role': 'operator', 'teams': ['shop'], 'namespaces': ['alpha']},
                  {'role': 'viewer', 'all_namespaces': true}]}""");
        assertInvalidRolesAreRefused();
        assertThat(setup.call("GET", "/accounts", "")).isEqualTo(fromForm);

        setup.call("DELETE", "/teams/shop", "");
        setup.createTeam("shop");
        assertThat(setup.call("GET", "/accounts", "")).doesNotContain("shop");
        assertThat(setup.admin.get("/accounts").body()).doesNotContain("team shop");
        assertThat(setup.admin.get("/accounts/anna").body()).doesNotContain("value=\"shop\" checked");
    }

    @Test
    void savingAnAccountsForm_keepsARoleInANamespaceThatDoesNotExistYet() throws IOException {
        fixture.signedIn("anna", "viewer", "alpha", "planned");
        String page = setup.admin.get("/accounts/anna").body();
        assertThat(page).containsOnlyOnce("does not exist yet").contains("name=\"namespaces\" value=\"beta\">");

        List<Map.Entry<String, String>> fields =
                new ArrayList<>(TeamSetup.fields("role=viewer&namespaces=beta", setup.admin.csrf())
                        .entrySet());
        Pattern.compile("name=\"(\\w+)\" value=\"([^\"]+)\" checked")
                .matcher(page)
                .results()
                .forEach(box -> fields.add(Map.entry(box.group(1), box.group(2))));
        setup.admin.post("/accounts/anna/access", fields, "Sec-Fetch-Site", "same-origin");

        assertThat(setup.admin.get("/accounts").body()).contains("viewer of alpha, beta, planned");
    }

    @Test
    void i1_theTeamPages_showTheHealthOfOnlyTheTeamsClusters_worstFirst() throws IOException {
        List.of("ml-a", "ml-b", "shop-db").forEach(setup::createNamespace);
        fixture.join("ml-a", TestNode.leader(1));
        fixture.register("ml-b", 1, List.of(TestNode.leader(1), TestNode.node(2), TestNode.failed(3)));
        Browser anna = setup.member("anna", "viewer", "ml");

        assertThat(anna.get("/teams").body())
                .containsSubsequence("1 degraded", "1 healthy")
                .doesNotContain("shop", "1 empty");
        assertThat(setup.admin.get("/teams/ml").body())
                .containsSubsequence(
                        "data-namespace=\"ml-b\"", "node 3 stopped sending heartbeats", "data-namespace=\"ml-a\"")
                .contains("href=\"/teams/ml?order=name\"")
                .doesNotContain("shop-db", "alpha");
        assertThat(anna.get("/teams/ml?order=name").body())
                .containsSubsequence("data-namespace=\"ml-a\"", "data-namespace=\"ml-b\"");
    }

    private void assertInvalidRolesAreRefused() {
        Map.of(
                        "'teams': ['nobody']", "teams: There is no team named",
                        "'teams': []", "at least one namespace or team",
                        "'teams': ['ml'], 'all_namespaces': true", "either list",
                        "'teams': ['ml'], 'additional_roles': ['viewer']", "a list of objects",
                        "'teams': ['ml'], 'additional_roles': [{'team': 'ml'}]", "additional_roles.team: unknown")
                .forEach((fields, reason) -> assertRefused(
                        setup.send("PUT", "/accounts/anna/access", "{'role': 'viewer', " + fields + "}"), 400, reason));
        Map.of(
                        "teams=ml-db", "There is no team named",
                        "scope=", "at least one namespace or team",
                        "teams=ml&scope=all", "deselect its teams and namespaces",
                        "teams=ml&teams2=shop", "Choose a role.")
                .forEach((fields, reason) -> assertRefused(
                        TeamSetup.submit(setup.admin, "/accounts/anna/access", "role=viewer&" + fields), 422, reason));
    }

    private static void assertRefused(HttpResponse<String> response, int status, String reason) {
        assertThat(response.body()).contains(reason);
        assertThat(response.statusCode()).isEqualTo(status);
    }
}
