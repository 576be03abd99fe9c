package io.rollcall.server.cluster.pki;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rollcall.devcerts.testing.TestClock;
import io.rollcall.issuer.CertificateAuthority;
import io.rollcall.issuer.CertificateSpec;
import io.rollcall.issuer.Credential;
import io.rollcall.server.access.cert.GatewayCa;
import io.rollcall.server.access.cert.ServerCertificate;
import io.rollcall.server.access.expiry.ExpiringFile;
import io.rollcall.server.access.expiry.FileExpiry;
import io.rollcall.server.access.transport.CertificateReloader;
import io.rollcall.server.access.trust.TrustPolicies;
import io.rollcall.server.base.alarm.Alarm;
import io.rollcall.server.base.alarm.Alarm.AlarmType;
import io.rollcall.server.base.alarm.Alarms;
import io.rollcall.server.base.config.ConfigSource;
import io.rollcall.server.base.config.GatewayConfig;
import io.rollcall.server.base.config.Setting;
import io.rollcall.server.base.reload.FileWatch;
import io.rollcall.server.base.reload.ReloadReports;
import io.rollcall.server.base.reload.TestReloader;
import io.rollcall.server.base.system.Problems;
import io.rollcall.server.cluster.peer.PeerPortTls;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class OwnCertificatesTest {
    private static final String YAML = """
            trust-domain: example.org
            namespaces: {}
            data-dir: data
            tls-ca: ca.pem
            tls-ca-key-file: ca-key.pem
            """;
    private static final String EXTERNAL = "tls-certificate: cert.pem\ntls-key-file: key.pem\n";
    private static final String PEERS = "store: etcd\netcd-endpoints: etcd:2379\netcd-ca: ca.pem\n";

    @TempDir
    private Path dir;

    private final TestClock clock = new TestClock(Instant.parse("2030-01-01T00:00:00Z"));
    private final Alarms alarms = new Alarms(clock, _ -> {});
    private Credential ca;
    private @Nullable TestReloader reloader;

    /** The certificate that the ports would present. */
    private X509Certificate active;

    @BeforeEach
    void createCa() throws IOException {
        Files.createDirectory(dir.resolve("data"));
        install(GatewayCa.generate(clock));
    }

    @AfterEach
    void stop() {
        if (reloader != null) {
            reloader.close();
        }
    }

    private void install(Credential authority) throws IOException {
        ca = authority;
        Files.writeString(dir.resolve("ca.pem"), ca.certificatePem());
        Files.writeString(dir.resolve("ca-key.pem"), ca.keyPem());
    }

    private Credential issueExternal(Credential authority) throws IOException {
        Credential server =
                new CertificateAuthority(authority, clock).certificate(CertificateSpec.server("CN=external"));
        Files.writeString(dir.resolve("cert.pem"), server.certificatePem() + authority.certificatePem());
        Files.writeString(dir.resolve("key.pem"), server.keyPem());
        return server;
    }

    private ConfigSource write(String yaml) throws IOException {
        return new ConfigSource(Files.writeString(dir.resolve("gateway.yaml"), yaml), Map.of());
    }

    private void start(String yaml) throws IOException {
        ConfigSource source = write(yaml);
        GatewayConfig config = source.read();
        OwnCertificates certificates = OwnCertificates.issue(config, clock);
        load(config.get(Setting.TLS_CERTIFICATE), config.get(Setting.TLS_KEY_FILE));
        ReloadReports reports = new ReloadReports(alarms, new TestReloader.RecordingListener());
        FileWatch files = FileWatch.loaded(CertificateReloader.files(config));
        reloader = new TestReloader(
                source,
                reports,
                new CertificateRenewal(certificates, reports),
                new CertificateReloader(config, files, this::load, reports));
    }

    private void load(Path certificate, Path key) {
        active = ServerCertificate.load(certificate, key, clock.instant())
                .chain()
                .getFirst();
    }

    /** A change takes two checks to be noticed, and the file that the gateway then writes takes two more. */
    private void reload() {
        Objects.requireNonNull(reloader).check();
        reloader.check();
    }

    private List<String> problems(String yaml) throws IOException {
        Problems problems = new Problems();
        OwnCertificates.check(write(yaml).read(), clock, problems);
        return problems.all();
    }

    private static List<Object> names(X509Certificate certificate) throws CertificateParsingException {
        return certificate.getSubjectAlternativeNames().stream()
                .<Object>map(name -> name.get(1))
                .toList();
    }

    @Test
    void theServerCertificate_hasAllConfiguredNames_andFollowsAChange() throws Exception {
        String fixed = YAML + """
                enroll-addresses: enroll.example.org.:443
                console-url: https://[2001:db8::1]:444
                advertise-host: 192.0.2.7
                """;
        start(fixed + "public-addresses: A.example.org:1, a.example.org");
        assertThat(names(active))
                .containsExactly(
                        "a.example.org",
                        "enroll.example.org",
                        "2001:db8:0:0:0:0:0:1",
                        "192.0.2.7",
                        "localhost",
                        "127.0.0.1",
                        "0:0:0:0:0:0:0:1");

        write(fixed + "public-addresses: b.example.org");
        reload();

        assertThat(names(active)).contains("b.example.org").doesNotContain("a.example.org");
    }

    @Test
    void certificates_areRenewedAfterHalfOfTheirLifetime_andAfterTheClockWasSetBack() throws Exception {
        start(YAML + PEERS);
        X509Certificate first = active;
        String peer = Files.readString(dir.resolve("data/issued-peer.pem"));
        clock.advance(Duration.ofDays(45));
        reload();
        assertThat(active).isEqualTo(first);

        clock.advance(Duration.ofSeconds(1));
        reload();
        assertThat(active.getNotAfter()).isEqualTo(clock.instant().plus(Duration.ofDays(90)));
        assertThat(active.getPublicKey()).isNotEqualTo(first.getPublicKey());
        assertThat(dir.resolve("data/issued-peer.pem")).content().isNotEqualTo(peer);

        clock.advance(Duration.ofDays(-2));
        reload();
        assertThat(active.getNotBefore()).isBefore(clock.instant());
    }

    @Test
    void aNewCa_isUsedOnceItsKeyMatches_andRaisesAnAlarmUntilThen() throws Exception {
        start(YAML);
        X509Certificate first = active;
        Credential next = GatewayCa.generate(clock);
        Files.writeString(dir.resolve("ca.pem"), next.certificatePem() + ca.certificatePem());
        reload();
        assertThat(active).isEqualTo(first);
        assertThat(alarms.all()).singleElement().satisfies(alarm -> {
            assertThat(alarm.subject().type()).isEqualTo(AlarmType.CERTIFICATE_RENEWAL);
            assertThat(alarm.remedy()).contains("does not belong to the first certificate");
        });

        Files.writeString(dir.resolve("ca-key.pem"), next.keyPem());
        reload();

        active.verify(next.certificate().getPublicKey());
        assertThat(alarms.all()).isEmpty();
    }

    @Test
    void aRenewalThatCannotBeWritten_isRetried() throws Exception {
        start(YAML);
        X509Certificate first = active;
        Path obstacle = Files.createDirectories(dir.resolve("data/issued-server.pem.unfinished/obstacle"));
        clock.advance(Duration.ofDays(46));
        reload();
        assertThat(alarms.all())
                .singleElement()
                .extracting(Alarm::remedy)
                .asString()
                .contains("cannot be written");

        Files.delete(obstacle);
        reload();

        assertThat(active).isNotEqualTo(first);
        assertThat(alarms.all()).isEmpty();
    }

    @Test
    void theCa_limitsTheLifetime_andItsExpiryIsReported() throws Exception {
        clock.advance(Duration.ofDays(3640));
        start(YAML);
        assertThat(active.getNotAfter()).isEqualTo(ca.certificate().getNotAfter());
        FileExpiry expiry = new FileExpiry(
                write(YAML).read(), new TrustPolicies((_, _) -> false), List::of, List::of, alarms, clock);
        assertThat(expiry.current()).extracting(ExpiringFile::setting).containsExactly("tls-ca");
        assertThat(alarms.all())
                .singleElement()
                .extracting(Alarm::problem)
                .asString()
                .contains("tls-ca expires on 2040-01-01");

        clock.advance(Duration.ofDays(20));

        assertThat(problems(YAML)).singleElement().asString().contains("expired on 2040-01-01");
    }

    @Test
    void aCertificateThatIsNoCa_isRefused() throws Exception {
        install(issueExternal(ca));

        assertThat(problems(YAML)).singleElement().asString().contains("may not issue certificates");
    }

    @Test
    void aChangedDataDirectory_doesNotDisturbTheRenewalBeforeTheRestart() throws Exception {
        start(YAML);
        X509Certificate first = active;
        write(YAML.replace("data-dir: data", "data-dir: other"));
        clock.advance(Duration.ofDays(46));
        reload();

        assertThat(active).isNotEqualTo(first);
        assertThat(alarms.all()).isEmpty();
        assertThat(dir.resolve("other")).doesNotExist();
    }

    @Test
    void anExternalCertificate_isKept_andCanBeDroppedWithoutARestart() throws Exception {
        Credential external = issueExternal(ca);
        start(YAML + EXTERNAL);
        reload();
        assertThat(active).isEqualTo(external.certificate());
        assertThat(dir.resolve("data")).isEmptyDirectory();

        write(YAML);
        reload();

        assertThat(active.getSubjectX500Principal().getName()).contains("Rollcall gateway");
        assertThat(alarms.all()).isEmpty();
    }

    @Test
    void anExternalCertificateFromAnotherCa_isRefusedByAReloadACheckAndAStart() throws Exception {
        Credential external = issueExternal(ca);
        start(YAML + EXTERNAL);
        String reason = "does not verify the server certificate";

        issueExternal(GatewayCa.generate(clock));
        reload();

        assertThat(active).isEqualTo(external.certificate());
        assertThat(alarms.all())
                .singleElement()
                .extracting(Alarm::remedy)
                .asString()
                .contains(reason);
        assertThat(problems(YAML + EXTERNAL)).singleElement().asString().contains(reason);
        assertThatIllegalArgumentException()
                .isThrownBy(() -> start(YAML + EXTERNAL))
                .withMessageContaining(reason);
    }

    @Test
    void incompleteSettings_areRefused() {
        assertThatThrownBy(() -> write(YAML.replace("tls-ca: ca.pem", "")).read())
                .hasMessageStartingWith("tls-ca: missing");
        assertThatThrownBy(() -> write(YAML + "tls-key-file: key.pem").read())
                .hasMessageStartingWith("tls-certificate: missing");
        assertThatThrownBy(() -> PeerPortTls.requireConfigured(
                        write(YAML + PEERS + EXTERNAL).read()))
                .hasMessageStartingWith("peer-ca: missing");
        assertThatThrownBy(() -> write(YAML + "admin-token-sha256: abc").read())
                .hasMessageContaining("64 hexadecimal digits");
    }
}
