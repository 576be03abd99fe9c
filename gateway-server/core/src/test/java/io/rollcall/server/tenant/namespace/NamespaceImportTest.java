package io.rollcall.server.tenant.namespace;

import static io.rollcall.server.testing.Eventually.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rollcall.devcerts.DevCerts;
import io.rollcall.devcerts.DevNamespace;
import io.rollcall.devcerts.NodeRange;
import io.rollcall.devcerts.testing.TestClock;
import io.rollcall.devcerts.testing.TestCrls;
import io.rollcall.issuer.CertificateAuthority;
import io.rollcall.server.access.auth.NoopIdentityListener;
import io.rollcall.server.access.trust.TestTrustPolicies;
import io.rollcall.server.access.trust.TrustPolicies;
import io.rollcall.server.access.trust.TrustPolicyLoader;
import io.rollcall.server.base.alarm.Alarm;
import io.rollcall.server.base.alarm.Alarm.AlarmType;
import io.rollcall.server.base.alarm.Alarm.Subject;
import io.rollcall.server.base.alarm.Alarms;
import io.rollcall.server.base.config.ConfigSource;
import io.rollcall.server.base.config.TestQuotas;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.base.reload.ReloadReports;
import io.rollcall.server.base.reload.TestReloader;
import io.rollcall.server.base.system.StartRefusedException;
import io.rollcall.server.registry.BootstrapPolicy;
import io.rollcall.server.store.RawRecord;
import io.rollcall.server.store.records.RecordStore.Kind;
import io.rollcall.server.testing.BadFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests which namespaces are served, both at startup and after a change to a namespace's trust bundle, CRL or JWKS
 * file. The fixture has the namespaces alpha and beta, and only alpha has a CRL.
 */
class NamespaceImportTest {
    private static final Instant NOW = Instant.parse("2030-01-01T00:00:00Z");
    private static final NamespaceName ALPHA = new NamespaceName("alpha");
    private static final NamespaceName BETA = new NamespaceName("beta");

    private static final TestClock INITIAL_CLOCK = new TestClock(NOW);
    private static final Map<Path, String> validContents = new LinkedHashMap<>();

    @TempDir
    private static Path dir;

    private static Path yaml;
    private static Path bundle;
    private static Path crl;
    private static Path jwks;

    private final TestClock clock = new TestClock(NOW);
    private final Alarms alarms = new Alarms(clock, _ -> {});
    private final TestReloader.RecordingListener reloadListener = new TestReloader.RecordingListener();
    private final TrustPolicies policies = new TrustPolicies((_, _) -> false);
    private final List<String> policyEvents = new ArrayList<>();
    private final ScheduledExecutorService background = Executors.newSingleThreadScheduledExecutor();
    private final TestNamespaces.Store store = new TestNamespaces.Store();
    private TestNamespaces namespaces;
    private @Nullable TestReloader reloader;

    @BeforeAll
    static void createFiles() throws IOException {
        DevCerts certs = DevCerts.in(dir, INITIAL_CLOCK);
        certs.issue(NodeRange.of("alpha", 1, 1), NodeRange.of("beta", 1, 1));
        bundle = dir.resolve("alpha/ca.pem");
        crl = dir.resolve("alpha/crl.pem");
        jwks = dir.resolve("alpha/jwks.json");
        yaml = dir.resolve("own.yaml");
        Files.writeString(crl, TestCrls.of(certs.namespace("alpha").issuer()));
        Files.writeString(
                yaml,
                Files.readString(certs.configuration()).replace("  alpha:\n", "  alpha:\n    crl: alpha/crl.pem\n"));
        for (Path file : List.of(yaml, bundle, crl, jwks, dir.resolve("beta/jwks.json"))) {
            validContents.put(file, Files.readString(file));
        }
    }

    @BeforeEach
    void setUp() throws IOException {
        restoreFiles();
        policies.onServed(name -> policyEvents.add("serve " + name), name -> policyEvents.add("drop " + name));
    }

    @AfterEach
    void stop() {
        if (reloader != null) {
            reloader.close();
        }
        background.shutdownNow();
    }

