package io.rollcall.systemtests.enrollment;

import static io.rollcall.systemtests.harness.EnrollingGateway.ADMIN;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.rollcall.issuer.PemText;
import io.rollcall.net.HostPort;
import io.rollcall.pem.Pem;
import io.rollcall.pem.PemException;
import io.rollcall.protocol.JoinToken;
import io.rollcall.protocol.KeyFingerprint;
import io.rollcall.server.admin.jointoken.JoinTokenFacade;
import io.rollcall.server.admin.namespace.NamespaceFacade;
import io.rollcall.server.admin.node.IdentityFacade;
import io.rollcall.server.base.config.NamespaceKey;
import io.rollcall.server.base.config.NamespaceSettings;
import io.rollcall.server.base.config.NodeIdRange;
import io.rollcall.server.base.identity.IdentityName;
import io.rollcall.server.tenant.change.ChangeRefusedException;
import io.rollcall.server.tenant.identity.EnrolledIdentity;
import io.rollcall.server.tenant.jointoken.JoinTokenOptions;
import io.rollcall.systemtests.harness.AuditLines;
import io.rollcall.systemtests.harness.ConsoleHttp;
import io.rollcall.systemtests.harness.EnrollingGateway;
import io.rollcall.systemtests.harness.EnrollmentClient;
import io.rollcall.systemtests.harness.EnrollmentClient.Reply;
import io.rollcall.systemtests.harness.GatewayBuilder;
import io.rollcall.systemtests.harness.GatewayExtension;
import io.rollcall.systemtests.harness.InProcessGateway;
import io.rollcall.systemtests.harness.LongLivedClient;
import io.rollcall.systemtests.harness.MemberChannel;
import io.rollcall.systemtests.harness.NodeCalls;
import io.rollcall.systemtests.harness.StatsCalls;
import io.rollcall.systemtests.harness.TenantFiles;
import io.rollcall.v1.GatewayServiceGrpc;
import io.rollcall.v1.RegisterNodeRequest;
import io.rollcall.v1.WatchNodesRequest;
import io.rollcall.v1.WatchNodesResponse;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import tools.jackson.databind.JsonNode;

/** Enrolls keys with join tokens over the real enrollment port. */
@Tag("etcd")
class JoinTokenIT {
    @RegisterExtension
    static final GatewayExtension EXTENSION = new GatewayExtension(GatewayBuilder::enrollment);

    private final InProcessGateway gateway = EXTENSION.gateway();
    private final EnrollingGateway admin = new EnrollingGateway(gateway);
    private String namespace;

    @BeforeEach
    void createNamespace() throws Exception {
        namespace = admin.newNamespace();
    }

    @AfterEach
    void restoreTheClock() {
        gateway.clock().stepWallClock(Duration.between(gateway.clock().instant(), Instant.now()));
    }

    private JoinToken token(String ids, int uses) throws Exception {
        return admin.token(
                namespace, new JoinTokenOptions(null, NodeIdRange.parse(ids), uses, Duration.ofHours(1), false, ""));
    }

    private static String id(JoinToken token) {
        return token.secret().orElseThrow().id();
    }

    private EnrollmentClient newKey() {
        return new EnrollmentClient(namespace);
    }

    @Test
    void e1_theCertificateIsForTheNodesKey_andTheGatewayChoosesTheIdentity() throws Exception {
        EnrollmentClient key = newKey();
        JoinToken token = admin.token(namespace, 1);

        Reply reply = key.enroll(gateway, JoinToken.parse(token.format()));

        assertThat(reply.identity()).isEqualTo("node/1");
        assertThat(KeyFingerprint.of(reply.certificate().getPublicKey())).isEqualTo(key.fingerprint());
        reply.certificate().verify(PemText.certificate(reply.field("bundle")).getPublicKey());
        assertThat(KeyFingerprint.of(
                        PemText.certificate(reply.field("gateway_ca")).getPublicKey()))
                .isEqualTo(token.pin());
        assertThat(reply.body().get("targets").get(0).asString()).isEqualTo(gateway.target());
        assertThat(token.addresses()).map(HostPort::toString).containsExactly(gateway.enrollAddress());
        assertThat(reply.body().get("renew_after").asLong()).isBetween(38_880L, 47_520L);
        try (MemberChannel node = reply.connect(gateway)) {
            RegisterNodeRequest request = RegisterNodeRequest.newBuilder()
                    .setNodeId(1)
                    .setIpAddress("10.0.0.1")
                    .setPort(7000)
                    .build();
            assertThat(GatewayServiceGrpc.newBlockingStub(node.channel())
                            .registerNode(request)
                            .getIsBootstrap())
                    .isTrue();
        }
    }

