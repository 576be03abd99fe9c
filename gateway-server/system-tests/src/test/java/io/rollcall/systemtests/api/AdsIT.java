package io.rollcall.systemtests.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.envoyproxy.envoy.config.core.v3.Node;
import io.envoyproxy.envoy.service.discovery.v3.DiscoveryResponse;
import io.rollcall.devcerts.Member;
import io.rollcall.systemtests.harness.AuditLines;
import io.rollcall.systemtests.harness.Calling;
import io.rollcall.systemtests.harness.ConsoleHttp;
import io.rollcall.systemtests.harness.InProcessGateway;
import io.rollcall.systemtests.harness.MemberChannel;
import io.rollcall.systemtests.harness.Tenancy;
import io.rollcall.v1.GatewayServiceGrpc;
import io.rollcall.v1.RegisterNodeRequest;
import io.rollcall.v1.RemoveNodeRequest;
import io.rollcall.v1.UpdateLeaderRequest;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Aggregated xDS of the real gateway: who may, what they are shown, and what they cannot do to others.
 *
 * <p>Planted bug: all namespaces' clients share the resources of one.
 */
class AdsIT {
    /** What only alpha's members may ever read. */
    private static final List<String> SECRETS = List.of("10.66.66.66", "alpha-zone");

    private static final String CAPABILITY = "alpha-capability";
    private static final int ALPHAS_LEADER = 2;

    @TempDir
    private static Path dir;

    /** The present session of each of alpha's nodes; one that has ended does not come back. */
    private static final long[] SESSIONS = new long[6];

    private static Tenancy files;
    private static InProcessGateway gateway;

    @BeforeAll
    static void start() throws Exception {
        files = new Tenancy(dir);
        Tenancy.write(files.yaml, files.good(files.yaml).replace("  beta:\n", "  beta:\n    quotas: {reads: 40}\n"));
        // Nobody beats, and a node that is suspected would be a change.
        gateway = files.gateway(dir)
                .options("--node-timeout", "1d", "--suspect-after", "1d")
                .start();
        register(1, SECRETS.get(0), 6661);
        register(ALPHAS_LEADER, SECRETS.get(0), 6662);
        try (MemberChannel node = channel(files.alpha.node(ALPHAS_LEADER))) {
            var led = GatewayServiceGrpc.newBlockingStub(node.channel())
                    .updateLeader(UpdateLeaderRequest.newBuilder()
                            .setLeaderId(ALPHAS_LEADER)
                            .setIncarnation(SESSIONS[ALPHAS_LEADER])
                            .setTerm(1)
                            .build());
            assertThat(led.getStatus()).isEqualTo("updated");
        }
    }

    @AfterAll
    static void stop() {
        gateway.close();
    }

    private static MemberChannel channel(Member member) throws Exception {
        return new MemberChannel(gateway, member.credential(), member.token());
    }

    private static void register(int node, String host, int port) throws Exception {
        SESSIONS[node]++;
        try (MemberChannel channel = channel(files.alpha.node(node))) {
            var unused = GatewayServiceGrpc.newBlockingStub(channel.channel())
                    .registerNode(RegisterNodeRequest.newBuilder()
                            .setNodeId(node)
                            .setIpAddress(host)
                            .setPort(port)
                            .addCapabilities(CAPABILITY)
                            .putMetadata("zone", SECRETS.get(1))
                            .setIncarnation(SESSIONS[node])
                            .build());
        }
    }

    private static void remove(int node) throws Exception {
        try (MemberChannel channel = channel(files.alpha.node(node))) {
            var unused = GatewayServiceGrpc.newBlockingStub(channel.channel())
                    .removeNode(RemoveNodeRequest.newBuilder()
                            .setNodeId(node)
                            .setIncarnation(SESSIONS[node])
                            .build());
        }
    }

    private static String text(DiscoveryResponse response) {
        return response.toByteString().toString(StandardCharsets.ISO_8859_1);
    }

    @Test
    void aMember_isToldOfItsService_andOfEachChange() throws Exception {
        try (AdsClient client = new AdsClient(gateway, files.alpha.operator())) {
            for (String type : AdsClient.TYPES) {
                DiscoveryResponse response = client.ask(type, CAPABILITY).next();
                assertThat(response.getTypeUrl()).isEqualTo(type);
                assertThat(response.getResourcesList()).hasSize(1);
                client.acknowledge(response, CAPABILITY);
            }
            register(3, "10.0.0.33", 5000);
            assertThat(text(client.next())).contains("10.0.0.33");
            remove(3);
            assertThat(text(client.next())).doesNotContain("10.0.0.33").contains(SECRETS);
        }
    }

