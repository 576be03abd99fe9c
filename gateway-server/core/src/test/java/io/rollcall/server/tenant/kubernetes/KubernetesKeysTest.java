package io.rollcall.server.tenant.kubernetes;

import static io.rollcall.server.testing.Eventually.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.rollcall.devcerts.DevCerts;
import io.rollcall.issuer.CertificateAuthority;
import io.rollcall.issuer.CertificateSpec;
import io.rollcall.server.access.token.RemoteJwks.RefreshPolicy;
import io.rollcall.server.base.alarm.Alarms;
import io.rollcall.server.base.config.KubernetesRule;
import io.rollcall.server.base.config.NodeIdRange;
import io.rollcall.server.base.config.TestQuotas;
import io.rollcall.server.tenant.kubernetes.KubernetesKeys.SignedToken;
import io.rollcall.server.testing.FakeJwksServer;
import io.rollcall.server.testing.ServiceAccountTokens;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Fetches keys from an HTTPS server that stands in for the API server. The test decides when each fetch runs. */
class KubernetesKeysTest {
    private static final RefreshPolicy POLICY = new RefreshPolicy(Duration.ofHours(1), Duration.ofHours(2));
    private static final KubernetesRule LOCAL = rule("", "", "");

    private final CertificateAuthority ca =
            CertificateAuthority.selfSigned(DevCerts.authoritySpec("api"), Clock.systemUTC());
    private final ServiceAccountTokens cluster = new ServiceAccountTokens("first");
    private final Alarms alarms = new Alarms(Clock.systemUTC(), _ -> {});
    private final ScheduledExecutorService scheduler = Executors.newSingleThreadScheduledExecutor();
    private final BlockingQueue<Runnable> fetches = new LinkedBlockingQueue<>();
    private final AtomicLong nanos = new AtomicLong();

    @TempDir
    private Path mount;

    private FakeJwksServer server;
    private KubernetesKeys keys;

    @BeforeEach
    void start() throws Exception {
        server = new FakeJwksServer(ca.certificate(CertificateSpec.server("CN=api")));
        publish(cluster);
        Files.writeString(mount.resolve("ca.crt"), ca.credential().certificatePem());
        Files.writeString(mount.resolve("token"), "own-1\n");
        String port = String.valueOf(URI.create(server.url()).getPort());
        keys = keys(Map.of("KUBERNETES_SERVICE_HOST", "localhost", "KUBERNETES_SERVICE_PORT", port));
    }

    @AfterEach
    void stop() {
        scheduler.shutdownNow();
        server.close();
    }

    private KubernetesKeys keys(Map<String, String> environment) {
        return new KubernetesKeys(
                new LocalCluster(environment, mount),
                TestQuotas.unlimitedBudget(),
                alarms,
                scheduler,
                fetches::add,
                nanos::get);
    }

    private static KubernetesRule rule(String issuer, String jwks, String jwksCa) {
        return new KubernetesRule("shop", "frontend", "web", new NodeIdRange(0, 2), issuer, jwks, jwksCa);
    }

    private KubernetesRule remoteRule() {
        return rule("other", server.url(), ca.credential().certificatePem());
    }

    /** Serves one document that is both the discovery document and the key set. */
    private void publish(ServiceAccountTokens signer) {
        server.serve("{\"issuer\":\"local\",\"jwks_uri\":\"" + server.url() + "\","
                + signer.keySet().substring(1));
    }

    private Runnable nextFetch() {
        return await().until(fetches::poll, fetch -> fetch != null);
    }

    private Optional<String> verify(String namespace, KubernetesRule rule, ServiceAccountTokens signer)
            throws Exception {
        String token = signer.sign(ServiceAccountTokens.claims(namespace, "web-0", "uid", Instant.EPOCH));
        return keys.verify(namespace, rule, token).map(SignedToken::expectedIssuer);
    }

    @Test
    void theGatewaysCurrentToken_goesOnlyToTheApiServersOwnPaths_andRotatedKeysAreFetched() throws Exception {
        keys.update(Map.of("alpha", LOCAL), POLICY);
        nextFetch().run();
        assertThat(verify("alpha", LOCAL, cluster)).contains("local");

        ServiceAccountTokens rotated = new ServiceAccountTokens("second");
        publish(rotated);
        Files.writeString(mount.resolve("token"), "own-2");
        nanos.addAndGet(Duration.ofSeconds(11).toNanos());
        assertThat(verify("alpha", LOCAL, rotated)).isEmpty();
        nextFetch().run();
        assertThat(verify("alpha", LOCAL, rotated)).contains("local");
        assertThat(verify("alpha", LOCAL, cluster)).isEmpty();
        assertThat(verify("alpha", remoteRule(), rotated))
                .as("the previous rule's keys")
                .isEmpty();

        keys.update(Map.of("alpha", remoteRule()), POLICY);
        nextFetch().run();
        assertThat(verify("alpha", remoteRule(), rotated)).contains("other");
        assertThat(server.requests())
                .containsExactly(
                        "/.well-known/openid-configuration Bearer own-1",
                        "/openid/v1/jwks Bearer own-1",
                        "/.well-known/openid-configuration Bearer own-2",
                        "/openid/v1/jwks Bearer own-2",
                        "/jwks.json null");
    }

    @Test
    @Tag("e2e")
    void i4_aFetchThatDoesNotComplete_delaysNoOtherNamespace() throws Exception {
        keys.update(Map.of("slow", LOCAL), POLICY);
        nextFetch();
        keys.update(Map.of("slow", LOCAL, "alpha", remoteRule()), POLICY);
        nextFetch().run();

        assertThat(verify("slow", LOCAL, cluster)).isEmpty();
        assertThat(verify("alpha", remoteRule(), cluster)).isPresent();
        assertThat(keys.areCurrent("slow", LOCAL)).isFalse();
        assertThat(keys.areCurrent("alpha", remoteRule())).isTrue();
    }

    @Test
    void aFailedFetch_raisesAnAlarmWithoutTheToken_andAWaitingPodTriggersTheNextFetch() throws Exception {
        Files.writeString(mount.resolve("token"), "damaged\nsecret");
        keys.update(Map.of("alpha", LOCAL), POLICY);
        nextFetch().run();
        assertThat(alarms.all())
                .singleElement()
                .asString()
                .contains("does not contain a token")
                .doesNotContain("secret");

        Files.writeString(mount.resolve("token"), "own-1");
        nanos.addAndGet(Duration.ofSeconds(11).toNanos());
        assertThat(verify("alpha", LOCAL, cluster)).isEmpty();
        nextFetch().run();
        assertThat(alarms.all()).isEmpty();
        assertThat(keys.areCurrent("alpha", LOCAL)).isTrue();
    }

    @Test
    void aGatewayWithoutAnApiServer_refusesALocalRule_andRaisesAnAlarmForAStoredOne() throws Exception {
        Files.delete(mount.resolve("token"));
        assertThatIllegalArgumentException()
                .isThrownBy(() -> keys.check(LOCAL))
                .withMessageContaining("no service account token");
        KubernetesKeys outside = keys(Map.of());
        assertThatIllegalArgumentException()
                .isThrownBy(() -> outside.check(LOCAL))
                .withMessageContaining("does not run in Kubernetes");

        outside.update(Map.of("alpha", LOCAL), POLICY);
        assertThat(alarms.all()).singleElement().asString().contains("does not run in Kubernetes");
        outside.update(Map.of(), POLICY);
        assertThat(alarms.all()).isEmpty();
    }
}
