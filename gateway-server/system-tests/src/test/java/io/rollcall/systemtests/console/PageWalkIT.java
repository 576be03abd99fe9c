package io.rollcall.systemtests.console;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static io.rollcall.systemtests.console.SampleNodes.nodes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.microsoft.playwright.Page;
import com.microsoft.playwright.assertions.LocatorAssertions.IsInViewportOptions;
import com.microsoft.playwright.options.ColorScheme;
import io.rollcall.server.admin.ConsoleEndpoints;
import io.rollcall.server.admin.GatewayFixture;
import io.rollcall.server.admin.TestEnrollment;
import io.rollcall.server.admin.TestNode;
import io.rollcall.server.base.config.KubernetesRule;
import io.rollcall.server.base.config.NamespaceKey;
import io.rollcall.server.base.config.NamespaceSettings;
import io.rollcall.server.base.config.NodeIdRange;
import io.rollcall.server.base.identity.IdentityName;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.registry.ResetBootstrap;
import io.rollcall.server.tenant.change.Creator;
import io.rollcall.server.tenant.change.Revocation;
import io.rollcall.server.tenant.identity.EnrolledIdentity;
import io.rollcall.server.tenant.jointoken.JoinTokenRecord;
import io.rollcall.systemtests.console.PageChecks.Display;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Checks every page for accessibility violations, horizontal overflow and script errors, in every combination of theme
 * and window width.
 */
@Tag("e2e")
class PageWalkIT extends ChromiumIT {
    /**
     * Additional window widths at which pages are checked for overflow. 961 px is the narrowest window that shows the
     * sidebar.
     */
    private static final List<Integer> OTHER_WIDTHS = List.of(2560, 961, 768, 320);

    private static final String MISSING = "/nothing";
    private static final List<String> PAGES = List.of(
            "/",
            "/namespaces",
            "/namespaces/vision-train",
            "/namespaces/vision-train/nodes/11",
            "/namespaces/vision-train/evict-nodes?node=17",
            "/namespaces/vision-train/reset",
            "/namespaces/vision-train/clear-leader",
            "/namespaces/vision-train/mute",
            "/namespaces/vision-train/unmute",
            "/namespaces/vision-train/events",
            "/namespaces/vision-train/settings",
            "/certificates/block?member=vision-train/node/11&serial=1f2e",
            "/certificates/unblock?member=vision-train/node/11&serial=77aa01",
            "/search",
            "/search?q=an",
            "/events",
            "/security",
            "/gateways",
            "/connect?namespace=vision-train&node=17",
            "/create-namespace",
            "/create-namespace/external",
            "/namespaces/shop/trust",
            "/namespaces/shop/settings",
            "/namespaces/seeds",
            "/namespaces/managed/join-tokens",
            "/namespaces/managed/settings",
            "/namespaces/managed/delete",
            "/namespaces/managed/rotate-ca",
            "/namespaces/managed/join-tokens/usable000000/revoke",
            "/namespaces/managed/revoke-nodes?node=2",
            "/namespaces/managed/remove-nodes?node=4&node=10",
            "/teams",
            "/teams/ml",
            "/teams/ml/delete",
            "/account",
            "/accounts",
            "/accounts/admin",
            "/accounts/admin/password",
            "/accounts/admin/remove",
            "/api-tokens",
            MISSING);

    /**
     * The routes that this test does not visit. Most of them redirect, accept only form submissions or return no HTML.
     * /password is a regular page, but LivePagesIT checks it.
     */
    private static final Set<String> OTHER_ROUTES = Set.of(
            "/accounts/{user}/access",
            "/assets/{version}/{name}",
            "/livez",
            "/metrics",
            "/password",
            "/readyz",
            "/signout",
            "/api-tokens/personal",
            "/api-tokens/team");

    private final List<String> visited = new ArrayList<>();
    private final List<String> problems = new ArrayList<>();
    private Page page;

