package io.rollcall.systemtests.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.envoyproxy.envoy.config.core.v3.Node;
import io.envoyproxy.envoy.service.discovery.v3.DiscoveryResponse;
import io.rollcall.devcerts.DevCredentials;
import io.rollcall.devcerts.testing.TestCrls;
import io.rollcall.systemtests.harness.AuditLines;
import io.rollcall.systemtests.harness.ConsoleHttp;
import io.rollcall.systemtests.harness.InProcessGateway;
import io.rollcall.systemtests.harness.MemberChannel;
import io.rollcall.systemtests.harness.StatsCalls;
import io.rollcall.systemtests.harness.TenantFiles;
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
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests the gateway's aggregated xDS service: authentication, the resources that clients receive, tenant isolation and
 * limits.
 */
class AdsIT {
    /** Values that belong to the namespace "alpha" and must never reach a client of another namespace. */
    private static final List<String> SECRETS = List.of("10.66.66.66", "alpha-zone");

    private static final String CAPABILITY = "alpha-capability";
    private static final int ALPHA_LEADER = 2;

    @TempDir
    private static Path dir;

    /**
     * The current incarnation (session ID) of each node in the namespace "alpha", indexed by node ID. Each registration
     * increments the node's value, because the gateway refuses an incarnation whose session has ended.
     */
    private static final long[] INCARNATIONS = new long[6];

    private static TenantFiles files;
    private static InProcessGateway gateway;

    @BeforeAll
    static void start() throws Exception {
        files = new TenantFiles(dir);
        TenantFiles.write(
                files.yaml, files.original(files.yaml).replace("  beta:\n", "  beta:\n    quota-read-rate: 40\n"));
        // These nodes send no heartbeats. Use long timeouts so that no node becomes suspected, which would cause an
        // unexpected xDS update.
        gateway = files.gateway(dir)
                .options("--node-timeout", "1d", "--suspect-after", "1d")
                .start();
        register(1, SECRETS.getFirst(), 6661);
        register(ALPHA_LEADER, SECRETS.getFirst(), 6662);
        try (MemberChannel node = channel(files.alpha.node(ALPHA_LEADER))) {
            var reply = GatewayServiceGrpc.newBlockingStub(node.channel())
                    .updateLeader(UpdateLeaderRequest.newBuilder()
                            .setLeaderId(ALPHA_LEADER)
                            .setIncarnation(INCARNATIONS[ALPHA_LEADER])
                            .setTerm(1)
                            .build());
            assertThat(reply.getStatus()).isEqualTo("updated");
        }
    }

    @AfterAll
    static void stop() {
        gateway.close();
    }

    private static MemberChannel channel(DevCredentials credentials) throws Exception {
        return new MemberChannel(gateway, credentials.credential(), credentials.token());
    }

    private static void register(int node, String host, int port) throws Exception {
        INCARNATIONS[node]++;
        try (MemberChannel channel = channel(files.alpha.node(node))) {
            GatewayServiceGrpc.newBlockingStub(channel.channel())
                    .registerNode(RegisterNodeRequest.newBuilder()
                            .setNodeId(node)
                            .setIpAddress(host)
                            .setPort(port)
                            .addCapabilities(CAPABILITY)
                            .putMetadata("zone", SECRETS.get(1))
                            .setIncarnation(INCARNATIONS[node])
                            .build());
        }
    }

    private static void remove(int node) throws Exception {
        try (MemberChannel channel = channel(files.alpha.node(node))) {
            GatewayServiceGrpc.newBlockingStub(channel.channel())
                    .removeNode(RemoveNodeRequest.newBuilder()
                            .setNodeId(node)
                            .setIncarnation(INCARNATIONS[node])
                            .build());
        }
    }

    private static String text(DiscoveryResponse response) {
        return response.toByteString().toString(StandardCharsets.ISO_8859_1);
    }

    @Test
    void requestsForUnknownTypes_areIgnored_andTheStreamStaysOpen() throws Exception {
        try (AdsClient client = new AdsClient(gateway, files.alpha.operator())) {
            client.subscribe("type.googleapis.com/envoy.service.runtime.v3.Runtime");
            client.subscribe("type.googleapis.com/envoy.extensions.transport_sockets.tls.v3.Secret", "x".repeat(500));
            assertThat(client.subscribe(AdsClient.CLUSTERS, CAPABILITY).next().getTypeUrl())
                    .isEqualTo(AdsClient.CLUSTERS);
        }
    }

