package io.rollcall.systemtests.cluster;

import static io.rollcall.systemtests.harness.NodeCalls.node;
import static io.rollcall.systemtests.harness.NodeCalls.register;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.rollcall.devcerts.DevCerts;
import io.rollcall.devcerts.NodeRange;
import io.rollcall.issuer.CertificateAuthority;
import io.rollcall.issuer.CertificateSpec;
import io.rollcall.issuer.Credential;
import io.rollcall.server.access.cert.PemFile;
import io.rollcall.server.testing.EtcdProcess;
import io.rollcall.systemtests.harness.ChildProcess;
import io.rollcall.systemtests.harness.GatewayJvm;
import io.rollcall.systemtests.harness.GatewayProcess;
import io.rollcall.systemtests.harness.InProcessGateway;
import io.rollcall.systemtests.harness.MemberChannel;
import java.io.IOException;
import java.io.StringWriter;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.interfaces.ECPrivateKey;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.bouncycastle.asn1.sec.SECObjectIdentifiers;
import org.bouncycastle.openssl.jcajce.JcaPEMWriter;
import org.bouncycastle.util.io.pem.PemObject;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the gateway against an etcd that requires a client certificate and has authentication enabled. */
@Tag("e2e")
class EtcdAccessIT {
    @Test
    void aGateway_authenticatesWithCertificateAndPassword_andNeedsOnlyItsKeyPrefix(@TempDir Path dir) throws Exception {
        DevCerts certs = DevCerts.in(dir.resolve("etcd-certs"));
        certs.issue(List.of(NodeRange.parse("etcd:1-1")));
        Path serverCerts = certs.dir().resolve("gateway");
        Path client = certs.namespace("etcd").nodeDirectory(1);
        EtcdProcess.Tls tls = new EtcdProcess.Tls(
                serverCerts.resolve("cert.pem"),
                serverCerts.resolve("key.pem"),
                serverCerts.resolve("ca.pem"),
                certs.dir().resolve("etcd/ca.pem"),
                client.resolve("cert.pem"),
                client.resolve("key.pem"));
        try (EtcdProcess etcd = EtcdProcess.start(Files.createDirectory(dir.resolve("etcd")), tls)) {
            List<String> options = new ArrayList<>(List.of(
                    GatewayPair.LONG_LEASE,
                    "--store",
                    "etcd",
                    "--etcd-endpoints",
                    "https://" + etcd.endpoints(),
                    "--etcd-ca",
                    tls.ca().toString()));
            assertThatThrownBy(() -> InProcessGateway.start(dir.resolve("a"), options.toArray(String[]::new))
                            .close())
                    .as("starting a gateway without a client certificate for etcd")
                    .isInstanceOf(IOException.class)
                    .hasMessageContaining("etcd");
            options.addAll(List.of(
                    "--etcd-certificate",
                    tls.clientCertificate().toString(),
                    "--etcd-key-file",
                    inSec1Format(tls.clientKey()).toString()));

            etcd.ctl("user", "add", "root:test-password");
            etcd.ctl("user", "grant-role", "root", "root");
            etcd.ctl("user", "add", "rollcall:s3cret");
            etcd.ctl("role", "add", "rollcall");
            etcd.ctl("role", "grant-permission", "rollcall", "readwrite", "--prefix=true", "/rollcall/");
            etcd.ctl("user", "grant-role", "rollcall", "rollcall");
            etcd.ctl("auth", "enable");
            Path login = dir.resolve("login");
            options.addAll(List.of("--etcd-login-file", login.toString()));
            Files.writeString(login, "rollcall:wrong\n");
            assertThatThrownBy(() -> InProcessGateway.start(dir.resolve("a"), options.toArray(String[]::new))
                            .close())
                    .as("a wrong password is not waited for")
                    .hasMessageContaining("authentication failed");
            Files.writeString(login, "rollcall:s3cret\n");
            try (InProcessGateway gateway = InProcessGateway.start(dir.resolve("a"), options.toArray(String[]::new));
                    MemberChannel channel = node(gateway, 1)) {
                assertThat(register(channel, 1, 11).getStatus()).isEqualTo("registered");
            }

            // Without a password, etcd uses the certificate's common name as the user name.
            etcd.ctl("--user=root:test-password", "user", "add", "node-1", "--no-password");
            etcd.ctl("--user=root:test-password", "user", "grant-role", "node-1", "rollcall");
            List<String> withoutLogin = options.subList(0, options.size() - 2);
            try (InProcessGateway gateway =
                            InProcessGateway.start(dir.resolve("a"), withoutLogin.toArray(String[]::new));
                    MemberChannel channel = node(gateway, 1)) {
                assertThat(register(channel, 1, 12).getStatus()).isEqualTo("registered");
            }
        }
    }

