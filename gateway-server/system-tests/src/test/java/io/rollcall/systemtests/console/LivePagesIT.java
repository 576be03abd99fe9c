package io.rollcall.systemtests.console;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static io.rollcall.systemtests.console.PageChecks.check;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Route;
import com.microsoft.playwright.options.AriaRole;
import com.microsoft.playwright.options.ColorScheme;
import io.rollcall.server.admin.FakeOidcProvider;
import io.rollcall.server.admin.GatewayFixture;
import io.rollcall.server.admin.TestEnrollment;
import io.rollcall.server.admin.TestNode;
import io.rollcall.systemtests.console.PageChecks.Display;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests live page updates, themes and sign-in flows of the console in Chromium. */
class LivePagesIT extends ChromiumIT {

    @Test
    void changes_appearWithoutAReload() throws IOException {
        fixture.register("alpha", 41, List.of(TestNode.leader(1), TestNode.node(2)));
        Page page = open(ColorScheme.LIGHT, 1440, "/namespaces/alpha");
        assertThat(page.locator("#live-state")).hasText("Live");
        page.evaluate("window.sameDocument = true");

        fixture.join("alpha", TestNode.node(3));
        assertThat(page.locator("tr[data-node-id='3']")).isVisible();
        assertThat(page.getByTestId("revision"))
                .hasText(Long.toString(fixture.state("alpha").revision()));
        assertThat(page.getByTestId("nav-nodes")).hasText("3 nodes");

        page.locator("#pause").click();
        assertThat(page.locator("#live-state")).hasText("Paused");
        fixture.join("alpha", TestNode.node(4));
        fixture.join("alpha", TestNode.node(5));
        assertThat(page.locator("tr[data-node-id='4']")).hasCount(0);
        page.locator("#pause").click();
        assertThat(page.locator("tr[data-node-id='5']")).isVisible();
        assertThat(page.locator("#live-state")).hasText("Live");

        // The focused link must keep the focus when a live update replaces the table row that contains the link.
        page.navigate(url("/namespaces"));
        page.locator("#ns-alpha").focus();
        fixture.join("alpha", TestNode.node(6));
        assertThat(page.locator("#namespaces-list")).containsText("6 ready");
        assertThat(page.locator("#ns-alpha")).isFocused();
        assertThat(BROWSER.errors()).isEmpty();
    }

    /** Browser extensions set such styles, and so does Playwright, to hide the caret during a screenshot. */
    @Test
    void aRefresh_ofAnElementThatAScriptHasStyled_violatesNoContentSecurityPolicy() throws IOException {
        fixture.register("alpha", 41, List.of(TestNode.leader(1)));
        Page page = open(ColorScheme.LIGHT, 1440, "/namespaces");
        page.locator("#ns-alpha").evaluate("link => link.style.color = 'red'");

        fixture.join("alpha", TestNode.node(2));
        assertThat(page.locator("#namespaces-list")).containsText("2 ready");
        assertThat(BROWSER.errors()).isEmpty();
    }

    /** A refusal changes no revision, and a namespace without nodes causes no periodic refreshes. */
    @Test
    void aRefusalBeforeTheEventStreamOpens_appearsWithoutAReload() throws IOException {
        Page page = signedIn(ColorScheme.LIGHT, 1440);
        List<Route> held = new ArrayList<>();
        page.route("**/api/v1/namespaces/alpha/events", held::add);
        page.navigate(url("/namespaces/alpha/events?kind=all"));
        page.waitForCondition(() -> !held.isEmpty());

        fixture.callWithExpiredToken("alpha", 1);
        fixture.awaitAnnounced();
        Locator refusal = page.locator("a[href='/events/" + fixture.eventId("kind=refusal") + "']");
        assertThat(refusal).hasCount(0);
        held.getFirst().resume();
        assertThat(refusal).isVisible();
    }

