package io.rollcall.systemtests.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rollcall.devcerts.CertificateIssuer;
import io.rollcall.devcerts.CertificateSpec;
import io.rollcall.devcerts.Credential;
import io.rollcall.devcerts.Member;
import io.rollcall.devcerts.TokenIssuer;
import io.rollcall.systemtests.harness.AuditLines;
import io.rollcall.systemtests.harness.Calling;
import io.rollcall.systemtests.harness.ConsoleHttp;
import io.rollcall.systemtests.harness.InProcessGateway;
import io.rollcall.systemtests.harness.JvmSetup;
import io.rollcall.systemtests.harness.LongLivedClient;
import io.rollcall.systemtests.harness.LongLivedClient.Ending;
import io.rollcall.systemtests.harness.MemberChannel;
import io.rollcall.systemtests.harness.Tenancy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLSocketFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Alpha's token keys are behind an https address, which another program serves well or badly; beta's are in a file, and
 * beta's node does not notice any of it.
 *
 * <p>Planted bugs: the last good keys hold for ever; an empty key set is taken for an outage; one key of another kind is;
 * the CA of a namespace not asked.
 */
@Timeout(120)
class FetchedKeysIT {
    private static final Duration REFRESH = Duration.ofSeconds(1);
    private static final Duration TOLERANCE = Duration.ofSeconds(2);
    private static final Duration PROMISED = Duration.ofSeconds(5);
    private static final String WITHDRAWN = "UNAUTHENTICATED CREDENTIAL_WITHDRAWN";
    private static final String UNAVAILABLE = "UNAVAILABLE KEYS_UNAVAILABLE";
    private static final String KEYS_ALARM = "rollcall_alarm{matter=\"token_keys\",namespace=\"alpha\"} 1.0";

    private final SSLSocketFactory defaultSockets = HttpsURLConnection.getDefaultSSLSocketFactory();

    private Tenancy files;
    private KeyServer keys;
    private InProcessGateway gateway;
    private String yaml;
    private LongLivedClient foreign;
    private TokenIssuer first;
    private TokenIssuer second;

    @BeforeEach
    void start(@TempDir Path dir) throws Exception {
        files = new Tenancy(dir);
        first = files.alpha.tokens();
        second = TokenIssuer.create(files.alpha.name(), Clock.systemUTC());
        CertificateIssuer authority = Tenancy.newAuthority("keys");
        keys = new KeyServer(authority.certificate(CertificateSpec.server("CN=keys")));
        keys.serve(keySet(first));
        // Without jwks-ca, the gateway trusts the CAs that its JVM trusts.
        Path ca = Files.writeString(
                dir.resolve("jvm-ca.pem"), authority.credential().certificatePem());
        HttpsURLConnection.setDefaultSSLSocketFactory(ConsoleHttp.trusting(ca).getSocketFactory());
        yaml = "jwks-refresh: 1s\n"
                + files.good(files.yaml).replace("jwks: alpha/jwks.json", "jwks: " + keys.address());
        Tenancy.write(files.yaml, yaml);
        gateway = files.gateway(dir).options("--node-timeout", "1h").start();
        foreign = new LongLivedClient(gateway, files.beta.node(1), 1);
        await().until(() -> refusal(files.alpha.node(3)).isEmpty());
    }

    @AfterEach
    void anotherTenant_doesNotNotice() throws Exception {
        try (KeyServer server = keys;
                InProcessGateway running = gateway;
                LongLivedClient client = foreign) {
            client.assertUndisturbed();
        } finally {
            HttpsURLConnection.setDefaultSSLSocketFactory(defaultSockets);
        }
    }

    private ConsoleHttp signIn() throws Exception {
        ConsoleHttp console = new ConsoleHttp(gateway);
        assertThat(console.signIn("admin", gateway.consolePassword())).isEqualTo(303);
        return console;
    }

    /** Changes how keys are fetched, and waits until the gateway uses keys that it fetched in the new way. */
    private void reconfigure(String changed) throws Exception {
        AuditLines audit = new AuditLines(gateway.dataDir());
        int before = audit.all().size();
        Tenancy.write(files.yaml, changed);
        audit.await(
                "configuration",
                line -> line.path("seq").asInt() > before
                        && line.path("what").asText().equals("trust_policy")
                        && line.path("namespace").asText().equals("alpha"));
    }

