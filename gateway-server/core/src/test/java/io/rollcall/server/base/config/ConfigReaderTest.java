package io.rollcall.server.base.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.base.Strings;
import com.google.common.collect.Maps;
import io.rollcall.server.access.limits.Quotas;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.base.system.OpenFiles;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

class ConfigReaderTest {
    private static final String MINIMAL = """
            tls-certificate: tls/cert.pem
            tls-key-file: tls/key.pem
            trust-domain: example.org
            namespaces:
              alpha:
                trust-bundle: alpha/ca.pem
                jwks: alpha/jwks.json
                issuer: https://issuer.example.org
            """;

    private static final String NO_NAMESPACES = MINIMAL.substring(0, MINIMAL.indexOf("namespaces:"));

    @TempDir
    private Path dir;

    /**
     * Settings that affect nodes must be the same on all gateways of a gateway cluster. Local settings, such as the
     * listen port, may differ.
     */
    @Test
    void clusterWideSettings_includeOnlyThoseThatAffectNodes() throws IOException {
        GatewayConfig started = read(MINIMAL);
        GatewayConfig changed = read(MINIMAL + "port: 9000\nnode-timeout: 61s\nquota-nodes: 7\ntls-min-version: '1.3'");
        Map<String, String> common = started.clusterWideSettings(started);
        assertThat(Maps.difference(common, changed.clusterWideSettings(changed)).entriesDiffering())
                .containsOnlyKeys("node-timeout", "quota-nodes", "tls-min-version");
        assertThat(Maps.difference(common, started.clusterWideSettings(changed)).entriesDiffering())
                .as("after a reload")
                .containsOnlyKeys("quota-nodes");
    }

    @ParameterizedTest
    @CsvSource({"INFO,info", "DEBUG,debug", "WARNING,warn", "CRITICAL,error"})
    void logLevelsOfLegacyStartScripts_areAccepted(String legacy, String level) throws IOException {
        assertThat(read(MINIMAL + "log-level: " + legacy).get(Setting.LOG_LEVEL))
                .isEqualTo(level);
    }

