package io.rollcall.server.store.audit;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Attributes;
import io.grpc.Grpc;
import io.rollcall.server.access.auth.LastRefusals;
import io.rollcall.server.access.cert.HandshakeFailure;
import io.rollcall.server.access.cert.HandshakeFailure.Reason;
import io.rollcall.server.access.cert.PresentedCertificate;
import io.rollcall.server.base.error.Refusal;
import io.rollcall.server.base.error.RefusedException;
import io.rollcall.server.base.identity.CallIdentity;
import io.rollcall.server.base.identity.Caller;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.base.identity.NodeId;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests the audit records and summaries for accepted and refused access. */
class AccessAuditTest extends AuditTrailFixture {
    private AccessAudit audit;

    @BeforeEach
    void setUp() {
        audit = new AccessAudit(trail, limiter, new LastRefusals(clock), clock);
    }

    @Test
    void anUnauthenticatedClient_isIdentifiedOnlyByItsAddress() throws Exception {
        Attributes connection = Attributes.newBuilder()
                .set(Grpc.TRANSPORT_ATTR_REMOTE_ADDR, new InetSocketAddress("::1", 4711))
                .build();
        audit.onRefused(connection, "a/b", Refusal.CERTIFICATE_REQUIRED.because("expected a certificate"));
        trail.flush();
        assertThat(log.all()).element(0).satisfies(line -> {
            assertThat(line.get("event").asString()).isEqualTo("refusal");
            assertThat(line.get("from").asString()).isEqualTo("[::1]:4711");
            assertThat(line.get("method").asString()).isEqualTo("a/b");
            assertThat(line.get("outcome").asString()).isEqualTo("refused");
            assertThat(line.get("reason").asString()).isEqualTo("CERTIFICATE_REQUIRED");
            assertThat(line.get("message").asString()).isEqualTo("expected a certificate");
            assertThat(line.has("namespace")).isFalse();
        });
    }

    @Test
    void aFloodOfRefusals_isSummarized_andFullyCounted() throws Exception {
        for (int i = 0; i < 5_000; i++) {
            audit.onRefused(Attributes.EMPTY, "a/b", Refusal.METHOD_UNKNOWN.because("no such method"));
        }
        ticker.advance(Duration.ofSeconds(1));
        trail.flush();
        trail.flush();
        assertThat(log.events()).hasSize(11).endsWith("refusal", "summary");
        assertThat(log.all().get(10).get("count").asInt()).isEqualTo(4_990);
        assertThat(audit.count(Refusal.METHOD_UNKNOWN)).isEqualTo(5_000);
        assertThat(audit.count(Refusal.NOT_PERMITTED)).isZero();
    }

    @Test
    void r2_theRefusalsOfAGatewayThatIsBehind_shareOneSmallBudget() throws Exception {
        for (int second = 0; second < 60; second++) {
            String caller = "spiffe://example.org/ns/tenant-" + second + "/node/1";
            audit.refused(CallIdentity.forwarded(caller, "", "", ""), "a/b", RefusedException.gatewayBehind());
            ticker.advance(Duration.ofSeconds(1));
            trail.flush();
        }

        assertThat(log.events()).hasSize(10);
        assertThat(audit.count(Refusal.GATEWAY_BEHIND)).isEqualTo(60);
    }

    @Test
    void r2_theRefusalsOfAPeerThatHasLostEtcd_haveASmallBudget() throws Exception {
        for (int second = 0; second < 60; second++) {
            audit.onRefused(Attributes.EMPTY, "a/b", Refusal.NOT_PERMITTED.because("not a running member"));
            ticker.advance(Duration.ofSeconds(1));
            trail.flush();
        }

        assertThat(log.events()).hasSize(10);
    }

    private static HandshakeFailure failure(Reason reason, String serial, String claimed, String detail) {
        PresentedCertificate presented = new PresentedCertificate(
                claimed,
                claimed.isEmpty() ? null : new Caller.NodeCaller(new NamespaceName("alpha"), NodeId.of(1)),
                "CN=node-1",
                "CN=CA of alpha",
                serial,
                "");
        return new HandshakeFailure(reason, "127.0.0.1:4711", detail, presented);
    }

