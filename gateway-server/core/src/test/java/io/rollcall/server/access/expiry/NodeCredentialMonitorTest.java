package io.rollcall.server.access.expiry;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.rollcall.devcerts.DevCerts;
import io.rollcall.devcerts.DevNamespace;
import io.rollcall.devcerts.NodeRange;
import io.rollcall.devcerts.TokenIssuer;
import io.rollcall.devcerts.testing.TestClock;
import io.rollcall.server.access.auth.Authentication;
import io.rollcall.server.access.auth.Authenticator;
import io.rollcall.server.access.auth.Connection;
import io.rollcall.server.access.auth.ConnectionSweeper;
import io.rollcall.server.access.auth.Connections;
import io.rollcall.server.access.auth.LastRefusal;
import io.rollcall.server.access.auth.LastRefusals;
import io.rollcall.server.access.token.TokenCache;
import io.rollcall.server.access.trust.ClientTrustManager;
import io.rollcall.server.access.trust.TestTrustPolicies;
import io.rollcall.server.access.trust.TrustPolicies;
import io.rollcall.server.base.alarm.Alarm;
import io.rollcall.server.base.alarm.Alarms;
import io.rollcall.server.base.config.ConfigReader;
import io.rollcall.server.base.config.GatewayConfig;
import io.rollcall.server.base.config.LeaseTiming;
import io.rollcall.server.base.config.TestQuotas;
import io.rollcall.server.base.error.RefusedException;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.base.identity.NodeId;
import io.rollcall.server.base.identity.RequiredCredentials;
import io.rollcall.server.registry.ChangeLeaseTimings;
import io.rollcall.server.registry.Freshness;
import io.rollcall.server.registry.LogEntry;
import io.rollcall.server.registry.SynchronousNamespace;
import io.rollcall.server.testing.RecordingIdentityListener;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** Uses real certificates and tokens. Heartbeats are due every 5 s, leases last 60 s, and tokens last 10 minutes. */
class NodeCredentialMonitorTest {
    private static final NamespaceName ALPHA = new NamespaceName("alpha");
    private static final NamespaceName BETA = new NamespaceName("beta");
    private static final Instant START = Instant.parse("2030-01-01T00:00:00Z");
    private static final int TOKEN_SECONDS = 600;

    @TempDir
    private static Path directory;

    private static DevCerts certs;
    private static GatewayConfig config;

    private final TestClock clock = new TestClock(START);
    private final Alarms alarms = new Alarms(clock, _ -> {});
    private final LastRefusals refusals = new LastRefusals(clock);
    private final List<Lockout> audited = new ArrayList<>();
    private final ListAppender<ILoggingEvent> log = new ListAppender<>();
    private final Map<NamespaceName, SynchronousNamespace> registry =
            Map.of(ALPHA, new SynchronousNamespace(), BETA, new SynchronousNamespace());
    private Connections connections;
    private ConnectionSweeper sweeper;
    private Authenticator authenticator;
    private NodeCredentialMonitor monitor;

    @BeforeAll
    static void issueCertificates() {
        certs = DevCerts.in(directory, new TestClock(START));
        certs.issue(NodeRange.of("alpha", 1, 3), NodeRange.of("beta", 1, 1));
        config = ConfigReader.read(certs.configuration(), Map.of());
    }

    @BeforeEach
    void setUp() {
        TrustPolicies policies = TestTrustPolicies.of(config, clock);
        ClientTrustManager trust = new ClientTrustManager(policies, clock);
        TokenCache tokens = new TokenCache();
        RecordingIdentityListener listener = new RecordingIdentityListener();
        connections = new Connections(
                policies,
                TestQuotas.withConnections(policies.served(), 100),
                trust,
                tokens,
                listener,
                Freshness.ALWAYS_CURRENT,
                clock);
        sweeper = new ConnectionSweeper(connections, Runnable::run, () -> 0);
        authenticator = new Authenticator(trust, connections, tokens, listener);
        registry.values().forEach(namespace -> namespace.timing = new LeaseTiming(5_000, 60_000));
        monitor = new NodeCredentialMonitor(
                connections, refusals, alarms, audited::add, clock, () -> clock.millis() * 1_000_000);
        registry.forEach((name, namespace) -> monitor.begin(name, namespace.state(), List.of()));
        registry.forEach((name, namespace) -> refusals.begin(name, namespace.state(), List.of()));
        log.start();
        logger().addAppender(log);
    }

    @AfterEach
    void detachLog() {
        logger().detachAppender(log);
    }

    private static ch.qos.logback.classic.Logger logger() {
        return (ch.qos.logback.classic.Logger) LoggerFactory.getLogger(CredentialWarnings.class);
    }

    /** A registered node with one connection. */
    private final class Client {
        private final NamespaceName namespace;
        private final int id;
        private final X509Certificate certificate;
        private final Connection connection;
        private String token;

