package io.rollcall.server.access.transport;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rollcall.devcerts.DevCerts;
import io.rollcall.issuer.CertificateAuthority;
import io.rollcall.issuer.CertificateSpec;
import io.rollcall.issuer.Credential;
import io.rollcall.net.HostPort;
import io.rollcall.server.testing.RsaKeys;
import java.io.IOException;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.util.Optional;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.openssl.jcajce.JcaPEMWriter;
import org.bouncycastle.util.io.pem.PemObject;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class EtcdTransportTest {
    @TempDir
    private Path dir;

    /** kubeadm and cfssl write RSA keys in this format. */
    @Test
    void aPkcs1Key_isAccepted_ifItBelongsToTheCertificate() throws IOException {
        CertificateAuthority ca = CertificateAuthority.selfSigned(DevCerts.authoritySpec("etcd"), Clock.systemUTC());
        Credential client = ca.certificate(CertificateSpec.client("CN=gateway", "spiffe://example.org/gateway")
                .keys(RsaKeys.generate(2048)));
        StringWriter pkcs1 = new StringWriter();
        try (JcaPEMWriter writer = new JcaPEMWriter(pkcs1)) {
            PrivateKeyInfo pkcs8 = PrivateKeyInfo.getInstance(client.key().getEncoded());
            writer.writeObject(
                    new PemObject("RSA PRIVATE KEY", pkcs8.getPrivateKey().getOctets()));
        }
        HostPort member = new HostPort("localhost", 2379);
        InetSocketAddress socket = new InetSocketAddress(InetAddress.getLoopbackAddress(), 2379);
        Optional<Path> caFile = write("ca.pem", ca.credential().certificatePem());
        Optional<Path> certificate = write("client.pem", client.certificatePem());
        Optional<Path> key = write("client.key", pkcs1.toString());

        assertThatCode(() -> EtcdTransport.builder(member, socket, caFile, certificate, key))
                .doesNotThrowAnyException();
        assertThatThrownBy(() -> EtcdTransport.builder(member, socket, caFile, caFile, key))
                .hasMessageContaining("client.key does not belong to the certificate");
    }

    private Optional<Path> write(String name, String content) throws IOException {
        return Optional.of(Files.writeString(dir.resolve(name), content));
    }
}
