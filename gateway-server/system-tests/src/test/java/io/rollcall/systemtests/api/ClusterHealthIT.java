package io.rollcall.systemtests.api;

import static io.rollcall.systemtests.harness.NodeCalls.cluster;
import static io.rollcall.systemtests.harness.NodeCalls.joinWithDisk;
import static io.rollcall.systemtests.harness.NodeCalls.leave;
import static io.rollcall.systemtests.harness.NodeCalls.node;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.rollcall.server.registry.Freshness;
import io.rollcall.server.testing.FakeFreshness;
import io.rollcall.server.testing.ForwardingStore;
import io.rollcall.systemtests.harness.ConsoleHttp;
import io.rollcall.systemtests.harness.GatewayBuilder;
import io.rollcall.systemtests.harness.InProcessGateway;
import io.rollcall.systemtests.harness.MemberChannel;
import io.rollcall.systemtests.harness.NodeCalls;
import io.rollcall.v1.RemoveNodeRequest;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.ObjectMapper;

/** Checks what the console, the APIs and the metrics report about a cluster of two members with disks. */
class ClusterHealthIT {
    private static final List<String> PAGES =
            List.of("/", "/namespaces", "/namespaces/alpha", "/namespaces/alpha/nodes/2");
    private static final String HOSTILE = "<marquee>\". Next step: “reset” %s $1 " + "w".repeat(200) + "TAIL";
    private static final String QUOTATION =
            "\"(waiting for )?&lt;marquee&gt;'\\. Next step: 'reset' %s \\$1 w{100,170}\\W{0,3}?\"";

    private final StoreFaults faults = new StoreFaults();
    private final FakeFreshness freshness = new FakeFreshness();
    private InProcessGateway gateway;
    private MemberChannel one;
    private MemberChannel two;

    @BeforeEach
    void formCluster(@TempDir Path dir) throws Exception {
        gateway = GatewayBuilder.in(dir)
                .options("--heartbeat-interval=10m", "--node-timeout=1d")
                .wrapStore(store -> new ForwardingStore(faults.wrap(store)) {
                    @Override
                    public Freshness freshness() {
                        return freshness;
                    }
                })
                .start();
        gateway.clock().freeze(); // Otherwise, a slow commit would count as an unwritable store.
        one = node(gateway, 1);
        two = node(gateway, 2);
        joinWithDisk(one, 1);
        joinWithDisk(two, 2);
    }

    @AfterEach
    void stop() throws InterruptedException {
        one.close();
        two.close();
        gateway.close();
    }

    @Test
    void h3_staleState_andAnUnwritableStore_makeTheHealthUnknownEverywhere() throws Exception {
        ConsoleHttp admin = signIn();
        assertHealth(admin, "healthy");
        freshness.age = Duration.ofSeconds(12);
        assertHealth(admin, "unknown");
        freshness.age = Duration.ZERO;
        assertHealth(admin, "healthy");

        faults.setFailing(true);
        assertThatThrownBy(() -> leave(two, 2, request -> request.setFailure("status 1")))
                .hasMessageStartingWith("UNAVAILABLE");
        assertHealth(admin, "unknown");
        assertThat(admin.page("/")).containsOnlyOnce("changes cannot be stored").contains("injected by the test");

        faults.setFailing(false);
        gateway.elapse(Duration.ofSeconds(2));
        await().untilAsserted(() -> assertHealth(admin, "healthy"));
    }

    private void assertHealth(ConsoleHttp admin, String health) throws Exception {
        assertThat(cluster(one).getHealth()).isEqualTo(health);
        assertThat(admin.page("/api/v1/namespaces/alpha/status")).contains("\"health\":\"" + health + "\"");
        assertThat(ConsoleHttp.scrape(gateway).lines())
                .filteredOn(line -> line.startsWith("rollcall_health{") && line.contains("alpha"))
                .containsExactly("rollcall_health{health=\"" + health + "\",namespace=\"alpha\"} 1.0");
        for (String path : PAGES) {
            String page = admin.page(path);
            assertThat(page).as(path).contains(health + "-cluster");
            if (health.equals("unknown")) {
                assertThat(page)
                        .as(path)
                        .doesNotContainPattern("\\bhealthy|No issues|no-issues\"><span class=\"muted\">none");
            }
        }
    }

