package io.rollcall.systemtests.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rollcall.devcerts.DevCredentials;
import io.rollcall.devcerts.TokenIssuer;
import io.rollcall.issuer.CertificateAuthority;
import io.rollcall.issuer.CertificateSpec;
import io.rollcall.issuer.Credential;
import io.rollcall.server.testing.FakeJwksServer;
import io.rollcall.systemtests.harness.AuditLines;
import io.rollcall.systemtests.harness.ConsoleHttp;
import io.rollcall.systemtests.harness.InProcessGateway;
import io.rollcall.systemtests.harness.JvmSetup;
import io.rollcall.systemtests.harness.LongLivedClient;
import io.rollcall.systemtests.harness.LongLivedClient.Closure;
import io.rollcall.systemtests.harness.MemberChannel;
import io.rollcall.systemtests.harness.StatsCalls;
import io.rollcall.systemtests.harness.TenantFiles;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Tests token signing keys that the gateway fetches from a JWKS URL. The keys of namespace alpha come from a test
 * server that can fail on demand. The keys of namespace beta come from a file, and beta's node must never be affected.
 */
@Timeout(120)
@Tag("e2e")
class RemoteJwksIT {
    private static final Duration REFRESH = Duration.ofSeconds(1);
    private static final Duration TOLERANCE = Duration.ofSeconds(2);
    private static final Duration REVOCATION_DEADLINE = Duration.ofSeconds(5);
    private static final String REVOKED = "UNAUTHENTICATED CREDENTIAL_REVOKED";
    private static final String UNAVAILABLE = "UNAVAILABLE KEYS_UNAVAILABLE";
    private static final String KEYS_ALARM = "rollcall_alarm{namespace=\"alpha\",type=\"token_keys\"} 1.0";

    private SSLContext defaultTls;

    private TenantFiles files;
    private FakeJwksServer keyServer;
    private InProcessGateway gateway;
    private String yaml;
    private LongLivedClient otherTenant;
    private TokenIssuer firstIssuer;
    private TokenIssuer secondIssuer;

    @BeforeEach
    void start(@TempDir Path dir) throws Exception {
        files = new TenantFiles(dir);
        firstIssuer = files.alpha.tokens();
        secondIssuer = TokenIssuer.create(files.alpha.name(), Clock.systemUTC());
        CertificateAuthority authority = TenantFiles.newAuthority("keys");
        keyServer = new FakeJwksServer(authority.certificate(CertificateSpec.server("CN=keys")));
        keyServer.serve(keySet(firstIssuer));
        // The jwks-ca setting is not used here, so the gateway relies on the JVM's default trust settings. Make the JVM
        // trust the key server's CA.
        Path ca = Files.writeString(
                dir.resolve("jvm-ca.pem"), authority.credential().certificatePem());
        defaultTls = SSLContext.getDefault();
        SSLContext.setDefault(ConsoleHttp.trusting(ca));
        yaml = "jwks-refresh: 1s\n"
                + files.original(files.yaml).replace("jwks: alpha/jwks.json", "jwks: " + keyServer.url());
        TenantFiles.write(files.yaml, yaml);
        gateway = files.gateway(dir).options("--node-timeout", "1h").start();
        otherTenant = new LongLivedClient(gateway, files.beta.node(1), 1);
        await().until(() -> refusal(files.alpha.node(3)).isEmpty());
    }

    @AfterEach
    void assertOtherTenantUnaffectedAndStop() throws Exception {
        try (FakeJwksServer _ = keyServer;
                InProcessGateway _ = gateway;
                LongLivedClient client = otherTenant) {
            client.assertStillConnected();
        } finally {
            SSLContext.setDefault(defaultTls);
        }
    }

    private ConsoleHttp signIn() throws Exception {
        ConsoleHttp console = new ConsoleHttp(gateway);
        assertThat(console.signIn("admin", gateway.consolePassword())).isEqualTo(303);
        return console;
    }

    /** Changes gateway-wide settings, and waits until they apply to alpha. Its record does not change. */
    private void reconfigure(String changed) throws Exception {
        int before = gateway.log().size();
        TenantFiles.write(files.yaml, changed);
        await().until(() ->
                gateway.log().stream().skip(before).anyMatch(line -> line.contains("alpha: loaded the trust bundle")));
    }

    /** Adds the second issuer's key to the JWKS, and waits until the gateway accepts tokens signed with that key. */
    private void addSecondKey() {
        keyServer.serve(keySet(firstIssuer, secondIssuer));
        gateway.sendSighup();
        DevCredentials holder = node(2, secondIssuer);
        await().until(() -> refusal(holder).isEmpty());
    }

