package io.rollcall.server.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.server.store.audit.AuditEvent;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** Tests that the lists of events show each action once, with what came of it. */
@Tag("e2e")
class ActionOutcomesTest extends GatewayConsoleTest {
    private static final Pattern ROW = Pattern.compile("(?s)<th scope=\"row\">(.*?)</th>(.*?)</tr>");

    private TeamSetup setup;

    @Override
    Map<String, String> options() throws IOException, GeneralSecurityException {
        return TestEnrollment.options(directory);
    }

    @BeforeEach
    void createTeam() throws IOException {
        setup = new TeamSetup(fixture);
        setup.createTeam("ml");
        setup.createNamespace("ml-train");
    }

    private List<String> rows(Browser user, String path) throws IOException {
        fixture.audit.flush();
        return ROW.matcher(user.get(path).body())
                .results()
                .map(row -> row.group().replaceAll("<[^>]*>", " ").replaceAll("\\s+", " "))
                .toList();
    }

    private List<String> rows(String query) throws IOException {
        return rows(setup.admin, "/events?" + query);
    }

    private JsonNode records(String query) throws IOException {
        return new ObjectMapper()
                .readTree(setup.admin.get("/api/v1/audit?" + query).body())
                .get("events");
    }

    private void failToDeleteTheTeam() {
        assertThat(setup.send("DELETE", "/teams/ml", "{}").statusCode()).isEqualTo(409);
    }

    @Test
    void aFailedAction_isOneRow_underEveryFilter() throws IOException {
        failToDeleteTheTeam();
        JsonNode records = records("text=delete-team");
        assertThat(records).map(event -> event.get("kind").asString()).containsExactly("action", "action");
        assertThat(records).map(event -> event.get("cause").asString()).containsExactly("REFUSED", "");
        assertThat(records.get(0).get("action_id").asString())
                .isNotEmpty()
                .isEqualTo(records.at("/1/action_id").asString());

        for (String query :
                List.of("", "kind=action", "kind=refusal", "reason=FAILED", "text=team", "text=still+has")) {
            assertThat(rows(query))
                    .as(query)
                    .filteredOn(row -> row.contains("the team ml") && row.contains("delete"))
                    .singleElement()
                    .asString()
                    .contains("failed to delete the team ml", "still has namespaces")
                    .doesNotContain("log");
        }
        assertThat(rows("text=deleted+the+team")).isEmpty();
        assertThat(rows("before=" + records.at("/0/id").asString())).noneMatch(row -> row.contains("delete"));
        assertThat(setup.admin.get("/events/" + records.at("/1/id").asString()).body())
                .contains("failed to delete");
        assertThat(records("text=delete-team&view=outcomes")).hasSize(1);
    }

    @Test
    void anAction_isListedOnlyWhenItHasEnded_andAnUnconfirmedOneAsUnknown() throws IOException {
        List<Boolean> whileRunning = new ArrayList<>();
        Browser observer = fixture.signedIn();
        store.beforeNextCommit(() -> {
            whileRunning.add(observer.get("/events").body().contains("team web"));
            store.setFailing(true);
        });
        assertThat(setup.send("POST", "/teams", "{'name': 'web'}").statusCode()).isEqualTo(503);
        store.setFailing(false);

        assertThat(whileRunning).containsExactly(false);
        assertThat(rows("text=team+web")).singleElement().asString().contains("tried to create", "outcome unknown");
        assertThat(rows("kind=refusal")).isEmpty();
    }

    @Test
    void recordsWithoutAnActionId_staySeparate() throws IOException {
        for (boolean isFailure : List.of(false, true)) {
            AuditEvent event = AuditEvent.of(fixture.gateway.clock.instant(), AuditEvent.Kind.CONSOLE_ACTION)
                    .with("caller", "console/admin")
                    .with("method", "delete-team")
                    .with("details", "old");
            fixture.audit.audit().trail().record(isFailure ? event.refused("FAILED") : event.accepted());
        }

        assertThat(rows("text=team+old")).hasSize(2);
    }

    @Test
    void theFilterRefusal_includesSignInsTokensAndActions_butNotInTheApi() throws IOException {
        Browser viewer = setup.member("vera", "viewer", "ml");
        fixture.newBrowser().signIn("wrong");
        fixture.newBrowser().get("/api/v1/namespaces", "Authorization", "Bearer rollcall_unknown");
        TeamSetup.submit(viewer, "/namespaces/ml-train/reset", "reason=r&confirmed=yes");
        failToDeleteTheTeam();

        assertThat(String.join("\n", rows("kind=refusal")))
                .hasLineCount(4)
                .contains(
                        "A sign-in of admin was refused",
                        "An API token was refused",
                        "vera was not allowed to reset",
                        "failed to delete");
        assertThat(rows(viewer, "/events?kind=refusal"))
                .singleElement()
                .asString()
                .contains("vera was not allowed");
        assertThat(records("kind=refusal")).isEmpty();
    }

    @Test
    void aTeam_seesWhoCreatedItsNamespacesAndTokens() throws IOException {
        Browser anna = setup.member("anna", "administrator", "ml");
        Browser vera = setup.member("vera", "viewer", "ml");
        TeamSetup.submit(anna, "/create-namespace", "name=ml-eval");
        setup.teamToken("ci", "operator", "ml");
        setup.call("PATCH", "/teams/ml", "{'max_namespaces': 2}");
        assertThat(TeamSetup.submit(anna, "/create-namespace", "name=ml-third").statusCode())
                .isEqualTo(409);
        setup.call("PATCH", "/teams/ml", "{'max_namespaces': 3}");
        setup.createNamespace("ml-third");

        for (List<String> rows : List.of(rows(vera, "/namespaces/ml-eval/events"), rows("text=ml-eval"))) {
            assertThat(rows).singleElement().asString().contains("anna created the namespace ml-eval");
        }
        assertThat(rows(vera, "/namespaces/ml-third/events"))
                .singleElement()
                .asString()
                .contains("token/setup created");
        assertThat(creations(anna)).containsSubsequence("team/ml#ci", "admin").containsSubsequence("ml-eval", "anna");
        assertThat(creations(vera)).contains("ml-eval").doesNotContain("#ci");
    }

    private static String creations(Browser user) {
        return user.get("/teams/ml").body().replaceFirst("(?s).*Latest creations", "");
    }

    @Test
    void aReusedName_hasItsOwnHistory_andTheEarlierOneIsMarked() throws IOException {
        fixture.register("ml-train", 1, List.of(TestNode.node(7)));
        setup.deleteNamespace("ml-train");
        Waiting.await().ignoreExceptions().untilAsserted(() -> {
            fixture.advanceTime(Duration.ofSeconds(1));
            setup.createNamespace("ml-train");
        });

        assertThat(rows(setup.admin, "/namespaces/ml-train/events?kind=change")).isEmpty();
        assertThat(setup.admin.get("/namespaces/ml-train").body()).doesNotContain("deleted the namespace");
        assertThat(setup.admin.get("/namespaces/ml-train/nodes/7").statusCode()).isEqualTo(404);
        assertThat(rows("namespace=ml-train&kind=change"))
                .isNotEmpty()
                .allMatch(row -> row.contains("ml-train deleted"));
        assertThat(rows("namespace=ml-train&text=created+the"))
                .map(row -> row.contains("ml-train deleted"))
                .containsExactly(false, true);
    }
}
