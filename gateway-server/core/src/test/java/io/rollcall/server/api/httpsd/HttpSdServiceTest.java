package io.rollcall.server.api.httpsd;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.devcerts.DevCerts;
import io.rollcall.devcerts.DevCredentials;
import io.rollcall.devcerts.DevNamespace;
import io.rollcall.devcerts.NodeRange;
import io.rollcall.https.TestTicker;
import io.rollcall.server.api.httpsd.HttpSdBackend.Reply;
import io.rollcall.server.api.httpsd.HttpSdBackend.Request;
import io.rollcall.server.auth.Authenticator;
import io.rollcall.server.auth.Connection;
import io.rollcall.server.auth.Connections;
import io.rollcall.server.auth.token.TokenCache;
import io.rollcall.server.auth.trust.ClientTrustManager;
import io.rollcall.server.auth.trust.TestTrustPolicies;
import io.rollcall.server.auth.trust.TrustPolicies;
import io.rollcall.server.config.ConfigReader;
import io.rollcall.server.config.GatewayConfig;
import io.rollcall.server.config.Setting;
import io.rollcall.server.error.RefusalThrottle;
import io.rollcall.server.limits.NamespaceQuotas;
import io.rollcall.server.limits.admission.AdmissionInterceptor;
import io.rollcall.server.limits.admission.MethodTraffic;
import io.rollcall.server.limits.admission.OpenCalls;
import io.rollcall.server.namespace.NamespaceName;
import io.rollcall.server.registry.Freshness;
import io.rollcall.server.registry.Registrations;
import io.rollcall.server.registry.Registry;
import io.rollcall.server.testing.DiscardingAuditSink;
import io.rollcall.server.testing.FakeRegistryStore;
import io.rollcall.server.testing.RecordingIdentityListener;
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

/** Tests authentication, quotas and error handling of http_sd requests, without a network. */
class HttpSdServiceTest {
    private static final NamespaceName ALPHA = new NamespaceName("alpha");
    private static final NamespaceName BETA = new NamespaceName("beta");

    @TempDir
    private static Path directory;

    private static DevCerts certs;
    private static DevNamespace alpha;
    /** A namespace in which http_sd requests need only a client certificate, without a bearer token. */
    private static DevNamespace beta;

    private static Path yaml;

    private final TestTicker ticker = new TestTicker();
    private final RecordingIdentityListener identityListener = new RecordingIdentityListener();
    private final List<String> refused = new ArrayList<>();
    private NamespaceQuotas quotas;
    private AdmissionInterceptor admission;
    private Authenticator authenticator;
    private Registry registry;
    private HttpSdService service;
    private GatewayConfig config;
    /**
     * The queued tasks of the thread pool that builds target lists. If this field is null, tasks run immediately
     * instead of being queued.
     */
    private @Nullable Queue<Runnable> pendingBuilds;

    /** The namespace whose node list is reported as incomplete. */
    private NamespaceName incompleteNamespace = new NamespaceName("nobody");

    /** Records the response to a request. */
    private static class RecordingReply implements Reply {
        private int status;
        private String text = "";
        private Duration retryAfter = Duration.ZERO;
        private Runnable sent = () -> {};
        private @Nullable Throwable failure;

        @Override
        public void targets(ByteBuffer json, Duration age, Runnable whenSent) {
            status = 200;
            text = StandardCharsets.UTF_8.decode(json).toString();
            sent = whenSent;
        }

        @Override
        public void refuse(int httpStatus, String message, Duration delay) {
            status = httpStatus;
            text = message;
            retryAfter = delay;
        }

        @Override
        public void failed(Throwable thrown) {
            failure = thrown;
        }
    }

    @BeforeAll
    static void issueCertificates() throws IOException {
        certs = DevCerts.in(directory);
        certs.issue(NodeRange.of("alpha", 1, 2), NodeRange.of("beta", 1, 1));
        alpha = certs.namespace("alpha");
        beta = certs.namespace("beta");
        yaml = Files.writeString(
                certs.configuration().resolveSibling("own.yaml"),
                Files.readString(certs.configuration())
                        .replace("  beta:\n", "  beta:\n    discovery-credentials: certificate\n"));
    }