    @Test
    void e2_aTokenEnrollsAsManyKeysAsItAllows_andEachKeyMayRepeatItsRequest() throws Exception {
        JoinToken token = token("0-9", 2);
        EnrollmentClient first = newKey();
        EnrollmentClient second = newKey();
        EnrollmentClient late = newKey();

        assertThat(first.enroll(gateway, token).identity()).isEqualTo("node/0");
        assertThat(first.enroll(gateway, token).identity()).isEqualTo("node/0");
        assertThat(second.enroll(gateway, token).identity()).isEqualTo("node/1");
        Reply refused = late.enroll(gateway, token);

        assertThat(refused.error()).isEqualTo("join_token_used");
        assertThat(refused.message())
                .contains("already used 2 times, last by node/1", "--node-ids 0-9 --uses 2'", "--node-id ID");
        assertThat(first.enroll(gateway, token).identity()).isEqualTo("node/0");
        JsonNode record = new AuditLines(gateway.dataDir())
                .await("enrollment", line -> line.path("key").asString().equals(late.fingerprint()));
        assertThat(record.path("used_by_key").asString()).isEqualTo(second.fingerprint());
        assertThat(record.path("join_token_by").asString()).isEqualTo("admin");
        assertThat(record.path("namespace").asString()).isEqualTo(namespace);
    }

    @Test
    void aKeyWhoseReplyWasLost_mayUseAnotherToken_withoutUsingItUp() throws Exception {
        EnrollmentClient key = newKey();
        key.enroll(gateway, admin.token(namespace, 1)).identity();
        JoinToken next = admin.token(namespace, 1);

        assertThat(key.enroll(gateway, next).identity()).isEqualTo("node/1");
        assertThat(newKey().enroll(gateway, next).identity()).isEqualTo("node/2");
        assertThat(key.enroll(gateway, admin.token(namespace, "operator/ana")).error())
                .isEqualTo("key_in_use");
    }

    @Test
    void e1_aKeyKeepsItsId_onlyIfTheTokenPermitsIt_andTheIdIsNeitherHeldNorRevoked() throws Exception {
        EnrollmentClient holder = newKey();
        JoinToken tokenForRangeOfOne = token("1-1", 1);
        JoinToken used = token("1-9", 2);
        holder.enroll(gateway, used).identity();
        newKey().enroll(gateway, used).identity();
        admin.revoke(namespace, IdentityName.node(2));
        JoinToken token = token("1-9", 1);
        EnrollmentClient key = newKey();

        for (String other : List.of("node/0", "node/10", "operator/ana", "reader/ana")) {
            assertThat(key.enrollAs(gateway, token, other).error()).as(other).isEqualTo("key_in_use");
        }
        for (Object invalid : List.of(7, "node/-1", "", List.of("node/7"))) {
            assertThat(key.enrollAs(gateway, token, invalid).error()).isEqualTo("malformed_request");
        }
        assertThat(key.enrollAs(gateway, token, "node/1").error()).isEqualTo("identity_in_use");
        assertThat(key.enrollAs(gateway, tokenForRangeOfOne, "node/1").error()).isEqualTo("identity_in_use");
        assertThat(key.enrollAs(gateway, token, "node/2").error()).isEqualTo("identity_in_use");
        for (String id : List.of("node/1", "node/2", "node/7")) {
            assertThat(key.enrollAs(gateway, used, id).error()).as(id).isEqualTo("join_token_used");
        }

        assertThat(key.enrollAs(gateway, token, "node/7").identity()).isEqualTo("node/7");
        assertThat(key.enrollAs(gateway, token("1-9", 1), "node/8").identity()).isEqualTo("node/7");
        assertThat(holder.renew(gateway, "node/1").identity()).isEqualTo("node/1");
    }