    private void start(String... options) {
        Map<String, String> overrides = options.length == 0 ? Map.of() : Map.of(options[0], options[1]);
        ConfigSource source = new ConfigSource(yaml, overrides);
        ReloadReports reports = new ReloadReports(alarms, reloadListener);
        TrustPolicyLoader loader = new TrustPolicyLoader(
                policies,
                TestQuotas.unlimitedBudget(),
                clock,
                alarms,
                new NoopIdentityListener(),
                background,
                background);
        namespaces = new TestNamespaces(store, source.read(), loader, alarms, clock);
        NamespaceImport imports = new NamespaceImport(source.read(), namespaces.editor, loader, reports);
        namespaces.served.update();
        imports.checkExpiry();
        reloader = new TestReloader(source, reports, namespaces, imports);
    }

    private void restart() {
        reloader.close();
        policies.served().forEach(name -> TestTrustPolicies.remove(policies, name));
        alarms.all().forEach(alarm -> alarms.clear(alarm.subject()));
        drainPolicyEvents();
        start();
    }

    private static void restoreFiles() throws IOException {
        for (Map.Entry<Path, String> file : validContents.entrySet()) {
            Files.deleteIfExists(file.getKey());
            Files.writeString(file.getKey(), file.getValue());
        }
    }

    private Optional<Alarm> alarm(AlarmType type) {
        return alarms.all().stream()
                .filter(alarm -> alarm.subject().type() == type)
                .findFirst();
    }

    private List<String> drainPolicyEvents() {
        List<String> all = List.copyOf(policyEvents);
        policyEvents.clear();
        return all;
    }

    @ParameterizedTest
    @MethodSource("io.rollcall.server.testing.BadFile#refusedAtStartup")
    void anInvalidFileAtStartup_leavesItsNamespaceUnserved_untilItIsFixed(BadFile bad) throws IOException {
        bad.applyTo(bundle, crl, jwks);
        start();
        assertThat(policies.served()).containsExactly(BETA);
        assertThat(drainPolicyEvents()).containsExactly("serve beta");
        assertThat(alarms.all()).singleElement().satisfies(alarm -> {
            assertThat(alarm.subject()).isEqualTo(Subject.of(AlarmType.TRUST_POLICY, ALPHA));
            assertThat(alarm.consequence()).startsWith("the namespace is not served");
            assertThat(alarm.remedy()).contains(bad.alarmText());
        });
        reloader.check();
        assertThat(policies.served()).containsExactly(BETA);
        assertThat(reloadListener.events)
                .filteredOn(event -> event.startsWith("TRUST_POLICY"))
                .as("the failure is reported once despite retries")
                .singleElement()
                .asString()
                .startsWith("TRUST_POLICY refused: ");

        restoreFiles();
        reloader.check();
        assertThat(policies.served()).containsExactly(ALPHA, BETA);
        assertThat(drainPolicyEvents()).containsExactly("serve alpha");
        assertThat(alarms.all()).isEmpty();
        assertThat(reloadListener.events).last().isEqualTo("TRUST_POLICY applied");
    }

    @ParameterizedTest
    @EnumSource
    void i3_anInvalidFileOnReload_keepsThePreviousPolicy(BadFile bad) throws IOException {
        start();
        bad.applyTo(bundle, crl, jwks);
        reloader.check();
        assertThat(policies.served()).containsExactly(ALPHA, BETA);
        assertThat(policies.usableKeyCount(ALPHA)).isEqualTo(1);
        assertThat(alarms.all()).singleElement().satisfies(alarm -> {
            assertThat(alarm.subject()).isEqualTo(Subject.of(AlarmType.TRUST_POLICY, ALPHA));
            assertThat(alarm.consequence()).startsWith("the previous trust policy stays active");
            assertThat(alarm.remedy()).contains(bad.alarmText());
        });
        restoreFiles();
        reloader.check();
        assertThat(alarms.all()).isEmpty();
    }

    @Test
    void i3_aRetiredCasCrl_raisesTheSameAlarm_afterAReloadAndAfterARestart() throws IOException {
        start();
        Files.copy(dir.resolve("beta/ca.pem"), bundle, StandardCopyOption.REPLACE_EXISTING);
        reloader.check();
        List<Alarm> afterReload = alarms.all();
        assertThat(afterReload).singleElement().satisfies(alarm -> {
            assertThat(alarm.subject()).isEqualTo(Subject.of(AlarmType.REVOCATION_LIST, ALPHA));
            assertThat(alarm.problem()).contains("CA alpha", "is not signed by a CA in the trust bundle");
        });

        restart();
        assertThat(policies.served()).contains(ALPHA);
        assertThat(alarms.all()).isEqualTo(afterReload);
    }