    /**
     * Whatever a client claims: names, types, the id of a node, the nonce and version of a stream that is not its own.
     */
    @Test
    void i1_membersOfAnotherNamespace_readNothing_whateverTheyAskFor() throws Exception {
        List<String[]> names = List.of(
                new String[] {},
                new String[] {"*"},
                new String[] {CAPABILITY, "capability/" + CAPABILITY, "all", "leader"},
                new String[] {"alpha", "alpha/" + CAPABILITY, "xdstp://alpha/" + CAPABILITY});
        // Open all the while: what its stream holds in memory is near.
        try (AdsClient own = new AdsClient(gateway, files.alpha.node(1))) {
            List<DiscoveryResponse> alphas = new ArrayList<>();
            for (String type : AdsClient.TYPES) {
                alphas.add(own.ask(type, CAPABILITY).next());
            }
            assertThat(alphas.stream().map(AdsIT::text))
                    .anySatisfy(heard -> assertThat(heard).contains(SECRETS));
            for (Member foreigner : List.of(files.beta.node(1), files.beta.operator())) {
                for (String[] asked : names) {
                    assertNothingIsHeard(foreigner, asked, alphas);
                }
            }
        }
    }

    private static void assertNothingIsHeard(Member foreigner, String[] asked, List<DiscoveryResponse> alphas)
            throws Exception {
        Node claimed = Node.newBuilder()
                .setId(files.alpha.name().node(1))
                .setCluster("alpha")
                .build();
        try (AdsClient client = new AdsClient(gateway, foreigner)) {
            for (DiscoveryResponse alpha : alphas) {
                DiscoveryResponse response = client.send(AdsClient.request(alpha.getTypeUrl(), asked)
                                .setNode(claimed)
                                .setVersionInfo(alpha.getVersionInfo())
                                .setResponseNonce(alpha.getNonce()))
                        .next();
                assertThat(text(response)).doesNotContain(SECRETS);
            }
            register(4, SECRETS.get(0), 6664);
            remove(4);
            assertThat(client.next(50)).as("alpha's changes").isNull();
        }
    }

    @Test
    void withoutTheRightToken_nothingIsServed() throws Exception {
        for (String token :
                new String[] {null, "not.a.token", files.beta.node(1).token()}) {
            try (AdsClient client = new AdsClient(gateway, files.alpha.node(1), token)) {
                assertThat(client.end()).startsWith("UNAUTHENTICATED TOKEN_");
            }
        }
    }

    /** mesh-credentials: for clients that cannot send a token. */
    @Test
    void whereANamespaceSaysSo_theMeshNeedsNoToken_andNothingElseDoesWithout() throws Exception {
        String before = Files.readString(files.yaml);
        Member node = files.alpha.node(1);
        Tenancy.write(files.yaml, before.replace("  alpha:\n", "  alpha:\n    mesh-credentials: certificate\n"));
        gateway.hangUp();
        await().until(() -> isServedWithoutToken(node));
        try (AdsClient client = new AdsClient(gateway, node, null);
                MemberChannel withoutToken = new MemberChannel(gateway, node.credential(), null)) {
            assertThat(text(client.ask(AdsClient.ENDPOINTS, "all").next())).contains(SECRETS);
            assertThat(Calling.refusal(withoutToken.channel())).isEqualTo("UNAUTHENTICATED TOKEN_MISSING");
            assertThat(isServedWithoutToken(files.beta.node(1))).isFalse();

            Tenancy.write(files.yaml, before);
            gateway.hangUp();
            assertThat(client.end()).isEqualTo("UNAUTHENTICATED TOKEN_MISSING");
        }
    }

    private static boolean isServedWithoutToken(Member member) throws Exception {
        try (AdsClient client = new AdsClient(gateway, member, null)) {
            client.ask(AdsClient.ENDPOINTS, "all");
            await().until(() -> !client.isOpen() || client.next(50) != null);
            return client.isOpen();
        }
    }

