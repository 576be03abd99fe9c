package io.rollcall.server.admin;

import static io.rollcall.server.admin.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests password sign-in, session lifetimes, and the protection against cross-site requests. */
@Tag("e2e")
class SignInTest extends GatewayConsoleTest {
    @Test
    void correctPassword_createsASession_withASecureCookie() throws IOException {
        Browser browser = fixture.newBrowser();
        HttpResponse<String> response = browser.signIn(fixture.password());

        assertThat(response.statusCode()).isEqualTo(303);
        assertThat(response.headers().firstValue("Location"))
                .hasValueSatisfying(location -> assertThat(location).endsWith("/"));
        assertThat(response.headers().firstValue("Set-Cookie"))
                .hasValueSatisfying(cookie -> assertThat(cookie)
                        .startsWith("__Host-rollcall=")
                        .containsIgnoringCase("; Secure")
                        .containsIgnoringCase("; HttpOnly")
                        .containsIgnoringCase("; SameSite=Lax")
                        .containsIgnoringCase("; Path=/")
                        .doesNotContainIgnoringCase("Domain"));
        assertThat(browser.cookie()).hasSizeGreaterThanOrEqualTo(43);
        assertThat(browser.get("/").statusCode()).isEqualTo(200);
    }

    @Test
    void wrongPasswordAndUnknownUser_getTheSameResponse() throws IOException {
        HttpResponse<String> wrong = fixture.newBrowser().signIn("no-such-password");
        HttpResponse<String> unknown =
                fixture.newBrowser().post("/signin", Map.of("user", "root", "password", fixture.password()));

        assertThat(wrong.statusCode()).isEqualTo(401);
        assertThat(wrong.body()).contains("Account name or password is wrong.");
        assertThat(unknown.statusCode()).isEqualTo(401);
        assertThat(unknown.body()).contains("Account name or password is wrong.");
        assertThat(wrong.headers().firstValue("Set-Cookie")).isEmpty();
    }

    @Test
    void repeatedFailures_backOffExponentially_despiteForgedHeaders() throws IOException {
        for (int guess = 1; guess <= 5; guess++) {
            assertThat(guess(guess).statusCode()).isEqualTo(401);
        }
        HttpResponse<String> throttled = guess(6);
        assertThat(throttled.statusCode()).isEqualTo(429);
        assertThat(throttled.headers().firstValue("Retry-After")).hasValue("2");
        assertThat(throttled.body()).contains("Try again in 2 s.");

        fixture.advanceTime(Duration.ofSeconds(2));
        assertThat(guess(7).statusCode()).isEqualTo(401);
        assertThat(guess(8).headers().firstValue("Retry-After")).hasValue("4");

        // While the client is rate-limited, even the correct password gets 429. A different response would tell an
        // attacker that a guess was correct.
        assertThat(fixture.newBrowser().signIn(fixture.password()).statusCode()).isEqualTo(429);
        fixture.advanceTime(Duration.ofSeconds(4));
        assertThat(fixture.newBrowser().signIn(fixture.password()).statusCode()).isEqualTo(303);
        assertThat(guess(9).statusCode()).isEqualTo(401);
    }

    @Test
    void guessesFromTheSameAddress_doNotLockOutTheUsersBrowser() throws IOException {
        String device = deviceCookie(fixture.newBrowser().signIn(fixture.password()));
        Browser anna = fixture.signedIn("anna", "viewer", "alpha");
        for (int guess = 1; guess <= 5; guess++) {
            anna.signIn("guess");
        }
        String annasDevice = deviceCookie(anna.signInAs("anna", "the password of anna"));
        assertThat(signInFromDevice(annasDevice, fixture.password())).isEqualTo(429);
        assertThat(signInFromDevice(device, fixture.password())).isEqualTo(303);
        assertThat(anna.signIn("guess").statusCode()).isEqualTo(429);

        for (int guess = 1; guess <= 6; guess++) {
            assertThat(signInFromDevice(device, "guess")).isEqualTo(guess <= 5 ? 401 : 429);
        }
    }

