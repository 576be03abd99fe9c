package io.rollcall.systemtests.docs;

import io.rollcall.devcerts.DevCerts;
import io.rollcall.devcerts.NamespaceName;
import io.rollcall.devcerts.TokenIssuer;
import io.rollcall.devcerts.testing.TestCrls;
import io.rollcall.issuer.CertificateAuthority;
import io.rollcall.issuer.CertificateSpec;
import io.rollcall.issuer.Credential;
import io.rollcall.systemtests.harness.TenantFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;

/**
 * Stands in for an organization's CAs and token issuers, and writes the files that identity.md expects. Unlike
 * development credentials, these are accepted without the setting {@code dev}.
 */
final class ProductionPki {
    private static final Duration YEAR = Duration.ofDays(365);

    private final Path directory;
    private final Clock clock = Clock.systemUTC();
    private final Map<String, CertificateAuthority> authorities = new HashMap<>();
    private final Map<String, TokenIssuer> tokenIssuers = new HashMap<>();
    private final Map<Path, X509Certificate> issued = new HashMap<>();

    ProductionPki(Path directory) {
        this.directory = directory;
    }

    /** Creates a CA and a certificate for the gateway. The CA is added to the CAs that clients trust. */
    void issueGatewayCertificate(String hostName) throws IOException {
        CertificateAuthority authority = newAuthority("gateway");
        Path trusted = directory.resolve("gateway/ca.pem");
        String previous = Files.exists(trusted) ? Files.readString(trusted) : "";
        write(trusted, previous + authority.credential().certificatePem());
        // The test's JVM cannot resolve the host name, so it reaches the console as localhost.
        CertificateSpec spec = CertificateSpec.server("CN=gateway")
                .withoutNames()
                .host(hostName)
                .host("localhost");
        write(directory.resolve("gateway"), authority.certificate(spec.validity(yesterday(), inAYear())));
    }

    /** Creates a tenant's CA, signing key and operator. */
    void addTenant(String tenant) throws IOException {
        tokenIssuers.put(tenant, TokenIssuer.create(new NamespaceName(tenant), clock));
        write(directory.resolve(tenant + "/jwks.json"), tokenIssuers.get(tenant).jwks());
        replaceAuthority(tenant, tenant);
        issueOperator(tenant);
    }

    /** Creates the CA that issues the tenant's certificates from now on, and writes it to the subdirectory. */
    void replaceAuthority(String tenant, String subdirectory) throws IOException {
        CertificateAuthority authority = newAuthority(tenant);
        authorities.put(tenant, authority);
        write(
                directory.resolve(subdirectory + "/ca.pem"),
                authority.credential().certificatePem());
        write(directory.resolve(subdirectory + "/crl.pem"), TestCrls.numbered(authority, 1));
    }

    /** Issues or renews a node's credentials, and returns their directory. */
    Path issueNode(String tenant, int id) throws IOException {
        return issue(tenant, "node/" + id, nodeDirectory(tenant, id));
    }

    /** Issues or renews the operator's credentials, and returns their directory. */
    Path issueOperator(String tenant) throws IOException {
        return issue(tenant, "operator/admin", directory.resolve(tenant + "/operator"));
    }

    void revokeNode(String tenant, int id) throws IOException {
        String list = TestCrls.numbered(authorities.get(tenant), 2, issued.get(nodeDirectory(tenant, id)));
        write(directory.resolve(tenant + "/crl.pem"), list);
    }

    private Path nodeDirectory(String tenant, int id) {
        return directory.resolve(tenant + "/node-" + id);
    }

    private Path issue(String tenant, String identity, Path files) throws IOException {
        String spiffeId = "spiffe://example.org/ns/" + tenant + "/" + identity;
        Credential credential = authorities.get(tenant).certificate(CertificateSpec.client("O=" + tenant, spiffeId));
        TokenIssuer tokens = tokenIssuers.get(tenant);
        String token = tokens.token(tokens.specFor(credential.certificate())
                .claim("iss", "https://issuer." + tenant + ".example")
                .expiresAt(clock.instant().plus(Duration.ofMinutes(50))));
        issued.put(files, credential.certificate());
        write(files, credential);
        write(files.resolve("token.jwt"), token);
        return files;
    }

    private CertificateAuthority newAuthority(String name) {
        CertificateSpec spec = DevCerts.authoritySpec(name).subject("O=Example,CN=" + name + " " + System.nanoTime());
        return CertificateAuthority.selfSigned(spec.validity(yesterday(), inAYear()), clock);
    }

    private Instant yesterday() {
        return clock.instant().minus(Duration.ofDays(1));
    }

    private Instant inAYear() {
        return clock.instant().plus(YEAR);
    }

    private static void write(Path files, Credential credential) throws IOException {
        write(files.resolve("key.pem"), credential.keyPem());
        write(files.resolve("cert.pem"), credential.certificatePem());
    }

    private static void write(Path file, String content) throws IOException {
        Files.createDirectories(file.getParent());
        TenantFiles.write(file, content);
    }
}