    @Override
    GatewayFixture startGateway() throws Exception {
        Map<String, String> options = GatewayFixture.clusterOptions();
        options.putAll(TestEnrollment.options(directory));
        List<String> names = new ArrayList<>(NAMESPACES);
        names.addAll(List.of("nobody", "troubled", "large", "render-farm", "sandbox-ana", "telemetry", "seeds"));
        return GatewayFixture.survivor(directory, names, options);
    }

    @BeforeEach
    void openTab() throws IOException {
        page = signedIn(ColorScheme.LIGHT, 1440);
    }

    @Test
    @Tag("long")
    void everyPage_isAccessible_andFitsTheWindow() throws Exception {
        addTypicalNamespaces();
        addVisionTrain();
        new TestEnrollment(fixture).create("managed");
        addManaged();
        fixture.submit("/teams", Map.of("name", "ml", "max_namespaces", "5"));
        new TestEnrollment(fixture).create("ml-train");
        addExternal();
        addSeeds();
        fixture.register("ml-train", 1, nodes(1, 3, 1));
        fixture.join("alpha", TestNode.node(1));
        fixture.gateway.registry.unserve(new NamespaceName("alpha"));
        visit(
                "",
                "/events/" + fixture.eventId("kind=refusal"),
                "/gateways/" + fixture.gatewayId("stopped") + "/dismiss");
        PAGES.forEach(path -> visit("", path));
        visit("", "/api-tokens/" + addTokenWithCreations() + "/revoke", "/oidc-users/sign-out?user=oidc/4711");
        page.context().clearCookies();
        visit("", "/signin");

        assertNoProblems();
        assertThat(ConsoleEndpoints.paths(fixture.console))
                .filteredOn(route -> route.matches("/(?!api/)[^*]*") && !OTHER_ROUTES.contains(route))
                .allSatisfy(route -> assertThat(visited)
                        .as("a visit to %s", route)
                        .anyMatch(path -> path.matches(route.replaceAll("\\{\\w+}", "[^/]+") + "(\\?.*)?")));
    }

    @Test
    @Tag("long")
    void pagesInOtherStates_areAccessible_andFitTheWindow() throws Exception {
        visit("empty-", "/", "/namespaces", "/search", "/accounts/admin");
        visit("empty-", "/connect");
        new TestEnrollment(fixture).create("managed");
        visit(
                "empty-",
                "/namespaces/managed/join-tokens",
                "/namespaces/managed/settings",
                "/connect?namespace=managed");
        addManaged();
        visit("", "/namespaces/managed", "/namespaces/managed/nodes/2", "/namespaces/managed/nodes/4");
        visit("", "/connect?namespace=managed&identity=3", "/connect?namespace=managed&token=expired00000");
        fixture.register("alpha", 1, nodes(1, 1, 0));
        visit("one-node-", "/", "/namespaces");

        addTypicalNamespaces();
        addVisionTrain();
        fixture.register("troubled", 68, SampleNodes.mixed(15, 3));
        fixture.raiseAlarm("The trust bundle is invalid", "troubled");
        visit("", "/namespaces/nobody", "/namespaces/orders-raft", "/namespaces/troubled");
        visit("", "/namespaces/vision-train/nodes/17");
        fixture.callWithExpiredToken("troubled", 17);
        visit("refused-", "/namespaces/troubled/nodes/17", "/connect?namespace=troubled&node=17");
        fixture.submit("/namespaces/troubled/mute", Map.of("duration", "2h", "reason", "long".repeat(50)));
        visit("muted-", "/", "/namespaces", "/namespaces/troubled");

        fixture.gateway.sample(150);
        visit("restarted-", "/namespaces/vision-train", "/namespaces/vision-train/nodes/11", "/security");

        page.navigate("about:blank"); // Each creation signs in, which eventually ends the session of this tab.
        for (int i = 0; i < 60; i++) {
            String name = i % 50 == 0 ? String.format("%s-%05d", "long-name".repeat(6) + "abc", i) : "team-" + i;
            new TestEnrollment(fixture).create(name);
            fixture.register(name, 3, nodes(1, 167, 0));
        }
        openTab();
        visit("10000-nodes-", "/", "/namespaces");
        fixture.register("large", 68, SampleNodes.mixed(1, 10_000));
        visit("10000-nodes-", "/namespaces/large");
        assertNoProblems();
    }