    private static String keySet(TokenIssuer... issuers) {
        return TenantFiles.keySet(Stream.of(issuers)
                .map(issuer -> issuer.publicKey().toJSONString())
                .toArray(String[]::new));
    }

    /** Returns credentials for a node of alpha, with a token signed by the given issuer. */
    private DevCredentials node(int id, TokenIssuer issuer) {
        Credential credential = files.alpha.node(id).credential();
        return new DevCredentials(credential, issuer.token(issuer.specFor(credential.certificate())));
    }

    /** Makes a call on a new connection. Returns the error, or an empty string if the call succeeds. */
    private String refusal(DevCredentials credentials) throws Exception {
        try (MemberChannel channel = new MemberChannel(gateway, credentials.credential(), credentials.token())) {
            return StatsCalls.refusal(channel.channel());
        }
    }

    /**
     * Waits until all of the client's streams that require a token have closed with the given error reason.
     *
     * @return the {@code System.nanoTime()} at which the last stream closed
     */
    private static long awaitStreamsClosed(LongLivedClient client, String reason) throws Exception {
        long last = Long.MIN_VALUE;
        for (CompletableFuture<Closure> closure : client.tokenStreamClosures()) {
            Closure outcome = closure.get(JvmSetup.TIMEOUT.toSeconds(), TimeUnit.SECONDS);
            assertThat(outcome.reason()).isEqualTo(reason);
            last = Math.max(last, outcome.atNanos());
        }
        return last;
    }

    @Test
    void i2_aKeyRemovedFromTheJwks_isRevoked_andOtherKeysStillWork() throws Exception {
        DevCredentials holder = node(2, secondIssuer);
        assertThat(refusal(holder)).isEqualTo("UNAUTHENTICATED TOKEN_INVALID");
        addSecondKey();
        try (LongLivedClient sibling = new LongLivedClient(gateway, files.alpha.node(1), 1);
                LongLivedClient victim = new LongLivedClient(gateway, holder, 2)) {
            keyServer.serve(keySet(firstIssuer));

            awaitStreamsClosed(victim, REVOKED);
            assertThat(victim.callRefusal()).isNotEmpty();
            assertThat(refusal(holder)).isEqualTo("UNAUTHENTICATED TOKEN_INVALID");
            sibling.assertStillConnected();
        }
    }

    @Test
    void i2_aRemovedKey_isRevoked_evenIfUnsupportedKeysAreAdded() throws Exception {
        addSecondKey();
        DevCredentials holder = node(2, secondIssuer);
        try (LongLivedClient sibling = new LongLivedClient(gateway, files.alpha.node(1), 1);
                LongLivedClient victim = new LongLivedClient(gateway, holder, 2)) {
            keyServer.serve(TenantFiles.keySet(
                    TenantFiles.UNSUPPORTED_KEYS, firstIssuer.publicKey().toJSONString()));

            awaitStreamsClosed(victim, REVOKED);
            assertThat(refusal(holder)).isEqualTo("UNAUTHENTICATED TOKEN_INVALID");
            sibling.assertStillConnected();
            await().untilAsserted(() -> assertThat(ConsoleHttp.scrape(gateway))
                    .contains("rollcall_token_keys_ignored{namespace=\"alpha\"} 3.0")
                    .doesNotContainPattern(ConsoleHttp.ACTIVE_ALARM));
        }
    }

    @Test
    void i2_anEmptyKeySet_revokesAllKeys() throws Exception {
        try (LongLivedClient victim = new LongLivedClient(gateway, files.alpha.node(1), 1)) {
            keyServer.serve(TenantFiles.EMPTY_KEY_SET);

            awaitStreamsClosed(victim, REVOKED);
            assertThat(refusal(files.alpha.node(1))).isEqualTo("UNAUTHENTICATED TOKEN_INVALID");
            assertThat(ConsoleHttp.scrape(gateway)).doesNotContainPattern(ConsoleHttp.ACTIVE_ALARM);
        }
    }

    @Test
    void i2_onSighup_keysAreFetched_althoughTheNextRefreshIsAnHourAway() throws Exception {
        revokeOnSighup();
    }

    @Test
    @Tag("long")
    @Tag("alone")
    void i2_onSighup_aKeyIsRevokedWithinFiveSeconds() throws Exception {
        assertThat(revokeOnSighup()).isLessThanOrEqualTo(REVOCATION_DEADLINE);
    }

    /**
     * Removes all keys from the JWKS and sends SIGHUP. Returns the time from the signal until the node's last stream
     * closed.
     */
    private Duration revokeOnSighup() throws Exception {
        reconfigure(yaml.replace("jwks-refresh: 1s", "jwks-refresh: 1h"));
        try (LongLivedClient victim = new LongLivedClient(gateway, files.alpha.node(1), 1)) {
            keyServer.serve(TenantFiles.EMPTY_KEY_SET);
            gateway.sendSighup();
            long signaled = System.nanoTime();

            return Duration.ofNanos(awaitStreamsClosed(victim, REVOKED) - signaled);
        }
    }

