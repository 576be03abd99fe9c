package io.rollcall.server.admin;

import static io.rollcall.server.admin.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.server.base.config.NodeIdRange;
import io.rollcall.server.base.identity.Caller.NodeCaller;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.base.identity.NodeId;
import io.rollcall.server.registry.NamespaceRegistry;
import io.rollcall.server.registry.NodeDetails;
import io.rollcall.server.registry.NodeRole;
import io.rollcall.server.registry.RegisterNode;
import io.rollcall.server.registry.Registrations;
import io.rollcall.server.store.records.RecordStore;
import io.rollcall.server.tenant.change.Creator;
import io.rollcall.server.tenant.change.Revocation;
import io.rollcall.server.tenant.identity.EnrolledIdentity;
import io.rollcall.server.tenant.jointoken.JoinTokenOptions;
import io.rollcall.server.tenant.jointoken.JoinTokenRecord;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.ObjectMapper;

/** Tests the node list and its actions. The namespace alpha is managed, and the namespace files has an external CA. */
@Tag("e2e")
class NodeListTest extends GatewayConsoleTest {

    private TestEnrollment enrollment;
    private JoinTokenRecord token;
    private Browser admin;
    private String secret;

    @Override
    Map<String, String> options() throws IOException, GeneralSecurityException {
        return TestEnrollment.options(directory);
    }

    @Override
    List<String> namespaces() {
        return List.of("files");
    }

    /** Node 1 is running, nodes 2 and 3 are offline, and node 9 is registered without being enrolled. */
    @BeforeEach
    void createNodes() throws IOException {
        enrollment = new TestEnrollment(fixture);
        enrollment.create("alpha");
        token = enrollment.addToken("alpha", "token0000001", 20, Duration.ZERO);
        List.of("node/1", "node/2", "node/3", "reader/prom")
                .forEach(name -> enrollment.enroll(token, name, Duration.ZERO));
        fixture.register("alpha", 1, List.of(TestNode.leader(1), TestNode.node(9)));
        admin = fixture.signedIn();
        secret = fixture.createToken("job", "administrator", "alpha", "files");
    }

    @Test
    void thePageAndTheExports_listRunningAndOfflineMachines_byName() throws IOException {
        JoinTokenOptions options =
                new JoinTokenOptions(null, NodeIdRange.DEFAULT, 5, Duration.ofHours(1), true, "Spot <fleet>");
        JoinTokenRecord spot = enrollment.put(new JoinTokenRecord(
                token.namespace(),
                "spot00000000",
                token.secretHash(),
                options,
                new Creator("admin"),
                Instant.now(),
                0,
                null,
                null));
        enrollment.enroll(spot, "node/10", Duration.ZERO);

        assertThat(listed("")).containsExactly("node/1", "node/9", "node/2", "node/3", "node/10", "reader/prom");
        assertThat(listed("?order=node"))
                .containsExactly("node/1", "node/2", "node/3", "node/9", "node/10", "reader/prom");
        assertThat(listed("?order=name"))
                .startsWith("node/1", "node/2", "node/3", "node/10")
                .endsWith("node/9");
        assertThat(listed("?state=offline")).containsExactly("node/2", "node/3", "node/10");
        assertThat(listed("?state=ephemeral")).containsExactly("node/10").isEqualTo(listed("?text=spot00000000"));
        assertThat(listed("?text=HOST-2")).containsExactly("node/2");
        assertThat(admin.get("/namespaces/alpha").body())
                .containsSubsequence("3 offline", "host-1", "10.0.0.1:50051", "enrolled", "host-10", "ephemeral");
        assertThat(admin.get("/api/v1/namespaces/alpha/nodes.csv").body())
                .contains("\n2,offline,,,,,,,,,,,,node/2,host-2,enrolled\r");
        assertThat(admin.get("/search?q=alpha/host").headers().firstValue("Location"))
                .hasValue("/namespaces/alpha?text=host");
        assertThat(admin.get("/namespaces/alpha/join-tokens?text=FLEET").body())
                .contains("Spot &lt;fleet&gt;", "ephemeral")
                .doesNotContain(token.id());
    }

    @Test
    void theMap_theLeaderHistory_andIssues_nameMachines_butNotALaterOwnerOfTheId() {
        fixture.join("alpha", TestNode.failed(2));
        assertThat(admin.get("/").body())
                .contains(
                        "\"names\":{\"1\":\"host-1\",\"2\":\"host-2\"}",
                        "node 1 (host-1), term 1",
                        "node 2 (host-2) stopped sending heartbeats");
        assertThat(admin.get("/namespaces/alpha").body())
                .contains("<title>node 2 (host-2), failed", "node 1 (host-1)</a>");

        enrollment.enroll(token, "node/1", Duration.ZERO);
        assertThat(admin.get("/").body()).contains("node 1, term 1").doesNotContain("(host-1), term 1");
    }

