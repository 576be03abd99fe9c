package io.rollcall.server.tenant.namespace;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.JWK;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.gen.ECKeyGenerator;
import io.rollcall.devcerts.DevCerts;
import io.rollcall.devcerts.NodeRange;
import io.rollcall.devcerts.testing.TestClock;
import io.rollcall.devcerts.testing.TestCrls;
import io.rollcall.issuer.CertificateAuthority;
import io.rollcall.issuer.CertificateSpec;
import io.rollcall.server.access.auth.NoopIdentityListener;
import io.rollcall.server.access.limits.GatewayBudget;
import io.rollcall.server.access.trust.TrustPolicies;
import io.rollcall.server.access.trust.TrustPolicyLoader;
import io.rollcall.server.base.alarm.Alarms;
import io.rollcall.server.base.config.ConfigReader;
import io.rollcall.server.base.config.ExternalTrust;
import io.rollcall.server.base.config.GatewayConfig;
import io.rollcall.server.base.config.KubernetesRule;
import io.rollcall.server.base.config.NamespaceDocument;
import io.rollcall.server.base.config.NamespaceKey;
import io.rollcall.server.base.config.NamespaceSettings;
import io.rollcall.server.base.config.NodeIdRange;
import io.rollcall.server.base.config.Setting;
import io.rollcall.server.base.config.TestQuotas;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.store.DamagedRecords;
import io.rollcall.server.store.records.RecordStore.Kind;
import io.rollcall.server.store.records.WriteConflictException;
import io.rollcall.server.tenant.change.ChangeRefusedException;
import io.rollcall.server.tenant.namespace.record.Authority;
import io.rollcall.server.tenant.namespace.record.Issuance;
import io.rollcall.server.tenant.namespace.record.NamespaceRecord;
import io.rollcall.server.tenant.namespace.record.Namespaces;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.node.ObjectNode;

/** Tests gateways that share a store, and that see each other's changes only when they read it. */
@Tag("e2e")
class NamespaceEditorTest {
    private static final NamespaceName ALPHA = new NamespaceName("alpha");

    @TempDir
    private Path dir;

    private final TestClock clock = new TestClock(Instant.parse("2030-01-01T00:00:00Z"));
    private final Alarms alarms = new Alarms(clock, _ -> {});
    private final TestNamespaces.Store store = new TestNamespaces.Store();
    private final ScheduledExecutorService background = Executors.newSingleThreadScheduledExecutor();
    private final ObjectNode section = new ObjectMapper()
            .createObjectNode()
            .put("trust-bundle", "ca")
            .put("jwks", "keys")
            .put("crl", "crl")
            .put("issuer", "alpha");
    private GatewayConfig config;
    private CertificateAuthority ca;
    private X509Certificate node;
    private String bundle;
    private byte[] keys;

    /** The policies of the gateway that was started last. */
    private TrustPolicies policies;

    @BeforeEach
    void createCa() throws IOException {
        DevCerts certs = DevCerts.in(dir, clock);
        certs.issue(NodeRange.of("alpha", 1, 1));
        config = ConfigReader.read(certs.configuration(), Map.of());
        ca = certs.namespace("alpha").issuer();
        node = certs.namespace("alpha").node(1).credential().certificate();
        bundle = ca.credential().certificatePem();
        keys = Files.readAllBytes(dir.resolve("alpha/jwks.json"));
    }

    @AfterEach
    void stop() {
        background.shutdownNow();
    }

    private TestNamespaces start() {
        policies = new TrustPolicies((_, _) -> false);
        TrustPolicyLoader loader = new TrustPolicyLoader(
                policies,
                TestQuotas.unlimitedBudget(),
                clock,
                alarms,
                new NoopIdentityListener(),
                background,
                background);
        TestNamespaces gateway = new TestNamespaces(store, config, loader, alarms, clock);
        gateway.served.update();
        return gateway;
    }

    private NamespaceDocument definition(String crl) {
        return NamespaceDocument.parse(
                "alpha", section, Map.of("ca", bundle.getBytes(UTF_8), "keys", keys, "crl", crl.getBytes(UTF_8)));
    }