    @Test
    @Tag("long")
    @Tag("alone")
    void i2_aRemovedKey_isRevokedWithinTheRefreshIntervalPlusFiveSeconds() throws Exception {
        String otherKinds = TenantFiles.keySet(
                TenantFiles.UNSUPPORTED_KEYS, firstIssuer.publicKey().toJSONString());
        for (String remaining : List.of(keySet(firstIssuer), otherKinds, TenantFiles.EMPTY_KEY_SET)) {
            addSecondKey();
            try (LongLivedClient victim = new LongLivedClient(gateway, node(2, secondIssuer), 2)) {
                keyServer.serve(remaining);
                long removedAtNanos = System.nanoTime();

                assertThat(Duration.ofNanos(awaitStreamsClosed(victim, REVOKED) - removedAtNanos))
                        .as(remaining)
                        .isLessThanOrEqualTo(REFRESH.plus(REVOCATION_DEADLINE));
            }
        }
    }

    /** The ways in which the JWKS endpoint can fail. */
    enum Outage {
        SERVER_ERROR {
            @Override
            void applyTo(FakeJwksServer keyServer) {
                keyServer.fail(500);
            }
        },
        INVALID_RESPONSE {
            @Override
            void applyTo(FakeJwksServer keyServer) {
                keyServer.serve("<html>Please sign in</html>");
            }
        };

        abstract void applyTo(FakeJwksServer keyServer);
    }

    @ParameterizedTest
    @EnumSource
    void i3_duringAJwksOutage_cachedKeysStayActive_andAnAlarmIsRaised(Outage outage) throws Exception {
        ConsoleHttp console = signIn();
        try (LongLivedClient node = new LongLivedClient(gateway, files.alpha.node(1), 1)) {
            outage.applyTo(keyServer);

            await().untilAsserted(() -> assertThat(gateway.log())
                    .anySatisfy(
                            line -> assertThat(line).contains(" WARN ", "alpha: the signing keys cannot be fetched")));
            assertThat(ConsoleHttp.scrape(gateway)).contains(KEYS_ALARM);
            assertThat(console.page("/")).contains("the signing keys cannot be fetched");
            node.assertStillConnected();
            assertThat(refusal(files.alpha.node(3))).isEmpty();
        }

        keyServer.serve(keySet(firstIssuer));
        await().untilAsserted(() -> assertThat(ConsoleHttp.scrape(gateway)).doesNotContain(KEYS_ALARM));
        assertThat(console.page("/")).doesNotContain("the signing keys cannot be fetched");
    }

    @ParameterizedTest
    @EnumSource
    @Tag("long")
    void i3_afterTheOutageTolerance_allTokensAreRefused_untilTheEndpointRecovers(Outage outage) throws Exception {
        exceedTolerance(outage);
    }

    @ParameterizedTest
    @EnumSource
    @Tag("long")
    @Tag("alone")
    void i3_cachedKeys_expireWithinTheOutageTolerancePlusFiveSeconds(Outage outage) throws Exception {
        assertThat(exceedTolerance(outage)).isLessThanOrEqualTo(TOLERANCE.plus(REVOCATION_DEADLINE));
    }

    /**
     * Makes the JWKS endpoint fail for longer than {@code jwks-outage-tolerance}, so that the cached keys expire.
     * Returns the time from the start of the outage until the node's last stream closed.
     */
    private Duration exceedTolerance(Outage outage) throws Exception {
        Duration elapsed;
        try (LongLivedClient node = new LongLivedClient(gateway, files.alpha.node(1), 1)) {
            // Shorten jwks-outage-tolerance only after the node has connected, so that the cached keys cannot expire
            // while the node is connecting.
            reconfigure("jwks-outage-tolerance: " + TOLERANCE.toSeconds() + "s\n" + yaml);
            outage.applyTo(keyServer);
            long startNanos = System.nanoTime();

            elapsed = Duration.ofNanos(awaitStreamsClosed(node, UNAVAILABLE) - startNanos);
            keyServer.awaitFetches(1); // Ensures that no fetch from before the outage is still in flight.
            await().until(() -> refusal(files.alpha.node(3)), UNAVAILABLE::equals);
            keyServer.awaitFetches(0);
            assertThat(refusal(files.alpha.node(3))).isEqualTo(UNAVAILABLE);
            assertThat(node.callRefusal()).isEqualTo(UNAVAILABLE);
            assertThat(refusal(node(2, secondIssuer))).isEqualTo(UNAVAILABLE);
        }

        keyServer.serve(keySet(firstIssuer));
        await().until(() -> refusal(files.alpha.node(3)).isEmpty());
        // The gateway clears the alarm shortly after it starts accepting tokens again, so poll until the alarm is gone.
        await().untilAsserted(() -> assertThat(ConsoleHttp.scrape(gateway)).doesNotContain(KEYS_ALARM));
        return elapsed;
    }

