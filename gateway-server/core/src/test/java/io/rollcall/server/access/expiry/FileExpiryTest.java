package io.rollcall.server.access.expiry;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.devcerts.DevCerts;
import io.rollcall.devcerts.NodeRange;
import io.rollcall.devcerts.testing.TestClock;
import io.rollcall.issuer.CertificateAuthority;
import io.rollcall.server.access.cert.CertificateInfo;
import io.rollcall.server.access.trust.TestTrustPolicies;
import io.rollcall.server.access.trust.TrustPolicies;
import io.rollcall.server.base.alarm.Alarms;
import io.rollcall.server.base.config.ConfigReader;
import io.rollcall.server.base.config.GatewayConfig;
import io.rollcall.server.base.config.Setting;
import io.rollcall.server.base.config.TestSettings;
import io.rollcall.server.base.identity.NamespaceName;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FileExpiryTest {
    private static final Instant NOW = Instant.parse("2030-01-01T00:00:00Z");

    @TempDir
    private Path dir;

    private final TestClock clock = new TestClock(NOW);
    private final Alarms alarms = new Alarms(clock, _ -> {});
    private List<CertificateInfo> serverChain = List.of(info(3_650));
    private List<CertificateInfo> peerChain = List.of();
    private TrustPolicies policies;
    private FileExpiry expiry;

    private static Instant day(int day) {
        return NOW.plus(Duration.ofDays(day));
    }

    private static CertificateInfo info(int days) {
        return new CertificateInfo("", "", "", "", NOW, day(days));
    }

    /** Returns a CA for each lifetime, in PEM format. */
    private String pem(int... days) {
        return IntStream.of(days)
                .mapToObj(end -> CertificateAuthority.selfSigned(
                                DevCerts.authoritySpec("ca-" + end).validity(NOW, day(end)), clock)
                        .credential()
                        .certificatePem())
                .collect(Collectors.joining());
    }

    private void start(String trustBundle, Map<String, String> options) throws IOException {
        DevCerts certs = DevCerts.in(dir, clock);
        certs.issue(NodeRange.of("alpha", 1, 1));
        Files.writeString(dir.resolve("alpha/ca.pem"), trustBundle);
        GatewayConfig config = ConfigReader.read(TestSettings.withoutNamespaces(certs.configuration()), options);
        policies = TestTrustPolicies.of(ConfigReader.read(certs.configuration(), Map.of()), clock);
        expiry = new FileExpiry(
                config,
                policies,
                () -> serverChain,
                () -> ExpiringFile.ofChain(Setting.PEER_CERTIFICATE, peerChain).toList(),
                alarms,
                clock);
    }

    /** Returns the alarms on the given day, without their dates. */
    private List<String> alarmsOn(int day) {
        clock.advance(Duration.between(clock.instant(), day(day).plusSeconds(1)));
        expiry.checkExpiry();
        return alarms.all().stream()
                .map(alarm -> alarm.subject().type() + " " + alarm.problem().replaceAll(" on [^,]*", ""))
                .toList();
    }

    @Test
    void anOwnCertificate_raisesAWarningAndThenAnAlarm_untilItIsReplaced() throws IOException {
        serverChain = List.of(info(3_650), info(100));
        peerChain = List.of(info(200));
        start(pem(3_650), Map.of());
        assertThat(alarmsOn(89)).isEmpty();
        assertThat(alarmsOn(90)).containsExactly("EXPIRES_SOON tls-certificate expires");
        assertThat(alarmsOn(100)).containsExactly("CERTIFICATE_EXPIRED tls-certificate expired");

        serverChain = List.of(info(3_650));
        assertThat(alarmsOn(101)).isEmpty();
        assertThat(alarmsOn(200)).containsExactly("CERTIFICATE_EXPIRED peer-certificate expired");
    }

    @Test
    void aBundle_warnsThirtyDaysBeforeItsLastCaExpires_untilItsNamespaceIsRemoved() throws IOException {
        start(pem(100, 1_000), Map.of());
        assertThat(alarmsOn(99)).isEmpty();
        assertThat(alarmsOn(969)).isEmpty();
        assertThat(alarmsOn(970)).containsExactly("EXPIRES_SOON the last valid CA in trust-bundle expires");
        NamespaceName alpha = new NamespaceName("alpha");
        assertThat(alarms.forNamespace(Optional.of(alpha))).hasSize(1);

        TestTrustPolicies.remove(policies, alpha);
        assertThat(alarmsOn(971)).isEmpty();
    }

    @Test
    void aLargeBundle_isReducedToTheCasThatExpireLast() {
        List<CertificateInfo> cas =
                IntStream.rangeClosed(1, 2_000).mapToObj(FileExpiryTest::info).toList();

        assertThat(ExpiringFile.ofBundle(Optional.empty(), "jwks-ca", cas).flatMap(file -> file.authorities().stream()))
                .containsExactlyInAnyOrderElementsOf(cas.subList(1_900, 2_000));
    }

    @Test
    void theEtcdFiles_areReadAgain_andAnUnusableFileChangesNothing() throws IOException {
        Path certificate = Files.writeString(dir.resolve("etcd.pem"), pem(10));
        Path ca = Files.writeString(dir.resolve("etcd-ca.pem"), pem(100));
        start(
                pem(3_650),
                Map.of(
                        "store",
                        "etcd",
                        "etcd-endpoints",
                        "localhost:2379",
                        "etcd-ca",
                        ca.toString(),
                        "etcd-certificate",
                        certificate.toString(),
                        "etcd-key-file",
                        "unused.pem"));
        Files.writeString(certificate, "");
        assertThat(alarmsOn(10)).containsExactly("CERTIFICATE_EXPIRED etcd-certificate expired");

        Files.writeString(certificate, pem(3_650));
        assertThat(alarmsOn(11)).isEmpty();
        assertThat(alarmsOn(100)).containsExactly("EXPIRES_SOON the last valid CA in etcd-ca expired");
    }
}