    @Test
    void aRefusedCertificate_isLoggedWithoutANamespace_whateverItClaims() throws Exception {
        String claimed = "spiffe://example.org/ns/alpha/node/1";
        audit.handshakeFailed(
                failure(Reason.CERTIFICATE_EXPIRED, "c0ffee", claimed, "expired on 2029-12-31T23:59:59Z"));
        audit.handshakeFailed(
                failure(Reason.CERTIFICATE_PROFILE, "c0ffee", "", "expected exactly one URI SAN, found 0"));
        trail.flush();
        assertThat(log.all()).element(0).satisfies(line -> {
            assertThat(line.get("claimed").asString()).isEqualTo(claimed);
            assertThat(line.get("serial").asString()).isEqualTo("c0ffee");
            assertThat(line.get("subject").asString()).isEqualTo("CN=node-1");
            assertThat(line.get("issuer").asString()).isEqualTo("CN=CA of alpha");
            assertThat(line.get("from").asString()).isEqualTo("127.0.0.1:4711");
            assertThat(line.get("reason").asString()).isEqualTo("CERTIFICATE_EXPIRED");
            assertThat(line.get("message").asString()).isEqualTo("expired on 2029-12-31T23:59:59Z");
            assertThat(line.has("namespace")).isFalse();
            assertThat(line.has("caller")).isFalse();
        });
        assertThat(log.all().get(1).has("claimed")).isFalse();
    }

    @Test
    void unrelatedCertificates_doNotCrowdOutATenantsRefusals() throws Exception {
        for (int i = 0; i < 1_000; i++) {
            audit.handshakeFailed(
                    failure(Reason.CERTIFICATE_PROFILE, "bad", "", "expected exactly one URI SAN, found 0"));
        }
        audit.handshakeFailed(
                failure(Reason.CERTIFICATE_REVOKED, "c0ffee", "spiffe://example.org/ns/alpha/node/1", "revoked"));
        trail.flush();
        assertThat(log.all().get(10).get("serial").asString()).isEqualTo("c0ffee");
    }

    @Test
    void i1_certificatesThatClaimANamespace_addNothingToItsChain_andForgedOnesDoNotUseItsRateLimit() throws Exception {
        String claimed = "spiffe://example.org/ns/alpha/node/1";
        for (Reason reason : List.of(Reason.CERTIFICATE_UNTRUSTED, Reason.CERTIFICATE_REVOKED)) {
            for (int i = 0; i < 100; i++) {
                audit.handshakeFailed(failure(reason, "c0ffee", claimed, "refused"));
            }
        }
        ticker.advance(Duration.ofSeconds(1));
        trail.flush();
        assertThat(log.with("chain", "alpha")).isEmpty();
        assertThat(log.with("event", "certificate-refused")).hasSize(20);
        assertThat(log.with("event", "summary")).hasSize(2);
    }

    /**
     * Handshake failures that do not involve a certificate are not logged. Such failures are not security decisions,
     * and port scanners cause them frequently.
     */
    @Test
    void aNonCertificateHandshakeFailure_isCountedButNotLogged() throws Exception {
        HandshakeFailure scanned =
                new HandshakeFailure(Reason.PLAINTEXT, "127.0.0.1:4711", "the client did not use TLS", null);
        audit.handshakeFailed(scanned);
        audit.handshakeFailed(scanned);
        audit.handshakeFailed(
                new HandshakeFailure(Reason.CERTIFICATE_MISSING, "127.0.0.1:4711", "expected a certificate", null));
        trail.flush();
        assertThat(log.events()).hasSize(1).endsWith("certificate-refused");
        assertThat(audit.count(Reason.PLAINTEXT)).isEqualTo(2);
        assertThat(audit.count(Reason.CERTIFICATE_MISSING)).isEqualTo(1);
        assertThat(audit.count(Reason.TIMEOUT)).isZero();
    }

    @Test
    void aConnectionBeyondThePortsLimit_isCountedAsARefusal() {
        audit.connectionLimitReached("node port", "192.0.2.7:4711");
        assertThat(audit.count(Refusal.TOO_MANY_CONNECTIONS)).isOne();
    }

    @Test
    void connectionsAndTokens_areLoggedIndividually_upToTheRateLimit() throws Exception {
        audit.connected(NODE_1.withoutToken());
        audit.tokenAccepted(NODE_1);
        trail.flush();
        assertThat(log.all().get(0).has("token")).isFalse();
        assertThat(log.all().get(1).get("token").asString()).isEqualTo("token-1");
        assertThat(log.all().get(1).get("namespace").asString()).isEqualTo("alpha");
        for (int i = 0; i < 20_000; i++) {
            audit.tokenAccepted(NODE_1);
        }
        ticker.advance(Duration.ofSeconds(1));
        trail.flush();
        trail.flush();
        trail.flush();
        assertThat(log.all())
                .filteredOn(line -> line.get("event").asString().equals("summary"))
                .singleElement()
                .satisfies(line -> assertThat(line.get("count").asInt()).isEqualTo(10_001));
    }
}
