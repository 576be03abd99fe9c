package io.rollcall.systemtests.cluster;

import static io.rollcall.systemtests.harness.NodeCalls.node;
import static io.rollcall.systemtests.harness.NodeCalls.register;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rollcall.devcerts.DevCerts;
import io.rollcall.devcerts.NodeRange;
import io.rollcall.server.testing.EtcdProcess;
import io.rollcall.systemtests.harness.InProcessGateway;
import io.rollcall.systemtests.harness.MemberChannel;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An etcd that takes nobody without a certificate, and asks for a password as well. */
class EtcdAccessIT {
    @Test
    void aGateway_usesEtcdWithItsCertificateAndPassword_andItsOwnKeysAlone(@TempDir Path dir) throws Exception {
        DevCerts certs = DevCerts.in(dir.resolve("etcd-certs"));
        certs.issue(List.of(NodeRange.parse("etcd:1-1")));
        Path own = certs.dir().resolve("gateway");
        Path client = certs.namespace("etcd").nodeDirectory(1);
        EtcdProcess.Tls tls = new EtcdProcess.Tls(
                own.resolve("cert.pem"),
                own.resolve("key.pem"),
                own.resolve("ca.pem"),
                certs.dir().resolve("etcd/ca.pem"),
                client.resolve("cert.pem"),
                client.resolve("key.pem"));
        try (EtcdProcess etcd = EtcdProcess.start(Files.createDirectory(dir.resolve("etcd")), tls)) {
            List<String> options = new ArrayList<>(List.of(
                    GatewayPair.LONG_LEASE,
                    "--store",
                    "etcd",
                    "--etcd-endpoints",
                    etcd.endpoints(),
                    "--etcd-ca",
                    tls.ca().toString()));
            assertThatThrownBy(() -> InProcessGateway.start(dir.resolve("a"), options.toArray(String[]::new))
                            .close())
                    .as("without a certificate")
                    .isInstanceOf(IOException.class)
                    .hasMessageContaining("etcd");
            options.addAll(List.of(
                    "--etcd-certificate",
                    tls.clientCertificate().toString(),
                    "--etcd-key",
                    tls.clientKey().toString()));

            etcd.ctl("user", "add", "root:of-the-test");
            etcd.ctl("user", "grant-role", "root", "root");
            etcd.ctl("user", "add", "rollcall:s3cret");
            etcd.ctl("role", "add", "rollcall");
            etcd.ctl("role", "grant-permission", "rollcall", "readwrite", "--prefix=true", "/rollcall/");
            etcd.ctl("user", "grant-role", "rollcall", "rollcall");
            etcd.ctl("auth", "enable");
            Path login = dir.resolve("login");
            Files.writeString(login, "rollcall:s3cret\n");
            options.addAll(List.of("--etcd-login", login.toString()));
            try (InProcessGateway gateway = InProcessGateway.start(dir.resolve("a"), options.toArray(String[]::new));
                    MemberChannel one = node(gateway, 1)) {
                assertThat(register(one, 1, 11).getStatus()).isEqualTo("registered");
            }

            // Without a password the certificate's common name is the user.
            etcd.ctl("--user=root:of-the-test", "user", "add", "node-1", "--no-password");
            etcd.ctl("--user=root:of-the-test", "user", "grant-role", "node-1", "rollcall");
            List<String> byName = options.subList(0, options.size() - 2);
            try (InProcessGateway gateway = InProcessGateway.start(dir.resolve("a"), byName.toArray(String[]::new));
                    MemberChannel one = node(gateway, 1)) {
                assertThat(register(one, 1, 12).getStatus()).isEqualTo("registered");
            }
        }
    }
}
