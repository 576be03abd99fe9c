package io.rollcall.systemtests.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.client.GatewayClient;
import io.rollcall.client.NodeCredentials;
import io.rollcall.devcerts.DevCerts;
import io.rollcall.devcerts.DevNamespace;
import io.rollcall.devcerts.testing.TestCrls;
import io.rollcall.issuer.CertificateAuthority;
import io.rollcall.issuer.CertificateSpec;
import io.rollcall.issuer.Credential;
import io.rollcall.server.testing.RsaKeys;
import io.rollcall.systemtests.harness.InProcessGateway;
import io.rollcall.systemtests.harness.TenantFiles;
import io.rollcall.systemtests.harness.TlsClient;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.time.Clock;
import java.util.List;
import org.bouncycastle.openssl.jcajce.JcaPEMWriter;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests the gateway, the console and the Java client with the kind of untidy PEM files that real CAs produce. The
 * certificate chains are out of order and include the root. The files have extra text, a byte order mark and CRLF line
 * endings. The keys use the PKCS #1 format.
 */
@Timeout(120)
class RealWorldPemIT {
    @TempDir
    private Path dir;

    private Path write(String name, String content) throws Exception {
        return Files.writeString(dir.resolve(name), content, StandardCharsets.UTF_8);
    }

    private static String pem(KeyPair keys) throws Exception {
        StringWriter text = new StringWriter();
        try (JcaPEMWriter writer = new JcaPEMWriter(text)) {
            writer.writeObject(keys);
        }
        assertThat(text.toString()).startsWith("-----BEGIN RSA PRIVATE KEY");
        return text.toString();
    }

    private static String unorderedChain(
            CertificateAuthority root, Credential leaf, CertificateAuthority intermediate) {
        return ("\uFEFFsubject=Ü\n" + root.credential().certificatePem() + "\n" + leaf.certificatePem() + "issuer=\n"
                        + intermediate.credential().certificatePem()
                        + root.credential().certificatePem())
                .replace("\n", "\r\n");
    }

    @Test
    void gatewayConsoleAndClient_acceptPemFilesAsCasWriteThem() throws Exception {
        Clock clock = Clock.systemUTC();
        TenantFiles tenantFiles = new TenantFiles(dir);
        CertificateAuthority root = CertificateAuthority.selfSigned(
                DevCerts.authoritySpec("x").subject("CN=root").asAuthority(1), clock);
        CertificateAuthority intermediate = new CertificateAuthority(
                root.certificate(DevCerts.authoritySpec("x").subject("CN=middle")), clock);
        KeyPair serverKeys = RsaKeys.generate(2048);
        Credential server =
                intermediate.certificate(CertificateSpec.server("CN=gateway").keys(serverKeys));
        KeyPair nodeKeys = RsaKeys.generate(2048);
        DevNamespace alpha = tenantFiles.alpha;
        Credential node = intermediate.certificate(alpha.nodeSpec(1).keys(nodeKeys));
        // The node certificates have the same root CA as the gateway's certificate. The trust bundle and the CRL file
        // written below both contain content that the gateway must ignore. The bundle contains a comment and a CRL, and
        // the CRL file contains a comment and a certificate.
        String crl = TestCrls.of(root);
        write("certs/members.pem", "# CAs of alpha\n" + crl + root.credential().certificatePem());
        TenantFiles.write(tenantFiles.crl, "# none yet\n" + root.credential().certificatePem() + crl);
        TenantFiles.write(
                tenantFiles.yaml, tenantFiles.original(tenantFiles.yaml).replace("alpha/ca.pem", "members.pem"));
        Path serverChain = write("gateway.pem", unorderedChain(root, server, intermediate));
        Path serverKey = write(
                "gateway.key", "\uFEFFKey Attributes\r\n" + pem(serverKeys).replace("\n", "\r\n"));
        Path ca = write("root.pem", root.credential().certificatePem());
        Path cert = write("node.pem", unorderedChain(root, node, intermediate));
        Path key = write("node.key", pem(nodeKeys));
        Path token = write("token.jwt", alpha.tokens().token(alpha.tokens().specFor(node.certificate())));

        try (InProcessGateway gateway = tenantFiles
                        .gateway(dir)
                        .options("--tls-certificate", serverChain.toString(), "--tls-key-file", serverKey.toString())
                        .start();
                GatewayClient client = GatewayClient.builder()
                        .target("localhost:" + gateway.port())
                        .credentials(NodeCredentials.of(cert, key, ca, token))
                        .build()) {
            assertThat(client.stats().totalNodes()).isZero();
            for (int port : List.of(
                    gateway.port(), java.net.URI.create(gateway.consoleUrl()).getPort())) {
                String output = new TlsClient(port, "-tls1_3").connectWithoutCertificate("-CAfile", ca.toString());
                assertThat(output).contains("Verify return code: 0 (ok)");
                // The server must send the leaf, the intermediate CA and the root once each, in that order.
                assertThat(output.lines().filter(line -> line.matches("\\s*\\d s:.*")))
                        .hasSize(3);
                // OpenSSL 3.0 prints spaces around the equals sign, and 3.5 does not.
                assertThat(output.replace(" = ", "="))
                        .containsSubsequence("0 s:CN=gateway", "1 s:CN=middle", "2 s:CN=root");
            }
        }
    }
}