    @Test
    @Tag("long")
    void aNewJoinToken_staysOnScreen_whileAnotherGatewayDoesNotKnowIt() throws Exception {
        fixture.close();
        fixture = GatewayFixture.with(directory, NAMESPACES, TestEnrollment.options(directory));
        new TestEnrollment(fixture).create("managed");
        Page page = open(ColorScheme.LIGHT, 1440, "/connect?namespace=managed");
        Pattern progress = Pattern.compile("&token=");
        page.route(
                progress,
                route -> route.fulfill(
                        new Route.FulfillOptions().setStatus(404).setHeaders(Map.of("Rollcall-Refresh", "true"))),
                new Page.RouteOptions().setTimes(1));
        page.waitForResponse(progress, () -> page.click("#create"));

        fixture.join("alpha", TestNode.node(1));
        assertThat(page.getByTestId("revision")).hasText("1");
        assertThat(page.getByTestId("command")).containsText("ROLLCALL_JOIN_TOKEN=rollcall1.");
    }

    @Test
    void lostConnection_showsTheDisconnectTime_andKeepsTheLastData() throws IOException {
        fixture.register("alpha", 41, List.of(TestNode.leader(1)));
        Page page = open(ColorScheme.LIGHT, 1440, "/namespaces/alpha");
        assertThat(page.locator("#live-state")).hasText("Live");
        page.clock().setFixedTime("2027-01-03T00:27:39Z"); // An hour before 10 needs a leading zero.
        fixture.close();
        assertThat(page.locator("#live-state")).hasText("Disconnected since 00:27:39 UTC");
        assertThat(page.locator("tr[data-node-id='1']")).isVisible();
        ConsoleBrowser.screenshot(page, "disconnected");
    }

    @Test
    void anInvalidFilter_pausesThePage_untilItIsCorrected() throws IOException {
        Page page = open(ColorScheme.LIGHT, 1440, "/events");
        assertThat(page.locator("#live-state")).hasText("Live");
        String setFilter = "query => { history.replaceState(null, '', query);"
                + " document.dispatchEvent(new Event('filtered')); }";
        page.evaluate(setFilter, "?from=never");
        assertThat(page.locator("#live-state")).hasText("Paused while the filter is invalid");
        page.evaluate(setFilter, "?kind=all");
        assertThat(page.locator("#live-state")).hasText("Live");
    }

    @Test
    void expiredSession_redirectsToSignIn_andBack() throws IOException {
        fixture.register("alpha", 41, List.of(TestNode.leader(1)));
        Page page = open(ColorScheme.LIGHT, 1440, "/namespaces/alpha");
        assertThat(page.locator("#live-state")).hasText("Live");
        fixture.advanceTime(Duration.ofMinutes(31));
        assertThat(page).hasURL(Pattern.compile("/signin\\?next=%2Fnamespaces%2Falpha$"));
        signIn(page, "admin", fixture.password());
        assertThat(page).hasURL(url("/namespaces/alpha"));
    }

    @Test
    void hostileMetadata_isShownAndNeverRuns() throws IOException {
        String hostile = "<img src=x onerror=\"window.owned=1\"><script>window.owned=1</script>" + "w".repeat(300);
        fixture.register("alpha", 1, List.of(TestNode.node(1, Map.of("note", hostile))));
        Page page = open(ColorScheme.LIGHT, 375, "/namespaces/alpha");
        assertThat(page.locator("tr[data-node-id='1']")).containsText("<script>window.owned=1</script>");
        fixture.join("alpha", TestNode.node(2));
        assertThat(page.locator("tr[data-node-id='2']")).isVisible();
        assertThat(page.evaluate("typeof window.owned")).isEqualTo("undefined");
        PageChecks.assertFits(page);
    }

    @Test
    void theme_followsTheSystemUntilSwitched_andIsRemembered() throws IOException {
        Page page = open(ColorScheme.DARK, 1440, "/");
        assertThat(page.locator("body")).hasCSS("background-color", "rgb(10, 13, 20)");
        page.getByTestId("user").click();
        page.locator("#theme").click();
        assertThat(page.locator("#theme")).hasText("Theme: light");
        assertThat(page.locator("body")).hasCSS("background-color", "rgb(245, 246, 249)");
        page.reload();
        assertThat(page.locator("body")).hasCSS("background-color", "rgb(245, 246, 249)");
    }

    static List<Display> accountDisplays() {
        return Display.ALL.subList(ALL ? 0 : 1, 2);
    }