    @Test
    void e1_aTokenForOneId_givesItToAnUnknownKey_andBlocksTheHolder_evenIfThatHasExpired() throws Exception {
        for (int days : List.of(0, 32)) {
            String id = "node/" + days;
            EnrollmentClient holder = newKey();
            holder.enroll(gateway, admin.token(namespace, id)).identity();
            gateway.clock().stepWallClock(Duration.ofDays(days));

            assertThat(newKey().enrollAs(gateway, admin.token(namespace, id), id)
                            .identity())
                    .isEqualTo(id);

            assertThat(holder.enrollAs(gateway, admin.token(namespace, id), id).error())
                    .isEqualTo("key_replaced");
        }
    }

    @Test
    void e1_aTokenForOneId_displacesNeitherAnEphemeralHolder_norARevokedOne() throws Exception {
        JoinTokenOptions ephemeral = new JoinTokenOptions(null, NodeIdRange.DEFAULT, 1, Duration.ofHours(1), true, "");
        newKey().enroll(gateway, admin.token(namespace, ephemeral)).identity();
        JoinToken token = admin.token(namespace, "node/1");

        assertThat(newKey().enrollAs(gateway, token, "node/1").error()).isEqualTo("no_free_node_id");
        admin.revoke(namespace, IdentityName.node(1));
        assertThat(newKey().enrollAs(gateway, token, "node/1").error()).isEqualTo("identity_in_use");
    }

    @Test
    void e2_aForgottenOrExpiredKey_needsAUseOfAToken_toEnrollAgain() throws Exception {
        EnrollmentClient key = newKey();
        JoinToken twice = token("5-9", 2);
        for (int use = 0; use < 2; use++) {
            assertThat(key.enrollAs(gateway, twice, "node/7").identity()).isEqualTo("node/7");
            admin.forget(namespace, IdentityName.node(7));
        }
        assertThat(key.enrollAs(gateway, twice, "node/7").error()).isEqualTo("join_token_used");
        key.enrollAs(gateway, token("5-9", 1), "node/7").identity();

        gateway.clock().stepWallClock(Duration.ofDays(32));
        assertThat(key.renew(gateway, "node/7").error()).isEqualTo("key_expired");
        JoinToken later = token("5-9", 1);
        assertThat(key.enrollAs(gateway, later, "node/7").identity()).isEqualTo("node/7");
        assertThat(key.renew(gateway, "node/7").identity()).isEqualTo("node/7");
        assertThat(newKey().enroll(gateway, later).error()).isEqualTo("join_token_used");
    }

    @Test
    void e4_aReplacedKey_staysBlocked_afterItsTokenIsDeletedAndItsSuccessorHasExpired() throws Exception {
        EnrollmentClient replaced = newKey();
        replaced.enroll(gateway, admin.token(namespace, "node/1")).identity();
        newKey().enroll(gateway, admin.token(namespace, "node/1")).identity();
        gateway.clock().stepWallClock(Duration.ofDays(32));
        gateway.maintainEnrollment();
        JoinToken token = token("1-9", 1);

        assertThat(replaced.enrollAs(gateway, token, "node/1").error()).isEqualTo("key_replaced");
        assertThat(newKey().enrollAs(gateway, token, "node/1").identity()).isEqualTo("node/1");
    }

    @Test
    void theConnectionOfAReplacedKey_isNotReportedAsRevoked() throws Exception {
        try (MemberChannel old =
                newKey().enroll(gateway, admin.token(namespace, 1)).connect(gateway)) {
            Iterator<WatchNodesResponse> watch = NodeCalls.stub(old).watchNodes(WatchNodesRequest.getDefaultInstance());
            watch.next();

            newKey().enroll(gateway, admin.token(namespace, "node/1")).identity();

            assertThatThrownBy(() -> watch.forEachRemaining(_ -> {}))
                    .hasMessageContaining("has enrolled another key")
                    .hasMessageNotContaining("revoked");
        }
    }

