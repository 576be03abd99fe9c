package io.rollcall.systemtests.console;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.microsoft.playwright.APIResponse;
import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Request;
import com.microsoft.playwright.options.BoundingBox;
import com.microsoft.playwright.options.ColorScheme;
import com.microsoft.playwright.options.RequestOptions;
import io.rollcall.server.admin.ConsoleEndpoints;
import io.rollcall.server.admin.FakeOidcProvider;
import io.rollcall.server.admin.GatewayFixture;
import io.rollcall.server.admin.TestEnrollment;
import io.rollcall.server.admin.TestNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Uses the console's forms over a slow link, with double clicks, reloads, Back and a second tab. */
class FormsIT extends ChromiumIT {
    /** These forms replace or end the session, so a repeat of their request has no session. */
    private static final Set<String> SESSION_FORMS = Set.of("/signin", "/password", "/account", "/signout");

    private final Set<String> submittedPaths = new HashSet<>();
    private final List<Request> posts = new ArrayList<>();
    private Page page;
    private FakeOidcProvider provider;

    @Override
    GatewayFixture startGateway() throws Exception {
        Map<String, String> options = GatewayFixture.clusterOptions();
        options.putAll(TestEnrollment.options(directory));
        provider = new FakeOidcProvider();
        provider.groups = List.of("developers");
        options.putAll(GatewayFixture.oidcOptions(directory, provider, "developers=viewer:alpha"));
        return GatewayFixture.survivor(directory, NAMESPACES, options);
    }

    @AfterEach
    void stopProvider() {
        provider.close();
    }

    private void openOverASlowLink() throws IOException {
        page = signedIn(ColorScheme.LIGHT, 1440);
        page.onRequest(request -> {
            if (request.method().equals("POST")) {
                posts.add(request);
            }
        });
        addLatency(page);
    }

    /** Opens a page, and double-clicks a button after filling in pairs of a field's name and its value. */
    private void submit(String path, String button, String... fields) {
        page.navigate(url(path));
        if (fields.length > 0) {
            openAllSections(page);
        }
        submitHere(button, fields);
    }

    private void submitHere(String button, String... fields) {
        for (int i = 0; i < fields.length; i += 2) {
            page.locator("[name=" + fields[i] + "]:visible").first().fill(fields[i + 1]);
        }
        page.locator("#reason").all().forEach(reason -> reason.fill("a test"));
        page.locator("[name=bootstrap-policy][value=once]:enabled").all().forEach(Locator::check);
        page.locator("[name=confirmed]").all().forEach(Locator::check);
        Locator target = page.locator("button[type=submit]:visible", new Page.LocatorOptions().setHasText(button))
                .last();
        target.scrollIntoViewIfNeeded();
        BoundingBox box = target.boundingBox();
        posts.clear();
        page.evaluate("document.documentElement.dataset.before = 'yes'");
        // Playwright waits for a pending navigation between its clicks, so the page itself makes the second one.
        target.evaluate(
                "button => button.addEventListener('click', () => setTimeout(() => button.click(), 50), {once: true})");
        page.mouse().click(box.x + box.width / 2, box.y + box.height / 2);
        assertThat(page.locator("html[data-before]")).hasCount(0);
        page.waitForLoadState();

        assertThat(posts).as(button).hasSize(1);
        Request post = posts.getFirst();
        String text = page.locator("body").innerText();
        assertThat(post.response().status()).as("%s: %s", button, text).isIn(200, 303);
        assertThat(text).as(button).doesNotContain("Nothing was changed");
        assertThat(page.getByTestId("repeat")).hasCount(0);
        String path = post.url().substring(url("").length()).replaceFirst("[?#].*", "");
        submittedPaths.add(path);
        if (!SESSION_FORMS.contains(path)) {
            APIResponse repeat = page.request()
                    .post(
                            post.url(),
                            RequestOptions.create()
                                    .setHeader("Content-Type", "application/x-www-form-urlencoded")
                                    .setHeader("Sec-Fetch-Site", "same-origin")
                                    .setData(post.postData()));
            assertThat(repeat.status()).as(button).isEqualTo(409);
            assertThat(repeat.text()).as(button).contains("data-testid=\"repeat\"");
        }
    }