    @ParameterizedTest
    @MethodSource("accountDisplays")
    void accountsAndTokens_canBeCreated_andANewUserCanSignIn(Display display) throws IOException {
        addTwoNamespaces();
        String user = "a.person-with-a-long-name@department.example";
        Page page = open(display.scheme(), display.width(), "/accounts");
        page.click("#new-user > summary");
        page.getByLabel("Account name").fill(user);
        page.getByLabel("Role", new Page.GetByLabelOptions().setExact(true)).selectOption("operator");
        page.locator(".scopes > input").first().fill("RAFT");
        assertThat(page.locator("[name=namespaces]:visible")).hasCount(1);
        page.check("[name=namespaces]:visible");
        check(page, "account-form-" + display);
        click(page, "Add account");
        String oneTimePassword = page.getByTestId("secret").textContent();
        check(page, "account-added-" + display);
        page.navigate(url("/api-tokens"));
        page.click("#new-token > summary");
        page.getByLabel("Token name").fill("backup-job");
        page.check("#scope");
        click(page, "Create token");
        assertThat(page.getByTestId("secret")).isVisible();
        check(page, "token-added-" + display);

        page.context().clearCookies();
        page.navigate(url("/namespaces/orders-raft"));
        signIn(page, user, oneTimePassword);
        assertThat(page.locator("form[action='/password']")).isVisible();
        check(page, "password-" + display);
        page.locator("#new_password").fill("a newly chosen password");
        page.locator("#new_password_again").fill("a newly chosen password");
        click(page, "Set password");
        assertThat(page).hasURL(url("/namespaces/orders-raft"));
        assertThat(page.getByTestId("nav-namespaces")).hasText("1");
        page.navigate(url("/account"));
        check(page, "account-of-operator-" + display);
        assertThat(BROWSER.errors()).isEmpty();
    }

    /**
     * Only a real browser can verify that the cookies survive the redirect from the OIDC provider's site, that two tabs
     * do not overwrite each other's cookies, and that the Content Security Policy allows sign-out at the provider.
     */
    @Test
    @Tag("long")
    void oidcSignInAndSignOut_workAcrossSites_inTwoTabs() throws Exception {
        fixture.close();
        try (FakeOidcProvider issuer = new FakeOidcProvider()) {
            issuer.groups = List.of("developers");
            issuer.waitsForClick = true;
            fixture = GatewayFixture.with(
                    directory,
                    NAMESPACES,
                    GatewayFixture.oidcOptions(directory, issuer, "developers=operator:orders-raft"));
            addTwoNamespaces();
            Page page = BROWSER.tab(ColorScheme.DARK, 375);
            page.navigate(url("/namespaces/orders-raft"));
            check(page, "signin-oidc-375");
            page.getByText("Single sign-on").click();
            page.getByText("Continue").waitFor();
            try (Page second = page.context().newPage()) {
                second.navigate(url("/account"));
                second.getByText("Single sign-on").click();
                second.getByText("Continue").waitFor();

                page.getByText("Continue").click();
                assertThat(page).hasURL(url("/namespaces/orders-raft"));
                assertThat(page.getByTestId("user")).hasText("anna");
                assertThat(page.getByTestId("nav-namespaces")).hasText("1");
                second.getByText("Continue").click();
                assertThat(second).hasURL(url("/account"));
            }

            // This form was rendered before the second sign-in replaced the session cookie.
            page.getByTestId("user").click();
            click(page, "Sign out");
            assertThat(page.getByRole(AriaRole.HEADING)).hasText("Signed out");
            check(page, "signed-out-375");
            page.getByText("Sign out of the provider").click();
            assertThat(page).hasURL(url("/signin"));
            assertThat(issuer.requests).contains("/sign-out");
            assertThat(BROWSER.errors()).isEmpty();
        }
    }

    private void addTwoNamespaces() {
        fixture.register("orders-raft", 41, SampleNodes.nodes(1, 5, 0));
        fixture.register("vision-train", 68, SampleNodes.mixed(11, 7));
    }

    private static void signIn(Page page, String user, String password) {
        page.getByLabel("Account name").fill(user);
        page.getByLabel("Password").fill(password);
        click(page, "Sign in");
    }

    private static void click(Page page, String button) {
        page.getByRole(AriaRole.BUTTON, new Page.GetByRoleOptions().setName(button))
                .click();
    }
}