    private void apply(TestNamespaces gateway, String crl) {
        try {
            gateway.editor.apply(
                    TestNamespaces.toApply(definition(crl)), NamespaceEditor.Step.STORE, (_, _) -> List.of());
        } catch (IOException | ChangeRefusedException e) {
            throw new AssertionError(e);
        }
    }

    /** Returns a file that revokes the node, and that needs several chunks because of the text before the CRL. */
    private String largeCrl(int number) {
        return ("version " + number + "\n").repeat(30_000) + TestCrls.numbered(ca, number, node);
    }

    @Test
    void aChangeThatDiffersFromTheAuditedOne_isRefused_unlessNothingIsLeftToChange() throws Exception {
        TestNamespaces gateway = start();
        apply(gateway, TestCrls.numbered(ca, 1, node));
        NamespaceEditor.NameCheck anyName = (_, _) -> List.of();
        NamespaceEditor.Request seven = TestNamespaces.toApply(
                new NamespaceDocument(ALPHA, NamespaceSettings.NONE.with(NamespaceKey.QUOTA_NODES, 7)));
        NamespaceEditor.Request nine = TestNamespaces.toApply(
                new NamespaceDocument(ALPHA, NamespaceSettings.NONE.with(NamespaceKey.QUOTA_NODES, 9)));
        NamespaceEditor.Result planned = gateway.editor.apply(seven, NamespaceEditor.Step.COMPARE, anyName);
        NamespaceEditor.Request audited = new NamespaceEditor.Request(
                seven.by(), seven.document(), seven.mode(), seven.covers(), seven.maySet(), planned);

        gateway.editor.apply(nine, NamespaceEditor.Step.STORE, anyName);
        assertThatThrownBy(() -> gateway.editor.apply(audited, NamespaceEditor.Step.STORE, anyName))
                .isInstanceOf(WriteConflictException.class);

        gateway.editor.apply(seven, NamespaceEditor.Step.STORE, anyName);
        assertThat(gateway.editor
                        .apply(audited, NamespaceEditor.Step.STORE, anyName)
                        .changes())
                .isEmpty();
    }

    private void assertRevoked() {
        assertThat(policies.find(ALPHA).material().revocations().firstRevoked(List.of(node)))
                .isPresent();
    }

    @Test
    void i3_aCrlThatLosesTheRaceWithANewerOne_isRefused() {
        TestNamespaces slow = start();
        apply(slow, TestCrls.numbered(ca, 1));
        store.race = () -> apply(start(), largeCrl(3));
        assertThatThrownBy(() -> apply(slow, TestCrls.numbered(ca, 2))).hasMessageContaining("is older (number 2");
        start();
        assertRevoked();
    }

    @Test
    void i3_aDefinitionWithoutACrl_isRefused_whileTheStoredCrlRevokesACertificate() {
        TestNamespaces gateway = start();
        apply(gateway, TestCrls.numbered(ca, 1, node));
        section.remove("crl");
        assertThatThrownBy(() -> apply(gateway, "")).hasMessageContaining("the definition lacks the CRL of");
        assertRevoked();

        section.put("crl", "crl");
        apply(gateway, TestCrls.numbered(ca, 2));
        section.remove("crl");
        apply(gateway, "");
        assertThat(gateway.records.find("alpha").orElseThrow().external().files())
                .doesNotContainKey("crl");
    }

    @Test
    void i3_anImportWithoutACrl_doesNotUndoAnAppliedRevocation() throws IOException {
        TestNamespaces gateway = start();
        apply(gateway, TestCrls.numbered(ca, 1, node));
        section.remove("crl");

        assertThatThrownBy(() -> gateway.editor.importSection(definition("").trust(), NamespaceSettings.NONE, false))
                .hasMessageContaining("the definition lacks the CRL of");
        assertRevoked();

        section.put("crl", "crl");
        assertThat(gateway.editor.importSection(
                        definition(TestCrls.numbered(ca, 2, node)).trust(), NamespaceSettings.NONE, false))
                .hasToString("APPLIED");
    }

