package io.rollcall.systemtests.console;

import static io.rollcall.systemtests.console.SampleNodes.nodes;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.ColorScheme;
import io.rollcall.server.admin.ConsoleActions.Actor;
import io.rollcall.server.admin.ConsoleBackend.Issue;
import io.rollcall.server.admin.ConsoleBackend.Severity;
import io.rollcall.server.admin.ConsoleDeletion.Cause;
import io.rollcall.server.admin.ConsoleDeletion.UnservedNamespace;
import io.rollcall.server.admin.FakeBackend;
import io.rollcall.server.admin.FakeEnrollment;
import io.rollcall.server.admin.SampleEvents;
import io.rollcall.server.admin.view.Diagnosis.Stage;
import io.rollcall.server.tenant.state.EnrolledIdentity;
import io.rollcall.server.tenant.state.IdentityName;
import io.rollcall.server.tenant.state.JoinTokenRecord;
import io.rollcall.server.tenant.state.KubernetesRule;
import io.rollcall.server.tenant.state.MemberCertificate;
import io.rollcall.server.tenant.state.NamespaceSettings;
import io.rollcall.server.tenant.state.NodeIdRange;
import io.rollcall.server.tenant.state.Revocation;
import io.rollcall.systemtests.console.PageChecks.Display;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Checks every page for accessibility violations, horizontal overflow and script errors, in every combination of theme
 * and window width.
 */
