package io.rollcall.systemtests.enrollment;

import static io.rollcall.server.testing.Eventually.await;
import static io.rollcall.systemtests.harness.EnrollingGateway.ADMIN;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.withinPercentage;

import io.grpc.StatusRuntimeException;
import io.rollcall.client.GatewayClient;
import io.rollcall.issuer.CertificateAuthority;
import io.rollcall.issuer.CertificateSpec;
import io.rollcall.protocol.JoinToken;
import io.rollcall.server.admin.node.IdentityFacade;
import io.rollcall.server.base.config.KubernetesRule;
import io.rollcall.server.base.config.NamespaceKey;
import io.rollcall.server.base.config.NamespaceSettings;
import io.rollcall.server.base.config.NodeIdRange;
import io.rollcall.server.base.identity.IdentityName;
import io.rollcall.server.tenant.change.ChangeRefusedException;
import io.rollcall.server.tenant.identity.EnrolledIdentity;
import io.rollcall.server.testing.FakeJwksServer;
import io.rollcall.server.testing.ServiceAccountTokens;
import io.rollcall.server.testing.SharedEtcd;
import io.rollcall.systemtests.harness.AuditLines;
import io.rollcall.systemtests.harness.EnrollingGateway;
import io.rollcall.systemtests.harness.EnrollmentClient;
import io.rollcall.systemtests.harness.EnrollmentClient.Reply;
import io.rollcall.systemtests.harness.GatewayBuilder;
import io.rollcall.systemtests.harness.GatewayExtension;
import io.rollcall.systemtests.harness.InProcessGateway;
import io.rollcall.systemtests.harness.MemberChannel;
import io.rollcall.systemtests.harness.NodeCalls;
import io.rollcall.systemtests.harness.Relay;
import io.rollcall.systemtests.harness.TenantFiles;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;

/** Enrolls the pods of the StatefulSet {@code web} as nodes 10 to 12, with tokens that the test signs. */
@Tag("etcd")
class PodEnrollmentIT {
    @RegisterExtension
    static final GatewayExtension EXTENSION = new GatewayExtension(GatewayBuilder::enrollment);

    private static final String PROOF = "kubernetes_token";
    private static final String REFUSED = "kubernetes_token_refused";
    private static final ServiceAccountTokens CLUSTER = new ServiceAccountTokens("cluster");
    private static final CertificateAuthority CA = TenantFiles.newAuthority("keys");
    private static final String CA_PEM = CA.credential().certificatePem();
    private static FakeJwksServer keyServer;

    private final InProcessGateway gateway = EXTENSION.gateway();
    private final EnrollingGateway admin = new EnrollingGateway(gateway);
    private final Instant now = gateway.clock().instant();
    private String namespace;

    @BeforeAll
    static void publishTheKeys() throws Exception {
        keyServer = new FakeJwksServer(CA.certificate(CertificateSpec.server("CN=keys")));
        keyServer.serve(CLUSTER.keySet());
    }

    @AfterAll
    static void stopTheKeyServer() {
        keyServer.close();
    }

    @BeforeEach
    void createNamespace() throws Exception {
        namespace = admin.newNamespace(rule(keyServer.url(), CA_PEM));
        awaitKeys();
    }

    private void awaitKeys() {
        await().until(() -> send(newKey(), token("another-0", "a", 0)).message().contains("does not match"));
    }

    private static NamespaceSettings rule(String jwks, String ca) {
        String issuer = ServiceAccountTokens.ISSUER;
        return NamespaceSettings.NONE.with(
                NamespaceKey.KUBERNETES,
                new KubernetesRule("shop", "frontend", "web", new NodeIdRange(10, 12), issuer, jwks, ca));
    }

    private void configure(NamespaceSettings settings) throws Exception {
        admin.configure(namespace, settings, NamespaceKey.KUBERNETES);
    }

    private EnrollmentClient newKey() {
        return new EnrollmentClient(namespace);
    }

    private String token(String pod, String uid, int ageSeconds) throws Exception {
        return CLUSTER.sign(ServiceAccountTokens.claims(namespace, pod, uid, now.minusSeconds(ageSeconds)));
    }

    private String tokenWith(String claim, Object value) throws Exception {
        Map<String, Object> claims = ServiceAccountTokens.claims(namespace, "web-0", "a", now);
        claims.put(claim, value);
        return CLUSTER.sign(claims);
    }

    private Reply send(EnrollmentClient key, String token) throws Exception {
        return key.send(gateway, PROOF, token);
    }

    private void assertRefused(EnrollmentClient key, String token, String message) throws Exception {
        Reply reply = send(key, token);
        assertThat(reply.error()).as(message).isEqualTo(REFUSED);
        assertThat(reply.message()).contains(message);
    }