    @BeforeEach
    void setUp() throws Exception {
        config = ConfigReader.read(yaml, Map.of());
        TrustPolicies policies = TestTrustPolicies.of(config.identity(), Clock.systemUTC());
        ClientTrustManager trust = new ClientTrustManager(policies, Clock.systemUTC());
        TokenCache tokens = new TokenCache();
        quotas = new NamespaceQuotas(config.namespaceSettings());
        Connections connections = new Connections(
                policies,
                quotas::maxConnections,
                trust,
                tokens,
                identityListener,
                Freshness.ALWAYS_CURRENT,
                Clock.systemUTC());
        authenticator = new Authenticator(trust, connections, tokens, identityListener);
        admission = new AdmissionInterceptor(new MethodTraffic(), quotas, ticker, new Random(1), 1_024);
        registry = Registry.open(
                new FakeRegistryStore(),
                new DiscardingAuditSink(),
                policies.served(),
                List.of(),
                Clock.systemUTC(),
                ticker);
        service = new HttpSdService(
                authenticator,
                admission,
                registry,
                this::build,
                namespace -> !namespace.equals(incompleteNamespace),
                new RefusalThrottle(connection -> "", ticker, Executors.newSingleThreadScheduledExecutor(task -> {
                    throw new AssertionError("no test should cause enough refusals to be throttled");
                })),
                (caller, method, refusal) -> refused.add(caller.id() + " " + refusal.refusal()));
        Registrations.register(registry.of(ALPHA), 1, 11, Map.of("port.metrics", "9101"));
        Registrations.register(registry.of(ALPHA), 2, 22);
    }

    @AfterEach
    void tearDown() {
        registry.close();
    }

    private void build(Runnable task) {
        if (pendingBuilds == null) {
            task.run();
        } else {
            pendingBuilds.add(task);
        }
    }

    private Connection connect(DevCredentials credentials) {
        X509Certificate[] chain = {credentials.credential().certificate()};
        return authenticator.opened(() -> chain, "127.0.0.1:5000", () -> {});
    }

    private RecordingReply requestTargets(@Nullable Connection client, String... authorization) {
        RecordingReply response = new RecordingReply();
        requestTargets(client, response, authorization);
        return response;
    }

    private void requestTargets(@Nullable Connection client, RecordingReply response, String... authorization) {
        service.targets(
                new Request(new InetSocketAddress("127.0.0.1", 5000), List.of(authorization), Map.of()),
                client,
                response);
    }

    private RecordingReply requestTargets(DevCredentials credentials) {
        return requestTargets(connect(credentials), "Bearer " + credentials.token());
    }

    @Test
    void nodesAndOperators_getTheTargetsOfTheirOwnNamespace() {
        Registrations.report(registry.of(ALPHA), 2, 22, 1);
        for (DevCredentials credentials : List.of(alpha.node(1), alpha.operator())) {
            RecordingReply response = requestTargets(credentials);
            assertThat(response.status).isEqualTo(200);
            assertThat(response.text)
                    .contains("10.0.0.1:5000", "10.0.0.2:5000")
                    .containsOnlyOnce("\"__meta_rollcall_leader\":\"true\"")
                    .containsSubsequence("\"__meta_rollcall_node_id\":\"2\"", "\"__meta_rollcall_leader\":\"true\"");
        }
        assertThat(requestTargets(beta.node(1)).text).isEqualTo("[]");
        assertThat(refused).isEmpty();
    }

    @Test
    void invalidCredentials_areRefused_andTheCallerIsReported() {
        Connection client = connect(alpha.node(1));
        RecordingReply response = requestTargets(client);
        assertThat(response.status).isEqualTo(401);
        assertThat(response.text).startsWith("TOKEN_MISSING: ");
        assertThat(requestTargets(client, "Bearer " + beta.node(1).token()).status)
                .isEqualTo(401);
        assertThat(requestTargets(null, "Bearer " + alpha.node(1).token()).status)
                .isEqualTo(401);
        String node = alpha.name().node(1);
        assertThat(refused).containsExactly(node + " TOKEN_MISSING", node + " TOKEN_INVALID", " CERTIFICATE_REQUIRED");
    }