    @Test
    void i2_aWithdrawnCertificate_endsItsStream() throws Exception {
        try (AdsClient victim = new AdsClient(gateway, files.alpha.node(5));
                AdsClient sibling = new AdsClient(gateway, files.alpha.node(1))) {
            for (AdsClient client : List.of(victim, sibling)) {
                client.ask(AdsClient.ENDPOINTS, "all").next();
            }
            Tenancy.write(
                    files.crl,
                    files.alpha
                            .issuer()
                            .revocationList(files.alpha.node(5).credential().certificate()));
            assertThat(victim.end()).isEqualTo("UNAUTHENTICATED CREDENTIAL_WITHDRAWN");
            assertThat(sibling.isOpen()).isTrue();
        }
    }

    @Test
    void whatClientsReject_isOnRecord_andNodesThatTheyCannotBeToldOf_too() throws Exception {
        register(3, "node-3.example", 5000);
        try (AdsClient client = new AdsClient(gateway, files.alpha.node(1))) {
            DiscoveryResponse response =
                    client.ask(AdsClient.ENDPOINTS, CAPABILITY).next();
            assertThat(text(response)).doesNotContain("node-3.example");
            client.reject(response, "a <b>strange</b>\nendpoint", CAPABILITY);
            ConsoleHttp console = new ConsoleHttp(gateway);
            assertThat(console.signIn("admin", gateway.consolePassword())).isEqualTo(303);
            await().untilAsserted(() -> assertThat(console.page("/namespaces/alpha"))
                    .contains("node 3 (registered by host name)")
                    .contains("node 1 rejected its endpoints")
                    .contains("a &lt;b&gt;strange&lt;/b&gt;?endpoint"));
            assertThat(console.page("/api/v1/namespaces/alpha")).contains("registered by host name");
            assertThat(ConsoleHttp.scrape(gateway))
                    .contains("rollcall_xds_nacks{namespace=\"alpha\"} 1.0")
                    .contains("rollcall_xds_nodes_left_out{namespace=\"alpha\"} 1.0")
                    .contains("rollcall_xds_nacks{namespace=\"beta\"} 0.0");
            await().untilAsserted(() -> assertThat(new AuditLines(gateway.dataDir()).text())
                    .contains("\"event\":\"nack\"")
                    .contains("\"resources\":\"endpoints\",\"message\":\"a <b>strange</b>?endpoint\""));
            assertThat(client.next(100)).as("silence until the content changes").isNull();
            assertThat(client.isOpen()).isTrue();
        } finally {
            remove(3);
        }
    }

    /** Beta may make 40 reads a second, 200 at once. */
    @Test
    void storms_areRefused_withTheReason() throws Exception {
        try (AdsClient client = new AdsClient(gateway, files.beta.node(2))) {
            assertThat(client.ask(AdsClient.ENDPOINTS, names(10_000, "")).end())
                    .isEqualTo("INVALID_ARGUMENT BAD_FIELD");
        }
        try (AdsClient client = new AdsClient(gateway, files.beta.node(2))) {
            assertThat(client.ask(AdsClient.ENDPOINTS, names(10_000, "service-"))
                            .end())
                    .as("larger than max-message-size")
                    .isEqualTo("RESOURCE_EXHAUSTED");
        }
        try (AdsClient client = new AdsClient(gateway, files.beta.node(2))) {
            assertThat(client.ask("type.googleapis.com/envoy.config.unknown", "all")
                            .end())
                    .isEqualTo("INVALID_ARGUMENT BAD_FIELD");
        }
        try (AdsClient client = new AdsClient(gateway, files.beta.node(2))) {
            for (int i = 0; client.isOpen() && i < 100_000; i++) {
                client.ask(AdsClient.ENDPOINTS, i % 2 == 0 ? new String[] {"all"} : new String[] {});
            }
            assertThat(client.end()).isEqualTo("RESOURCE_EXHAUSTED RATE_EXCEEDED");
        }
        refillRateLimits();
        try (AdsClient client = new AdsClient(gateway, files.beta.node(2))) {
            DiscoveryResponse response = client.ask(AdsClient.ENDPOINTS, "all").next();
            for (int i = 0; client.isOpen() && i < 100_000; i++) {
                client.reject(response, "again", "all");
            }
            assertThat(client.end()).isEqualTo("RESOURCE_EXHAUSTED RATE_EXCEEDED");
        }
    }

    private static String[] names(int count, String prefix) {
        return IntStream.range(0, count).mapToObj(i -> prefix + i).toArray(String[]::new);
    }

    @AfterEach
    void refillRateLimits() {
        gateway.clock().jump(Duration.ofSeconds(5));
    }
}