    private List<JsonNode> tenantsRecords() {
        return new AuditLines(gateway.dataDir())
                .of("enrollment", line -> line.path("namespace").asString().equals(namespace));
    }

    @Test
    void clockSkew_isAttributedToThePod_onlyWithAValidToken() throws Exception {
        EnrollmentClient key = newKey();
        String token = token("web-0", "a", 0);
        send(key, token).identity();

        Reply unproven = key.post(gateway, key.sign(PROOF, "not a token", now.minusSeconds(3600)));
        Reply proven = key.post(gateway, key.sign(PROOF, token, now.plusSeconds(3600)));

        assertThat(List.of(unproven, proven)).map(Reply::error).containsOnly("clock_skew");
        await().untilAsserted(() -> assertThat(tenantsRecords())
                .map(JsonNode::toString)
                .filteredOn(record -> record.contains("CLOCK_SKEW"))
                .singleElement()
                .asString()
                .contains("node/10", "ahead of"));
    }

    @Test
    void theNodeId_isTheFirstIdPlusTheOrdinal_withinTheRange() throws Exception {
        assertThat(send(newKey(), token("web-0", "a", 0)).identity()).isEqualTo("node/10");
        assertThat(send(newKey(), token("web-2", "b", 0)).identity()).isEqualTo("node/12");
        assertThat(send(newKey(), token("web-3", "c", 0)).error()).isEqualTo("no_free_node_id");
        assertThat(send(newKey(), token("web-4294967296", "d", 0)).error()).isEqualTo("no_free_node_id");
    }

    @ParameterizedTest
    @CsvSource({", PT1H", "PT10M, PT10M", "PT24H, PT24H", "PT72H, PT72H"})
    void aPodsCredentials_lastOneHour_unlessALifetimeIsSet(Duration explicit, Duration expected) throws Exception {
        if (explicit != null) {
            admin.configure(namespace, NamespaceSettings.NONE.with(NamespaceKey.CREDENTIAL_LIFETIME, explicit));
        }

        assertThat(Long.parseLong(send(newKey(), token("web-0", "a", 0)).field("renew_after")))
                .isCloseTo(expected.toSeconds() / 2, withinPercentage(10));
    }

    @Test
    void anotherWorkloadsToken_getsAPreciseReason_andStaysOutOfTheTenantsLog() throws Exception {
        EnrollmentClient key = newKey();
        assertRefused(key, tokenWith("iss", "https://other.example.org"), "the issuer 'https://other.example.org'");
        for (String audience : List.of("rollcall.dev/other", "staging.example.org/" + namespace, namespace)) {
            assertRefused(key, tokenWith("aud", "rollcall/" + audience), "audience rollcall/rollcall.dev/" + namespace);
        }
        assertRefused(key, tokenWith("exp", now.getEpochSecond() + 3_601), "lifetime is too long");
        assertRefused(key, token("web-0", "a", 7_200), "expired at");
        assertRefused(key, tokenWith("kubernetes.io", Map.of("namespace", "shop")), "not bound to a pod");
        for (String account : List.of("system:serviceaccount:shop:backend", "system:serviceaccount:test:frontend")) {
            assertRefused(key, tokenWith("sub", account), "the service account '" + account + "'");
        }
        for (String pod : List.of("db-0", "web-extra-0", "my-web-0", "web-01", "web--1", "web")) {
            assertRefused(key, token(pod, "a", 0), "the pod '" + pod + "'");
        }

        assertThat(send(key, token("web-0", "a", 0)).identity()).isEqualTo("node/10");
        assertThat(tenantsRecords())
                .extracting(line -> line.path("pod").asString())
                .containsExactly("web-0");
    }

    @Test
    void i1_anUnreachableKeySet_changesOnlyTheRepliesToItsOwnPods() throws Exception {
        String forged =
                new ServiceAccountTokens("cluster").sign(ServiceAccountTokens.claims(namespace, "web-0", "a", now));
        List<EnrollmentClient> others =
                List.of(newKey(), new EnrollmentClient(admin.newNamespace()), new EnrollmentClient("none"));
        Reply refused = send(newKey(), forged);
        assertThat(refused.error()).isEqualTo(REFUSED);

        String untrusted = TenantFiles.newAuthority("unrelated").credential().certificatePem();
        namespace = admin.newNamespace(rule(keyServer.url(), untrusted));
        gateway.awaitLogged("the signing keys of the Kubernetes cluster cannot be fetched");

        assertThat(send(newKey(), token("web-0", "a", 0)).error()).isEqualTo("unavailable");
        for (EnrollmentClient other : others) {
            assertThat(send(other, forged).body()).isEqualTo(refused.body());
        }
        for (String unrelated : List.of("not a token", tokenWith("sub", "system:serviceaccount:shop:backend"))) {
            assertThat(send(newKey(), unrelated).body()).isEqualTo(refused.body());
        }
        configure(NamespaceSettings.NONE);
    }