    @Test
    void everyForm_actsOnceAfterADoubleClick_andReportsItsOutcome() throws Exception {
        openOverASlowLink();
        submitTheFormsOfANamespace();
        submitTheFormsOfAnExternalCa();
        submit("/certificates/block", "Block certificate", "member", "alpha/node/1", "serial", "serial=77AA01");
        submit("/certificates/unblock?member=alpha/node/1&serial=77aa01", "Unblock certificate");
        submit("/gateways/" + fixture.gatewayId("stopped") + "/dismiss", "Dismiss gateway");
        submit("/teams", "Create team", "name", "ml");
        submit("/teams/ml", "Save settings", "max_namespaces", "7");
        submitTheFormsOfAccess();
        submit("/teams/ml/delete", "Delete team");
        page.context().clearCookies();
        page.navigate(url("/signin/oidc"));
        assertThat(page.getByTestId("user")).hasText("anna");
        ConsoleBrowser.useSession(page, url(""), fixture.newSession());
        submit("/oidc-users/sign-out?user=oidc/4711", "Sign out");

        assertThat(ConsoleEndpoints.routes(fixture.console))
                .filteredOn(route -> route.matches("POST /(?!api/).*"))
                .allSatisfy(route -> assertThat(submittedPaths)
                        .as(route)
                        .anyMatch(path ->
                                path.matches(route.substring("POST ".length()).replaceAll("\\{\\w+}", "[^/]+"))));
    }

    private void submitTheFormsOfANamespace() throws Exception {
        submit("/create-namespace", "Create namespace", "name", "shop");
        submit("/connect?namespace=shop", "Create join token");
        assertThat(page.getByTestId("command")).containsText("rollcall1.");
        String token = page.url().replaceFirst(".*token=", "");
        submit("/namespaces/shop/join-tokens/" + token + "/revoke", "Revoke join token");
        submit("/namespaces/shop/settings", "Save settings", "quota-nodes", "9");
        TestEnrollment enrollment = new TestEnrollment(fixture);
        enrollment.enroll(enrollment.addToken("shop", "usable000000", 5, Duration.ZERO), "node/4", Duration.ZERO);
        fixture.register("shop", 3, SampleNodes.nodes(1, 3, 0));
        submit("/namespaces/shop/mute", "Mute cluster");
        submit("/namespaces/shop/unmute", "Unmute cluster");
        submit("/namespaces/shop/clear-leader", "Clear leader");
        submit("/namespaces/shop/evict-nodes?node=2", "Evict");
        submit("/namespaces/shop/revoke-nodes?node=4", "Revoke");
        submit("/namespaces/shop/remove-nodes?node=4", "Remove");
        submit("/namespaces/shop/reset", "Reset cluster");
        submit("/namespaces/shop/rotate-ca", "Rotate CA");
        submit("/namespaces/shop/delete", "Delete namespace", "confirm", "shop");
    }

    private void submitTheFormsOfAnExternalCa() throws IOException {
        Path alpha = fixture.certs.dir().resolve("alpha");
        submit(
                "/create-namespace/external",
                "Create namespace",
                "name",
                "own",
                "issuer",
                "https://own.example",
                "trust-bundle",
                Files.readString(alpha.resolve("ca.pem")),
                "jwks",
                Files.readString(alpha.resolve("jwks.json")));
        submit("/namespaces/own/trust", "Save trust", "crl", Files.readString(alpha.resolve("crl.pem")));
    }

