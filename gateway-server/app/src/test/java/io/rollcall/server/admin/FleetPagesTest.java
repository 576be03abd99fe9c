package io.rollcall.server.admin;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests how the console groups silent nodes by machine, and a namespace's events by epoch. */
class FleetPagesTest {
    private static final Pattern NAMESPACE = Pattern.compile("href=\"/namespaces/([a-z-]+)\"");
    private static final Pattern SUMMARY = Pattern.compile("class=\"summary\">([^<]+) stopped sending");

    private GatewayFixture fixture;
    private SampleFleet fleet;

    @BeforeEach
    void start(@TempDir Path directory) throws Exception {
        fixture = GatewayFixture.with(directory, List.of("alpha", "beta"), TestEnrollment.options(directory));
        fleet = new SampleFleet(fixture);
    }

    @AfterEach
    void stop() {
        fixture.close();
    }

    @Test
    void i1_silentNodesOfOneMachine_areOneIssue_withinATeamAndTheUsersRoles() throws IOException {
        fleet.addTeam("ml");
        fleet.addTeam("web");
        addWithSilentNodes("ml-a", "db-7", "db-9");
        addWithSilentNodes("ml-b", "DB-7");
        addWithSilentNodes("ml-gpus", "<gpu&1>", "<gpu&1>");
        addWithSilentNodes("ml-rack", "r-1", "r-1", "r-2");
        addWithSilentNodes("web-a", "db-7");
        addWithSilentNodes("teamless", "db-7");
        // These nodes have not enrolled, but advertise the same host.
        fixture.register("alpha", 1, List.of(TestNode.node(1), TestNode.failed(2)));
        fixture.register("beta", 1, List.of(TestNode.node(1), TestNode.failed(2)));

        assertThat(silentNodes(fixture.signedIn()))
                .containsExactlyInAnyOrder(
                        "ml-a ml-b: 2 nodes on this machine",
                        "ml-a: node 3 (db-9)",
                        "ml-gpus: 2 nodes on this machine",
                        "ml-rack: nodes 2 (r-1), 3 (r-1) and 4 (r-2)",
                        "web-a: node 2 (db-7)",
                        "teamless: node 2 (db-7)",
                        "alpha beta: 2 nodes on this machine");
        assertThat(fixture.signedIn().get("/").body())
                .contains(
                        "href=\"/search?machine=db-7\"",
                        "href=\"/search?machine=10.0.0.2\"",
                        "href=\"/search?machine=%3Cgpu%261%3E\"")
                .doesNotContain("<gpu");
        assertThat(silentNodes(fixture.signedIn("vera", "viewer", "ml-b", "beta")))
                .containsExactlyInAnyOrder("ml-b: node 2 (DB-7)", "beta: node 2");
    }

    @Test
    void aNodeThatTheGatewayRefuses_doesNotMakeItsMachineLookDead() throws IOException {
        fixture.register("alpha", 1, List.of(TestNode.node(1), TestNode.failed(2), TestNode.failed(3)));
        fixture.register("beta", 1, List.of(TestNode.node(1), TestNode.failed(2)));
        fixture.callWithExpiredToken("alpha", 2);

        assertThat(silentNodes(fixture.signedIn())).containsExactlyInAnyOrder("alpha: node 3", "beta: node 2");
    }

    /** Adds a cluster whose node 1 is ready, and whose other nodes are silent. */
    private void addWithSilentNodes(String name, String... machines) {
        fleet.addCluster(
                name, Stream.concat(Stream.of("alive"), Stream.of(machines)).toList());
        for (int i = 0; i < machines.length; i++) {
            fleet.silence(name, i + 2);
        }
    }

    /** Returns the overview's issues about silent nodes, each with the namespaces that it links to. */
    private static List<String> silentNodes(Browser browser) {
        String page = browser.get("/").body();
        String issues = page.substring(page.indexOf("<ul class=\"issues\">"), page.indexOf("id=\"overview-next\""));
        return Stream.of(issues.split("<li class=\"issue\""))
                .flatMap(row -> SUMMARY.matcher(row)
                        .results()
                        .map(summary -> NAMESPACE
                                        .matcher(row)
                                        .results()
                                        .map(link -> link.group(1))
                                        .collect(Collectors.joining(" "))
                                + ": " + summary.group(1)))
                .toList();
    }

    @Test
    void events_haveOneHeadingPerRun_evenIfTheFilterHidesItsStart() throws IOException {
        fleet.addNamespace("sweep", List.of("gpu-1", "gpu-2"), "when-empty");
        fixture.submit("/namespaces/sweep/mute", Map.of("duration", "1h", "reason", "setting up"));
        fleet.startRun("sweep", "seed-1");
        fleet.stop("sweep", 1, "");
        fleet.stop("sweep", 2, "");
        fleet.startRun("sweep", "seed-2");
        fleet.stop("sweep", 2, "out of memory");
        fixture.submit("/namespaces/sweep/mute", Map.of("duration", "2h", "reason", "debugging"));
        Browser viewer = fixture.signedIn("vera", "viewer", "sweep");

        assertThat(viewer.get("/namespaces/sweep/events").body())
                .containsSubsequence(
                        "Epoch 2</button>, run <code>seed-2</code><span class=\"small\">, started",
                        "admin muted the cluster for 2h: debugging",
                        "data-severity=\"problem\"",
                        "out of memory",
                        "Node 2 (gpu-2) became ready",
                        "Epoch 1</button>, run <code>seed-1</code><span class=\"small\">, started",
                        "Node 2 (gpu-2) became ready",
                        "Earlier events",
                        "setting up")
                .containsOnlyOnce("data-severity=");
        assertThat(viewer.get("/namespaces/sweep/events?kind=action").body())
                .containsSubsequence("Epoch 2</button>, run <code>seed-2</code>", "admin muted the cluster")
                .doesNotContain("seed-1");
        assertThat(viewer.get("/namespaces/sweep/nodes/2").body())
                .containsSubsequence("Epoch 2</button>", "became ready", "Epoch 1</button>", "became ready");
    }

    @Test
    void serialNumbersAndSourcePorts_areOnlyOnAnEventsOwnPage() throws IOException {
        String serial = fixture.callWithExpiredToken("alpha", 1);
        Browser admin = fixture.signedIn();

        for (String path : List.of("/events?kind=refusal", "/security")) {
            assertThat(admin.get(path).body()).contains(">127.0.0.1<").doesNotContain(">" + serial + "<");
        }
        assertThat(admin.get("/events/" + fixture.eventId("kind=refusal")).body())
                .contains(">" + serial + "<", ">127.0.0.1:");
    }
}