    /**
     * Verifies that the setting {@code discovery-credentials: certificate} makes the token optional, but only in the
     * namespace that has this setting.
     */
    @Test
    void aCertificateWithoutToken_isAccepted_ifTheNamespaceAllowsIt() {
        assertThat(requestTargets(connect(beta.node(1))).status).isEqualTo(200);
        assertThat(requestTargets(connect(alpha.node(1))).status).isEqualTo(401);
    }

    /**
     * Building a target list can take 100 MB of memory, so lists must be built on the small builder pool, which limits
     * how many are built concurrently.
     */
    @Test
    void listBuildingAndQuotaChecks_runOnTheBuilderPool() {
        Queue<Runnable> queuedBuilds = new ArrayDeque<>();
        pendingBuilds = queuedBuilds;
        quotas.replace(Map.of(ALPHA, config.namespaceSettings().get(ALPHA).with(Setting.QUOTA_READ_RATE, 1)));
        List<RecordingReply> responses = Stream.generate(() -> requestTargets(alpha.operator()))
                .limit(14)
                .toList();
        assertThat(responses).allMatch(response -> response.status == 0);
        assertThat(queuedBuilds).hasSize(14);
        queuedBuilds.forEach(Runnable::run);
        assertThat(responses).extracting(response -> response.status).containsOnly(200, 429);
        assertThat(refused).hasSize(9).containsOnly(alpha.name().operator("admin") + " RATE_EXCEEDED");
    }

    /**
     * Verifies that an exception on a builder thread is passed to the reply, so that the client is not left without a
     * response.
     */
    @Test
    void anInternalError_failsTheReply_andReleasesItsQuota() {
        IllegalStateException thrown = new IllegalStateException("simulated failure while sending");
        RecordingReply response = new RecordingReply() {
            @Override
            public void targets(ByteBuffer json, Duration age, Runnable whenSent) {
                throw thrown;
            }
        };
        requestTargets(connect(beta.node(1)), response);
        assertThat(response.failure).isSameAs(thrown);
        assertThat(admission.usage(BETA)).isEqualTo(new OpenCalls.Usage(0, 0, 0));
    }

    /**
     * Verifies that the gateway returns an error while the namespace's node list may be incomplete. Prometheus keeps
     * its targets after an error, but would drop all targets after receiving an empty list.
     */
    @Test
    void aNamespaceWithAnIncompleteNodeList_isRefused() {
        incompleteNamespace = ALPHA;
        assertThat(requestTargets(beta.node(1)).status).isEqualTo(200);
        RecordingReply response = requestTargets(alpha.operator());
        assertThat(response.status).isEqualTo(503);
        assertThat(response.text).startsWith("NOT_READY: ");
        assertThat(response.retryAfter).isPositive();
    }

    @Test
    void aRequest_countsAgainstTheReadRateQuota() {
        quotas.replace(Map.of(ALPHA, config.namespaceSettings().get(ALPHA).with(Setting.QUOTA_READ_RATE, 1)));
        for (int i = 0; i < 5; i++) {
            assertThat(requestTargets(alpha.operator()).status).isEqualTo(200);
        }
        RecordingReply response = requestTargets(alpha.operator());
        assertThat(response.status).isEqualTo(429);
        assertThat(response.text).startsWith("RATE_EXCEEDED: ");
        assertThat(response.retryAfter).isPositive();
        ticker.advance(Duration.ofSeconds(1));
        assertThat(requestTargets(alpha.operator()).status).isEqualTo(200);
    }

    /**
     * Verifies that a target list stops counting against the namespace's quota of buffered bytes once the list has been
     * sent. If the bytes were never released, the quota would eventually block all requests.
     */
    @Test
    void aList_countsAsBufferedBytes_untilItIsSent() {
        RecordingReply response = requestTargets(alpha.operator());
        OpenCalls.Usage usage = admission.usage(ALPHA);
        assertThat(usage.calls()).isEqualTo(1);
        assertThat(usage.bufferedBytes()).isEqualTo(response.text.length());
        response.sent.run();
        response.sent.run();
        assertThat(admission.usage(ALPHA)).isEqualTo(new OpenCalls.Usage(0, 0, 0));
        incompleteNamespace = ALPHA;
        requestTargets(alpha.operator());
        assertThat(admission.usage(ALPHA).calls()).isZero();
    }
}