    private void submitTheFormsOfAccess() throws Exception {
        page.navigate(url("/api-tokens"));
        page.getByText("New token", new Page.GetByTextOptions().setExact(true)).click();
        page.check("#scope");
        page.fill("#token", "ci");
        submitHere("Create token");
        assertThat(page.getByTestId("secret")).isVisible();
        submit("/api-tokens/ci/revoke", "Revoke");
        page.navigate(url("/teams/ml"));
        page.click("#add-person");
        assertThat(page.locator("[name=teams][value=ml]")).isChecked();
        page.selectOption("#role", "administrator");
        submitHere("Add", "user", "anna");
        submit("/accounts/anna", "Save");
        submit("/accounts/anna/password", "Reset password");
        String oneTime = page.getByTestId("secret").innerText();

        page.getByTestId("user").click();
        submitHere("Sign out");
        submitHere("Sign in", "user", "anna", "password", oneTime);
        submitHere("Set password", "new_password", "the first password", "new_password_again", "the first password");
        submit(
                "/account",
                "Change password",
                "password",
                "the first password",
                "new_password",
                "the second password",
                "new_password_again",
                "the second password");
        assertThat(page.locator("#saved")).isVisible();
        for (String button : List.of("Create admin.json", "Create token")) {
            page.navigate(url("/api-tokens"));
            openAllSections(page);
            page.fill("#personal-token", "laptop");
            page.fill("#token", "deploy");
            submitHere(button);
        }

        ConsoleBrowser.useSession(page, url(""), fixture.newSession());
        submit("/accounts/anna/remove", "Remove account");
    }

    @Test
    void formsThatAreOutOfDate_changeNothing_andKeepTheInput() throws Exception {
        openOverASlowLink();
        TestEnrollment enrollment = new TestEnrollment(fixture);
        enrollment.create("shop");
        enrollment.create("store");
        page.navigate(url("/namespaces/shop/settings"));
        openAllSections(page);
        page.fill("[name=quota-nodes]", "9");
        fixture.submit("/namespaces/shop/settings", Map.of("quota-nodes", "8"));
        page.getByText("Save settings").click();
        assertThat(page.locator(".refusal")).containsText("has your input");
        assertThat(page.locator("[name=quota-nodes]")).hasValue("9");

        page.navigate(url("/create-namespace"));
        page.fill("[name=name]", "store");
        page.getByLabel("Database").check();
        page.locator("button.primary").click();
        assertThat(page.locator(".refusal")).containsText("store already exists");

        page.navigate(url("/connect?namespace=shop"));
        page.selectOption("#connect-namespace", "store");
        page.click("#create");
        assertThat(page.locator("h1")).hasText("Connect a node to store");

        page.navigate(url("/namespaces/shop/reset"));
        fixture.submit("/namespaces/shop/delete", Map.of("confirm", "shop", "reason", "a test"));
        await().ignoreExceptions().untilAsserted(() -> enrollment.create("shop"));
        page.fill("#reason", "for the old one");
        page.locator("button.primary").click();
        assertThat(page.locator(".refusal")).containsText("an earlier namespace of this name");
    }

    @Test
    void aRoleForm_grantsNothingInALaterNamespaceOfTheSameName() throws Exception {
        openOverASlowLink();
        TestEnrollment enrollment = new TestEnrollment(fixture);
        enrollment.create("shop");
        page.navigate(url("/accounts"));
        openAllSections(page);
        page.fill("[name=user]", "vera");
        page.check("[name=namespaces][value=shop]");
        fixture.submit("/namespaces/shop/delete", Map.of("confirm", "shop", "reason", "a test"));
        await().ignoreExceptions().untilAsserted(() -> enrollment.create("shop"));

        page.locator("[name=user]").press("Enter");

        assertThat(page.locator(".refusal")).containsText("The namespace shop was deleted after you opened");
        submitHere("Add");
        assertThat(page.getByTestId("secret")).isVisible();
    }

    /** Playwright turns the back/forward cache off, so the test sends that cache's event itself. */
    @Test
    void aPageWithoutLiveUpdates_isLoadedAgain_whenBackRestoresIt() throws Exception {
        openOverASlowLink();
        page.navigate(url("/api-tokens"));
        fixture.createToken("from-another-tab", "viewer", "alpha");

        page.evaluate("dispatchEvent(new PageTransitionEvent('pageshow', {persisted: true}))");

        assertThat(page.locator("main")).containsText("from-another-tab");
    }