    @Test
    void eachUnusableToken_hasItsOwnError() throws Exception {
        JoinToken revoked = admin.token(namespace, 1);
        new JoinTokenFacade(admin.admin()).revoke(ADMIN, namespace, id(revoked), "a test");
        JoinToken exhausted = token("5-5", 2);
        newKey().enroll(gateway, exhausted).identity();
        JoinToken expired = admin.token(namespace, 1);

        assertThat(newKey().enroll(gateway, revoked).error()).isEqualTo("join_token_revoked");
        assertThat(newKey().enroll(gateway, exhausted).error()).isEqualTo("no_free_node_id");
        assertThatThrownBy(() -> token("5-5", 1)).hasMessageContaining("all node ids from 5 to 5 are taken");
        gateway.clock().stepWallClock(Duration.ofHours(1));
        assertThat(newKey().enroll(gateway, expired).error()).isEqualTo("join_token_expired");
    }

    @Test
    void i1_aClientWithoutAProof_cannotFindOutWhichNamespacesExist_orWriteToTheirAuditLogs() throws Exception {
        JoinToken genuine = admin.token(namespace, 1);
        JoinToken foreign = admin.token(admin.newNamespace(), 1);
        newKey().enroll(gateway, admin.token(namespace, "node/7")).identity();
        Map<String, String> wrongSecret = Map.of(
                "id", id(genuine), "secret", foreign.secret().orElseThrow().value());
        EnrollmentClient key = newKey();

        List<Reply> enrollments =
                new ArrayList<>(List.of(key.send(gateway, "join_token", wrongSecret), key.enroll(gateway, foreign)));
        enrollments.add(newKey().enrollAs(gateway, foreign, "node/7"));
        List<Reply> renewals = new ArrayList<>(List.of(key.renew(gateway, "node/7")));
        for (String other : List.of("alpha", "missing")) {
            enrollments.add(new EnrollmentClient(other).enroll(gateway, genuine));
            renewals.add(new EnrollmentClient(other).renew(gateway, "node/7"));
        }

        assertThat(enrollments)
                .map(Reply::body)
                .containsOnly(enrollments.getFirst().body());
        assertThat(enrollments.getFirst().error()).isEqualTo("join_token_unknown");
        assertThat(renewals).map(Reply::body).containsOnly(renewals.getFirst().body());
        assertThat(renewals.getFirst().error()).isEqualTo("not_enrolled");
        AuditLines audit = new AuditLines(gateway.dataDir());
        Predicate<JsonNode> byKey = line -> line.path("key").asString().equals(key.fingerprint());
        audit.await(
                "enrollment", byKey.and(line -> line.path("reason").asString().equals("NOT_ENROLLED")));
        assertThat(audit.of("enrollment", byKey))
                .hasSize(3)
                .noneMatch(line -> line.toString().contains(namespace));
    }

    @Test
    void i1_aKeyOfAnotherTenant_renewsNothingHere_andItsRevocationThereHasNoEffectHere() throws Exception {
        String other = admin.newNamespace();
        EnrollmentClient own = newKey();
        EnrollmentClient foreign = new EnrollmentClient(other);
        own.enroll(gateway, admin.token(namespace, "node/1")).identity();
        foreign.enroll(gateway, admin.token(other, "node/1")).identity();

        assertThat(foreign.in(namespace).renew(gateway, "node/1").error()).isEqualTo("not_enrolled");

        own.in(other).enroll(gateway, admin.token(other, "node/1")).identity();
        admin.revoke(other, IdentityName.node(1));
        assertThat(own.renew(gateway, "node/1").identity()).isEqualTo("node/1");
    }

    @Test
    void aRequest_mustBeRecent() throws Exception {
        EnrollmentClient key = newKey();
        key.enroll(gateway, admin.token(namespace, 1)).identity();
        Function<Integer, String> dated =
                minutes -> key.sign("identity", "node/1", Instant.now().plus(Duration.ofMinutes(minutes)));

        assertThat(key.post(gateway, dated.apply(-4))
                        .certificate()
                        .getNotBefore()
                        .toInstant())
                .isBefore(Instant.now().minus(Duration.ofMinutes(4)));
        assertThat(key.post(gateway, dated.apply(-6)).message()).contains("behind the gateway's");
        assertThat(key.post(gateway, dated.apply(6)).error()).isEqualTo("clock_skew");
    }