    private static String deviceCookie(HttpResponse<String> response) {
        return response.headers().allValues("Set-Cookie").stream()
                .filter(cookie -> cookie.startsWith("__Host-rollcall-device="))
                .map(cookie -> cookie.substring(0, cookie.indexOf(';')))
                .findFirst()
                .orElseThrow();
    }

    private int signInFromDevice(String cookie, String password) {
        return fixture.newBrowser()
                .signIn(password, "Sec-Fetch-Site", "same-origin", "Cookie", cookie)
                .statusCode();
    }

    @Test
    void guessesAtTheCurrentPassword_areLimitedPerSession_whoeverElseSignsIn() throws IOException {
        Browser thief = fixture.signedIn();
        String next = "correct horse battery";
        for (int guess = 1; guess <= 5; guess++) {
            assertThat(changePassword(thief, "x".repeat(201), next, next)).contains("password is wrong");
        }
        Browser user = fixture.signedIn();
        assertThat(changePassword(thief, fixture.password(), next, next)).contains("Too many wrong passwords");
        assertThat(changePassword(user, fixture.password(), next, next)).isEmpty();
    }

    private HttpResponse<String> guess(int number) {
        return fixture.newBrowser()
                .signIn("guess-" + number, "Sec-Fetch-Site", "same-origin", "X-Forwarded-For", "192.0.2." + number);
    }

    @Test
    void signIn_beginsANewSession() throws IOException {
        Browser browser = fixture.signedIn();
        String before = browser.cookie();
        assertThat(browser.signIn(fixture.password()).statusCode()).isEqualTo(303);
        assertThat(browser.cookie()).isNotEqualTo(before);

        Browser thief = fixture.newBrowser();
        thief.setCookie(before);
        assertThat(thief.get("/").statusCode()).isEqualTo(303);
    }

    @Test
    void session_expiresAfter30IdleMinutes_despiteBackgroundRefreshes() throws IOException {
        Browser browser = fixture.signedIn();
        fixture.advanceTime(Duration.ofMinutes(29));
        assertThat(browser.get("/").statusCode()).isEqualTo(200);
        fixture.advanceTime(Duration.ofMinutes(29));
        assertThat(browser.get("/", "Rollcall-Refresh", "true").statusCode()).isEqualTo(200);
        fixture.advanceTime(Duration.ofMinutes(2));

        HttpResponse<String> fragment = browser.get("/", "Rollcall-Refresh", "true");
        assertThat(fragment.statusCode()).isEqualTo(401);
        assertThat(fragment.headers().firstValue("Rollcall-Redirect")).hasValue("/signin?next=%2F");
        assertThat(browser.get("/").statusCode()).isEqualTo(303);
    }

    @Test
    void session_expiresAfterTwelveHours_evenIfActive() throws IOException {
        Browser browser = fixture.signedIn();
        for (int quarter = 0; quarter < 47; quarter++) {
            fixture.advanceTime(Duration.ofMinutes(15));
            assertThat(browser.get("/api/v1/namespaces").statusCode()).isEqualTo(200);
        }
        fixture.advanceTime(Duration.ofMinutes(16));
        assertThat(browser.get("/").statusCode()).isEqualTo(303);
    }

    @Test
    void signOut_endsTheSessionAndItsStreams() throws IOException {
        Browser browser = fixture.signedIn();
        try (Browser.Stream stream = browser.events("/api/v1/events")) {
            await().until(() -> stream.lines().contains("event: hello"));
            String session = browser.cookie();
            String csrf = browser.csrf();
            assertThat(browser.post("/signout", Map.of("csrf", csrf)).statusCode())
                    .isEqualTo(303);
            await().until(stream::isClosed);

            browser.setCookie(session);
            assertThat(browser.get("/").statusCode()).isEqualTo(303);
        }
    }

    @Test
    void signingOut_worksFromAPageOfAnEarlierSession() throws IOException {
        Browser browser = fixture.signedIn();

        assertThat(browser.post("/signout", Map.of("csrf", "x".repeat(43))).statusCode())
                .isEqualTo(303);
        assertThat(fixture.audit.entries()).last().asString().startsWith("signed out");
    }

