package io.rollcall.server.cluster.trust;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.devcerts.DevCerts;
import io.rollcall.devcerts.DevNamespace;
import io.rollcall.devcerts.NodeRange;
import io.rollcall.etcd.KeyValue;
import io.rollcall.etcd.TxnRequest;
import io.rollcall.etcd.TxnResponse;
import io.rollcall.issuer.CertificateAuthority;
import io.rollcall.server.access.cert.TrustMaterial;
import io.rollcall.server.access.trust.TestTrustPolicies;
import io.rollcall.server.access.trust.TrustDigests.Kind;
import io.rollcall.server.access.trust.TrustPolicies;
import io.rollcall.server.base.alarm.Alarm;
import io.rollcall.server.base.alarm.Alarms;
import io.rollcall.server.base.config.ConfigReader;
import io.rollcall.server.base.config.GatewayConfig;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.cluster.membership.Membership;
import io.rollcall.server.store.etcd.EtcdException;
import io.rollcall.server.store.etcd.EtcdKeys;
import io.rollcall.server.store.etcd.ReliableEtcd;
import io.rollcall.server.store.etcd.Requests;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests two gateways that load real trust files, and exchange their digests through a fake etcd. */
class TrustComparisonTest {
    private static final NamespaceName ALPHA = new NamespaceName("alpha");
    private static final String CONFIG = """
            {dev: true, tls-certificate: a, tls-key: a, trust-domain: rollcall.dev, audience: gateways,
             max-token-lifetime: 1h, peer-ca: ca.pem, peer-crl: crl.pem, oidc-issuer: 'https://login.example',
             oidc-roles: 'ops=operator, all=viewer',
             namespaces: {
               alpha: {trust-bundle: ca.pem, crl: crl.pem, jwks: jwks.json, issuer: first,
                       require-token-binding: true, discovery-credentials: both},
               beta: {trust-bundle: beta/ca.pem, jwks: beta/jwks.json, issuer: second}}}
            """;

    @TempDir
    private static Path dir;

    private final ReliableEtcd etcd = new ReliableEtcd() {
        @Override
        public TxnResponse txn(TxnRequest request) throws EtcdException {
            if (isFull) {
                throw new EtcdException("database space exceeded", false, new IOException("in a test"));
            }
            return super.txn(request);
        }
    };
    private final EtcdKeys keys = new EtcdKeys("/rollcall/");
    private final ScheduledExecutorService unusedTimer = Executors.newSingleThreadScheduledExecutor();

    private boolean isFull;

    @BeforeAll
    static void writeFiles() throws IOException {
        DevCerts certs = DevCerts.in(dir);
        certs.issue(NodeRange.of("alpha", 1, 2), NodeRange.of("beta", 1, 1));
        DevNamespace alpha = certs.namespace("alpha");
        CertificateAuthority issuer = alpha.issuer();
        X509Certificate one = alpha.node(1).credential().certificate();
        X509Certificate two = alpha.node(2).credential().certificate();
        Files.writeString(dir.resolve("ca.pem"), read("alpha/ca.pem") + read("gateway/ca.pem"));
        Files.writeString(
                dir.resolve("same-ca.pem"),
                ("# a comment\n" + read("gateway/ca.pem") + read("alpha/ca.pem") + read("alpha/ca.pem"))
                        .replace("\n", "\r\n"));
        Files.writeString(dir.resolve("crl.pem"), issuer.numberedRevocationList(1, one, two));
        Files.writeString(dir.resolve("same-crl.pem"), issuer.numberedRevocationList(2, two, one));
        Files.writeString(dir.resolve("other-crl.pem"), issuer.numberedRevocationList(1, one));
        Files.writeString(dir.resolve("jwks.json"), read("alpha/jwks.json"));
        Files.writeString(dir.resolve("same-jwks.json"), read("alpha/jwks.json").replace(",", ",\n  "));
    }

    private static String read(String file) throws IOException {
        return Files.readString(dir.resolve(file));
    }

    private static GatewayConfig config(String text) throws IOException {
        return ConfigReader.read(Files.writeString(dir.resolve("test.yaml"), text), Map.of());
    }

    @AfterEach
    void stopTimer() {
        unusedTimer.shutdownNow();
    }