    @Test
    void aKey_renewsLongAfterItsCredentialsHaveExpired_butNotAfterAMonthWithoutARenewal() throws Exception {
        EnrollmentClient key = newKey();
        key.enroll(gateway, admin.token(namespace, 1)).identity();

        for (int month = 0; month < 2; month++) {
            gateway.clock().stepWallClock(Duration.ofDays(30));
            try (MemberChannel node = key.renew(gateway, "node/1").connect(gateway)) {
                assertThat(StatsCalls.refusal(node.channel())).isEmpty();
            }
        }
        gateway.clock().stepWallClock(Duration.ofDays(31));
        assertThat(key.renew(gateway, "node/1").error()).isEqualTo("key_expired");
    }

    @Test
    void e4_aRevokedNode_isDisconnectedAndRemoved_andCanNeitherRenewNorEnroll() throws Exception {
        JoinToken token = admin.token(namespace, 5);
        EnrollmentClient key = newKey();
        Reply credentials = key.enroll(gateway, token);
        try (MemberChannel node = credentials.connect(gateway);
                MemberChannel peer = newKey().enroll(gateway, token).connect(gateway)) {
            NodeCalls.register(node, 1, 11);
            Iterator<WatchNodesResponse> watch =
                    NodeCalls.stub(node).watchNodes(WatchNodesRequest.getDefaultInstance());
            assertThat(watch.next().hasSnapshot()).isTrue();

            assertThat(admin.revoke(namespace, IdentityName.node(1))).contains(id(token));

            assertThatThrownBy(() -> watch.forEachRemaining(_ -> {}))
                    .extracting(LongLivedClient::reason)
                    .isEqualTo("UNAUTHENTICATED CREDENTIAL_REVOKED");
            assertThat(NodeCalls.listed(peer)).isEmpty();
        }
        assertRefused(credentials);
        assertThat(key.renew(gateway, "node/1").error()).isEqualTo("identity_revoked");
        assertThat(key.enroll(gateway, token).error()).isEqualTo("identity_revoked");
        assertThat(newKey().enroll(gateway, token).error()).isEqualTo("join_token_revoked");
        assertThat(newKey().enroll(gateway, admin.token(namespace, 1)).identity())
                .isEqualTo("node/3");
    }

    @Test
    void e4_aForgottenNode_isRemoved() throws Exception {
        JoinToken token = admin.token(namespace, 2);
        try (MemberChannel node = newKey().enroll(gateway, token).connect(gateway);
                MemberChannel peer = newKey().enroll(gateway, token).connect(gateway)) {
            NodeCalls.register(node, 1, 11);
            assertThat(NodeCalls.listed(peer)).containsExactly(1);

            admin.forget(namespace, IdentityName.node(1));

            assertThat(NodeCalls.listed(peer)).isEmpty();
        }
    }

    @Test
    void aRevocationOrRemoval_sparesAMachineThatHasSinceReceivedTheId() throws Exception {
        new EnrollmentClient(namespace).enroll(gateway, admin.token(namespace, "node/4"));
        EnrolledIdentity seen = new IdentityFacade(admin.admin()).all(namespace).getFirst();
        EnrollmentClient successor = new EnrollmentClient(namespace);
        successor.enroll(gateway, admin.token(namespace, "node/4"));

        assertThatThrownBy(() -> new IdentityFacade(admin.admin()).revoke(ADMIN, seen, "stolen"))
                .hasMessageContaining("another request changed node/4");
        assertThatThrownBy(() -> new IdentityFacade(admin.admin()).forget(ADMIN, seen))
                .hasMessageContaining("another request changed node/4");

        assertThat(successor.renew(gateway, "node/4").identity()).isEqualTo("node/4");
    }

    @Test
    void e4_aRevokedId_isBlockedUntilItIsForgotten_andItsOldKeyStaysUnusable() throws Exception {
        JoinToken first = admin.token(namespace, "node/4");
        JoinToken spare = admin.token(namespace, "node/4");
        EnrollmentClient old = newKey();
        Reply credentials = old.enroll(gateway, first);
        assertThat(admin.revoke(namespace, IdentityName.node(4))).isEmpty();

        assertThat(newKey().enroll(gateway, spare).error()).isEqualTo("identity_revoked");
        assertThatThrownBy(() -> admin.token(namespace, "node/4")).hasMessageContaining("node/4 is revoked");
        admin.forget(namespace, IdentityName.node(4));

        assertRefused(credentials);
        assertThat(old.enroll(gateway, first).error()).isEqualTo("identity_revoked");
        assertThat(old.enroll(gateway, spare).error()).isEqualTo("identity_revoked");
        assertThat(old.enrollAs(gateway, token("5-5", 1), "node/5").error()).isEqualTo("identity_revoked");
        assertThat(newKey().enroll(gateway, spare).identity()).isEqualTo("node/4");
    }

