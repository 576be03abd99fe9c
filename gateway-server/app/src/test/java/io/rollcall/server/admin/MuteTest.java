package io.rollcall.server.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.server.registry.NodeRole;
import io.rollcall.server.store.records.RecordStore.Kind;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** Tests mutes in the console, the API and the metrics. {@code alerts.test.yaml} tests their effect on the alerts. */
@Tag("e2e")
class MuteTest extends GatewayConsoleTest {
    private static final String FOR_AN_HOUR = "{'duration': '1h', 'reason': 'upgrade'}";

    private TeamSetup setup;

    @Override
    Map<String, String> options() throws IOException, GeneralSecurityException {
        return TestEnrollment.options(directory);
    }

    @BeforeEach
    void signIn() throws IOException {
        setup = new TeamSetup(fixture);
    }

    @Test
    void aMutedCluster_keepsItsHealth_butNeedsNoAttention_untilTheMuteEnds() throws IOException {
        fixture.register("alpha", 1, List.of(TestNode.leader(1), TestNode.failed(2)));
        long revision = fixture.state("alpha").revision();
        Browser operator = fixture.signedIn("olga", "operator", "alpha");
        assertThat(operator.get("/").body()).contains("data-severity", "1 degraded");
        fixture.gateway.stopWallClock();

        assertThat(TeamSetup.submit(operator, "/namespaces/alpha/mute", "duration=2h&reason=new <disks>")
                        .statusCode())
                .isEqualTo(303);

        JsonNode status = status("alpha");
        assertThat(status.get("health").asString()).isEqualTo("degraded");
        assertThat(status.get("issues")).isNotEmpty();
        assertThat(status.get("revision").asLong()).isEqualTo(revision);
        String until = fixture.gateway.clock.instant().plus(Duration.ofHours(2)).toString();
        assertThat(status.get("mute").toString())
                .isEqualTo("{\"by\":\"olga\",\"reason\":\"new <disks>\",\"until\":\"" + until + "\"}");
        for (String page : List.of("/", "/namespaces", "/namespaces?show=muted", "/namespaces/alpha")) {
            assertThat(operator.get(page).body())
                    .as(page)
                    .contains("is-muted", "degraded-cluster", "by olga until", until, "new &lt;disks&gt;");
        }
        assertThat(operator.get("/").body()).contains("1 muted").doesNotContain("data-severity", "1 degraded");
        assertThat(operator.get("/namespaces?show=attention").body()).doesNotContain("ns-alpha");
        assertThat(fixture.audit.entries())
                .anyMatch(entry -> entry.matches("action: olga .*: mute-cluster alpha for 2h: new <disks>"));

        fixture.gateway.advanceWallClock(Duration.ofHours(2).minusSeconds(1));
        assertThat(isMuted("alpha")).isTrue();
        fixture.gateway.advanceWallClock(Duration.ofSeconds(1));
        assertThat(isMuted("alpha")).isFalse();
        assertThat(operator.get("/").body()).contains("data-severity").doesNotContain("is-muted");
    }

    @Test
    void twoLeaders_needAttention_despiteAMute() throws IOException {
        fixture.register("alpha", 1, List.of(TestNode.leader(1)));
        fixture.connect("alpha", 2);
        setup.call("POST", "/namespaces/alpha/mute", FOR_AN_HOUR);
        fixture.report("alpha", 1, 1, 92);
        assertThat(setup.admin.get("/namespaces?show=attention").body()).doesNotContain("ns-alpha");

        fixture.report("alpha", 2, 2, 92);

        assertThat(setup.admin.get("/").body()).contains("second leader", "1 degraded");
        assertThat(setup.admin.get("/namespaces?show=attention").body()).contains("ns-alpha");
    }

    @Test
    void aThrowawayNamespace_isMarked_andListedAsMuted() throws IOException {
        setup.call("POST", "/namespaces", "{'name': 'ci', 'document': {'delete-when-idle': '1h'}}");
        fixture.register("ci", 1, List.of(TestNode.failed(1)));

        assertThat(setup.admin.get("/").body()).contains("1 muted").doesNotContain("data-severity");
        assertThat(setup.admin.get("/namespaces?show=muted").body()).contains("ns-ci", ">throwaway<");
        assertThat(status("ci").get("health").asString()).isEqualTo("down");
    }

    @Test
    void aThrowawayClusterWithADisk_needsAttentionWhenItIsDown() throws IOException {
        setup.call("POST", "/namespaces", "{'name': 'ci', 'document': {'delete-when-idle': '1h'}}");
        fixture.nodesHaveDisks = true;
        fixture.register("ci", 1, List.of(new TestNode(1, TestNode.node(1).details(), NodeRole.JOINING, false, true)));

        assertThat(setup.admin.get("/namespaces?show=attention").body()).contains("ns-ci");
    }

    @Test
    void anAlarm_stillNeedsAttention() {
        setup.call("POST", "/namespaces/alpha/mute", FOR_AN_HOUR);

        fixture.raiseAlarm("the trust bundle is invalid", "alpha");

        assertThat(setup.admin.get("/").body()).contains("the trust bundle is invalid");
        assertThat(setup.admin.get("/namespaces?show=attention").body()).contains("ns-alpha");
    }

