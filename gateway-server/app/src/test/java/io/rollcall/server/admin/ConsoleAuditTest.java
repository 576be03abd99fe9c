package io.rollcall.server.admin;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.rollcall.server.admin.web.AuditedActions;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/** Tests what the console writes to the audit log, and that it refuses actions that cannot be audited. */
class ConsoleAuditTest extends GatewayConsoleTest {
    private static final String ADDRESS = "127.0.0.1";
    private static final String NEW_PASSWORD = "a fresh password";

    private HttpResponse<String> changePassword(Browser browser, String password) {
        return browser.post(
                "/account",
                Map.of(
                        "csrf",
                        browser.csrf(),
                        "password",
                        password,
                        "new_password",
                        NEW_PASSWORD,
                        "new_password_again",
                        NEW_PASSWORD));
    }

    @Test
    void signIns_areAudited_withoutUnknownUserNames() throws Exception {
        fixture.newBrowser().post("/signin", Map.of("user", "my-secret-by-mistake", "password", "x"));
        fixture.newBrowser().signIn("no-such-password");
        Browser browser = fixture.signedIn();
        browser.post("/signout", Map.of("csrf", browser.csrf()));
        assertThat(fixture.audit.entries())
                .containsExactly(
                        "sign-in refused:  from " + ADDRESS + ": WRONG_PASSWORD",
                        "sign-in refused: admin from " + ADDRESS + ": WRONG_PASSWORD",
                        "signed in: admin from " + ADDRESS,
                        "signed out: admin from " + ADDRESS);
        for (int guess = 0; guess < 6; guess++) {
            fixture.newBrowser().signIn("guess-" + guess);
        }
        assertThat(fixture.audit.entries())
                .last()
                .isEqualTo("sign-in refused: admin from " + ADDRESS + ": TOO_MANY_ATTEMPTS");
    }

    @Test
    void crossSiteAndWrongCsrfRequests_areAudited() throws Exception {
        Browser browser = fixture.signedIn();
        Map<String, String> form = Map.of("csrf", browser.csrf());
        browser.post("/signout", form, "Sec-Fetch-Site", "cross-site");
        browser.post("/account", Map.of("csrf", "x"));
        assertThat(fixture.audit.entries())
                .endsWith(
                        "action refused:  from " + ADDRESS + ": POST /signout: CROSS_ORIGIN",
                        "action refused: admin from " + ADDRESS + ": POST /account: CSRF_TOKEN_MISMATCH");
    }

    @Test
    void action_isAudited_beforeItRuns() throws Exception {
        Browser browser = fixture.signedIn();
        assertThat(changePassword(browser, "a wrong password").statusCode()).isEqualTo(422);
        assertThat(changePassword(browser, fixture.password()).statusCode()).isEqualTo(303);
        assertThat(fixture.audit.entries())
                .endsWith(
                        "action refused: admin from " + ADDRESS + ": change-password: WRONG_PASSWORD",
                        "action: admin from " + ADDRESS + ": change-password");
        assertThat(fixture.newBrowser().signIn(NEW_PASSWORD).statusCode()).isEqualTo(303);
    }

    @Test
    void actionWithoutDetails_isLoggedWithoutAColon() throws Exception {
        Browser browser = fixture.signedIn();
        Logger logger = (Logger) LoggerFactory.getLogger(AuditedActions.class);
        ListAppender<ILoggingEvent> appender = new ListAppender<>();
        appender.start();
        logger.setLevel(Level.INFO);
        logger.addAppender(appender);
        try {
            changePassword(browser, fixture.password());
        } finally {
            logger.detachAppender(appender);
            logger.setLevel(null);
        }

        assertThat(appender.list)
                .extracting(ILoggingEvent::getFormattedMessage)
                .contains("User admin performed change-password");
    }

    @Test
    void actionThatCannotBeAudited_isRefused_butReadsStillWork() throws Exception {
        Browser browser = fixture.signedIn();
        fixture.audit.setFailing(true);
        HttpResponse<String> response = changePassword(browser, fixture.password());
        assertThat(response.statusCode()).isEqualTo(503);
        assertThat(response.body()).contains("Nothing was changed").doesNotContain("audit.db");
        assertThat(browser.get("/").statusCode()).isEqualTo(200);
        assertThat(fixture.newBrowser().signIn(NEW_PASSWORD).statusCode()).isEqualTo(401);
        assertThat(fixture.newBrowser().signIn(fixture.password()).statusCode()).isEqualTo(303);
        fixture.audit.setFailing(false);
        assertThat(changePassword(browser, fixture.password()).statusCode()).isEqualTo(303);
    }

    @Test
    void forbiddenRequests_areAuditedAsRefused_andNeverAsAccepted() throws Exception {
        fixture.register("alpha", 1, List.of(TestNode.leader(1)));
        Browser viewer = fixture.signedIn("anna", "viewer", "alpha");
        Map<String, String> form =
                Map.of("csrf", viewer.csrf(), "reason", "r", "member", "alpha/node/1", "serial", "1f", "value", "5");
        Browser admin = fixture.signedIn();
        admin.post(
                "/certificates/block",
                Map.of("csrf", admin.csrf(), "member", "alpha/node/2", "serial", "2e", "reason", "r"));
        for (String path : List.of(
                "/certificates/block",
                "/certificates/unblock?member=alpha/node/2&serial=2e",
                "/namespaces/alpha/remove-nodes?node=1",
                "/namespaces/alpha/reset",
                "/namespaces/alpha/settings",
                "/accounts/admin/password",
                "/api-tokens")) {
            int earlier = fixture.audit.entries().size();
            assertThat(viewer.post(path, form).statusCode()).as(path).isEqualTo(403);
            assertThat(fixture.audit.entries().stream().skip(earlier))
                    .as(path)
                    .singleElement()
                    .asString()
                    .startsWith("action refused: anna")
                    .endsWith("FORBIDDEN");
        }
    }

    @Test
    void repeatedActions_areLimitedPerUser() throws Exception {
        fixture.register("alpha", 1, List.of(TestNode.leader(1)));
        Browser anna = fixture.signedIn("anna", "operator", "alpha");
        Map<String, String> form = Map.of("csrf", anna.csrf(), "reason", "r", "confirmed", "yes");
        String path = "/namespaces/alpha/reset";
        for (int action = 1; action <= 101; action++) {
            assertThat(anna.post(path, form).statusCode()).isEqualTo(action <= 100 ? 303 : 429);
        }
        assertThat(fixture.audit.entries())
                .filteredOn(entry -> entry.startsWith("action: anna"))
                .hasSize(100);
        Browser admin = fixture.signedIn();
        assertThat(admin.post(path, Map.of("csrf", admin.csrf(), "reason", "r", "confirmed", "yes"))
                        .statusCode())
                .isEqualTo(303);
        fixture.advanceTime(Duration.ofMinutes(10));
        assertThat(anna.post(path, form).statusCode()).isEqualTo(303);
    }
}