    @Test
    void crossSiteRequests_areRefused() throws IOException {
        Browser browser = fixture.signedIn();
        String csrf = browser.csrf();
        Map<String, String> form = Map.of("csrf", csrf);
        String ownOrigin = "https://localhost:" + fixture.console.port();

        assertThat(browser.post("/signout", form, "Sec-Fetch-Site", "cross-site")
                        .statusCode())
                .isEqualTo(403);
        assertThat(browser.post("/signout", form, "Sec-Fetch-Site", "same-site").statusCode())
                .isEqualTo(403);
        assertThat(browser.post("/signout", form, "Origin", "https://evil.example")
                        .statusCode())
                .isEqualTo(403);
        assertThat(browser.post("/signout", form, "Accept", "text/html").statusCode())
                .isEqualTo(403);
        assertThat(browser.post("/account", Map.of()).statusCode()).isEqualTo(403);
        assertThat(browser.post("/account", Map.of("csrf", "x".repeat(43))).statusCode())
                .isEqualTo(403);
        assertThat(fixture.newBrowser()
                        .signIn(fixture.password(), "Sec-Fetch-Site", "cross-site")
                        .statusCode())
                .isEqualTo(403);
        assertThat(browser.get("/").statusCode()).isEqualTo(200);

        assertThat(browser.post("/signout", form, "Origin", ownOrigin).statusCode())
                .isEqualTo(303);
    }

    @Test
    void unauthenticatedRequests_areRedirectedToSignIn_orGet401() {
        Browser anonymous = fixture.newBrowser();

        HttpResponse<String> page = anonymous.get("/namespaces/alpha");
        assertThat(page.statusCode()).isEqualTo(303);
        assertThat(page.headers().firstValue("Location"))
                .hasValueSatisfying(location -> assertThat(location).endsWith("/signin?next=%2Fnamespaces%2Falpha"));
        assertThat(anonymous.get("/signin?next=/namespaces/alpha").body())
                .contains("name=\"next\" value=\"/namespaces/alpha\"");
        assertThat(anonymous
                        .get("/events?kind=refusal&namespace=alpha")
                        .headers()
                        .firstValue("Location"))
                .as("the redirect preserves the query")
                .hasValueSatisfying(location ->
                        assertThat(location).endsWith("/signin?next=%2Fevents%3Fkind%3Drefusal%26namespace%3Dalpha"));
        assertThat(anonymous
                        .get("/signin?next=%2Fevents%3Fkind%3Drefusal%26namespace%3Dalpha")
                        .body())
                .contains("value=\"/events?kind=refusal&amp;namespace=alpha\"");

        for (String path : new String[] {"/api/v1/namespaces", "/api/v1/events", "/api/v1/nothing"}) {
            HttpResponse<String> json = anonymous.get(path);
            assertThat(json.statusCode()).isEqualTo(401);
            assertThat(json.headers().firstValue("Content-Type"))
                    .hasValueSatisfying(type -> assertThat(type).startsWith("application/json"));
            assertThat(json.body()).isEqualTo("{\"error\":\"unauthorized\",\"message\":\"Sign in first.\"}");
        }
    }

    @Test
    void nextPage_isNeverAnotherSite() throws IOException {
        for (String evil : new String[] {
            "//evil.example",
            "https://evil.example",
            "/\\evil.example",
            "javascript:alert(1)",
            "/a\r\nX: y",
            "/api/v1/events"
        }) {
            HttpResponse<String> response = fixture.newBrowser()
                    .post("/signin", Map.of("user", "admin", "password", fixture.password(), "next", evil));
            assertThat(response.statusCode()).isEqualTo(303);
            assertThat(response.headers().firstValue("Location"))
                    .hasValueSatisfying(location -> assertThat(location).matches("(https://localhost:\\d+)?/"));
        }
    }

