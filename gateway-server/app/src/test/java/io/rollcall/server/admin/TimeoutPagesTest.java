package io.rollcall.server.admin;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Tests that the pages show the heartbeat interval and the node timeout that really apply. */
class TimeoutPagesTest extends GatewayConsoleTest {
    @Override
    Map<String, String> options() throws IOException, GeneralSecurityException {
        Map<String, String> options = new HashMap<>(TestEnrollment.options(directory));
        options.put("heartbeat-interval", GatewayFixture.UNSET);
        options.put("node-timeout", GatewayFixture.UNSET);
        return options;
    }

    @Test
    void anEmptyField_savesWhatItsHintSays() throws IOException {
        Browser admin = fixture.signedIn();
        assertThat(admin.get("/create-namespace").body())
                .contains("If both timeouts are empty, it is 5s.", "a sixth of the timeout, from 1s to 5s")
                .contains("If both timeouts are empty, it is 30s.", "six intervals, but at least 30s")
                .doesNotContain("placeholder=\"30s\"", "placeholder=\"5s\"");

        Map.of(
                        "name=both", List.of("5s", "30s"),
                        "name=slow&heartbeat-interval=20s", List.of("20s", "2m"),
                        "name=fast&node-timeout=12s", List.of("2s", "12s"))
                .forEach((form, saved) -> {
                    TeamSetup.submit(admin, "/create-namespace", form);
                    assertThat(admin.get("/namespaces/" + form.substring(5, 9) + "/settings")
                                    .body())
                            .contains("name=\"heartbeat-interval\" value=\"" + saved.get(0) + '"')
                            .contains("name=\"node-timeout\" value=\"" + saved.get(1) + '"');
                });
    }

    @Test
    void aNodeWithALongerTiming_missesNoHeartbeats_andDelaysAShorterTimeout() throws IOException {
        Browser admin = fixture.signedIn();
        TeamSetup.submit(admin, "/create-namespace", "name=shop&heartbeat-interval=1s");
        assertThat(admin.get("/namespaces/shop/settings").body()).doesNotContain("Running nodes keep theirs");
        // Like a legacy client, this node gets the gateway's interval of 30 s and its timeout of 5 min.
        fixture.register("shop", 1, List.of(TestNode.node(1)));

        assertThat(admin.get("/namespaces/shop/settings").body())
                .contains("The node timeout of 30s applies to new nodes at once", "keep theirs for up to 5m more");
        fixture.advanceTime(Duration.ofSeconds(20));
        assertThat(admin.get("/namespaces/shop").body())
                .contains("data-node-id=\"1\"")
                .doesNotContain(" missed");
    }
}