    @Test
    void aViewer_seesTheMute_butOnlyAnOperatorEndsIt() throws IOException {
        Browser viewer = fixture.signedIn("vera", "viewer", "alpha");
        Browser operator = fixture.signedIn("olga", "operator", "alpha");
        assertThat(TeamSetup.submit(viewer, "/namespaces/alpha/mute", "duration=1h&reason=test")
                        .statusCode())
                .isEqualTo(403);
        assertThat(isMuted("alpha")).isFalse();
        setup.call("POST", "/namespaces/alpha/mute", FOR_AN_HOUR);

        assertThat(viewer.get("/namespaces/alpha").body()).contains("upgrade").doesNotContain("/alpha/unmute");
        assertThat(operator.get("/namespaces/alpha").body()).contains("/alpha/unmute");
        assertThat(unmute(viewer, "reason=done")).isEqualTo(403);
        assertThat(unmute(operator, "reason=done&version=an earlier mute")).isEqualTo(409);
        assertThat(isMuted("alpha")).isTrue();

        assertThat(unmute(operator, "reason=done")).isEqualTo(303);

        assertThat(isMuted("alpha")).isFalse();
        assertThat(fixture.audit.entries())
                .anyMatch(entry -> entry.matches("action: olga .*: unmute-cluster alpha: done"))
                .anyMatch(entry -> entry.matches("action refused: vera .*: mute-cluster: .*"));
    }

    @Test
    void anUnboundedOrUnexplainedMute_isRefused() throws IOException {
        Map.of(
                        "{'reason': 'test'}",
                        "duration: this field is required",
                        "{'reason': 'test', 'duration': '0s'}",
                        "from 1s to 7d",
                        "{'reason': 'test', 'duration': '-60s'}",
                        "duration: expected a duration",
                        "{'reason': 'test', 'duration': '604801s'}",
                        "from 1s to 7d",
                        "{'reason': 'test', 'duration': '60'}",
                        "duration: expected a duration",
                        "{'reason': 'test', 'duration': 3600}",
                        "duration: invalid value (expected: a string)",
                        "{'duration': '1m'}",
                        "reason: this field is required",
                        "{'reason': ' ', 'duration': '1m'}",
                        "Enter a reason")
                .forEach((body, message) ->
                        assertRefused(setup.send("POST", "/namespaces/alpha/mute", body), 400, message));
        for (String duration : List.of("", "60", "0s", "8d", "999999999d", "forever")) {
            assertRefused(
                    TeamSetup.submit(setup.admin, "/namespaces/alpha/mute", "reason=test&duration=" + duration),
                    422,
                    "from 1s to 7d");
        }
        assertThat(isMuted("alpha")).isFalse();

        setup.call("POST", "/namespaces/alpha/mute", "{'reason': 'test', 'duration': '7d'}");
        assertThat(isMuted("alpha")).isTrue();
    }

    @Test
    void aTeamsOwnScrape_marksItsMutedAndThrowawayNamespaces() {
        setup.createTeam("ml");
        setup.createNamespace("ml-db");
        setup.createNamespace("ml-cache");
        setup.call("POST", "/namespaces", "{'name': 'ml-ci', 'document': {'delete-when-idle': '1h'}}");
        setup.call("POST", "/namespaces/ml-db/mute", FOR_AN_HOUR);
        setup.call("POST", "/namespaces/alpha/mute", FOR_AN_HOUR);

        String scrape = fixture.newBrowser()
                .get("/metrics", "Authorization", "Bearer " + setup.teamToken("prometheus", "viewer", "ml"))
                .body();

        assertThat(scrape.lines().filter(line -> line.startsWith("rollcall_health_muted")))
                .containsExactly(
                        "rollcall_health_muted{namespace=\"ml-cache\"} 0.0",
                        "rollcall_health_muted{namespace=\"ml-ci\"} 1.0",
                        "rollcall_health_muted{namespace=\"ml-db\"} 1.0");
    }

    @Test
    void i1_aMute_isDeletedWithItsNamespace_andNeverAppliesToTheNextOne() throws IOException {
        setup.createNamespace("shop");
        setup.call("POST", "/namespaces/shop/mute", FOR_AN_HOUR);
        String stored = fixture.records(Kind.MUTE).get("shop");

        setup.deleteNamespace("shop");
        setup.createNamespace("shop");

        assertThat(fixture.records(Kind.MUTE)).isEmpty();
        // Put the old record back, as at a gateway that has not yet received its deletion.
        store.put(Kind.MUTE, "shop", stored);
        store.notifyListeners();
        assertThat(isMuted("shop")).isFalse();
        setup.call("POST", "/namespaces/shop/mute", FOR_AN_HOUR);
        assertThat(isMuted("shop")).isTrue();
    }

    @Test
    void aMute_thatRacesWithTheDeletionOfItsNamespace_isNotStored() {
        setup.createNamespace("shop");
        store.beforeNextCommit(() -> store.put(Kind.NAMESPACE, "shop", null));

        assertThat(setup.send("POST", "/namespaces/shop/mute", FOR_AN_HOUR).statusCode())
                .isEqualTo(409);

        assertThat(fixture.records(Kind.MUTE)).isEmpty();
    }

    private static int unmute(Browser user, String form) {
        return TeamSetup.submit(user, "/namespaces/alpha/unmute", form).statusCode();
    }

    private static void assertRefused(HttpResponse<String> response, int status, String message) {
        assertThat(response.body()).contains(message);
        assertThat(response.statusCode()).isEqualTo(status);
    }

    private boolean isMuted(String namespace) throws IOException {
        return !status(namespace).required("mute").isNull();
    }

    private JsonNode status(String namespace) throws IOException {
        return new ObjectMapper()
                .readTree(setup.admin
                        .get("/api/v1/namespaces/" + namespace + "/status")
                        .body());
    }
}