    @Test
    void changedPassword_endsOtherSessions_andOnlyItsHashIsStored() throws Exception {
        String old = fixture.password();
        Browser other = fixture.signedIn();
        Browser browser = fixture.signedIn();
        String newPassword = "correct horse battery";

        assertThat(changePassword(browser, "wrong-password", newPassword, newPassword))
                .contains("The current password is wrong.");
        assertThat(changePassword(browser, old, "short", "short")).contains("12 to 200 characters");
        assertThat(changePassword(browser, old, newPassword, newPassword + "!"))
                .contains("The new passwords do not match.");
        assertThat(changePassword(browser, old, newPassword, newPassword)).isEmpty();

        assertThat(store.content()).contains("$argon2id$v=19$m=19456,t=2,p=1$").doesNotContain(newPassword);
        assertThat(browser.get("/").statusCode()).isEqualTo(200);
        assertThat(other.get("/").statusCode()).isEqualTo(303);
        assertThat(fixture.newBrowser().signIn(old).statusCode()).isEqualTo(401);

        restart();
        assertThat(fixture.newBrowser().signIn(newPassword).statusCode()).isEqualTo(303);
    }

    @Test
    void session_survivesARestart_withItsIdleTime_andTheCookieIsNotStored() throws Exception {
        Browser browser = fixture.signedIn();
        Browser signedOut = fixture.signedIn();
        assertThat(signedOut.post("/signout", Map.of("csrf", signedOut.csrf())).statusCode())
                .isEqualTo(303);
        String cookie = browser.cookie();
        assertThat(store.content()).doesNotContain(cookie);

        fixture.advanceTime(Duration.ofMinutes(20));
        restart();
        assertThat(browserWithCookie(cookie).get("/").statusCode()).isEqualTo(200);
        assertThat(browserWithCookie(signedOut.cookie()).get("/").statusCode()).isEqualTo(303);

        fixture.advanceTime(Duration.ofMinutes(31));
        restart();
        assertThat(browserWithCookie(cookie).get("/").statusCode()).isEqualTo(303);
    }

    @Test
    void unwritableStore_stillAllowsSignIn_butTheSessionIsLostOnRestart() throws Exception {
        store.setFailing(true);
        Browser browser = fixture.signedIn();
        assertThat(browser.get("/").statusCode()).isEqualTo(200);
        HttpResponse<String> change = browser.post(
                "/account",
                Map.of(
                        "csrf",
                        browser.csrf(),
                        "password",
                        fixture.password(),
                        "new_password",
                        "correct horse battery",
                        "new_password_again",
                        "correct horse battery"));
        assertThat(change.statusCode()).isEqualTo(503);
        assertThat(change.body()).contains("did not confirm the change").doesNotContain("disk full");
        store.setFailing(false);
        restart();
        assertThat(browserWithCookie(browser.cookie()).get("/").statusCode()).isEqualTo(303);
        assertThat(fixture.signedIn().get("/").statusCode()).isEqualTo(200);
    }

    @Test
    void repeatedSignIns_evictOnlyTheSameUsersSessions() throws Exception {
        Browser anna = fixture.signedIn("anna", "viewer", "alpha");
        Browser first = fixture.signedIn();
        Browser second = fixture.signedIn();
        fixture.advanceTime(Duration.ofMinutes(2));
        assertThat(second.get("/").statusCode()).isEqualTo(200);
        for (int more = 0; more < 19; more++) {
            fixture.signedIn();
        }
        assertThat(first.get("/").statusCode()).isEqualTo(303);
        assertThat(second.get("/").statusCode()).isEqualTo(200);
        assertThat(anna.get("/").statusCode()).isEqualTo(200);
    }

    private Browser browserWithCookie(String cookie) {
        Browser browser = fixture.newBrowser();
        browser.setCookie(cookie);
        return browser;
    }

    private static String changePassword(Browser browser, String current, String newPassword, String confirmation) {
        HttpResponse<String> response = browser.post(
                "/account",
                Map.of(
                        "csrf",
                        browser.csrf(),
                        "password",
                        current,
                        "new_password",
                        newPassword,
                        "new_password_again",
                        confirmation));
        assertThat(response.statusCode()).isIn(303, 422);
        return response.statusCode() == 303 ? "" : response.body();
    }
}