    @Test
    void aNewTokenForAnEnrolledIdentity_replacesItsKey() throws Exception {
        JoinToken first = admin.token(namespace, "reader/prometheus");
        EnrollmentClient old = newKey();
        try (MemberChannel before = old.enroll(gateway, first).connect(gateway).connected();
                MemberChannel after = newKey().enroll(gateway, admin.token(namespace, "reader/prometheus"))
                        .connect(gateway)) {
            assertThat(StatsCalls.refusal(before.channel())).isNotEmpty();
            assertThat(StatsCalls.refusal(after.channel())).isEmpty();
        }
        assertThat(old.renew(gateway, "reader/prometheus").error()).isEqualTo("key_replaced");
        assertThat(old.enroll(gateway, first).error()).isEqualTo("key_replaced");
        new AuditLines(gateway.dataDir())
                .await(
                        "enrollment",
                        line -> line.path("replaced_key").asString().equals(old.fingerprint()));
    }

    @Test
    void aRotation_distributesTheNewCa_thenSignsWithIt_andThenRetiresTheOldOne() throws Exception {
        // This node is offline, so the first step happens on schedule.
        newKey().enroll(gateway, admin.token(namespace, "node/2")).identity();
        EnrollmentClient key = newKey();
        Reply original = key.enroll(gateway, admin.token(namespace, 1));
        new NamespaceFacade(admin.admin()).rotateCa(ADMIN, namespace, false);
        assertThatThrownBy(() -> new NamespaceFacade(admin.admin()).rotateCa(ADMIN, namespace, false))
                .hasMessageContaining("in progress");
        // Credentials that are issued now must not outlive the old CA.
        admin.configure(namespace, NamespaceSettings.NONE.with(NamespaceKey.CREDENTIAL_LIFETIME, Duration.ofDays(7)));

        gateway.clock().stepWallClock(Duration.ofHours(24).minusMinutes(1));
        Reply withOldCa = key.renew(gateway, "node/1");
        assertThat(cas(withOldCa)).hasSize(2);
        withOldCa.certificate().verify(cas(original).getFirst().getPublicKey());
        assertThat(withOldCa.certificate().getNotAfter().toInstant())
                .isBeforeOrEqualTo(Instant.now().plus(Duration.ofHours(48)));
        assertThat(new IdentityFacade(admin.admin()).all(namespace).getFirst().authority())
                .isEqualTo(1);

        gateway.clock().stepWallClock(Duration.ofMinutes(2));
        Reply withNewCa = key.renew(gateway, "node/1");
        withNewCa.certificate().verify(cas(withOldCa).get(1).getPublicKey());
        assertThat(new IdentityFacade(admin.admin()).all(namespace).getFirst().authority())
                .isEqualTo(2);
        for (Reply credentials : List.of(withOldCa, withNewCa)) {
            try (MemberChannel node = credentials.connect(gateway)) {
                assertThat(StatsCalls.refusal(node.channel())).isEmpty();
            }
        }

        gateway.clock().stepWallClock(Duration.ofHours(24));
        assertThat(cas(key.renew(gateway, "node/1")))
                .containsExactly(cas(withNewCa).get(1));
    }

    @Test
    void i4_anIdentityThatRenewsInALoop_isLimited_butOthersAreNot() throws Exception {
        JoinToken token = admin.token(namespace, 2);
        EnrollmentClient greedy = newKey();
        greedy.enroll(gateway, token).identity();

        Reply refused = await().pollInterval(Duration.ZERO)
                .until(() -> greedy.renew(gateway, "node/1"), reply -> reply.status() == 429);
        assertThat(refused.message()).contains("node/1 has requested credentials too often");

        assertThat(newKey().enroll(gateway, token).identity()).isEqualTo("node/2");
    }

