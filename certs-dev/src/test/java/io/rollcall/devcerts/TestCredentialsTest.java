package io.rollcall.devcerts;

import static org.assertj.core.api.Assertions.assertThat;

import com.nimbusds.jwt.SignedJWT;
import io.rollcall.devcerts.testing.TestClock;
import io.rollcall.issuer.Credential;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.security.cert.X509CRL;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the files that exist for an application's own tests. */
class TestCredentialsTest {
    private static final char[] PASSWORD = "changeit".toCharArray();

    @TempDir
    private Path dir;

    private final TestClock clock = new TestClock(Instant.parse("2030-01-01T00:00:00Z"));

    private Credential credential(String directory) {
        return DevCerts.load(new OutputDirectory(dir), directory + "/");
    }

    @Test
    void everyDirectory_isComplete_andOnlyTheRefusedOnesAreUnusable_alsoAfterRenewals() throws Exception {
        DevDirectory certs = new DevDirectory(dir, clock);
        for (int run = 0; run < 3; run++) {
            certs.issue(List.of(NodeRange.parse("red:2")));

            List<String> faults = new ArrayList<>();
            for (String name : new OutputDirectory(dir).directories("red")) {
                Path directory = dir.resolve("red").resolve(name);
                Credential credential = credential("red/" + name);
                KeyStore store =
                        KeyStore.getInstance(directory.resolve("keystore.p12").toFile(), PASSWORD);
                assertThat(store.getCertificate("rollcall")).isEqualTo(credential.certificate());
                assertThat(store.getKey("rollcall", PASSWORD)).isEqualTo(credential.key());
                assertThat(directory.resolve("ca.pem")).hasSameTextualContentAs(certs.gatewayCa());
                faults.add(
                        name + ":" + fault(credential.certificate(), Files.readString(directory.resolve("token.jwt"))));
            }
            assertThat(faults)
                    .containsExactly(
                            "expired-certificate: expired",
                            "expired-token: token",
                            "node-1:",
                            "node-2:",
                            "operator-admin:",
                            "reader-monitor:",
                            "revoked-certificate: revoked");
            assertThat(certs.issue(List.of())).isEmpty();
            clock.advance(Duration.ofDays(40));
        }
    }

    private String fault(X509Certificate certificate, String token) throws Exception {
        try (InputStream in = Files.newInputStream(dir.resolve("red/crl.pem"))) {
            X509CRL crl = (X509CRL) CertificateFactory.getInstance("X.509").generateCRL(in);
            assertThat(crl.getNextUpdate()).isAfter(clock.instant());
            Instant tokenExpiry =
                    SignedJWT.parse(token).getJWTClaimsSet().getExpirationTime().toInstant();
            return (certificate.getNotAfter().toInstant().isBefore(clock.instant()) ? " expired" : "")
                    + (crl.isRevoked(certificate) ? " revoked" : "")
                    + (tokenExpiry.isBefore(clock.instant()) ? " token" : "");
        }
    }

    @Test
    void theGatewaysNames_areKeptByLaterRuns() throws Exception {
        DevDirectory certs = new DevDirectory(dir, clock);
        certs.issue(List.of(), List.of("gateway.test"));
        certs.issue(List.of(), List.of("10.0.0.7", "gateway.test"));
        certs.issue(List.of());

        assertThat(credential("gateway").certificate().getSubjectAlternativeNames())
                .contains(List.of(2, "localhost"), List.of(2, "gateway.test"), List.of(7, "10.0.0.7"))
                .hasSize(5);
    }
}