    @Test
    void aPod_waitsForItsTokenFile_andForTheGatewayToFetchARotatedKey(@TempDir Path dir) throws Exception {
        ServiceAccountTokens rotated = new ServiceAccountTokens("rotated");
        String token = rotated.sign(ServiceAccountTokens.claims(namespace, "web-1", "a", now));
        assertRefused(newKey(), token, "has just rotated its signing key");
        JoinToken any = admin.token(namespace, 1);
        String forPods = new JoinToken(any.addresses(), namespace, any.pin(), Optional.empty()).format();
        Path file = Files.writeString(dir.resolve("token"), "");
        Path credentials = dir.resolve("credentials");
        CompletableFuture<GatewayClient> pod = CompletableFuture.supplyAsync(
                () -> GatewayClient.builder().enroll(forPods, credentials, file).build());
        await().until(() -> pod.isDone() || Files.exists(credentials.resolve("key.pem")));

        Files.writeString(file, token);
        keyServer.serve(rotated.keySet());
        try {
            gateway.clock().jump(Duration.ofSeconds(11)); // The gateway fetches keys at most every ten seconds.
            pod.get().close();
        } finally {
            keyServer.serve(CLUSTER.keySet());
        }
        assertThat(Files.readString(credentials.resolve("enrollment.json"))).contains("node/11");
    }

    @Test
    void aRenewal_writesNothing_andNeedsATokenAndTheRule() throws Exception {
        EnrollmentClient key = newKey();
        assertThat(send(key, token("web-0", "a", 60)).identity()).isEqualTo("node/10");

        assertThat(send(key, token("web-0", "a", 0)).identity()).isEqualTo("node/10");
        assertThat(tenantsRecords()).hasSize(1);
        assertThat(key.renew(gateway, "node/10").error()).isEqualTo(REFUSED);
        configure(NamespaceSettings.NONE);
        assertRefused(key, token("web-0", "a", 0), "has no Kubernetes rule");
    }

    @Test
    @Tag("long")
    void aPodRenews_whileEtcdIsUnreachable_butANewPodWaits(@TempDir Path dir) throws Exception {
        try (Relay etcd = new Relay(SharedEtcd.get().addresses().getFirst().port());
                EnrollingGateway cutOff = EnrollingGateway.start(GatewayBuilder.in(dir)
                        .options("--store=etcd", "--etcd-endpoints=" + etcd.target(), "--etcd-compact=off")
                        .options("--etcd-prefix=/" + UUID.randomUUID() + "/"))) {
            namespace = cutOff.newNamespace(rule(keyServer.url(), CA_PEM));
            EnrollmentClient key = newKey();
            await().until(() ->
                    key.send(cutOff.gateway(), PROOF, token("web-0", "a", 60)).status() == 200);

            etcd.redirect(1);
            cutOff.gateway().awaitReadiness(503);

            assertThat(key.send(cutOff.gateway(), PROOF, token("web-0", "a", 0)).identity())
                    .isEqualTo("node/10");
            assertThat(newKey().send(cutOff.gateway(), PROOF, token("web-1", "b", 0))
                            .error())
                    .isEqualTo("unavailable");
            assertThat(new EnrollmentClient("created-elsewhere")
                            .send(cutOff.gateway(), PROOF, token("web-1", "b", 0))
                            .error())
                    .isEqualTo("unavailable");
        }
    }

    @Test
    void aRecreatedPod_replacesTheKey_andTheFormerPodCannotTakeTheIdBack() throws Exception {
        EnrollmentClient former = newKey();
        EnrollmentClient current = newKey();
        assertThat(send(former, token("web-0", "a", 90)).identity()).isEqualTo("node/10");

        assertThat(send(current, token("web-0", "b", 60)).identity()).isEqualTo("node/10");
        assertThat(tenantsRecords().get(1).path("key").asString()).isEqualTo(current.fingerprint());
        assertThat(tenantsRecords().get(1).path("replaced_key").asString()).isEqualTo(former.fingerprint());
        assertRefused(former, token("web-0", "a", 70), "belongs to a deleted pod");
        assertRefused(newKey(), token("web-0", "a", 60), "belongs to a deleted pod");

        // The next pod keeps the key on a persistent volume, and later loses it.
        assertThat(send(current, token("web-0", "c", 30)).identity()).isEqualTo("node/10");
        assertRefused(newKey(), token("web-0", "b", 40), "belongs to a deleted pod");
        assertThat(send(newKey(), token("web-0", "c", 30)).identity()).isEqualTo("node/10");
    }