    private final class TestGateway {
        final Alarms alarms = new Alarms(Clock.systemUTC(), namespace -> {});
        final PublishedDigests published;
        final TrustComparison comparison;
        long lease = etcd.grant(60);
        TrustPolicies policies;

        TestGateway(String id, String text) throws IOException {
            published = new PublishedDigests(etcd, keys, id, () -> lease);
            comparison = new TrustComparison(
                    config(text),
                    published,
                    new Membership(keys, id, () -> 0),
                    new TrustMismatchAlarms(alarms, () -> etcd.now),
                    unusedTimer);
            load(text);
        }

        void load(String text) throws IOException {
            GatewayConfig config = config(text);
            policies = TestTrustPolicies.of(config.identity(), Clock.systemUTC());
            TrustMaterial peers = TrustMaterial.ofPeers(config, Instant.now());
            comparison.includePeers(() -> peers);
        }
    }

    private List<KeyValue> stored() {
        return etcd.etcd.range(Requests.all(keys.watched()).build()).getKvsList();
    }

    /** Advances the clock, and lets the gateways exchange their digests. */
    private void elapse(Duration time, TestGateway... gateways) {
        etcd.now += time.toNanos();
        for (int round = 0; round < 2; round++) {
            for (TestGateway gateway : gateways) {
                gateway.published.listener().reset(stored(), etcd.etcd.revision());
                gateway.comparison.check(gateway.policies);
            }
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            trust-bundle: ca.pem        | trust-bundle: alpha/ca.pem         | BUNDLE   | alpha
            , crl: crl.pem              | , crl: other-crl.pem               | CRL      | alpha
            , crl: crl.pem              | ''                                 | CRL      | alpha
            jwks: jwks.json             | jwks: beta/jwks.json               | KEYS     | alpha
            issuer: first               | issuer: other                      | RULES    | alpha
            binding: true               | binding: false                     | RULES    | alpha
            discovery-credentials: both | discovery-credentials: certificate | RULES    | alpha
            audience: gateways          | audience: other                    | RULES    | alpha beta
            rollcall.dev                | example.org                        | RULES    | alpha beta
            lifetime: 1h                | lifetime: 2h                       | RULES    | alpha beta
            peer-ca: ca.pem             | peer-ca: alpha/ca.pem              | PEER_CA  | gateway
            peer-crl: crl.pem           | peer-crl: other-crl.pem            | PEER_CRL | gateway
            all=viewer                  | all=operator                       | OIDC     | gateway
            login.example               | other.example                      | OIDC     | gateway
            """)
    void i2_aDifference_raisesAnAlarmForItsNamespace_afterTheGrace(String from, String to, Kind kind, String scopes)
            throws IOException {
        TestGateway a = new TestGateway("a", CONFIG);
        TestGateway b = new TestGateway("b", CONFIG.replace(from, to));
        elapse(Duration.ZERO, a, b);
        elapse(TrustMismatchAlarms.GRACE.minusSeconds(1), a, b);
        assertThat(a.alarms.all()).isEmpty();

        elapse(Duration.ofSeconds(1), a, b);
        assertThat(a.alarms.all())
                .extracting(alarm ->
                        alarm.subject().namespace().map(NamespaceName::value).orElse("gateway"))
                .containsExactlyInAnyOrder(scopes.split(" "));
        assertThat(a.alarms.all())
                .extracting(Alarm::problem)
                .containsOnly("the " + kind.description() + " differ between this gateway and gateway b");
        assertThat(b.alarms.all()).hasSameSizeAs(a.alarms.all());

        etcd.revoke(b.lease);
        elapse(Duration.ZERO, a);
        assertThat(a.alarms.all()).isEmpty();
    }

    @Test
    void orderFormattingAndAMissingNamespace_raiseNoAlarm() throws IOException {
        TestGateway a = new TestGateway("a", CONFIG);
        TestGateway b = new TestGateway(
                "b",
                CONFIG.replaceAll(": (ca.pem|crl.pem|jwks.json)", ": same-$1")
                        .replace("ops=operator, all=viewer", "all=viewer,ops=operator")
                        .replace("beta:", "gamma:"));
        elapse(Duration.ZERO, a, b);
        elapse(Duration.ofHours(1), a, b);
        assertThat(a.alarms.all()).isEmpty();
    }

    @Test
    void anAgreement_clearsTheAlarm_andRestartsTheGrace() throws IOException {
        String changed = CONFIG.replace("issuer: first", "issuer: other");
        TestGateway a = new TestGateway("a", CONFIG);
        TestGateway b = new TestGateway("b", changed);
        elapse(Duration.ZERO, a, b);
        elapse(TrustMismatchAlarms.GRACE, a, b);
        assertThat(a.alarms.all()).hasSize(1);
        b.load(CONFIG);
        elapse(Duration.ZERO, a, b);
        assertThat(a.alarms.all()).isEmpty();
        b.load(changed);
        elapse(Duration.ZERO, a, b);
        assertThat(a.alarms.all()).isEmpty();
    }

    @Test
    void aChangeAtAllGateways_whileEtcdIsFull_raisesNoAlarm() throws IOException {
        TestGateway a = new TestGateway("a", CONFIG);
        TestGateway b = new TestGateway("b", CONFIG);
        elapse(Duration.ZERO, a, b);
        isFull = true;
        for (TestGateway gateway : List.of(a, b)) {
            gateway.load(CONFIG.replace(", crl: crl.pem", ", crl: other-crl.pem"));
        }
        elapse(Duration.ZERO, a, b);
        elapse(Duration.ofHours(1), a, b);
        assertThat(a.alarms.all()).isEmpty();
    }

    @Test
    void anEtcdOutage_restartsTheGrace_butKeepsARaisedAlarm() throws IOException {
        TestGateway a = new TestGateway("a", CONFIG);
        TestGateway b = new TestGateway("b", CONFIG.replace("issuer: first", "issuer: other"));
        elapse(Duration.ZERO, a, b);
        long lease = a.lease;
        a.lease = 0;
        elapse(TrustMismatchAlarms.GRACE, a);
        a.lease = lease;
        elapse(Duration.ZERO, a);
        assertThat(a.alarms.all()).isEmpty();

        elapse(TrustMismatchAlarms.GRACE, a);
        a.lease = 0;
        elapse(Duration.ZERO, a);
        assertThat(a.alarms.all()).hasSize(1);
        a.lease = lease;
        elapse(Duration.ZERO, a);
        assertThat(a.alarms.all()).hasSize(1);
    }

    @Test
    void fetchedSigningKeys_mayDifferForOneMoreRefreshInterval() throws IOException {
        Alarms alarms = new Alarms(Clock.systemUTC(), namespace -> {});
        TrustMismatchAlarms mismatches = new TrustMismatchAlarms(alarms, () -> etcd.now);
        mismatches.configure(config(CONFIG.replace("jwks: jwks.json", "jwks: 'https://keys.example'")));
        var current = Map.of(new TrustMismatchAlarms.Mismatch(Optional.of(ALPHA), Kind.KEYS), List.of("b"));
        mismatches.update(current);
        etcd.now += TrustMismatchAlarms.GRACE.plusSeconds(59).toNanos();
        mismatches.update(current);
        assertThat(alarms.all()).isEmpty();
        etcd.now += Duration.ofSeconds(1).toNanos();
        mismatches.update(current);
        assertThat(alarms.all()).hasSize(1);
    }

    @Test
    void withAThousandNamespaces_onlyAChangeOrANewLeaseIsWritten_inSmallKeys() throws IOException {
        AtomicLong lease = new AtomicLong(etcd.grant(60));
        PublishedDigests published = new PublishedDigests(etcd, keys, "a", lease::get);
        String digest = "0123456789abcdef";
        Map<String, Map<String, String>> digests = new HashMap<>();
        for (int i = 0; i < 1_000; i++) {
            digests.put("tenant-" + i, Map.of("BUNDLE", digest, "CRL", digest, "KEYS", digest, "RULES", digest));
        }
        published.publish(digests);
        assertThat(stored()).allMatch(value -> value.getValue().size() < 16 << 10);
        long revision = etcd.etcd.revision();

        published.publish(digests);
        assertThat(etcd.etcd.revision()).isEqualTo(revision);
        digests.remove("tenant-7");
        published.publish(digests);
        assertThat(etcd.etcd.revision()).isEqualTo(revision + 1);

        int count = stored().size();
        etcd.revoke(lease.getAndSet(etcd.grant(60)));
        published.publish(digests);
        assertThat(stored()).hasSize(count);
        published.publish(Map.of());
        assertThat(stored()).noneMatch(value -> value.getValue().toStringUtf8().contains("tenant"));
    }
}