    @Test
    void theList_showsWhatAClusterRuns_andLeavesInternalMetadataToTheNodesPage() {
        Map<String, String> metadata = Map.of("rollcall.role", "join", "ratis.group", "g1", "pekko.zone", "north");
        NodeDetails details = new NodeDetails("10.0.0.1", 5000, List.of("ratis"), metadata);
        fixture.join("files", new TestNode(1, details, NodeRole.MEMBER, true, false));

        assertThat(admin.get("/namespaces/files").body())
                .contains("data-testid=\"software\">Ratis<", "pekko.zone")
                .doesNotContain("rollcall.role", "ratis.group");
        assertThat(admin.get("/namespaces/files/nodes/1").body()).contains(metadata.keySet());
    }

    @Test
    void h1_aRevocation_retiresAMissingMember_evenIfAnEarlierAttemptWasInterrupted() throws IOException {
        NamespaceRegistry alpha = fixture.gateway.registry.of(new NamespaceName("alpha"));
        for (int id = 2; id <= 3; id++) {
            alpha.submit(new RegisterNode(
                            NodeId.of(id),
                            TestNode.node(id).details(),
                            new RegisterNode.Intent(7, 1, NodeRole.MEMBER, true, true),
                            Registrations.SETTINGS,
                            Instant.now()))
                    .join();
        }
        assertThat(post("alpha/evict", "2", "3")).startsWith("200");
        enrollment.put(enrollment
                .enroll(token, "node/3", Duration.ZERO)
                .revoked(new Revocation("ana", Instant.now(), "stolen")));
        assertThat(admin.get("/namespaces/alpha").body()).contains("2 of 4 ready");

        assertThat(post("alpha/revoke", "2", "3")).startsWith("200");
        assertThat(admin.get("/namespaces/alpha").body()).contains("2 of 2 ready");
    }

    @Test
    void aSelection_isRevokedAndRemoved_withOneAuditRecordPerNode() throws IOException {
        assertThat(admin.get("/namespaces/alpha/revoke-nodes?node=1&node=2").body())
                .contains("This stops node/1 (host-1).", "no running session for node/2 (host-2).", "quorum");
        assertThat(post("alpha/revoke", "1")).startsWith("200").contains(token.id());
        assertThat(post("alpha/revoke", "1", "2", "node/2")).startsWith("200").containsOnlyOnce("\"node/2\"");
        assertThat(listed("?state=revoked")).containsExactly("node/1", "node/2");
        assertThat(listed("?state=ready")).containsExactly("node/9");

        assertThat(admin.get("/namespaces/alpha/remove-nodes?node=2&node=3").body())
                .contains("unblocks the ID of node/2 (host-2).", "Its ID becomes free");
        assertThat(post("alpha/evict", "9")).startsWith("200");
        assertThat(post("alpha/remove", "2", "3", "reader/prom")).startsWith("200");
        assertThat(listed("")).containsExactly("node/1");
        assertThat(fixture.audit.entries())
                .filteredOn(entry -> entry.contains("remove-node"))
                .hasSize(3)
                .anyMatch(entry -> entry.endsWith("node/3 (host-3) of alpha: a test"));
    }

    @Test
    void aSelection_changesNothing_unlessItIsSmallListedAndPermitted() throws IOException {
        secret = fixture.createToken("ops", "operator", "alpha");
        assertThat(post("alpha/evict", Collections.nCopies(101, "9").toArray(String[]::new)))
                .startsWith("400")
                .contains("Select 1 to 100 nodes");
        assertThat(post("alpha/remove", "9", "8")).startsWith("404").contains("node/8 is not listed");
        assertThat(post("alpha/remove", "9", "2")).startsWith("403").contains("administrator role");
        assertThat(listed("")).contains("node/9", "node/2");
        assertThat(post("alpha/evict", Collections.nCopies(100, "9").toArray(String[]::new)))
                .startsWith("200");
    }

    @ParameterizedTest
    @ValueSource(strings = {"alpha/revoke", "alpha/remove"})
    void i4_eachNodeOfASelection_countsAgainstATenantsLimitOfActions(String action) throws IOException {
        String[] page = IntStream.range(100, 200).mapToObj(id -> "node/" + id).toArray(String[]::new);
        Stream.of(page).forEach(name -> enrollment.enroll(token, name, Duration.ZERO));

        assertThat(post(action, page)).startsWith("200");
        assertThat(post(action, "2")).startsWith("429").contains("100 times");

        secret = fixture.createToken("other", "administrator", "alpha");
        assertThat(post(action, "2")).startsWith("200");
    }