    @Test
    void theOverviewOfALargeFleet_showsItsMapOnTheFirstScreen_despitePastIncidents() throws Exception {
        for (int i = 0; i < 150; i++) {
            new TestEnrollment(fixture).create("team-" + i);
            fixture.register("team-" + i, 3, nodes(1, 3, 0));
            if (i < 34) {
                fixture.join("team-" + i, TestNode.failed(4 + i));
            }
        }
        var admin = fixture.signedIn();
        await().until(() -> admin.get("/api/v1/incidents").body().contains("team-33"));
        for (int i = 4; i < 34; i++) {
            fixture.join("team-" + i, TestNode.node(4 + i));
        }
        await().until(() -> {
            fixture.gateway.ticker.advance(Duration.ofSeconds(10)); // Incidents are stored at this interval.
            return admin.get("/").body().contains("30 past incidents");
        });
        openTab();

        page.navigate(url("/"));

        assertThat(page.locator("#fleet li").first()).isInViewport(new IsInViewportOptions().setRatio(0.99));
        visit("150-namespaces-", "/", "/namespaces");
        assertNoProblems();
    }

    /**
     * Opens each path, and records any layout or accessibility problems on the page.
     *
     * @param screenshotPrefix the prefix for the screenshot file names
     */
    private void visit(String screenshotPrefix, String... paths) {
        for (String path : paths) {
            String name = screenshotPrefix
                    + (path.equals("/") ? "overview" : path.substring(1).replaceAll("\\W+", "-"));
            for (Display display : Display.ALL) {
                display.applyTo(page);
                assertThat(page.navigate(url(path)).status()).as(path).isEqualTo(path.equals(MISSING) ? 404 : 200);
                assertThat(page.url().contains("/signin")).as(page.url()).isEqualTo(path.equals("/signin"));
                problems.addAll(PageChecks.problems(page, name + "-" + display));
            }
            problems.addAll(PageChecks.overflows(page, name, OTHER_WIDTHS));
            visited.add(path);
        }
    }

    /** Adds an API token that has created a join token, and a join token and a node that come from an OIDC user. */
    private String addTokenWithCreations() throws IOException {
        String secret = fixture.createToken("deploy", "administrator");
        assertThat(fixture.newBrowser()
                        .sendJson(
                                "POST",
                                "/api/v1/namespaces/managed/join-tokens",
                                "{}",
                                "Authorization",
                                "Bearer " + secret)
                        .statusCode())
                .isEqualTo(201);
        TestEnrollment enrollment = new TestEnrollment(fixture);
        JoinTokenRecord token = enrollment.addToken(
                "managed", "ofoidcuser00", 5, Duration.ZERO, Creator.ofUser("oidc/4711", null, "Anna", Stream.empty()));
        enrollment.enroll(token, "node/40", Duration.ZERO);
        return "deploy";
    }

    private void addExternal() throws IOException {
        Map<String, String> form = new HashMap<>(Map.of("name", "shop", "issuer", "https://issuer.example"));
        for (var file : Map.of("trust-bundle", "ca.pem", "crl", "crl.pem", "jwks", "jwks.json")
                .entrySet()) {
            form.put(
                    file.getKey(),
                    Files.readString(fixture.certs.dir().resolve("alpha").resolve(file.getValue())));
        }
        fixture.submit("/create-namespace/external", form);
    }