    @Test
    void everyDefaultAndChoice_meansTheSameInTheFileAsInAnOption() throws IOException {
        Path file = Files.writeString(dir.resolve("minimal.yaml"), MINIMAL);
        for (Setting<?> setting : Setting.all()) {
            List<String> values = new ArrayList<>(setting.choices());
            values.add(Strings.nullToEmpty(setting.defaultValue()));
            values.removeIf(value -> value.isEmpty()
                    || value.equals("etcd")
                    || List.of(Setting.DATA_DIR, Setting.PEER_PORT).contains(setting));
            for (String value : values) {
                assertThat(read(MINIMAL + setting + ": " + value).get(setting))
                        .as("%s: %s", setting, value)
                        .isEqualTo(ConfigReader.read(file, Map.of(setting.name(), value))
                                .get(setting));
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"oidc-client-id, 1234567890123.4567890123456", "force-tls-ca, 0012e4567890", "audience, no"})
    void aValue_keepsItsText(String name, String value) throws IOException {
        Setting<?> setting = Setting.all().get(Setting.names().indexOf(name));
        assertThat((Object) read(MINIMAL + name + ": " + value).get(setting)).isIn(value, Optional.of(value));
    }

    @ParameterizedTest
    @CsvSource({"yes, true", "On, true", "TRUE, true", "No, false", "off, false", "False, false"})
    void aBoolean_hasTheSpellingsOfYaml(String text, boolean value) throws IOException {
        assertThat(read(MINIMAL + "audit-stdout: " + text).get(Setting.AUDIT_STDOUT))
                .isEqualTo(value);
    }

    @ParameterizedTest
    @ValueSource(strings = {"data-dir:", "peer-crl: null", "public-addresses: ~"})
    void aKeyWithoutAValue_isRefused(String line) {
        assertThatThrownBy(() -> read(MINIMAL + line))
                .hasMessageContaining(line.substring(0, line.indexOf(':')) + ": has no value");
    }

    @Test
    void aPlainNumber_meansSeconds_onlyInAnOption() throws IOException {
        Path file = Files.writeString(dir.resolve("minimal.yaml"), MINIMAL);
        assertThat(Setting.all())
                .filteredOn(
                        setting -> setting.valueLabel().equals("DURATION") && !setting.equals(Setting.AUDIT_RETENTION))
                .isNotEmpty()
                .allSatisfy(setting -> {
                    String seconds = setting.equals(Setting.HANDSHAKE_TIMEOUT) ? "6" : "60";
                    assertThat(ConfigReader.read(file, Map.of(setting.name(), seconds)))
                            .isEqualTo(read(MINIMAL + setting + ": " + seconds + "s"));
                    assertThatThrownBy(() -> read(MINIMAL + setting + ": 60")).hasMessageContaining("; add a unit");
                });
        assertThat(ConfigReader.read(file, Map.of("heartbeat-interval", "2.5")).get(Setting.HEARTBEAT_INTERVAL))
                .hasMillis(2_500);
        assertThatThrownBy(() -> ConfigReader.read(file, Map.of("audit-retention", "90")))
                .hasMessageContaining("expected a duration from 1m to 3660d; add a unit");
        assertThatThrownBy(() -> read(MINIMAL + "    node-timeout: 90"))
                .hasMessageContaining("namespaces.alpha.node-timeout: '90' (expected a duration");
    }

    @Test
    void omittedSettings_haveTheirDefaults() throws IOException {
        GatewayConfig config = read(MINIMAL);
        assertThat(config.get(Setting.HOST)).isEqualTo("localhost");
        assertThat(config.get(Setting.PORT)).isEqualTo(8090);
        assertThat(config.get(Setting.CONSOLE_PORT)).isEqualTo(8443);
        assertThat(config.get(Setting.DATA_DIR)).isEqualTo(Path.of("data").toAbsolutePath());
        assertThat(config.get(Setting.LOG_LEVEL)).isEqualTo("info");
        assertThat(config.get(Setting.HEARTBEAT_INTERVAL)).isEqualTo(Duration.ofSeconds(30));
        assertThat(config.get(Setting.SUSPECT_AFTER)).isEmpty();
        assertThat(config.get(Setting.NODE_TIMEOUT)).isEqualTo(Duration.ofSeconds(300));
        assertThat(config.get(Setting.FAILED_RETENTION)).isEqualTo(Duration.ofHours(1));
        assertThat(config.get(Setting.STREAM_GRACE)).isEqualTo(Duration.ofSeconds(2));
        assertThat(config.get(Setting.DEV)).isFalse();
        assertThat(config.get(Setting.AUDIENCE)).isEqualTo("rollcall-gateway");
        assertThat(config.get(Setting.MAX_TOKEN_LIFETIME)).isEqualTo(Duration.ofHours(1));
        assertThat(config.get(Setting.JWKS_REFRESH)).isEqualTo(Duration.ofSeconds(60));
        assertThat(config.get(Setting.JWKS_OUTAGE_TOLERANCE)).isEqualTo(Duration.ofHours(1));
        assertThat(config.namespaces().getFirst().trustOnDisk().crl()).isEmpty();
        assertThat(config.ownSettings()
                        .get(config.namespaces().getFirst().name())
                        .allowsDiscoveryWithoutToken())
                .isFalse();
        assertThat(config.get(Setting.MAX_CONNECTION_AGE)).isEqualTo(Duration.ofHours(1));
        assertThat(config.get(Setting.TLS_MIN_VERSION)).isEqualTo("1.2");
        assertThat(config.get(Setting.HANDSHAKE_TIMEOUT)).isEqualTo(Duration.ofSeconds(10));
        assertThat(config.get(Setting.MAX_CERTIFICATE_CHAIN_SIZE)).isEqualTo(16_384);
        assertThat(config.get(Setting.MAX_HEADER_SIZE)).isEqualTo(8_192);
        assertThat(config.get(Setting.KEEPALIVE_MIN_TIME)).isEqualTo(Duration.ofSeconds(10));
        assertThat(config.get(Setting.KEEPALIVE_INTERVAL)).isEqualTo(Duration.ofSeconds(60));
    }

    @Test
    void defaultMaxConnections_fitsTheOpenFileLimit() throws IOException {
        long available = OpenFiles.limit() - OpenFiles.RESERVED;
        assertThat(read(MINIMAL).get(Setting.MAX_CONNECTIONS)).isEqualTo((int) Math.min(20_000, available));
    }

    @Test
    void explicitMaxConnections_isKeptAboveTheOpenFileLimit() throws IOException {
        assertThat(read(MINIMAL + "max-connections: 1000000\n").get(Setting.MAX_CONNECTIONS))
                .isEqualTo(1_000_000);

        Path file = Files.writeString(dir.resolve("gateway.yaml"), MINIMAL);
        GatewayConfig fromOption = ConfigReader.read(file, Map.of("max-connections", "1000000"));
        assertThat(fromOption.get(Setting.MAX_CONNECTIONS)).isEqualTo(1_000_000);
    }

    @Test
    void settingsRequiringRestart_excludeReloadableSettings() throws IOException {
        GatewayConfig before = read(MINIMAL + "port: 1\n");
        GatewayConfig after = read(MINIMAL + "port: 2\nlog-level: debug\naudience: other\nnode-timeout: 10m\n");

        assertThat(before.settingsRequiringRestart(after)).containsExactly("port", "node-timeout");
        assertThat(before.settingsRequiringRestart(before)).isEmpty();
    }

    @Test
    void anEmptyCrlPath_isRejected() {
        assertThatThrownBy(() -> read(MINIMAL + "    crl:\n"))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining("namespaces.alpha.crl: has no value");
    }

    @Test
    void explicitValues_areParsed() throws IOException {
        GatewayConfig config = read(MINIMAL + "    crl: alpha/crl.pem\n    require-token-binding: false\n"
                + "    discovery-credentials: certificate\n" + """
                dev: true
                host: 0.0.0.0
                port: 1
                console-port: 2
                data-dir: kept
                log-level: debug
                heartbeat-interval: 1s
                suspect-after: 1.5s
                node-timeout: 4s
                failed-retention: 10m
                stream-grace: 3s
                audience: other
                max-token-lifetime: 31d
                jwks-refresh: 5s
                jwks-outage-tolerance: 10m
                max-connection-age: 2h
                max-connections: 7
                tls-min-version: 1.3
                handshake-timeout: 3s
                max-certificate-chain-size: 20KiB
                max-header-size: 5KiB
                keepalive-min-time: 12s
                keepalive-interval: 13s
                """);
        assertThat(config.get(Setting.HOST)).isEqualTo("0.0.0.0");
        assertThat(config.get(Setting.PORT)).isEqualTo(1);
        assertThat(config.get(Setting.CONSOLE_PORT)).isEqualTo(2);
        assertThat(config.get(Setting.DATA_DIR)).isEqualTo(dir.resolve("kept"));
        assertThat(config.get(Setting.LOG_LEVEL)).isEqualTo("debug");
        assertThat(config.get(Setting.TLS_CERTIFICATE)).isEqualTo(dir.resolve("tls/cert.pem"));
        assertThat(config.get(Setting.TLS_KEY_FILE)).isEqualTo(dir.resolve("tls/key.pem"));
        assertThat(config.get(Setting.HEARTBEAT_INTERVAL)).isEqualTo(Duration.ofSeconds(1));
        assertThat(config.get(Setting.SUSPECT_AFTER)).hasValue(Duration.ofMillis(1500));
        assertThat(config.get(Setting.NODE_TIMEOUT)).isEqualTo(Duration.ofSeconds(4));
        assertThat(config.get(Setting.FAILED_RETENTION)).isEqualTo(Duration.ofMinutes(10));
        assertThat(config.get(Setting.STREAM_GRACE)).isEqualTo(Duration.ofSeconds(3));
        assertThat(config.get(Setting.MAX_CONNECTIONS)).isEqualTo(7);
        assertThat(config.get(Setting.MAX_CONNECTION_AGE)).isEqualTo(Duration.ofHours(2));
        assertThat(config.get(Setting.TLS_MIN_VERSION)).isEqualTo("1.3");
        assertThat(config.get(Setting.HANDSHAKE_TIMEOUT)).isEqualTo(Duration.ofSeconds(3));
        assertThat(config.get(Setting.MAX_CERTIFICATE_CHAIN_SIZE)).isEqualTo(20_480);
        assertThat(config.get(Setting.MAX_HEADER_SIZE)).isEqualTo(5_120);
        assertThat(config.get(Setting.KEEPALIVE_MIN_TIME)).isEqualTo(Duration.ofSeconds(12));
        assertThat(config.get(Setting.KEEPALIVE_INTERVAL)).isEqualTo(Duration.ofSeconds(13));
        assertThat(config.get(Setting.DEV)).isTrue();
        assertThat(config.get(Setting.TRUST_DOMAIN)).isEqualTo("example.org");
        assertThat(config.get(Setting.AUDIENCE)).isEqualTo("other");
        assertThat(config.get(Setting.MAX_TOKEN_LIFETIME)).isEqualTo(Duration.ofDays(31));
        assertThat(config.get(Setting.JWKS_REFRESH)).isEqualTo(Duration.ofSeconds(5));
        assertThat(config.get(Setting.JWKS_OUTAGE_TOLERANCE)).isEqualTo(Duration.ofMinutes(10));
        assertThat(config.namespaces())
                .containsExactly(new NamespaceConfig(
                        new NamespaceName("alpha"),
                        Map.of(
                                "issuer",
                                "https://issuer.example.org",
                                "jwks-rsa-algorithm",
                                "RS256",
                                "require-token-binding",
                                "false"),
                        Map.of(
                                "trust-bundle",
                                dir.resolve("alpha/ca.pem"),
                                "crl",
                                dir.resolve("alpha/crl.pem"),
                                "jwks",
                                dir.resolve("alpha/jwks.json"))));
        assertThat(config.ownSettings().get(new NamespaceName("alpha")).allowsDiscoveryWithoutToken())
                .isTrue();
    }

    @Test
    void quotas_useGatewayDefaults_unlessTheNamespaceOverridesThem() throws IOException {
        NamespaceName alpha = new NamespaceName("alpha");
        Settings defaults = TestQuotas.settingsIn(read(MINIMAL)).get(alpha);
        assertThat(defaults).isEqualTo(TestSettings.DEFAULTS.perNamespace());
        assertThat(defaults.get(Setting.QUOTA_NODES)).isEqualTo(10_000);
        assertThat(defaults.get(Setting.QUOTA_NODE_IDS)).isEqualTo(100_000);
        assertThat(defaults.get(Setting.QUOTA_CONNECTIONS)).isEqualTo(10_000);
        assertThat(defaults.get(Setting.QUOTA_METADATA)).isEqualTo(16 << 20);
        assertThat(defaults.get(Setting.QUOTA_WRITE_RATE)).isEqualTo(200);
        assertThat(defaults.get(Setting.QUOTA_READ_RATE)).isEqualTo(500);
        assertThat(defaults.get(Setting.QUOTA_NODE_WRITE_RATE)).isEqualTo(1);

        Settings overridden = TestQuotas.settingsIn(
                        read(MINIMAL + "    quota-nodes: 5\n    quota-read-rate: 7\n" + """
                quota-nodes: 3
                quota-node-ids: 9
                quota-connections: 4
                quota-metadata: 6KiB
                quota-write-rate: 8
                quota-node-write-rate: 3
                """))
                .get(alpha);
        assertThat(overridden)
                .isEqualTo(defaults.with(Setting.QUOTA_NODES, 5)
                        .with(Setting.QUOTA_NODE_IDS, 9)
                        .with(Setting.QUOTA_CONNECTIONS, 4)
                        .with(Setting.QUOTA_METADATA, 6_144L)
                        .with(Setting.QUOTA_WRITE_RATE, 8)
                        .with(Setting.QUOTA_READ_RATE, 7)
                        .with(Setting.QUOTA_NODE_WRITE_RATE, 3));
    }

    @ParameterizedTest
    @CsvSource({
        "1, 1000, 2500, 13421772, 6710886",
        "1000, 1000, 2500, 13421772, 6710886",
        "5000, 5000, 12500, 67108864, 33554432",
        "default, 10000, 25000, 134217728, 67108864",
        "1000000, 1000000, 2500000, 13421772800, 6710886400"
    })
    void i4_theLimitsOnCalls_followTheConnections_downToAFloor(
            String connections, int watchers, int calls, long callMemory, long buffered) throws IOException {
        GatewayConfig config = read(MINIMAL + "    quota-connections: " + connections);
        assertThat(Quotas.from(TestQuotas.settingsIn(config).get(new NamespaceName("alpha"))))
                .extracting(Quotas::watchers, Quotas::calls, Quotas::callMemory, Quotas::bufferedBytes)
                .containsExactly(watchers, calls, callMemory, buffered);
    }

    @Test
    void auditRetention_isConfiguredByTimeAndSize() throws IOException {
        GatewayConfig initial = read(MINIMAL);
        assertThat(initial.get(Setting.AUDIT_MAX_SIZE)).isEqualTo(2L << 30);
        assertThat(initial.get(Setting.AUDIT_RETENTION)).isEqualTo(Duration.ofDays(30));
        GatewayConfig small = read(MINIMAL + "audit-max-size: 4MiB\naudit-retention: 2d\n");
        assertThat(small.get(Setting.AUDIT_MAX_SIZE)).isEqualTo(4L << 20);
        assertThat(small.get(Setting.AUDIT_RETENTION)).isEqualTo(Duration.ofDays(2));
    }

    @Test
    void theBootstrapPolicy_isAGatewayDefault_thatANamespaceCanOverride() throws IOException {
        assertThat(policyOfAlpha("")).isEqualTo("once");
        assertThat(policyOfAlpha("bootstrap-policy: when-empty\n")).isEqualTo("when-empty");
        assertThat(policyOfAlpha("    bootstrap-policy: once\nbootstrap-policy: when-empty\n"))
                .isEqualTo("once");
        assertThatThrownBy(() -> policyOfAlpha("    bootstrap-policy: always\n"))
                .hasMessageContaining("namespaces.alpha.bootstrap-policy: 'always'")
                .hasMessageContaining("when-empty");
    }

    @Test
    void aNamespace_canHaveItsOwnTiming_withinFixedBounds() throws IOException {
        assertThat(timingOfAlpha("node-timeout: 100s\n")).isEmpty();
        assertThat(timingOfAlpha("    node-timeout: 63s\n")).contains(new LeaseTiming(30_000, 63_000));
        assertThat(timingOfAlpha("    heartbeat-interval: 1s\n")).contains(new LeaseTiming(1_000, 300_000));
        assertThatThrownBy(() -> timingOfAlpha("    node-timeout: 62s\n"))
                .hasMessageContaining("namespaces.alpha.node-timeout: 62s (expected: 63s to 1d)");
        assertThatThrownBy(() -> timingOfAlpha("    heartbeat-interval: 999ms\n"))
                .hasMessageContaining("namespaces.alpha.heartbeat-interval: 999ms (expected: 1s to 1h)");
    }

    private Optional<LeaseTiming> timingOfAlpha(String lines) throws IOException {
        return TestQuotas.settingsIn(read(MINIMAL + lines))
                .get(new NamespaceName("alpha"))
                .leaseTiming();
    }

    private String policyOfAlpha(String lines) throws IOException {
        return TestQuotas.settingsIn(read(MINIMAL + lines))
                .get(new NamespaceName("alpha"))
                .get(Setting.BOOTSTRAP_POLICY);
    }

    @Test
    void invalidQuotas_areReported() {
        assertThatThrownBy(() -> read(MINIMAL + "    quota-node: 5\n    quota-read-rate: none\n"))
                .hasMessageContaining("namespaces.alpha.quota-node: unknown key; did you mean 'quota-nodes'?")
                .hasMessageContaining(
                        "namespaces.alpha.quota-read-rate: 'none' (expected a number from 1 to 10000000)");
    }

    @Test
    void theCommandLine_overridesTheFile() throws IOException {
        Path file = Files.writeString(dir.resolve("gateway.yaml"), MINIMAL + "port: 1\n");
        assertThat(ConfigReader.read(file, Map.of("port", "2")).get(Setting.PORT))
                .isEqualTo(2);
    }

    @Test
    void jwksUrl_mustUseHttps() throws IOException {
        GatewayConfig config = read(MINIMAL.replace("alpha/jwks.json", "https://keys.example.org/jwks"));
        assertThat(config.namespaces().getFirst().trustOnDisk().jwksUrl())
                .hasValue(URI.create("https://keys.example.org/jwks"));
        assertThatThrownBy(() -> read(MINIMAL.replace("alpha/jwks.json", "http://keys.example.org/jwks")))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining("expected a file or an https URL");
    }

    @Test
    void jwksCa_isAllowedOnlyWithAnHttpsUrl() throws IOException {
        String https = MINIMAL.replace("alpha/jwks.json", "https://keys.example.org/jwks");
        NamespaceConfig namespace =
                read(https + "    jwks-ca: keys/ca.pem\n").namespaces().getFirst();
        assertThat(namespace.paths()).containsEntry("jwks-ca", dir.resolve("keys/ca.pem"));
        assertThat(namespace.files()).containsExactly(dir.resolve("alpha/ca.pem"), dir.resolve("keys/ca.pem"));
        assertThatThrownBy(() -> read(MINIMAL + "    jwks-ca: keys/ca.pem\n"))
                .hasMessage("namespaces.alpha.jwks-ca: 'keys/ca.pem' (allowed only if jwks is an https URL)");
        assertThatThrownBy(() -> read(https + "    jwks-ca: ''\n"))
                .hasMessage("namespaces.alpha.jwks-ca: expected a value");
    }

    @Test
    void rsaAlgorithm_isConfigurable() throws IOException {
        assertThat(read(MINIMAL).namespaces().getFirst().trustOnDisk().rsaAlgorithm())
                .isEqualTo("RS256");
        assertThat(read(MINIMAL + "    jwks-rsa-algorithm: PS512\n")
                        .namespaces()
                        .getFirst()
                        .trustOnDisk()
                        .rsaAlgorithm())
                .isEqualTo("PS512");
        assertThatThrownBy(() -> read(MINIMAL + "    jwks-rsa-algorithm: HS256\n"))
                .hasMessage("namespaces.alpha.jwks-rsa-algorithm: 'HS256' (expected one of [RS256, RS384, RS512, PS256,"
                        + " PS384, PS512])");
    }

    @Test
    void issuer_isOptionalOnlyWithoutTokenBinding() throws IOException {
        String withoutIssuer = MINIMAL.replace("    issuer: https://issuer.example.org\n", "");
        assertThat(read(withoutIssuer + "    require-token-binding: false\n")
                        .namespaces()
                        .getFirst()
                        .trustOnDisk()
                        .issuer())
                .isEmpty();
        assertThatThrownBy(() -> read(withoutIssuer)).hasMessage("namespaces.alpha.issuer: missing");
        assertThatThrownBy(() -> read(withoutIssuer + "    require-token-binding: false\n    issuer: ''\n"))
                .hasMessage("namespaces.alpha.issuer: expected a value");
    }

    @Test
    void allErrors_areReportedTogether() {
        assertThatThrownBy(() -> read("port: 70000\nheartbeat-interval: 10s\nnode-timeout: 5s\nhots: x\n"))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining("port: '70000' (expected a number from 0 to 65535)")
                .hasMessageContaining("hots: unknown key; did you mean 'host'?")
                .hasMessageContaining("node-timeout: 5s (expected: more than heartbeat-interval, which is 10s)")
                .hasMessageContaining("namespaces: missing")
                .hasMessageContaining("tls-certificate: missing");
    }

    @Test
    void allEtcdErrors_areReportedTogether() throws IOException {
        assertThatThrownBy(() -> read(MINIMAL + "store: etcd\netcd-certificate: a.pem\ncluster-lease-ttl: 2500ms\n"))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining("etcd-endpoints: missing (store is etcd, so list the etcd members")
                .hasMessageContaining("etcd-certificate, etcd-key-file: only one is set (set both or neither)")
                .hasMessageContaining(
                        "etcd-ca: missing (connecting to etcd without TLS is allowed only with dev: true)")
                .hasMessageContaining("cluster-lease-ttl: 2500ms (expected: whole seconds)");
        assertThatThrownBy(() -> read(MINIMAL + "cluster-grace: 2h\n")).hasMessageContainingAll("cluster-grace", "1h");
        String withoutTls = NO_NAMESPACES + "store: etcd\netcd-endpoints: 'localhost:2379, [::1]:2379'\n";
        assertThatThrownBy(() -> read(withoutTls)).hasMessageContaining("etcd-ca: missing");
        assertThat(read(withoutTls + "dev: true\n").get(Setting.ETCD_ENDPOINTS)).hasSize(2);
    }

    @Test
    void etcdEndpoints_mayBeUrls_whoseSchemeAgreesWithEtcdCa() throws IOException {
        String onEtcd = NO_NAMESPACES + "dev: true\nstore: etcd\netcd-endpoints: ";
        String ca = "\netcd-ca: ca.pem\n";
        assertThat(read(onEtcd + "http://etcd_1:2379/, HTTP://[::1], c:1\n").get(Setting.ETCD_ENDPOINTS))
                .map(Object::toString)
                .containsExactly("http://etcd_1:2379", "http://[::1]:2379", "c:1");
        assertThat(read(onEtcd + "https://a:2379" + ca).get(Setting.ETCD_ENDPOINTS))
                .hasSize(1);
        assertThatThrownBy(() -> read(onEtcd + "https://a:2379\n"))
                .hasMessageContaining("etcd-endpoints: https://a:2379 uses TLS, but etcd-ca is not set");
        assertThatThrownBy(() -> read(onEtcd + "http://a:2379" + ca))
                .hasMessageContaining("etcd-endpoints: http://a:2379 does not use TLS, but etcd-ca is set");
        for (String invalid : List.of("unix://a:2379", "http://a:2379/v3", "http://root@a:2379")) {
            assertThatThrownBy(() -> read(onEtcd + invalid + "\n"))
                    .hasMessageContaining("host:port, http://host:port or https://host:port");
        }
        assertThatThrownBy(() -> read(onEtcd + "10.0.0.256:2379\n")).hasMessageContaining("from 0 to 255");
        assertThatThrownBy(() -> read(onEtcd + "a:2379\netcd-certificate: a.pem\netcd-key-file: a.key\n"))
                .hasMessageContaining("etcd-certificate: has no effect without etcd-ca");
    }

    @Test
    void anHttpsUrlWithAnUnderscoreInItsHost_isRefused_withTheReason() {
        assertThatThrownBy(() -> read(MINIMAL.replace("alpha/jwks.json", "https://keys_1/jwks")))
                .hasMessageContaining("a host name without underscores");
        assertThatThrownBy(() -> read(MINIMAL + "oidc-issuer: https://sso_1:8443/realm\n"))
                .hasMessageContaining("a host name without underscores");
    }

    @Test
    void proxyHeaders_areAcceptedOnlyOnTheListedPorts() throws IOException {
        String balanced = MINIMAL + "proxy-protocol-from: 10.0.0.2\n";
        assertThat(read(balanced).balancersOf("node")).hasSize(1);
        assertThat(read(balanced).balancersOf("console")).isEmpty();
        assertThat(read(balanced + "proxy-protocol-ports: console, enroll\n").balancersOf("node"))
                .isEmpty();
        assertThatThrownBy(() -> read(balanced + "proxy-protocol-ports: 8443\n"))
                .hasMessageContainingAll("proxy-protocol-ports", "console");
    }

    @Test
    void anInvalidSetting_causesNoErrorForRelatedSettings() {
        assertThatThrownBy(() -> read(MINIMAL + "heartbeat-interval: often\nnode-timeout: 1s\n"))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining("heartbeat-interval: 'often' (")
                .hasMessageNotContaining("node-timeout");
    }

    @Test
    void equivalentValues_needNoRestart() throws IOException {
        GatewayConfig before = read(MINIMAL + "node-timeout: 5m\n");
        GatewayConfig after = read(MINIMAL + "port: 8090\nnode-timeout: 300s");
        assertThat(before.settingsRequiringRestart(after)).isEmpty();
        assertThat(after).isEqualTo(before);
    }

    @Test
    void anExplicitTimeout_differsFromTheSameDefault() throws IOException {
        GatewayConfig implicit = read(MINIMAL);
        GatewayConfig explicit = read(MINIMAL + "node-timeout: 300s");
        assertThat(implicit.settingsRequiringRestart(explicit)).containsExactly("node-timeout");
        assertThat(implicit.clusterWideSettings(implicit)).isNotEqualTo(explicit.clusterWideSettings(explicit));
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
            # the gateway's interval and timeout, the requested ones, and the result
                 ,     , default, default, 5s,    30s
                 , 600s, default, default, 5s,    10m
                 , 300s, default, default, 5s,    5m
            30s  ,     , default, default, 30s,   3m
            500ms,     , default, default, 500ms, 30s
            500ms,     , default, 2m,      500ms, 2m
            10s  , 45s , default, default, 10s,   45s
            30s  , 60s , default, default, 30s,   1m
            200ms, 2s  , default, default, 200ms, 2s
            10s  , 45s , 2s,      default, 2s,    45s
            10s  , 45s , default, 1h,      10s,   1h
                 ,     , 20s,     default, 20s,   2m
                 ,     , default, 12s,     2s,    12s
            """)
    void aNewManagedNamespace_prefersRequestedTimeouts_andThenExplicitOnes(
            String gatewayInterval,
            String gatewayTimeout,
            String ownInterval,
            String ownTimeout,
            String interval,
            String timeout)
            throws IOException {
        GatewayConfig config = read(MINIMAL
                + (gatewayInterval == null ? "" : "\nheartbeat-interval: " + gatewayInterval)
                + (gatewayTimeout == null ? "" : "\nnode-timeout: " + gatewayTimeout));
        JsonNode own =
                new ObjectMapper().valueToTree(Map.of("heartbeat-interval", ownInterval, "node-timeout", ownTimeout));
        Settings result = NamespaceDocument.parse("alpha", own, Map.of())
                .settings()
                .withInitialTimeouts(config.explicitTimeouts())
                .completed(NamespaceSettings.NONE, config.settings())
                .over(config.settings());
        assertThat(Settings.format(result.get(Setting.HEARTBEAT_INTERVAL))).isEqualTo(interval);
        assertThat(Settings.format(result.get(Setting.NODE_TIMEOUT))).isEqualTo(timeout);
    }

    @Test
    void allNamespaceErrors_areReportedTogether_withKeySuggestions() {
        assertThatThrownBy(() -> read(MINIMAL.replace("alpha:", "Alpha:").replace("issuer:", "isuer:")
                        + "    jwks-ca: web.pem\n    require-token-binding: maybe\n    discovery-credentials: token\n"))
                .hasMessageContaining("namespaces.Alpha: expected 1 to 63 characters from a-z")
                .hasMessageContaining("namespaces.Alpha.isuer: unknown key; did you mean 'issuer'?")
                .hasMessageContaining("namespaces.Alpha.issuer: missing")
                .hasMessageContaining("namespaces.Alpha.jwks-ca: 'web.pem' (allowed only if jwks is an https")
                .hasMessageContaining("namespaces.Alpha.require-token-binding: 'maybe' (expected true or false)")
                .hasMessageContaining("Alpha.discovery-credentials: 'token' (expected one of [both, certificate])");
    }

    @Test
    void aManagedNamespace_isAnError_thatNamesApply() {
        assertThatThrownBy(() -> read(MINIMAL + "  shop: {managed: true}"))
                .hasMessageContainingAll("namespaces.shop.managed: not allowed", "rollcall namespace apply");
    }

    @Test
    void aDuplicateKey_isRejected() {
        assertThatThrownBy(() -> read("port: 1\nport: 2\n"))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining("line 2");
    }

    @Test
    void aMissingFile_isReported() {
        assertThatThrownBy(() -> ConfigReader.read(dir.resolve("none.yaml"), Map.of()))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining("none.yaml: cannot be read");
    }

    @Test
    void withEtcd_namespacesAreAnError_thatNamesApply() throws IOException {
        String etcd = "dev: true\nstore: etcd\netcd-endpoints: a:2379\n";
        assertThat(read(NO_NAMESPACES + etcd).namespaces()).isEmpty();
        assertThatThrownBy(() -> read(MINIMAL + etcd)).hasMessageContaining("'rollcall namespace apply -f FILE'");
    }

    private GatewayConfig read(String yaml) throws IOException {
        return ConfigReader.read(Files.writeString(dir.resolve("gateway.yaml"), yaml), Map.of());
    }
}