    @Test
    void aDevelopmentCaWithoutDevMode_preventsStartup_andRaisesAnAlarmOnReload() throws IOException {
        assertThatThrownBy(() -> start("dev", "false"))
                .isInstanceOf(StartRefusedException.class)
                .hasMessageContaining("is a development CA; use a production CA, or set dev: true");

        Files.writeString(bundle, BadFile.expiredCaPem() + validContents.get(bundle));
        assertThatThrownBy(() -> start("dev", "false"))
                .isInstanceOf(StartRefusedException.class)
                .hasMessageContaining("is a development CA");

        Files.writeString(jwks, "no key set");
        assertThatThrownBy(() -> start("dev", "false"))
                .isInstanceOf(StartRefusedException.class)
                .hasMessageContaining("is a development CA");

        restoreFiles();
        start();
        Files.writeString(yaml, validContents.get(yaml).replace("dev: true", "dev: false"));
        reloader.check();
        reloader.check();
        assertThat(alarm(AlarmType.TRUST_POLICY).orElseThrow().remedy()).contains("is a development CA");
    }

    @Test
    void anExpiredCaAmongValidCas_raisesAnAlarm_butDoesNotBlockLoading() throws IOException {
        Files.writeString(bundle, BadFile.expiredCaPem() + validContents.get(bundle));
        start();
        assertThat(policies.served()).containsExactly(ALPHA, BETA);
        assertThat(alarms.all()).singleElement().satisfies(alarm -> {
            assertThat(alarm.subject()).isEqualTo(Subject.of(AlarmType.CA_EXPIRED, ALPHA));
            assertThat(alarm.problem()).contains("CN=Rollcall development CA outdated", "on 2001-01-01T00:00:00Z");
        });
        restoreFiles();
        reloader.check();
        assertThat(alarms.all()).isEmpty();

        Files.writeString(bundle, validContents.get(bundle) + BadFile.expiredCaPem());
        reloader.check();
        assertThat(alarms.all()).extracting(Alarm::subject).containsExactly(Subject.of(AlarmType.CA_EXPIRED, ALPHA));
        assertThat(reloadListener.events).last().isEqualTo("TRUST_POLICY applied");
    }

    @Test
    void anActiveCaThatExpires_raisesAnAlarm_evenIfItIsTheLast() throws IOException {
        CertificateAuthority second = CertificateAuthority.selfSigned(
                DevCerts.authoritySpec("second").validity(NOW, NOW.plus(Duration.ofDays(5))), clock);
        Files.writeString(
                bundle, validContents.get(bundle) + second.credential().certificatePem());
        start();
        assertThat(alarms.all()).isEmpty();

        clock.advance(Duration.ofDays(5));
        reloader.check();
        assertThat(alarm(AlarmType.CA_EXPIRED))
                .as("the CA is still valid at its notAfter time")
                .isEmpty();
        clock.advance(Duration.ofSeconds(1));
        reloader.check();
        assertThat(alarm(AlarmType.CA_EXPIRED).orElseThrow().problem())
                .contains("second")
                .doesNotContain("alpha");

        clock.advance(Duration.ofDays(100_000));
        reloader.check();
        assertThat(alarms.all())
                .extracting(Alarm::subject)
                .contains(Subject.of(AlarmType.CA_EXPIRED, ALPHA), Subject.of(AlarmType.CA_EXPIRED, BETA));
        assertThat(policies.served())
                .as("namespaces stay served after their CAs expire")
                .containsExactly(ALPHA, BETA);
    }

    @Test
    void aGatewayWithoutNamespaces_raisesNoAlarm_unlessTheyHaveLeftItsFile() throws IOException {
        String none = validContents.get(yaml).replaceAll("(?s)\nnamespaces:.*", "\nnamespaces: {}");
        Files.writeString(yaml, none);
        start();
        assertThat(alarms.all()).isEmpty();

        restoreFiles();
        restart();
        Files.writeString(yaml, none);
        restart();
        assertThat(alarm(AlarmType.NO_NAMESPACE_SERVED).orElseThrow().remedy()).contains("[alpha, beta]");
    }

