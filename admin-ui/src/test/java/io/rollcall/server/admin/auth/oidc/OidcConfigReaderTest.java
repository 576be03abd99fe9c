package io.rollcall.server.admin.auth.oidc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rollcall.devcerts.DevCerts;
import io.rollcall.devcerts.NodeRange;
import io.rollcall.server.base.config.ConfigReader;
import io.rollcall.tls.ServerTrust;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests reading the OIDC provider settings from the gateway configuration. */
class OidcConfigReaderTest {
    private static final String ISSUER = "https://login.example/realms/office";

    @TempDir
    private static Path dir;

    private static DevCerts certs;

    @BeforeAll
    static void issueCertificates() {
        certs = DevCerts.in(dir);
        certs.issue(NodeRange.of("alpha", 1, 1));
    }

    private static Optional<OidcSettings> issuer(String... options) throws IOException {
        Map<String, String> all = new TreeMap<>();
        for (int i = 0; i < options.length; i += 2) {
            all.put(options[i], options[i + 1]);
        }
        return OidcConfigReader.of(ConfigReader.read(certs.configuration(), all));
    }

    @Test
    void withoutAnIssuerUrl_noProviderIsConfigured() throws IOException {
        assertThat(issuer()).isEmpty();
    }

    @Test
    void providerCertificate_isVerifiedWithConfiguredCas_orTheJvmTrustStore() throws IOException {
        assertThat(issuer("oidc-issuer", ISSUER))
                .hasValueSatisfying(found -> assertThat(found.trust()).isSameAs(ServerTrust.JVM_DEFAULT));
        String ca = dir.resolve("gateway/ca.pem").toString();
        assertThat(issuer("oidc-issuer", ISSUER, "oidc-ca", ca))
                .hasValueSatisfying(found -> assertThat(found.trust().authorities())
                        .singleElement()
                        .satisfies(authority ->
                                assertThat(authority.getBasicConstraints()).isNotNegative()));
    }

    @Test
    void scopes_areSeparatedByCommasOrSpaces() throws IOException {
        assertThat(issuer("oidc-issuer", ISSUER).orElseThrow().scopes()).containsExactly("profile");
        assertThat(issuer("oidc-issuer", ISSUER, "oidc-scopes", "email, groups api://a/b")
                        .orElseThrow()
                        .scopes())
                .containsExactly("email", "groups", "api://a/b");
        assertThatThrownBy(() -> issuer("oidc-issuer", ISSUER, "oidc-scopes", "\"groups\""))
                .hasMessageContaining("expected scopes");
    }

    @Test
    void unusableFiles_areNamedInTheError() throws IOException {
        Path missing = dir.resolve("missing.pem");
        assertThatThrownBy(() -> issuer("oidc-issuer", ISSUER, "oidc-ca", missing.toString()))
                .hasMessageStartingWith("oidc-ca: " + missing);
        Path nothing = Files.writeString(dir.resolve("nothing.pem"), "nothing");
        assertThatThrownBy(() -> issuer("oidc-issuer", ISSUER, "oidc-ca", nothing.toString()))
                .hasMessageStartingWith("oidc-ca: " + nothing + " contains no certificate");
        assertThatThrownBy(() -> issuer("oidc-issuer", ISSUER, "oidc-client-secret-file", missing.toString()))
                .hasMessageStartingWith("oidc-client-secret-file: the file cannot be read");
        assertThatThrownBy(() -> issuer("oidc-issuer", "http://localhost:8180/realms/office", "oidc-ca", "ca.pem"))
                .hasMessageEndingWith("ca.pem' (allowed only if oidc-issuer is an https URL)");
    }
}