    /** Serves both keys, and waits until the gateway accepts the second. */
    private void addSecondKey() {
        keys.serve(keySet(first, second));
        gateway.hangUp();
        Member holder = node(2, second);
        await().until(() -> refusal(holder).isEmpty());
    }

    private static String keySet(TokenIssuer... issuers) {
        return Tenancy.keySet(Stream.of(issuers)
                .map(issuer -> issuer.publicKey().toJSONString())
                .toArray(String[]::new));
    }

    /** A node of alpha's whose token this issuer signed. */
    private Member node(int id, TokenIssuer issuer) {
        Credential credential = files.alpha.node(id).credential();
        return new Member(credential, issuer.token(issuer.specFor(credential.certificate())));
    }

    /** Empty: a new connection of this member works. */
    private String refusal(Member member) throws Exception {
        try (MemberChannel channel = new MemberChannel(gateway, member.credential(), member.token())) {
            return Calling.refusal(channel.channel());
        }
    }

    /** Waits for the ends of the streams that need a token. @return when the last of them ended */
    private static long awaitEnd(LongLivedClient client, String reason) throws Exception {
        long last = Long.MIN_VALUE;
        for (CompletableFuture<Ending> ending : client.tokenStreamEndings()) {
            Ending how = ending.get(JvmSetup.TIMEOUT.toSeconds(), TimeUnit.SECONDS);
            assertThat(how.reason()).isEqualTo(reason);
            last = Math.max(last, how.atNanos());
        }
        return last;
    }

    @Test
    void i2_aKeyThatIsGoneThere_isWithdrawn_andTheOthersGoOn() throws Exception {
        Member holder = node(2, second);
        assertThat(refusal(holder)).isEqualTo("UNAUTHENTICATED TOKEN_FOREIGN");
        addSecondKey();
        try (LongLivedClient sibling = new LongLivedClient(gateway, files.alpha.node(1), 1);
                LongLivedClient victim = new LongLivedClient(gateway, holder, 2)) {
            keys.serve(keySet(first));

            var unused = awaitEnd(victim, WITHDRAWN);
            assertThat(victim.callRefused()).isNotEmpty();
            assertThat(refusal(holder)).isEqualTo("UNAUTHENTICATED TOKEN_FOREIGN");
            sibling.assertUndisturbed();
        }
    }

    @Test
    void i2_aKeyThatIsGone_whileKeysOfOtherKindsCome_isWithdrawn() throws Exception {
        addSecondKey();
        Member holder = node(2, second);
        try (LongLivedClient sibling = new LongLivedClient(gateway, files.alpha.node(1), 1);
                LongLivedClient victim = new LongLivedClient(gateway, holder, 2)) {
            keys.serve(Tenancy.keySet(Tenancy.OTHER_KINDS, first.publicKey().toJSONString()));

            var unused = awaitEnd(victim, WITHDRAWN);
            assertThat(refusal(holder)).isEqualTo("UNAUTHENTICATED TOKEN_FOREIGN");
            sibling.assertUndisturbed();
            await().untilAsserted(() -> assertThat(ConsoleHttp.scrape(gateway))
                    .contains("rollcall_token_keys_passed_over{namespace=\"alpha\"} 3.0")
                    .doesNotContain("rollcall_alarm{"));
        }
    }

    @Test
    void i2_anEmptyKeySet_isAWithdrawal() throws Exception {
        try (LongLivedClient victim = new LongLivedClient(gateway, files.alpha.node(1), 1)) {
            keys.serve(Tenancy.EMPTY_KEY_SET);

            var unused = awaitEnd(victim, WITHDRAWN);
            assertThat(refusal(files.alpha.node(1))).isEqualTo("UNAUTHENTICATED TOKEN_FOREIGN");
            assertThat(ConsoleHttp.scrape(gateway)).doesNotContain("rollcall_alarm{");
        }
    }

    @Test
    void i2_onSighup_keysAreFetched_althoughTheNextRefreshIsAnHourAway() throws Exception {
        var unused = revokeOnSighup();
    }

    @Test
    @Tag("long")
    @Tag("alone")
    void i2_onSighup_aKeyIsRevokedWithinFiveSeconds() throws Exception {
        assertThat(revokeOnSighup()).isLessThanOrEqualTo(PROMISED);
    }