    @Test
    void anAlarm_isRaisedWhileNoNamespaceIsServed() throws IOException {
        BadFile.MISSING_KEY_SET.applyTo(bundle, crl, jwks);
        Files.writeString(yaml, validContents.get(yaml).replace("beta/ca.pem", "none.pem"));
        start();
        assertThat(policies.served()).isEmpty();
        assertThat(alarm(AlarmType.NO_NAMESPACE_SERVED).orElseThrow().remedy()).contains("[alpha, beta]");

        restoreFiles();
        reloader.check();
        reloader.check();
        assertThat(policies.served()).containsExactly(ALPHA, BETA);
        assertThat(alarms.all()).isEmpty();
    }

    @Test
    void addingOrRemovingANamespace_doesNotAffectOthers() throws IOException {
        start();
        drainPolicyEvents();
        String withoutBeta =
                validContents.get(yaml).substring(0, validContents.get(yaml).indexOf("  beta:\n"));
        Files.writeString(yaml, withoutBeta);
        reloader.check();
        reloader.check();
        assertThat(drainPolicyEvents()).containsExactly("drop beta");
        Files.writeString(dir.resolve("beta/jwks.json"), "{\"keys\":[]}");
        reloader.check();
        assertThat(drainPolicyEvents())
                .as("the files of a removed namespace are not watched")
                .isEmpty();

        restoreFiles();
        reloader.check();
        reloader.check();
        assertThat(drainPolicyEvents()).containsExactly("serve beta");
        assertThat(policies.served()).containsExactly(ALPHA, BETA);
    }

    @Test
    void removingANamespace_clearsItsAlarms() throws IOException {
        Files.writeString(bundle, validContents.get(bundle) + BadFile.expiredCaPem());
        start();
        Files.writeString(jwks, "");
        reloader.check();
        assertThat(alarms.forNamespace(Optional.of(ALPHA))).hasSize(2);
        String text = validContents.get(yaml);
        Files.writeString(
                yaml, text.substring(0, text.indexOf("  alpha:\n")) + text.substring(text.indexOf("  beta:\n")));
        reloader.check();
        assertThat(alarms.all()).isEmpty();
    }

    @Test
    void aSharedSettingReloadsAllNamespaces_andANamespaceSettingOnlyItsOwn() throws IOException {
        start();
        drainPolicyEvents();
        Files.writeString(yaml, "jwks-refresh: 2m\n" + validContents.get(yaml));
        reloader.check();
        reloader.check();
        assertThat(drainPolicyEvents()).containsExactly("serve alpha", "serve beta");

        Files.writeString(yaml, "jwks-refresh: 2m\n" + validContents.get(yaml).replace("    crl: alpha/crl.pem\n", ""));
        reloader.check();
        reloader.check();
        assertThat(drainPolicyEvents()).containsExactly("serve alpha");
    }

    @Test
    void sighup_importsAllNamespaces_andActivatesThoseThatChanged() throws IOException {
        start();
        drainPolicyEvents();
        Files.writeString(jwks, "{\"keys\":[]}");
        reloader.hangUp();
        assertThat(drainPolicyEvents()).containsExactly("serve alpha");
        assertThat(reloadListener.events)
                .filteredOn("TRUST_POLICY applied"::equals)
                .hasSize(2);
    }

    @Test
    void anOutdatedCrl_raisesAnAlarm() {
        start();
        assertThat(alarms.all()).isEmpty();
        clock.advance(Duration.ofDays(100_000));
        reloader.check();
        assertThat(alarm(AlarmType.REVOCATION_LIST).orElseThrow().subject().namespace())
                .hasValue(ALPHA);
        assertThat(policies.served()).contains(ALPHA);
    }