    /**
     * A root with two intermediate CAs of the same name, an unrelated root, and a root that allows no intermediates.
     */
    private Map<String, CertificateAuthority> hierarchy() {
        CertificateAuthority root = root("root", 1);
        return Map.of(
                "root",
                root,
                "middle",
                new CertificateAuthority(root.certificate(DevCerts.authoritySpec("middle")), clock),
                "rekeyed",
                new CertificateAuthority(root.certificate(DevCerts.authoritySpec("middle")), clock),
                "other",
                root("other", 1),
                "flat",
                root("flat", 0));
    }

    private CertificateAuthority root(String name, int pathLength) {
        return CertificateAuthority.selfSigned(DevCerts.authoritySpec(name).asAuthority(pathLength), clock);
    }

    /** Each CRL is written as CA:NUMBER. A "!" revokes the node, or its CA if the root signs. */
    private String define(Map<String, CertificateAuthority> cas, String trusted, String crls) {
        bundle = Stream.of(trusted.split(" "))
                .map(name -> cas.get(name).credential().certificatePem())
                .collect(Collectors.joining());
        if (crls == null) {
            section.remove("crl");
            return "";
        }
        section.put("crl", "crl");
        StringBuilder file = new StringBuilder();
        for (String crl : crls.split(" ", -1)) {
            String[] parts = crl.split("[:!]", -1);
            CertificateAuthority signer = cas.get(parts[0]);
            long number = Long.parseLong(parts[1]);
            X509Certificate revoked =
                    parts[0].equals("root") ? cas.get("middle").authority() : node;
            file.append(
                    crl.endsWith("!") ? TestCrls.numbered(signer, number, revoked) : TestCrls.numbered(signer, number));
        }
        return file.toString();
    }

    private void update(String path, TestNamespaces gateway, String crl) throws IOException {
        switch (path) {
            case "apply" -> apply(gateway, crl);
            case "reload" -> gateway.editor.importSection(definition(crl).trust(), NamespaceSettings.NONE, false);
            default -> start().editor.importSection(definition(crl).trust(), NamespaceSettings.NONE, true);
        }
    }