    /** Returns the time from the signal until the last stream closed. */
    private Duration revokeOnSighup() throws Exception {
        reconfigure(yaml.replace("jwks-refresh: 1s", "jwks-refresh: 1h"));
        try (LongLivedClient victim = new LongLivedClient(gateway, files.alpha.node(1), 1)) {
            keys.serve(Tenancy.EMPTY_KEY_SET);
            gateway.hangUp();
            long signaled = System.nanoTime();

            return Duration.ofNanos(awaitEnd(victim, WITHDRAWN) - signaled);
        }
    }

    @Test
    @Tag("long")
    @Tag("alone")
    void i2_aKeyThatIsGone_isRevokedWithinTheRefreshAndFiveSeconds() throws Exception {
        String otherKinds =
                Tenancy.keySet(Tenancy.OTHER_KINDS, first.publicKey().toJSONString());
        for (String remaining : List.of(keySet(first), otherKinds, Tenancy.EMPTY_KEY_SET)) {
            addSecondKey();
            try (LongLivedClient victim = new LongLivedClient(gateway, node(2, second), 2)) {
                keys.serve(remaining);
                long gone = System.nanoTime();

                assertThat(Duration.ofNanos(awaitEnd(victim, WITHDRAWN) - gone))
                        .as(remaining)
                        .isLessThanOrEqualTo(REFRESH.plus(PROMISED));
            }
        }
    }

    /** How an address may be down. */
    enum Down {
        SERVER_ERROR {
            @Override
            void at(KeyServer keys) {
                keys.fail(500);
            }
        },
        NO_KEY_SET {
            @Override
            void at(KeyServer keys) {
                keys.serve("<html>Please sign in</html>");
            }
        };

        abstract void at(KeyServer keys);
    }

    @ParameterizedTest
    @EnumSource
    void i3_whileTheAddressIsDown_theLastKeysHold_underAnAlarm(Down down) throws Exception {
        ConsoleHttp console = signIn();
        try (LongLivedClient node = new LongLivedClient(gateway, files.alpha.node(1), 1)) {
            down.at(keys);

            await().untilAsserted(() -> assertThat(gateway.log()).anySatisfy(line -> assertThat(line)
                    .contains(" WARN ", "alpha: its token keys cannot be fetched")));
            assertThat(ConsoleHttp.scrape(gateway)).contains(KEYS_ALARM);
            assertThat(console.page("/")).contains("its token keys cannot be fetched");
            node.assertUndisturbed();
            assertThat(refusal(files.alpha.node(3))).isEmpty();
        }

        keys.serve(keySet(first));
        await().untilAsserted(() -> assertThat(ConsoleHttp.scrape(gateway)).doesNotContain(KEYS_ALARM));
        assertThat(console.page("/")).doesNotContain("its token keys cannot be fetched");
    }

    @ParameterizedTest
    @EnumSource
    void i3_afterTheOutageTolerance_nobodyPasses_untilTheAddressIsBack(Down down) throws Exception {
        var unused = exceedTolerance(down);
    }

    @ParameterizedTest
    @EnumSource
    @Tag("long")
    @Tag("alone")
    void i3_theLastKeysExpire_withinTheOutageToleranceAndFiveSeconds(Down down) throws Exception {
        assertThat(exceedTolerance(down)).isLessThanOrEqualTo(TOLERANCE.plus(PROMISED));
    }

    /** Checks a long outage, and returns the time from its start until the last stream closed. */
    private Duration exceedTolerance(Down down) throws Exception {
        Duration took;
        try (LongLivedClient node = new LongLivedClient(gateway, files.alpha.node(1), 1)) {
            // The tolerance becomes short only now, so that the keys cannot expire while the node connects.
            reconfigure("jwks-outage-tolerance: " + TOLERANCE.toSeconds() + "s\n" + yaml);
            down.at(keys);
            long began = System.nanoTime();

            took = Duration.ofNanos(awaitEnd(node, UNAVAILABLE) - began);
            keys.awaitFetches(1); // No fetch from before the outage is still under way.
            await().until(() -> refusal(files.alpha.node(3)), UNAVAILABLE::equals);
            keys.awaitFetches(0);
            assertThat(refusal(files.alpha.node(3))).isEqualTo(UNAVAILABLE);
            assertThat(node.callRefused()).isEqualTo(UNAVAILABLE);
            assertThat(refusal(node(2, second))).isEqualTo(UNAVAILABLE);
        }

        keys.serve(keySet(first));
        await().until(() -> refusal(files.alpha.node(3)).isEmpty());
        // The keys are in force a moment before the alarm is cleared.
        await().untilAsserted(() -> assertThat(ConsoleHttp.scrape(gateway)).doesNotContain(KEYS_ALARM));
        return took;
    }