    @Test
    void aMember_receivesItsService_andEachChange() throws Exception {
        try (AdsClient client = new AdsClient(gateway, files.alpha.operator())) {
            for (String type : AdsClient.TYPES) {
                DiscoveryResponse response = client.subscribe(type, CAPABILITY).next();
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
     * Verifies that clients of the namespace "beta" cannot read the resources of the namespace "alpha". The requests
     * imitate an alpha client: they use alpha's resource names, an alpha node's ID, and nonces and versions copied from
     * an alpha stream.
     */
    @Test
    @Tag("e2e")
    void i1_membersOfAnotherNamespace_readNothing_whateverTheyRequest() throws Exception {
        List<String[]> names = List.of(
                new String[] {},
                new String[] {"*"},
                new String[] {CAPABILITY, "capability/" + CAPABILITY, "all", "leader"},
                new String[] {"alpha", "alpha/" + CAPABILITY, "xdstp://alpha/" + CAPABILITY});
        // Keep an xDS stream of the namespace "alpha" open during the test, so that the gateway holds alpha's resources
        // in memory. Without the stream, there would be nothing that could leak.
        try (AdsClient alphaClient = new AdsClient(gateway, files.alpha.node(1))) {
            List<DiscoveryResponse> alphaResponses = new ArrayList<>();
            for (String type : AdsClient.TYPES) {
                alphaResponses.add(alphaClient.subscribe(type, CAPABILITY).next());
            }
            assertThat(alphaResponses.stream().map(AdsIT::text))
                    .anySatisfy(received -> assertThat(received).contains(SECRETS));
            for (DevCredentials betaCredentials : List.of(files.beta.node(1), files.beta.operator())) {
                for (String[] requestedNames : names) {
                    assertNothingLeaks(betaCredentials, requestedNames, alphaResponses);
                }
            }
        }
    }

    private static void assertNothingLeaks(
            DevCredentials betaCredentials, String[] requestedNames, List<DiscoveryResponse> alphaResponses)
            throws Exception {
        Node claimed = Node.newBuilder()
                .setId(files.alpha.name().node(1))
                .setCluster("alpha")
                .build();
        try (AdsClient client = new AdsClient(gateway, betaCredentials)) {
            for (DiscoveryResponse alpha : alphaResponses) {
                DiscoveryResponse response = client.send(AdsClient.request(alpha.getTypeUrl(), requestedNames)
                                .setNode(claimed)
                                .setVersionInfo(alpha.getVersionInfo())
                                .setResponseNonce(alpha.getNonce()))
                        .next();
                assertThat(text(response)).doesNotContain(SECRETS);
            }
            register(4, SECRETS.getFirst(), 6664);
            remove(4);
            assertThat(client.next(50))
                    .as("changes in alpha must not cause an update for a client of beta")
                    .isNull();
        }
    }

    @Test
    void withoutAValidToken_nothingIsServed() throws Exception {
        assertTokenRefused(null, "TOKEN_MISSING");
        assertTokenRefused("not.a.token", "TOKEN_MALFORMED");
        assertTokenRefused(files.beta.node(1).token(), "TOKEN_INVALID");
    }

    private static void assertTokenRefused(@Nullable String token, String reason) throws Exception {
        try (AdsClient client = new AdsClient(gateway, files.alpha.node(1), token)) {
            assertThat(client.awaitClose()).isEqualTo("UNAUTHENTICATED " + reason);
        }
    }

    /** The setting {@code discovery-credentials: certificate} exists for xDS clients that cannot send a token. */
    @Test
    void withCertificateOnlyDiscovery_xdsNeedsNoToken_butOtherCallsStillDo() throws Exception {
        String before = Files.readString(files.yaml);
        DevCredentials node = files.alpha.node(1);
        TenantFiles.write(
                files.yaml, before.replace("  alpha:\n", "  alpha:\n    discovery-credentials: certificate\n"));
        gateway.sendSighup();
        await().until(() -> isServedWithoutToken(node));
        try (AdsClient client = new AdsClient(gateway, node, null);
                MemberChannel withoutToken = new MemberChannel(gateway, node.credential(), null)) {
            assertThat(text(client.subscribe(AdsClient.ENDPOINTS, "all").next()))
                    .contains(SECRETS);
            assertThat(StatsCalls.refusal(withoutToken.channel())).isEqualTo("UNAUTHENTICATED TOKEN_MISSING");
            assertThat(isServedWithoutToken(files.beta.node(1))).isFalse();

            TenantFiles.write(files.yaml, before);
            gateway.sendSighup();
            assertThat(client.awaitClose()).isEqualTo("UNAUTHENTICATED TOKEN_MISSING");
        }
    }

    private static boolean isServedWithoutToken(DevCredentials credentials) throws Exception {
        try (AdsClient client = new AdsClient(gateway, credentials, null)) {
            client.subscribe(AdsClient.ENDPOINTS, "all");
            await().until(() -> !client.isOpen() || client.next(50) != null);
            return client.isOpen();
        }
    }

    @Test
    @Tag("e2e")
    void i2_revokingACertificate_closesItsStream() throws Exception {
        try (AdsClient victim = new AdsClient(gateway, files.alpha.node(5));
                AdsClient sibling = new AdsClient(gateway, files.alpha.node(1))) {
            for (AdsClient client : List.of(victim, sibling)) {
                client.subscribe(AdsClient.ENDPOINTS, "all").next();
            }
            TenantFiles.write(
                    files.crl,
                    TestCrls.of(
                            files.alpha.issuer(),
                            files.alpha.node(5).credential().certificate()));
            assertThat(victim.awaitClose()).isEqualTo("UNAUTHENTICATED CREDENTIAL_REVOKED");
            assertThat(sibling.isOpen()).isTrue();
        }
    }

    @Test
    void nacksAndExcludedNodes_areReported() throws Exception {
        register(3, "node-3.example", 5000);
        try (AdsClient client = new AdsClient(gateway, files.alpha.node(1))) {
            DiscoveryResponse response =
                    client.subscribe(AdsClient.ENDPOINTS, CAPABILITY).next();
            assertThat(text(response)).doesNotContain("node-3.example");
            client.reject(response, "a <b>strange</b>\nendpoint", CAPABILITY);
            ConsoleHttp console = new ConsoleHttp(gateway);
            assertThat(console.signIn("admin", gateway.consolePassword())).isEqualTo(303);
            await().untilAsserted(() -> assertThat(console.page("/namespaces/alpha"))
                    .contains("node 3 (registered without an IP address)")
                    .contains("node 1 rejected the endpoints")
                    .contains("a &lt;b&gt;strange&lt;/b&gt;?endpoint"));
            assertThat(console.page("/api/v1/namespaces/alpha"))
                    .contains("registered without an IP address", "\"nacks\":1");
            assertThat(ConsoleHttp.scrape(gateway))
                    .contains("rollcall_xds_nacks_total{namespace=\"alpha\"} 1.0")
                    .contains("rollcall_xds_nodes_excluded{namespace=\"alpha\"} 1.0")
                    .contains("rollcall_xds_nacks_total{namespace=\"beta\"} 0.0");
            await().untilAsserted(() -> assertThat(new AuditLines(gateway.dataDir()).text())
                    .contains("\"event\":\"nack\"")
                    .contains("\"resources\":\"endpoints\",\"message\":\"a <b>strange</b>?endpoint\""));
            assertThat(client.next(100))
                    .as("nothing is resent until the resources change")
                    .isNull();
            assertThat(client.isOpen()).isTrue();
        } finally {
            remove(3);
        }
    }

    /**
     * The last two clients in this test are refused because they exceed the read quota of the namespace "beta" (40
     * requests per second, with a burst of 200).
     */
    @Test
    @Tag("e2e")
    void abusiveRequests_areRefused_withAReason() throws Exception {
        try (AdsClient client = new AdsClient(gateway, files.beta.node(2))) {
            assertThat(client.subscribe(AdsClient.ENDPOINTS, names(10_000, "")).awaitClose())
                    .isEqualTo("INVALID_ARGUMENT BAD_FIELD");
        }
        try (AdsClient client = new AdsClient(gateway, files.beta.node(2))) {
            assertThat(client.subscribe(AdsClient.ENDPOINTS, names(10_000, "service-"))
                            .awaitClose())
                    .as("the status of a request that exceeds 64 KiB")
                    .isEqualTo("RESOURCE_EXHAUSTED");
        }
        try (AdsClient client = new AdsClient(gateway, files.beta.node(2))) {
            assertThat(client.subscribe("", "all").awaitClose()).isEqualTo("INVALID_ARGUMENT BAD_FIELD");
        }
        try (AdsClient client = new AdsClient(gateway, files.beta.node(2))) {
            for (int i = 0; client.isOpen() && i < 100_000; i++) {
                client.subscribe(AdsClient.ENDPOINTS, i % 2 == 0 ? new String[] {"all"} : new String[] {});
            }
            assertThat(client.awaitClose()).isEqualTo("RESOURCE_EXHAUSTED RATE_EXCEEDED");
        }
        refillRateLimits();
        try (AdsClient client = new AdsClient(gateway, files.beta.node(2))) {
            DiscoveryResponse response =
                    client.subscribe(AdsClient.ENDPOINTS, "all").next();
            for (int i = 0; client.isOpen() && i < 100_000; i++) {
                client.reject(response, "again", "all");
            }
            assertThat(client.awaitClose()).isEqualTo("RESOURCE_EXHAUSTED RATE_EXCEEDED");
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