        Client(NamespaceName namespace, int id) {
            this(
                    namespace,
                    id,
                    certs.namespace(namespace.value()).node(id).credential().certificate());
        }

        Client(NamespaceName namespace, int id, X509Certificate certificate) {
            this.namespace = namespace;
            this.id = id;
            this.certificate = certificate;
            connection = authenticator.opened(() -> new X509Certificate[] {certificate}, "10.0.0.1:5000", () -> {});
            renewToken();
            commit(state -> state.register(id, clock.millis()));
        }

        void renewToken() {
            TokenIssuer issuer = certs.namespace(namespace.value()).tokens();
            token = issuer.token(issuer.specFor(certificate)
                    .issuedAt(clock.instant())
                    .expiresAt(clock.instant().plusSeconds(TOKEN_SECONDS)));
            call();
        }

        Authentication call() {
            try {
                return authenticator.authenticate(authenticator.identify(connection), List.of("Bearer " + token));
            } catch (RefusedException e) {
                refusals.put(connection.caller(), LastRefusal.of(connection.identity(), e, clock.instant()));
                throw e;
            }
        }

        void openStream() {
            authenticator.registerStream(call(), RequiredCredentials.CERTIFICATE_AND_TOKEN, _ -> {});
        }

        void disconnect() {
            authenticator.closed(connection);
        }

        /** Each method that changes the status returns the likely cause afterward, or an empty string. */
        String suspect() {
            return commit(state -> state.suspect(id));
        }

        String fail() {
            return commit(state -> state.expire(id));
        }

        String commit(Consumer<SynchronousNamespace> command) {
            SynchronousNamespace state = registry.get(namespace);
            int before = state.history().size();
            command.accept(state);
            monitor.committed(
                    namespace,
                    state.state(),
                    state.history().stream()
                            .skip(before)
                            .map(change -> new LogEntry(change, 1))
                            .toList());
            return monitor.likelyCause(namespace, NodeId.of(id))
                    .map(LikelyCause::label)
                    .orElse("");
        }
    }

    /** Advances the clock to the given time after the start, and runs the periodic tasks. */
    private void at(int seconds) {
        clock.advance(Duration.between(clock.instant(), START.plusSeconds(seconds)));
        sweeper.sweep();
        monitor.report();
    }

    private List<String> problems(NamespaceName namespace) {
        return alarms.forNamespace(Optional.of(namespace)).stream()
                .map(Alarm::problem)
                .toList();
    }

    @Test
    void anExpiredToken_isTheCause_whetherOrNotTheNodeStillSendsIt() {
        Client streaming = new Client(ALPHA, 1);
        Client refused = new Client(ALPHA, 2);
        Client exited = new Client(ALPHA, 3);
        streaming.openStream();
        at(598);
        exited.call();
        exited.disconnect();
        at(610);
        assertThat(exited.suspect()).isEqualTo("token expired");
        at(628);
        refused.call();
        at(631);
        assertThatThrownBy(refused::call).isInstanceOf(RefusedException.class);
        at(645);
        assertThatThrownBy(refused::call).isInstanceOf(RefusedException.class);

        assertThat(List.of(streaming.suspect(), refused.suspect())).containsOnly("token expired");
        at(2_000);
        assertThat(streaming.fail()).isEqualTo("token expired");
        assertThat(audited)
                .last()
                .extracting(Lockout::describe)
                .isEqualTo("node 1 failed; likely cause: token expired");
        assertThat(problems(ALPHA)).containsExactly("the tokens of nodes 1, 2, 3 are overdue for renewal");

        assertThat(refused.commit(state -> state.recover(2))).isEmpty();
        assertThat(streaming.commit(state -> state.forget(1))).isEmpty();
    }

    @Test
    void aNewTimeoutOfASuspectedNode_isNotAuditedAsAnotherLockout() {
        Client node = new Client(ALPHA, 1);
        at(598);
        node.call();
        at(610);
        node.suspect();

        node.commit(state -> state.decide(new ChangeLeaseTimings(
                Map.of(state.state().live(NodeId.of(1)).orElseThrow().session(), new LeaseTiming(5_000, 90_000)))));
        assertThat(audited).hasSize(1);

        node.fail();
        assertThat(audited).hasSize(2);
    }

    @Test
    void aNodeThatRenewedItsToken_isNotBlamed_whenItsOldStreamCloses() {
        Client node = new Client(ALPHA, 1);
        node.openStream();
        at(500);
        node.renewToken();
        at(631);

        assertThat(node.suspect() + node.fail()).isEmpty();
        assertThat(audited).isEmpty();
    }

    @Test
    void aNodeThatStoppedBeforeItsTokenExpired_isNotBlamed() {
        Client crashed = new Client(ALPHA, 1);
        Client partitioned = new Client(ALPHA, 2);
        partitioned.openStream();
        at(570);
        assertThat(partitioned.suspect()).isEmpty();
        at(588);
        crashed.call();
        at(603);

        assertThat(crashed.suspect() + crashed.fail() + partitioned.fail()).isEmpty();
    }