    /**
     * A new namespace is served even if its JWKS cannot be fetched. The namespace has no usable keys, so its tokens are
     * refused until a fetch succeeds.
     */
    @Test
    void aNewNamespaceWithAnUnreachableJwks_isServedWithAnAlarm() throws IOException {
        String unreachable = validContents.get(yaml).replace("jwks: alpha/jwks.json", "jwks: https://localhost:1/keys");
        Files.writeString(yaml, unreachable);
        start();
        assertThat(policies.served()).containsExactly(ALPHA, BETA);
        await().untilAsserted(() -> assertThat(alarms.all())
                .extracting(Alarm::subject)
                .containsExactly(Subject.of(AlarmType.TOKEN_KEYS, ALPHA)));
        assertThat(policies.usableKeyCount(ALPHA)).isZero();

        Files.writeString(
                yaml, unreachable.substring(0, unreachable.indexOf("  beta:\n")).replace("  alpha:\n", "  gamma:\n"));
        reloader.check();
        reloader.check();
        assertThat(policies.served()).containsExactly(new NamespaceName("gamma"));
        await().untilAsserted(() -> assertThat(alarms.all())
                .extracting(Alarm::subject)
                .containsExactly(Subject.of(AlarmType.TOKEN_KEYS, new NamespaceName("gamma"))));
    }

    @Test
    void aNamespace_isNotServedWhileTheCallbackFails() {
        policies.onServed(
                _ -> {
                    throw new IllegalStateException("injected failure");
                },
                _ -> {});
        start();
        assertThat(policies.served()).isEmpty();
        policies.onServed(_ -> {}, _ -> {});
        namespaces.served.update();
        assertThat(policies.served()).containsExactly(ALPHA, BETA);
    }

    @Test
    void i3_anOlderCrlAtStartup_isRefused_andTheStoredOneIsServed() throws IOException {
        DevNamespace alpha = DevCerts.in(dir, clock).namespace("alpha");
        X509Certificate node = alpha.node(1).credential().certificate();
        Files.writeString(crl, TestCrls.numbered(alpha.issuer(), 7, node));
        start();
        Files.writeString(crl, TestCrls.numbered(alpha.issuer(), 6));
        restart();
        assertThat(policies.find(ALPHA).material().revocations().firstRevoked(List.of(node)))
                .isPresent();
        assertThat(alarm(AlarmType.TRUST_POLICY).orElseThrow().remedy()).contains("is older (number 6");
    }

    @Test
    void aNamespaceThatLeftTheFileDuringARestart_isNeverServed_notEvenInAGatewayCluster() throws IOException {
        start();
        Files.writeString(yaml, validContents.get(yaml).replaceAll("(?s)  beta:\n.*", ""));
        restart();
        assertThat(drainPolicyEvents()).containsExactly("serve alpha");

        store.rows
                .row(Kind.NAMESPACE)
                .replaceAll((key, json) -> new RawRecord("NAMESPACE", key, json)
                        .forGatewayCluster()
                        .json());
        Files.writeString(yaml, validContents.get(yaml).replaceAll("(?s)\nnamespaces:.*", "\nnamespaces: {}"));
        restart();
        assertThat(policies.served()).containsExactly(ALPHA);
    }

    @Test
    void i2_aRevocationByFile_worksOnAFullDisk_andIsStoredLater() throws IOException {
        start();
        store.isFull = true;
        Files.writeString(jwks, " ".repeat(200_000) + "{\"keys\":[]}");
        reloader.check();
        assertThat(policies.usableKeyCount(ALPHA)).isZero();

        store.isFull = false;
        namespaces.state.prune();
        Files.delete(jwks);
        restart();
        assertThat(policies.served()).contains(ALPHA);
        assertThat(policies.usableKeyCount(ALPHA)).isZero();
    }

    @Test
    void gatewayWideSettings_reachANamespace_unlessItsSectionHasItsOwn() throws IOException {
        start();
        String shared = "quota-nodes: 7\nbootstrap-policy: when-empty\n" + validContents.get(yaml);
        Files.writeString(yaml, shared.replace("  beta:\n", "  beta:\n    quota-nodes: 9\n"));
        reloader.check();
        assertThat(namespaces.quotas.of(ALPHA).registry().nodes()).isEqualTo(7);
        assertThat(namespaces.quotas.bootstrapPolicy(ALPHA)).isEqualTo(BootstrapPolicy.WHEN_EMPTY);
        assertThat(namespaces.quotas.of(BETA).registry().nodes()).isEqualTo(9);

        Files.writeString(yaml, shared);
        reloader.check();
        assertThat(namespaces.quotas.of(BETA).registry().nodes()).isEqualTo(7);
    }
}
