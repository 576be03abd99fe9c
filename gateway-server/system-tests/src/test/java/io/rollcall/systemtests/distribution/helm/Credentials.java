package io.rollcall.systemtests.distribution.helm;

import io.rollcall.devcerts.DevCerts;
import io.rollcall.devcerts.NamespaceName;
import io.rollcall.devcerts.TokenIssuer;
import io.rollcall.devcerts.testing.TestCrls;
import io.rollcall.issuer.CertificateAuthority;
import io.rollcall.issuer.CertificateSpec;
import io.rollcall.issuer.Credential;
import io.rollcall.server.testing.EtcdProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.bouncycastle.asn1.x509.KeyPurposeId;

/** Writes the credentials that the guide's reader has prepared. Their CAs are not marked as development CAs. */
final class Credentials {
    static final String SERVICE_HOST = "rollcall.rollcall.svc";

    private final Path dir;
    private final Clock clock = Clock.systemUTC();
    private final Map<String, CertificateAuthority> authorities = new HashMap<>();
    private final Map<String, TokenIssuer> tokens = new HashMap<>();

    Credentials(Path dir) throws IOException {
        this.dir = dir;
        for (String name : List.of("gateway", "etcd", "peer", "alpha", "alpha/new", "beta", "gamma")) {
            CertificateAuthority ca = CertificateAuthority.selfSigned(
                    forAYear(DevCerts.authoritySpec(name).subject("CN=" + name)), clock);
            authorities.put(name, ca);
            write(name + "/ca.pem", ca.credential().certificatePem());
            write(name + "/crl.pem", TestCrls.of(ca));
            tokens.put(name, TokenIssuer.create(new NamespaceName("tenant"), clock));
            write(name + "/jwks.json", tokens.get(name).jwks());
        }
        issue("gateway", "gateway", server(SERVICE_HOST));
        issue(
                "etcd",
                "etcd-server",
                CertificateSpec.server("CN=etcd").withoutNames().address(Cluster.HOST_ADDRESS));
        issue("etcd", "etcd", CertificateSpec.client("CN=rollcall", "urn:example:rollcall"));
        issue(
                "peer",
                "peer",
                CertificateSpec.client("CN=peer", "spiffe://example.org/ns/gateway/gateway/rollcall")
                        .purposes(KeyPurposeId.id_kp_clientAuth, KeyPurposeId.id_kp_serverAuth));
    }

    /** Makes the gateway's certificate also valid for a forwarded port. */
    void addLocalhost() throws IOException {
        issue("gateway", "gateway", server(SERVICE_HOST).host("localhost"));
    }

    private static CertificateSpec server(String host) {
        return CertificateSpec.server("CN=server").withoutNames().host(host);
    }

    private CertificateSpec forAYear(CertificateSpec spec) {
        return spec.validity(clock.instant().minusSeconds(60), clock.instant().plus(Duration.ofDays(365)));
    }

    private void issue(String ca, String directory, CertificateSpec spec) throws IOException {
        Credential credential = authorities.get(ca).certificate(forAYear(spec));
        write(directory + "/cert.pem", credential.certificatePem());
        write(directory + "/key.pem", credential.keyPem());
    }

    private void write(String path, String text) throws IOException {
        Files.createDirectories(dir.resolve(path).getParent());
        Files.writeString(dir.resolve(path), text);
    }

    EtcdProcess.Tls etcd() {
        Path ca = dir.resolve("etcd/ca.pem");
        return new EtcdProcess.Tls(
                dir.resolve("etcd-server/cert.pem"),
                dir.resolve("etcd-server/key.pem"),
                ca,
                ca,
                dir.resolve("etcd/cert.pem"),
                dir.resolve("etcd/key.pem"));
    }

    /** Issues a node's certificate from the named CA, and a token from the namespace's issuer. */
    Node node(String namespace, String ca, int id) {
        Credential credential = authorities
                .get(ca)
                .certificate(CertificateSpec.client("CN=node", "spiffe://example.org/ns/" + namespace + "/node/" + id));
        TokenIssuer issuer = tokens.get(namespace);
        String token = issuer.token(issuer.specFor(credential.certificate())
                .claim("iss", "https://issuer." + namespace + ".example")
                .expiresAt(clock.instant().plus(Duration.ofMinutes(50))));
        return new Node(id, credential, token, dir.resolve("gateway/ca.pem"));
    }

    void revokeInAlpha(Node node) throws IOException {
        write(
                "alpha/crl.pem",
                TestCrls.of(authorities.get("alpha"), node.credential().certificate()));
    }
}