@Tag("long")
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
            "/namespaces/vision-train/nodes/17/remove",
            "/namespaces/vision-train/reset",
            "/namespaces/vision-train/clear-leader",
            "/namespaces/vision-train/quotas",
            "/namespaces/vision-train/quotas/quota-nodes/change",
            "/namespaces/vision-train/quotas/quota-nodes/restore",
            "/certificates/block?member=vision-train/node/11&serial=1f2e",
            "/certificates/unblock?member=vision-train/node/11&serial=77aa01",
            "/events",
            "/events/gateway-5",
            "/security",
            "/gateways",
            "/gateways/c3a95e0d47f1b268/dismiss",
            "/connect?namespace=vision-train&node=17",
            "/create-namespace",
            "/namespaces/managed/enrollment",
            "/namespaces/managed/configure",
            "/namespaces/managed/delete",
            "/namespaces/managed/rotate-ca",
            "/namespaces/managed/join-tokens/usable000000/revoke",
            "/namespaces/managed/identities/node/2/revoke",
            "/namespaces/managed/identities/node/2/forget",
            "/account",
            "/accounts",
            "/accounts/admin",
            "/tokens",
            MISSING);

    /**
     * The routes that this test does not visit. Most of them redirect, accept only form submissions or return no HTML.
     * /password is a regular page, but LivePagesIT checks it.
     */
    private static final Set<String> OTHER_ROUTES = Set.of(
            "/accounts/{user}/access",
            "/accounts/{user}/password",
            "/accounts/{user}/remove",
            "/assets/{version}/{name}",
            "/livez",
            "/metrics",
            "/password",
            "/readyz",
            "/search",
            "/signout",
            "/tokens/{token}/remove");

    private final List<String> visited = new ArrayList<>();
    private final List<String> problems = new ArrayList<>();
    private Page page;

    @BeforeEach
    void openTab() throws IOException {
        page = signedIn(ColorScheme.LIGHT, 1440);
    }

    @Test
    void everyPage_isAccessible_andFitsTheWindow() throws Exception {
        addTypicalNamespaces();
        addVisionTrain();
        addManaged();
        for (Cause cause : Cause.values()) {
            fixture.backend.deletion().unserved.add(new UnservedNamespace("old-" + cause.ordinal(), cause, 3));
        }
        PAGES.forEach(path -> visit("", path));
        page.context().clearCookies();
        visit("", "/signin");

        assertNoProblems();
        assertThat(fixture.console.paths())
                .filteredOn(route -> route.matches("/(?!api/)[^*]*") && !OTHER_ROUTES.contains(route))
                .allSatisfy(route -> assertThat(visited)
                        .as("a visit to %s", route)
                        .anyMatch(path -> path.matches(route.replaceAll("\\{\\w+}", "[^/]+") + "(\\?.*)?")));
    }

    @Test
    void pagesInOtherStates_areAccessible_andFitTheWindow() throws Exception {
        visit("empty-", "/", "/namespaces", "/accounts/admin");
        fixture.backend.enrollment().isEnabled = true;
        visit("empty-with-master-key-", "/", "/connect");
        fixture.backend.putNamespace("managed", 0, List.of());
        fixture.backend.enrollment().manage("managed", NamespaceSettings.DEFAULT);
        visit("empty-", "/namespaces/managed/enrollment", "/connect?namespace=managed");
        addManaged();
        visit("", "/namespaces/managed", "/namespaces/managed/nodes/2", "/namespaces/managed/nodes/4");
        visit("", "/connect?namespace=managed&identity=3", "/connect?namespace=managed&token=expired00000");
        fixture.backend.putNamespace("alpha", 1, nodes(1, 1, 0));
        visit("one-node-", "/", "/namespaces");

        addTypicalNamespaces();
        addVisionTrain();
        fixture.backend.putNamespace("nobody", 0, List.of());
        fixture.backend.putNamespace(
                "troubled",
                68,
                SampleNodes.mixed(15, 3),
                issue(Severity.PROBLEM, "The namespace has no leader", "Term 68 is retained", "Check the logs"),
                issue(
                        Severity.WARNING,
                        "Node 17 failed",
                        "It is excluded from node lists",
                        "Restart it, or remove it"));
        visit("", "/namespaces/nobody", "/namespaces/orders-raft", "/namespaces/troubled");
        visit("", "/namespaces/vision-train/nodes/17");
        fixture.backend
                .reports()
                .refuse(
                        "troubled/node/17",
                        Stage.CERTIFICATE,
                        "CERTIFICATE_REVOKED",
                        "the certificate is revoked by a CRL");
        visit("revoked-", "/namespaces/troubled/nodes/17", "/connect?namespace=troubled&node=17");

        fixture.backend.startedAt = Instant.now().minusSeconds(1_500);
        fixture.backend.overview().samples = 150;
        visit("restarted-", "/namespaces/vision-train", "/namespaces/vision-train/nodes/11", "/security");

        for (int i = 0; i < 1_000; i++) {
            String name = i % 50 == 0 ? String.format("%s-%05d", "long-name".repeat(6) + "abc", i) : "team-" + i;
            fixture.backend.putNamespace(name, 3, nodes(1, 10, 0));
        }
        visit("10000-nodes-", "/", "/namespaces");
        fixture.backend.putNamespace("large", 68, SampleNodes.mixed(1, 10_000));
        visit("10000-nodes-", "/namespaces/large");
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
                problems.addAll(PageChecks.problems(page, name + "-" + display));
            }
            problems.addAll(PageChecks.overflows(page, name, OTHER_WIDTHS));
            visited.add(path);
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
        fixture.backend.putNamespace(name, 68, SampleNodes.mixed(11, 7));
        fixture.backend.overview().setLeaderHistory(name, "11@64", "0@64", "15@66", "11@67", "14@68");
        fixture.backend.change(name, nodes -> nodes.stream()
                .map(node -> switch (node.id()) {
                    case 12, 14 -> FakeBackend.withLeaderClaim(node, 14, 68, true, "");
                    case 13 ->
                        FakeBackend.withLeaderClaim(
                                node, 11, 67, false, "term: 67 (expected: > 68; the current term was won by node 14)");
                    case 15 -> FakeBackend.withLeaderClaim(node, 15, 66, false, "");
                    default -> node;
                })
                .toList());
        SampleEvents.fill(fixture.backend.reports(), name);
        Actor ana = new Actor("ana", "10.4.7.2", List.of());
        fixture.backend
                .admission()
                .block(ana, new MemberCertificate(name + "/node/11", "77aa01"), "the disk was stolen");
        fixture.backend.admission().changeQuota(ana, name, "quota-nodes", "8", "pilot project", Optional.empty());
    }

    /** Adds the namespace "managed" during a CA rotation, with join tokens and identities in every state. */
    private void addManaged() {
        String name = "managed";
        Instant now = Instant.now();
        Duration day = Duration.ofDays(1);
        Revocation revocation = new Revocation("ana", now, "the disk was stolen");
        KubernetesRule rule = new KubernetesRule("prod", "raft", "raft", new NodeIdRange(10, 17), "", "", "");
        fixture.backend.putNamespace(name, 3, nodes(1, 3, 0));
        FakeEnrollment enrollment = fixture.backend.enrollment();
        enrollment.manage(name, new NamespaceSettings(Duration.ofHours(1), false, rule, "once"));
        enrollment.startRotation(name);
        enrollment.addToken(name, "expired00000", 1, day);
        enrollment.put(enrollment.addToken(name, "revoked00000", 1, day).revoked(revocation));
        enrollment.enroll(enrollment.addToken(name, "used00000000", 1, day), "reader/" + "long".repeat(15), day);
        JoinTokenRecord usable = enrollment.addToken(name, "usable000000", 20, Duration.ofMinutes(5));
        enrollment.put(enrollment.enroll(usable, "node/1", day).renewed(now, 2));
        enrollment.enroll(usable, "node/2", Duration.ofMinutes(4));
        enrollment.enroll(usable, "node/3", day.multipliedBy(35));
        enrollment.put(enrollment.enroll(usable, "node/4", day).revoked(revocation));
        EnrolledIdentity.Pod pod = new EnrolledIdentity.Pod("raft-0", "uid", now);
        enrollment.put(new EnrolledIdentity(
                usable.namespace(), IdentityName.node(10), "key", null, null, pod, now, now, 2, null));
    }

    private void addTypicalNamespaces() {
        fixture.backend.putNamespace("orders-raft", 41, nodes(1, 5, 0));
        fixture.backend.overview().setLeaderHistory("orders-raft", "3@40", "1@41");
        fixture.backend.putNamespace(
                "render-farm",
                59,
                nodes(1, 120, 4),
                issue(Severity.WARNING, "4 nodes failed", "they are no longer listed to other nodes", "restart them"));
        fixture.backend
                .overview()
                .setLeaderHistory("render-farm", "11@54", "15@55", "19@56", "0@56", "10@57", "14@58", "1@59");
        fixture.backend.putNamespace(
                "sandbox-ana",
                68,
                nodes(1, 24, 0).subList(1, 24),
                issue(
                        Severity.PROBLEM,
                        "the cluster has had no leader since term 68",
                        "leader requests return no leader",
                        "check the node logs"));
        fixture.backend.overview().setLeaderHistory("sandbox-ana", "3@66", "7@67", "1@68", "0@68");
        fixture.backend.putNamespace("telemetry", 75, nodes(1, 52, 0));
        fixture.backend.overview().setLeaderHistory("telemetry", "1@75");
    }

    private static Issue issue(Severity severity, String summary, String consequence, String remedy) {
        return new Issue(severity, summary, Instant.now().minusSeconds(190), consequence, remedy);
    }
}
