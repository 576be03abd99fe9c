package io.rollcall.adminui;

import static io.rollcall.adminui.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.adminui.ConsoleActions.Actor;
import io.rollcall.adminui.ConsoleAdmission.MemberCertificate;
import io.rollcall.adminui.ConsoleBackend.Attention;
import io.rollcall.adminui.ConsoleBackend.NodeState;
import io.rollcall.adminui.ConsoleBackend.Severity;
import io.rollcall.adminui.ConsoleReports.EventKind;
import io.rollcall.adminui.ConsoleReports.GatewayEvent;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * I1: one tenant's administrator, on every route, beside another tenant. Everything of the other has a mark, and no
 * answer may contain it.
 */
class TenantIsolationTest extends ConsoleTest {
    private static final String OTHER = "tenant-marked";
    private static final String MARK = "marked";
    /** So long that no hash and no time contains it by chance, as some did 777. */
    private static final int NODE = 777_000_777;

    private static final Attention TROUBLE =
            new Attention(Severity.PROBLEM, "a marked fact", Instant.now(), "a marked consequence", "a marked remedy");

    /** They are of the person who asks, or of nobody. */
    private static final Set<String> NOT_ASKED = Set.of("/assets/{version}/{name}", "/signin", "/signout");

    private Browser all;
    private Browser own;

    @BeforeEach
    void twoTenants() throws Exception {
        fixture.backend.unannounced(() -> {
            fixture.backend.found("alpha", 1, List.of(FakeBackend.leader(1)));
            fixture.backend.found(
                    OTHER,
                    999,
                    List.of(FakeBackend.node(NODE, NodeState.ACTIVE, Duration.ZERO, Map.of(MARK, MARK))),
                    TROUBLE);
            fixture.backend.needsAttention(TROUBLE);
        });
        Happenings.fill(fixture.backend.reports(), OTHER);
        Actor marked = new Actor(MARK, "");
        fixture.backend.admission().block(marked, new MemberCertificate(OTHER + "/node/777", "777"), MARK);
        fixture.backend.admission().changeQuota(marked, OTHER, "quota-nodes", "777", MARK);
        // Of the own tenant's record, but not where its author sat.
        fixture.backend
                .reports()
                .happened
                .add(new GatewayEvent(
                        70,
                        Instant.now(),
                        EventKind.CONSOLE,
                        "alpha",
                        List.of("a quota was changed"),
                        "console/admin",
                        "10.0.0.1 " + MARK,
                        "",
                        "change-quota",
                        "",
                        "",
                        "",
                        OptionalInt.empty()));
        all = fixture.signedIn();
        own = fixture.signedIn("anna", "administrator", "alpha");
    }

    @Test
    void i1_noRoute_tellsOneTenantsAdministratorOfAnother() throws Exception {
        for (String route : fixture.console.paths()) {
            if (NOT_ASKED.contains(route) || route.contains("*")) {
                continue;
            }
            for (String namespace : List.of(OTHER, "alpha")) {
                String path = route.replaceAll("\\{name}", namespace)
                        .replaceAll("\\{line}", "4") // another tenant's event
                        .replaceAll("\\{\\w+}", Integer.toString(NODE));
                for (String[] headers : new String[][] {{"Accept", "text/html"}, {"HX-Request", "true"}}) {
                    answer(all, path, headers); // may be shared with those who see as much, and with nobody else
                    String content = answer(own, path, headers).replace(path, "");
                    assertThat(content).as(path).doesNotContain(MARK, Integer.toString(NODE));
                }
            }
        }
    }

    /** The whole answer, or of a stream what came until it signalled a change. */
    private String answer(Browser browser, String path, String... headers) throws Exception {
        try (Browser.Stream stream = browser.events(path, headers)) {
            if (!stream.header("Content-Type").startsWith("text/event-stream")) {
                return stream.whole();
            }
            await().until(() -> stream.lines().contains("event: hello"));
            fixture.backend.change(OTHER, nodes -> nodes);
            fixture.backend.change("alpha", nodes -> nodes);
            awaitChange(stream);
            return String.join("\n", stream.lines());
        }
    }

    private static void awaitChange(Browser.Stream stream) {
        await().until(() -> stream.lines().stream().anyMatch(line -> line.startsWith("data: {\"namespaces\":")));
    }

    @Test
    void i1_anothersNamespace_isAnsweredLikeOneThatDoesNotExist() {
        for (String path : List.of(
                "/namespaces/%s",
                "/api/v1/namespaces/%s", "/api/v1/namespaces/%s/nodes", "/api/v1/namespaces/%s/events")) {
            var hidden = own.get(path.formatted(OTHER));
            var missing = own.get(path.formatted("nobody"));
            assertThat(hidden.statusCode()).as(path).isEqualTo(404);
            assertThat(hidden.body().replace(OTHER, "nobody")).as(path).isEqualTo(missing.body());
        }
    }

    @Test
    void i1_countsAndRevisions_areOfWhatIsSeen() throws Exception {
        long mine = fixture.backend.namespace("alpha").orElseThrow().summary().revision();
        assertThat(own.get("/").body())
                .contains("data-revision=\"" + mine + "\"", "data-testid=\"nodes\">1<", "data-testid=\"namespaces\">1<")
                .contains("No problem is known");
        try (Browser.Stream stream = own.events("/api/v1/events")) {
            await().until(() -> stream.lines().contains("data: {\"revision\":" + mine + "}"));
            fixture.backend.change(OTHER, nodes -> nodes);
            fixture.backend.needsAttention();
            fixture.backend.change("alpha", nodes -> nodes);
            awaitChange(stream);
            assertThat(stream.lines()).filteredOn("event: changed"::equals).hasSize(1);
            assertThat(stream.lines()).contains("data: {\"namespaces\":[\"alpha\"],\"revision\":" + (mine + 1) + "}");
        }
    }
}