    @Test
    void afterBack_aLaterNodeWithTheSameId_isNotSelected() throws Exception {
        TestEnrollment enrollment = new TestEnrollment(fixture);
        enrollment.create("shop");
        var token = enrollment.addToken("shop", "usable000000", 5, Duration.ZERO);
        enrollment.enroll(token, "node/4", Duration.ZERO);
        enrollment.enroll(token, "node/5", Duration.ZERO);
        openOverASlowLink();
        page.navigate(url("/namespaces/shop"));
        page.check("#select-all");
        page.navigate(url("/events"));
        fixture.submit("/namespaces/shop/remove-nodes?node=4", Map.of("node", "4", "reason", "a test"));
        enrollment.enroll(enrollment.addToken("shop", "another00000", 1, Duration.ZERO), "node/4", Duration.ZERO);

        page.goBack();

        assertThat(page.locator("[name=node][value='4']")).isVisible();
        assertThat(page.locator("[name=node]:checked")).hasValue("5");
    }

    @Test
    void aViewer_getsNoFormThatItCannotSubmit() throws Exception {
        new TestEnrollment(fixture).create("shop");
        fixture.register("shop", 3, SampleNodes.nodes(1, 3, 0));
        var viewer = fixture.signedIn("vera", "viewer", "shop");

        assertThat(Stream.of("reset", "clear-leader", "mute", "unmute", "delete", "rotate-ca", "evict-nodes?node=1"))
                .allSatisfy(action -> assertThat(
                                viewer.get("/namespaces/shop/" + action).body())
                        .contains("This action requires the")
                        .doesNotContain("name=\"reason\""));
    }

    @Test
    void anExactMatch_comesBeforeWorseNodes() throws Exception {
        fixture.register("alpha", 3, List.of(TestNode.node(77), TestNode.failed(771)));

        assertThat(fixture.signedIn().get("/namespaces/alpha?text=77").body())
                .containsSubsequence("data-node-id=\"77\"", "data-node-id=\"771\"");
    }

    @Test
    void afterBack_theSelectionHasTheSameNodes() throws Exception {
        fixture.register("alpha", 3, SampleNodes.nodes(5, 4, 0));
        page = open(ColorScheme.LIGHT, 1440, "/namespaces/alpha?order=node");
        page.check("[name=node][value='7']");
        page.click("#evict");
        page.waitForURL("**/evict-nodes?node=7");
        fixture.join("alpha", TestNode.node(1));

        page.goBack();

        assertThat(page.locator("[name=node][value='1']")).isVisible();
        assertThat(page.locator("[name=node]:checked")).hasValue("7");
    }

    @Test
    @Tag("long")
    void aRefresh_keepsTheFocus_anOpenListAndAClick() throws Exception {
        fixture.register("alpha", 3, SampleNodes.nodes(1, 2, 0));
        page = open(ColorScheme.LIGHT, 1440, "/namespaces/alpha");
        assertThat(page.getByTestId("live")).hasText("Live");
        Locator csv = page.getByText("CSV", new Page.GetByTextOptions().setExact(true));
        csv.focus();
        fixture.join("alpha", TestNode.node(3));
        assertThat(page.getByTestId("found")).hasText("3 nodes");
        assertThat(csv).isFocused();

        page.click("#filter-state");
        fixture.join("alpha", TestNode.node(4));
        assertThat(page.getByTestId("live")).hasText("Paused while a list is open");
        assertThat(page.locator("#filter-state:open")).hasCount(1);
        page.keyboard().press("Escape");
        assertThat(page.getByTestId("found")).hasText("4 nodes");

        page.fill("#filter-text", "10.");
        assertThat(page.waitForDownload(csv::click).url()).contains("text=10.");
        assertThat(page.getByTestId("found")).hasText("4 of 4");

        page.locator("#node-2").hover();
        page.mouse().down();
        page.waitForResponse(
                response -> response.url().contains("/namespaces/alpha?"),
                () -> fixture.join("alpha", TestNode.node(5)));
        page.mouse().up();
        assertThat(page).hasURL(url("/namespaces/alpha/nodes/2"));

        page.navigate(url("/search"));
        fixture.join("alpha", TestNode.node(6));
        assertThat(page.locator("[data-node='alpha/6']")).isVisible();
    }
}