    @Test
    void i4_theJoinTokensTab_hasABoundedSize_andUnreadCopiesDelayNoOtherUser() throws IOException {
        for (int i = 0; i < 150; i++) {
            enrollment.addToken("alpha", "flood%07d".formatted(i), 1, Duration.ZERO);
        }
        String tab = "/namespaces/alpha/join-tokens?text=flood";
        Browser ann = fixture.signedIn("ann", "viewer", "alpha");
        assertThat(Pattern.compile("flood\\d{7}")
                        .matcher(ann.get(tab).body())
                        .results()
                        .map(MatchResult::group)
                        .distinct())
                .hasSize(100);

        try (StalledClient stalled = new StalledClient(fixture.certificates.tls(), fixture.console.port())) {
            assertThat(stalled.get(tab, "__Host-rollcall=" + ann.cookie(), 160)).containsOnly(200, 429);
            assertThat(admin.get(tab).statusCode()).isEqualTo(200);
        }
    }

    @Test
    void aSelection_stopsAtAnIdThatHasChanged_andWhenTheStoreIsSlow() throws IOException {
        EnrolledIdentity third = enrollment.enroll(token, "node/3", Duration.ZERO);
        store.beforeNextCommit(() -> enrollment.put(third.revoked(new Revocation("ana", Instant.now(), "stolen"))));
        assertThat(post("alpha/remove", "2", "3", "reader/prom"))
                .startsWith("409")
                .contains("succeeded for node/2, and stopped at node/3", "another request changed");

        store.beforeNextCommit(() -> fixture.advanceTime(Duration.ofSeconds(21)));
        assertThat(post("alpha/remove", "3", "reader/prom"))
                .startsWith("409")
                .contains("succeeded for node/3, and stopped at reader/prom", "took too long", "partially_applied");
        assertThat(listed("")).containsExactly("node/1", "node/9", "reader/prom");
    }

    @Test
    void aNodeThatRegistersAfterTheSelectionWasChecked_isNotRemoved() throws IOException {
        store.beforeNextCommit(() -> fixture.join("alpha", TestNode.node(3)));

        assertThat(post("alpha/remove", "2", "3"))
                .startsWith("409")
                .contains("succeeded for node/2", "node/3 holds a lease");
        assertThat(listed("?state=ready&text=host-3")).containsExactly("node/3");
        assertThat(admin.get("/namespaces/alpha/remove-nodes?node=3").body()).contains("Stop it or revoke it first");
    }

    @Test
    void aNode_isNoLongerOutdated_evenIfItsReportRacesWithItsRenewal() throws IOException {
        EnrolledIdentity third = enrollment.enroll(token, "node/3", Duration.ZERO);
        assertThat(listed("?state=outdated")).contains("node/3");
        store.beforeNextCommit(() -> enrollment.put(third.renewed(Instant.now(), 2)));

        fixture.gateway
                .rollout()
                .check(new NodeCaller(new NamespaceName("alpha"), NodeId.of(3)), enrollment.version("alpha"));

        await().untilAsserted(() -> assertThat(listed("?state=outdated")).doesNotContain("node/3"));
    }

    @Test
    void revokingANodeWithAnExternalCa_blocksItsCertificates_orExplainsWhyItCannot() throws IOException {
        String[] serials = {fixture.connect("files", 1), fixture.connect("files", 1)};
        fixture.join("files", TestNode.node(2));
        assertThat(admin.get("/namespaces/files").body()).containsSubsequence(">expire <time", ">external<");

        assertThat(post("files/revoke", "2")).startsWith("409").contains("not connected to this gateway");
        assertThat(post("files/revoke", "1")).startsWith("200");
        assertThat(fixture.records(RecordStore.Kind.CERTIFICATE_BLOCK).keySet().toString())
                .contains(serials);
        assertThat(fixture.state("files").nodes().values())
                .map(node -> node.id().value())
                .containsExactly(2);
    }

    /** Returns the identities on the page, which must equal those in the API. */
    private List<String> listed(String query) throws IOException {
        List<String> rows = Pattern.compile("data-identity=\"([^\"]+)")
                .matcher(admin.get("/namespaces/alpha" + query).body())
                .results()
                .map(match -> match.group(1))
                .toList();
        String json = admin.get("/api/v1/namespaces/alpha/nodes" + (query.isEmpty() ? "?order=state" : query))
                .body();
        assertThat(new ObjectMapper().readTree(json).findValuesAsString("identity"))
                .isEqualTo(rows);
        return rows;
    }

    private String post(String action, String... nodes) throws IOException {
        String body = new ObjectMapper().writeValueAsString(Map.of("nodes", nodes, "reason", "a test"));
        HttpResponse<String> response = fixture.newBrowser()
                .sendJson("POST", "/api/v1/namespaces/" + action + "-nodes", body, "Authorization", "Bearer " + secret);
        return response.statusCode() + " " + response.body();
    }
}
