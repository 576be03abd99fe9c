package io.rollcall.server.access.cert;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rollcall.devcerts.DevCerts;
import io.rollcall.devcerts.NodeRange;
import io.rollcall.devcerts.testing.TestCrls;
import io.rollcall.issuer.CertificateAuthority;
import io.rollcall.server.base.system.InputFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RevocationListTest {
    private static RevocationList loadLarge(String crl, CertificateAuthority trusted, Instant now) {
        InputFile file = new InputFile("crl.pem", () -> (crl + "\n".repeat(300_000)).getBytes(StandardCharsets.UTF_8));
        return RevocationList.load("large list", file, TrustBundle.of("CAs", List.of(trusted.authority())), now);
    }

    @Test
    void i3_aLargeFile_isParsedAgain_onlyIfTheResultCouldDiffer(@TempDir Path dir) throws IOException {
        DevCerts certs = DevCerts.in(dir);
        certs.issue(List.of(NodeRange.of("alpha", 1, 1), NodeRange.of("beta", 1, 1)));
        CertificateAuthority ca = certs.namespace("alpha").issuer();
        X509Certificate node = certs.namespace("alpha").node(1).credential().certificate();
        String empty = TestCrls.numbered(ca, 1);
        String revoking = TestCrls.numbered(ca, 2, node);
        Instant now = Instant.now();

        assertThat(loadLarge(empty, ca, now).crls())
                .isSameAs(loadLarge(empty, ca, now).crls());
        assertThat(loadLarge(revoking, ca, now).firstRevoked(List.of(node))).contains(node);
        assertThatThrownBy(() -> loadLarge(revoking, ca, now.minusSeconds(3600)))
                .hasMessageContaining("in the future");
        assertThat(loadLarge(revoking, certs.namespace("beta").issuer(), now).unverified())
                .hasSize(1);
    }
}