    /** In the same order each time they are equal, in another they are no less so. */
    @Test
    void theSameKeysInAnotherOrder_areNoChange() throws Exception {
        AuditLines audit = new AuditLines(gateway.dataDir());
        int earlier = audit.all().size();
        addSecondKey();
        audit.await(
                "configuration",
                line -> line.path("seq").asInt() > earlier
                        && line.path("what").asText().equals("token_keys")); // noted a moment after it is in force
        keys.awaitFetches(1); // one at a time, so all that earlier ones brought is noted
        try (LongLivedClient node = new LongLivedClient(gateway, node(2, second), 2)) {
            int before = audit.of("configuration").size(); // its registration took the notes along
            keys.serve(keySet(second, first));
            keys.awaitFetches(2);
            node.assertUndisturbed();
            assertThat(audit.of("configuration")).hasSize(before);
        }
    }

    @Test
    void aPrivateCa_vouchesForTheServer_whereTheNamespaceNamesIt_andNoOther() throws Exception {
        ConsoleHttp console = signIn();
        CertificateIssuer own = Tenancy.newAuthority("own");
        CertificateIssuer stranger = Tenancy.newAuthority("stranger");
        Path ca = files.certs.dir().resolve("keys-ca.pem");
        Files.writeString(ca, stranger.credential().certificatePem());
        try (KeyServer privately = new KeyServer(own.certificate(CertificateSpec.server("CN=keys")));
                LongLivedClient node = new LongLivedClient(gateway, files.alpha.node(1), 1)) {
            privately.serve(keySet(first, second));
            Tenancy.write(
                    files.yaml,
                    yaml.replace(
                            "jwks: " + keys.address(), "jwks: " + privately.address() + "\n    jwks-ca: keys-ca.pem"));
            awaitTrustPolicyAlarm(console, "no CA in " + ca + " vouches for its server");
            assertThat(refusal(node(2, second))).isEqualTo("UNAUTHENTICATED TOKEN_FOREIGN");

            Tenancy.write(ca, "no certificate");
            awaitTrustPolicyAlarm(console, "jwks-ca of alpha: " + ca);

            Tenancy.write(ca, own.credential().certificatePem());
            await().until(() -> refusal(node(2, second)).isEmpty());
            await().untilAsserted(() -> assertThat(ConsoleHttp.scrape(gateway)).doesNotContain("rollcall_alarm{"));
            node.assertUndisturbed();

            Tenancy.write(ca, stranger.credential().certificatePem());
            awaitTrustPolicyAlarm(console, "no CA in " + ca + " vouches for its server");
            node.assertUndisturbed();
        }
    }

    private void awaitTrustPolicyAlarm(ConsoleHttp console, String why) {
        gateway.hangUp();
        await().pollInterval(Duration.ofMillis(250)).untilAsserted(() -> {
            assertThat(console.page("/")).contains(why);
            assertThat(ConsoleHttp.scrape(gateway))
                    .contains("rollcall_alarm{matter=\"trust_policy\",namespace=\"alpha\"} 1.0");
        });
    }

    @Test
    void i3_anAddressWhoseServerNobodyVouchesFor_isNotTaken() throws Exception {
        CertificateIssuer stranger = Tenancy.newAuthority("stranger");
        try (KeyServer impostor = new KeyServer(stranger.certificate(CertificateSpec.server("CN=keys")));
                LongLivedClient node = new LongLivedClient(gateway, files.alpha.node(1), 1)) {
            impostor.serve(keySet(second));
            Tenancy.write(files.yaml, yaml.replace(keys.address(), impostor.address()));
            awaitTrustPolicyAlarm(signIn(), impostor.address());
            assertThat(refusal(node(2, second))).isEqualTo("UNAUTHENTICATED TOKEN_FOREIGN");
            node.assertUndisturbed();
        }
    }
}
