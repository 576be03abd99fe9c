package io.rollcall.server.discovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.adminui.DiscoveryBackend.Reply;
import io.rollcall.adminui.DiscoveryBackend.Request;
import io.rollcall.devcerts.DevCerts;
import io.rollcall.devcerts.DevNamespace;
import io.rollcall.devcerts.Member;
import io.rollcall.devcerts.NodeRange;
import io.rollcall.server.access.MethodPermissions;
import io.rollcall.server.admission.AdmissionInterceptor;
import io.rollcall.server.admission.MethodTraffic;
import io.rollcall.server.admission.OpenCalls;
import io.rollcall.server.config.ConfigReader;
import io.rollcall.server.config.GatewayConfig;
import io.rollcall.server.config.Setting;
import io.rollcall.server.failure.RefusalThrottle;
import io.rollcall.server.identity.Authenticator;
import io.rollcall.server.identity.ClientTrust;
import io.rollcall.server.identity.Connection;
import io.rollcall.server.identity.Connections;
import io.rollcall.server.identity.TestTrustPolicies;
import io.rollcall.server.identity.TokenCache;
import io.rollcall.server.identity.TrustPolicies;
import io.rollcall.server.namespace.NamespaceName;
import io.rollcall.server.quota.NamespaceQuotas;
import io.rollcall.server.registry.Registrations;
import io.rollcall.server.registry.Registry;
import io.rollcall.server.testing.ForgetfulStore;
import io.rollcall.server.testing.HeardAtTheGate;
import io.rollcall.server.testing.TestTicker;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.Executors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Who gets which list, and who gets none: without a socket. */
class DiscoveryServiceTest {
    private static final NamespaceName ALPHA = new NamespaceName("alpha");
    private static final NamespaceName BETA = new NamespaceName("beta");

    @TempDir
    private static Path directory;

    private static DevCerts certs;
    private static DevNamespace alpha;
    /** Asks for no tokens here. */
    private static DevNamespace beta;

    private static Path yaml;

    private final TestTicker ticker = new TestTicker();
    private final HeardAtTheGate heard = new HeardAtTheGate();
    private final List<String> refused = new ArrayList<>();
    private NamespaceQuotas quotas;
    private AdmissionInterceptor admission;
    private Authenticator authenticator;
    private Registry registry;
    private DiscoveryService service;
    private GatewayConfig config;
    /** What the builders have not done yet; null: they do it at once. */
    private @Nullable Queue<Runnable> building;

    /** The namespace of which the gateway may not know all nodes. */
    private NamespaceName unknown = new NamespaceName("nobody");

    /** What somebody was answered. */
    private static class Answer implements Reply {
        private int status;
        private String text = "";
        private Duration retryAfter = Duration.ZERO;
        private Runnable sent = () -> {};
        private @Nullable Throwable defect;

        @Override
        public void targets(ByteBuffer json, Runnable whenSent) {
            status = 200;
            text = StandardCharsets.UTF_8.decode(json).toString();
            sent = whenSent;
        }

        @Override
        public void refuse(int because, String why, Duration delay) {
            status = because;
            text = why;
            retryAfter = delay;
        }

        @Override
        public void failed(Throwable thrown) {
            defect = thrown;
        }
    }

    @BeforeAll
    static void mint() throws IOException {
        certs = DevCerts.in(directory);
        certs.issue(NodeRange.of("alpha", 1, 2), NodeRange.of("beta", 1, 1));
        alpha = certs.namespace("alpha");
        beta = certs.namespace("beta");
        yaml = Files.writeString(
                certs.configuration().resolveSibling("own.yaml"),
                Files.readString(certs.configuration())
                        .replace("  beta:\n", "  beta:\n    mesh-credentials: certificate\n"));
    }

    @BeforeEach
    void open() throws Exception {
        config = ConfigReader.read(yaml, Map.of());
        TrustPolicies policies = TestTrustPolicies.of(config.identity(), Clock.systemUTC());
        ClientTrust trust = new ClientTrust(policies, Clock.systemUTC());
        TokenCache tokens = new TokenCache();
        quotas = new NamespaceQuotas(config.quotas());
        Connections connections = new Connections(policies, quotas, trust, tokens, heard, Clock.systemUTC());
        authenticator = new Authenticator(trust, connections, tokens, heard);
        admission = new AdmissionInterceptor(new MethodTraffic(), quotas, ticker::nanos, new Random(1), 1_024);
        registry = Registry.open(new ForgetfulStore(), policies.served(), List.of(), Clock.systemUTC(), ticker::nanos);
        service = new DiscoveryService(
                authenticator,
                new MethodPermissions(),
                admission,
                registry,
                this::build,
                namespace -> !namespace.equals(unknown),
                new RefusalThrottle(
                        connection -> "", ticker::nanos, Executors.newSingleThreadScheduledExecutor(task -> {
                            throw new AssertionError("nobody is refused that often");
                        })),
                (caller, method, why) -> refused.add(caller.id() + " " + why.refusal()));
        Registrations.register(registry.of(ALPHA), 1, 11, Map.of("port.metrics", "9101"));
        Registrations.register(registry.of(ALPHA), 2, 22);
    }

    @AfterEach
    void close() {
        registry.close();
    }

    private void build(Runnable task) {
        if (building == null) {
            task.run();
        } else {
            building.add(task);
        }
    }

    private Connection connect(Member member) {
        X509Certificate[] chain = {member.credential().certificate()};
        return authenticator.opened(() -> chain, "127.0.0.1:5000", () -> {});
    }

    private Answer ask(@Nullable Connection client, String... authorization) {
        Answer answer = new Answer();
        ask(client, answer, authorization);
        return answer;
    }