    @Test
    void i4_aClusterThatInventsPods_isLimitedBeforeTheirKeysAreStored() throws Exception {
        assertRefused(newKey(), token("web-0", "u".repeat(129), 0), "uid is too long");

        EnrollmentClient key;
        Reply reply;
        int age = 200;
        do {
            key = newKey();
            reply = send(key, token("web-0", "uid-" + age, age));
        } while (!reply.message().contains("node/10 has enrolled a new key too often") && --age > 0);

        assertThat(reply.error()).isEqualTo("too_many_requests");
        assertThat(new IdentityFacade(admin.admin()).all(namespace).getFirst().key())
                .isNotEqualTo(key.fingerprint());
    }

    @Test
    void e4_aRevokedId_staysBlockedForEveryPod_untilItIsForgotten() throws Exception {
        assertThat(send(newKey(), token("web-0", "earlier", 90)).identity()).isEqualTo("node/10");
        EnrolledIdentity withEarlierKey =
                new IdentityFacade(admin.admin()).all(namespace).getFirst();
        EnrollmentClient key = newKey();
        assertThat(send(key, token("web-0", "a", 60)).identity()).isEqualTo("node/10");

        new IdentityFacade(admin.admin()).revoke(ADMIN, withEarlierKey, "stolen");
        assertThat(send(key, token("web-0", "a", 30)).error()).isEqualTo("identity_revoked");
        assertThat(send(newKey(), token("web-0", "b", 0)).error()).isEqualTo("identity_revoked");
        admin.forget(namespace, IdentityName.node(10));
        assertThat(send(key, token("web-0", "a", 0)).message()).contains("was revoked, and stays blocked");
        assertThat(send(newKey(), token("web-0", "b", 0)).identity()).isEqualTo("node/10");
        assertThat(send(key, token("web-0", "b", 0)).error()).isEqualTo("identity_revoked");
    }

    @Test
    void podsAndJoinTokensFromBeforeTheRule_doNotTakeEachOthersIds() throws Exception {
        configure(NamespaceSettings.NONE);
        EnrollmentClient machine = newKey();
        assertThat(machine.enroll(gateway, admin.token(namespace, "node/10")).identity())
                .isEqualTo("node/10");
        var earlierToken = admin.token(namespace, "node/10");
        configure(rule(keyServer.url(), CA_PEM));
        awaitKeys();

        assertRefused(newKey(), token("web-0", "a", 0), "'rollcall node remove " + namespace + " node/10'");
        assertThat(machine.renew(gateway, "node/10").identity()).isEqualTo("node/10");
        admin.forget(namespace, IdentityName.node(10));
        assertThat(send(newKey(), token("web-0", "a", 0)).identity()).isEqualTo("node/10");
        assertThat(newKey().enroll(gateway, earlierToken).error()).isEqualTo("no_free_node_id");
        assertThat(newKey().enrollAs(gateway, admin.token(namespace, 1), "node/11")
                        .message())
                .contains("node/11 is reserved");
    }

    @Test
    void aRuleThatCannotWork_isRefusedWhenItIsConfigured() {
        Map<NamespaceSettings, String> problems = Map.of(
                rule("http://keys.example.org/", ""), "invalid JWKS URL",
                rule("https://user:secret@keys.example.org/", ""), "invalid JWKS URL",
                rule("https://keys example", ""), "invalid JWKS URL",
                rule(keyServer.url(), "text"), "contains no certificate",
                rule(keyServer.url(), CA_PEM + CA.credential().keyPem()), "contains a private key");
        problems.forEach((settings, message) -> {
            assertThatThrownBy(() -> configure(settings))
                    .isInstanceOf(ChangeRefusedException.class)
                    .hasMessageContaining(message);
            assertThatThrownBy(() -> admin.newNamespace(settings))
                    .isInstanceOf(ChangeRefusedException.class)
                    .hasMessageContaining(message);
        });
    }

    @Test
    void e4_afterTheRuleIsRemoved_aPodKeepsItsAccess_untilItIsRevoked() throws Exception {
        try (MemberChannel pod = send(newKey(), token("web-0", "a", 0)).connect(gateway)) {
            configure(NamespaceSettings.NONE);
            assertThat(NodeCalls.listed(pod)).isEmpty();

            admin.revoke(namespace, IdentityName.node(10));
            assertThatThrownBy(() -> NodeCalls.listed(pod)).isInstanceOf(StatusRuntimeException.class);
        }
    }
}
