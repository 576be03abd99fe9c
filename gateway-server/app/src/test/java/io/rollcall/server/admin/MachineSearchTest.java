package io.rollcall.server.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.server.registry.NodeDetails;
import io.rollcall.server.registry.NodeRole;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tests the list of machines, and the search in it. */
class MachineSearchTest extends GatewayConsoleTest {
    private static final Pattern MACHINE = Pattern.compile("(?s)<tbody data-machine=\"([^\"]+)\">(.*?)</tbody>");
    private static final Pattern NODE = Pattern.compile("data-node=\"([^\"]+)\"");

    @Override
    Map<String, String> options() throws IOException, GeneralSecurityException {
        return TestEnrollment.options(directory);
    }

    @Test
    void aSearch_matchesPartsOfNamesAndAddresses_andListsTheExactNameAndThenTheWorstFirst() throws IOException {
        enroll("orders", "node/1");
        enroll("other", "node/10");
        fixture.join("other", TestNode.failed(10));
        advertise("alpha", 7, "HOST-1");
        advertise("beta", 8, "fd00::1");
        Browser admin = fixture.signedIn();

        assertThat(found(admin, ""))
                .containsExactly("host-10: other/10", "fd00::1: beta/8", "host-1: alpha/7 orders/1");
        assertThat(found(admin, "?q=OST")).containsExactly("host-10: other/10", "host-1: alpha/7 orders/1");
        assertThat(found(admin, "?q=host-1")).containsExactly("host-1: alpha/7 orders/1", "host-10: other/10");
        assertThat(found(admin, "?q=0.0.10")).containsExactly("host-10: other/10");
        assertThat(found(admin, "?q=nothing")).isEmpty();
        assertThat(admin.get("/search?q=host").body())
                .containsSubsequence("state failed", "2 nodes in 2 clusters", "state ready", "state offline");
        assertThat(admin.get("/api/v1/namespaces?machine=host").body())
                .contains("\"alpha\"", "\"orders\"", "\"other\"")
                .doesNotContain("\"beta\"");
    }

    @Test
    void aSearch_listsTheExactAddressFirst() throws IOException {
        enroll("orders", "node/1");
        enroll("other", "node/10");
        fixture.join("orders", TestNode.node(1));
        fixture.join("other", TestNode.failed(10));

        assertThat(found(fixture.signedIn(), "?q=10.0.0.1")).containsExactly("host-1: orders/1", "host-10: other/10");
    }

    @Test
    void i1_twoTeamsThatReportTheSameName_haveSeparateMachines_andSeeOnlyTheirOwn() throws IOException {
        TeamSetup setup = new TeamSetup(fixture);
        setup.createTeam("ml");
        setup.createTeam("shop");
        for (String namespace : List.of("ml-a", "ml-b", "shop-db")) {
            enroll(namespace, "node/1");
        }
        advertise("alpha", 1, "host-1");
        advertise("beta", 1, "host-1");
        fixture.join("shop-db", TestNode.node(1));
        Browser anna = setup.member("anna", "viewer", "ml");
        Browser guest = fixture.signedIn("guest", "viewer", "ml-a", "shop-db", "beta");

        for (String query : List.of("", "?q=host-1")) {
            assertThat(found(setup.admin, query))
                    .containsExactlyInAnyOrder("host-1: ml-a/1 ml-b/1", "host-1: shop-db/1", "host-1: alpha/1 beta/1");
            assertThat(found(anna, query)).containsExactly("host-1: ml-a/1 ml-b/1");
            assertThat(found(guest, query))
                    .containsExactlyInAnyOrder("host-1: ml-a/1", "host-1: shop-db/1", "host-1: beta/1");
        }
        assertThat(found(setup.admin, "?q=10.0.0.1")).containsExactly("host-1: shop-db/1");
        assertThat(found(anna, "?q=10.0.0.1")).isEmpty();
        assertThat(anna.get("/search").body()).contains("1 machine.", "team ml").doesNotContain("shop");
        assertThat(guest.get("/search").body()).doesNotContain("team ml", "2 nodes in");
        assertThat(anna.get("/api/v1/namespaces?machine=host-1").body())
                .contains("ml-b")
                .doesNotContain("shop", "alpha");
    }

    @Test
    void aPage_hasAHundredNodes_andAMachineContinuesOnTheNext() throws IOException {
        fixture.register(
                "alpha",
                1,
                IntStream.rangeClosed(101, 200).mapToObj(TestNode::node).toList());
        fixture.join("beta", TestNode.node(200));
        Browser admin = fixture.signedIn();

        assertThat(found(admin, "?q=10.")).hasSize(100).endsWith("10.0.0.200: alpha/200");
        assertThat(admin.get("/search?q=10.").body())
                .contains("2 nodes in 2 clusters, 1 on this page", "href=\"/search?machine=10.&amp;page=2\"");
        assertThat(found(admin, "?page=2")).containsExactly("10.0.0.200: beta/200");
        assertThat(found(admin, "?page=2147483647")).containsExactly("10.0.0.200: beta/200");
    }

    @Test
    void aMachineThatIsNamedLikeANamespace_canBeListed_andLeavesTheShortcutToThatNamespace() throws IOException {
        Browser admin = fixture.signedIn();

        advertise("alpha", 1, "beta");

        assertThat(admin.get("/search?q=beta").statusCode()).isEqualTo(303);
        assertThat(found(admin, "?machine=beta")).containsExactly("beta: alpha/1");
        assertThat(admin.get("/search?machine=beta").body()).contains("href=\"/namespaces/beta\"");
    }

    @Test
    void aLoopbackAddress_isADifferentMachineInEachNamespace() throws IOException {
        advertise("alpha", 1, "127.0.0.1");
        advertise("beta", 1, "127.0.0.1");

        assertThat(found(fixture.signedIn(), "?q=127.")).containsExactly("127.0.0.1: alpha/1", "127.0.0.1: beta/1");
    }

    /** The machine of node N has the name host-N. */
    private void enroll(String namespace, String node) throws IOException {
        TestEnrollment enrollment = new TestEnrollment(fixture);
        enrollment.create(namespace);
        enrollment.enroll(enrollment.addToken(namespace, "token", 1, Duration.ZERO), node, Duration.ZERO);
    }

    private void advertise(String namespace, int id, String host) {
        NodeDetails details = new NodeDetails(host, 5_000, List.of(), Map.of());
        fixture.join(namespace, new TestNode(id, details, NodeRole.INELIGIBLE, false, false));
    }

    /** Returns each machine on the page with its nodes, as in {@code host-1: alpha/7 orders/1}. */
    private static List<String> found(Browser user, String query) {
        HttpResponse<String> page = user.get("/search" + query);
        assertThat(page.statusCode()).isEqualTo(200);
        return MACHINE.matcher(page.body())
                .results()
                .map(machine -> NODE.matcher(machine.group(2))
                        .results()
                        .map(node -> node.group(1))
                        .collect(Collectors.joining(" ", machine.group(1) + ": ", "")))
                .toList();
    }
}
