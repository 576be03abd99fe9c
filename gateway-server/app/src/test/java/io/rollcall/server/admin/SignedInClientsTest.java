package io.rollcall.server.admin;

import static io.rollcall.server.admin.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/**
 * Tests that the users of one namespace cannot exhaust the console. {@code ConsoleFloodIT} repeats the main cases at
 * full size against a complete gateway.
 */
@Tag("e2e")
class SignedInClientsTest extends GatewayConsoleTest {
    private static final String NODES = "/api/v1/namespaces/alpha/nodes";

    private StalledClient stalled;
    private Browser ann;

    @BeforeEach
    void signIn() throws IOException {
        fixture.register("beta", 1, List.of(TestNode.leader(1)));
        stalled = new StalledClient(fixture.certificates.tls(), fixture.console.port());
        ann = fixture.signedIn("ann", "viewer", "alpha");
    }

    @AfterEach
    void disconnect() throws IOException {
        stalled.close();
    }

    @Test
    void i4_unreadLists_blockNoThread_andAreLimitedPerUser() throws IOException {
        fillAlpha(5, 15);
        assertThat(stalled.get(NODES, cookie(ann), 75)).containsOnly(200);
        assertThat(stalled.get(NODES + "?page=1&size=1", cookie(ann), 75)).containsOnly(200);

        HttpResponse<String> refused = ann.get(NODES);
        assertThat(refused.statusCode()).isEqualTo(429);
        assertThat(refused.body()).contains("\"too_many_requests\"", "Too many open requests for this user");
        assertThat(ann.get("/").body()).startsWith("Too many open requests for this user");
        assertOthersAreServed();

        stalled.close();
        await().until(() -> ann.get(NODES).statusCode() == 200);
    }

    @Test
    void i4_unreadDownloads_areLimitedBySize_perUserAndPerNamespace() throws IOException {
        fillAlpha(1_000, 15);
        assertThat(served(stalled.get(NODES + ".csv", cookie(ann), 10))).isEqualTo(2);
        Browser abe = fixture.signedIn("abe", "viewer", "alpha");
        assertThat(served(stalled.get(NODES, cookie(abe), 10))).isEqualTo(1);
        assertThat(ann.get(NODES + "?page=1&size=1").statusCode())
                .as("a short list is not a download")
                .isEqualTo(200);

        stalled.close();
        await().until(() -> served(stalled.get(NODES, cookie(abe), 1)) == 1);
    }

    @Test
    void i4_unreadTargetLists_countAsDownloads() throws IOException {
        fixture.gateway.passSeconds(16); // The memory store has a complete list only after the node timeout.
        fillAlpha(1_000, 15);
        String targets = "/api/v1/namespaces/alpha/targets";
        assertThat(served(stalled.get(targets, cookie(ann), 10))).isEqualTo(2);
        assertThat(ann.get(targets).body()).contains("too_many_requests", "downloads");
    }

    @Test
    void i4_pages_haveABoundedSize_andUnreadPagesAreLimited() throws IOException {
        fillAlpha(1_000, 15);
        String largest = "/namespaces/alpha?size=1000";
        String page = ann.get(largest).body();
        assertThat(page.length()).isLessThan(1_500_000);
        assertThat(page).contains("x…</td>", ">11 more</span>");
        assertThat(ann.get("/events?size=1001").statusCode()).isEqualTo(400);

        assertThat(served(stalled.get(largest, cookie(ann), 30))).isBetween(6, 12);
        stalled.close();
        await().until(() -> ann.get("/account").statusCode() == 200);
    }