    /** Writes a copy of a key as {@code openssl ecparam -genkey} and cfssl would. */
    private static Path inSec1Format(Path key) throws IOException {
        StringWriter text = new StringWriter();
        try (JcaPEMWriter writer = new JcaPEMWriter(text)) {
            BigInteger secret = ((ECPrivateKey) PemFile.privateKey("key", key)).getS();
            byte[] sec1 = new org.bouncycastle.asn1.sec.ECPrivateKey(256, secret, SECObjectIdentifiers.secp256r1)
                    .getEncoded();
            writer.writeObject(new PemObject("EC PRIVATE KEY", sec1));
        }
        return Files.writeString(key.resolveSibling("sec1.pem"), text.toString());
    }

    /** The gateway needs its own process, in which a hosts file makes the machine's host name unresolvable. */
    @Test
    void aGatewayOnAllInterfaces_refusesToAdvertiseTheWildcardAddress(@TempDir Path dir) throws Exception {
        Path hosts = Files.writeString(dir.resolve("hosts"), "127.0.0.1 localhost\n");
        GatewayJvm jvm = new GatewayJvm().options(List.of("-Djdk.net.hosts.file=" + hosts));
        try (EtcdProcess etcd = EtcdProcess.start(Files.createDirectory(dir.resolve("etcd")), 1);
                ChildProcess refused =
                        jvm.run(GatewayPair.first(dir, "--store", "etcd", "--etcd-endpoints", etcd.endpoints())
                                .options("--host", "0.0.0.0", "--peer-port=0")
                                .arguments())) {
            assertThat(refused.exitCode()).isEqualTo(1);
            assertThat(String.join("\n", refused.lines())).contains("other gateways cannot connect to '0.0.0.0'");
        }
    }

    /** Docker Compose gives containers such names. The gateway needs its own process to resolve them from a file. */
    @Test
    void hostNamesWithUnderscores_reachEtcdAndOtherGateways_andAreCheckedAgainstEtcdsCertificate(@TempDir Path dir)
            throws Exception {
        CertificateAuthority issuer =
                CertificateAuthority.selfSigned(DevCerts.authoritySpec("etcd"), Clock.systemUTC());
        Credential server = issuer.certificate(
                CertificateSpec.server("CN=etcd").host("etcd_1").host("etcd.example"));
        Credential client = issuer.certificate(CertificateSpec.client("CN=gateway", "spiffe://example.org/gateway"));
        Path ca = Files.writeString(dir.resolve("ca.pem"), issuer.credential().certificatePem());
        EtcdProcess.Tls tls = new EtcdProcess.Tls(
                Files.writeString(dir.resolve("server.pem"), server.certificatePem()),
                Files.writeString(dir.resolve("server.key"), server.keyPem()),
                ca,
                ca,
                Files.writeString(dir.resolve("client.pem"), client.certificatePem()),
                Files.writeString(dir.resolve("client.key"), client.keyPem()));
        Path hosts =
                Files.writeString(dir.resolve("hosts"), "127.0.0.1 localhost etcd.example etcd_1 etcd_2 gateway_1\n");
        GatewayJvm jvm = new GatewayJvm().options(List.of("-Djdk.net.hosts.file=" + hosts));
        try (EtcdProcess etcd = EtcdProcess.start(Files.createDirectory(dir.resolve("etcd")), tls)) {
            Function<String, String[]> via = host -> new String[] {
                "--store", "etcd",
                "--etcd-endpoints", host + ":" + etcd.addresses().getFirst().port(),
                "--etcd-ca", ca.toString(),
                "--etcd-certificate", tls.clientCertificate().toString(),
                "--etcd-key-file", tls.clientKey().toString()
            };
            try (ChildProcess refused =
                    jvm.run(GatewayPair.first(dir, via.apply("etcd_2")).arguments())) {
                assertThat(refused.exitCode()).isEqualTo(1);
                assertThat(String.join("\n", refused.lines())).contains("is not valid for the host name etcd_2");
            }
            try (GatewayProcess first = GatewayPair.first(dir, via.apply("etcd_1"))
                            .options("--host", "gateway_1")
                            .options("--peer-port=0")
                            .startProcess(jvm);
                    GatewayProcess second = GatewayPair.second(first, dir, via.apply("etcd.example"))
                            .options("--peer-port=0")
                            .startProcess(jvm);
                    MemberChannel channel = node(second, 1)) {
                await().ignoreExceptions()
                        .until(() -> register(channel, 1, 11).getStatus().equals("registered"));
            }
        }
    }
}