    @Test
    void onlyTheNodeItself_reportsEitherAFailureOrItsRetirement() throws Exception {
        assertInvalid(two, request -> request.setFailure("status 1").setRetire(true));
        for (String failure : List.of("w".repeat(1_025), "two\nlines", "\u001b[2J")) {
            assertInvalid(two, request -> request.setFailure(failure));
        }
        try (MemberChannel operator =
                new MemberChannel(gateway, gateway.certs().namespace("alpha").operator())) {
            assertInvalid(operator, request -> request.setFailure("status 1"));
            assertInvalid(operator, request -> request.setRetire(true));
        }
        assertThatThrownBy(() -> leave(one, 2, request -> request.setRetire(true)))
                .hasMessageStartingWith("PERMISSION_DENIED");
        leave(two, 2, request -> request.setIncarnation(7).setFailure("an earlier process"));
        assertThat(cluster(one).getNodesMap()).containsEntry("ready", 2);

        leave(two, 2, request -> request.setRetire(true));
        assertThat(cluster(one).getHealth()).isEqualTo("healthy");
        leave(one, 1, request -> request.setFailure("w".repeat(1_024)));
        assertThat(cluster(one).getHealth()).isEqualTo("down");
        assertThat(cluster(one).getNotReady(0).getMessage()).hasSizeBetween(200, 203);
    }

    private static void assertInvalid(MemberChannel caller, UnaryOperator<RemoveNodeRequest.Builder> options) {
        assertThatThrownBy(() -> leave(caller, 2, options))
                .hasMessageStartingWith("INVALID_ARGUMENT")
                .hasMessageContaining("failure");
    }

    @Test
    @Tag("e2e")
    void h2_aNodesText_isShownOnlyAsABoundedQuotation() throws Exception {
        ConsoleHttp admin = signIn();
        leave(two, 2, request -> request.setFailure(HOSTILE));
        await().until(() -> admin.page("/events").contains("marquee"));
        String event = new ObjectMapper()
                .readTree(admin.page("/api/v1/audit?text=marquee"))
                .requiredAt("/events/0/id")
                .asString();
        for (String path : List.of("/events", "/events/" + event, "/namespaces/alpha/events")) {
            assertQuoted(admin, path);
        }
        assertCauseIsQuoted(admin, "reported_failure");

        NodeCalls.join(two, 2, request -> request.setIncarnation(7).putMetadata("rollcall.check", HOSTILE));
        assertCauseIsQuoted(admin, "rejoining");
        assertThat(admin.page("/events")).contains("Node 2 registered as joining and reported");
        assertQuoted(admin, "/events");
        NodeCalls.join(two, 2, request -> request.setIncarnation(7).putMetadata("rollcall.waiting-for", HOSTILE));
        assertCauseIsQuoted(admin, "cannot_start");
    }

    private void assertCauseIsQuoted(ConsoleHttp admin, String cause) throws Exception {
        for (String path : List.of("/", "/namespaces/alpha", "/namespaces/alpha/nodes/2")) {
            assertQuoted(admin, path);
        }
        for (String path : List.of("/namespaces", "/connect?namespace=alpha&node=2")) {
            assertThat(admin.page(path)).as(path).doesNotContain("marquee");
        }
        assertThat(cluster(one).getIssuesList()).singleElement().satisfies(issue -> {
            assertThat(issue.getCause()).isEqualTo(cause);
            assertThat(issue.getMessage()).contains("marquee").doesNotContain("TAIL");
            assertThat(issue.toBuilder().clearMessage().toString()).doesNotContain("marquee");
        });
    }

    private static void assertQuoted(ConsoleHttp admin, String path) throws Exception {
        String page = admin.page(path)
                .replace("&#34;", "\"")
                .replace("&#39;", "'")
                .replace("&lt;marquee>", "&lt;marquee&gt;");
        assertThat(page).as(path).containsPattern(QUOTATION);
        assertThat(page.replaceAll(QUOTATION, "").lines())
                .filteredOn(line -> line.contains("marquee") || line.contains("TAIL"))
                .as(path)
                .isEmpty();
    }

    private ConsoleHttp signIn() throws Exception {
        ConsoleHttp admin = new ConsoleHttp(gateway);
        admin.signIn("admin", gateway.consolePassword());
        return admin;
    }
}