    /** Verifies that reordering the keys in the JWKS does not cause an audit event or close any stream. */
    @Test
    void reorderedKeys_areNotTreatedAsAChange() throws Exception {
        AuditLines audit = new AuditLines(gateway.dataDir());
        int earlier = audit.all().size();
        addSecondKey();
        // The audit event for the new key is written shortly after the key becomes active, so wait for the event.
        audit.awaitAfter(
                earlier, "configuration", line -> line.path("type").asString().equals("token_keys"));
        // The gateway runs one JWKS fetch at a time. Once one more fetch has completed, the audit events for all
        // earlier fetches must therefore exist.
        keyServer.awaitFetches(1);
        try (LongLivedClient node = new LongLivedClient(gateway, node(2, secondIssuer), 2)) {
            // Registering the node flushed any pending audit events, so the count below includes all earlier events.
            int before = audit.of("configuration").size();
            keyServer.serve(keySet(secondIssuer, firstIssuer));
            keyServer.awaitFetches(2);
            node.assertStillConnected();
            assertThat(audit.of("configuration")).hasSize(before);
        }
    }

    @Test
    void aJwksServerWithAPrivateCa_isTrustedOnlyIfJwksCaContainsThatCa() throws Exception {
        ConsoleHttp console = signIn();
        CertificateAuthority privateCa = TenantFiles.newAuthority("private");
        CertificateAuthority unrelatedCa = TenantFiles.newAuthority("unrelated");
        Path ca = files.certs.dir().resolve("keys-ca.pem");
        Files.writeString(ca, unrelatedCa.credential().certificatePem());
        try (FakeJwksServer privateServer =
                        new FakeJwksServer(privateCa.certificate(CertificateSpec.server("CN=keys")));
                LongLivedClient node = new LongLivedClient(gateway, files.alpha.node(1), 1)) {
            privateServer.serve(keySet(firstIssuer, secondIssuer));
            TenantFiles.write(
                    files.yaml,
                    yaml.replace(
                            "jwks: " + keyServer.url(), "jwks: " + privateServer.url() + "\n    jwks-ca: keys-ca.pem"));
            awaitTrustPolicyAlarm(console, "no CA in " + ca + " issued the server's certificate");
            assertThat(refusal(node(2, secondIssuer))).isEqualTo("UNAUTHENTICATED TOKEN_INVALID");

            TenantFiles.write(ca, "no certificate");
            awaitTrustPolicyAlarm(console, "jwks-ca of alpha: " + ca);

            TenantFiles.write(ca, privateCa.credential().certificatePem());
            await().until(() -> refusal(node(2, secondIssuer)).isEmpty());
            await().untilAsserted(() ->
                    assertThat(ConsoleHttp.scrape(gateway)).doesNotContainPattern(ConsoleHttp.ACTIVE_ALARM));
            node.assertStillConnected();

            TenantFiles.write(ca, unrelatedCa.credential().certificatePem());
            awaitTrustPolicyAlarm(console, "no CA in " + ca + " issued the server's certificate");
            node.assertStillConnected();
        }
    }

    private void awaitTrustPolicyAlarm(ConsoleHttp console, String expectedMessage) {
        gateway.sendSighup();
        await().pollInterval(Duration.ofMillis(250)).untilAsserted(() -> {
            assertThat(console.page("/")).contains(expectedMessage);
            assertThat(ConsoleHttp.scrape(gateway))
                    .contains("rollcall_alarm{namespace=\"alpha\",type=\"trust_policy\"} 1.0");
        });
    }

    @Test
    void i3_aJwksUrlWithAnUntrustedCertificate_isNotApplied() throws Exception {
        CertificateAuthority unrelatedCa = TenantFiles.newAuthority("unrelated");
        try (FakeJwksServer impostor = new FakeJwksServer(unrelatedCa.certificate(CertificateSpec.server("CN=keys")));
                LongLivedClient node = new LongLivedClient(gateway, files.alpha.node(1), 1)) {
            impostor.serve(keySet(secondIssuer));
            TenantFiles.write(files.yaml, yaml.replace(keyServer.url(), impostor.url()));
            awaitTrustPolicyAlarm(signIn(), impostor.url());
            assertThat(refusal(node(2, secondIssuer))).isEqualTo("UNAUTHENTICATED TOKEN_INVALID");
            node.assertStillConnected();
        }
    }
}