    @Test
    void aNodeThatMovedToAnotherGateway_isNotBlamedForTheTokenThatItLeftBehind() {
        Client node = new Client(ALPHA, 1);
        at(600);
        node.call();
        at(900);

        assertThat(node.suspect()).isEmpty();
    }

    @Test
    void aRefusedToken_isTheCauseOnlyForItsSender_andOnlyUntilAnotherIsAccepted() {
        Client victim = new Client(ALPHA, 1);
        Client sender = new Client(ALPHA, 2);
        Client recovered = new Client(ALPHA, 3);
        for (Client client : List.of(sender, recovered)) {
            client.token = victim.token;
            assertThatThrownBy(client::call).isInstanceOf(RefusedException.class);
        }
        at(20);
        recovered.renewToken();

        assertThat(List.of(victim.suspect(), sender.suspect(), recovered.suspect()))
                .containsExactly("", "token invalid", "");
    }

    @Test
    void aCertificate_warnsInItsLastTenth_andIsTheCauseOnceItHasExpired() {
        DevNamespace alpha = certs.namespace("alpha");
        Client node = new Client(
                ALPHA,
                1,
                alpha.issuer()
                        .certificate(alpha.nodeSpec(1).validity(START, START.plusSeconds(300)))
                        .certificate());
        node.openStream();
        at(265);
        assertThat(alarms.all()).isEmpty();
        at(275);
        assertThat(problems(ALPHA)).containsExactly("the certificate of node 1 is overdue for renewal");
        at(301);

        assertThat(node.suspect()).isEqualTo("certificate expired");
    }

    @Test
    void aCertificate_doesNotWarnBetweenTwoUnaryHeartbeats_becauseItMayHaveBeenRenewed() {
        DevNamespace alpha = certs.namespace("alpha");
        Client node = new Client(
                ALPHA,
                1,
                alpha.issuer()
                        .certificate(alpha.nodeSpec(1).validity(START, START.plusSeconds(30)))
                        .certificate());
        at(20);
        node.call();
        at(29);
        assertThat(alarms.all()).isEmpty();
        node.call();
        at(40);
        assertThat(problems(ALPHA)).containsExactly("the certificate of node 1 is overdue for renewal");
    }

    @Test
    void aToken_warnsOnlyIfItIsPresentedInItsLastTenth() {
        new Client(ALPHA, 1).openStream();
        Client late = new Client(ALPHA, 2);
        at(535);
        late.call();
        at(545);
        assertThat(alarms.all()).isEmpty();
        late.call();
        at(550);
        assertThat(problems(ALPHA)).containsExactly("the token of node 2 is overdue for renewal");
        assertThat(monitor.expiries())
                .contains(
                        new NodeExpiry(
                                ALPHA,
                                CredentialType.TOKEN,
                                Optional.of(START.plusSeconds(600)),
                                List.of(NodeId.of(2))),
                        new NodeExpiry(BETA, CredentialType.TOKEN, Optional.empty(), List.of()));

        late.renewToken();
        at(555);
        assertThat(alarms.all()).isEmpty();
    }

    @Test
    void i4_reportsAreCombined_andLimitedPerNamespace() {
        List<Client> alpha = List.of(new Client(ALPHA, 1), new Client(ALPHA, 2), new Client(ALPHA, 3));
        Client beta = new Client(BETA, 1);
        at(600);
        alpha.get(0).call();
        at(605);
        alpha.forEach(Client::call);
        beta.call();
        alpha.get(0).suspect();
        at(610);
        alpha.get(1).suspect();
        beta.suspect();
        at(611);
        alpha.get(2).suspect();
        at(620);

        assertThat(log.list)
                .extracting(event -> event.getFormattedMessage().split(";", -1)[0])
                .containsExactly(
                        "alpha: node 1 was suspected",
                        "beta: node 1 was suspected",
                        "alpha: nodes 2, 3 were suspected");
        assertThat(problems(ALPHA)).containsExactly("the token of node 1 is overdue for renewal");
        assertThat(problems(BETA)).hasSize(1);
        at(670);
        assertThat(problems(ALPHA)).containsExactly("the tokens of nodes 1, 2, 3 are overdue for renewal");

        monitor.end(ALPHA);
        assertThat(problems(ALPHA)).isEmpty();
        assertThat(monitor.expiries()).extracting(NodeExpiry::namespace).containsOnly(BETA);
    }

    @Test
    void aLongListOfNodes_isAbbreviated() {
        assertThat(Lockout.name(
                        IntStream.rangeClosed(1, 2_000).mapToObj(NodeId::of).toList()))
                .isEqualTo("2000 nodes (1, 2, 3, 4, 5, 6, 7, 8, 9, 10, ...)");
    }
}