    @Test
    void i4_eventStreams_areLimitedPerUserAndPerNamespace() throws IOException {
        assertThat(served(stalled.get("/api/v1/events", cookie(ann), 55))).isEqualTo(50);
        assertThat(stalled.get("/", cookie(ann), 70))
                .as("all tabs can refresh concurrently while another tab loads its assets")
                .containsOnly(200);
        assertThat(stalled.get("/api/v1/events", cookie(fixture.signedIn("abe", "viewer", "alpha")), 50))
                .containsOnly(200);
        String token = fixture.createToken("script", "viewer", "alpha");
        try (Browser.Stream refused =
                fixture.newBrowser().events("/api/v1/events", "Authorization", "Bearer " + token)) {
            assertThat(refused.status()).isEqualTo(429);
        }
        assertThat(stalled.get("/api/v1/events", cookie(fixture.signedIn("both", "viewer", "alpha", "beta")), 1))
                .containsOnly(200);
    }

    @Test
    void i4_requestsThatHangInTheGateway_leaveThreadsForOthers() throws IOException {
        fillAlpha(1, 1);
        Browser bob = fixture.signedIn("bob", "viewer", "beta");
        Browser abe = fixture.signedIn("abe", "viewer", "alpha");
        CompletableFuture<Void> release = new CompletableFuture<>();
        fixture.gateway.onSummary(release::join);
        try {
            stalled.send(NODES, cookie(ann), 100);
            stalled.send(NODES, cookie(abe), 100);
            await().until(() -> release.getNumberOfDependents() > 0);
            assertThat(bob.get("/signin").statusCode()).isEqualTo(303);
            assertMonitoringIsServed();
        } finally {
            release.complete(null);
        }
        assertThat(stalled.awaitStatuses()).containsOnly(200);
    }

    @Test
    void streamedLists_arriveComplete_withAndWithoutCompression() throws IOException {
        fillAlpha(40, 15);
        String csv = ann.get(NODES + ".csv").body();
        assertThat(csv.lines()).hasSize(41);
        String time = "T[0-9:.]+Z";
        assertThat(ann.getGzipped(NODES + ".csv").replaceAll(time, "")).isEqualTo(csv.replaceAll(time, ""));
        JsonNode json = new ObjectMapper().readTree(ann.getGzipped(NODES));
        assertThat(json.get("matched").asInt()).isEqualTo(40);
        assertThat(json.get("nodes")).hasSize(40);
        assertThat(json.at("/nodes/39/metadata")).hasSize(15);
    }

    /** Gives the namespace alpha the given number of nodes, each with {@code kilobytes} of metadata. */
    private void fillAlpha(int nodes, int kilobytes) {
        // The nodes' metadata must differ, because a page hides a column whose rows are all the same.
        IntFunction<Map<String, String>> metadata = id -> IntStream.range(0, kilobytes)
                .boxed()
                .collect(Collectors.toUnmodifiableMap(key -> "k" + key, _ -> "%04d".formatted(id) + "x".repeat(996)));
        fixture.register(
                "alpha",
                1,
                IntStream.rangeClosed(1, nodes)
                        .mapToObj(id -> TestNode.node(id, metadata.apply(id)))
                        .toList());
    }

    private void assertOthersAreServed() throws IOException {
        assertThat(fixture.signedIn("bob", "viewer", "beta")
                        .get("/namespaces/beta")
                        .statusCode())
                .isEqualTo(200);
        assertThat(fixture.signedIn().get(NODES).statusCode()).isEqualTo(200);
        assertMonitoringIsServed();
    }

    private void assertMonitoringIsServed() throws IOException {
        Browser monitor = fixture.newBrowser();
        assertThat(monitor.get("/livez").statusCode()).isEqualTo(200);
        String token = Files.readString(fixture.data.resolve("metrics-token")).strip();
        assertThat(monitor.get("/metrics", "Authorization", "Bearer " + token).statusCode())
                .isEqualTo(200);
    }

    /** Returns the number of successful responses, and asserts that all other requests were refused with 429. */
    private static int served(List<Integer> statuses) {
        assertThat(statuses).isSubsetOf(200, 429);
        return Collections.frequency(statuses, 200);
    }

    private static String cookie(Browser browser) {
        return "__Host-rollcall=" + browser.cookie();
    }
}