    private void followAdvice(Throwable refusal) {
        section.put("force-replace", refusal.getMessage().replaceAll(".*'force-replace: (.*?)'.*", "$1"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            root         | middle:2!        | root         | middle:1          | is older
            root         | middle:2!        | root         |                   | lacks the CRL
            root         | middle:2!        | root         | middle:2          | lacks the CRL
            root         | middle:2!        | root         | rekeyed:3         | lacks the CRL
            root         | middle:2! root:1 | root         | root:2            | lacks the CRL
            root         | middle:2!        | root middle  | middle:1          | is older
            root         | middle:2!        | middle       |                   | lacks the CRL
            root rekeyed | middle:2!        | root rekeyed | rekeyed:3         | lacks the CRL
            root middle  | middle:2!        | root         | middle:1          | is older
            middle       | middle:2!        | root         |                   | lacks the CRL
            middle       | middle:2!        | middle       |                   | lacks the CRL
            root middle  | root:2!          | middle       |                   | lacks the CRL
            root         | middle:2!        | root         | middle:3          | cannot be verified
            root middle  | middle:2!        | root         | middle:3          | cannot be verified
            root rekeyed | middle:2!        | root rekeyed | middle:3          | cannot be verified
            root         | middle:2!        | root         | middle:3!         |
            root         | middle:2!        | root middle  | middle:3          |
            root middle  | middle:2!        | root middle  | middle:3          |
            root         | middle:2!        | root rekeyed | middle:2! rekeyed:1 |
            root         | middle:2!        | flat         |                   |
            root other   | root:2!          | other        |                   |
            """)
    void i3_anUpdateThatUndoesARevocation_isRefused_unlessItIsForced(
            String oldCas, String oldCrls, String newCas, String newCrls, String error) throws IOException {
        Map<String, CertificateAuthority> cas = hierarchy();
        node = cas.get("middle")
                .certificate(CertificateSpec.client("CN=x", "spiffe://x/ns/alpha/node/1"))
                .certificate();
        X509Certificate[] chain = {node, cas.get("middle").authority()};
        ThrowingCallable connect = () -> policies.find(ALPHA).material().validate(chain, clock.instant());

        for (String path : List.of("apply", "reload", "restart")) {
            store.rows.clear();
            section.remove("force-replace");
            TestNamespaces gateway = start();
            String first = define(cas, oldCas, oldCrls);
            if (path.equals("apply") && oldCrls.contains("middle") && !oldCas.contains("middle")) {
                followAdvice(catchThrowable(() -> update(path, gateway, first))); // The CRL cannot be verified.
            }
            update(path, gateway, first);
            String next = define(cas, newCas, newCrls);

            Throwable refusal = catchThrowable(() -> update(path, gateway, next));

            if (error == null) {
                assertThat(refusal).as(path).isNull();
            } else {
                assertThat(refusal).as(path).hasMessageContaining(error);
                assertThatThrownBy(connect).hasMessageContaining("revoked");
                followAdvice(refusal);
                update(path, gateway, next);
                assertThatCode(connect).doesNotThrowAnyException();
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"apply", "reload", "restart"})
    void i3_anOmittedIssuer_isRefused_andForcingItPermitsNoLaterChange(String path) throws IOException {
        TestNamespaces gateway = start();
        String crl = TestCrls.numbered(ca, 2, node);
        section.put("require-token-binding", false);
        update(path, gateway, crl);
        section.remove("issuer");

        Throwable refusal = catchThrowable(() -> update(path, gateway, crl));
        assertThat(refusal).hasMessageContaining("omits issuer");
        followAdvice(refusal);
        update(path, gateway, crl);

        assertThat(store.rows.get(Kind.NAMESPACE, "alpha")).doesNotContain("\"issuer\"", "force-replace");
        assertThatThrownBy(() -> update(path, gateway, TestCrls.numbered(ca, 1)))
                .hasMessageContaining("is older");
    }

    @Test
    void i3_aForceLineForSomeClaims_permitsNoOtherClaims() throws IOException {
        TestNamespaces gateway = start();
        String crl = TestCrls.numbered(ca, 2, node);
        update("apply", gateway, crl);
        section.putObject("token-claims").put("group", "ml");
        followAdvice(catchThrowable(() -> update("apply", gateway, crl)));

        section.putObject("token-claims").put("group", "everyone");

        assertThatThrownBy(() -> update("apply", gateway, crl)).hasMessageContaining("adds token-claims");
    }

    @ParameterizedTest
    @ValueSource(strings = {"apply", "reload", "restart"})
    void i3_aLeftoverForceLine_permitsNoOtherLoss_whenTheOldTrustReturns(String path) throws IOException {
        TestNamespaces gateway = start();
        String crl = TestCrls.numbered(ca, 2, node);
        section.put("require-token-binding", false);
        update(path, gateway, crl);
        String issuer = section.remove("issuer").asString();
        followAdvice(catchThrowable(() -> update(path, gateway, crl)));
        update(path, gateway, crl);
        section.put("issuer", issuer);
        update(path, gateway, crl);

        assertThatThrownBy(() -> update(path, gateway, TestCrls.numbered(ca, 1)))
                .hasMessageContaining("is older");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
                                          | {"azp": "secret"}              | adds token-claims
            {"azp": "secret"}             | {"azp": "secret2"}             | the entry azp
            {"azp": "secret", "org": "a"} | {"azp": "secret"}              | the entry org
            {"azp": "secret"}             |                                | the entry azp
            {"azp": "secret"}             | {"org": "a", "azp": "secret"}  |
            """)
    void i3_aChangeOfTokenClaims_mustBeForced_unlessItOnlyAddsEntries(String before, String after, String refusal)
            throws IOException {
        if (before != null) {
            section.set("token-claims", new ObjectMapper().readTree(before));
        }
        TestNamespaces gateway = start();
        String crl = TestCrls.of(ca);
        update("apply", gateway, crl);
        section.remove("token-claims");
        if (after != null) {
            section.set("token-claims", new ObjectMapper().readTree(after));
        }

        if (refusal != null) {
            Throwable refused = catchThrowable(() -> update("apply", gateway, crl));
            assertThat(refused).hasMessageContaining(refusal).hasMessageNotContaining("secret");
            followAdvice(refused);
        }
        update("apply", gateway, crl);

        assertThat(store.rows.get(Kind.NAMESPACE, "alpha").contains("token-claims"))
                .isEqualTo(after != null);
    }

    @Test
    void i3_anOmittedCaOfTheKeySet_isRefused() throws IOException {
        section.put("jwks", "https://localhost:1/keys").put("jwks-ca", "ca");
        TestNamespaces gateway = start();
        update("reload", gateway, TestCrls.of(ca));
        section.remove("jwks-ca");

        assertThatThrownBy(() -> update("reload", gateway, TestCrls.of(ca))).hasMessageContaining("omits jwks-ca");
    }

    @Test
    void chunks_areDeletedOnceNoRecordUsesThem_butNotByAGatewayWithAnOutdatedRecord() throws IOException {
        TestNamespaces gateway = start();
        AtomicReference<TestNamespaces> outdated = new AtomicReference<>();
        store.race = () -> outdated.set(start());
        apply(gateway, largeCrl(1));
        Set<String> first = Set.copyOf(store.rows.row(Kind.TRUST_CHUNK).keySet());
        clock.advance(Duration.ofMinutes(2));
        outdated.get().state.prune();
        gateway.state.prune();
        assertThat(store.rows.row(Kind.TRUST_CHUNK).keySet()).isNotEmpty().isEqualTo(first);

        apply(gateway, largeCrl(2));
        gateway.state.prune();
        assertThat(store.rows.row(Kind.TRUST_CHUNK).keySet()).isNotEmpty().doesNotContainAnyElementsOf(first);

        gateway.records.remove("alpha", gateway.records.find("alpha").orElseThrow(), List.of());
        clock.advance(Duration.ofMinutes(2));
        gateway.state.prune();
        assertThat(store.rows.columnKeySet()).isEmpty();
    }

    @Test
    void aSlowUploadWhoseChunksWereDeleted_writesThemAgain() {
        store.race = () -> {
            clock.advance(Duration.ofMinutes(2));
            start().state.prune();
            assertThat(store.rows.columnKeySet()).isEmpty();
        };
        apply(start(), largeCrl(1));
        start();
        assertRevoked();
    }

    @Test
    void storedTrust_isServedWhateverTheClockShows() {
        apply(start(), TestCrls.of(ca, node));
        for (int days : List.of(-1, 100_000)) {
            clock.advance(Duration.ofDays(days));
            start();
            assertRevoked();
        }
    }

    @Test
    void aStoredDevelopmentCa_withoutDevMode_raisesAnAlarm_insteadOfStoppingTheStart() {
        apply(start(), TestCrls.of(ca));
        GatewayConfig dev = config;
        config = withoutDevMode();
        TestNamespaces gateway = start();
        assertThat(policies.served()).isEmpty();
        assertThat(alarms.all()).singleElement().asString().contains("is a development CA");
        gateway.configure(dev);
        assertThat(policies.served()).containsExactly(ALPHA);
        assertThat(alarms.all()).isEmpty();
    }

    @Test
    void i3_aRefusedCrl_keepsItsAlarm_whenAnotherFaultEnds() {
        TestNamespaces gateway = start();
        apply(gateway, TestCrls.numbered(ca, 1));
        gateway.served.reportRefusal(ALPHA, List.of("crl"));

        gateway.configure(withoutDevMode());
        gateway.configure(config);
        assertThat(alarms.all()).hasSize(1);

        apply(gateway, TestCrls.numbered(ca, 2));
        assertThat(alarms.all()).isEmpty();
    }

    private GatewayConfig withoutDevMode() {
        return new GatewayConfig(
                config.settings().with(Setting.DEV, false),
                List.of(),
                Map.of(),
                config.explicitTimeouts(),
                config.directory());
    }

    @Test
    void i2_anUnreachableKeySetUrl_isRefused_butDoesNotDelayTheCrlIfAnotherGatewayStoredIt() throws IOException {
        TestNamespaces other = start();
        TestNamespaces gateway = start();
        apply(gateway, TestCrls.of(ca));
        section.put("jwks", "https://localhost:1/keys");
        assertThatThrownBy(() -> apply(gateway, TestCrls.of(ca, node))).hasMessageContaining("could not be fetched");

        // A first import does not try the URL, so it stands in for a gateway that can reach it.
        other.editor.importSection(definition(TestCrls.of(ca, node)).trust(), NamespaceSettings.NONE, false);
        gateway.records.findLatest("alpha");
        gateway.served.update();
        assertRevoked();
        assertThat(policies.usableKeyCount(ALPHA)).isEqualTo(1);
    }

    @Test
    void i3_aNewNamespaceWithAnUnreachableKeySetUrl_isRefused() {
        TestNamespaces gateway = start();
        section.put("jwks", "https://localhost:1/keys");

        assertThatThrownBy(() -> apply(gateway, TestCrls.of(ca))).hasMessageContaining("could not be fetched");
        assertThat(gateway.records.all()).isEmpty();
    }

    @Test
    void aPrivateKeyInTheKeySet_isNotStored_andStaysUnusable() throws Exception {
        ECKey exposed = new ECKeyGenerator(Curve.P_256).keyID("exposed").generate();
        JWK valid = JWKSet.parse(new String(keys, UTF_8)).getKeys().getFirst();
        keys = new JWKSet(List.of(valid, exposed)).toString(false).getBytes(UTF_8);
        TestNamespaces gateway = start();

        apply(gateway, TestCrls.of(ca));

        ExternalTrust stored = gateway.records.load(
                ALPHA, gateway.records.find("alpha").orElseThrow().external());
        assertThat(stored.jwks().read("", 10_000))
                .asString()
                .contains(exposed.getX().toString())
                .doesNotContain(exposed.getD().toString());
        assertThat(policies.usableKeyCount(ALPHA)).isEqualTo(1);
        assertThat(alarms.all()).singleElement().asString().contains("secret parameter 'd'");
    }

    @Test
    void aPrivateKeyInTheBundle_isNotStored() throws IOException {
        String key = Files.readString(dir.resolve("alpha/node-1/key.pem"));
        bundle += key + key.replaceFirst("\n", "\nProc-Type: 4,ENCRYPTED\n\n");
        TestNamespaces gateway = start();
        apply(gateway, TestCrls.of(ca));
        ExternalTrust stored = gateway.records.load(
                ALPHA, gateway.records.find("alpha").orElseThrow().external());
        assertThat(stored.trustBundle().read("", 10_000))
                .asString()
                .contains("CERTIFICATE")
                .doesNotContain("PRIVATE");
    }

    private static long claimed(TestNamespaces gateway) {
        return gateway.quotas.budget().memory().claimed();
    }

    /** Lets another tenant take the whole budget, and returns the release. */
    private static Runnable exhaust(TestNamespaces gateway) {
        GatewayBudget budget = gateway.quotas.budget();
        budget.of("greedy").addRecords(budget.memory().capacity());
        return () -> budget.of("greedy").addRecords(-budget.memory().capacity());
    }

    @ParameterizedTest
    @ValueSource(strings = {"crl", "trust-bundle", "jwks"})
    void i4_aFileWithoutRoom_isRefused_andRaisesAnAlarm(String file) {
        TestNamespaces gateway = start();
        String active = TestCrls.numbered(ca, 1, node);
        apply(gateway, active);
        String stored = store.rows.toString();
        Runnable release = exhaust(gateway);
        UnaryOperator<String> padding = key -> "\n".repeat(key.equals(file) ? 100_000 : 0);
        bundle += padding.apply("trust-bundle");
        keys = (new String(keys, UTF_8) + padding.apply("jwks")).getBytes(UTF_8);
        String crl = TestCrls.numbered(ca, 2) + padding.apply("crl");

        assertThatThrownBy(() -> apply(gateway, crl)).hasMessageContaining("memory budget");
        assertThatThrownBy(() -> gateway.editor.importSection(definition(crl).trust(), NamespaceSettings.NONE, false))
                .hasMessageContaining("memory budget");
        assertThatThrownBy(() -> gateway.editor.importSection(
                        definition(crl.replace("X509", "none")).trust(), NamespaceSettings.NONE, false))
                .as("a retry parses nothing")
                .hasMessageContaining("memory budget");
        assertThat(store.rows).hasToString(stored);
        assertRevoked();
        assertThat(alarms.all()).singleElement().asString().contains("TRUST_POLICY", "memory budget");

        release.run();
        apply(gateway, active);
        assertThat(alarms.all()).as("after a change that keeps the earlier CRL").hasSize(1);
        apply(gateway, crl);
        assertThat(alarms.all()).isEmpty();
    }

    @Test
    void i4_aKubernetesRuleWithoutRoom_isRefused() throws IOException {
        TestNamespaces gateway = start();
        Instant now = clock.instant();
        Issuance issued = new Issuance("ana", now, List.of(Authority.of(1, "", "", "", now)), now, null, null, null);
        NamespaceRecord beta = new NamespaceRecord(
                "beta", "id", 0, null, NamespaceRecord.Source.API, NamespaceSettings.NONE, issued, null, null, null);
        gateway.records.put(null, beta, Map.of(), List.of());
        exhaust(gateway);
        KubernetesRule rule =
                new KubernetesRule("a", "a", "a", NodeIdRange.DEFAULT, "a", "https://a", bundle.repeat(10));
        NamespaceSettings rules = NamespaceSettings.NONE
                .with(NamespaceKey.CREDENTIAL_LIFETIME, Duration.ofDays(1))
                .with(NamespaceKey.KUBERNETES, rule);

        assertThatThrownBy(() -> gateway.editor.apply(
                        TestNamespaces.toApply(new NamespaceDocument(new NamespaceName("beta"), rules)),
                        NamespaceEditor.Step.STORE,
                        (_, _) -> List.of()))
                .hasMessageContaining("memory budget");
        assertThat(gateway.records.findLatest("beta")).contains(beta);
    }

    @Test
    void i4_aStoredCrl_isChargedAndServedEverywhere_andReplacingItNeedsNoRoom() throws IOException {
        TestNamespaces writer = start();
        TestNamespaces replica = start();
        apply(writer, largeCrl(1));
        long charge = claimed(writer);
        assertThat(charge).isGreaterThan(1 << 20);

        Runnable release = exhaust(replica);
        replica.records.findLatest("alpha");
        replica.served.update();
        assertRevoked();
        apply(replica, largeCrl(2));
        release.run();
        assertThat(List.of(claimed(replica), claimed(start()))).containsOnly(charge);

        apply(replica, TestCrls.numbered(ca, 3));
        assertThat(claimed(replica)).isZero();
    }

    @Test
    void i4_atStartup_onlyALargeChangeWaitsForTheRegistry() throws IOException {
        NamespaceDocument large = definition(largeCrl(1));

        assertThat(start().editor.importSection(large.trust(), NamespaceSettings.NONE, true))
                .hasToString("RETRY");
        assertThat(start().editor.importSection(large.trust(), NamespaceSettings.NONE, false))
                .hasToString("APPLIED");
        assertThat(start().editor.importSection(definition(largeCrl(2)).trust(), NamespaceSettings.NONE, true))
                .hasToString("APPLIED");
    }

    @Test
    void d3_aRecordThatCannotBeCharged_affectsOnlyItsNamespace() throws IOException {
        store.rows.put(Kind.TRUST_CHUNK, "alpha/1", """
                {"namespace": "not a name", "content": "", "stored_at": "2030-01-02T03:04:05Z"}""");
        DamagedRecords damaged = new DamagedRecords(store);

        new Namespaces(damaged, (_, _, _) -> {}, TestQuotas.unlimitedBudget(), clock);

        assertThat(damaged.problems()).containsOnlyKeys(ALPHA);
    }
}