    /** Adds the namespace "seeds", in which a reset has ended each of eleven runs. */
    private void addSeeds() throws IOException {
        for (int run = 1; run <= 12; run++) {
            fixture.register("seeds", 1, nodes(1, 3, run % 2));
            if (run < 12) {
                fixture.gateway
                        .registry
                        .of(new NamespaceName("seeds"))
                        .submit(new ResetBootstrap(true, run, "next", Instant.now()))
                        .join();
            }
        }
    }

    private void assertNoProblems() {
        assertThat(problems).isEmpty();
        assertThat(BROWSER.errors())
                .filteredOn(error -> !(visited.contains(MISSING) && error.contains("404")))
                .isEmpty();
    }

    /**
     * Adds the namespace "vision-train" with nodes 11 to 17 and a history of several elections. Node 14 is the current
     * leader, and node 15 is a former leader. Node 12 sent a correct leader report, and node 13 sent a stale leader
     * report that was refused.
     */
    private void addVisionTrain() throws Exception {
        String name = "vision-train";
        fixture.register(name, 68, SampleNodes.mixed(11, 7));

        fixture.connect(name, 11);
        fixture.report(name, 12, 14, 68);
        fixture.report(name, 13, 11, 67);
        fixture.callWithExpiredToken(name, 17);
        fixture.callWithUntrustedCertificate(name, 99);
        fixture.gateway.sample(100);
        fixture.submit(
                "/certificates/block",
                Map.of("member", name + "/node/11", "serial", "77aa01", "reason", "the disk was stolen"));
        fixture.submit("/namespaces/" + name + "/settings", Map.of("quota-nodes", "8"));
    }

    /** Adds the namespace "managed" during a CA rotation, with join tokens and identities in every state. */
    private void addManaged() throws Exception {
        String name = "managed";
        Instant now = Instant.now();
        Duration day = Duration.ofDays(1);
        Revocation revocation = new Revocation("ana", now, "the disk was stolen");
        KubernetesRule rule = new KubernetesRule("prod", "raft", "raft", new NodeIdRange(10, 17), "", "", "");
        fixture.register(name, 3, nodes(1, 3, 0));
        TestEnrollment enrollment = new TestEnrollment(fixture);
        enrollment.configure(
                name,
                NamespaceSettings.NONE
                        .with(NamespaceKey.CREDENTIAL_LIFETIME, Duration.ofHours(1))
                        .with(NamespaceKey.KUBERNETES, rule));
        enrollment.addToken(name, "expired00000", 1, day);
        enrollment.put(enrollment.addToken(name, "revoked00000", 1, day).revoked(revocation));
        enrollment.enroll(enrollment.addToken(name, "used00000000", 1, day), "reader/" + "long".repeat(15), day);
        JoinTokenRecord usable = enrollment.addToken(name, "usable000000", 20, Duration.ofMinutes(5));
        enrollment.put(enrollment.enroll(usable, "node/1", day).renewed(now, 2));
        enrollment.enroll(usable, "node/2", Duration.ofMinutes(4));
        enrollment.startRotation(name);
        enrollment.enroll(usable, "node/3", day.multipliedBy(35));
        enrollment.put(enrollment.enroll(usable, "node/4", day).revoked(revocation));
        EnrolledIdentity.Pod pod = new EnrolledIdentity.Pod("raft-0", "uid", now);
        enrollment.put(new EnrolledIdentity(
                usable.namespace(),
                IdentityName.node(10),
                "key",
                null,
                null,
                pod,
                pod.name(),
                false,
                null,
                now,
                now,
                2,
                "",
                null));
    }

    private void addTypicalNamespaces() {
        fixture.register("orders-raft", 41, nodes(1, 5, 0));

        fixture.register("render-farm", 59, nodes(1, 120, 4));

        fixture.register("sandbox-ana", 68, nodes(1, 24, 0));
        fixture.join("sandbox-ana", TestNode.failed(1));

        fixture.register("telemetry", 75, nodes(1, 52, 0));
    }
}