    private void ask(@Nullable Connection client, Answer answer, String... authorization) {
        service.targets(
                new Request(new InetSocketAddress("127.0.0.1", 5000), List.of(authorization), Map.of()),
                client,
                answer);
    }

    private Answer ask(Member member) {
        return ask(connect(member), "Bearer " + member.token());
    }

    @Test
    void nodesAndOperators_getTheirOwnNamespace_andItsLeader() {
        Registrations.report(registry.of(ALPHA), 2, 22, 1);
        for (Member member : List.of(alpha.node(1), alpha.operator())) {
            Answer answer = ask(member);
            assertThat(answer.status).isEqualTo(200);
            assertThat(answer.text)
                    .contains("10.0.0.1:5000", "10.0.0.2:5000")
                    .containsOnlyOnce("\"__meta_rollcall_leader\":\"true\"")
                    .containsSubsequence("\"__meta_rollcall_node_id\":\"2\"", "\"__meta_rollcall_leader\":\"true\"");
        }
        assertThat(ask(beta.node(1)).text).isEqualTo("[]");
        assertThat(refused).isEmpty();
    }

    @Test
    void withoutTheRightCredentials_thereIsNoList_andTheRecordSaysWho() {
        Connection client = connect(alpha.node(1));
        Answer answer = ask(client);
        assertThat(answer.status).isEqualTo(401);
        assertThat(answer.text).startsWith("TOKEN_MISSING: ");
        assertThat(ask(client, "Bearer " + beta.node(1).token()).status).isEqualTo(401);
        assertThat(ask(null, "Bearer " + alpha.node(1).token()).status).isEqualTo(401);
        String node = alpha.name().node(1);
        assertThat(refused).containsExactly(node + " TOKEN_MISSING", node + " TOKEN_FOREIGN", " CERTIFICATE_REQUIRED");
    }

    /** {@code mesh-credentials}. Planted bug: a token was always required. */
    @Test
    void whereItsNamespaceSaysSo_aCertificateIsEnough() {
        assertThat(ask(connect(beta.node(1))).status).isEqualTo(200);
        assertThat(ask(connect(alpha.node(1))).status).isEqualTo(401);
    }

    /**
     * Each may take 100 MB while it is built. Planted bug: they were built on the web server's threads, as many at once as
     * there are.
     */
    @Test
    void lists_areBuiltByTheBuilders_andSoAreQuotasChecked() {
        Queue<Runnable> waiting = new ArrayDeque<>();
        building = waiting;
        quotas.replace(Map.of(ALPHA, config.quotas().get(ALPHA).with(Setting.QUOTA_READS, 1)));
        List<Answer> answers =
                Stream.generate(() -> ask(alpha.operator())).limit(14).toList();
        assertThat(answers).allMatch(answer -> answer.status == 0);
        assertThat(waiting).hasSize(14);
        waiting.forEach(Runnable::run);
        assertThat(answers).extracting(answer -> answer.status).containsOnly(200, 429);
        assertThat(refused).hasSize(9).containsOnly(alpha.name().operator("admin") + " RATE_EXCEEDED");
    }

    /** Planted bug: thrown on a builder's thread, where nobody answers for it. */
    @Test
    void aDefect_isAnswered_andHoldsNothing() {
        IllegalStateException thrown = new IllegalStateException("the client is strange");
        Answer answer = new Answer() {
            @Override
            public void targets(ByteBuffer json, Runnable whenSent) {
                throw thrown;
            }
        };
        ask(connect(beta.node(1)), answer);
        assertThat(answer.defect).isSameAs(thrown);
        assertThat(admission.use(BETA)).isEqualTo(new OpenCalls.Use(0, 0, 0));
    }

    /** An empty list would take all targets from Prometheus. Planted bug: the registry was asked as it was. */
    @Test
    void aGatewayThatMayNotKnowAllNodesOfANamespace_refuses() {
        unknown = ALPHA;
        assertThat(ask(beta.node(1)).status).isEqualTo(200);
        Answer answer = ask(alpha.operator());
        assertThat(answer.status).isEqualTo(503);
        assertThat(answer.text).startsWith("NOT_READY: ");
        assertThat(answer.retryAfter).isPositive();
    }

    @Test
    void aRequest_isARead_ofItsNamespace() {
        quotas.replace(Map.of(ALPHA, config.quotas().get(ALPHA).with(Setting.QUOTA_READS, 1)));
        for (int i = 0; i < 5; i++) {
            assertThat(ask(alpha.operator()).status).isEqualTo(200);
        }
        Answer answer = ask(alpha.operator());
        assertThat(answer.status).isEqualTo(429);
        assertThat(answer.text).startsWith("RATE_EXCEEDED: ");
        assertThat(answer.retryAfter).isPositive();
        ticker.advance(Duration.ofSeconds(1));
        assertThat(ask(alpha.operator()).status).isEqualTo(200);
    }

    /** Planted bug: never released, so that a namespace had its last list after 64 MiB. */
    @Test
    void aList_countsAsUnread_untilItIsSent() {
        Answer answer = ask(alpha.operator());
        OpenCalls.Use use = admission.use(ALPHA);
        assertThat(use.calls()).isEqualTo(1);
        assertThat(use.unreadBytes()).isEqualTo(answer.text.length());
        answer.sent.run();
        answer.sent.run();
        assertThat(admission.use(ALPHA)).isEqualTo(new OpenCalls.Use(0, 0, 0));
        unknown = ALPHA;
        ask(alpha.operator());
        assertThat(admission.use(ALPHA).calls()).isZero();
    }
}