    @Test
    void theMetric_countsRequestsByResult() throws Exception {
        JoinToken token = admin.token(namespace, 1);
        String before = ConsoleHttp.scrape(gateway);
        EnrollmentClient key = newKey();
        key.renew(gateway, key.enroll(gateway, token).identity());
        newKey().enroll(gateway, token);

        String after = ConsoleHttp.scrape(gateway);
        assertThat(List.of("issued", "join_token_used", "join_token_expired"))
                .map(result -> requests(after, result) - requests(before, result))
                .containsExactly(2.0, 1.0, 0.0);
    }

    private static double requests(String metrics, String result) {
        String series = "rollcall_enrollment_requests_total{result=\"" + result + "\"} ";
        return metrics.lines()
                .filter(line -> line.startsWith(series))
                .mapToDouble(line -> Double.parseDouble(line.substring(series.length())))
                .findAny()
                .orElseThrow();
    }

    @Test
    void i3_anUnusableTlsCa_raisesAnAlarm_andNodesReceiveThePreviousCertificates() throws Exception {
        Path file = gateway.certs().dir().resolve("gateway/ca.pem");
        String original = Files.readString(file);
        EnrollmentClient key = newKey();
        String identity = key.enroll(gateway, admin.token(namespace, 1)).identity();
        try {
            TenantFiles.write(file, "not a certificate");
            gateway.sendSighup();
            gateway.awaitLogged("the changed tls-ca file cannot be used");
            assertThat(key.renew(gateway, identity).field("gateway_ca")).isEqualTo(original);
        } finally {
            TenantFiles.write(file, original);
        }
        gateway.sendSighup();
        gateway.awaitLogged("alarm cleared (was: the changed tls-ca file");
    }

    @Test
    void thePort_servesOnlyItsTwoPaths() throws Exception {
        assertThat(EnrollmentClient.request(gateway, "/v1/ca", HttpRequest.Builder::GET)
                        .body())
                .isEqualTo(Files.readString(gateway.certs().dir().resolve("gateway/ca.pem")));
        for (String path : List.of("/", "/v1/enroll", "/metrics", "/api/v1/namespaces")) {
            HttpResponse<String> response = EnrollmentClient.request(gateway, path, HttpRequest.Builder::GET);
            assertThat(response.statusCode()).as(path).isIn(404, 405);
            assertThat(response.body()).contains("this is the enrollment port");
            assertThat(response.version())
                    .as("although the client offers HTTP/2")
                    .isEqualTo(HttpClient.Version.HTTP_1_1);
        }
        assertThat(newKey().post(gateway, "{}").error()).isEqualTo("malformed_request");
        assertThat(newKey().post(gateway, "a".repeat(17_000)).status()).isEqualTo(413);
    }

    @Test
    void aNameThatIsInvalidOrInUse_isRefused() {
        Map<String, String> inUse = Map.of(
                namespace,
                "already exists",
                "alpha",
                GatewayBuilder.isEtcdRun() ? "already exists" : "configuration file");
        Map<String, String> invalid = Map.of("gateway", "reserved", "Alpha", "characters from a-z");

        inUse.forEach((name, message) -> assertCreationFails(name, ChangeRefusedException.class, message));
        invalid.forEach((name, message) -> assertCreationFails(name, IllegalArgumentException.class, message));
    }

    private void assertCreationFails(String name, Class<? extends Exception> type, String message) {
        // Without a setting that differs, creating an existing managed namespace again would succeed.
        assertThatThrownBy(() -> admin.createNamespace(name, NamespaceSettings.NONE.with(NamespaceKey.QUOTA_NODES, 1)))
                .as(name)
                .isInstanceOf(type)
                .hasMessageContaining(message);
    }

    private void assertRefused(Reply credentials) throws Exception {
        try (MemberChannel node = credentials.connect(gateway)) {
            assertThat(StatsCalls.refusal(node.channel())).startsWith("UNAVAILABLE");
        }
        assertThat(new AuditLines(gateway.dataDir()).awaitRefusalOf(credentials.certificate()))
                .isEqualTo("KEY_REVOKED");
    }

    private static List<X509Certificate> cas(Reply reply) throws PemException {
        return Pem.certificates(reply.field("bundle").getBytes(StandardCharsets.US_ASCII));
    }
}
